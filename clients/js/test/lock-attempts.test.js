import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deferred } from '../src/timing.js';
import { beginWithFirst, hold, open, start } from './support/scripted-clients.js';

/** The script of a client's first connection. */
async function sheet(peer) {
    await peer.open();
    await hold(peer);
}

/** A client whose attempts to take a lock meet these scripts. */
const clientWith = async (...attempts) => open(await start(sheet, ...attempts));

/** The rest of a script: every request succeeds. */
async function grant(peer, token, before = () => {}) {
    for (let request; (request = await peer.next());) {
        before(request);
        peer.send({ success: true, token });
    }
}

/** Gives what makes time pass at once, as while the machine sleeps. */
function sleeper(t) {
    const real = Date.now;
    let slept = 0;
    t.mock.method(Date, 'now', () => real() + slept);
    return (ms) => { slept += ms; };
}

test('A lock whose time is over when it is confirmed is asked for again', async (t) => {
    const sleep = sleeper(t);
    const client = await clientWith((peer) => grant(peer, 1, () => sleep(30_000)), (peer) => grant(peer, 2));

    const held = await client.lock('job', { ttlSeconds: 30, waitMs: 600_000 });

    assert.deepEqual([held.token, held.isHeld], [2, true]);
});

test('Who asks again ends the session that may have got the lock', async () => {
    const requests = [];
    const client = await clientWith(
        async (peer) => {
            await peer.next();
            peer.send({ success: true, session: 'a-1' });
            await peer.next();
            peer.cut();
        },
        async (peer) => peer.cut(),
        (peer) => grant(peer, 2, (request) => requests.push(request)));

    await client.lock('job', { waitMs: 0 });

    assert.equal(requests[0].replaces, 'a-1');
});

test('The time that a connection takes is a part of the wait', async (t) => {
    const sleep = sleeper(t);
    const requests = [];
    const client = await clientWith(async (peer) => {
        sleep(3_000);
        await peer.open();
        await grant(peer, 1, (request) => requests.push(request));
    });

    await client.lock('job', { waitMs: 2_000 });

    assert.deepEqual(requests, [{ action: 'lock', key: 'job', lock_ttl: 30 }]);
});

test('A lock does not wait without end behind connections that are not opened', async () => {
    const opens = deferred();
    const stalled = async (peer) => {
        await opens.promise;
        await grant(peer, 1);
    };
    const node = await start(sheet, ...Array(8).fill(stalled), (peer) => grant(peer, 2));
    const client = await open(node, { requestTimeoutMs: 1_000, connectTimeoutMs: 20_000 });
    const first = Array.from({ length: 8 }, (_, number) => client.lock(`job ${number}`));

    await assert.rejects(client.lock('late', { waitMs: 0 }), { code: 'unavailable' });

    opens.resolve();
    await Promise.all(first);
    assert.equal((await client.lock('next')).token, 2, 'who has given up opens no connection');
});

/** Timers and the clock stand still; gives what moves both. */
function stopTime(t) {
    let time = performance.now();
    t.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: Date.now() });
    t.mock.method(performance, 'now', () => time);
    return (ms) => {
        time += ms;
        t.mock.timers.tick(ms);
    };
}

test('A connection serves one lock after the other, and says goodbye a second after the last', async (t) => {
    const left = deferred();
    const client = await clientWith((peer) => grant(peer, 1).then(() => left.resolve(peer.closed)), (peer) => grant(peer, 2));
    const pass = stopTime(t);
    await (await client.lock('a')).release();
    const held = await client.lock('b');

    pass(1_000);

    await held.release();
    const last = await client.lock('c');
    assert.deepEqual([held.token, last.token], [1, 1]);
    await last.release();
    pass(1_000);
    assert.equal(await left.promise, 1000);
});

test('A connection whose unlock is in doubt serves no other lock', async () => {
    const client = await clientWith(async (peer) => {
        for (let request; (request = await peer.next());)
            peer.send(request.action === 'unlock' ? { success: false, code: 'unavailable', maybe: true } : { success: true, token: 1 });
    }, (peer) => grant(peer, 2));
    await (await client.lock('a')).release();

    assert.equal((await client.lock('b')).token, 2);
});

test('A connection from before a sleep serves no other lock', async (t) => {
    const sleep = sleeper(t);
    const client = await clientWith((peer) => grant(peer, 1), (peer) => grant(peer, 2));
    await (await client.lock('a')).release();

    sleep(60_000);

    assert.equal((await client.lock('b')).token, 2);
});

test('A connection to a node that the client does not watch serves no other lock', async (t) => {
    const nodes = [await start(sheet, async (peer) => peer.cut(), (peer) => grant(peer, 1)), await start((peer) => grant(peer, 2))];
    beginWithFirst(t);
    const client = await open(nodes);
    const first = await client.lock('a');
    await first.release();

    assert.deepEqual([first.token, (await client.lock('b')).token], [2, 1]);
});
