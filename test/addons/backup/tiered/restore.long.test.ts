/** `kts tiered` on stores with every kind of segment, and a target whose defaults would delete or reject the records. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { readRange } from '../../../../src/addons/mirror/read-range.ts';
import { listTieredTopics, restoreTieredTopics } from '../../../../src/entry/client.ts';
import { patchBaseOffset, patchPartitionLeaderEpoch } from '../../../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../../../src/protocol/batch/batch-builder.ts';
import { encodeEndTxnMarker } from '../../../../src/protocol/batch/control-batch.ts';
import { encodeEpochCheckpoint } from '../../../../src/storage/directories/checkpoint-file.ts';
import type { RemoteSegment } from '../../../../src/storage/remote/remote-segments.ts';
import { encodeManifest, objectKey } from '../../../../src/storage/remote/segment-objects.ts';
import { offloaded, offsetAt, TIERED, TieredHome } from '../../../broker/tiered/tiered-home.ts';
import { runTool } from '../../../support/run-tool.ts';

const target = new TieredHome();
const NONE = Buffer.alloc(0);
let store: string;
let topic: string;
let serial = 0;

const kts = (line: string) =>
  runTool(['tiered', ...line.split(' '), store], { env: { KTS_BOOTSTRAP_SERVER: `127.0.0.1:${target.node.port}` } });

/** `1:a` is a record in a transaction of producer 1, which `1:commit` or `1:abort` ends. */
function batchOf(text: string): Buffer {
  const [value = '', id] = text.split(':').reverse();
  const producer = { producerId: Number(id), producerEpoch: 0 };
  if (value === 'commit' || value === 'abort')
    return encodeEndTxnMarker({ ...producer, coordinatorEpoch: 0, isCommit: value === 'commit', timestampMs: 1 });
  const options = id === undefined ? {} : { ...producer, baseSequence: 0, isTransactional: true };
  return buildBatch([{ value: Buffer.from(value), timestamp: 1000 }], options);
}

/** Stores a segment with one batch for each word. Returns the path of its objects without their suffix. */
function upload(
  startOffset: number,
  words: string,
  { epoch = 0, topicId = 'A'.repeat(22), folder = '', partition = 0 } = {},
): string {
  const batches = words.split(' ').map(batchOf);
  for (const [i, batch] of batches.entries()) {
    patchBaseOffset(batch, 0, startOffset + i);
    patchPartitionLeaderEpoch(batch, 0, epoch);
  }
  const log = Buffer.concat(batches);
  const segment: RemoteSegment = {
    ...{ owner: { topic, topicId, partition }, id: String(++serial).padStart(22, 'A'), sizeInBytes: log.length },
    ...{ startOffset, endOffset: startOffset + batches.length - 1, epochs: [{ epoch, startOffset }] },
    ...{ maxTimestampMs: 1000, hasNoAborts: true, customMetadata: null, state: 0, isBroken: false },
  };
  const leaderEpoch = Buffer.from(encodeEpochCheckpoint([{ epoch: 0, startOffset: 0 }]));
  const indexes = { offset: NONE, timestamp: NONE, producerSnapshot: NONE, leaderEpoch, transaction: NONE };
  const stem = path.join(store, folder, objectKey(segment, ''));
  fs.mkdirSync(path.dirname(stem), { recursive: true });
  fs.writeFileSync(`${stem}.log`, log);
  fs.writeFileSync(`${stem}.indexes`, leaderEpoch);
  fs.writeFileSync(
    `${stem}.rsm-manifest`,
    encodeManifest({ segment, indexes, chunkBytes: 1, brokerId: 1, nowMs: 1e12 + serial }),
  );
  return stem;
}

const edit = (file: string, from: string, to: string) =>
  fs.writeFileSync(file, fs.readFileSync(file, 'latin1').replace(from, to), 'latin1');

async function recordsOf(name: string) {
  const end = await offsetAt(target.client, -1, name);
  return (await Array.fromAsync(readRange(target.client.admin.cluster, { topic: name, partition: 0 }, 0, end))).flat();
}

const valuesOf = async (name = topic) => (await recordsOf(name)).map(({ value }) => value).join(' ');

async function expectRestored(values: string, ...missing: RegExp[]): Promise<string> {
  const { stdout, stderr, exitCode } = await kts('restore --json');
  expect(exitCode, stderr).toBe(missing.length > 0 ? 6 : 0);
  expect(JSON.parse(stdout).missing).toEqual(missing.map((line) => expect.stringMatching(line)));
  expect(await valuesOf()).toBe(values);
  return stderr;
}

beforeAll(() =>
  target.start({
    'log.message.timestamp.type': 'LogAppendTime',
    'log.message.timestamp.before.max.ms': '60000',
    'message.max.bytes': '2000',
  }),
);
afterAll(() => target.remove());
beforeEach(() => {
  topic = `topic-${++serial}`;
  store = fs.mkdtempSync(path.join(target.home.root, 'lost'));
});

it("keeps old and large records despite the target's defaults, and says what a store never has", async () => {
  const values = `a ${'x'.repeat(5 << 20)} b`;
  upload(7, values);
  expect(await expectRestored(values)).toMatch(/no group offsets[\s\S]*delete-records[\s\S]*differ from the original/);
  expect((await recordsOf(topic)).map(({ timestamp }) => timestamp)).toEqual([1000, 1000, 1000]);
});

