/** The retention of a tiered topic with `remote.log.copy.disable`. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { offsetAt, TieredHome, WAIT } from './tiered-home.ts';

let tiered: TieredHome;

beforeEach(async () => {
  tiered = await new TieredHome().start();
  await tiered.fill(['a', 'b'], ['c']);
});

afterEach(() => tiered.remove());

async function disableCopyAndProduce() {
  const configs = { 'remote.log.copy.disable': 'true', 'local.retention.ms': '-2', 'retention.ms': '1' };
  await tiered.client.alterTopicConfigs('t', configs);
  expect(await tiered.node.produce('t', ['d'])).toBe(0);
}

const startsAt = (offset: number) =>
  vi.waitFor(async () => expect(await offsetAt(tiered.client, -2)).toBe(offset), WAIT);

it('expires the remote and the local segments', async () => {
  await disableCopyAndProduce();
  await startsAt(4);
  await vi.waitFor(() => expect(tiered.objects()).toEqual([]), WAIT);
  expect(tiered.node.lines.filter((line) => line.includes(' ERROR '))).toEqual([]);
});

it('keeps the records and names the way out if the remote log metadata is lost', async () => {
  await tiered.client.deleteTopics(['__remote_log_metadata']);
  await tiered.stop();
  await tiered.start();
  await disableCopyAndProduce();
  await tiered.logged(/ERROR .*retention.ms to t-0: .* for offset 0, .* kts delete-records up to offset 3\./);
  expect(await offsetAt(tiered.client, -2)).toBe(0);
  await tiered.client.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 3 }]);
  await startsAt(4);
});
