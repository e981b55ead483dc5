import { now, setTimer } from './timing.js';

/** Browsers allow few connections. */
const MAX_IDLE = 16;
/** Short: they count among their node's connections, and it may have gone silent meanwhile. */
const IDLE_MS = 1_000;

/**
 * Connections that wait a moment for the next lock, since opening one costs more than the lock (docs/adr/0113).
 * Invariant: none of them holds a lock, stands in the queue for one, or is owed an answer.
 */
export class LockConnectionPool {
    /** The oldest first. */
    #idle = [];
    #isClosed = false;

    /**
     * The one that was used last, so that a surplus runs out; undefined: there is none to be trusted.
     * @param {string} [url] the node of the client's own connection: nobody would notice that another is silent
     */
    take(url) {
        const last = this.#idle.at(-1);
        // Timers of a busy process or a hidden page come late.
        return last?.connection.isSettled && last.connection.url === url && now() - last.since < IDLE_MS ? this.#remove(last) : undefined;
    }

    /** Keeps or closes a connection of which the cluster has said that it has no lock. */
    giveBack(connection) {
        if (!connection.isSettled || this.#isClosed || this.#idle.length >= MAX_IDLE) {
            connection.close();
            return;
        }
        const idle = { connection, since: now(), timer: setTimer(() => this.#remove(idle).close(), IDLE_MS) };
        this.#idle.push(idle);
    }

    close() {
        this.#isClosed = true;
        for (const idle of [...this.#idle])
            this.#remove(idle).close();
    }

    #remove(idle) {
        clearTimeout(idle.timer);
        this.#idle.splice(this.#idle.lastIndexOf(idle), 1);
        return idle.connection;
    }
}
