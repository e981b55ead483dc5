import assert from 'node:assert/strict';
import { test } from 'node:test';
import { start as startClient } from '../src/index.js';
import { until } from './support/eventually.js';
import { beginWithFirst, breakOff, hold, open, refusePassword, start } from './support/scripted-clients.js';
import { WebSocket } from './support/web-socket.js';

test('A wrong password ends the attempts', async () => {
    const node = await start(refusePassword);

    await assert.rejects(open(node), { name: 'AdvoCacheError', code: 'invalid_password' });
    assert.equal(node.connections, 1);
});

test('Who comes back names the last session that was opened, so that nothing of it overtakes the next', async () => {
    const replaced = [];
    const answering = (session) => async (peer) => {
        replaced.push((await peer.next()).replaces);
        if (session)
            peer.send({ success: true, session });
        peer.close(1012);
    };
    const node = await start(answering('a-1'), answering(undefined), answering('a-3'), async (peer) => {
        replaced.push((await peer.open()).replaces);
        await hold(peer);
    });

    await open(node);

    assert.deepEqual(replaced, [undefined, 'a-1', 'a-1', 'a-3']);
});

test('A wrong password is what is said, whatever was wrong with the nodes before', async (t) => {
    const node = await start(refusePassword);
    beginWithFirst(t);

    await assert.rejects(open([{ url: 'ws://127.0.0.1:1/ws' }, node]), { code: 'invalid_password' });
});

test('A client whose password does not count any more is closed for good', async () => {
    const node = await start(
        breakOff,
        async (peer) => {
            await peer.next();
            peer.close(1008);
        });
    const client = await open(node);
    const states = [];
    client.on('state', ({ state, error }) => states.push([state, error?.code]));

    await assert.rejects(client.set('k', 1), { code: 'invalid_password', maybe: true });

    await assert.rejects(client.set('k', 2), { code: 'invalid_password' });
    assert.throws(() => client.post.set('k', 3), { code: 'invalid_password' });
    assert.deepEqual(states, [['reconnecting', 'unavailable'], ['closed', 'invalid_password']]);
});

test('A write that waits too long is given up, and shows no more once it cannot happen', async () => {
    const node = await start(
        async (peer) => {
            await peer.open();
            await peer.next();
            await hold(peer);
        });
    const client = await open(node, { requestTimeoutMs: 1_000 });

    await assert.rejects(client.set('k', 1), { code: 'unavailable', maybe: true });
    // Its answer may still come.
    assert.equal(client.get('k'), 1);
});

test('A write that was never sent did not happen', async () => {
    const node = await start(
        async (peer) => {
            await peer.open();
            peer.cut();
        });
    const client = await open(node, { requestTimeoutMs: 1_000 });
    await until('the connection is lost', () => client.state === 'reconnecting');

    await assert.rejects(client.set('k', 1), { code: 'unavailable', maybe: false });
    assert.equal(client.has('k'), false);
    assert.ok(client.lagMs > 0);
});

test('A write that was sent once may have happened, however long it waits for the next connection', async () => {
    const node = await start(breakOff);
    const client = await open(node, { requestTimeoutMs: 1_000 });

    await assert.rejects(client.set('k', 1), { code: 'unavailable', maybe: true });
    assert.equal(client.has('k'), false);
});

test('When no node could be reached for as long as a request may take, nothing waits for one, but for who has slept', async (t) => {
    let isDown = false;
    const node = await start(...Array(1_000).fill(async (peer) => {
        if (!isDown)
            await peer.open();
        for (let request = await peer.next(); request && !isDown; request = await peer.next())
            peer.send({ success: true, index: 2, version: 2 });
        peer.cut();
    }));
    const client = await open(node, { requestTimeoutMs: 1_000 });
    const lost = [];
    client.on('writeLost', ({ error }) => lost.push(error.message));
    isDown = true;
    await assert.rejects(client.set('k', 1), ({ message, cause }) => /No answer came in time/.test(message) && /The connection to .* is over/.test(cause?.message));
    await until('it is over', () => client.lagMs > 1_000);

    for (const ask of [() => client.set('k', 1), () => client.increment('k'), () => client.fetch('k'), () => client.lock('k')])
        await assert.rejects(ask(), { code: 'unavailable', maybe: false, message: /No node could be reached/ });
    client.post.set('k', 1);
    assert.equal(client.has('k'), false);
    await until('the loss is told', () => lost.length > 0);
    assert.match(lost[0], /No node could be reached/);

    const { now } = Date;
    t.mock.method(Date, 'now', () => now() + 3_600_000);
    isDown = false;
    assert.equal((await client.set('k', 2)).index, 2);
});

