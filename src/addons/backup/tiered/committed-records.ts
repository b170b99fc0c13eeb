/**
 * Selects the committed records of a stored partition. A first pass learns the outcome of each transaction from its
 * marker, which has a checksum, unlike the transaction index. Later passes skip the transactions that did not commit.
 */
import { getOrCreate } from '../../../base/maps.ts';
import { counted } from '../../../base/plural.ts';
import {
  batchSizeAt,
  isControlAt,
  isTransactionalAt,
  maxTimestampAt,
  producerIdAt,
  recordCountAt,
} from '../../../protocol/batch/batch.ts';
import { readEndTxnMarker } from '../../../protocol/batch/control-batch.ts';
import type { Run } from '../run.ts';
import type { SegmentCursor } from './segment-cursor.ts';
import { SegmentMerge } from './segment-merge.ts';
import type { StoredLog } from './stored-log.ts';

export interface ScannedLog {
  readonly log: StoredLog;
  /** The first offsets of the transactions that were aborted, or whose outcome is unknown. */
  readonly skipped: Set<number>;
  readonly missing: string[];
  records: number;
  firstOffset: number | null;
  lastOffset: number | null;
  newestMs: number | null;
  maxBatchBytes: number;
}

export async function scanLog(log: StoredLog, run: Run): Promise<ScannedLog> {
  const scan: ScannedLog = {
    log,
    skipped: new Set(),
    missing: [],
    records: 0,
    firstOffset: null,
    lastOffset: null,
    newestMs: null,
    maxBatchBytes: 0,
  };
  const open = new Map<number, { readonly offset: number; records: number }>();
  const abandonOpen = (): void => {
    for (const [producerId, { offset, records }] of open) {
      scan.skipped.add(offset);
      scan.missing.push(
        `the transaction of producer ${producerId} from offset ${offset} (${counted(records, 'record')}) is left out, because the store does not show whether it was committed`,
      );
    }
    open.clear();
  };
  const merge = new SegmentMerge(log);
  for (let batch = await merge.next(); batch !== undefined; batch = await merge.next()) {
    run.throwIfStopped();
    const { bytes, at, offset } = batch;
    const producerId = producerIdAt(bytes, at);
    // A marker after a gap may end a later transaction of the same producer.
    if (merge.followsGap) abandonOpen();
    scan.firstOffset ??= offset;
    scan.lastOffset = batch.nextOffset - 1;
    if (isControlAt(bytes, at)) {
      const ended = open.get(producerId);
      open.delete(producerId);
      if (readEndTxnMarker(bytes, at)?.isCommit) scan.records += ended?.records ?? 0;
      else if (ended !== undefined) scan.skipped.add(ended.offset);
      continue;
    }
    const tally = isTransactionalAt(bytes, at) ? getOrCreate(open, producerId, () => ({ offset, records: 0 })) : scan;
    tally.records += recordCountAt(bytes, at);
    scan.maxBatchBytes = Math.max(scan.maxBatchBytes, batchSizeAt(bytes, at));
    if (maxTimestampAt(bytes, at) > (scan.newestMs ?? -1)) scan.newestMs = maxTimestampAt(bytes, at);
  }
  abandonOpen();
  return { ...scan, missing: [...merge.missing, ...scan.missing] };
}

/** Yields a cursor at each batch of committed records. */
export async function* readCommittedBatches({ log, skipped }: ScannedLog, run: Run): AsyncGenerator<SegmentCursor> {
  const skippedProducers = new Set<number>();
  const merge = new SegmentMerge(log);
  for (let batch = await merge.next(); batch !== undefined; batch = await merge.next()) {
    run.throwIfStopped();
    const { bytes, at, offset } = batch;
    const producerId = producerIdAt(bytes, at);
    if (merge.followsGap) skippedProducers.clear();
    if (skipped.has(offset)) skippedProducers.add(producerId);
    if (isControlAt(bytes, at)) skippedProducers.delete(producerId);
    else if (!isTransactionalAt(bytes, at) || !skippedProducers.has(producerId)) yield batch;
  }
}
