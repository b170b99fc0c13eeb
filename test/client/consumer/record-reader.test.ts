/** How reading changes a partition's state, with a fetcher that holds one chunk. */
import { describe, expect, it } from 'vitest';
import type { FetchedPartition } from '../../../src/client/consumer/fetch/fetched-partition.ts';
import type { Fetcher } from '../../../src/client/consumer/fetch/fetcher.ts';
import { RecordReader } from '../../../src/client/consumer/record-reader.ts';
import { DEFAULT_CONSUMER_SETTINGS } from '../../../src/client/consumer/settings.ts';
import { TopicPartitionState } from '../../../src/client/consumer/topic-partition-state.ts';
import { buildBatch, buildControlBatch } from '../../../src/protocol/batch/batch-builder.ts';

/** Two transactional records and their marker. */
function start() {
  const records = [1, 2].map((n) => ({ timestamp: 1, key: null, value: Buffer.from(`${n}`), headers: [] }));
  const producer = { producerId: 7, producerEpoch: 0, isTransactional: true };
  const batch = buildBatch(records, { baseOffset: 0, baseSequence: 0, ...producer });
  const end = buildControlBatch([{ key: Buffer.from([0, 0, 0, 1]), value: Buffer.alloc(6) }], 1, {
    baseOffset: 2,
    ...producer,
  });
  const fetched: FetchedPartition = {
    topic: 't',
    partition: 0,
    offset: 0,
    nextOffset: 3,
    highWatermark: 3,
    records: Buffer.concat([batch, end]),
    leaderEpoch: 0,
    aborted: [],
  };
  const state = new TopicPartitionState(fetched);
  state.moveTo({ offset: 0, leaderEpoch: -1 });
  const chunks = [{ state, fetched }];
  const fetcher = { take: () => chunks.shift(), recycle: () => undefined } as unknown as Fetcher;
  return { state, reader: new RecordReader(fetcher, DEFAULT_CONSUMER_SETTINGS) };
}

describe('reading past the last record', () => {
  it('counts the transaction marker as consumed if the record is consumed', () => {
    const { state, reader } = start();
    reader.next();
    reader.next();
    state.consumed = state.position;
    expect(reader.next()).toBeUndefined();
    expect([state.position?.offset, state.consumed?.offset]).toEqual([3, 3]);
  });

  it('leaves the consumed offset unchanged while a record is being processed', () => {
    const { state, reader } = start();
    while (reader.next() !== undefined);
    expect([state.position?.offset, state.consumed?.offset]).toEqual([3, 0]);
  });
});
