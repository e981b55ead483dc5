import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { AdvoCacheError } from '../src/index.js';
import { connectAll, newSheet } from './support/clients.js';
import { Cluster } from './support/cluster.js';
import { until } from './support/eventually.js';
import { hold, open, start } from './support/scripted-clients.js';
import { WebSocket } from './support/web-socket.js';

const FRESH_MARK = '\u0000fresh';
const CREATING_LOCK = '\u0000create:';

/** @type {Cluster} */
let cluster;

before(async () => {
    cluster = await Cluster.start(3);
});

after(() => cluster?.stop());

test('Many callers on many clients make one value', async (t) => {
    const nodes = Array.from({ length: 10 }, (_, i) => cluster.nodes[i % 3]);
    const clients = await connectAll(t, nodes, newSheet());
    let made = 0;
    const make = async () => {
        made++;
        await new Promise(setImmediate);
        return { from: 'the one' };
    };

    const values = await Promise.all(clients.flatMap((client) => Array.from({ length: 5 }, () => client.getOrCreate('report', make))));

    assert.equal(made, 1);
    assert.equal(values.length, 50);
    for (const value of values)
        assert.deepEqual(value, { from: 'the one' });
});

test('A sheet without room for a lock still gets its value', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    const lock = t.mock.method(client, 'lock', () => Promise.reject(new AdvoCacheError('quota_exceeded', 'no room')));

    assert.equal(await client.getOrCreate('k', () => 'made'), 'made');

    assert.equal(lock.mock.callCount(), 1);
    assert.equal((await client.fetch('k')).value, 'made');
});

test('Jitter leaves every value its time as a stale one', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    const minutesOf = async (key) => (await client.fetch(key)).ttlMs / 60_000;
    const lives = new Set();

    for (const key of 'abcdefghij') {
        await client.getOrCreate(key, () => 1, { ttlSeconds: 86_400, staleForSeconds: 600 });
        const fresh = await minutesOf(key + FRESH_MARK);
        assert.equal(Math.round(await minutesOf(key) - fresh), 10);
        lives.add(Math.round(fresh));
    }

    assert.ok(lives.size > 2);
});

test('Null is kept too', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    let made = 0;
    const make = () => {
        made++;
        return undefined;
    };
    for (let i = 0; i < 3; i++)
        assert.equal(await client.getOrCreate('nobody', make), null);

    assert.equal(made, 1);
    assert.equal(client.isNull('nobody'), true);
});

test('A factory that fails leaves the key to the next', async (t) => {
    const [client, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    const fail = () => {
        throw new Error('no database');
    };

    await assert.rejects(client.getOrCreate('k', fail), { message: 'no database' });

    const values = await Promise.all([client.getOrCreate('k', () => 'ok'), other.getOrCreate('k', () => 'ok')]);
    assert.deepEqual(values, ['ok', 'ok']);
});

test('Who waits for a factory in the same process shares its failure, who asks afterwards tries anew', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    let tried = 0;
    let fail;
    const failing = new Promise((_, reject) => { fail = reject; });
    const make = () => {
        tried++;
        return failing;
    };
    const callers = Array.from({ length: 10 }, () => client.getOrCreate('k', make));
    await until('one tries', () => tried === 1);

    fail(new Error('no database'));

    for (const { reason } of await Promise.allSettled(callers))
        assert.equal(reason?.message, 'no database');
    assert.equal(tried, 1);
    assert.equal(await client.getOrCreate('k', () => 'ok'), 'ok');
});

