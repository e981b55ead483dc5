import { Connection } from './connection.js';
import { notInTime, refusal, unavailable } from './errors.js';
import { Fifo } from './fifo.js';
import { lockRequest, quietOpenRequest, refreshLockRequest, unlockRequest } from './requests.js';
import { deferred, now, setTimer } from './timing.js';

const UNLOCK_TIMEOUT_MS = 2_000;
/** A lock that came within this part of its time is taken to have been given when it was asked for. */
const FRESH_PART = 6;
const SHORTEST_PAUSE_MS = 50;

/** A third of the lock's time. After a refusal or a late answer, half of what is left: the other half is for the renewal. */
const pauseBeforeRenewal = (leftMs, ttlMs) => Math.min(Math.max(leftMs / 2, SHORTEST_PAUSE_MS), leftMs, ttlMs / 3);

/**
 * A connection for one lock: a waiting lock holds up everything behind it, and a lock lives no longer than its connection.
 * `lost` is aborted when the cluster may give the lock to somebody else, by this machine's clock.
 */
export class LockSession {
    /** Called once, when the connection is over. */
    ended = () => {};
    #options;
    #name;
    #connection;
    #opened = deferred();
    #asked = new Fifo();
    #lost = new AbortController();
    #end;
    #timer;
    #holdsUntil = 0;
    #token = 0;
    #releasing;

    /**
     * @param {string} url
     * @param {object} options those of the client
     * @param {string} name
     * @param {string} [replaces] the session of an earlier attempt, which may have got the lock
     */
    constructor(url, options, name, replaces) {
        this.#options = options;
        this.#name = name;
        // Whoever takes the lock hears of it; nobody may have come to that yet.
        this.#opened.promise.catch(() => {});
        this.#connection = new Connection(url, options, quietOpenRequest(options, replaces), {
            opened: (at) => this.#opened.resolve(at.session),
            heard: (message) => this.#hear(message),
            ended: ({ error }) => {
                this.#connection.cut();
                this.#over(error);
            },
        });
    }

    get url() {
        return this.#connection.url;
    }

    /** Gives the name of the session when the node lets the lock be asked for; fails when the connection is over. */
    get opened() {
        return this.#opened.promise;
    }

    get lost() {
        return this.#lost.signal;
    }

    /** Asks the clock too: timers of a busy process or a hidden page come late. */
    get isHeld() {
        return !this.#lost.signal.aborted && now() < this.#holdsUntil;
    }

    /** Whether it has no lock yet. */
    get isWaiting() {
        return this.#holdsUntil === 0;
    }

    /**
     * Takes the lock, once it is opened. @returns {Promise<number | null>} the token; null: others held it all the time
     */
    async take({ ttlSeconds, waitMs, autoRenew }) {
        const asked = now();
        let reply = await this.#ask(lockRequest(this.#name, ttlSeconds, waitMs), waitMs + this.#options.requestTimeoutMs);
        let since = asked;
        // Its time counts from the moment it was given. Who had to wait does not know that; the answer may have lain here while this process was frozen, and the lock be somebody else's.
        if (reply.success && now() - asked > (ttlSeconds * 1000) / FRESH_PART) {
            since = now();
            reply = await this.#ask(lockRequest(this.#name, ttlSeconds, 0), this.#options.requestTimeoutMs);
            if (reply.code === 'lock_held')
                throw unavailable('The lock was given to this client while it was frozen, and is lost again.');
        }
        if (!reply.success) {
            if (reply.code === 'lock_held')
                return null;
            throw refusal(reply);
        }
        this.#token = reply.token;
        this.#holdFrom(since, ttlSeconds);
        this.#wait(ttlSeconds, autoRenew);
        if (!this.isHeld)
            throw unavailable('The lock was lost before this client had heard of it.');
        return reply.token;
    }

    /** Frees the lock, or gives up the place in the queue. */
    release() {
        return this.#releasing ??= this.#release();
    }

    /** Ends it at once, without being asked by its owner. */
    abandon(error) {
        this.#connection.goodbye();
        this.#over(error);
    }

    async #release() {
        clearTimeout(this.#timer);
        const released = unavailable(`The lock ${JSON.stringify(this.#name)} was released.`);
        if (this.isHeld) {
            // The next owner may have it long before the answer is here. Not within this call, which a listener may repeat.
            queueMicrotask(() => this.#lost.abort(released));
            // When it is not answered, the goodbye frees the lock, or the end of the connection does.
            await this.#ask(unlockRequest(this.#name), UNLOCK_TIMEOUT_MS).catch((failure) => { this.#end ??= failure; });
        }
        this.abandon(released);
    }

    #holdFrom(since, ttlSeconds) {
        this.#holdsUntil = since + ttlSeconds * 1000;
    }

    /** Until it is renewed, or until its time is over. */
    #wait(ttlSeconds, autoRenew) {
        const left = this.#holdsUntil - now();
        if (left <= 0)
            this.abandon(unavailable('The time of the lock is over.'));
        else if (autoRenew)
            this.#timer = setTimer(() => this.#renew(ttlSeconds), pauseBeforeRenewal(left, ttlSeconds * 1000));
        else
            this.#timer = setTimer(() => this.#wait(ttlSeconds, autoRenew), left);
    }

    async #renew(ttlSeconds) {
        const asked = now();
        const left = this.#holdsUntil - asked;
        try {
            if (left <= 0)
                throw notInTime(false);
            const reply = await this.#ask(refreshLockRequest(this.#name, ttlSeconds, this.#token), left);
            if (reply.success)
                this.#holdFrom(asked, ttlSeconds);
            else if (reply.code !== 'unavailable')
                throw refusal(reply);
        } catch (failure) {
            // Whoever has lost it must not keep others from it either.
            if (!this.#releasing)
                this.abandon(failure);
        }
        if (!this.#releasing && !this.#lost.signal.aborted)
            this.#wait(ttlSeconds, true);
    }

    async #ask(message, limitMs) {
        if (this.#end)
            throw this.#end;
        const answer = deferred();
        this.#asked.push(answer);
        this.#connection.send(message);
        const timer = setTimer(() => answer.reject(notInTime(true)), limitMs);
        try {
            return await answer.promise;
        } finally {
            clearTimeout(timer);
        }
    }

    #hear(message) {
        // A node of an earlier build tells of the sheet too.
        if (message.kind === 'reply')
            this.#asked.shift()?.resolve(message);
    }

    #over(error) {
        if (this.#end)
            error = this.#end;
        this.#end = error;
        clearTimeout(this.#timer);
        this.#opened.reject(error);
        for (const answer of this.#asked.drain())
            answer.reject(error);
        this.#lost.abort(error);
        this.ended();
        this.ended = () => {};
    }
}
