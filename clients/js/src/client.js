import { valueOf } from './cached-entry.js';
import { Creations } from './create.js';
import { AdvoCacheError, refusal, unavailable } from './errors.js';
import { keyChange } from './key-change.js';
import { LocalReads } from './local-reads.js';
import { Locks } from './locks.js';
import { Metrics } from './metrics.js';
import { NearCache } from './near-cache.js';
import { Notifier } from './notifier.js';
import { completeOptions } from './options.js';
import { IncrementRequest, ReadRequest, WriteRequest } from './pending-request.js';
import { RequestQueue } from './request-queue.js';
import { breakLockRequest, checkText, getRequest, locksRequest, statsRequest, touchRequest } from './requests.js';
import { SheetSession } from './session.js';
import { deferred, every, now, setTimer } from './timing.js';
import { TouchedKeys } from './touched-keys.js';
import * as writes from './writes.js';

/** How long a client that is closed stays for the answers to what it has asked. */
const LAST_ANSWERS_MS = 2_000;
const NO_COPY = { begin() {}, end() {}, put() {} };

/**
 * A sheet with a local copy that follows every change. Reads are local; writes show locally at once and settle to the order of
 * the cluster's log. Made by `connect`.
 */
export class AdvoCache extends LocalReads {
    #options;
    /** Where own writes show. */
    #overlaid;
    #notifier = new Notifier();
    #touched;
    #cache;
    #requests;
    #session;
    #locks;
    #creations = new Creations(
        this, (write) => this.#write(write, { showsAtOnce: false }),
        (key, error) => this.#notifier.tellOrWarn('refreshFailed', { key, error }, 'a stale value could not be made anew'));
    #metrics;
    #stopTouching = () => {};
    #running;
    #closing;

    /**
     * Writes that nobody waits for, in one order with all others. What becomes of a failure: event `writeLost`.
     */
    post = writes.posted((write) => this.#post(write));

    constructor(options) {
        const cache = new NearCache((key, entry) => this.#changed(key, entry), (key) => this.#creations.appeared(key));
        const touched = new TouchedKeys();
        const metrics = new Metrics();
        super(cache, touched, metrics, () => this.#refuseUnlessReadable());
        this.#cache = cache;
        this.#touched = touched;
        this.#metrics = metrics;
        this.#options = completeOptions(options);
        this.#overlaid = this.#options.localCopy ? cache : NO_COPY;
        this.#requests = new RequestQueue(this.#options);
        this.#session = new SheetSession(this.#options, this.#cache, this.#requests, metrics);
        this.#locks = new Locks(this.#options, this.#session);
        this.#session.stateChanged = (state, error) => this.#stateChanged(state, error);
        this.#session.nodeSilent = (url) => this.#locks.nodeSilent(url);
    }

    /** Connects and loads the sheet. */
    static async connect(options) {
        const client = AdvoCache.start(options);
        const { requestTimeoutMs } = client.#options;
        const late = setTimer(() => client.close(), requestTimeoutMs);
        try {
            await client.#session.ready;
            return client;
        } catch (failure) {
            const cause = client.#session.lastError ?? failure;
            throw cause.code === 'unavailable' ? unavailable(`No node let the sheet be opened within ${requestTimeoutMs} ms: ${cause.message}`, { cause }) : cause;
        } finally {
            clearTimeout(late);
        }
    }

    /** Begins to connect. Until the sheet is loaded the local copy is empty, and requests wait. */
    static start(options) {
        const client = new AdvoCache(options);
        client.#running = client.#session.run();
        if (client.#options.touchIntervalMs > 0)
            client.#stopTouching = every(client.#options.touchIntervalMs, () => client.#tellTouched());
        return client;
    }

    /** Waits until the sheet is loaded for the first time; rejects when it never will be. */
    async waitUntilLoaded() {
        await this.#session.ready;
    }

    /** 'connecting' | 'connected' | 'reconnecting' | 'closed' */
    get state() {
        return this.#session.state;
    }

    /** For how long the client has heard nothing; 0 while it is connected. */
    get lagMs() {
        return this.#session.lagMs;
    }

    /** The greatest log index heard of: the copy is that of the log there, own writes on their way aside. */
    get lastIndex() {
        return this.#session.heard.index;
    }

    /** The addresses of the nodes that the client knows. */
    get nodes() {
        return [...this.#session.nodes];
    }

    /** The node that the client is or was last connected to, by its address for clients; undefined before the first. */
    get node() {
        return this.#session.at?.node;
    }

    /** The node that led the cluster when the client connected; undefined when there was none. */
    get leader() {
        return this.#session.at?.leader;
    }

    /** Why the last connection ended or could not be made; undefined while connected. */
    get lastError() {
        return this.#session.lastError;
    }

    /** Posted writes that failed. */
    get lostWrites() {
        return this.#metrics.lostWrites;
    }

    /** Requests that wait for their answers. */
    get pendingRequests() {
        return this.#requests.length;
    }

    /** What the client has counted since it was made. */
    get metrics() {
        return this.#metrics.snapshot();
    }

    async set(key, value, options) {
        return this.#write(writes.set(key, value, options));
    }

    async setRaw(key, json, options) {
        return this.#write(writes.setRaw(key, json, options));
    }

    async setNull(key, options) {
        return this.#write(writes.setNull(key, options));
    }

    /** Adds to the integer that a key has, in the cluster, and gives the sum. */
    async increment(key, by = 1, options = {}) {
        return this.#commit(new IncrementRequest(writes.increment(key, by, options), key, this.#overlaid));
    }

    async delete(key, options) {
        return this.#write(writes.deleteKey(key, options));
    }

    async deletePrefix(prefix) {
        return this.#write(writes.deletePrefix(prefix));
    }

    async deleteSuffix(suffix) {
        return this.#write(writes.deleteSuffix(suffix));
    }

    /** Asks the cluster: the answer has every write that was acknowledged to anybody before the call. */
    async fetch(key) {
        return this.#ask(getRequest(checkText('The key', key)), (reply) => {
            if (reply.code === 'not_found')
                return undefined;
            const raw = accepted(reply).value ?? 'null';
            return { raw, value: valueOf(raw), version: reply.version, ttlMs: reply.ttl_ms };
        });
    }

    /** What the sheet is made of, and what the answering node has seen of its use. */
    async stats() {
        return this.#ask(statsRequest(), (reply) => JSON.parse(accepted(reply).value));
    }

    /** The locks of the sheet that are held, as the answering node knows them. */
    async locks() {
        return this.#ask(locksRequest(), (reply) => JSON.parse(accepted(reply).value)
            .map(({ key, token, ttl_ms, waiting, node }) => ({ name: key, token, ttlMs: ttl_ms, waiting, node })));
    }

    /** Takes a lock from whoever holds it with that token; false: nobody does any more. */
    async breakLock(name, token) {
        return this.#ask(breakLockRequest(name, token), (reply) => reply.code !== 'lock_not_found' && Boolean(accepted(reply)));
    }

    /** Takes a lock of this sheet; null: others held it all the time. */
    async lock(name, options) {
        return this.#locks.take(name, options);
    }

    /** The local value, or else one that the factory of one caller in the whole cluster makes. */
    async getOrCreate(key, factory, options) {
        return this.#creations.getOrCreate(key, factory, options);
    }

    /** Listens to an event; the function that is returned ends it. */
    on(event, listener) {
        return this.#notifier.on(event, listener);
    }

    off(event, listener) {
        this.#notifier.off(event, listener);
    }

    /** Lets what is under way be answered, frees the locks and says goodbye to the cluster. What is not answered by then fails. */
    close() {
        return this.#closing ??= this.#close();
    }

    [Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose')]() {
        return this.close();
    }

    async #close() {
        this.#creations.close();
        this.#locks.close();
        if (this.#requests.length > 0)
            await this.#lastAnswers();
        // Only now: those writes may have their fences.
        await this.#locks.releaseAll();
        this.#session.close();
        await this.#running;
    }

    async #lastAnswers() {
        const { promise, resolve } = deferred();
        this.#requests.emptied = resolve;
        const late = setTimer(resolve, LAST_ANSWERS_MS);
        await promise;
        clearTimeout(late);
    }

    #refuseUnlessReadable() {
        if (!this.#options.localCopy)
            throw new TypeError('This client keeps no copy of the sheet (localCopy): ask the cluster with fetch.');
        if (this.#options.disconnectedReads === 'fail' && this.state !== 'connected')
            throw unavailable('There is no connection, and local reads are set to fail then.', { cause: this.lastError });
    }

    #stateChanged(state, error) {
        if (state === 'closed')
            this.#stopTouching();
        this.#notifier.tell('state', { state, error });
    }

    #changed(key, entry) {
        if (this.#notifier.hasListeners('change'))
            this.#notifier.tell('change', keyChange(key, entry));
    }

    async #write(write, { showsAtOnce = true } = {}) {
        return this.#commit(new WriteRequest(write, this.#overlaid, { mayRepeat: this.#mayRepeat(write), showsAtOnce }));
    }

