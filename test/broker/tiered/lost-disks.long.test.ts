/** Remote segments outlive the loss of a broker's disk, and of the controller's latest metadata. */
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { readRange } from '../../../src/addons/mirror/read-range.ts';
import { OrphanCleanup } from '../../../src/broker/tiered/orphan-cleanup.ts';
import type { Client } from '../../../src/entry/client.ts';
import { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { type Member, TestCluster } from '../../server/cluster-harness.ts';
import { offloaded, offsetAt, QUICK_TASKS, TIERED, WAIT } from './tiered-home.ts';

let cluster: TestCluster;
let client: Client;
let broker: Member;

const store = () => path.join(cluster.root, 'store');
const start = (member: Member) => member.start({ 'kts.remote.storage.url': store() });
const segments = (topic = 't') => fs.globSync(`${topic}-*/0/*.log`, { cwd: store() }).sort();
const on = (member: Member, name = '') => path.join(member.logDirs[0] as string, name);
const remove = (folder: string) => fs.rmSync(folder, { recursive: true });
const logged = (line: RegExp) => vi.waitFor(() => expect(broker.said(line)).toBe(true), WAIT);

/** Returns a function that puts the copy back. */
function copyOf(folder: string): () => void {
  const copy = fs.mkdtempSync(path.join(cluster.root, 'copy'));
  fs.cpSync(folder, copy, { recursive: true });
  return () => {
    remove(folder);
    fs.renameSync(copy, folder);
  };
}

async function whileStopped<Result>(members: Member[], work: () => Result): Promise<Result> {
  for (const member of members) await member.stop();
  const result = work();
  await Promise.all(members.map(start));
  return result;
}

async function append(value: string, topic = 't'): Promise<void> {
  await client.producer().send({ topic, value });
  await offloaded(client, topic);
}

async function records(): Promise<string[]> {
  const read = readRange(client.admin.cluster, { topic: 't', partition: 0 }, 0, await offsetAt(client, -1));
  return (await Array.fromAsync(read)).flat().map(({ offset, value }) => `${offset}:${value}`);
}

function replaceDisk(): void {
  remove(on(broker));
  broker.format();
}

beforeEach(async () => {
  const single = { 'transaction.state.log.replication.factor': '1', 'transaction.state.log.min.isr': '1' };
  cluster = await TestCluster.of({ 1: ['controller'], 2: ['broker'] }, { ...QUICK_TASKS, ...single });
  broker = cluster.member(2);
  await Promise.all(cluster.members.map(start));
  client = cluster.client();
  await client.createTopics([{ name: 't', assignment: [[2]], configs: TIERED }]);
  await append('a');
});
afterEach(() => {
  vi.restoreAllMocks();
  return cluster.remove();
});

it.each([
  ['a new disk, without the remote log metadata', async () => replaceDisk],
  ["a disk without the partition's directory", async () => () => remove(on(broker, 't-0'))],
  ['an old copy of its disk', () => whileStopped([broker], () => copyOf(on(broker)))],
])('continues after the remote records on %s', async (_, prepare) => {
  const damage = await prepare();
  await append('b');
  await whileStopped([broker], damage);
  await append('c');
  expect(await records()).toEqual(['0:a', '1:b', '2:c']);
  expect(broker.said(/WARN.*It continues after them, at offset 2/)).toBe(true);
});

it('continues after the remote records on an old copy that has the start of a segment', async () => {
  await client.alterTopicConfigs('t', { 'local.retention.ms': '3600000' });
  await client.producer().send({ topic: 't', value: 'b' });
  const rollBack = await whileStopped([broker], () => copyOf(on(broker)));
  await client.producer().send({ topic: 't', value: 'c' });
  await client.alterTopicConfigs('t', TIERED);
  await offloaded(client);
  await whileStopped([broker], rollBack);
  await append('d');
  expect(await records()).toEqual(['0:a', '1:b', '2:c', '3:d']);
});

it('does not reuse the offsets of remote segments that have been deleted', async () => {
  await client.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 1 }]);
  await vi.waitFor(() => expect(segments()).toEqual([]), WAIT);
  await whileStopped([broker], () => remove(on(broker, 't-0')));
  await append('b');
  expect(await records()).toEqual(['1:b']);
});

