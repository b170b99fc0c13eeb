/** Kafka's formatters for internal topics, applied to records as the coordinators write them. */
import { describe, expect, it } from 'vitest';
import { checkpointRecord, heartbeatRecord } from '../../../src/addons/mirror/mirror-maker/records.ts';
import { BulkOutput } from '../../../src/cli/consumer/bulk-output.ts';
import { coordinatorFormatter } from '../../../src/cli/consumer/coordinator-formatter.ts';
import { type FormatterOptions, makeFormatter } from '../../../src/cli/consumer/formatter.ts';
import { mirrorFormatter } from '../../../src/cli/consumer/mirror-formatter.ts';
import type { RecordCursor } from '../../../src/protocol/batch/record.ts';
import { encodeMessage } from '../../../src/protocol/codec.ts';
import {
  groupMetadataKey,
  groupMetadataValue,
  offsetCommitKey,
  offsetCommitValue,
} from '../../../src/protocol/records/group.ts';
import { transactionLogKey, transactionLogValue } from '../../../src/protocol/records/transaction.ts';

const PACKAGE = 'org.apache.kafka.tools.consumer.';

function prefixed(number: number, body: Buffer): Buffer {
  const prefix = Buffer.alloc(2);
  prefix.writeInt16BE(number);
  return Buffer.concat([prefix, body]);
}

const RECORDS: readonly (readonly [Buffer | null, Buffer | null])[] = [
  [
    prefixed(1, encodeMessage(offsetCommitKey, 0, { group: 'g', topic: 't', partition: 3 })),
    prefixed(4, encodeMessage(offsetCommitValue, 4, { offset: 7, leaderEpoch: 1, metadata: '', commitTimestamp: 8 })),
  ],
  [prefixed(1, encodeMessage(offsetCommitKey, 0, { group: 'g', topic: 't', partition: 4 })), null],
  [
    prefixed(2, encodeMessage(groupMetadataKey, 0, { group: 'g' })),
    prefixed(
      3,
      encodeMessage(groupMetadataValue, 3, {
        protocolType: 'consumer',
        generation: 2,
        protocol: null,
        leader: null,
        currentStateTimestamp: 9,
        members: [],
      }),
    ),
  ],
  [prefixed(99, Buffer.from('from the future')), Buffer.from('x')],
  [null, Buffer.from('x')],
];

function printed(name: string, records: typeof RECORDS): string {
  let text = '';
  const output = new BulkOutput({
    outIsTerminal: false,
    bytes: (data, start, end) => {
      text += Buffer.from(data.subarray(start, end)).toString();
    },
  });
  const format = coordinatorFormatter(PACKAGE + name, output) ?? mirrorFormatter(name, output);
  if (format === undefined) throw new TypeError(name);
  for (const [key, value] of records) format({ key, value, offset: 5 } as RecordCursor, 0, '__consumer_offsets');
  output.flush();
  return text;
}

