/** The lock of a start, on a real directory. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { whileLocked } from '../../../../src/commands/cluster/local/start-lock.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kts-start-lock-'));
});

afterEach(() => rmSync(directory, { recursive: true }));

const locked = <T>(work: () => Promise<T>) => whileLocked(nodeRuntime, { directory, timeoutMs: 0 }, work);

it('leaves nothing of a directory that was made for a start that is refused', async () => {
  const scope = { directory: join(directory, 'for', 'nodes'), timeoutMs: 0 };
  const refused = () => Promise.reject(new Error('refused'));
  await expect(whileLocked(nodeRuntime, scope, refused)).rejects.toThrow('refused');
  expect(readdirSync(directory)).toEqual([]);
  mkdirSync(join(directory, 'for'));
  await expect(whileLocked(nodeRuntime, scope, refused)).rejects.toThrow('refused');
  expect(readdirSync(join(directory, 'for'))).toEqual([]);
  // A part of the work may be worth something.
  const begun = async () => {
    writeFileSync(join(scope.directory, 'server.log'), 'why');
    return refused();
  };
  await expect(whileLocked(nodeRuntime, scope, begun)).rejects.toThrow('refused');
  expect(readdirSync(scope.directory)).toEqual(['server.log']);
});

it('is waited for also while the start that has it takes the directory away', async () => {
  const scope = { directory: join(directory, 'new'), timeoutMs: 10_000 };
  const { promise, reject } = Promise.withResolvers<void>();
  const first = whileLocked(nodeRuntime, scope, () => promise);
  const second = whileLocked(nodeRuntime, scope, async () => readdirSync(scope.directory));
  reject(new Error('refused'));
  await expect(first).rejects.toThrow('refused');
  expect(await second).toEqual(['.lock']);
});

it('is free again after a start that failed', async () => {
  await expect(locked(() => Promise.reject(new Error('no port')))).rejects.toThrow('no port');
  expect(await locked(async () => existsSync(join(directory, '.lock')))).toBe(true);
});

it('is done without where it cannot be made: an existing cluster starts in a directory that may not be written', async () => {
  // Unlike the mode of the directory, this also stops root.
  mkdirSync(join(directory, '.lock'));
  expect(await locked(async () => 'started')).toBe('started');
});