it.each([false, true])(
  'aborts a transaction whose marker was not uploaded (interrupted: %s)',
  async (isInterrupted) => {
    await client.producer({ transactionalId: 'x' }).transaction(async (transaction) => {
      await transaction.send({ topic: 't', value: 'undecided' });
      await vi.waitFor(() => fs.statSync(on(broker, 't-0/00000000000000000002.log')), WAIT);
    });
    await vi.waitFor(() => expect(segments()).toHaveLength(3), WAIT);
    await whileStopped([broker], () => {
      replaceDisk();
      for (const file of fs.globSync(`${store()}/t-*/0/00000000000000000002-*`)) remove(file);
      if (!isInterrupted) return;
      const { restartAfterRemote } = UnifiedLog.prototype;
      vi.spyOn(UnifiedLog.prototype, 'restartAfterRemote').mockImplementationOnce(function (this: UnifiedLog, state) {
        restartAfterRemote.call(this, state);
        throw new Error('interrupted');
      });
    });
    await append('b');
    expect(await records()).toEqual(['0:a', '3:b']);
  },
);

it('keeps the segments of topics and configs that an old copy of the controller lacks', async () => {
  const both = [broker, cluster.member(1)];
  await client.createTopics([{ name: 'enabled', assignment: [[2]] }]);
  const rollBack = await whileStopped(both, () => both.map((member) => copyOf(on(member, '__cluster_metadata-0'))));
  await client.createTopics([{ name: 'created', assignment: [[2]], configs: TIERED }]);
  await client.alterTopicConfigs('enabled', TIERED);
  for (const topic of ['created', 'enabled']) await append('x', topic);
  await whileStopped(both, () => rollBack.map((one) => one()));
  for (const topic of ['created', 'enabled']) {
    await logged(new RegExp(`WARN.*Keeping ${topic}-`));
    expect(segments(topic)).toHaveLength(1);
  }
});

it.each(['before', 'after'])('keeps segments if tiering is turned on again %s a rollback is noticed', async (when) => {
  const both = [broker, cluster.member(1)];
  await client.createTopics([{ name: 'u', assignment: [[2]] }]);
  const rollBack = await whileStopped(both, () => both.map((member) => copyOf(on(member, '__cluster_metadata-0'))));
  await client.alterTopicConfigs('u', TIERED);
  await append('x', 'u');
  const kept = segments('u');
  if (when === 'before') vi.spyOn(OrphanCleanup.prototype, 'run').mockResolvedValue();
  await whileStopped(both, () => rollBack.map((one) => one()));
  if (when === 'after') await logged(/WARN.*Keeping u-/);
  await client.alterTopicConfigs('u', TIERED);
  await logged(/WARN.*Keeping u-/);
  await whileStopped([broker], () => {});
  await append('y', 'u');
  await client.admin.deleteRecords([{ topic: 'u', partition: 0, beforeOffset: 2 }]);
  await logged(/Deleted remote segment .* of u-0, with offsets 1 to 1/);
  expect(segments('u')).toEqual(kept);
  if (when === 'after') await client.deleteTopics(['u']);
  else for (const marker of fs.globSync(`${store()}/u-*/0.keep-before-1`)) remove(marker);
  // The restart may have interrupted the write of an empty marker, whose temporary file is not an object of the store.
  const exclude = ['**/0.keep-before-1.*.kts-upload'];
  await vi.waitFor(() => expect(fs.globSync('u-*/**/*.*', { cwd: store(), exclude })).toEqual([]), WAIT);
});

