import { expect, it } from 'vitest';
import { DeliveredRecords } from '../../../src/client/consumer/delivered-records.ts';
import { TopicPartitionState } from '../../../src/client/consumer/topic-partition-state.ts';

it('keeps one entry per partition across rebalances, and remembers that it was lost', () => {
  const delivered = new DeliveredRecords(true);
  const again = () => new TopicPartitionState({ topic: 't', partition: 0 });
  const first = again();
  delivered.addPolled(first, 5);
  delivered.addPolled(new TopicPartitionState({ topic: 't', partition: 1 }), 7);
  expect(delivered.lost).toBeUndefined();
  for (let round = 0; round < 10; round++) delivered.addPolled(again(), 5);
  delivered.startProcessing({ state: undefined, offset: -1, sinceMs: 0 }, again(), 6, 0);
  expect([...delivered.unsettled.values()]).toEqual([7, 6]);
  expect(delivered.lost).toMatchObject({ topic: 't', partition: 0 });
});

it('does not scan all partitions for each partition', () => {
  const count = 1_000;
  const delivered = new DeliveredRecords(true);
  let reads = 0;
  for (let partition = 0; partition < count; partition++) {
    const get = () => {
      reads++;
      return partition;
    };
    delivered.addPolled(
      Object.defineProperty(new TopicPartitionState({ topic: 't', partition }), 'partition', { get }),
      0,
    );
  }
  expect(delivered.unsettled.size).toBe(count);
  expect(reads).toBeLessThan(10 * count);
});
