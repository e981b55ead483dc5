// `node --test samples/browser/serve.test.js`
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const SERVE = fileURLToPath(new URL('serve.js', import.meta.url));

test('The server of the sample outlives a request for a file that is not there', async (t) => {
    const serving = spawn(process.execPath, [SERVE, '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
    t.after(() => serving.kill());
    const [line] = await once(createInterface(serving.stdout), 'line');
    const address = /http:\/\/localhost:\d+\//.exec(line)[0];

    assert.equal((await fetch(`${address}advocache/nope.js`)).status, 404);
    assert.equal((await fetch(address)).status, 200);
});
