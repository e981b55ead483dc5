import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Batch } from '../src/batch.js';
import { connect } from '../src/index.js';
import { newSheet, optionsFor } from './support/clients.js';
import { Cluster } from './support/cluster.js';
import { WebSocket } from './support/web-socket.js';

/** @type {Cluster} */
let cluster;

before(async () => {
    cluster = await Cluster.start(1);
});

after(() => cluster?.stop());

/** A client, and what it sends from now on: of each message its requests, as action and key. */
async function watchedClient(t) {
    const sent = [];
    class Watched extends WebSocket {
        send(message) {
            sent.push(message.split('\x1e').filter(Boolean).map((request) => JSON.parse(request)).map(({ action, key }) => `${action} ${key}`));
            super.send(message);
        }
    }
    const client = await connect({ ...optionsFor(cluster.nodes[0], newSheet()), WebSocket: Watched, touchIntervalMs: 0 });
    t.after(() => client.close());
    sent.length = 0;
    return { client, sent };
}

test('A batch takes what is sure to fit, and a lone request is a plain message', () => {
    const sent = [];
    const batch = new Batch((message) => sent.push(message), 18);

    for (const request of ['€€', '€€', 'a', 'too long', 'b', 'c'])
        batch.add(request);
    batch.flush();
    batch.flush();

    assert.deepEqual(sent, ['\x1e€€\x1e€€', 'a', 'too long', '\x1eb\x1ec']);
});

test('Requests of one turn leave in one message, and each has its own answer', async (t) => {
    const { client, sent } = await watchedClient(t);
    const tooDeep = '['.repeat(1_100) + ']'.repeat(1_100);

    const outcomes = await Promise.allSettled([client.set('a\x1e', '\x1e'), client.setRaw('b', tooDeep), client.increment('c', 2), client.fetch('a\x1e')]);

    assert.deepEqual(sent, [['set a\x1e', 'set b', 'increment c', 'get a\x1e']]);
    assert.deepEqual([outcomes[0].status, outcomes[1].reason.code, outcomes[2].value, outcomes[3].value.value], ['fulfilled', 'invalid_json', 2, '\x1e']);
});

test('Many requests with long characters all arrive, in their order', async (t) => {
    const { client } = await watchedClient(t);

    const results = await Promise.all(Array.from({ length: 2_000 }, (_, i) => client.set('k', '€'.repeat(i))));

    assert.ok(results.every(({ index }, i) => i === 0 || index > results[i - 1].index));
    assert.equal(client.metrics.reconnects, 0);
});

test('A posted write leaves before the call returns, behind those that were asked for', async (t) => {
    const { client, sent } = await watchedClient(t);

    const awaited = client.set('a', 1);
    client.post.set('b', 2);

    assert.deepEqual(sent, [['set a', 'set b']]);
    await awaited;
});

test('An unlock leaves behind the writes that were made under the lock', async (t) => {
    const { client, sent } = await watchedClient(t);
    const held = await client.lock('job');
    sent.length = 0;

    await Promise.all([client.set('a', 1), held.release()]);

    assert.deepEqual(sent, [['set a'], ['unlock job']]);
});

test('A node that knows no batches is sent none', async (t) => {
    const sent = [];
    class ToEarlierBuild extends WebSocket {
        send(message) {
            sent.push(message);
            super.send(message.replace(',"batches":true', ''));
        }
    }
    const client = await connect({ ...optionsFor(cluster.nodes[0], newSheet()), WebSocket: ToEarlierBuild, touchIntervalMs: 0 });
    t.after(() => client.close());

    await Promise.all([client.set('a', 1), client.set('b', 2)]);

    assert.deepEqual(sent.slice(-2).map((message) => JSON.parse(message).key), ['a', 'b']);
});
