import { Batch } from './batch.js';
import { Connection } from './connection.js';
import { closed, unavailable } from './errors.js';
import { NodeList } from './node-list.js';
import { Outage } from './outage.js';
import { ReadRequest } from './pending-request.js';
import { openRequest, statsRequest, touchRequest } from './requests.js';
import { deferred, now, pause } from './timing.js';

const FIRST_DELAY_MS = 50;
/** A connection that breaks sooner counts as one that was not had. */
const STEADY_MS = 1_000;
const MAX_SLOW_LOADS = 5;
const GOING_AWAY = 1001;
/** The node's own reason for that, having answered all that it carried out. A proxy that goes away uses the same code. */
const NODE_STOPS = 'this node stops, reconnect to another';
const TOO_LARGE = 1009;
/** Trying again would not help, and would look like an attack. */
const FINAL_CODES = new Set(['invalid_password', 'bad_request', 'invalid_json', 'not_found']);

/** @typedef {'connecting' | 'connected' | 'reconnecting' | 'closed'} State */

/**
 * Keeps a connection to some node as long as the client lives: opens the sheet, follows it from where it stopped, sends what
 * waits. Invariant: messages are taken one by one, in their order, from one connection at a time.
 */
export class SheetSession {
    /** @type {(state: State, error?: Error) => void} told of each change of the state, with what caused it */
    stateChanged = () => {};
    /** @type {(url: string) => void} told of a node that did not answer any more, without having closed */
    nodeSilent = () => {};
    /** @type {State} */
    state = 'connecting';
    /** Why the last connection ended or could not be made. @type {Error | undefined} */
    lastError;
    /** What the node said of itself and the others when it opened the sheet. */
    at;
    #options;
    #cache;
    #requests;
    #metrics;
    #nodes;
    #connection;
    /** Of that connection, once it is opened. Empty between two calls of `flush`. */
    #batch;
    #flushIsDue = false;
    #heard = { index: 0, epoch: undefined };
    /** The first answer on the connection is to a question that stands behind all that was missed. */
    #catchesUp = false;
    /** Openings in a row after which no content came in time. A large one on a slow line looks like silence, so each doubles the wait. */
    #slowLoads = 0;
    #outage;
    #ready = deferred();
    #closing = new AbortController();

