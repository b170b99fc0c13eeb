import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { windowsFiles } from '../../../src/runtime/files/windows-files.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import type { Files } from '../../../src/runtime/runtime.ts';
import { withNtfsRules } from '../../support/ntfs-rules.ts';

let root: string;
let lockedMs: number;
let files: Files;
const at = (name: string) => path.join(root, name);

beforeEach(() => {
  root = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-ntfs-'));
  lockedMs = 0;
  files = windowsFiles(
    withNtfsRules(nodeFiles, () => lockedMs > 0),
    (delayMs) => {
      lockedMs -= delayMs;
    },
  );
});

afterEach(() => fs.rmSync(root, { recursive: true }));

it('renames a directory while a file in it is open and being synced', async () => {
  files.makeDirectorySync(at('orders-0'));
  files.makeDirectorySync(at('orders-01'));
  const [log, neighbour] = [files.openSync(at('orders-0/log'), 'new'), files.openSync(at('orders-01/log'), 'new')];
  log.writeSync(Buffer.from('a'), 0, 1, 0);
  const synced = log.sync();
  files.renameSync(at('orders-0'), at('orders-0-delete'));
  await synced;
  for (const file of [log, neighbour]) file.writeSync(Buffer.from('b'), 0, 1, file.sizeSync());
  expect(fs.readFileSync(at('orders-0-delete/log'), 'utf8')).toBe('ab');
  expect(fs.readFileSync(at('orders-01/log'), 'utf8')).toBe('b');
  await files.removeTree(at('orders-0-delete'));
  neighbour.close();
  expect(fs.readdirSync(root)).toEqual(['orders-01']);
});

it('reads a retained file after it was closed and renamed, until it is released', () => {
  files.writeFileSync(at('log'), 'a');
  const log = files.openSync(at('log'), 'r');
  const release = log.retain?.();
  log.close();
  files.renameSync(at('log'), at('log.deleted'));
  expect(log.readSync(Buffer.alloc(1), 0, 1, 0)).toBe(1);
  release?.();
  expect(() => log.readSync(Buffer.alloc(1), 0, 1, 0)).toThrow('EBADF');
});

it('never redirects a handle to the file that replaced its own', async () => {
  const old = files.openSync(at('checkpoint'), 'new');
  await files.replaceFile(at('checkpoint'), 'new');
  expect(() => old.writeSync(Buffer.from('x'), 0, 1, 0)).toThrow('was closed or removed');
  expect(fs.readdirSync(root)).toEqual(['checkpoint']);
  expect(fs.readFileSync(at('checkpoint'), 'utf8')).toBe('new');
});

it('syncs a directory and a read-only file, and leaves nothing behind', async () => {
  files.writeFileSync(at('log'), 'a');
  for (const handle of [files.openSync(root, 'r'), files.openSync(at('log'), 'r')]) {
    await handle.sync();
    handle.close();
  }
  expect(fs.readdirSync(root)).toEqual(['log']);
});

it("waits for a scanner's brief lock, but not for a lasting one", () => {
  files.writeFileSync(at('a'), '');
  lockedMs = 1_500;
  files.renameSync(at('a'), at('b'));
  lockedMs = 5_000;
  expect(() => files.removeSync(at('b'))).toThrow('EPERM');
  expect(fs.readdirSync(root)).toEqual(['b']);
});

it('releases a lock before it removes the lock file', () => {
  const lock = files.lockSync(at('.lock'));
  files.removeSync(at('.lock'));
  lock?.release();
  expect(fs.readdirSync(root)).toEqual([]);
});
