/** A takeover, a verification and a backup never take what they could not read for empty or complete. */
import fs from 'node:fs';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createBackup } from '../../../src/addons/backup/create/create.ts';
import { restore as restoreWith } from '../../../src/addons/backup/restore/restore.ts';
import { mirrorStatus } from '../../../src/addons/mirror/inspect/status.ts';
import { verifyMirror } from '../../../src/addons/mirror/inspect/verify.ts';
import type { Flow } from '../../../src/addons/mirror/mirror-maker/flow.ts';
import { findInherited } from '../../../src/addons/mirror/mirror-maker/inherited-offsets.ts';
import { positionRecord } from '../../../src/addons/mirror/mirror-maker/records.ts';
import { isMirrorMakerRunning, readPositions } from '../../../src/addons/mirror/mirror-maker/takeover.ts';
import { firstRecord } from '../../../src/addons/mirror/read-range.ts';
import { PartitionCopy } from '../../../src/addons/mirror/run/partition-copy.ts';
import { MirroredPartition } from '../../../src/addons/mirror/state/mirrored-partition.ts';
import { OffsetMap } from '../../../src/addons/mirror/state/offset-map.ts';
import { MirrorState } from '../../../src/addons/mirror/state/state.ts';
import { StateReader } from '../../../src/addons/mirror/state/state-topic.ts';
import { DEFAULT_WAITS } from '../../../src/admin/completeness/offset-lookup.ts';
import { KtsError } from '../../../src/base/kts-error.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { pruneBackups, verifyBackups } from '../../../src/entry/client.ts';
import { Deadline } from '../../../src/runtime/scheduling/deadline.ts';
import { startMemoryRegistry } from '../../support/memory-registry.ts';
import { S3Mock } from '../../support/s3-mock.ts';
import { backups } from '../backup/support/backups.ts';
import { eventually, TIMEOUT_MS } from '../testing/support/shared-cluster.ts';

const { source, target, start, directory, backUp, restore, topicsOf, fileOf, corrupt, deleteTopic } = await backups();
const ORDERS = { topic: 'orders', partition: 0 };
const STATE_TOPIC = '_kts-mirror.default';

beforeEach(() => source.cluster.createTopics({ orders: { records: ['a'] } }));

/** Writes to the target, and leaves the transaction open. */
async function openTransaction(topic: string, key: string, value: string) {
  const producer = new Producer(target.connect(), { transactionalId: 'open' });
  onTestFinished(() => producer.abort(new Error('the test has ended')));
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.sendAll(topic, [{ key, value }]);
  return producer;
}

/** Returns a client of the target whose waits of this length, by default the API timeout, end at once. */
function impatientClient(skippedMs?: number) {
  const client = target.connect();
  vi.spyOn(client, 'deadline').mockImplementation(
    (ms) => new Deadline(client.runtime, ms === skippedMs ? 0 : (ms ?? TIMEOUT_MS)),
  );
  return client;
}

describe('a takeover from MirrorMaker', () => {
  const flow = { workerGroup: 'a-mm2', sourceAlias: 'a', offsets: { name: 'offsets' } } as Flow;
  const key = String(positionRecord('a', ORDERS, 1).key);

  it('does not take a failed listing for a stopped MirrorMaker', async () => {
    await target.cluster.addFault({ api: 'ListGroups', error: 'COORDINATOR_NOT_AVAILABLE' });
    await expect(isMirrorMakerRunning(impatientClient(DEFAULT_WAITS.failoverMs), flow, true)).rejects.toThrow(/group/);
  });

  it('waits for the position in an open transaction', async () => {
    await target.cluster.createTopics({ offsets: { records: [{ key, value: '{"offset":1}' }] } });
    const producer = await openTransaction('offsets', key, '{"offset":4}');
    const client = target.connect();
    await expect(readPositions(client, flow)).rejects.toThrow('open transaction of MirrorMaker');
    await producer.commitTransaction();
    await eventually(() => readPositions(client, flow)).toEqual(new Map([['orders-0', 5]]));
  });

  it('does not fall back on the position before a corrupt one', async () => {
    const records = ['{"offset":9}', '{"offs'].map((value) => ({ key, value }));
    await target.cluster.createTopics({ offsets: { records } });
    await expect(readPositions(target.connect(), flow)).rejects.toThrow('offset 1 of offsets-0 is not a position');
  });

  it('translates no offset while an open transaction hides the copied record', async () => {
    await target.cluster.createTopics({ orders: {} });
    const producer = await openTransaction('orders', 'k', 'a');
    const stored = new MirroredPartition(new MirrorState(), ORDERS, OffsetMap.startingAt(1, 1), 1);
    stored.inherited = { source: 1, target: 1 };
    await expect(findInherited(source.connect(), target.connect(), stored, 0)).rejects.toThrow('before the takeover');
    await expect(firstRecord(impatientClient(), ORDERS, 0, 1)).rejects.toThrow(
      'timed out reading orders-0 from offset 0',
    );
    await producer.abortTransaction();
  });
});

