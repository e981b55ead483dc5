import { valueOf } from './cached-entry.js';
import { completeCreateOptions } from './create-options.js';
import { Creation } from './creation.js';
import { AdvoCacheError, closed, unavailable } from './errors.js';
import { toRaw } from './requests.js';
import { Closing, deferred, onAbort, pause, setTimer, unlessAborted } from './timing.js';
import * as writes from './writes.js';

/** Names are the same in every client, so that callers in different languages wait for each other. */
const CREATING_LOCK = '\u0000create:';
/** Beside a value with staleForSeconds: while this key lives, the value is fresh. */
const FRESH_MARK = '\u0000fresh';
/** How much longer than it is ready to wait a caller stays for the cluster's answer, if there is a connection. */
const ANSWER_MS = 2_000;
/** For a stale value that another makes anew, or whose factory has failed. Otherwise every read would ask the cluster, or a source that is down. */
const ASK_AGAIN_MS = 1_000;
const MAX_JITTER = 0.2;

/** Values that are made when they are missing or stale: by one caller in the whole cluster. */
export class Creations {
    #client;
    #keep;
    #refreshFailed;
    #closing = new Closing();
    /** @type {Map<string, Creation>} one creation of a key at a time in this process */
    #creating = new Map();
    /** @type {Set<string>} keys whose stale values this process makes anew */
    #refreshing = new Set();
    /** @type {Map<string, { promise: Promise<void>, resolve: () => void }>} what happens when the local copy has a key, while somebody waits for that */
    #watching = new Map();

    /**
     * @param {import('./client.js').AdvoCache} client
     * @param {(write: import('./writes.js').Write) => Promise<unknown>} keep writes what shows only when it is committed
     * @param {(key: string, error: unknown) => void} refreshFailed hears of what no caller waits for
     */
    constructor(client, keep, refreshFailed) {
        this.#client = client;
        this.#keep = keep;
        this.#refreshFailed = refreshFailed;
    }

    /** The key has got a value; an own write may hide it. */
    appeared(key) {
        const creation = this.#creating.get(key);
        if (creation) {
            creation.hasAppeared = true;
            creation.stepAside?.();
        }
        this.#watching.get(key)?.resolve();
        this.#watching.delete(key);
    }

    /** Ends what is being made. */
    close() {
        this.#closing.close(closed());
    }

