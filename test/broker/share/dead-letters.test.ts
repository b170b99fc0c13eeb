/** Dead-letter queues of share groups (KIP-1191). */
import { afterEach, expect, it, vi } from 'vitest';
import { ATTRIBUTES_AT, forEachBatch } from '../../../src/protocol/batch/batch.ts';
import { type RecordData, readRecords } from '../../../src/protocol/batch/record.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { type BrokerHarness, partitionChange, records, topicId, topicRecords, turn } from '../harness.ts';
import { loadGroup, startShareHarness } from './share-harness.ts';
import { ShareMember } from './share-member.ts';

const [ACCEPT, RELEASE, REJECT] = [1, 2, 3];
const DEAD_LETTERS = 'dlq.g';
const KEY = { groupId: 'g', topicId: topicId(0), partition: 0 };
const OPEN = { 'errors.deadletterqueue.group.enable': 'true' };

let harness: BrokerHarness;
afterEach(() => harness.remove());

async function start(
  group: Readonly<Record<string, string>> = {},
  topic: Readonly<Record<string, string>> = OPEN,
): Promise<ShareMember> {
  harness = await startShareHarness({ 'errors.deadletterqueue.topic.name': DEAD_LETTERS, ...group });
  harness.apply(...topicRecords(DEAD_LETTERS, { id: topicId(1), partitions: 2, configs: topic }));
  harness.append('t', 'one', 'two', 'three');
  return new ShareMember(harness, 'a');
}

/** The batches of the dead-letter topic. */
function written(): RecordData[][] {
  const { log } = harness.partition(DEAD_LETTERS);
  const bytes = log.read(0, 1_000_000, { maxOffset: log.highWatermark, minOneBatch: true }).toBuffer();
  const batches: RecordData[][] = [];
  forEachBatch(bytes, (_bytes, at) => batches.push(readRecords(bytes, at)));
  return batches;
}

const textOf = ({ headers, value }: RecordData) => [
  ...headers.map((header) => `${header.key.replace('__dlq.errors.', '')}=${header.value}`),
  value === null ? null : String(value),
];

async function settled(): Promise<void> {
  for (let turns = 0; turns < 10; turns++) await turn();
}

it('references the rejected record, and copies it if the group is configured to', async () => {
  const member = await start({ 'errors.deadletterqueue.copy.record.enable': 'true' });
  await loadGroup(harness);
  await member.fetch();
  expect(await member.acknowledge(1, 2, REJECT, 1)).toBe(ErrorCode.NONE);
  await settled();
  const reason = 'message=Offset rejected by client.';
  expect(written().flat().map(textOf)).toEqual([
    ['topic=t', 'partition=0', 'offset=1', 'group=g', 'delivery.count=1', reason, 'two'],
  ]);
});

it('receives records that exceed the delivery limit, including by lock expiry', async () => {
  const member = await start({ 'share.delivery.count.limit': '2' });
  await loadGroup(harness);
  await member.fetch();
  expect(await member.acknowledge(0, 2, RELEASE)).toBe(ErrorCode.NONE);
  await member.fetch({ maxRecords: 3 });
  harness.time.advance(30_001);
  await settled();
  const [first] = written().flat().map(textOf);
  expect(first?.slice(4)).toEqual(['delivery.count=2', 'message=Offset delivery count exceeded the threshold.', null]);
});

it('is written before the records are archived, by the next leader if necessary', async () => {
  const member = await start();
  const stateBatches = [{ firstOffset: 0, lastOffset: 1, deliveryState: 3, deliveryCount: 1 }];
  await harness.persister.initialize(KEY, { stateEpoch: 0, startOffset: 0 });
  const change = { stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: 0, stateBatches };
  await harness.persister.write(KEY, change);
  await loadGroup(harness);
  await settled();
  expect(written().flat()).toHaveLength(2);
  expect(await harness.persister.read(KEY, 0)).toMatchObject({ startOffset: 2 });
  expect(await member.fetch()).toEqual(['2-2 x1']);
});