    constructor(options, cache, requests, metrics) {
        this.#options = options;
        this.#cache = cache;
        this.#requests = requests;
        this.#metrics = metrics;
        this.#nodes = new NodeList(options.nodes);
        this.#outage = new Outage(options.connectTimeoutMs + options.maxReconnectDelayMs);
        requests.wake = (request) => (request.isAwaited ? this.#flushSoon() : this.flush());
        requests.obstacle = () => this.lastError;
        // Whoever does not wait for it hears of the failure from the state and from each request.
        this.#ready.promise.catch(() => {});
    }

    /** Settles with the first content of the sheet, or when the sheet cannot be opened at all. */
    get ready() {
        return this.#ready.promise;
    }

    /** Up to where the sheet was heard, and in which life of it. */
    get heard() {
        return this.#heard;
    }

    get nodes() {
        return this.#nodes.all;
    }

    /** The address by which the present or last node was reached. */
    get url() {
        return this.#connection?.url;
    }

    /** For how long nothing has been heard; zero while connected. */
    get lagMs() {
        return this.state === 'connected' ? 0 : this.#outage.ms;
    }

    /** Why nobody is made to wait for a connection: there was none for longer than a request may take. Undefined: there is one, or may soon be. */
    get cutOff() {
        if (this.state === 'connected' || this.state === 'closed' || this.#outage.triedMs <= this.#options.requestTimeoutMs)
            return undefined;
        return unavailable(`No node could be reached for ${Math.round(this.lagMs / 1000)} s.`, { cause: this.lastError });
    }

    nextNode() {
        return this.#nodes.next();
    }

    /** Connects, again and again, until `close` or a refusal that is final. */
    async run() {
        let failures = 0;
        while (!this.#closing.signal.aborted) {
            this.#outage.tried();
            const { code, reason, error, followedAt } = await this.#follow(this.#nodes.next());
            if (FINAL_CODES.has(error.code)) {
                // Not what was wrong with the nodes that were tried before.
                this.lastError = error;
                this.#finish(error);
                return;
            }
            if (this.#closing.signal.aborted)
                break;
            this.lastError = error;
            this.#metrics.reconnects++;
            if (followedAt !== undefined) {
                this.#outage.begin();
                // Who is always cut off at once must not fetch the whole sheet again and again without a pause.
                if (now() - followedAt > STEADY_MS)
                    failures = 0;
            }
            this.#requests.reopen({ nothingHappened: code === GOING_AWAY && reason === NODE_STOPS, isTooLarge: code === TOO_LARGE });
            this.#become(this.state === 'connecting' ? 'connecting' : 'reconnecting', error);
            await this.#pause(failures++);
        }
        this.#finish(closed());
    }

    /** Sends what waits, as far as the connection takes it. */
    flush() {
        while (this.#connection?.hasRoom) {
            const request = this.#requests.takeUnsent();
            if (!request)
                break;
            this.#batch.add(request.message);
        }
        this.#batch?.flush();
    }

    /** Says goodbye. `run` returns after it. */
    close() {
        this.#closing.abort();
        this.#connection?.goodbye();
    }

    /** One connection from its beginning to its end. */
    #follow(url) {
        return new Promise((resolve) => {
            let followedAt;
            const connection = new Connection(url, this.#options, openRequest(this.#options, this.#heard, this.at?.session), {
                opened: (at) => {
                    this.at = at;
                    this.#batch = new Batch((message) => connection.send(message), at.batch_bytes ?? 0);
                    this.#nodes.learn(at.nodes);
                    // The content may be large and the line slow.
                    connection.limitSilence(Math.max(this.#options.keepAliveTimeoutMs, this.#options.requestTimeoutMs) * 2 ** this.#slowLoads);
                    this.#catchesUp = this.#heard.index > 0 || !this.#options.localCopy;
                    if (this.#catchesUp)
                        connection.send(statsRequest());
                    this.flush();
                },
                heard: (message) => {
                    if (this.#take(message) && followedAt === undefined) {
                        followedAt = now();
                        this.#slowLoads = 0;
                        connection.limitSilence(this.#options.keepAliveTimeoutMs);
                    }
                    this.flush();
                },
                silent: () => this.#probe(),
                ended: (end) => {
                    if (end.isSilent)
                        this.nodeSilent(url);
                    if (end.isSilent && followedAt === undefined && this.#options.localCopy)
                        this.#slowLoads = Math.min(this.#slowLoads + 1, MAX_SLOW_LOADS);
                    connection.cut();
                    resolve({ ...end, followedAt });
                },
            });
            this.#connection = connection;
        });
    }

    /** Takes a message; true: the copy of the sheet is whole. */
    #take(message) {
        switch (message.kind) {
            case 'reply':
                if (this.#catchesUp) {
                    this.#catchesUp = false;
                    this.#followed();
                    return true;
                }
                if (!this.#requests.tryAnswer(message))
                    throw new SyntaxError('an answer came that nobody waits for');
                break;
            case 'sheet_state':
                this.#cache.replace(message.data);
                this.#heard = { index: message.index, epoch: message.epoch };
                this.#followed();
                return true;
            case 'replicate':
            case 'invalidate':
                this.#cache.take(message);
                this.#metrics.changes++;
                break;
        }
        if (message.index > this.#heard.index)
            this.#heard.index = message.index;
        return false;
    }

    #followed() {
        // It comes too late for a client that is saying goodbye.
        if (this.#closing.signal.aborted)
            return;
        this.lastError = undefined;
        this.#become('connected');
        this.#ready.resolve();
    }

    /** Who waits for an answer lets the others of this turn ask too, and all leave together. */
    #flushSoon() {
        if (this.#flushIsDue)
            return;
        this.#flushIsDue = true;
        queueMicrotask(() => {
            this.#flushIsDue = false;
            this.flush();
        });
    }

    /** Asks for a sign of life: a touch of no keys changes nothing. */
    #probe() {
        if (this.#requests.length === 0)
            this.#requests.add(new ReadRequest(touchRequest([]), () => undefined));
    }

    #finish(error) {
        this.#requests.close(error);
        this.lastError ??= error;
        this.#become('closed', error);
        this.#ready.reject(error);
    }

    #become(state, error) {
        if (this.state === state)
            return;
        this.state = state;
        this.stateChanged(state, error);
    }

    /** None within the first round over all nodes, then a growing one of which a random part counts. */
    #pause(failures) {
        const round = Math.floor(failures / this.#nodes.all.length);
        if (round === 0 && failures > 0)
            return Promise.resolve();
        const longest = Math.min(this.#options.maxReconnectDelayMs, FIRST_DELAY_MS * 2 ** Math.min(round, 16));
        return pause(longest * Math.random(), this.#closing.signal);
    }
}
