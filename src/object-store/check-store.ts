/** Checks that a store does everything that its users rely on, before any data depends on it. */
import { randomHex } from '../base/random-hex.ts';
import type { Random } from '../runtime/runtime.ts';
import { isMissingObject, type ObjectStore, ObjectStoreError } from './object-store.ts';

const PROBE_PREFIX = '.kts-probe-';
const PROBE_BYTES = 64;
const RANGE_START = 16;
const RANGE_END = 48;

/** Writes, reads, lists and removes a probe object. Rejects with an ObjectStoreError that says what to do. */
export async function checkStore(store: ObjectStore, random: Random): Promise<void> {
  // Each probe has its own key, because the nodes of a cluster may start at the same time.
  const key = `${PROBE_PREFIX}${randomHex(random, 8)}`;
  await store.prepare?.();
  const content = random.bytes(PROBE_BYTES);
  await store.put(key, content);
  try {
    await checkProbe(store, key, content);
  } catch (error) {
    await store.remove(key).catch(() => {});
    throw isMissingObject(error) ? unsuitable(store, 'does not have an object that was just written') : error;
  }
  await store.remove(key);
}

async function checkProbe(store: ObjectStore, key: string, content: Uint8Array): Promise<void> {
  const range = Buffer.alloc(RANGE_END - RANGE_START);
  await store.read(key, range, RANGE_START);
  if (!range.equals(content.subarray(RANGE_START, RANGE_END))) {
    throw unsuitable(store, 'returned other bytes than were written');
  }
  let isListed = false;
  for await (const object of store.list(key)) isListed ||= object.key === key && object.size === PROBE_BYTES;
  if (!isListed) throw unsuitable(store, 'does not list an object that was just written');
  // Needs a permission of its own, whose absence would otherwise show only after a crash.
  await store.abortUploads(key);
}

function unsuitable({ location }: ObjectStore, problem: string): ObjectStoreError {
  return new ObjectStoreError('rejected', `${location} ${problem}; use a store with read-after-write consistency`);
}