it('references the records of a corrupt batch without copying them', async () => {
  const member = await start({ 'errors.deadletterqueue.copy.record.enable': 'true' });
  const damaged = records({}, 'four');
  damaged[ATTRIBUTES_AT + 1] = CODEC.gzip;
  harness.partition('t').append(damaged, false);
  await loadGroup(harness);
  await member.fetch();
  expect(await member.acknowledge(0, 3, REJECT)).toBe(ErrorCode.NONE);
  await settled();
  expect(
    written()
      .flat()
      .map(textOf)
      .map((letter) => [letter[2], letter.at(-1)]),
  ).toEqual([
    ['offset=0', 'one'],
    ['offset=1', 'two'],
    ['offset=2', 'three'],
    ['offset=3', null],
  ]);
  expect(await harness.persister.read(KEY, 0)).toMatchObject({ startOffset: 4 });
});

it('receives the records of one request together, with one log read', async () => {
  const copies = { 'errors.deadletterqueue.copy.record.enable': 'true' };
  const member = await start({ ...copies, 'share.delivery.count.limit': '2' });
  harness.partition('t').append(records({}, 'four', 'five', 'six'), false);
  await loadGroup(harness);
  await member.fetch();
  await member.acknowledge(0, 5, RELEASE);
  await member.fetch();
  const read = vi.spyOn(harness.partition('t').log, 'read');
  expect(await member.acknowledge(0, 5, REJECT, ACCEPT, REJECT, REJECT, RELEASE, REJECT)).toBe(ErrorCode.NONE);
  await settled();
  expect(read).toHaveBeenCalledTimes(1);
  const [rejected, tooOften] = ['Offset rejected by client.', 'Offset delivery count exceeded the threshold.'];
  expect(written().map((letters) => letters.map(textOf).map((letter) => letter.slice(-2)))).toEqual([
    [
      [`message=${rejected}`, 'one'],
      [`message=${rejected}`, 'three'],
      [`message=${rejected}`, 'four'],
      [`message=${tooOften}`, 'five'],
      [`message=${rejected}`, 'six'],
    ],
  ]);
});

it('references records that were deleted from the log meanwhile', async () => {
  const member = await start({ 'errors.deadletterqueue.copy.record.enable': 'true' });
  await loadGroup(harness);
  await member.fetch();
  vi.spyOn(harness.partition('t').log, 'read').mockImplementationOnce(() => {
    throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, 'gone');
  });
  expect(await member.acknowledge(0, 2, REJECT)).toBe(ErrorCode.NONE);
  await settled();
  expect(written().flat()).toMatchObject([{ value: null }, { value: null }, { value: null }]);
});

it('receives no batch above its size limit', async () => {
  const member = await start({}, { ...OPEN, 'max.message.bytes': '400' });
  await loadGroup(harness);
  await member.fetch();
  await member.acknowledge(0, 2, REJECT);
  await settled();
  expect(written().map((batch) => batch.length)).toEqual([1, 1, 1]);
});

it('does not block members while its followers lag', async () => {
  const member = await start();
  harness.apply(partitionChange(topicId(1), 0, { replicas: [0, 1], isr: [0, 1] }));
  await loadGroup(harness);
  await member.fetch();
  expect(await member.acknowledge(0, 2, REJECT)).toBe(ErrorCode.NONE);
  for (let attempt = 0; attempt < 10; attempt++) {
    await settled();
    harness.time.advance(30_000);
  }
  await settled();
  expect(harness.logger.lines.join('\n')).toContain('archived 3 records of t-0');
  expect(await harness.persister.read(KEY, 0)).toMatchObject({ startOffset: 3 });
});

it('does not block members when it is not enabled as a dead-letter queue', async () => {
  const member = await start({}, {});
  await loadGroup(harness);
  await member.fetch();
  expect(await member.acknowledge(0, 2, REJECT)).toBe(ErrorCode.NONE);
  await settled();
  expect(written()).toEqual([]);
  expect(harness.logger.lines.join('\n')).toContain('topic dlq.g is not enabled as a dead-letter queue');
  expect(await harness.persister.read(KEY, 0)).toMatchObject({ startOffset: 3 });
});
