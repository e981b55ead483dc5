import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pass } from 'node:timers/promises';
import { AdvoCache } from '../src/index.js';
import { until } from './support/eventually.js';
import { start } from './support/scripted-clients.js';
import { WebSocket } from './support/web-socket.js';

test('A sheet that takes longer on the line than any timeout is loaded in the end', async (t) => {
    const slowly = async (peer) => {
        await peer.next();
        peer.send({ success: true, nodes: [] });
        await pass(600);
        peer.send({ type: 'sheet_state', index: 1, epoch: 'e-1', data: { k: 1 } });
    };
    const node = await start(...Array(8).fill(slowly));

    const client = AdvoCache.start({ url: node.url, sheet: 's', password: 'secret', WebSocket, keepAliveTimeoutMs: 200, requestTimeoutMs: 200, maxReconnectDelayMs: 100 });
    t.after(() => client.close());

    await until('it is loaded', () => client.has('k'));
    assert.equal(client.get('k'), 1);
});
