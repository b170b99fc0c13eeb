/** dump-log on generated files of every type. The expected lines are what Kafka's tool prints for the same bytes. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { crcAt, setInt32At } from '../../../src/protocol/batch/batch.ts';
import { buildBatch, buildControlBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { crc32c } from '../../../src/protocol/batch/crc32c.ts';
import { encodeMessage } from '../../../src/protocol/codec.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { consumerProtocolAssignment } from '../../../src/protocol/messages/consumer-protocol.ts';
import { leaderChangeMessage } from '../../../src/protocol/records/control.ts';
import { groupMetadataKey, groupMetadataValue, offsetCommitKey } from '../../../src/protocol/records/group.ts';
import { featureLevelRecord } from '../../../src/protocol/records/metadata.ts';
import { remotePartitionDeleteMetadataRecord } from '../../../src/protocol/records/remote-log.ts';
import { shareUpdateKey, shareUpdateValue } from '../../../src/protocol/records/share.ts';
import { abortedTxn, producerSnapshot } from '../../../src/protocol/records/storage-files.ts';
import { transactionLogKey, transactionLogValue } from '../../../src/protocol/records/transaction.ts';
import { runTool } from '../../support/run-tool.ts';

const home = mkdtempSync(join(tmpdir(), 'kts-dump-log-'));
afterAll(() => rmSync(home, { recursive: true, force: true }));

const LOG = '00000000000000000000.log';

function put(name: string, ...parts: readonly Uint8Array[]): string {
  const path = join(home, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, Buffer.concat(parts));
  return path;
}

const dump = (...argv: readonly string[]) => runTool(['dump-log', '--files', ...argv], { mode: 'strict' });

/** Returns the lines after the title. */
async function linesOf(...argv: readonly string[]): Promise<string[]> {
  const { stdout, stderr } = await dump(...argv);
  expect(stderr).toBe('');
  return stdout.split('\n').slice(2, -1);
}

const text = (value: string) => Buffer.from(value);
const int16 = (value: number) => Buffer.from([value >> 8, value & 255]);

describe('log segments', () => {
  const records = [
    {
      key: text('k'),
      value: text('one'),
      timestamp: 1000,
      headers: [
        { key: 'h', value: null },
        { key: 'i', value: null },
      ],
    },
    { value: null, timestamp: 1001 },
  ];
  const options = { producerId: 7, producerEpoch: 1, baseSequence: 0x7fff_ffff, partitionLeaderEpoch: 3 };

  it.each(Object.entries(CODEC))(
    'prints a line for each batch and record with codec %s',
    async (codec, compression) => {
      const batch = buildBatch(records, { ...options, compression, isTransactional: true });
      expect(await linesOf(put(`${codec}/${LOG}`, batch), '--print-data-log')).toEqual([
        `baseOffset: 0 lastOffset: 1 count: 2 baseSequence: 2147483647 lastSequence: 0 producerId: 7 producerEpoch: 1 partitionLeaderEpoch: 3 isTransactional: true isControl: false deleteHorizonMs: OptionalLong.empty position: 0 CreateTime: 1001 size: ${batch.length} magic: 2 compresscodec: ${codec} crc: ${crcAt(batch, 0)} isvalid: true`,
        '| offset: 0 CreateTime: 1000 keySize: 1 valueSize: 3 sequence: 2147483647 headerKeys: [h,i] key: k payload: one',
        '| offset: 1 CreateTime: 1001 keySize: -1 valueSize: -1 sequence: 0 headerKeys: []',
      ]);
    },
  );

  it('reports a torn tail, an invalid checksum and missing offsets', async () => {
    const damaged = buildBatch(records, { baseOffset: 5, logAppendTimeMs: 9 });
    damaged.write('x', damaged.indexOf('one'));
    const path = put(`torn/${LOG}`, buildBatch(records), damaged, Buffer.alloc(30, 1));
    const { stdout, stderr, exitCode } = await dump(path, '--deep-iteration');
    expect(stdout).toMatch(/^baseOffset: 5 .* LogAppendTime: 9 .* isvalid: false$/m);
    expect(stdout).toMatch(/^Found 30 invalid bytes at the end of 00000000000000000000\.log\n$/m);
    expect(stderr).toBe(`Non-consecutive offsets in ${path}\n  1 is followed by 5\n`);
    expect(exitCode).toBe(0);
  });

  it("fails with Kafka's exception on an invalid batch size", async () => {
    const path = put(`zeros/${LOG}`, buildBatch(records), Buffer.alloc(40));
    const { stderr, exitCode } = await dump(path);
    const exception = 'org.apache.kafka.common.errors.CorruptRecordException';
    const words = `Found record size 0 smaller than minimum record overhead (14) in file ${path}.`;
    expect({ stderr, exitCode }).toEqual({
      stderr: `Exception in thread "main" ${exception}: ${words}\n`,
      exitCode: 1,
    });
  });

  it('reads the legacy message format', async () => {
    const message = Buffer.from('0000000000000000000000187fdc1dec01000000000000000005000000016b0000000176', 'hex');
    expect(await linesOf(put(`old/${LOG}`, message), '--print-data-log')).toEqual([
      'offset: 0 position: 0 CreateTime: 5 size: 36 magic: 1 compresscodec: none crc: 2145132012 isvalid: true',
      '| offset: 0 CreateTime: 5 keySize: 1 valueSize: 1 isValid: true crc: 2145132012 key: k payload: v',
    ]);
  });

  it('decodes control records', async () => {
    const marker = buildControlBatch([{ key: Buffer.from([0, 0, 0, 1]), value: Buffer.from([0, 0, 0, 0, 0, 8]) }], 5);
    const voters = [{ voterId: 1 }];
    const value = encodeMessage(leaderChangeMessage, 0, { version: 0, leaderId: 1, voters, grantingVoters: voters });
    const leader = buildControlBatch([{ key: Buffer.from([0, 0, 0, 2]), value }], 5, { baseOffset: 1 });
    const lines = await linesOf(put(`control/${LOG}`, marker, leader), '--deep-iteration');
    expect(lines[1]).toMatch(/headerKeys: \[\] endTxnMarker: COMMIT coordinatorEpoch: 8$/);
    expect(lines[3]).toMatch(
      / LeaderChange: {"version":0,"leaderId":1,"voters":\[{"voterId":1}\],"grantingVoters":\[{"voterId":1}\]}$/,
    );
  });
});

