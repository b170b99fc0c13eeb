/** The contract of an object store, against SeaweedFS. */
import { randomUUID } from 'node:crypto';
import process from 'node:process';
import { beforeAll, describe, expect, it } from 'vitest';
import { mapConcurrently } from '../../../src/base/map-concurrently.ts';
import { checkStore } from '../../../src/object-store/check-store.ts';
import { nodeRandom } from '../../../src/runtime/node/node-time.ts';
import { openStore } from '../../object-store/s3/harness.ts';
import { failureOf, keysOf, storeContract } from '../../object-store/store-contract.ts';
import { Seaweed } from '../../support/seaweed.ts';

const weed = process.env['KTS_TEST_WEED'];
const X = Buffer.from('x');

describe.skipIf(weed === undefined)('SeaweedFS', () => {
  let seaweed: Seaweed;
  beforeAll(async () => {
    seaweed = await Seaweed.start(weed as string);
    return () => seaweed.close();
  });
  const newLocation = () => seaweed.location(randomUUID());

  describe('the contract', () => storeContract(async () => openStore(newLocation())));

  it('lists more than one page', async () => {
    const store = openStore(newLocation());
    const keys = Array.from({ length: 1005 }, (_, i) => `p/${1000 + i}`);
    await mapConcurrently(keys, (key) => store.put(key, X));
    expect(await keysOf(store)).toEqual(keys);
  });

  it('lets one of several writers create an object', async () => {
    const store = openStore(newLocation());
    const results = await Promise.all(['a', 'b', 'c', 'd'].map((text) => store.putIfAbsent('key', Buffer.from(text))));
    expect(results.filter(Boolean)).toHaveLength(1);
  });

  it('explains a wrong secret and a missing bucket', async () => {
    const credentials = { accessKeyId: 'test', secretAccessKey: 'wrong' };
    const check = checkStore(openStore({ ...newLocation(), credentials }), nodeRandom);
    expect(await failureOf(check)).toMatch(/^rejected: .*SignatureDoesNotMatch; check the credentials/);
    const elsewhere = openStore({ ...newLocation(), bucket: 'absent' });
    expect(await failureOf(elsewhere.sizeOf('a'))).toMatch(/^rejected: .*NoSuchBucket/);
  });

  it('is unavailable during an outage, and has its objects afterwards', async () => {
    const store = openStore(newLocation());
    await store.put('a', X);
    await seaweed.stop();
    expect(await failureOf(store.get('a', 1))).toMatch(/^unavailable: .*ECONNREFUSED/);
    await seaweed.restart();
    expect(await store.get('a', 1)).toEqual(X);
  });
});
