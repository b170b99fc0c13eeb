/** A node does not start on state that it would corrupt, and changes no file in the attempt. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { encodeRecord, metadataRecord } from '../../../src/metadata/records.ts';
import { configRecord, featureRecord } from '../../../src/metadata/snapshot-records.ts';
import { forEachBatch, nextOffsetAt, partitionLeaderEpochAt } from '../../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { Home } from '../node-harness.ts';

const METADATA_LOG = '__cluster_metadata-0/00000000000000000000.log';
const TIERED = encodeRecord(configRecord(2, 't', 'remote.storage.enable', 'true'));
const migration = (zkMigrationState: number) =>
  encodeRecord(metadataRecord('zkMigrationState', 0, { zkMigrationState }));

let stopped: Home;

beforeAll(async () => {
  stopped = new Home();
  const node = await stopped.start();
  await node.createTopic('t', { 'segment.bytes': '1048576' });
  for (const digit of '12') await node.produce('t', [digit.repeat(600_000)]);
  await node.stop();
});

afterAll(() => stopped.remove());

/** Returns a copy of the stopped node whose metadata log ends with the given records. */
function copyWith(...values: Uint8Array[]) {
  const home = stopped.crashed();
  onTestFinished(() => home.remove());
  const file = (name: string) => path.join(home.directories[0] as string, name);
  const place = { baseOffset: 0, partitionLeaderEpoch: 0 };
  forEachBatch(fs.readFileSync(file(METADATA_LOG)), (bytes, at) =>
    Object.assign(place, {
      baseOffset: nextOffsetAt(bytes, at),
      partitionLeaderEpoch: partitionLeaderEpochAt(bytes, at),
    }),
  );
  const batch = values.map((value) => ({ value, timestamp: Date.now() }));
  if (batch.length > 0) fs.appendFileSync(file(METADATA_LOG), buildBatch(batch, place));
  const offload = () => {
    for (const suffix of ['log', 'index', 'timeindex']) fs.rmSync(file(`t-0/00000000000000000000.${suffix}`));
  };
  return { home, file, offload, enableTiering: () => fs.mkdirSync(file('remote-log-index-cache')) };
}

async function expectRejected(home: Home, message: string | RegExp): Promise<void> {
  const contents = () =>
    fs.globSync(['**/*', '**/.*'], { cwd: home.root }).map((name) => {
      const { size, mtimeMs } = fs.statSync(path.join(home.root, name));
      return { name, size, mtimeMs };
    });
  const before = contents();
  await expect(home.start()).rejects.toThrow(message);
  expect(contents()).toEqual(before);
}

it('rejects a tiered partition that Kafka has used, even if nothing is offloaded yet', async () => {
  const { home, enableTiering } = copyWith(TIERED);
  enableTiering();
  await expectRejected(home, /t-0 belongs to a topic with tiered storage/);
});

it('rejects a tiered partition whose first records are not local', async () => {
  const { home, offload } = copyWith(TIERED);
  offload();
  await expectRejected(home, 'tiered storage');
});

it('rejects an offloaded partition although the metadata log is gone', async () => {
  const { home, file, offload, enableTiering } = copyWith();
  offload();
  enableTiering();
  fs.rmSync(file('__cluster_metadata-0'), { recursive: true });
  await expectRejected(home, 'tiered storage');
});

it('starts with a complete replica of a topic that became tiered while kts hosted it', async () => {
  const node = await copyWith(TIERED).home.start();
  expect((await node.read('t')).values).toEqual(['1'.repeat(600_000)]);
});

it('starts where Kafka had tiered storage enabled, if no topic uses it any more', async () => {
  const { home, enableTiering } = copyWith(
    TIERED,
    encodeRecord(configRecord(2, 't', 'remote.storage.enable', 'false')),
  );
  enableTiering();
  expect(await (await home.start()).produce('t', ['a'])).toBe(0);
});

it.each([
  ['a later metadata version', encodeRecord(featureRecord('metadata.version', 34)), 'metadata.version=4.5-IV0'],
  ['a later feature level', encodeRecord(featureRecord('group.version', 2)), 'group.version=2'],
  ['an unknown feature', encodeRecord(featureRecord('queue.version', 1)), 'queue.version=1'],
  ['an unknown record type', Uint8Array.of(1, 99, 0, 0), 'unknown metadata record type 99'],
  ['a later record version', Uint8Array.of(1, 3, 9, 0), 'unknown version 9 of PartitionRecord'],
  ['a migration from ZooKeeper', migration(1), 'being migrated from ZooKeeper'],
])('rejects %s', async (_, record, message) => {
  await expectRejected(copyWith(record).home, message);
});

it('starts after a migration from ZooKeeper has been finalized', async () => {
  const node = await copyWith(migration(2), migration(1), migration(3)).home.start();
  expect([await node.produce('t', ['a']), node.fatal]).toEqual([0, []]);
});