describe('a mirror', () => {
  it('saves no position if the target has lost records that it had acknowledged', () => {
    const state = new MirrorState();
    const copy = new PartitionCopy(new MirroredPartition(state, ORDERS, OffsetMap.startingAt(0, 0), 0), 0);
    const copyTwoTo = (offset: number) => {
      copy.onRead(copy.next, 2);
      copy.next += 2;
      copy.onWritten(offset, 2);
      copy.settle(0);
    };
    copyTwoTo(0);
    expect(() => copyTwoTo(1)).toThrow('unexpected offset 1');
    expect(MirroredPartition.load(state, 'orders', 0)?.next).toBe(2);
  });

  it('reports neither a lag nor a match for a source that was truncated or recreated', async () => {
    const mirror = start();
    await mirror.cutOver();
    await mirror.done;
    const clients = [source.connect(), target.connect(), 'default'] as const;
    const state = await (await StateReader.open(target.connect(), 'default')).readAll();
    const stored = MirroredPartition.load(state, 'orders', 0) as MirroredPartition;
    stored.stop = { reason: 'truncated', offset: 1 };
    stored.save();
    const producer = new Producer(target.connect(), {});
    await producer.sendAll(STATE_TOPIC, state.takeChanges());
    await producer.close();
    const unverified = (reason: string) => ({ partitions: [], incomplete: [expect.stringContaining(reason)] });
    expect(await verifyMirror(...clients)).toEqual(unverified('truncated'));
    expect(await mirrorStatus(...clients)).toMatchObject({ partitions: [{ lag: null }] });
    await deleteTopic('orders');
    await source.cluster.createTopics({ orders: { records: ['a'] } });
    expect(await verifyMirror(...clients)).toEqual(unverified('recreated'));
  });

  it('does not resume from a state that an open transaction may still change', async () => {
    await target.cluster.createTopics({ [STATE_TOPIC]: { partitions: 2 } });
    const producer = await openTransaction(STATE_TOPIC, 'k', '{}');
    const client = target.connect();
    vi.spyOn(client, 'deadline').mockReturnValueOnce(new Deadline(client.runtime, 0));
    await expect(new StateReader(client, 'default').settle()).rejects.toThrow('has an open transaction');
    await producer.abortTransaction();
  });

  it('does not cut over while the target denies the offsets of a group', async () => {
    await source.commit('billing', 0);
    const fault = await target.cluster.addFault({ api: 'OffsetCommit', error: 'GROUP_AUTHORIZATION_FAILED' });
    let reason = '';
    const cutover = start().cutOver(undefined, (text) => (reason = text));
    await eventually(() => reason).toContain('denies Read');
    await fault.remove();
    await cutover;
    expect(await target.unread('billing')).toEqual(['a']);
  });
});

describe('a backup with schemas', () => {
  async function setUp() {
    const [from, to] = [await startMemoryRegistry(), await startMemoryRegistry()];
    await from.call('POST', '/subjects/orders-value/versions', { schema: '"string"' });
    await backUp({ schemaRegistry: from.url });
    return { from, to };
  }

  it('is not replaced by a backup whose registry has failed', async () => {
    const { from, to } = await setUp();
    vi.spyOn(from.client, 'subjects').mockRejectedValue(new KtsError('the registry is down'));
    const { missing } = await createBackup(source.connect(), from.client, { directory, full: true });
    expect(missing).toEqual([expect.stringContaining('the schemas were not read')]);
    expect((await pruneBackups({ directory, keep: 1 })).removed).toEqual([]);
    await expect(restore({ schemaRegistry: to.url })).rejects.toThrow('backup 2 has no schemas');
    expect(await topicsOf(target)).toEqual([]);
  });

  it.each([
    ['checksum', () => corrupt(2, 'schemas.json')],
    ['missing', () => fs.rmSync(fileOf(2, 'schemas.json'))],
  ])('is neither verified nor restored with a bad schema file (%s)', async (reason, spoil) => {
    const { from, to } = await setUp();
    await backUp({ schemaRegistry: from.url, full: true });
    spoil();
    expect(JSON.stringify((await verifyBackups(directory)).faults)).toContain(reason);
    expect((await pruneBackups({ directory, keep: 1 })).removed).toEqual([]);
    await expect(restore({ schemaRegistry: to.url })).rejects.toThrow(reason);
    expect([await topicsOf(target), to.records]).toEqual([[], []]);
  });

  it('is not restored from a bucket that has lost its schemas or an earlier manifest', async () => {
    const [{ from, to }, mock] = [await setUp(), await S3Mock.start()];
    onTestFinished(() => mock.close());
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const [name, value] of Object.entries({ ...mock.env, AWS_SESSION_TOKEN: '' })) vi.stubEnv(name, value);
    const bucket = { directory: mock.url('kafka') };
    await backUp(bucket);
    await backUp({ ...bucket, schemaRegistry: from.url });
    const lose = (name: RegExp) => mock.objects.delete(mock.objects.keys().find((key) => name.test(key)) as string);
    expect(lose(/schemas/)).toBe(true);
    await expect(restore({ ...bucket, schemaRegistry: to.url })).rejects.toThrow('of backup 2 is missing');
    expect(lose(/manifest/)).toBe(true);
    await expect(restore(bucket)).rejects.toThrow('backup 1 is missing');
    expect(await topicsOf(target)).toEqual([]);
  });

  it('restores no record until the registry has accepted the schemas', async () => {
    const { to } = await setUp();
    vi.spyOn(to.client, 'register').mockRejectedValueOnce(new KtsError('the registry is down'));
    await expect(restoreWith(target.connect(), to.client, { directory })).rejects.toThrow('cannot import');
    expect(await topicsOf(target)).toEqual([]);
    await restore({ schemaRegistry: to.url, resume: true });
    expect(await to.call('GET', '/schemas/ids/1')).toMatchObject({ schema: '"string"' });
    expect(await target.values()).toEqual(['a']);
  });
});

it('restores nothing while a coordinator cannot tell whether a group has members', async () => {
  await source.commit('billing', 1);
  await backUp();
  await target.cluster.addFault({ api: 'ListGroups', error: 'COORDINATOR_NOT_AVAILABLE' });
  await expect(restoreWith(impatientClient(DEFAULT_WAITS.failoverMs), undefined, { directory })).rejects.toThrow(
    /group/,
  );
  expect(await topicsOf(target)).toEqual([]);
});
