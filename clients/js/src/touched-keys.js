/** The server takes 1,024 in one request. */
const MAX_KEYS = 1_000;
/** A request that is too long would end the connection. */
const MAX_CHARACTERS = 64 * 1024;

/** Keys that were read locally since the server was last told, a bounded sample when there are many. */
export class TouchedKeys {
    #keys = new Set();
    #characters = 0;
    #period = 1;

    /** To be called for each local read. */
    note(key, entry) {
        if (entry.touchedIn === this.#period)
            return;
        entry.touchedIn = this.#period;
        if (this.#keys.size >= MAX_KEYS || this.#keys.has(key) || this.#characters + key.length > MAX_CHARACTERS)
            return;
        this.#keys.add(key);
        this.#characters += key.length;
    }

    /** What was read; from now on it counts anew. */
    take() {
        const taken = [...this.#keys];
        this.#keys.clear();
        this.#characters = 0;
        this.#period++;
        return taken;
    }
}
