/**
 * Sends records at full speed or at a given rate. With a rate the load is an open loop: each record has a time at which
 * it is due, and its latency counts from then, also when the brokers or this process were too slow to take it in time.
 */
import type { Waiter } from '../../client/producer/accumulator.ts';
import type { BulkWriter } from '../../client/producer/producer.ts';
import type { StopRequest } from '../../console/perf/stop-request.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { NextBytes } from './payloads.ts';

/** At full speed so many records share one look at the clock. */
const RECORDS_PER_LOOK = 32;
/** Requests and answers need the event loop, which the sending leaves free this often. */
const TURN_MS = 2;
const LONGEST_WAIT_MS = 1_000;

export interface Load {
  readonly records: number;
  /** Records a second; undefined for full speed. */
  readonly rate: number | undefined;
  readonly key: NextBytes;
  readonly value: NextBytes;
}

export interface SentRecord {
  readonly index: number;
  readonly bytes: number;
  readonly dueMs: number;
}

/** Groups the records by time. */
export interface LoadTransactions {
  readonly lengthMs: number;
  begin(): void;
  commit(): Promise<void>;
}

/** Makes the waiter of a record. Records with the same values may share one. */
export type WaiterOf = (record: SentRecord) => Waiter;

/** Resolves when all records were given to the producer, or when the command is asked to stop. */
export async function sendLoad(
  { clock, timers }: Pick<Runtime, 'clock' | 'timers'>,
  bulk: BulkWriter,
  load: Load,
  parts: {
    readonly waiterOf: WaiterOf;
    readonly stop: StopRequest;
    readonly transactions?: LoadTransactions | undefined;
  },
): Promise<void> {
  const { waiterOf, stop, transactions } = parts;
  let transactionMs: number | undefined;
  const startMs = clock.monotonicMs();
  const { records, rate, key, value } = load;
  const dueAt = (index: number): number => startMs + (index * 1000) / (rate as number);
  let turnMs = startMs;
  for (let index = 0; index < records && !stop.isMade; ) {
    const nowMs = clock.monotonicMs();
    if (rate !== undefined && !(dueAt(index) <= nowMs)) {
      // With a rate of 0 no record is ever due.
      await stop.pause(Math.min(LONGEST_WAIT_MS, dueAt(index) - nowMs || LONGEST_WAIT_MS));
      turnMs = clock.monotonicMs();
      continue;
    }
    if (transactions !== undefined && transactionMs === undefined) {
      transactions.begin();
      transactionMs = nowMs;
    }
    bulk.tick();
    for (let i = 0; i < RECORDS_PER_LOOK && index < records; i++, index++) {
      const dueMs = rate === undefined ? nowMs : dueAt(index);
      if (dueMs > nowMs) break;
      const keyBytes = key(index);
      const bytes = value(index);
      const size = bytes === null ? 0 : bytes.end - bytes.start;
      const waiter = waiterOf({ index, bytes: size, dueMs });
      while (!bulk.record(keyBytes, bytes, [], waiter)) {
        // Brokers that do not answer make no room until the delivery timeout.
        await stop.until(bulk.room());
        if (stop.isMade) return;
      }
    }
    const isLast = index === records;
    if (transactionMs !== undefined && (isLast || nowMs - transactionMs >= (transactions?.lengthMs ?? 0))) {
      if (transactions !== undefined) await stop.until(transactions.commit());
      transactionMs = undefined;
    }
    if (nowMs - turnMs < TURN_MS) continue;
    await new Promise<void>((resolve) => timers.soon(resolve));
    turnMs = clock.monotonicMs();
  }
}
