import { AdvoCacheError, closed, unavailable } from './errors.js';
import { HeldLock } from './held-lock.js';
import { LockConnection } from './lock-connection.js';
import { LockConnectionPool } from './lock-connection-pool.js';
import { LockSession } from './lock-session.js';
import { checkNames } from './options.js';
import { checkText, wholeMs, wholeSeconds } from './requests.js';
import { Closing, now, onAbort, pause, setTimer, unlessAborted } from './timing.js';
import { Turns } from './turns.js';

const FIRST_DELAY_MS = 20;
/** Browsers open one after the other, and each costs the node a check of the password: of many at once most would be given up before their turn, and come again. */
const MAX_OPENING = 8;
const DEFAULTS = { ttlSeconds: 30, waitMs: 30_000, autoRenew: true, signal: undefined };

/** The locks of a client, taken or waited for. */
export class Locks {
    #options;
    #sheet;
    #sessions = new Set();
    #pool = new LockConnectionPool();
    #closing = new Closing();
    #openings = new Turns(MAX_OPENING);

    /** @param {object} options those of the client. @param {import('./session.js').SheetSession} sheet */
    constructor(options, sheet) {
        this.#options = options;
        this.#sheet = sheet;
    }

    /** Takes a lock; null: others held it all the time. Who loses the connection asks another node, from the end of the queue. */
    async take(name, options) {
        checkText('The name of a lock', name);
        const how = completeLockOptions(options);
        const { signal, unlink } = this.#closing.link(how.signal);
        try {
            return await this.#takeSomewhere(name, how, signal);
        } finally {
            unlink();
        }
    }

    /** Who waits at a node that has fallen silent asks elsewhere. Held locks notice by themselves, when they are renewed. */
    nodeSilent(url) {
        for (const session of [...this.#sessions]) {
            if (session.isWaiting && session.url === url)
                session.abandon(unavailable(`${url} is silent.`));
        }
    }

    /** Takes no more, and waits for none any longer. */
    close() {
        this.#closing.close(closed());
        this.#pool.close();
    }

    async releaseAll() {
        await Promise.all([...this.#sessions].map((session) => session.release()));
    }

    async #takeSomewhere(name, how, signal) {
        const { requestTimeoutMs, maxReconnectDelayMs } = this.#options;
        const waitsUntil = now() + how.waitMs;
        for (const attempt = { number: 0, waitsUntil, failsAt: waitsUntil + requestTimeoutMs, replaces: undefined }; ; attempt.number++) {
            try {
                return await this.#takeAt(attempt, name, how, signal);
            } catch (failure) {
                if (signal.aborted || !isPassing(failure))
                    throw failure;
                // The wait is for those that hold the lock. While no node can be reached nobody is waited for.
                if (this.#sheet.cutOff || now() > attempt.failsAt)
                    throw unavailable(`The lock could not be asked for: ${failure.message}`, { cause: failure });
                await pause(Math.min(maxReconnectDelayMs, FIRST_DELAY_MS * 2 ** Math.min(attempt.number, 16)) * Math.random(), signal);
            }
        }
    }

    async #takeAt(attempt, name, how, signal) {
        let session;
        const forget = onAbort(signal, () => session?.abandon(signal.reason));
        const begin = () => {
            signal.throwIfAborted();
            const connection = this.#connectionFor(attempt);
            session = this.#sessionOn(connection, name);
            return connection.opened;
        };
        try {
            attempt.replaces = await unlessAborted(this.#inTurn(attempt, begin), signal);
            const token = await session.take({ ...how, waitMs: Math.max(0, attempt.waitsUntil - now()) });
            signal.throwIfAborted();
            return token === null ? null : new HeldLock(session, name, token);
        } catch (failure) {
            session?.abandon(failure);
            throw failure;
        } finally {
            forget();
        }
    }

    /** Opens when few others do, unless the time for all attempts is over by then. */
    #inTurn(attempt, open) {
        const late = new AbortController();
        const timer = setTimer(
            () => late.abort(unavailable(`${MAX_OPENING} connections for locks are being opened already.`)),
            attempt.failsAt - now());
        return unlessAborted(this.#openings.take(() => {
            clearTimeout(timer);
            late.signal.throwIfAborted();
            return open();
        }), late.signal);
    }

    #connectionFor(attempt) {
        const { cutOff } = this.#sheet;
        if (cutOff)
            throw cutOff;
        return (attempt.number === 0 && this.#pool.take(this.#sheet.url)) || new LockConnection(this.#nodeFor(attempt.number), this.#options, attempt.replaces);
    }

    #sessionOn(connection, name) {
        const session = new LockSession(connection, this.#pool, this.#options, name);
        this.#sessions.add(session);
        session.ended = () => this.#sessions.delete(session);
        // The writes that were made under the lock leave first. Only awaiting them makes sure that they also arrive first.
        session.unlocks = () => this.#sheet.flush();
        return session;
    }

    #nodeFor(attempt) {
        return (attempt === 0 && this.#sheet.url) || this.#sheet.nextNode();
    }
}

/** Whether asking again, elsewhere, may help. */
const isPassing = (failure) => failure instanceof AdvoCacheError && ['unavailable', 'rate_limited'].includes(failure.code);

function completeLockOptions(given = {}) {
    checkNames(given, Object.keys(DEFAULTS));
    const { ttlSeconds = DEFAULTS.ttlSeconds, waitMs = DEFAULTS.waitMs, autoRenew = DEFAULTS.autoRenew, signal } = given;
    return { ttlSeconds: wholeSeconds('ttlSeconds', ttlSeconds), waitMs: wholeMs('waitMs', waitMs), autoRenew, signal };
}
