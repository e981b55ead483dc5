import { AdvoCacheError, notInTime, unavailable } from './errors.js';
import { Fifo } from './fifo.js';
import { now, setTimer } from './timing.js';

/** Within that time a node that has lost the majority sends its clients to another. */
const SENT_AWAY_MS = 2_000;

/**
 * All requests that wait for their answers, in the order of asking: those sent on the present connection first. Answers come in
 * that order. Invariant: after a broken connection what goes out again does so in the same order, so a later write is never
 * overtaken.
 */
export class RequestQueue {
    /** @type {(request: import('./pending-request.js').PendingRequest) => void} called with each new one */
    wake = () => {};
    /** Called when all is answered. */
    emptied = () => {};
    /** Why there is no connection to send by; undefined: there is one. */
    obstacle = () => undefined;
    #sent = new Fifo();
    #unsent = new Fifo();
    /** Reads that the node could not answer, and the next one may. */
    #refused = new Set();
    /** Of all messages; a unit of a text counts as one. */
    #bytes = 0;
    #maxPending;
    #maxBytes;
    #timeoutMs;
    #timer;
    #closed;

    /** @param {{ maxPendingRequests: number, maxPendingBytes: number, requestTimeoutMs: number }} limits */
    constructor({ maxPendingRequests, maxPendingBytes, requestTimeoutMs }) {
        this.#maxPending = maxPendingRequests;
        this.#maxBytes = maxPendingBytes;
        this.#timeoutMs = requestTimeoutMs;
    }

    get length() {
        return this.#refused.size + this.#sent.length + this.#unsent.length;
    }

    /** Puts a request at the end. */
    add(request) {
        if (this.#closed)
            throw new AdvoCacheError(this.#closed.code, this.#closed.message, { cause: this.#closed });
        if (this.length >= this.#maxPending)
            throw new AdvoCacheError('rate_limited', `${this.#maxPending} requests wait for their answers already.`);
        if (this.length > 0 && this.#bytes + request.message.length > this.#maxBytes)
            throw new AdvoCacheError('rate_limited', `The requests that wait for their answers would have more than ${this.#maxBytes} bytes.`);
        request.deadline = now() + this.#timeoutMs;
        request.begin();
        this.#unsent.push(request);
        this.#bytes += request.message.length;
        this.#watch();
        this.wake(request);
    }

    /** The next request to send, now counted as sent; undefined: there is none. */
    takeUnsent() {
        if (this.#unsent.length === 0)
            return undefined;
        const request = this.#unsent.shift();
        request.isSent = true;
        this.#sent.push(request);
        return request;
    }

    /** Gives an answer to the oldest request. False: none was sent. */
    tryAnswer(reply) {
        if (this.#sent.length === 0)
            return false;
        const request = this.#sent.shift();
        if (reply.code === 'unavailable' && !request.mayTakeEffect && !request.isGivenUp)
            this.#refuse(request, reply);
        else
            this.#leaving(request).answered(reply);
        if (this.length === 0)
            this.emptied();
        return true;
    }

    /**
     * The connection is gone: what was sent goes out again if nothing of it was carried out, or if it may be repeated.
     * @param {{ nothingHappened?: boolean, isTooLarge?: boolean }} [end] isTooLarge: the server closed because of a message's length
     */
    reopen({ nothingHappened = false, isTooLarge = false } = {}) {
        const sent = this.#takeSent();
        // It is the one that would end every further connection too.
        const tooLarge = isTooLarge ? longest(sent) : undefined;
        const over = [];
        const again = new Fifo();
        for (const request of sent) {
            request.mayHaveHappened ||= !nothingHappened && request !== tooLarge;
            request.isSent = false;
            if (request === tooLarge || request.isGivenUp || !(nothingHappened || request.mayRepeat))
                over.push(request);
            else
                again.push(request);
        }
        for (const request of this.#unsent)
            again.push(request);
        this.#unsent = again;
        this.#watch();
        for (const request of over) {
            this.#leaving(request).failed(request === tooLarge
                ? new AdvoCacheError('bad_request', 'The server takes no message of that length.', { maybe: request.mayTakeEffect })
                : unavailable('The connection broke before the answer.', { maybe: request.mayTakeEffect }));
        }
    }

    /** Takes no more, and fails what waits. */
    close(why) {
        this.#closed ??= why;
        clearTimeout(this.#timer);
        for (const request of [...this.#takeSent(), ...this.#unsent.drain()])
            request.failed(new AdvoCacheError(why.code, why.message, { maybe: request.mayTakeEffect, cause: why }));
    }

    /** Gives up what has waited too long, and sees to it that the next is. */
    giveUpOverdue(at = now()) {
        // Whoever asked first is overdue first.
        for (const request of this.#sent) {
            if (request.deadline > at)
                break;
            if (request.isGivenUp)
                continue;
            request.isGivenUp = true;
            request.giveUp(notInTime(request.mayTakeEffect));
        }
        while (this.#unsent.peek()?.deadline <= at) {
            const request = this.#unsent.shift();
            this.#leaving(request).failed(notInTime(request.mayTakeEffect, this.obstacle()));
        }
        this.#watch();
    }

    /** Makes the room of a request free that is about to end. */
    #leaving(request) {
        this.#bytes -= request.message.length;
        return request;
    }

    #takeSent() {
        const sent = [...this.#refused, ...this.#sent.drain()];
        this.#refused.clear();
        return sent;
    }

    /** Keeps a read for the next connection. If this one stays, the refusal is its answer. */
    #refuse(request, reply) {
        this.#refused.add(request);
        setTimer(() => {
            if (this.#refused.delete(request))
                this.#leaving(request).answered(reply);
        }, Math.min(SENT_AWAY_MS, request.deadline - now()));
    }

    #watch() {
        if (this.#timer !== undefined)
            return;
        const next = this.#nextDeadline();
        if (next === undefined)
            return;
        this.#timer = setTimer(() => {
            this.#timer = undefined;
            this.giveUpOverdue();
        }, next - now());
    }

    #nextDeadline() {
        for (const requests of [this.#sent, this.#unsent]) {
            for (const request of requests) {
                if (!request.isGivenUp)
                    return request.deadline;
            }
        }
        return undefined;
    }
}

/** By what the server counts, which is bytes. */
function longest(requests) {
    const encoder = new TextEncoder();
    let found;
    let most = 0;
    for (const request of requests) {
        const bytes = encoder.encode(request.message).length;
        if (bytes > most)
            [found, most] = [request, bytes];
    }
    return found;
}