test('Local reads can be told to fail without a connection', async () => {
    const node = await start(async (peer) => {
        await peer.open({ data: { k: 1 } });
        await peer.next();
        peer.cut();
    });
    const client = await open(node, { disconnectedReads: 'fail', unansweredWrites: 'fail' });
    assert.equal(client.get('k'), 1);

    await assert.rejects(client.set('k', 2));

    assert.throws(() => client.get('k'), { code: 'unavailable' });
    assert.throws(() => [...client], { code: 'unavailable' });
    assert.throws(() => client.keys(), { code: 'unavailable' });
    assert.throws(() => client.size, { code: 'unavailable' });
});

test('Posted writes that fail are told and harm nobody', async () => {
    const node = await start(async (peer) => {
        await peer.open({ data: { k: 1 } });
        await peer.next();
        peer.send({ success: false, code: 'version_mismatch', error: 'version mismatch', version: 7 });
        await hold(peer);
    });
    const client = await open(node);
    const lost = [];
    client.on('writeLost', ({ action, error }) => lost.push([action, error.code, error.version]));

    client.post.set('k', 2, { ifVersion: 3 });
    assert.equal(client.get('k'), 2);

    await until('the loss is told', () => lost.length > 0);
    assert.deepEqual(lost, [['set', 'version_mismatch', 7]]);
    assert.equal(client.lostWrites, 1);
    assert.equal(client.metrics.lostWrites, 1);
    assert.equal(client.get('k'), 1);
});

test('An answer that nobody waits for ends the connection, and says so', async () => {
    const node = await start(
        async (peer) => {
            await peer.open();
            await peer.next();
            peer.send({ success: true, index: 5, version: 5 });
            peer.send({ success: true, index: 6, version: 6 });
            await hold(peer);
        },
        async (peer) => {
            await peer.open({ data: { k: 2 } });
            await hold(peer);
        });
    const client = await open(node);
    const errors = [];
    client.on('state', ({ error }) => errors.push(error?.message));

    await client.set('k', 1);

    await until('it is back', () => client.get('k') === 2);
    assert.match(errors[0], /nobody waits for/);
});

test('A lock that is renewed too late is lost', async () => {
    const node = await start(
        async (peer) => {
            await peer.open();
            await hold(peer);
        },
        async (peer) => {
            await peer.open();
            assert.deepEqual(await peer.next(), { action: 'lock', key: 'job', lock_ttl: 6 });
            peer.send({ success: true, key: 'job', index: 7, token: 7 });
            assert.deepEqual(await peer.next(), { action: 'lock', key: 'job', lock_ttl: 6, if_token: 7 });
            peer.send({ success: true, key: 'job', index: 8, token: 7 });
            await peer.next();
            peer.send({ success: false, error: 'lock not found', code: 'lock_not_found' });
            assert.equal(await peer.closed, 1000);
        });
    const client = await open(node);

    const held = await client.lock('job', { ttlSeconds: 6, waitMs: 0 });
    assert.equal(held.isHeld, true);

    await until('it is lost', () => held.lost.aborted);
    assert.match(held.lost.reason.message, /lock not found/);
    assert.equal(held.isHeld, false);
    await held.release();
});

test('A long lock is lost when its node has been silent for long: that would end the connection, and give the lock away', async () => {
    const node = await start(
        async (peer) => {
            await peer.open();
            while (await peer.next())
                peer.send({ success: true });
        },
        async (peer) => {
            await peer.open();
            await peer.next();
            peer.send({ success: true, key: 'job', index: 7, token: 7 });
            assert.deepEqual(await peer.next(), { action: 'touch', keys: [] });
            peer.send({ success: true });
            await peer.next();
            await peer.closed;
        });
    const client = await open(node, { keepAliveTimeoutMs: 400 });

    const held = await client.lock('job', { ttlSeconds: 300, waitMs: 0 });

    await until('it is lost', () => held.lost.aborted);
    assert.match(held.lost.reason.message, /has been silent/);
});

test('A lock whose renewal is refused twice is renewed before its time is over', async () => {
    let isRenewed = false;
    const node = await start(
        async (peer) => {
            await peer.open();
            await hold(peer);
        },
        async (peer) => {
            const granted = { success: true, key: 'job', index: 7, token: 7 };
            const refused = { success: false, error: 'unavailable: no leader', code: 'unavailable' };
            await peer.open();
            for (const answer of [granted, refused, refused, granted, granted]) {
                await peer.next();
                peer.send(answer);
            }
            isRenewed = true;
            await hold(peer);
        });
    const client = await open(node);

    const held = await client.lock('job', { ttlSeconds: 6, waitMs: 0 });

    await until('it has outlived its first time, or not', () => isRenewed || held.lost.aborted);
    assert.equal(held.isHeld, true);
});