describe('decoders', () => {
  const frame = (type: number, body: Buffer) => Buffer.concat([Buffer.from([1, type, 0]), body]);
  const assignment = encodeMessage(consumerProtocolAssignment, 1, {
    assignedPartitions: [{ topic: 'a', partitions: [0] }],
  });
  const member = {
    ...{ memberId: 'm', clientId: 'c', clientHost: '/h', rebalanceTimeout: 1, sessionTimeout: 2 },
    subscription: text('?'),
    assignment: Buffer.concat([int16(1), assignment]),
  };
  const group = { protocolType: 'consumer', generation: 1, protocol: 'range', leader: 'm', currentStateTimestamp: 3 };
  const id = 'AAAAAAAAAAEAAAAAAAAAAg';
  const share = { groupId: 'g', topicId: id, partition: 0 };
  const shareState = { snapshotEpoch: 1, leaderEpoch: 2, startOffset: 3, stateBatches: [] };
  const transaction = {
    ...{ producerId: 1, producerEpoch: 2, transactionTimeoutMs: 3, transactionStatus: 4, transactionPartitions: [] },
    ...{ transactionLastUpdateTimestampMs: 5, transactionStartTimestampMs: 6 },
  };
  const topicIdPartition = { name: 'a', id, partition: 1 };
  const deletion = { topicIdPartition, brokerId: 1, eventTimestampMs: 2, remotePartitionDeleteState: 1 };

  it.each([
    [
      'offsets-decoder',
      Buffer.concat([int16(2), encodeMessage(groupMetadataKey, 0, { group: 'g' })]),
      Buffer.concat([int16(3), encodeMessage(groupMetadataValue, 3, { ...group, members: [member] })]),
      'key: {"type":"2","data":{"group":"g"}} payload: {"version":"3","data":{"protocolType":"consumer","generation":1,"protocol":"range","leader":"m","currentStateTimestamp":3,"members":[{"memberId":"m","groupInstanceId":null,"clientId":"c","clientHost":"/h","rebalanceTimeout":1,"sessionTimeout":2,"subscription":"Pw==","assignment":{"assignedPartitions":[{"topic":"a","partitions":[0]}],"userData":null}}]}}',
    ],
    [
      'offsets-decoder',
      Buffer.concat([int16(1), encodeMessage(offsetCommitKey, 0, { group: 'g', topic: 'a', partition: 0 })]),
      null,
      'key: {"type":"1","data":{"group":"g","topic":"a","partition":0}} payload: <DELETE>',
    ],
    ['offsets-decoder', int16(99), text('v'), 'key: Unknown record type 99 at offset 0, skipping.'],
    [
      'transaction-log-decoder',
      Buffer.concat([int16(0), encodeMessage(transactionLogKey, 0, { transactionalId: 't' })]),
      Buffer.concat([int16(0), encodeMessage(transactionLogValue, 0, transaction)]),
      'key: {"type":"0","data":{"transactionalId":"t"}} payload: {"version":"0","data":{"producerId":1,"producerEpoch":2,"transactionTimeoutMs":3,"transactionStatus":"CompleteCommit","transactionPartitions":[],"transactionLastUpdateTimestampMs":5,"transactionStartTimestampMs":6}}',
    ],
    [
      'share-group-state-decoder',
      Buffer.concat([int16(1), encodeMessage(shareUpdateKey, 0, share)]),
      Buffer.concat([int16(0), encodeMessage(shareUpdateValue, 0, shareState)]),
      `key: {"type":"1","data":{"groupId":"g","topicId":"${id}","partition":0}} payload: {"version":"0","data":{"snapshotEpoch":1,"leaderEpoch":2,"startOffset":3,"stateBatches":[]}}`,
    ],
    [
      'cluster-metadata-decoder',
      null,
      frame(12, encodeMessage(featureLevelRecord, 0, { name: 'group.version', featureLevel: 1 })),
      'payload: {"type":"FEATURE_LEVEL_RECORD","version":0,"data":{"name":"group.version","featureLevel":1}}',
    ],
    [
      'cluster-metadata-decoder',
      null,
      text('v'),
      'payload: Error at 0, skipping. Could not deserialize metadata record due to unknown frame version 118(only frame version 1 is supported)',
    ],
    [
      'remote-log-metadata-decoder',
      null,
      frame(2, encodeMessage(remotePartitionDeleteMetadataRecord, 0, deletion)),
      `payload: RemotePartitionDeleteMetadata{topicPartition=${id}:a-1, state=DELETE_PARTITION_STARTED, eventTimestampMs=2, brokerId=1}`,
    ],
  ])('--%s decodes its records', async (option, key, value, expected) => {
    const path = put(`decoder/${LOG}`, buildBatch([{ key, value, timestamp: 1 }]));
    const [, line] = await linesOf(path, `--${option}`, '--skip-record-metadata');
    expect(line).toBe(`| ${expected}`);
  });

  it.each([
    ['LongDecoder', Buffer.from('ffffffffffffff00', 'hex'), '-256'],
    ['IntegerDecoder', Buffer.from('00000101', 'hex'), '257'],
    ['DefaultDecoder', Buffer.from('00ff', 'hex'), '[0, -1]'],
  ])('the class %s decodes values', async (name, value, expected) => {
    const path = put(`class/${LOG}`, buildBatch([{ value, timestamp: 1 }]));
    const words = ['--value-decoder-class', `org.apache.kafka.tools.api.${name}`, '--skip-record-metadata'];
    expect((await linesOf(path, ...words))[1]).toBe(`| payload: ${expected}`);
  });
});