test('What is set while a missing value is made stays, and is what the maker gets', async (t) => {
    const [client, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    const seen = [];
    client.on('change', ({ key, value }) => seen.push([key, value]));

    const value = await client.getOrCreate('k', async () => {
        await other.set('k', 'newer');
        return 'older';
    }, { ttlSeconds: 600, staleForSeconds: 600 });

    assert.equal(value, 'newer');
    assert.equal((await other.fetch('k')).value, 'newer');
    assert.equal(await other.fetch(`k${FRESH_MARK}`), undefined);
    assert.deepEqual(seen, [['k', 'newer']]);
});

test('What is set and deleted again while a missing value is made stays away', async () => {
    const node = await start(
        async (peer) => {
            await peer.open();
            await peer.next();
            peer.send({ success: false, code: 'not_found', error: 'key not found', index: 5 });
            assert.equal((await peer.next()).if_version, 0);
            peer.send({ success: false, code: 'version_mismatch', error: 'version mismatch', version: 6 });
            assert.equal((await peer.next()).action, 'get');
            peer.send({ success: false, code: 'not_found', error: 'key not found', index: 7 });
            await hold(peer);
        },
        async (peer) => {
            await peer.open();
            await peer.next();
            peer.send({ success: true, index: 4, token: 4 });
            await hold(peer);
        });
    const client = await open(node);

    assert.equal(await client.getOrCreate('k', () => 'made'), 'made');
    assert.equal(client.has('k'), false);
});

for (const [what, change, left] of [
    ['set', (client) => client.set('k', 'newer'), 'newer'],
    ['deleted', (client) => client.delete('k'), undefined],
]) {
    test(`What is ${what} while a stale value is made anew stays so`, async (t) => {
        const [client, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
        await client.set('k', 'stale');
        const seen = [];
        client.on('change', ({ key, value }) => seen.push([key, value]));
        let isMade = false;
        const make = async () => {
            await change(other);
            isMade = true;
            return 'older';
        };

        assert.equal(await client.getOrCreate('k', make, { ttlSeconds: 600, staleForSeconds: 600 }), 'stale');

        await until('it is made', () => isMade);
        assert.ok(await other.lock(`${CREATING_LOCK}k`), 'the refresh is not over');
        assert.equal((await other.fetch('k'))?.value, left);
        assert.equal(await other.fetch(`k${FRESH_MARK}`), undefined);
        assert.deepEqual(seen, [['k', left]]);
    });
}

/** A client whose factory for "k" has begun and ends when it is told to. */
async function hang(client) {
    let finish;
    const hanging = client.getOrCreate('k', () => new Promise((resolve) => { finish = resolve; }));
    await until('it makes it', () => finish);
    return { hanging, finish };
}

test('Whoever waits in vain for a maker that hangs makes its own', async (t) => {
    const [one, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    const { hanging, finish } = await hang(one);

    assert.equal(await other.getOrCreate('k', () => 'mine', { waitMs: 200 }), 'mine');

    finish('late');
    assert.equal(await hanging, 'mine');
});

test('A maker of the same process that hangs is not waited for longer either', async (t) => {
    const [one, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    const { hanging, finish } = await hang(one);
    const patient = one.getOrCreate('k', () => assert.fail('It is there.'));

    assert.equal(await one.getOrCreate('k', () => 'mine', { waitMs: 200 }), 'mine');
    assert.equal(await patient, 'mine');
    assert.equal(await other.getOrCreate('k', () => assert.fail('It is there.')), 'mine');

    finish('late');
    assert.equal(await hanging, 'mine');
});

test('A maker that hangs is not waited for again once another has made the value', async (t) => {
    const [one, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    const { hanging, finish } = await hang(one);
    await other.getOrCreate('k', () => 'first', { waitMs: 0 });
    await until('it has it', () => one.has('k'));
    await one.delete('k');

    assert.equal(await one.getOrCreate('k', () => 'second', { signal: AbortSignal.timeout(10_000) }), 'second');

    await one.delete('k');
    finish('late');
    assert.equal(await hanging, 'late');
    assert.equal(await other.fetch('k'), undefined);
});

test('A refresh that hangs keeps the others from it for a while only', async (t) => {
    const [one, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    await one.set('k', 'stale');
    await until('the other has it', () => other.get('k') === 'stale');
    const failed = new Promise((resolve) => one.on('refreshFailed', resolve));
    const how = { ttlSeconds: 60, staleForSeconds: 600, waitMs: 0, lockTtlSeconds: 1 };

    assert.equal(await one.getOrCreate('k', () => new Promise(() => {}), how), 'stale');
    assert.match((await failed).error.message, /not ended within 1000 ms/);

    await until('the other makes it', async () => (await other.getOrCreate('k', () => 'fresh', how)) === 'fresh');
    await until('another has made it', () => one.get('k') === 'fresh');
});

test('Whose connection breaks before the answer has its value all the same', async () => {
    const node = await start(
        async (peer) => {
            await peer.open();
            await peer.next();
            peer.send({ success: false, code: 'not_found', error: 'key not found', index: 2 });
            await peer.next();
            peer.cut();
        },
        async (peer) => {
            await peer.open();
            await peer.next();
            peer.send({ success: true, index: 3, token: 3 });
            await hold(peer);
        },
        async (peer) => {
            await peer.open();
            await hold(peer);
        });
    const client = await open(node);

    assert.equal(await client.getOrCreate('k', () => 'made'), 'made');
});

test('Whoever gives up while the value is being kept waits no longer', async () => {
    const leaving = new AbortController();
    const node = await start(
        async (peer) => {
            await peer.open();
            assert.equal((await peer.next()).action, 'get');
            peer.send({ success: false, code: 'not_found', error: 'key not found', index: 2 });
            assert.equal((await peer.next()).action, 'set');
            leaving.abort();
            await hold(peer);
        },
        async (peer) => {
            await peer.open();
            await peer.next();
            peer.send({ success: true, index: 3, token: 3 });
            await hold(peer);
        });
    const client = await open(node);

    await assert.rejects(client.getOrCreate('k', () => 'made', { signal: leaving.signal }), { name: 'AbortError' });
    assert.equal(client.pendingRequests, 1);
});

/** A client whose only node has gone. */
async function openAlone(options) {
    const client = await open(await start(async (peer) => {
        await peer.open();
        peer.cut();
    }), options);
    await until('the node has gone', () => client.state === 'reconnecting');
    return client;
}

test('Without a connection one caller makes the value for all of its process, after its wait', async () => {
    const client = await openAlone({ requestTimeoutMs: 60_000 });
    let made = 0;
    const make = async () => {
        await new Promise(setImmediate);
        return { made: ++made };
    };

    const values = await Promise.all(Array.from({ length: 10 }, () => client.getOrCreate('k', make, { waitMs: 200 })));

    assert.deepEqual(values, Array(10).fill({ made: 1 }));
    assert.equal(client.has('k'), false);
    assert.deepEqual(await client.getOrCreate('k', make, { waitMs: 0 }), { made: 2 });
});

test('Who is not ready to wait as long as another of its process has the value made for both', async () => {
    const client = await openAlone({ requestTimeoutMs: 60_000 });

    const patient = client.getOrCreate('k', () => 'theirs', { waitMs: 60_000 });

    assert.equal(await client.getOrCreate('k', () => 'mine', { waitMs: 200 }), 'theirs');
    assert.equal(await patient, 'theirs');
});

test('When no node could be reached for long nobody waits to make a value', async () => {
    const client = await openAlone({ requestTimeoutMs: 2_000 });
    await until('it is long', () => client.lagMs > 2_000);
    const began = performance.now();

    assert.equal(await client.getOrCreate('k', () => 'made', { waitMs: 60_000 }), 'made');

    assert.ok(performance.now() - began < 10_000);
});

test('All callers get the value as it comes back from JSON, the maker too', async (t) => {
    const [one, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    const make = () => ({ at: new Date(0), nothing: undefined });

    const values = [await one.getOrCreate('k', make), await other.getOrCreate('k', make)];

    assert.deepEqual(values, Array(2).fill({ at: '1970-01-01T00:00:00.000Z' }));
});

test('A stale value is given out while one caller in the cluster makes a new one', async (t) => {
    const nodes = Array.from({ length: 6 }, (_, i) => cluster.nodes[i % 3]);
    const clients = await connectAll(t, nodes, newSheet());
    let made = 0;
    let finish;
    const finished = new Promise((resolve) => { finish = resolve; });
    const make = async () => {
        if (++made > 1)
            await finished;
        return made;
    };
    const readAll = (ttlSeconds) => Promise.all(clients.map((client) => client.getOrCreate('k', make, { ttlSeconds, staleForSeconds: 600, jitter: false })));
    assert.deepEqual(await readAll(1), Array(6).fill(1));
    await until('it is stale everywhere', () => clients.every((client) => client.has('k') && !client.has(`k${FRESH_MARK}`)));

    assert.deepEqual(await readAll(600), Array(6).fill(1));
    await until('one makes it', () => made === 2);
    assert.deepEqual(await readAll(600), Array(6).fill(1));
    finish();

    await until('all have the new one', () => clients.every((client) => client.get('k') === 2 && client.has(`k${FRESH_MARK}`)));
    assert.deepEqual(await readAll(600), Array(6).fill(2));
    assert.equal(made, 2);
});

test('The lock, the value and its mark are those of the other clients', async (t) => {
    const sent = [];
    class Recorded extends WebSocket {
        send(message) {
            sent.push(JSON.parse(message));
            super.send(message);
        }
    }
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet(), { WebSocket: Recorded });
    // Time stands still, so that all of the wait is left when the lock is asked for.
    for (const clock of [Date, performance]) {
        const time = Math.ceil(clock.now());
        t.mock.method(clock, 'now', () => time);
    }
    await client.getOrCreate('k', () => 5, { ttlSeconds: 3.5, staleForSeconds: 60, lockTtlSeconds: 7 });

    const { token } = sent.find(({ fence }) => fence).fence;
    const fence = { key: `${CREATING_LOCK}k`, token };
    assert.deepEqual(sent.filter(({ action }) => action === 'set' || action === 'lock'), [
        { action: 'lock', key: `${CREATING_LOCK}k`, lock_ttl: 7, wait_ms: 30_000 },
        { action: 'set', key: 'k', value: 5, ttl: 64, if_version: 0, fence },
        { action: 'set', key: 'k\u0000fresh', value: true, ttl: 4, fence },
    ]);
});

test('What another client keeps fresh is not made anew, what it left stale is', async (t) => {
    const [client, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    let made = 0;
    const read = () => client.getOrCreate('k', () => `made ${++made}`, { ttlSeconds: 600, staleForSeconds: 600 });
    await other.set(`k${FRESH_MARK}`, true);
    await other.set('k', 'theirs');
    await until('it is here', () => client.has('k'));
    assert.equal(await read(), 'theirs');

    await other.delete(`k${FRESH_MARK}`);
    await until('it is stale', () => !client.has(`k${FRESH_MARK}`));
    assert.equal(await read(), 'theirs');
    await until('it is made anew', () => client.get('k') === 'made 1');
    await until('it is fresh', () => client.has(`k${FRESH_MARK}`));
    assert.equal(await read(), 'made 1');
    assert.equal(made, 1);
});

test('While another makes a stale value anew its lock is asked for once a second', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    const read = () => client.getOrCreate('k', () => 'new', { ttlSeconds: 600, staleForSeconds: 600 });
    await client.set('k', 'stale');
    const others = await client.lock('\u0000create:k');
    const asked = t.mock.method(client, 'lock').mock;
    const began = performance.now();

    for (let i = 0; i < 300; i++)
        await Promise.all([read(), client.set('beside', i)]);

    assert.ok(asked.callCount() <= 1 + Math.ceil((performance.now() - began) / 1000), `${asked.callCount()} times`);
    await others.release();
    await until('it is made anew', async () => (await read()) === 'new');
});

test('What is deleted while its maker still marks it as fresh is made anew', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    const how = { ttlSeconds: 600, staleForSeconds: 600 };
    let mark;
    t.mock.method(client, 'set', () => new Promise((resolve) => { mark = resolve; }), { times: 1 });
    const first = client.getOrCreate('k', () => 'old', how);
    await until('it is being marked', () => mark !== undefined);
    await client.delete('k');

    const second = client.getOrCreate('k', () => 'new', how);
    mark();

    assert.deepEqual(await Promise.all([first, second]), ['old', 'new']);
});

test('What is deleted while it is on its way to the cluster is made anew', async (t) => {
    let deleting;
    class Deleting extends WebSocket {
        send(message) {
            super.send(message);
            if (message.includes('"old"'))
                deleting = Promise.resolve().then(() => client.delete('k'));
        }
    }
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet(), { WebSocket: Deleting });
    const how = { ttlSeconds: 600, staleForSeconds: 600 };
    let mark;
    t.mock.method(client, 'set', () => new Promise((resolve) => { mark = resolve; }), { times: 1 });
    const first = client.getOrCreate('k', () => 'old', how);
    await until('it is being marked', () => mark !== undefined);
    await deleting;

    const second = client.getOrCreate('k', () => 'new', how);
    mark();

    assert.deepEqual(await Promise.all([first, second]), ['old', 'new']);
});

test('Who waits for the lock takes a value though an earlier one has come and gone', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    await client.lock(`${CREATING_LOCK}k`);
    const writes = Promise.all([client.set('k', 'gone'), client.delete('k')]);
    const waiting = client.getOrCreate('k', () => 'made', { signal: AbortSignal.timeout(10_000) });
    await writes;

    await client.set('k', 'set');

    assert.equal(await waiting, 'set');
});

test('A refresh that fails is told, keeps the old value, and is tried again', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    const told = [];
    client.on('refreshFailed', ({ key, error }) => told.push([key, error.message]));
    await client.set('k', 'old');
    const how = { ttlSeconds: 600, staleForSeconds: 600 };

    const began = performance.now();
    assert.equal(await client.getOrCreate('k', () => { throw new Error('no database'); }, how), 'old');
    await until('it is told', () => told.length > 0);
    assert.deepEqual(told, [['k', 'no database']]);
    assert.equal(client.get('k'), 'old');

    await until('the next one makes it', async () => (await client.getOrCreate('k', () => 'new', how)) === 'new');
    assert.ok(performance.now() - began > 900, 'not before the pause');
});

test('Whoever gives up neither waits nor keeps others waiting', async (t) => {
    const [one, other] = await connectAll(t, cluster.nodes.slice(0, 2), newSheet());
    const leaving = new AbortController();
    let signal;
    const hanging = one.getOrCreate('k', (given) => {
        signal = given;
        return new Promise(() => {});
    }, { signal: leaving.signal });
    await until('the first makes it', () => signal);
    const impatient = new AbortController();
    const waiting = [one, other].map((client) => client.getOrCreate('k', () => 'never', { signal: impatient.signal }));
    const patient = [one, other].map((client) => client.getOrCreate('k', () => 'theirs'));

    impatient.abort(new Error('enough'));
    for (const caller of waiting)
        await assert.rejects(caller, { message: 'enough' });
    assert.equal(signal.aborted, false);

    leaving.abort();
    await assert.rejects(hanging, { name: 'AbortError' });
    assert.equal(signal.aborted, true);
    assert.deepEqual(await Promise.all(patient), ['theirs', 'theirs']);
    await assert.rejects(one.getOrCreate('k', () => 'never', { signal: AbortSignal.abort() }), { name: 'AbortError' });
});

test('Closing ends what is being made, in silence', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    const told = [];
    client.on('refreshFailed', ({ error }) => told.push(error));
    const signals = [];
    const hang = (signal) => {
        signals.push(signal);
        return new Promise(() => {});
    };
    await client.set('stale', 1);
    await client.getOrCreate('stale', hang, { ttlSeconds: 600, staleForSeconds: 600 });
    const making = assert.rejects(client.getOrCreate('missing', hang), { code: 'unavailable' });
    await until('both are being made', () => signals.length === 2);

    await client.close();

    await making;
    assert.deepEqual(signals.map(({ aborted }) => aborted), [true, true]);
    assert.deepEqual(told, []);
    await assert.rejects(client.getOrCreate('later', () => 1), { code: 'unavailable' });
});

test('Wrong options are refused before anything is made, also when the value is there', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    await client.set('k', 1);
    let made = 0;
    const wrong = [{ ttlSeconds: 0 }, { ttlSeconds: '5' }, { waitMs: -1 }, { lockTtlSeconds: 0 }, { staleForSeconds: 5 }, { ttlSeconds: 5, staleForSeconds: -1 }, { ttl: 5 }];
    for (const options of wrong) {
        for (const key of ['k', 'absent'])
            await assert.rejects(client.getOrCreate(key, () => made++, options), (failure) => failure instanceof TypeError || failure instanceof RangeError, JSON.stringify(options));
    }
    assert.equal(made, 0);
});