test('No node at all is said with the last reason', async () => {
    const node = await start();

    await assert.rejects(open(node, { requestTimeoutMs: 1_000 }), ({ code, message }) => code === 'unavailable' && message.includes(node.url));
});

test('A node that lets the sheet be opened too late does not give a client that is closed already', async () => {
    let leave;
    const leaving = new Promise((resolve) => { leave = resolve; });
    class Leaving extends WebSocket {
        close(code) {
            leave();
            super.close(code);
        }
    }
    const node = await start(async (peer) => {
        await leaving;
        await peer.open();
        await hold(peer);
    });

    await assert.rejects(open(node, { requestTimeoutMs: 500, WebSocket: Leaving }), { code: 'unavailable', message: /within 500 ms/ });
});

test('A socket that failed without a word leaves no gap in what is said of it', async () => {
    class Wordless {
        constructor() {
            setTimeout(() => {
                this.onerror({ error: new TypeError(''), message: '' });
                this.onclose({ code: 1006, reason: '' });
            }, 0);
        }
        close() {}
    }

    await assert.rejects(open({ url: 'ws://127.0.0.1:1/ws' }, { WebSocket: Wordless, requestTimeoutMs: 100 }), /it broke or could not be made/);
});

test('What failed at all addresses of a name has no message, but says by its code what was wrong', async (t) => {
    class Refused {
        constructor() {
            setTimeout(() => this.onerror({ error: Object.assign(new AggregateError([]), { code: 'ECONNREFUSED' }), message: '' }), 0);
        }
        close() {}
    }

    const client = startClient({ url: 'ws://localhost:1/ws', sheet: 's', password: 'secret', WebSocket: Refused });
    t.after(() => client.close());

    const { message } = await until('it has failed', () => client.lastError);
    assert.match(message, /is over: ECONNREFUSED/);
});

test('Closing says goodbye with 1000 and fails what is not answered in time', async () => {
    const node = await start(async (peer) => {
        await peer.open();
        await peer.next();
        assert.equal(await peer.closed, 1000);
    });
    const client = await open(node);
    const writing = client.set('k', 1);

    await client.close();

    await assert.rejects(writing, { code: 'unavailable', maybe: true });
    assert.equal(client.state, 'closed');
});

test('Closing does not wait for a node that lets the sheet be opened meanwhile and then hangs', async () => {
    let asked;
    const asking = new Promise((resolve) => { asked = resolve; });
    let leave;
    const leaving = new Promise((resolve) => { leave = resolve; });
    class Unheard extends WebSocket {
        close() {
            leave();
        }
    }
    const node = await start(async (peer) => {
        await peer.next();
        asked();
        await leaving;
        peer.send({ success: true, nodes: [] });
        await hold(peer);
    });
    const client = startClient({ url: node.url, sheet: 's', password: 'secret', WebSocket: Unheard });
    await asking;
    const began = performance.now();

    await client.close();

    assert.ok(performance.now() - began < 10_000);
});

test('Closing waits for the answers to what is under way', async () => {
    const events = [];
    class Watched extends WebSocket {
        close(code) {
            events.push(`closed with ${code}`);
            super.close(code);
        }
    }
    let letAnswer;
    const answering = new Promise((resolve) => { letAnswer = resolve; });
    const node = await start(async (peer) => {
        await peer.open();
        await peer.take(2);
        await answering;
        events.push('answered');
        peer.send({ success: true, index: 2, version: 2 });
        peer.send({ success: true, index: 3, version: 3 });
        await hold(peer);
    });
    const client = await open(node, { WebSocket: Watched });
    client.post.set('posted', 1);
    const writing = client.set('awaited', 2);

    const closing = client.close();
    await new Promise(setImmediate);
    letAnswer();
    await closing;

    assert.equal((await writing).index, 3);
    assert.equal(client.lostWrites, 0);
    assert.deepEqual(events.slice(0, 2), ['answered', 'closed with 1000']);
});