describe('indexes', () => {
  const batches = [0, 2, 4].map((baseOffset) =>
    buildBatch(
      [0, 1].map((i) => ({ value: text('v'), timestamp: 100 + baseOffset + i })),
      { baseOffset },
    ),
  );
  const size = batches[0]?.length as number;

  function entries(bytesEach: 8 | 12, ...rows: readonly (readonly [number, number])[]): Buffer {
    const bytes = Buffer.alloc(rows.length * bytesEach);
    for (const [i, [first, second]] of rows.entries()) {
      if (bytesEach === 12) bytes.writeBigInt64BE(BigInt(first), i * 12);
      else setInt32At(bytes, i * 8, first);
      setInt32At(bytes, i * bytesEach + bytesEach - 4, second);
    }
    return bytes;
  }

  function segment(name: string, offsets: Buffer, times: Buffer): (suffix: string) => string {
    put(`${name}/${LOG}`, ...batches);
    put(`${name}/00000000000000000000.index`, offsets);
    put(`${name}/00000000000000000000.timeindex`, times);
    return (suffix) => join(home, name, `00000000000000000000.${suffix}`);
  }

  it('prints a valid index up to its zero padding', async () => {
    const path = segment('fits', entries(8, [3, size], [0, 0]), entries(12, [103, 3], [105, 5], [0, 0]));
    expect((await dump(path('index'))).stdout).toBe(`Dumping ${path('index')}\noffset: 3 position: ${size}\n`);
    const { stdout, stderr } = await dump(path('timeindex'));
    expect(stdout).toBe(`Dumping ${path('timeindex')}\ntimestamp: 103 offset: 3\ntimestamp: 105 offset: 5\n`);
    expect(stderr).toBe('');
    const sane = await dump(path('index'), '--index-sanity-check');
    expect(sane.stdout).toBe(`Dumping ${path('index')}\n${path('index')} passed sanity check.\n`);
  });

  it('reports mismatches with the segment after all files', async () => {
    const path = segment('wrong', entries(8, [2, size], [5, 0]), entries(12, [103, 3], [102, 5], [107, 4]));
    const { stdout, stderr, exitCode } = await dump(`${path('index')},${path('timeindex')}`, '--verify-index-only');
    expect(stdout).toBe(`Dumping ${path('index')}\nDumping ${path('timeindex')}\n`);
    expect(stderr.split('\n')).toEqual([
      `Mismatches in :${path('index')}`,
      '  Index offset: 5, log offset: 1',
      '  Index offset: 2, log offset: 3',
      `Found timestamp mismatch in :${path('timeindex')}`,
      '  Index timestamp: 102, log timestamp: 105',
      `Found out of order timestamp in :${path('timeindex')}`,
      '  Index timestamp: 102, Previously indexed timestamp: 103',
      `The following indexed offsets are not found in :${path('timeindex')}`,
      'Indexed offset: 4, found log offset: 5',
      '',
    ]);
    expect(exitCode).toBe(0);
  });

  it('fails the sanity check for an index that a broker would rebuild', async () => {
    const path = segment('odd', Buffer.alloc(9), entries(12, [103, 3], [0, 0]));
    const why = (suffix: string) => dump(path(suffix), '--index-sanity-check').then(({ stderr }) => stderr);
    expect(await why('index')).toContain('is corrupt, found 9 bytes which is neither positive nor a multiple of 8');
    expect(await why('timeindex')).toContain('the last timestamp is 0 which is less than the first timestamp 103');
  });
});

