/** Builds the job that a cleaner thread needs to clean a log. */

import { DEFAULT_MAX_DECOMPRESSED_BYTES } from '../../protocol/batch/record.ts';
import type { Clock } from '../../runtime/runtime.ts';
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import type { CleanableRange } from './cleanable.ts';
import type { AbortedTransaction, CleanerJob, ProducerMark } from './cleaner-job.ts';
import type { CleanerSettings } from './cleaner-settings.ts';

const MAX_MAP_BYTES = 0x7fffffff;

export interface JobScope {
  readonly range: CleanableRange;
  readonly segments: readonly LogSegment[];
  readonly settings: CleanerSettings;
  readonly clock: Clock;
}

export function buildCleanerJob(log: UnifiedLog, { range, segments, settings, clock }: JobScope): CleanerJob {
  const { config } = log;
  const { firstUncleanableOffset } = range;
  // If a dirty range were taken as clean, its tombstones would be removed without the records that they delete.
  const firstDirtyOffset = Math.min(range.firstDirtyOffset, Math.max(log.tombstones.cleanEnd, log.logStartOffset));
  return {
    name: log.name,
    directory: log.path,
    sources: segments.map(({ baseOffset, size }) => ({ baseOffset, size })),
    firstDirtyOffset,
    firstUncleanableOffset,
    removalLimit: log.tombstones.limit,
    nowMs: expiryTimeMs(clock),
    // The expiry time may lag, and a horizon based on it would be over as soon as it has caught up.
    deleteHorizonMs: clock.nowMs() + config.deleteRetentionMs,
    segmentBytes: config.segmentBytes,
    segmentIndexBytes: config.segmentIndexBytes,
    indexIntervalBytes: config.indexIntervalBytes,
    maxDecompressedBytes: DEFAULT_MAX_DECOMPRESSED_BYTES,
    producers: producersBelow(log, firstUncleanableOffset),
    abortedTransactions: abortedTransactions(log),
    dedupeBytes: Math.min(Math.floor(settings.dedupeBufferBytes / settings.threads), MAX_MAP_BYTES),
    loadFactor: settings.loadFactor,
    ioBytes: Math.floor(settings.ioBufferBytes / settings.threads / 2),
  };
}

function abortedTransactions(log: UnifiedLog): AbortedTransaction[] {
  const found: AbortedTransaction[] = [];
  for (const { transactionIndex } of log.segments) {
    for (let i = 0; i < transactionIndex.entries; i++) found.push(transactionIndex.entry(i));
  }
  return found.sort((a, b) => a.firstOffset - b.firstOffset);
}

/** Returns the producers whose last batch is within the range to be cleaned. */
function producersBelow(log: UnifiedLog, offset: number): ProducerMark[] {
  const marks: ProducerMark[] = [];
  for (const { producerId, epoch, batches } of log.producers.entries()) {
    const lastOffset = batches.last?.lastOffset ?? -1;
    if (lastOffset < offset) marks.push({ producerId, epoch, lastOffset });
  }
  return marks;
}
