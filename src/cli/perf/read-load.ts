/** Reads records as a group member and counts them, without allocating an object per record. */
import type { Consumer } from '../../client/consumer/consumer.ts';
import { visitRecords } from '../../client/consumer/fetch/fetched-partition.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import type { ReadSpan } from './read-stats.ts';
import type { StopRequest } from './stop-request.ts';

const WAIT_MS = 100;

export interface ReadPlan {
  readonly topics: readonly string[] | RegExp;
  readonly records: number;
  /** How long to wait for the next record. */
  readonly timeoutMs: number;
  /** How long to wait for the group's first assignment, if that is longer than `timeoutMs`. */
  readonly joinMs?: number;
  readonly reportMs: number;
  /** Receives the amount read since the previous report, and in total. */
  readonly report: (span: ReadSpan, total: Pick<ReadSpan, 'bytes' | 'records'>) => void;
}

/** Measures the time spent without an assignment. */
class Rebalances {
  readonly #now: () => number;
  #sinceMs: number | undefined;
  /** As in Kafka's tool, a rebalance is counted only once partitions have been assigned. */
  sumMs = 0;

  constructor(now: () => number) {
    this.#now = now;
    this.#sinceMs = now();
  }

  begun(): void {
    this.#sinceMs ??= this.#now();
  }

  ended(): void {
    if (this.#sinceMs !== undefined) this.sumMs += this.#now() - this.#sinceMs;
    this.#sinceMs = undefined;
  }
}

/**
 * Resolves when enough records have been read, when none has arrived within the timeout, or when the command is
 * interrupted.
 */
export async function readLoad(consumer: Consumer, plan: ReadPlan, stop: StopRequest): Promise<ReadSpan> {
  const { clock } = consumer.cluster.runtime;
  const startMs = clock.nowMs();
  const rebalances = new Rebalances(() => clock.monotonicMs());
  let waitMs = Math.max(plan.timeoutMs, plan.joinMs ?? 0);
  const onAssigned = () => {
    rebalances.ended();
    if (plan.joinMs !== undefined) lastMs = clock.nowMs();
    waitMs = plan.timeoutMs;
  };
  consumer.subscribe(plan.topics, { onAssigned, onRevoked: () => rebalances.begun() });
  let bytes = 0;
  let records = 0;
  let lastMs = startMs;
  let reported: ReadSpan = { startMs, endMs: startMs, bytes: 0, records: 0, rebalanceMs: 0 };
  const report = (): void => {
    const nowMs = clock.nowMs();
    if (nowMs - reported.endMs < plan.reportMs) return;
    const total = { startMs, endMs: nowMs, bytes, records, rebalanceMs: rebalances.sumMs };
    plan.report(difference(total, reported), total);
    reported = total;
  };
  while (records < plan.records && !stop.isRequested) {
    const batches = await consumer.nextBatches(WAIT_MS);
    const nowMs = clock.nowMs();
    if (batches !== undefined) {
      visitRecords(batches, consumer.settings.checkCrcs, ({ keyLength, valueLength }) => {
        records++;
        bytes += Math.max(0, keyLength) + Math.max(0, valueLength);
      });
      consumer.markConsumed(batches, batches.nextOffset);
      consumer.recycle(batches);
      lastMs = nowMs;
      // As in Kafka's tool, idle time produces no report and is counted in the next one.
      report();
    } else if (nowMs - lastMs > waitMs) break;
  }
  // The idle time after the last record is not part of the measurement.
  const endMs = records === 0 ? clock.nowMs() : Math.max(lastMs, startMs + 1);
  return { startMs, endMs, bytes, records, rebalanceMs: Math.min(rebalances.sumMs, endMs - startMs) };
}

function difference(now: ReadSpan, before: ReadSpan): ReadSpan {
  return {
    startMs: before.endMs,
    endMs: now.endMs,
    bytes: now.bytes - before.bytes,
    records: now.records - before.records,
    rebalanceMs: now.rebalanceMs - before.rebalanceMs,
  };
}

/** Returns --num-records or its deprecated alias. In default mode there is no limit if neither is given. */
export function wantedRecords(context: CommandContext, options: ParsedOptions): number {
  const isStrict = context.mode === 'strict';
  const hasOld = options.has('messages');
  if (hasOld === options.has('num-records') && (isStrict || hasOld)) {
    throw usageError(
      hasOld ? '--messages cannot be combined with --num-records' : 'missing number of records',
      'use --num-records',
      'Exactly one of the following arguments is required: [messages], [num-records]',
    );
  }
  if (hasOld && isStrict) context.output.out('Warning: --messages is deprecated. Use --num-records instead.\n');
  return options.integer('num-records') ?? options.integer('messages') ?? Number.POSITIVE_INFINITY;
}
