/**
 * Replaces segments with the cleaned segment built from them, using Kafka's file names and rename order, so that
 * start-up after a crash at any point either completes or rolls back the swap (interrupted-swap.ts). Readers that hold
 * an old segment can keep reading it.
 */
import {
  CLEANED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import type { LogContext } from '../log/log-context.ts';
import { newSegment, type SegmentScope } from '../recovery/log-loader.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { discardSegmentLater, REPLACED_SUFFIXES } from '../segment/segment-removal.ts';
import type { CleanedSegment } from './cleaner-job.ts';

export interface SegmentSwap {
  /** The segments to replace, in order. The first has the same base offset as the cleaned segment. */
  readonly replaced: readonly LogSegment[];
  readonly cleaned: CleanedSegment;
}

export function swapSegments(context: LogContext, scope: SegmentScope, { replaced, cleaned }: SegmentSwap): LogSegment {
  const { files } = context;
  const first = replaced[0] as LogSegment;
  const { baseOffset, size, hasTransactionIndex } = cleaned;
  const suffixes = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX];
  if (hasTransactionIndex) suffixes.push(TXN_INDEX_SUFFIX);
  const paths = suffixes.map((suffix) => first.pathOf(suffix));
  for (const path of paths) files.renameSync(path + CLEANED_SUFFIX, path + SWAP_SUFFIX);
  for (const segment of replaced) {
    const left = segment === first ? REPLACED_SUFFIXES : undefined;
    discardSegmentLater(context, segment, scope.config.fileDeleteDelayMs, left);
  }
  // The log file is renamed first; see interrupted-swap.ts.
  for (const path of paths) files.renameSync(path + SWAP_SUFFIX, path);
  return newSegment(context, scope, { baseOffset, size, isNew: false, hasTransactionIndex });
}
