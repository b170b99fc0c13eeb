import { describe, expect, it } from 'vitest';
import { deliver } from '../../../src/client/share-consumer/deliver.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';

const WHERE = { topic: 't', topicId: 'AAAAAAAAAAAAAAAAAAAABA', partition: 0 };
const PLAIN = { checkCrcs: true, keyDeserializer: undefined, valueDeserializer: undefined };
const batch = (baseOffset: number, ...values: string[]) =>
  buildBatch(
    values.map((value) => ({ value: Buffer.from(value), timestamp: 7 })),
    { baseOffset },
  );

function answer(records: Buffer, ...ranges: readonly (readonly [number, number])[]) {
  const acquiredRecords = ranges.map(([firstOffset, lastOffset]) => ({ firstOffset, lastOffset, deliveryCount: 1 }));
  const codes = { errorCode: 0, errorMessage: null, acknowledgeErrorCode: 0, acknowledgeErrorMessage: null };
  const currentLeader = { leaderId: -1, leaderEpoch: -1 };
  return { partitionIndex: 0, ...codes, currentLeader, records, acquiredRecords };
}

describe('deliver', () => {
  it('returns only the acquired records of a batch', () => {
    const records = Buffer.concat([batch(0, 'a', 'b', 'c'), batch(3, 'd', 'e')]);
    const { delivery, error } = deliver(WHERE, 1, answer(records, [1, 1], [3, 3]), PLAIN);
    expect(delivery.records.map(({ offset, value }) => [offset, String(value)])).toEqual([
      [1, 'b'],
      [3, 'd'],
    ]);
    expect(error).toBeUndefined();
  });

  it('rejects a corrupt batch, and releases the records after it', () => {
    const corrupt = batch(1, 'b', 'c');
    corrupt[corrupt.length - 1] = 0xff;
    const records = Buffer.concat([batch(0, 'a'), corrupt, batch(3, 'd')]);
    const { delivery, error } = deliver(WHERE, 1, answer(records, [0, 3]), PLAIN);
    expect(error?.message).toContain('corrupt batch of t-0 at offset 1');
    expect(delivery.take()).toMatchObject({ offsets: [1, 2, 3], codes: [3, 3, 2] });
    expect(delivery.records).toHaveLength(1);
  });

  it('releases a record that cannot be deserialized', () => {
    const valueDeserializer = (_: string, bytes: Buffer | null) => JSON.parse(String(bytes));
    const { delivery, error } = deliver(WHERE, 1, answer(batch(0, '1', '{'), [0, 1]), { ...PLAIN, valueDeserializer });
    expect(error?.message).toContain('the value of t-0 at offset 1 cannot be deserialized');
    expect(delivery.take()).toMatchObject({ offsets: [1], codes: [2] });
  });
});