it('restores only committed transactions, and reports those without an end', async () => {
  upload(0, '1:no 2:a b');
  upload(3, '1:abort 1:c 2:commit 2:open 1:commit d');
  await expectRestored('a b c d', /producer 2 from offset 6 \(1 record\)/);
});

it('does not apply a commit after a gap to the records before it', async () => {
  upload(0, 'a 1:no');
  upload(3, '1:b 1:commit');
  await expectRestored('a b', /offsets 2 to 2 are lost: no segment/, /producer 1 from offset 1/);
});

it('repairs overlapping segments from each other, and uses an upload without a manifest', async () => {
  edit(`${upload(0, 'a bbbb cccc d')}.log`, 'bbbb', 'XXXX');
  edit(`${upload(1, 'bbbb cccc d e')}.log`, 'cccc', 'XXXX');
  fs.rmSync(`${upload(2, 'cccc')}.log`);
  fs.rmSync(`${upload(5, 'f', { epoch: 1 })}.rsm-manifest`);
  await expectRestored('a bbbb cccc d e f');
});

it('names the offsets of corrupt, missing and truncated objects', async () => {
  edit(`${upload(0, 'a bbbb c')}.log`, 'bbbb', 'XXXX');
  fs.rmSync(`${upload(3, 'd e')}.log`);
  fs.truncateSync(`${upload(5, 'f g h')}.log`, batchOf('f').length);
  await expectRestored('a c f', /1 to 1 .*corrupt$/, /3 to 4 .*missing$/, /6 to 7 .*corrupt$/);
});

it('loses no record silently, whichever byte of a segment is corrupt', async () => {
  const file = `${upload(0, 'a b c')}.log`;
  const [intact, size] = [fs.readFileSync(file), batchOf('a').length];
  for (let at = size; at < 2 * size; at++) {
    fs.writeFileSync(file, intact.with(at, (intact[at] as number) ^ 3));
    const { partitions, missing } = await restoreTieredTopics(target.client.admin, { store, dryRun: true });
    expect(partitions[0]?.records, `byte ${at}`).toBe(2);
    expect(missing, `byte ${at}`).not.toEqual([]);
  }
});

it.each([1, 0])('follows the newer of two histories, in epoch %i, and offers the older', async (epoch) => {
  upload(0, 'a old old old');
  upload(1, 'b c', { epoch });
  const stderr = await expectRestored('a b c', /offsets 1 to 3 in .* are left out/);
  await kts(`restore --prefix old- ${/--uploaded-before \S+/.exec(stderr)}`);
  expect(await valuesOf(`old-${topic}`)).toBe('a old old old');
});

it('reports a segment that --uploaded-before leaves out for lack of a manifest', async () => {
  upload(0, 'a');
  fs.rmSync(`${upload(1, 'b')}.rsm-manifest`);
  expect(await kts('restore --uploaded-before 1h')).toMatchObject({
    exitCode: 6,
    stderr: expect.stringContaining('no valid manifest'),
  });
});

it('follows a last leader that has returned to an earlier history', async () => {
  upload(0, 'a b');
  upload(1, 'other', { epoch: 1 });
  upload(2, 'c', { epoch: 2 });
  await expectRestored('a b c', /offsets 1 to 1 in/);
});

it('lists clusters and recreated topics, and makes the user choose', async () => {
  const topicId = 'B'.repeat(22);
  upload(0, 'old', { folder: 'east' });
  upload(0, 'new', { folder: 'east', topicId });
  upload(0, 'other', { folder: 'west', partition: 2 });
  expect(await listTieredTopics(store)).toMatchObject([
    { name: topic },
    { topicId },
    { folder: 'west/', partitions: 3 },
  ]);
  expect(await kts('restore')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('east/, west/') });
  store = path.join(store, 'east');
  expect(await kts('restore')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--topic-id') });
  await kts(`restore --topic-id ${topicId}`);
  expect(await valuesOf()).toBe('new');
});

it('resumes only after its own records', async () => {
  upload(0, 'a 1:no 1:abort b');
  expect((await kts('restore --dry-run')).stdout).toMatch(/^Would restore 1 topic.\n.*2 records from offsets 0 to 3/);
  await expectRestored('a b');
  upload(4, 'c');
  expect((await kts('restore')).exitCode).toBe(4);
  expect((await kts('restore --resume')).stdout).toContain('had written 2 records');
  expect(await valuesOf()).toBe('a b c');
  upload(5, 'd e');
  await target.node.produce(topic, ['foreign']);
  expect((await kts('restore --resume')).exitCode).toBe(4);
});

it('rejects segments that the plugin has compressed', async () => {
  edit(`${upload(0, 'a')}.rsm-manifest`, '"compression":false', '"compression":true');
  expect(await kts('restore')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('compression.enabled') });
});

it("restores a broker's segments into the same store, and does not take the copy for a source", async () => {
  await target.fill(['a', 'b'], ['c']);
  const options = { store: target.store, prefix: 'copy-', configs: TIERED, resume: true };
  await restoreTieredTopics(target.client.admin, options);
  await offloaded(target.client, 'copy-t');
  expect(await restoreTieredTopics(target.client.admin, options)).toMatchObject({
    partitions: [{ topic: 'copy-t' }],
    resumedRecords: 3,
  });
  expect(await valuesOf('copy-t')).toBe('a b c');
});
