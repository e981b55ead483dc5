import { Connection } from './connection.js';
import { closed, notInTime } from './errors.js';
import { Fifo } from './fifo.js';
import { lockOpenRequest, touchRequest } from './requests.js';
import { deferred, setTimer } from './timing.js';

/** A connection for one lock at a time: a waiting lock holds up everything behind it, and a lock lives no longer than its connection. */
export class LockConnection {
    /** @type {(error: Error) => void} tells its present user that it is over */
    ended = () => {};
    #connection;
    #opened = deferred();
    #asked = new Fifo();
    /** Requests without an answer, or with one that leaves open what became of them. */
    #inDoubt = 0;
    #end;

    /**
     * @param {string} url
     * @param {object} options those of the client
     * @param {string} [replaces] the session of an earlier attempt, which may have got the lock
     */
    constructor(url, options, replaces) {
        // Whoever takes the lock hears of it; nobody may have come to that yet.
        this.#opened.promise.catch(() => {});
        this.#connection = new Connection(url, options, lockOpenRequest(options, replaces), {
            opened: (at) => this.#opened.resolve(at.session),
            heard: (message) => this.#hear(message),
            silent: () => this.ask(touchRequest([]), options.requestTimeoutMs).catch(() => {}),
            ended: ({ error }) => {
                this.#connection.cut();
                this.#over(error);
                this.ended(error);
            },
        });
    }

    get url() {
        return this.#connection.url;
    }

    /** Gives the name of the session when the node lets a lock be asked for; fails when the connection is over before. */
    get opened() {
        return this.#opened.promise;
    }

    /** Whether it lives, and nothing that it has asked for is still to happen or to be answered. */
    get isSettled() {
        return this.#inDoubt === 0 && !this.#end;
    }

    async ask(message, limitMs) {
        if (this.#end)
            throw this.#end.error;
        const answer = deferred();
        this.#inDoubt++;
        this.#asked.push(answer);
        this.#connection.send(message);
        const timer = setTimer(() => answer.reject(notInTime(true)), limitMs);
        try {
            const reply = await answer.promise;
            if (reply.success || reply.code === 'lock_held')
                this.#inDoubt--;
            return reply;
        } finally {
            clearTimeout(timer);
        }
    }

    /** @see Connection#limitSilence */
    limitSilence(ms) {
        this.#connection.limitSilence(ms);
    }

    /** Says goodbye. What waits for an answer fails with the error. */
    close(error = closed()) {
        this.#connection.goodbye();
        this.#over(error);
    }

    #hear(message) {
        // A node of an earlier build tells of the sheet too.
        if (message.kind === 'reply')
            this.#asked.shift()?.resolve(message);
    }

    #over(error) {
        this.#end ??= { error };
        this.#opened.reject(error);
        for (const answer of this.#asked.drain())
            answer.reject(error);
    }
}
