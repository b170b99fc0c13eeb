import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { checkStore } from '../../src/object-store/check-store.ts';
import { openObjectStore } from '../../src/object-store/open-store.ts';
import { nodeFiles } from '../../src/runtime/node/node-files.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import type { Files, Runtime } from '../../src/runtime/runtime.ts';
import { failureOf, keysOf, storeContract } from './store-contract.ts';

const top = mkdtempSync(join(tmpdir(), 'kts-directory-store-'));
afterAll(() => rmSync(top, { recursive: true, force: true }));

const newRoot = () => mkdtempSync(join(top, 'root-'));
const open = (path: string, runtime = nodeRuntime, prefix = '') =>
  openObjectStore({ kind: 'directory', path, prefix }, runtime);
const withFiles = (changes: object): Runtime => ({
  ...nodeRuntime,
  files: Object.assign(Object.create(nodeFiles) as Files, changes),
});
const X = Buffer.from('x');

describe('with calls in the thread pool', () => storeContract(() => open(newRoot(), nodeRuntime, 'cluster/')));
describe('with synchronous calls', () => storeContract(() => open(newRoot(), withFiles({ pooledCalls: undefined }))));

it('stores an object at the root followed by the prefix and the key', async () => {
  const root = newRoot();
  const store = await open(root, nodeRuntime, 'a/b-');
  await store.put('c/d', X);
  expect(readFileSync(join(root, 'a/b-c/d'))).toEqual(X);
  expect(await keysOf(store)).toEqual(['c/d']);
});

it('syncs the file before the rename, and every folder after it', async () => {
  const root = newRoot();
  const synced: string[] = [];
  const openSync: Files['openSync'] = (path, mode) =>
    Object.assign(nodeFiles.openSync(path, mode), {
      sync: async () => void synced.push(relative(root, path).replace(/\.\w+\./, '.')),
    });
  const renameSync: Files['renameSync'] = (from, to) => {
    synced.push('rename');
    nodeFiles.renameSync(from, to);
  };
  await (await open(root, withFiles({ pooledCalls: undefined, openSync, renameSync }))).put('a/b/c', X);
  expect(synced).toEqual([join('a/b/c.kts-upload'), 'rename', join('a/b'), 'a', '']);
});

it.skipIf(process.platform === 'win32')('removes empty folders, also while other objects are written', async () => {
  const root = newRoot();
  const store = await open(root);
  const churn = async (key: string) => {
    for (let i = 0; i < 20; i++) await store.put(key, X).then(() => store.remove(key));
  };
  await Promise.all(['t/0/a', 't/0/b', 't/1/a'].map(churn));
  expect(readdirSync(root)).toEqual([]);
});

it('rejects every call if the root is missing', async () => {
  const store = await open(join(newRoot(), 'unmounted'));
  const calls = [store.put('a/b', X), store.get('a', 1), store.sizeOf('a'), store.remove('a'), keysOf(store, 'a/')];
  for (const failure of await Promise.all(calls.map(failureOf))) {
    expect(failure).toMatch(/^rejected: .*unmounted does not exist; mount/);
  }
});

it('names the parent of the root if that is missing too', async () => {
  const parent = join(newRoot(), 'no');
  const store = await open(join(parent, 'such'));
  expect(await failureOf(store.put('a', X))).toContain(`nor does its parent ${parent};`);
});

it('creates only the last component of the root during the check', async () => {
  const root = newRoot();
  await checkStore(await open(join(root, 'new')), nodeRuntime.random);
  expect(await failureOf(checkStore(await open(join(root, 'a/b')), nodeRuntime.random))).toMatch(/^rejected: /);
  expect(readdirSync(root)).toEqual(['new']);
  writeFileSync(join(root, 'file'), X);
  expect(await failureOf(checkStore(await open(join(root, 'file')), nodeRuntime.random))).toMatch(/not a directory/);
});

it('does not take a folder for an object', async () => {
  const root = newRoot();
  mkdirSync(join(root, 'a'));
  writeFileSync(join(root, 'a/b'), X);
  const store = await open(root);
  await store.remove('a');
  expect(await failureOf(store.sizeOf('a'))).toMatch(/^missing: /);
  expect(await keysOf(store)).toEqual(['a/b']);
});

it('fails a call on a mount that hangs', async () => {
  const timers = { ...nodeRuntime.timers, after: (_: number, run: () => void) => nodeRuntime.timers.after(0, run) };
  const hanging = withFiles({ pooledCalls: () => ({ open: () => new Promise(() => {}) }) });
  const store = await open(newRoot(), { ...hanging, timers });
  expect(await failureOf(store.read('a', Buffer.alloc(1), 0))).toMatch(/^unavailable: .*did not respond within 30 s/);
});

it('lists folders and files in the order of their keys, and inspects files only on demand', async () => {
  const root = newRoot();
  const keys = ['a-b/c', 'a.log', 'a/b', 'a0', '\uff5e', '\u{1f375}'];
  let stats = 0;
  const statSync: Files['statSync'] = (path) => {
    stats++;
    return nodeFiles.statSync(path);
  };
  const store = await open(root, withFiles({ pooledCalls: undefined, statSync }));
  for (const key of keys) await store.put(key, X);
  expect(await keysOf(store)).toEqual(keys);
  stats = 0;
  await store.list('')[Symbol.asyncIterator]().next();
  expect(stats).toBeLessThan(keys.length);
  expect(await Array.fromAsync(store.list('', '~'), ({ key }) => key)).toEqual(['～', '🍵']);
});
