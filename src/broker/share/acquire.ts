/**
 * Decides which fetched records a member acquires (Kafka's SharePartition.acquire): first records available for
 * redelivery, then new ones. A frequently redelivered record is sent with fewer and fewer others, and alone on its last
 * attempt, so that one unprocessable record does not get its neighbours archived.
 */
import type { FetchedBatch } from './fetched-batches.ts';
import type { InFlight } from './in-flight.ts';
import { type AcquiredRange, type OffsetRange, outside, overlap, sizeOf } from './offset-range.ts';
import { RecordState } from './record-state.ts';
import type { FirstDelivery, Lock, Span } from './span-list.ts';

export interface AcquireOptions {
  readonly lock: Lock;
  readonly maxRecords: number;
  /** `record_limit` mode: never exceed `maxRecords`. Otherwise whole batches are acquired, which may exceed it. */
  readonly isStrict: boolean;
  /** New records are acquired in ranges of about this size, which clients acknowledge together. */
  readonly batchSize: number;
  readonly deliveryLimit: number;
  readonly maxRecordLocks: number;
}

const MIN_THROTTLED_COUNT = 2;

export function acquire(inFlight: InFlight, batches: readonly FetchedBatch[], params: AcquireOptions): AcquiredRange[] {
  const [first] = batches;
  if (first === undefined || params.maxRecords <= 0) return [];
  const { fetchOffset } = inFlight;
  const missing = { firstOffset: fetchOffset, lastOffset: first.firstOffset - 1 };
  if (sizeOf(missing) > 0) inFlight.archive(missing, RecordState.AVAILABLE);
  const range = { firstOffset: fetchOffset, lastOffset: (batches.at(-1) as FetchedBatch).lastOffset };
  const again = new Redelivery(params);
  const acquired = inFlight.acquire(range, params.lock, (run) => again.take(run));
  const left = Math.min(again.left, params.maxRecordLocks - inFlight.size);
  if (left <= 0) return acquired;
  const ranges = newRanges(inFlight, batches, { ...params, maxRecords: left });
  return [...acquired, ...inFlight.acquireNew(ranges, params.lock, params.isStrict ? left : undefined)];
}

/** Counts and limits the previously delivered records that a member acquires. */
class Redelivery {
  left: number;
  #last: FirstDelivery | null = null;
  readonly #params: AcquireOptions;

  constructor(params: AcquireOptions) {
    this.#params = params;
    this.left = params.maxRecords;
  }

  take(run: Readonly<Span>): number {
    const { maxRecords, deliveryLimit } = this.#params;
    const isWhole = !this.#params.isStrict && run.delivery.isKnown;
    // Records that were delivered together are redelivered together.
    if (this.left <= 0 && !(isWhole && run.delivery === this.#last)) return 0;
    this.#last = run.delivery;
    const count = isWhole ? sizeOf(run) : Math.min(sizeOf(run), this.left);
    const throttledAt = Math.max(MIN_THROTTLED_COUNT, Math.ceil(deliveryLimit / 2));
    if (run.deliveryCount < throttledAt) {
      this.left -= count;
      return count;
    }
    const isFirst = this.left === maxRecords;
    this.left = 0;
    this.#last = null;
    return isFirst ? Math.min(count, fewer(run, throttledAt, deliveryLimit)) : 0;
  }
}

function fewer({ deliveryCount, delivery }: Readonly<Span>, throttledAt: number, deliveryLimit: number): number {
  if (deliveryCount >= deliveryLimit - 1) return 1;
  return Math.max(1, delivery.size >> (deliveryCount - throttledAt + 1));
}

function newRanges(inFlight: InFlight, batches: readonly FetchedBatch[], params: AcquireOptions): OffsetRange[] {
  const fresh = batches.filter(({ lastOffset }) => lastOffset >= inFlight.nextOffset);
  const [first] = fresh;
  if (first === undefined) return [];
  const firstOffset = Math.max(first.firstOffset, inFlight.nextOffset);
  const lastWanted = firstOffset + params.maxRecords - 1;
  const last = fresh.find((batch) => batch.lastOffset >= lastWanted) ?? (fresh.at(-1) as FetchedBatch);
  // Whole batches become in flight, even if the member acquires only part of the last one.
  const lastOffset = last.firstOffset <= lastWanted ? last.lastOffset : lastWanted;
  return params.isStrict ? [{ firstOffset, lastOffset }] : split({ firstOffset, lastOffset }, fresh, params.batchSize);
}

/** Splits a range at batch boundaries into parts of at least `batchSize` offsets. */
function split({ firstOffset, lastOffset }: OffsetRange, batches: readonly FetchedBatch[], batchSize: number) {
  const ranges: OffsetRange[] = [];
  let from = firstOffset;
  for (const { firstOffset: next } of batches) {
    if (next > lastOffset) break;
    if (next - from < batchSize || next === from) continue;
    ranges.push({ firstOffset: from, lastOffset: next - 1 });
    from = next;
  }
  ranges.push({ firstOffset: from, lastOffset });
  return ranges;
}

/** Removes the records of aborted transactions from the acquired ranges. */
export function withoutAborted(
  inFlight: InFlight,
  acquired: readonly AcquiredRange[],
  aborted: readonly OffsetRange[],
): readonly AcquiredRange[] {
  let left = acquired;
  for (const batch of aborted) {
    for (const range of left) {
      const common = overlap(range, batch);
      if (common !== null) inFlight.archive(common, RecordState.ACQUIRED);
    }
    left = left.flatMap((range) => outside(range, batch));
  }
  return left;
}
