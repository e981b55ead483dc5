import { notInTime, refusal, unavailable } from './errors.js';
import { lockRequest, refreshLockRequest, unlockRequest } from './requests.js';
import { now, setTimer } from './timing.js';

const UNLOCK_TIMEOUT_MS = 2_000;
/** A lock that came within this part of its time is taken to have been given when it was asked for. */
const FRESH_PART = 6;
const SHORTEST_PAUSE_MS = 50;
/** A node ends a connection that it has not heard for 40 s, and frees its lock. The holder has to notice before, and looks only now and then. */
const LONGEST_SILENCE_MS = 30_000;

/** A third of the lock's time. After a refusal or a late answer, half of what is left: the other half is for the renewal. */
const pauseBeforeRenewal = (leftMs, ttlMs) => Math.min(Math.max(leftMs / 2, SHORTEST_PAUSE_MS), leftMs, ttlMs / 3);

/**
 * One lock from the request to the release, on a connection that it has to itself.
 * `lost` is aborted when the cluster may give the lock to somebody else, by this machine's clock.
 */
export class LockSession {
    /** Called once, when it is over. */
    ended = () => {};
    /** Called before the unlock is sent. */
    unlocks = () => {};
    #options;
    #name;
    #connection;
    #pool;
    #lost = new AbortController();
    #isOver = false;
    #timer;
    #holdsUntil = 0;
    #token = 0;
    #releasing;

    /**
     * @param {import('./lock-connection.js').LockConnection} connection in the end it is closed or given to the pool
     * @param {import('./lock-connection-pool.js').LockConnectionPool} pool
     * @param {object} options those of the client
     * @param {string} name
     */
    constructor(connection, pool, options, name) {
        this.#connection = connection;
        this.#pool = pool;
        this.#options = options;
        this.#name = name;
        connection.ended = (error) => this.abandon(error);
    }

    get url() {
        return this.#connection.url;
    }

    get lost() {
        return this.#lost.signal;
    }

    /** Asks the clock too: timers of a busy process or a hidden page come late. */
    get isHeld() {
        return !this.#releasing && !this.#lost.signal.aborted && now() < this.#holdsUntil;
    }

    /** Whether it has no lock yet. */
    get isWaiting() {
        return this.#holdsUntil === 0;
    }

    /**
     * Takes the lock, once the connection is opened. @returns {Promise<number | null>} the token; null: others held it all the time
     */
    async take({ ttlSeconds, waitMs, autoRenew }) {
        const asked = now();
        let reply = await this.#connection.ask(lockRequest(this.#name, ttlSeconds, waitMs), waitMs + this.#options.requestTimeoutMs);
        let since = asked;
        // Its time counts from the moment it was given. Who had to wait does not know that; the answer may have lain here while this process was frozen, and the lock be somebody else's.
        if (reply.success && now() - asked > (ttlSeconds * 1000) / FRESH_PART) {
            since = now();
            reply = await this.#connection.ask(lockRequest(this.#name, ttlSeconds, 0), this.#options.requestTimeoutMs);
            if (reply.code === 'lock_held')
                throw unavailable('The lock was given to this client while it was frozen, and is lost again.');
        }
        if (!reply.success) {
            if (reply.code !== 'lock_held')
                throw refusal(reply);
            this.#end(unavailable('The lock was held by others.'), { isFree: true });
            return null;
        }
        this.#token = reply.token;
        this.#holdFrom(since, ttlSeconds);
        this.#connection.limitSilence(Math.min(3 * this.#options.keepAliveTimeoutMs, LONGEST_SILENCE_MS));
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
        this.#end(error, { isFree: false });
    }

    async #release() {
        clearTimeout(this.#timer);
        const released = unavailable(`The lock ${JSON.stringify(this.#name)} was released.`);
        let isFree = false;
        if (this.isHeld) {
            // The next owner may have it long before the answer is here. Not within this call, which a listener may repeat.
            queueMicrotask(() => this.#lost.abort(released));
            this.unlocks();
            // When it is not answered, the goodbye frees the lock, or the end of the connection does.
            isFree = await this.#connection.ask(unlockRequest(this.#name), UNLOCK_TIMEOUT_MS).then((reply) => reply.success, () => false);
        }
        this.#end(released, { isFree });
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
            const reply = await this.#connection.ask(refreshLockRequest(this.#name, ttlSeconds, this.#token), left);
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

    /** `isFree`: the cluster has said that the connection does not have the lock. Only the first call counts, since it may be another's afterwards. */
    #end(error, { isFree }) {
        if (this.#isOver)
            return;
        this.#isOver = true;
        clearTimeout(this.#timer);
        // Its next user may wait for long.
        this.#connection.limitSilence(Infinity);
        if (isFree)
            this.#pool.giveBack(this.#connection);
        else
            this.#connection.close(error);
        this.#lost.abort(error);
        this.ended();
    }
}