test('A client that is started need not be waited for', async (t) => {
    let letOpen;
    const opening = new Promise((resolve) => { letOpen = resolve; });
    const node = await start(async (peer) => {
        const { action } = await peer.next();
        assert.equal(action, 'open');
        await opening;
        peer.send({ success: true, nodes: [] });
        peer.send({ type: 'sheet_state', index: 1, epoch: 'e', data: { k: 1 } });
        assert.equal((await peer.next()).key, 'mine');
        peer.send({ success: true, index: 2, version: 2 });
        await hold(peer);
    });

    const client = startClient({ url: node.url, sheet: 's', password: 'secret', WebSocket });
    t.after(() => client.close());
    const writing = client.set('mine', 2);
    assert.deepEqual([client.state, client.get('k'), client.get('mine')], ['connecting', undefined, 2]);

    letOpen();
    await client.waitUntilLoaded();
    assert.deepEqual([client.state, client.get('k')], ['connected', 1]);
    assert.equal((await writing).index, 2);
});

test('A lock does not wait for the sheet, and hears nothing of it', async (t) => {
    let lockOpen;
    const node = await start(
        hold,
        async (peer) => {
            lockOpen = await peer.open();
            await peer.next();
            peer.send({ success: true, key: 'job', index: 9, token: 9 });
            await hold(peer);
        });
    const client = startClient({ url: node.url, sheet: 's', password: 'secret', WebSocket });
    t.after(() => client.close());

    assert.equal((await client.lock('job')).token, 9);
    assert.equal(client.state, 'connecting');
    assert.deepEqual(lockOpen, { action: 'open', sheet: 's', password: 'secret', linger: true, subscribe: false });
});

test('Whoever wants a lock where no sheet can be opened waits no longer than a request, or until it gives up', async (t) => {
    const node = await start(...Array(100).fill(hold));
    const client = startClient({ url: node.url, sheet: 's', password: 'secret', WebSocket, connectTimeoutMs: 100, requestTimeoutMs: 300 });
    t.after(() => client.close());
    const leaving = new AbortController();
    const left = assert.rejects(client.lock('job', { signal: leaving.signal }), { name: 'AbortError' });
    const late = assert.rejects(client.lock('job', { waitMs: 5_000 }), { code: 'unavailable', message: /could not be asked for/ });

    leaving.abort();

    await left;
    await late;
});

test('Whoever waits for a client that is closed before it has loaded hears of it', async () => {
    const node = await start(async (peer) => {
        await peer.next();
        await hold(peer);
    });
    const client = startClient({ url: node.url, sheet: 's', password: 'secret', WebSocket });
    const waiting = assert.rejects(client.waitUntilLoaded(), { code: 'unavailable' });

    await client.close();

    await waiting;
    assert.equal(client.state, 'closed');
});

test('A client without a copy is sent nothing but answers', async () => {
    const node = await start(async (peer) => {
        assert.deepEqual(await peer.next(), { action: 'open', sheet: 's', password: 'secret', create: false, linger: true, subscribe: false, batches: true });
        peer.send({ success: true, nodes: [] });
        await peer.catchUp();
        assert.equal((await peer.next()).action, 'get');
        peer.send({ success: true, key: 'k', value: 1, index: 3, version: 2 });
        assert.equal((await peer.next()).action, 'set');
        peer.send({ success: true, key: 'k', index: 4, version: 4 });
        assert.equal(await peer.closed, 4000);
    });
    const client = await open(node, { localCopy: false, createSheet: false, leaveOnClose: false });

    assert.equal((await client.fetch('k')).value, 1);
    assert.equal((await client.set('k', 2)).version, 4);

    assert.throws(() => client.get('k'), /fetch/);
    assert.throws(() => client.keys(), /fetch/);
    assert.throws(() => client.size, /fetch/);
    await client.close();
});

test('A sheet that is not there is not made for who does not want that', async () => {
    const node = await start(async (peer) => {
        await peer.next();
        peer.send({ success: false, code: 'not_found', error: 'sheet not found' });
        await hold(peer);
    });

    await assert.rejects(open(node, { createSheet: false }), { code: 'not_found' });
    assert.equal(node.connections, 1);
});

test('A socket that only says that it failed is left at once', async (t) => {
    class Silent extends WebSocket {
        set onclose(_) {}
    }
    const node = await start(async (peer) => {
        await peer.open();
        await hold(peer);
    });

    const began = performance.now();
    beginWithFirst(t);
    const client = await open([{ url: 'ws://127.0.0.1:1/ws' }, node], { WebSocket: Silent, connectTimeoutMs: 20_000 });

    assert.equal(client.state, 'connected');
    assert.ok(performance.now() - began < 10_000);
});
