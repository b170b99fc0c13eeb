/** Other programs may run kts in a worker thread, which shares the descriptors of its process. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';

/** The expression can use the module's exports as `it`. */
async function evaluate(module: string, expression: string): Promise<unknown> {
  const url = JSON.stringify(new URL(`../../src/${module}`, import.meta.url));
  const code = `import(${url}).then(async (it) => require('node:worker_threads').parentPort.postMessage(${expression}))`;
  const [result] = await once(new Worker(code, { eval: true, execArgv: [] }), 'message');
  return result;
}

it('starts and stops a broker', async () => {
  const run = 'await it.startBroker().then((broker) => broker.stop().then(() => broker.bootstrapServers))';
  expect(await evaluate('entry/broker.ts', run)).toMatch(/:\d+$/);
});

it('treats the output as captured', async () => {
  expect(await evaluate('runtime/modules/plugin-host.ts', 'it.isOutputCaptured()')).toBe(true);
});

// Windows has no mkfifo.
it.skipIf(process.platform === 'win32')('reads a named pipe', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kts-pipe-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const pipe = join(folder, 'input');
  execFileSync('mkfifo', [pipe]);
  const chunks = `it.readSpecialFile(${JSON.stringify(pipe)}, new AbortController().signal)`;
  const reading = evaluate('runtime/terminal/special-file.ts', `(await Array.fromAsync(${chunks})).join('')`);
  await writeFile(pipe, 'text');
  expect(await reading).toBe('text');
});
