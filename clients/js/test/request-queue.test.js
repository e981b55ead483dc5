import assert from 'node:assert/strict';
import { test } from 'node:test';
import { closed } from '../src/errors.js';
import { ReadRequest } from '../src/pending-request.js';
import { RequestQueue } from '../src/request-queue.js';

const MAX_BYTES = 1_000;

const requestOf = (length) => new ReadRequest('x'.repeat(length), () => {});

function queueFor(t) {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const queue = new RequestQueue({ maxPendingRequests: 10, maxPendingBytes: MAX_BYTES, requestTimeoutMs: 30_000 });
    t.after(() => queue.close(closed()));
    return queue;
}

/** The ways in which the oldest request ends. */
const ENDS = {
    'an answer': (queue) => queue.takeUnsent() && queue.tryAnswer({ success: true }),
    'a refusal that has waited for another node': (queue, t) => {
        queue.takeUnsent();
        queue.tryAnswer({ code: 'unavailable' });
        assert.throws(() => queue.add(requestOf(1)), { code: 'rate_limited' });
        t.mock.timers.tick(2_000);
    },
    'a broken connection': (queue) => queue.takeUnsent() && queue.reopen({ isTooLarge: true }),
    'a timeout': (queue, t, oldest) => queue.giveUpOverdue(oldest.deadline = 0),
};

for (const [name, end] of Object.entries(ENDS)) {
    test(`Requests have only so many bytes together, and ${name} makes room`, (t) => {
        const queue = queueFor(t);
        const oldest = requestOf(MAX_BYTES - 1);
        queue.add(oldest);
        queue.add(requestOf(1));
        assert.throws(() => queue.add(requestOf(1)), { code: 'rate_limited' });

        end(queue, t, oldest);

        assert.throws(() => queue.add(requestOf(MAX_BYTES)), { code: 'rate_limited' });
        queue.add(requestOf(MAX_BYTES - 1));
    });
}

test('A lone request may be longer than all together', (t) => {
    const queue = queueFor(t);
    queue.add(requestOf(MAX_BYTES + 1));
    assert.equal(queue.length, 1);
});
