/**
 * Rebuilds transaction indexes from the records, for segments whose index is lost or was never written. A marker does
 * not record where its transaction began, so that is derived from the preceding batches.
 */
import { isTransactionalAt } from '../../protocol/batch/batch.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { TimeSlicer } from '../../runtime/scheduling/time-slicer.ts';
import type { LogContext } from '../log/log-context.ts';
import { walkProducers } from '../segment/batch-scan.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { syncDirectory } from '../sync-directory.ts';
import type { EndedTransaction } from './open-transactions.ts';
import { producersBefore } from './producer-loading.ts';
import type { ProducerState } from './producer-state.ts';

/** About a millisecond of work. */
const BATCHES_PER_STEP = 2000;
const SLICE_MS = 5;

export function indexAborted(
  context: LogContext,
  segments: readonly LogSegment[],
  wanted: ReadonlySet<LogSegment>,
): void {
  for (const _ of indexAbortedInSteps(context, segments, wanted));
}

/**
 * Indexes a log that was written without transaction indexes. The log must not be in use. Resolves once the indexes are
 * durable.
 */
export async function indexWholeLog(
  context: LogContext,
  log: { readonly path: string; readonly segments: readonly LogSegment[] },
): Promise<void> {
  const slicer = new TimeSlicer(context, SLICE_MS);
  for (const _ of indexAbortedInSteps(context, log.segments, new Set(log.segments))) {
    if (slicer.shouldYield) await slicer.next();
  }
  const written = log.segments.filter((segment) => segment.transactionIndex.entries > 0);
  if (written.length === 0) return;
  for (const segment of written) await segment.transactionIndex.sync();
  await syncDirectory(context.files, log.path);
}

/** Rebuilds the transaction indexes of the `wanted` segments incrementally. The log must not change between steps. */
export function* indexAbortedInSteps(
  context: LogContext,
  segments: readonly LogSegment[],
  wanted: ReadonlySet<LogSegment>,
): Generator<void> {
  const involved = segments.slice(
    segments.findIndex((segment) => wanted.has(segment)),
    segments.findLastIndex((segment) => wanted.has(segment)) + 1,
  );
  const [first] = involved;
  if (first === undefined) return;
  const producers = producersBefore(context, segments, first);
  for (const segment of involved) {
    const aborted: EndedTransaction[] = [];
    yield* collectAborted(segment, producers, aborted);
    if (!wanted.has(segment)) continue;
    segment.transactionIndex.truncateTo(0);
    for (const transaction of aborted) segment.transactionIndex.append(transaction);
    segment.transactionIndex.seal();
  }
}

function* collectAborted(segment: LogSegment, producers: ProducerState, aborted: EndedTransaction[]): Generator<void> {
  let position = 0;
  let left = 0;
  const visit = (bytes: Buffer, at: number): boolean => {
    if (isTransactionalAt(bytes, at)) {
      const ended = producers.apply(bytes, at);
      if (ended?.isAborted === true) aborted.push(ended);
    }
    return --left > 0;
  };
  try {
    do {
      yield;
      left = BATCHES_PER_STEP;
      position = walkProducers(segment.log.get(), position, segment.size, visit);
    } while (left === 0);
  } catch (error) {
    // Corrupt batches are reported when they are read, and nothing after them is readable either.
    if (!(error instanceof KafkaError)) throw error;
  }
  producers.transactions.replicated(Number.MAX_SAFE_INTEGER);
}
