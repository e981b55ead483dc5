/** Together they can name all keys of a sheet of the default capacity. */
const MAX_REQUESTS = 10;
/** The server takes 1,024 in one request. */
const MAX_KEYS = 1_000;
/** A request that is too long would end the connection. */
const MAX_CHARACTERS = 64 * 1024;

/** Keys that were read locally since the server was last told, a bounded sample when there are many. */
export class TouchedKeys {
    #keys = new Set();
    #requests = [];
    /** Of the last request. */
    #characters = 0;
    #period = 1;

    /** To be called for each local read. */
    note(key, entry) {
        if (entry.touchedIn === this.#period)
            return;
        entry.touchedIn = this.#period;
        if (this.#keys.has(key) || key.length > MAX_CHARACTERS)
            return;
        const last = this.#requests.at(-1);
        if (!last || last.length === MAX_KEYS || this.#characters + key.length > MAX_CHARACTERS) {
            if (this.#requests.length === MAX_REQUESTS)
                return;
            this.#requests.push([]);
            this.#characters = 0;
        }
        this.#requests.at(-1).push(key);
        this.#keys.add(key);
        this.#characters += key.length;
    }

    /** What was read, a list for each request; from now on it counts anew. */
    take() {
        const taken = this.#requests.splice(0);
        this.#keys.clear();
        this.#period++;
        return taken;
    }
}