    /** The local value, or else one that the factory makes. */
    async getOrCreate(key, factory, options) {
        const how = completeCreateOptions(key, factory, options);
        while (true) {
            how.signal?.throwIfAborted();
            const known = this.#client.get(key);
            if (known !== undefined) {
                if (how.staleForSeconds > 0 && this.#client.state === 'connected' && !this.#client.has(key + FRESH_MARK))
                    this.#refresh(key, factory, how);
                return known;
            }
            const other = this.#creating.get(key);
            if (!other)
                return await this.#create(key, factory, how);
            const isOutdated = other.hasAppeared;
            if (!(await this.#comesInTime(key, other, how)))
                return await this.#makeAlone(key, factory, how);
            if (!isOutdated && other.value !== undefined)
                return other.value;
        }
    }

    /** Waits for the other caller of this process, or anybody's value. False: it takes longer than this caller is ready to wait. */
    async #comesInTime(key, other, how) {
        const making = other.making.then(() => true, (failure) => {
            // That the other gave up is its own affair. Any other failure is for all who wait: one by one they would only repeat it.
            if (!other.signal?.aborted)
                throw failure;
            return true;
        });
        const waiting = new AbortController();
        try {
            const tooLate = other.hadItsTime(how.waitMs, waiting.signal).then(() => false);
            return await unlessAborted(Promise.race([making, this.#appearance(key).then(() => true), tooLate]), how.signal);
        } finally {
            waiting.abort();
        }
    }

    async #makeAlone(key, factory, how) {
        const { signal, unlink } = this.#closing.link(how.signal);
        try {
            return await this.#make(key, 0, factory, how, undefined, signal);
        } finally {
            unlink();
        }
    }

    /** Until the local copy has the key, or its creation has ended. */
    #appearance(key) {
        let appearing = this.#watching.get(key);
        if (!appearing)
            this.#watching.set(key, appearing = deferred());
        return appearing.promise;
    }

    async #create(key, factory, how) {
        const { signal, unlink } = this.#closing.link(how.signal);
        const creation = new Creation(how.signal);
        creation.making = this.#createUnderLock(key, factory, how, creation, signal);
        this.#creating.set(key, creation);
        try {
            return creation.value = await creation.making;
        } finally {
            if (this.#creating.get(key) === creation) {
                this.#creating.delete(key);
                this.#watching.delete(key);
            }
            unlink();
        }
    }

    async #createUnderLock(key, factory, how, creation, signal) {
        const leaving = new AbortController();
        const forget = onAbort(signal, () => leaving.abort(signal.reason));
        const locking = this.#lock(key, { ttlSeconds: how.lockTtlSeconds, waitMs: how.waitMs, signal: leaving.signal });
        this.#beginWithoutCluster(creation, how.waitMs, leaving.signal);
        const asking = unlessAborted(Promise.race([this.#ask(key, locking).catch(ignoreUnavailable), creation.beginning]), signal);
        try {
            while (await Promise.race([asking.then(() => false), this.#appearance(key).then(() => true)])) {
                if (this.#client.has(key))
                    return this.#client.get(key);
            }
            const { held, known } = (await asking) ?? {};
            if (known)
                return known.value;
            creation.begin();
            return await this.#make(key, 0, () => this.#makeOrStepAside(key, factory, creation, locking, signal), how, held, signal);
        } finally {
            forget();
            leaving.abort();
            letGo(locking);
        }
    }

    /** A factory that another's value has overtaken may hang for good: who misses the key next time is not to wait for it. */
    async #makeOrStepAside(key, factory, creation, locking, signal) {
        creation.stepAside = () => {
            this.#creating.delete(key);
            letGo(locking);
        };
        try {
            return await factory(signal);
        } finally {
            creation.stepAside = undefined;
        }
    }

    /** Null also when the sheet has no room for a lock: it only saves work, so the caller goes on without it. */
    async #lock(key, options) {
        try {
            return await this.#client.lock(CREATING_LOCK + key, options);
        } catch (failure) {
            if (codeOf(failure) === 'quota_exceeded')
                return null;
            throw failure;
        }
    }

    /** The lock, and what the cluster has: the maker before may be ahead of the local copy. */
    async #ask(key, locking) {
        // Null after a wait in vain: the other maker hangs, so this caller makes its own.
        const held = await locking;
        return { held, known: await this.#client.fetch(key) };
    }

    /** A caller waits for the cluster for no longer than for another maker. */
    async #beginWithoutCluster(creation, waitMs, signal) {
        await pause(waitMs, signal);
        if (this.#client.state === 'connected')
            await pause(ANSWER_MS, signal);
        creation.begin();
    }

    /**
     * What the factory makes, as everybody reads it: after its way through JSON. It takes the place of the version `replaced` only, 0 for
     * none: what was written since the factory began is newer than what the factory saw.
     */
    async #make(key, replaced, factory, how, held, signal) {
        const made = await unlessAborted(called(factory, signal), signal);
        const raw = toRaw(made ?? null);
        const value = valueOf(raw);
        // Nobody waits for a connection only to have it kept.
        if (this.#client.state !== 'connected')
            return value;
        const { ttlSeconds, staleForSeconds, jitter } = withOneJitter(how);
        const fresh = { ttlSeconds, jitter, fence: held?.fence };
        const kept = { ...fresh, ttlSeconds: staleForSeconds > 0 ? ttlSeconds + staleForSeconds : ttlSeconds, ifVersion: replaced };
        try {
            // The write goes on without whoever gives up now.
            await unlessAborted(this.#keep(value === null ? writes.setNull(key, kept) : writes.setRaw(key, raw, kept)), signal);
            // Only after the value: what is in its place must not count as fresh when it was refused. Without the mark it is made anew sooner, which harms nobody.
            if (staleForSeconds > 0)
                await unlessAborted(this.#client.set(key + FRESH_MARK, true, fresh), signal).catch(() => {});
        } catch (failure) {
            const code = codeOf(failure);
            // Somebody else has made the value that all see, or is about to.
            if (code === 'version_mismatch' || code === 'stale_fence') {
                const newer = await unlessAborted(this.#client.fetch(key).catch(ignoreUnavailable), signal);
                return newer ? newer.value : value;
            }
            ignoreUnavailable(failure);
        }
        return value;
    }

    /** Makes a stale value anew if nobody else does. Nobody waits for it. */
    #refresh(key, factory, how) {
        if (this.#refreshing.has(key))
            return;
        this.#refreshing.add(key);
        this.#refreshUnderLock(key, factory, how)
            .catch((failure) => {
                if (!this.#closing.isClosed)
                    this.#refreshFailed(key, failure);
                return this.#pauseRefreshing();
            })
            .finally(() => this.#refreshing.delete(key));
    }

    async #pauseRefreshing() {
        const { signal, unlink } = this.#closing.link();
        await pause(ASK_AGAIN_MS, signal);
        unlink();
    }

    async #refreshUnderLock(key, factory, how) {
        const held = await this.#lock(key, { ttlSeconds: how.lockTtlSeconds, waitMs: 0 });
        if (!held) {
            await this.#pauseRefreshing();
            return;
        }
        // One that hangs must not keep all others from making it.
        const limit = new AbortController();
        const limitMs = Math.max(how.waitMs, how.lockTtlSeconds * 1000);
        const timer = setTimer(() => limit.abort(unavailable(`The factory has not ended within ${limitMs} ms.`)), limitMs);
        const { signal, unlink } = this.#closing.link(limit.signal);
        try {
            // The maker before may be ahead of the local copy.
            if (this.#client.has(key + FRESH_MARK) || (await this.#client.fetch(key + FRESH_MARK)))
                return;
            const stale = await this.#client.fetch(key);
            if (stale)
                await this.#make(key, stale.version, factory, how, held, signal);
        } finally {
            clearTimeout(timer);
            unlink();
            await held.release();
        }
    }
}

/** A factory may throw at once. */
async function called(factory, signal) {
    signal.throwIfAborted();
    return factory(signal);
}

/** The server would draw one for a value and another for its mark, which might then outlive it. */
const withOneJitter = (how) => how.jitter && how.staleForSeconds > 0
    ? { ...how, jitter: false, ttlSeconds: how.ttlSeconds + Math.floor(how.ttlSeconds * MAX_JITTER * Math.random()) }
    : how;

const codeOf = (failure) => failure instanceof AdvoCacheError ? failure.code : undefined;

/** Without the cluster a caller has its own value. */
function ignoreUnavailable(failure) {
    if (codeOf(failure) !== 'unavailable')
        throw failure;
}

/** Whether it was had or not does not matter any more, but it must not be kept. Nobody waits for that. */
function letGo(locking) {
    locking.then((held) => held?.release(), () => {});
}
