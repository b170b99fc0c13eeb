/** The behaviour that every ObjectStore has. `open` returns an empty store, and is called once for each test. */
import { randomBytes } from 'node:crypto';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { checkStore } from '../../src/object-store/check-store.ts';
import { type ObjectStore, ObjectStoreError } from '../../src/object-store/object-store.ts';
import { asSource } from '../../src/object-store/store-calls.ts';
import { nodeRandom } from '../../src/runtime/node/node-time.ts';

export const MIB = 1024 * 1024;

export async function keysOf(store: ObjectStore, prefix = ''): Promise<string[]> {
  return (await Array.fromAsync(store.list(prefix))).map(({ key }) => key);
}

/** Returns `FAILURE: MESSAGE` of the ObjectStoreError with which a call rejects. */
export async function failureOf(call: Promise<unknown>): Promise<string> {
  const error = await call.then(
    () => new Error('the call succeeded'),
    (cause: unknown) => cause,
  );
  if (!(error instanceof ObjectStoreError)) throw error;
  expect(error.message).not.toContain('\n');
  return `${error.failure}: ${error.message}`;
}

export function storeContract(open: () => Promise<ObjectStore>): void {
  let store: ObjectStore;
  beforeEach(async () => {
    store = await open();
  });
  afterEach(() => store.close());

  it('passes the check and keeps no probe', async () => {
    await checkStore(store, nodeRandom);
    expect(await keysOf(store)).toEqual([]);
  });

  it('writes, replaces and reads an object', async () => {
    await store.put('a/b', Buffer.from('an earlier and longer content'));
    await store.put('a/b', Buffer.from('0123456789'));
    expect(String(await store.get('a/b', 10))).toBe('0123456789');
    expect(await store.sizeOf('a/b')).toBe(10);
    const frame = Buffer.from('[....]');
    await store.read('a/b', frame.subarray(1, 5), 6);
    expect(String(frame)).toBe('[6789]');
    await store.read('a/b', frame.subarray(1, 1), 10);
  });

  it('stores an empty object', async () => {
    await store.put('empty', new Uint8Array(0));
    expect(await store.get('empty', 0)).toHaveLength(0);
    expect(await Array.fromAsync(store.list(''))).toEqual([{ key: 'empty', size: 0 }]);
    expect(await failureOf(store.read('empty', Buffer.alloc(1), 0))).toMatch(/^corrupt: /);
  });

  it('uploads a large source and serves concurrent ranges', async () => {
    const content = randomBytes(17 * MIB + 3);
    await store.put('large', asSource(content));
    const copy = Buffer.alloc(content.length);
    const positions = Array.from({ length: 18 }, (_, i) => i * MIB);
    await Promise.all(positions.map((at) => store.read('large', copy.subarray(at, at + MIB), at)));
    expect(copy.equals(content)).toBe(true);
  });

  it.each([1000, 17 * MIB])('rejects with the error of a source of %i bytes and keeps the old object', async (size) => {
    await store.put('a/kept', Buffer.from('old'));
    const error = Object.assign(new Error('the segment was deleted'), { code: 'ENOENT' });
    const read = async (target: Uint8Array, position: number) => {
      if (position + target.length === size) throw error;
    };
    await expect(store.put('a/kept', { size, read })).rejects.toBe(error);
    expect(String(await store.get('a/kept', 3))).toBe('old');
    expect(await keysOf(store)).toEqual(['a/kept']);
  });

  it('reports a missing object, and removes one without an error', async () => {
    await store.put('a/b/c', Buffer.from('x'));
    await store.remove('a/b/c');
    await store.remove('a/b/c');
    for (const call of [
      () => store.get('a/b/c', 1),
      () => store.sizeOf('a/b/c'),
      () => store.read('a/b/c', Buffer.alloc(1), 0),
    ]) {
      expect(await failureOf(call())).toMatch(/^missing: .*a.b.c does not exist/);
    }
  });

  it('reports an object that is too short or too long as corrupt', async () => {
    await store.put('ten', Buffer.alloc(10));
    expect(await failureOf(store.read('ten', Buffer.alloc(5), 6))).toMatch(/^corrupt: .*shorter than the expected 11/);
    expect(await failureOf(store.read('ten', Buffer.alloc(5), 50))).toMatch(/^corrupt: /);
    expect(await failureOf(store.get('ten', 9))).toMatch(/^corrupt: .*larger than/);
  });

  it('lists by prefix in the order of the keys', async () => {
    const keys = ['t-1/0/a', 't-1/0/b', 't-1/1/a', 't-1/10/a', 't-10/0/a', 'u'];
    await Promise.all(keys.map((key) => store.put(key, Buffer.from(key))));
    expect(await Array.fromAsync(store.list(''))).toEqual(keys.map((key) => ({ key, size: key.length })));
    expect(await keysOf(store, 't-1/')).toEqual(keys.slice(0, 4));
    expect(await keysOf(store, 't-1/1')).toEqual(['t-1/1/a', 't-1/10/a']);
    const later = await Array.fromAsync(store.list('t-1/', 't-1/0/aa'), ({ key }) => key);
    expect(later.slice(-3)).toEqual(keys.slice(1, 4));
    expect(await keysOf(store, 'v/w/')).toEqual([]);
  });

  it.each(['a b+c', '100%25 & more', "it's (1)!", 'x=1;y,#z', 'größe/日本語', '$&~@[]'])(
    'keeps the key %s',
    async (key) => {
      await store.put(key, Buffer.from(key));
      expect(await keysOf(store, key)).toEqual([key]);
      expect(String(await store.get(key, 100))).toBe(key);
      await store.remove(key);
      expect(await keysOf(store)).toEqual([]);
    },
  );

  it.each(['../x', 'a/../../x', 'a//b', 'a/', './a', 'a\\b', ''])("rejects the key '%s'", async (key) => {
    expect(await failureOf(store.put(key, Buffer.from('x')))).toMatch(/^rejected: invalid object key/);
    expect(await failureOf(store.remove(key))).toMatch(/^rejected: invalid object key/);
  });

  it('aborts an unfinished upload only for the given prefix', async () => {
    const resume = Promise.withResolvers<void>();
    const start = async (key: string) => {
      const paused = Promise.withResolvers<void>();
      // No part is in flight during the abort, because SeaweedFS would create the upload again for it.
      const read = async () => {
        paused.resolve();
        await resume.promise;
      };
      const upload = store.put(key, { size: 9 * MIB, read });
      upload.catch(paused.reject);
      await paused.promise;
      return { upload };
    };
    const [aborted, kept] = [await start('p/0/x'), await start('p/1/x')];
    expect(await keysOf(store)).toEqual([]);
    await store.abortUploads('p/0/');
    resume.resolve();
    expect(await failureOf(aborted.upload)).toMatch(/^unavailable: /);
    await kept.upload;
    expect(await keysOf(store)).toEqual(['p/1/x']);
  });

  it('rejects the calls in flight and later ones when it closes', async () => {
    const inFlight = failureOf(store.put('a', Buffer.from('x')));
    store.close();
    expect(await inFlight).toMatch(/^unavailable: .*closed/);
    expect(await failureOf(store.sizeOf('a'))).toMatch(/^unavailable: .*closed/);
    expect(await failureOf(keysOf(store))).toMatch(/^unavailable: .*closed/);
  });
}
