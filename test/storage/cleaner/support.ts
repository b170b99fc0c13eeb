/** Helpers that write keyed records and read a log back from the start. */
import type { RecordBatch } from '../../../src/protocol/batch/batch.ts';
import { type BatchOptions, buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { readEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { readAll } from '../support.ts';

export interface Keyed {
  readonly key: string | null;
  /** Null deletes the key. */
  readonly value: string | null;
  readonly timestamp?: number;
}

export function keyedBatch(records: readonly Keyed[], options: BatchOptions = {}): Buffer {
  return buildBatch(
    records.map(({ key, value, timestamp = 1_700_000_000_000 }) => ({
      key: key === null ? null : Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      timestamp,
    })),
    options,
  );
}

export interface Read extends Keyed {
  readonly offset: number;
}

export function recordsOf(log: UnifiedLog): Read[] {
  return readAll(log).flatMap((one) => (one.isControl ? [] : recordsIn(one)));
}

function recordsIn({ bytes, start }: RecordBatch): Read[] {
  return readRecords(bytes, start).map(({ offset, key, value, timestamp }) => ({
    offset,
    key: key?.toString() ?? null,
    value: value?.toString() ?? null,
    timestamp,
  }));
}

/** The last value of each key; deleted keys are left out. */
export function tableOf(records: readonly Keyed[]): Map<string | null, string> {
  const table = new Map<string | null, string>();
  for (const { key, value } of records) {
    if (value === null) table.delete(key);
    else table.set(key, value);
  }
  return table;
}

/** Returns what a `read_committed` consumer sees, by dropping the aborted transactions that the log reports. */
export function committedRecords(log: UnifiedLog): Read[] {
  const aborted = [...log.abortedTransactions(log.logStartOffset, log.logEndOffset)];
  aborted.sort((a, b) => a.firstOffset - b.firstOffset);
  const ongoing = new Set<number>();
  const found: Read[] = [];
  for (const one of readAll(log)) {
    while (aborted[0] !== undefined && aborted[0].firstOffset <= one.lastOffset) {
      ongoing.add((aborted.shift() as (typeof aborted)[0]).producerId);
    }
    if (one.isControl && one.recordCount > 0 && readEndTxnMarker(one.bytes, one.start)?.isCommit === false) {
      ongoing.delete(one.producerId);
    }
    if (one.isControl || (one.isTransactional && ongoing.has(one.producerId))) continue;
    found.push(...recordsIn(one));
  }
  return found.filter(({ offset }) => offset < log.lastStableOffset);
}
