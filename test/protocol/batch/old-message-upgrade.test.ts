import { crc32 } from 'node:zlib';
import { expect, it } from 'vitest';
import { RecordBatch } from '../../../src/protocol/batch/batch.ts';
import { upgradeOldMessages } from '../../../src/protocol/batch/old-message-upgrade.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { codecName } from '../../../src/protocol/compression/compression.ts';
import { batch } from '../../storage/support.ts';
import { OLD_MESSAGES, type OldMessageCase } from '../old-messages.ts';

/** Returns the records in the fixtures' format. Format v2 always has a timestamp type. */
function recordsOf(batches: readonly RecordBatch[]): unknown[] {
  return batches.flatMap(({ bytes, start, isLogAppendTime }) =>
    readRecords(bytes, start).map(({ offset, timestamp, key, value }) => {
      const type = isLogAppendTime ? 'LogAppendTime' : timestamp < 0 ? 'NoTimestampType' : 'CreateTime';
      return [offset, timestamp, type, key?.toString() ?? null, value?.toString() ?? null];
    }),
  );
}

const caseOf = (name: string) => OLD_MESSAGES.find((one) => one.name === name) as OldMessageCase;

it.each(OLD_MESSAGES)('$name: yields the records that Kafka reads, and keeps the codec', ({ name, bytes, records }) => {
  const batches = RecordBatch.all(upgradeOldMessages(bytes, 3));
  expect(recordsOf(batches)).toEqual(records);
  for (const one of batches) {
    expect([one.isIntact(), one.partitionLeaderEpoch, one.producerId]).toEqual([true, 3, -1]);
    expect(codecName(one.codec)).toBe(name.split('-')[1]);
  }
});

it('converts all messages together and leaves a v2 batch between them unchanged', () => {
  const records = OLD_MESSAGES.flatMap((one) => one.records);
  const next = (records.at(-1)?.[0] ?? 0) + 1;
  const today = batch({ baseOffset: next, partitionLeaderEpoch: 7 });
  const old = caseOf('1-none-CreateTime').bytes;
  const upgraded = upgradeOldMessages(Buffer.concat([...OLD_MESSAGES.map(({ bytes }) => bytes), today, old]), 0);
  const batches = RecordBatch.all(upgraded);
  expect(batches.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0)).toBe(upgraded.length);
  expect(recordsOf(batches).slice(0, records.length)).toEqual(records);
  expect(upgraded.includes(today)).toBe(true);
  // A decreasing epoch would be mistaken for a truncation.
  expect(batches.map((one) => one.partitionLeaderEpoch).at(-1)).toBe(7);
});

it('groups small messages into batches of the default producer size', () => {
  const { bytes } = caseOf('1-none-CreateTime');
  const numbered = Array.from({ length: 400 }, (_, i) => {
    const copy = Buffer.from(bytes);
    for (let at = 0; at < copy.length; at += 12 + copy.readInt32BE(at + 8)) {
      copy.writeBigInt64BE(copy.readBigInt64BE(at) + BigInt(i * 6), at);
    }
    return copy;
  });
  const batches = RecordBatch.all(upgradeOldMessages(Buffer.concat(numbered), 0));
  expect(batches.reduce((sum, { recordCount }) => sum + recordCount, 0)).toBe(1600);
  expect(batches.length).toBeLessThan(8);
  for (const { sizeInBytes } of batches) expect(sizeInBytes).toBeLessThan(17_000);
});

it.each(['1-none-CreateTime', '1-gzip-CreateTime', '0-lz4-CreateTime'])(
  '%s: a corrupt message becomes a corrupt batch with the same offset and bytes',
  (name) => {
    const { bytes } = caseOf(name);
    const size = 12 + bytes.readInt32BE(8);
    const corruptMessages = Buffer.from(bytes);
    corruptMessages[size - 1] = (corruptMessages[size - 1] as number) ^ 1;
    const [first, ...rest] = RecordBatch.all(upgradeOldMessages(corruptMessages, 0));
    expect([first?.baseOffset, first?.lastOffsetDelta, first?.isIntact()]).toEqual([
      Number(bytes.readBigInt64BE(0)),
      0,
      false,
    ]);
    expect(Buffer.from(first?.bytes ?? []).includes(corruptMessages.subarray(0, size))).toBe(true);
    for (const one of rest) expect(one.isIntact()).toBe(true);
  },
);

it('handles timestamps in mixed units', () => {
  const bytes = Buffer.from(caseOf('1-none-CreateTime').bytes);
  const times = [-1n, 1_700_000_000_000_000_000n, 1_700_000_000_000n];
  let at = 0;
  for (const time of times) {
    const end = at + 12 + bytes.readInt32BE(at + 8);
    bytes.writeBigInt64BE(time, at + 18);
    bytes.writeUInt32BE(crc32(bytes.subarray(at + 16, end)), at + 12);
    at = end;
  }
  const batches = RecordBatch.all(upgradeOldMessages(bytes.subarray(0, at), 0));
  const records = batches.flatMap(({ bytes, start }) => readRecords(bytes, start));
  expect(records.map(({ timestamp }) => BigInt(timestamp))).toEqual(times);
});

it('leaves a truncated tail unchanged, at every length', () => {
  const { bytes, records } = caseOf('1-none-CreateTime');
  const first = 12 + bytes.readInt32BE(8);
  for (let end = first; end < first + 12 + bytes.readInt32BE(first + 8); end++) {
    const upgraded = upgradeOldMessages(bytes.subarray(0, end), 0);
    const [only] = RecordBatch.all(upgraded);
    expect(recordsOf(only === undefined ? [] : [only])).toEqual(records.slice(0, 1));
    expect(upgraded.subarray(only?.end)).toEqual(bytes.subarray(first, end));
  }
});
