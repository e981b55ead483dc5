/** Stands before each request of a batch, as in RFC 7464. No JSON text has it. */
const RECORD_SEPARATOR = '\x1e';
/** The most that one unit of a text takes in UTF-8. So the bytes need not be counted. */
const MAX_BYTES_PER_UNIT = 3;

/**
 * Joins requests to messages, since each message costs a system call.
 * Invariant: they leave in their order, and a batch never has more bytes than the node takes.
 */
export class Batch {
    #send;
    #maxLength;
    #requests = [];
    #length = 0;

    /**
     * @param {(message: string) => void} send
     * @param {number} maxBytes with zero each request is a message
     */
    constructor(send, maxBytes) {
        this.#send = send;
        this.#maxLength = maxBytes / MAX_BYTES_PER_UNIT;
    }

    /** @param {string} request leaves with the next `flush` at the latest */
    add(request) {
        if (this.#length + request.length + 1 > this.#maxLength)
            this.flush();
        this.#requests.push(request);
        this.#length += request.length + 1;
    }

    flush() {
        const requests = this.#requests;
        if (requests.length === 0)
            return;
        this.#requests = [];
        this.#length = 0;
        this.#send(requests.length === 1 ? requests[0] : RECORD_SEPARATOR + requests.join(RECORD_SEPARATOR));
    }
}
