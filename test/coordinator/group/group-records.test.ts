import { describe, expect, it } from 'vitest';
import { CONSUMER_RECORDS } from '../../../src/coordinator/group/consumer/consumer-records.ts';
import { decodeRecord, encodeRecord, type GroupRecord } from '../../../src/coordinator/group/group-records.ts';
import { baseOffsetAt, baseTimestampAt } from '../../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { ProtocolError } from '../../../src/protocol/kafka-error.ts';
import { kafkaBatches } from './kafka-logs.ts';

function reencoded(batch: Buffer): Buffer {
  const timestamp = baseTimestampAt(batch, 0);
  const records = readRecords(batch).map(({ key, value }) => {
    const decoded = decodeRecord(key as Buffer, value) as GroupRecord;
    return { ...encodeRecord(decoded), timestamp };
  });
  const baseOffset = baseOffsetAt(batch, 0);
  return buildBatch(records, { baseOffset, partitionLeaderEpoch: batch.readInt32BE(12), baseSequence: 0 });
}

describe('group records', () => {
  it.each([26, 27, 47])('round-trip to the bytes that Kafka wrote (partition %i)', (partition) => {
    for (const batch of kafkaBatches(partition)) expect(reencoded(batch).toString('hex')).toBe(batch.toString('hex'));
  });

  it('decode to the expected values', () => {
    const [first, second, third] = kafkaBatches(27).flatMap((batch) =>
      readRecords(batch).map(({ key, value }) => decodeRecord(key as Buffer, value)),
    );
    expect(first).toMatchObject({ kind: 'group-metadata', group: 'fixstatic', value: { generation: 0, leader: null } });
    expect(second).toMatchObject({
      kind: 'group-metadata',
      value: {
        protocolType: 'consumer',
        protocol: 'range',
        members: [{ groupInstanceId: 'inst1', clientHost: '/127.0.0.1', rebalanceTimeout: 300_000 }],
      },
    });
    expect(third).toMatchObject({
      kind: 'offset-commit',
      topic: 'g1',
      partition: 0,
      value: { offset: 10, leaderEpoch: 0, topicId: '70GhYGlKSs-8W0IMJkO5EQ', expireTimestampMs: -1 },
    });
  });

  it("of consumer groups match Kafka's byte for byte", () => {
    const kinds = new Set<string>();
    for (const { key, value } of kafkaBatches(18).flatMap((batch) => readRecords(batch))) {
      const record = decodeRecord(key as Buffer, value);
      if (record === null || !CONSUMER_RECORDS.has(record)) continue;
      kinds.add(record.kind);
      expect(record.groupId).toBe('newproto');
      expect(encodeRecord(record)).toEqual({ key: Buffer.from(key as Buffer), value: value && Buffer.from(value) });
    }
    expect(kinds.size).toBe(5);
  });

  it('with an expire timestamp use the only version that has the field', () => {
    const record: GroupRecord = {
      kind: 'offset-commit',
      group: 'g',
      topic: 't',
      partition: 3,
      value: {
        offset: 7,
        leaderEpoch: 2,
        metadata: 'm',
        commitTimestampMs: 1_000,
        expireTimestampMs: 2_000,
        topicId: '70GhYGlKSs-8W0IMJkO5EQ',
      },
    };
    const { key, value } = encodeRecord(record);
    expect((value as Buffer).toString('hex')).toBe(
      '0001' + '0000000000000007' + '00016d' + '00000000000003e8' + '00000000000007d0',
    );
    expect(decodeRecord(key, value)).toMatchObject({ value: { expireTimestampMs: 2_000, leaderEpoch: -1 } });
  });

  it('of old versions can be read', () => {
    const legacyKey = Buffer.from('0000' + '000167' + '000174' + '00000001', 'hex');
    const legacyValue = Buffer.from('0000' + '0000000000000009' + '0000' + '00000000000003e8', 'hex');
    expect(decodeRecord(legacyKey, legacyValue)).toMatchObject({
      kind: 'offset-commit',
      group: 'g',
      topic: 't',
      partition: 1,
      value: { offset: 9, commitTimestampMs: 1_000, expireTimestampMs: -1 },
    });
    const groupKey = Buffer.from('0002' + '000167', 'hex');
    const version0 = Buffer.from('0000' + '0000' + '00000002' + 'ffff' + 'ffff' + '00000000', 'hex');
    expect(decodeRecord(groupKey, version0)).toMatchObject({
      kind: 'group-metadata',
      value: { generation: 2, protocol: null, currentStateTimestamp: -1, members: [] },
    });
  });

  it('of unknown types are skipped, and corrupt ones throw a ProtocolError', () => {
    expect(decodeRecord(Buffer.from([0, 99, 1]), Buffer.alloc(4))).toBeNull();
    expect(() => decodeRecord(Buffer.from([0, 1, 0, 9, 1]), null)).toThrow(ProtocolError);
  });
});
