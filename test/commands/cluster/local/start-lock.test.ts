/** The lock of `cluster start`, on a real directory. */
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

it('removes the directories that it created for a start that fails', async () => {
  const scope = { directory: join(directory, 'for', 'nodes'), timeoutMs: 0 };
  const refused = () => Promise.reject(new Error('refused'));
  await expect(whileLocked(nodeRuntime, scope, refused)).rejects.toThrow('refused');
  expect(readdirSync(directory)).toEqual([]);
  mkdirSync(join(directory, 'for'));
  await expect(whileLocked(nodeRuntime, scope, refused)).rejects.toThrow('refused');
  expect(readdirSync(join(directory, 'for'))).toEqual([]);
  // Files that the failed start has written may be useful, so they stay.
  const begun = async () => {
    writeFileSync(join(scope.directory, 'server.log'), 'why');
    return refused();
  };
  await expect(whileLocked(nodeRuntime, scope, begun)).rejects.toThrow('refused');
  expect(readdirSync(scope.directory)).toEqual(['server.log']);
});

it('keeps waiting while the lock holder removes the directory', async () => {
  const scope = { directory: join(directory, 'new'), timeoutMs: 10_000 };
  const { promise, reject } = Promise.withResolvers<void>();
  const first = whileLocked(nodeRuntime, scope, () => promise);
  const second = whileLocked(nodeRuntime, scope, async () => readdirSync(scope.directory));
  reject(new Error('refused'));
  await expect(first).rejects.toThrow('refused');
  expect(await second).toEqual(['.lock']);
});

it('is released after a failed start', async () => {
  await expect(locked(() => Promise.reject(new Error('no port')))).rejects.toThrow('no port');
  expect(await locked(async () => existsSync(join(directory, '.lock')))).toBe(true);
});

it('continues without a lock if none can be created, as in a read-only directory', async () => {
  // Unlike a read-only mode, this also blocks root.
  mkdirSync(join(directory, '.lock'));
  expect(await locked(async () => 'started')).toBe('started');
});
