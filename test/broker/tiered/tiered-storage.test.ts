/** The main job of tiered storage on a real node. `tiered-failures.test.ts` has the bad states. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { offsetAt, TieredHome, WAIT } from './tiered-home.ts';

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
