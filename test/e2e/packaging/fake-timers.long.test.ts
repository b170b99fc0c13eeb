/** The client and the embedded broker work under fake timers. `npm run package:check` does the same with jest. */
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { afterEach, expect, it, vi } from 'vitest';
import * as kts from '../../../src/entry/index.ts';

const SCENARIO = path.join(import.meta.dirname, 'examples', 'fake-timers.cjs');
const ENTRY = new URL('../../../src/entry/index.ts', import.meta.url);

afterEach(() => void vi.useRealTimers());

it("works under vitest's fake timers, installed after kts was loaded", async () => {
  const { useEverything } = createRequire(import.meta.url)(SCENARIO);
  vi.useFakeTimers();
  expect(await useEverything(kts)).toBe('plain+atomic');
  expect(vi.getTimerCount()).toBe(0);
});

it("works under node:test's fake timers and jest's fake microtasks, installed before kts was loaded", async () => {
  const program = `
    require('node:test').mock.timers.enable();
    globalThis.queueMicrotask = () => undefined;
    import(${JSON.stringify(ENTRY)}).then(require(${JSON.stringify(SCENARIO)}).useEverything).then(console.log);`;
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', program], { timeout: 110_000 });
  expect(stdout).toBe('plain+atomic\n');
});