describe('producer snapshots', () => {
  const producer = { producerId: 1, epoch: 2, coordinatorEpoch: 3, timestamp: 9, currentTxnFirstOffset: -1 };
  const batch = { lastSequence: 6, lastOffset: 7, offsetDelta: 4 };
  const open = {
    ...producer,
    producerId: 8,
    lastSequence: -1,
    lastOffset: -1,
    offsetDelta: 0,
    currentTxnFirstOffset: 5,
  };
  const body = encodeMessage(producerSnapshot, 1, { crc: 0, producerEntries: [{ ...producer, ...batch }, open] });
  const bytes = Buffer.concat([int16(1), body]);
  bytes.writeUInt32BE(crc32c(bytes, 6), 2);

  it('prints a line for each producer', async () => {
    const path = put('producers/00000000000000000008.snapshot', bytes);
    expect((await dump(path)).stdout.split('\n').slice(1)).toEqual([
      'producerId: 1 producerEpoch: 2 coordinatorEpoch: 3 currentTxnFirstOffset: OptionalLong.empty lastTimestamp: 9 firstSequence: 2 lastSequence: 6 lastOffset: 7 offsetDelta: 4 timestamp: 9',
      'producerId: 8 producerEpoch: 2 coordinatorEpoch: 3 currentTxnFirstOffset: OptionalLong[5] lastTimestamp: 9',
      '',
    ]);
  });

  it('reports a corrupt snapshot and continues with the next file', async () => {
    const path = put('producers/00000000000000000009.snapshot', bytes.subarray(0, -1), Buffer.from([7]));
    const aborted = { producerId: 1, firstOffset: 2, lastOffset: 3, lastStableOffset: 4 };
    const next = put('producers/00000000000000000000.txnindex', int16(0), encodeMessage(abortedTxn, 0, aborted));
    const { stdout, stderr } = await dump(`${path},${next}`);
    expect(stderr).toMatch(/^Snapshot is corrupt \(CRC is no longer valid\)\. Stored crc: \d+\. Computed crc: \d+\n$/);
    expect(stdout).toMatch(/\nversion: 0 producerId: 1 firstOffset: 2 lastOffset: 3 lastStableOffset: 4\n$/);
  });
});
