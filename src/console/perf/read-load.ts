/** Reads records as a member of a group and counts them, without making objects of them. */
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
  /** The longest wait for the next record. */
  readonly timeoutMs: number;
  /** The longest wait for the group's first assignment, if it is longer than that. */
  readonly joinMs?: number;
  readonly reportMs: number;
  /** Gets what was read since the last call, and in all. */
  readonly report: (span: ReadSpan, total: Pick<ReadSpan, 'bytes' | 'records'>) => void;
}

/** The time without partitions, in a whole and since the last report. */
class Rebalances {
  readonly #now: () => number;
  #sinceMs: number | undefined;
  /** Counts once partitions are assigned, as in Kafka's tool. */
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

/** Resolves when enough records were read, when none came for too long, or when the command is asked to stop. */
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
  while (records < plan.records && !stop.isMade) {
    const piece = await consumer.nextBatches(WAIT_MS);
    const nowMs = clock.nowMs();
    if (piece !== undefined) {
      visitRecords(piece, consumer.settings.checkCrcs, ({ keyLength, valueLength }) => {
        records++;
        bytes += Math.max(0, keyLength) + Math.max(0, valueLength);
      });
      consumer.markConsumed(piece, piece.nextOffset);
      consumer.recycle(piece);
      lastMs = nowMs;
      // As in Kafka's tool, silence is part of the next report, and makes none.
      report();
    } else if (nowMs - lastMs > waitMs) break;
  }
  // The silence after the last record is no part of the measurement.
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

/** The number of --num-records, or of its old name; in default mode without limit when none is given. */
export function wantedRecords(context: CommandContext, options: ParsedOptions): number {
  const isStrict = context.mode === 'strict';
  const hasOld = options.has('messages');
  if (hasOld === options.has('num-records') && (isStrict || hasOld)) {
    throw usageError(
      hasOld ? '--messages is the old name of --num-records' : 'how many records?',
      'give --num-records',
      'Exactly one of the following arguments is required: [messages], [num-records]',
    );
  }
  if (hasOld && isStrict) context.output.out('Warning: --messages is deprecated. Use --num-records instead.\n');
  return options.integer('num-records') ?? options.integer('messages') ?? Number.POSITIVE_INFINITY;
}
