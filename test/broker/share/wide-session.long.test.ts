import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type BrokerHarness, records, topicId, topicRecords, turn } from '../harness.ts';
import { startShareHarness } from './share-harness.ts';
import { type FetchOptions, ShareMember } from './share-member.ts';

const ids = Array.from({ length: 512 }, (_, id) => id);
const partitions = ids.map((partitionIndex) => ({ partitionIndex, acknowledgementBatches: [] }));
const topics = [{ topicId: topicId(9), partitions }];
let broker: BrokerHarness;

beforeAll(async () => {
  broker = await startShareHarness();
  broker.apply(...topicRecords('wide', { id: topicId(9), partitions: ids.length }));
  await new ShareMember(broker, 'first').fetch({ topics });
  await turn();
  for (const id of ids.slice(0, 150)) broker.partition('wide', id).append(records({}, ...'abcde'), false);
});

afterAll(() => broker.remove());

it('acquires nothing for a member whose connection closes between two turns', async () => {
  const member = new ShareMember(broker, 'gone');
  const fetching = member.fetch({ topics });
  member.vanish();
  expect(await fetching).toEqual([]);
});

it('reads only the partitions that it needs for maxRecords', async () => {
  const read = vi.spyOn(broker.partition('wide', 100).log, 'read');
  expect(await new ShareMember(broker, 'm').fetch({ topics, maxRecords: 500 })).toHaveLength(100);
  expect(read).not.toHaveBeenCalled();
});

/** Returns the ids of the partitions that delivered records. */
async function served(member: ShareMember, options: FetchOptions): Promise<number[]> {
  const { responses } = await member.ask(options).answer;
  const all: { partitionIndex: number; acquiredRecords: unknown[] }[] = responses[0].partitions;
  return all.filter((one) => one.acquiredRecords.length > 0).map((one) => one.partitionIndex);
}

function appendToAll(): void {
  for (const id of ids) broker.partition('wide', id).append(records({}, 'a'), false);
}

it('acquires from a limited number of partitions, and continues there in the next fetch', async () => {
  const member = new ShareMember(broker, 'greedy');
  appendToAll();
  expect(await served(member, { topics, maxRecords: 1e6 })).toEqual(ids.slice(0, 256));
  appendToAll();
  expect(await served(member, { topics, maxRecords: 1e6 })).toEqual(ids.slice(255, 511));
});

it('reads more partitions if minBytes requires it', async () => {
  appendToAll();
  expect(await served(new ShareMember(broker, 'bulk'), { topics, maxRecords: 1e6, minBytes: 1e6 })).toEqual(ids);
});

it('starves no partition of a member that acknowledges in separate requests', async () => {
  const member = new ShareMember(broker, 'committer');
  const two = [{ topicId: topicId(9), partitions: partitions.slice(0, 2) }];
  const order: number[] = [];
  for (let round = 0; round < 4; round++) {
    appendToAll();
    order.push(...(await served(member, { topics: two, maxRecords: 1 })));
    await member.say([]).answer;
  }
  expect(order).toEqual([0, 1, 0, 1]);
});