test('Many keys may be made at once, and by many callers with one signal', async (t) => {
    const [client] = await connectAll(t, [cluster.nodes[0]], newSheet());
    const warnings = [];
    const warn = (warning) => warnings.push(warning.message);
    process.on('warning', warn);
    t.after(() => process.off('warning', warn));
    const { signal } = new AbortController();

    const values = await Promise.all(Array.from({ length: 50 }, (_, i) => client.getOrCreate(`k${i}`, () => i, { signal })));

    assert.deepEqual(values, Array.from({ length: 50 }, (_, i) => i));
    assert.deepEqual(warnings, []);
});

test('Whoever gets the lock after another has made the value anew makes no other', async () => {
    let made = 0;
    const asked = [];
    const node = await start(
        async (peer) => {
            await peer.open({ data: { k: 'old' } });
            asked.push(await peer.next());
            peer.send({ success: true, key: `k${FRESH_MARK}`, value: true, index: 5, version: 5 });
            await hold(peer);
        },
        async (peer) => {
            await peer.open();
            for (const token of [9, undefined]) {
                asked.push(await peer.next());
                peer.send({ success: true, index: 9, token });
            }
            await peer.closed;
            asked.push('left');
        });
    const client = await open(node);

    assert.equal(await client.getOrCreate('k', () => made++, { ttlSeconds: 60, staleForSeconds: 60 }), 'old');

    await until('the lock is free', () => asked.includes('left'));
    assert.deepEqual(asked.map((request) => request.action ?? request), ['lock', 'get', 'unlock', 'left']);
    assert.equal(made, 0);
});