    async #commit(request) {
        const began = now();
        const result = request.toPromise();
        this.#enqueue(request);
        const committed = await result;
        this.#metrics.written(now() - began);
        return committed;
    }

    #post(write) {
        const lost = (error) => this.#writeLost(write.action, error);
        const { cutOff } = this.#session;
        if (cutOff)
            lost(cutOff);
        else
            this.#requests.add(new WriteRequest(write, this.#overlaid, { mayRepeat: this.#mayRepeat(write), lost }));
    }

    /** Puts a request in line, unless there is no telling when its turn would come. */
    #enqueue(request) {
        const { cutOff } = this.#session;
        if (cutOff)
            throw cutOff;
        this.#requests.add(request);
    }

    #mayRepeat(write) {
        return !write.isConditional && this.#options.unansweredWrites === 'sendAgain';
    }

    #writeLost(action, error) {
        this.#metrics.lostWrites++;
        this.#notifier.tellOrWarn('writeLost', { action, error }, `a posted ${action} was lost`);
    }

    async #ask(message, take) {
        const request = new ReadRequest(message, take);
        const result = request.toPromise();
        this.#enqueue(request);
        return result;
    }

    #tellTouched() {
        if (this.state !== 'connected')
            return;
        for (const keys of this.#touched.take())
            this.#touch(keys);
    }

    #touch(keys) {
        // It can do without: when too much is on its way, or the node refuses, the next time will do.
        this.#ask(touchRequest(keys), (reply) => {
            accepted(reply);
            this.#metrics.touchedKeys += keys.length;
        }).catch((failure) => {
            if (!(failure instanceof AdvoCacheError))
                throw failure;
        });
    }
}

function accepted(reply) {
    if (!reply.success)
        throw refusal(reply);
    return reply;
}
