/** The main job of tiered storage on a real node. `tiered-failures.long.test.ts` has the bad states. */
import fs from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { fetchRequest, fetchResponse } from '../../../src/protocol/messages/fetch.ts';
import { MAX_REMOTE_BYTES } from '../../../src/storage/log/fetch-slice.ts';
import { offloaded, offsetAt, TIERED, TieredHome, WAIT } from './tiered-home.ts';

let tiered: TieredHome;

beforeEach(async () => {
  tiered = await new TieredHome().start();
  await tiered.fill(['a', 'b'], ['c'], ['d']);
});

afterEach(() => tiered.remove());

const objectCount = (count: number) => vi.waitFor(() => expect(tiered.objects()).toHaveLength(count), WAIT);

it('serves offloaded records and their offsets, also after a restart', async () => {
  await tiered.client.alterTopicConfigs('t', { 'local.retention.ms': '3600000' });
  await tiered.node.produce('t', ['e']);
  await tiered.stop();
  await tiered.start();
  expect(await tiered.read()).toEqual({ values: ['a', 'b', 'c', 'd', 'e'], errorCode: 0 });
  const offsets = await Promise.all([-2, -4, -5, -6, -1, 1].map((timestamp) => offsetAt(tiered.client, timestamp)));
  expect(offsets).toEqual([0, 4, 3, 4, 5, 0]);
  expect(tiered.node.lines.filter((line) => / (ERROR|WARN) /.test(line))).toEqual([]);
});

it('leaves further partitions for the next response once it has enough remote records', async () => {
  await tiered.node.createTopic('wide', { ...TIERED, 'max.message.bytes': `${MAX_REMOTE_BYTES}` }, 3);
  const value = 'v'.repeat(MAX_REMOTE_BYTES / 2);
  for (const index of [0, 1, 2]) expect(await tiered.node.produce('wide', [value], index)).toBe(0);
  await vi.waitFor(() => expect(fs.globSync(`${tiered.home.root}/*/wide-?/${'0'.repeat(20)}.log`)).toEqual([]), WAIT);
  for (const index of [0, 1, 2]) await tiered.node.read('wide', index);
  const partitions = [0, 1, 2].map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 << 30 }));
  const request = { maxWaitMs: 0, minBytes: 0, sessionEpoch: -1, topics: [{ topic: 'wide', partitions }] };
  await vi.waitFor(async () => {
    const { responses } = await tiered.node.call(fetchRequest, fetchResponse, 12, request);
    expect(responses[0]?.partitions.map(({ records }) => Boolean(records?.length))).toEqual([true, true, false]);
  }, WAIT);
});

it('deletes remote segments for DeleteRecords, for retention, and with their topic', async () => {
  await tiered.client.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 2 }]);
  await objectCount(6);
  expect(await tiered.read(0)).toMatchObject({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
  await tiered.client.alterTopicConfigs('t', { 'retention.bytes': '69' });
  await objectCount(3);
  expect(await offsetAt(tiered.client, -2)).toBe(3);
  await tiered.client.deleteTopics(['t']);
  await tiered.fill(['new']);
  await objectCount(3);
  expect(await tiered.read()).toEqual({ values: ['new'], errorCode: 0 });
});

it('frees the local disk of a segment with a future timestamp (KAFKA-20609)', async () => {
  await tiered.client.producer().send({ topic: 't', value: 'e', timestamp: Date.now() + 1_800_000 });
  await tiered.append(['f']);
  expect((await tiered.read(4)).values).toEqual(['e', 'f']);
});

it('uploads a segment that has no producer snapshot (KAFKA-15195)', async () => {
  await tiered.node.createTopic('old', { 'segment.ms': '1' });
  const [producer, nowMs] = [tiered.client.producer(), Date.now()];
  for (const ageMs of [300, 200, 100]) await producer.send({ topic: 'old', value: 'x', timestamp: nowMs - ageMs });
  await tiered.stop();
  fs.rmSync(tiered.logFile('old-0/00000000000000000001.snapshot'));
  await tiered.start();
  await tiered.client.alterTopicConfigs('old', TIERED);
  await offloaded(tiered.client, 'old');
  expect((await tiered.node.read('old', 0, 0)).values).toContain('x');
});