it("stores a new producer's record although an old copy of the controller grants the same producer ids", async () => {
  const both = [broker, cluster.member(1)];
  const rollBack = await whileStopped(both, () => both.map((member) => copyOf(on(member, '__cluster_metadata-0'))));
  await cluster.client().producer().send({ topic: 't', value: 'b' });
  await whileStopped(both, () => rollBack.map((one) => one()));
  await logged(/WARN.*Skipping producer ids below 2000/);
  await cluster.client().producer().send({ topic: 't', value: 'c' });
  expect(await records()).toEqual(['0:a', '1:b', '2:c']);
  const checkpoint = () => fs.readFileSync(on(broker, '.kts_producer_id_checkpoint'), 'utf8');
  await vi.waitFor(() => expect(checkpoint()).toMatch(/^0\n1\nnext 100\d000\n$/), WAIT);
});

it.each(['log', 'snapshot'])('keeps segments that are newer than a deletion request in a restored %s', async (from) => {
  const both = [broker, cluster.member(1)];
  const deleteOnDisable = (value: string) => client.alterTopicConfigs('t', { 'remote.log.delete.on.disable': value });
  await client.alterTopicConfigs('t', { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
  await logged(/Deleted remote segment/);
  const rollBack = await whileStopped(both, () => both.map((member) => copyOf(on(member, '__cluster_metadata-0'))));
  await client.alterTopicConfigs('t', TIERED);
  await append('b');
  const paused = vi.spyOn(OrphanCleanup.prototype, 'run').mockResolvedValue();
  await whileStopped(both, () => rollBack.map((one) => one()));
  if (from === 'snapshot') {
    await broker.stop();
    await broker.start({ 'kts.remote.storage.url': store(), 'metadata.log.max.record.bytes.between.snapshots': '1' });
    await vi.waitFor(
      () => expect(fs.globSync(on(broker, '__cluster_metadata-0/*[1-9]*-*.checkpoint'))).not.toEqual([]),
      WAIT,
    );
    await whileStopped([broker], () => {});
  }
  paused.mockRestore();
  await logged(/WARN.*Keeping t-/);
  expect(segments()).toHaveLength(1);
  for (const value of ['false', 'true']) await deleteOnDisable(value);
  await vi.waitFor(() => expect(segments()).toEqual([]), WAIT);
});

it('warns of reused offsets on an old disk whose next segment has expired', async () => {
  const rollBack = await whileStopped([broker], () => copyOf(on(broker)));
  for (const value of ['b', 'c']) await append(value);
  await client.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 2 }]);
  await vi.waitFor(() => expect(segments()).toHaveLength(1), WAIT);
  await whileStopped([broker], rollBack);
  await logged(/WARN.*t-0 ended at offset 1, .* up to offset 2/);
});

it('warns of reused offsets after a rollback of the controller and the broker, but not after a restart', async () => {
  const both = [broker, cluster.member(1)];
  const rollBack = await whileStopped(both, () => both.map((member) => copyOf(on(member))));
  for (const value of ['b', 'c']) await append(value);
  expect(broker.said(/WARN.*remote storage/)).toBe(false);
  await whileStopped(both, () => rollBack.map((one) => one()));
  await logged(/WARN.*t-0 ended at offset 1, .* up to offset 2/);
  await append('d');
  expect(segments()).toHaveLength(4);
});

it('warns of reused offsets if the remote log metadata has survived the rollback', async () => {
  const both = [broker, cluster.member(1)];
  const rollBack = await whileStopped(both, () => both.map((member) => copyOf(on(member))));
  for (const value of ['b', 'c']) await append(value);
  await whileStopped(both, () => {
    const survivors = fs.globSync(on(broker, '__remote_log_metadata-*')).map(copyOf);
    for (const putBack of [...rollBack, ...survivors]) putBack();
  });
  await logged(/WARN.*t-0 ended at offset 1\b.* up to offset 2/);
});

it('warns of a corrupt manifest that hides a segment from a new disk', async () => {
  await whileStopped([broker], () => {
    replaceDisk();
    for (const file of fs.globSync(`${store()}/t-*/0/*.rsm-manifest`)) fs.truncateSync(file, 5);
  });
  await logged(/WARN.*Cannot compare t-0 .*rsm-manifest/);
});