describe('coordinatorFormatter', () => {
  it('prints offset commits and tombstones without a separator', () => {
    expect(printed('OffsetsMessageFormatter', RECORDS)).toBe(
      '{"key":{"type":1,"data":{"group":"g","topic":"t","partition":3}},"value":{"version":4,"data":{"offset":7,"leaderEpoch":1,"metadata":"","commitTimestamp":8}}}' +
        '{"key":{"type":1,"data":{"group":"g","topic":"t","partition":4}},"value":null}',
    );
  });

  it('prints the metadata of classic groups', () => {
    expect(printed('GroupMetadataMessageFormatter', RECORDS)).toBe(
      '{"key":{"type":2,"data":{"group":"g"}},"value":{"version":3,"data":{"protocolType":"consumer","generation":2,"protocol":null,"leader":null,"currentStateTimestamp":9,"members":[]}}}',
    );
  });

  it('prints only share groups with the share group formatter', () => {
    expect(printed('ShareGroupMessageFormatter', RECORDS)).toBe('');
  });

  it('prints transaction states by name and omits unset fields', () => {
    const value = {
      producerId: 4,
      producerEpoch: 1,
      transactionTimeoutMs: 60_000,
      transactionStatus: 1,
      transactionPartitions: [{ topic: 't', partitionIds: [0, 1] }],
      transactionLastUpdateTimestampMs: 5,
      transactionStartTimestampMs: 6,
      clientTransactionVersion: 2,
    };
    const key = prefixed(0, encodeMessage(transactionLogKey, 0, { transactionalId: 'tx' }));
    expect(
      printed('TransactionLogMessageFormatter', [[key, prefixed(1, encodeMessage(transactionLogValue, 1, value))]]),
    ).toBe(
      '{"key":{"type":0,"data":{"transactionalId":"tx"}},"value":{"version":1,"data":{"producerId":4,"producerEpoch":1,"transactionTimeoutMs":60000,"transactionStatus":"Ongoing","transactionPartitions":[{"topic":"t","partitionIds":[0,1]}],"transactionLastUpdateTimestampMs":5,"transactionStartTimestampMs":6,"clientTransactionVersion":2}}}',
    );
  });

  it('names the offset of a record that it cannot decode', () => {
    const broken = [[Buffer.from([0, 1, 9]), null]] as const;
    expect(() => printed('OffsetsMessageFormatter', broken)).toThrow('cannot decode the record at offset 5');
    expect(() => printed('OffsetsMessageFormatter', [[Buffer.from('k'), null]])).toThrow('Could not read version');
  });

  it('returns undefined for other classes', () => {
    expect(coordinatorFormatter('no.such.Formatter', new BulkOutput({} as never))).toBeUndefined();
  });
});

describe('mirrorFormatter', () => {
  const line = (kind: string, { key, value }: { key: unknown; value: unknown }) =>
    printed(`org.apache.kafka.connect.mirror.formatters.${kind}Formatter`, [[key as Buffer, value as Buffer]]);

  it("prints MirrorMaker's records, and rejects those of another topic", () => {
    const heartbeat = heartbeatRecord('a', 'b', 7);
    const checkpoint = { group: 'g', topic: 't', partition: 1, sourceOffset: 2, targetOffset: 3, metadata: 'm' };
    expect(line('Heartbeat', heartbeat)).toBe('Heartbeat{sourceClusterAlias=a, targetClusterAlias=b, timestamp=7}\n');
    expect(line('Checkpoint', checkpointRecord(checkpoint))).toBe(
      'Checkpoint{consumerGroupId=g, topicPartition=t-1, upstreamOffset=2, downstreamOffset=3, metadata=m}\n',
    );
    expect(() => line('OffsetSync', heartbeat)).toThrow('cannot decode the record at offset 5');
  });
});

it.each([
  ['kafka.coordinator.group.GroupMetadataManager', `${PACKAGE}OffsetsMessageFormatter`],
  ['kafka.coordinator.transaction.TransactionLog', `${PACKAGE}TransactionLogMessageFormatter`],
  ['kafka.tools.ChecksumMessageFormatter', 'kts dump-log'],
])('rejects %s, and names the replacement in both modes', async (className, replacement) => {
  const advice = expect.stringContaining(replacement);
  const making = makeFormatter({ className } as FormatterOptions, {} as BulkOutput);
  await expect(making).rejects.toMatchObject({ hint: advice, strictText: advice });
});

it.each([
  ['kafka.tools.DefaultMessageFormatter', 'Default'],
  ['kafka.tools.LoggingMessageFormatter', 'Logging'],
  ['kafka.tools.NoOpMessageFormatter', 'NoOp'],
  ['kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter', 'Offsets'],
  ['kafka.coordinator.group.GroupMetadataManager\\$GroupMetadataMessageFormatter', 'GroupMetadata'],
  ['kafka.coordinator.transaction.TransactionLog$TransactionLogMessageFormatter', 'TransactionLog'],
])('accepts %s only in default mode, and names the current class', async (className, stem) => {
  const warnings: string[] = [];
  const options = {
    className,
    properties: new Map(),
    keyDeserializer: undefined,
    valueDeserializer: undefined,
    warn: (text: string) => warnings.push(text),
  };
  const current = expect.stringContaining(`${PACKAGE}${stem}MessageFormatter`);
  await makeFormatter({ ...options, asJava: false }, {} as BulkOutput);
  expect(warnings).toEqual([current]);
  await expect(makeFormatter({ ...options, asJava: true }, {} as BulkOutput)).rejects.toMatchObject({
    strictText: current,
  });
});
