import { deferred, now, pause } from './timing.js';

/** A value that one caller of this process makes, as the others see it who wait for it. */
export class Creation {
    /** @type {Promise<unknown>} */
    making;
    /** What was made. Without a connection the local copy does not get it. */
    value;
    /** The key has had a value meanwhile. Who misses it after that comes behind its deletion, and must not take what was made. */
    hasAppeared = false;
    /** @type {(() => void) | undefined} while the factory runs: leaves the key and its lock to others */
    stepAside;
    #beginning = deferred();
    #beganAt;

    /** @param {AbortSignal} [signal] that of the caller who makes it */
    constructor(signal) {
        this.signal = signal;
    }

    /** Resolves when the cluster is not to be waited for any longer. */
    get beginning() {
        return this.#beginning.promise;
    }

    /** Lets the factory begin, if it has not yet. */
    begin() {
        this.#beganAt ??= now();
        this.#beginning.resolve();
    }

    /** Resolves when the factory has had as much time as another caller is ready to wait. It begins after that time at the latest, with or without the cluster. */
    async hadItsTime(waitMs, signal) {
        await pause(waitMs, signal);
        if (signal.aborted)
            return;
        this.begin();
        await pause(this.#beganAt + waitMs - now(), signal);
    }
}
