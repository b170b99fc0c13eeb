/** Compares the output of a chaos run with its input. An output record is recognized by the ids that it contains. */
import type { ConsumerRecord } from '../../client/consumer/record.ts';
import type { ChaosFinding, ChaosRecord, ChaosReport } from '../api/chaos-types.ts';
import type { RecordPosition } from '../api/cluster-types.ts';

const MAX_EXAMPLES = 10;
const NUMBER_DIGITS = 8;

interface Entry {
  readonly id: string;
  readonly key: string;
  readonly sentAtMs: number;
  readonly isAborted: boolean;
  partition?: number;
  offset?: number;
  outputs: number;
  isReordered: boolean;
}

/** The highest numbers that an input partition has and that the output has of it, and the count of its outputs. */
interface Progress {
  written: number;
  copied: number;
  outputs: number;
}

export type Findings = Pick<
  ChaosReport,
  'sent' | 'received' | 'unrecognized' | 'lost' | 'unprocessed' | 'duplicated' | 'reordered' | 'aborted'
>;

export class Ledger {
  received = 0;
  /** The committed input records that the output does not have yet. */
  missing = 0;
  readonly #prefix: string;
  readonly #pattern: RegExp;
  readonly #entries: Entry[] = [];
  /** By output partition and input key, the highest number that has been seen. */
  readonly #latest = new Map<string, number>();
  readonly #progress = new Map<number, Progress>();
  #unrecognized = 0;

  /** `run` tells this run's ids from those of an earlier one. An application may change the case of an id. */
  constructor(run: number) {
    this.#prefix = `kts${run}x`;
    this.#pattern = new RegExp(`${this.#prefix}(\\d{${NUMBER_DIGITS}})`, 'gi');
  }

  get nextNumber(): number {
    return this.#entries.length;
  }

  /** Returns the new record's id, and a function that takes its position once it is written. */
  add(key: string, sentAtMs: number, isAborted: boolean): { id: string; written: (position: RecordPosition) => void } {
    const number = this.nextNumber;
    const id = `${this.#prefix}${String(number).padStart(NUMBER_DIGITS, '0')}`;
    const entry: Entry = { id, key, sentAtMs, isAborted, outputs: 0, isReordered: false };
    this.#entries.push(entry);
    if (!isAborted) this.missing++;
    const written = ({ partition, offset }: RecordPosition): void => {
      Object.assign(entry, { partition, offset });
      if (isAborted) return;
      const progress = this.#progress.get(partition) ?? { written: -1, copied: -1, outputs: 0 };
      this.#progress.set(partition, progress);
      progress.written = Math.max(progress.written, number);
      if (entry.outputs > 0) this.#countOutput(partition, number);
    };
    return { id, written };
  }

  /** Returns a function that lists the input partitions that have a backlog, and no output since this call. */
  watchPartitions(): () => number[] {
    const before = new Map(Array.from(this.#progress, ([partition, { outputs }]) => [partition, outputs]));
    return () => {
      // Output without ids says nothing about single partitions.
      if (this.received === this.#unrecognized) return [];
      const stalled = [...this.#progress].filter(
        ([partition, { written, copied, outputs }]) => written > copied && outputs === (before.get(partition) ?? 0),
      );
      return stalled.map(([partition]) => partition).sort((a, b) => a - b);
    };
  }

  #countOutput(partition: number, number: number): void {
    const progress = this.#progress.get(partition);
    if (progress === undefined) return;
    progress.copied = Math.max(progress.copied, number);
    progress.outputs++;
  }

  /** The records of each output partition must arrive in offset order. */
  addOutput({ partition, key, value, headers }: Pick<ConsumerRecord, 'partition' | 'key' | 'value' | 'headers'>): void {
    this.received++;
    const text = [value, key, ...headers.map((header) => header.value)]
      .map((part) => part?.toString('latin1'))
      .join(' ');
    const found = Array.from(text.matchAll(this.#pattern), ([, digits]) => Number(digits));
    const numbers = [...new Set(found)].filter((number) => number < this.nextNumber).sort((a, b) => a - b);
    if (numbers.length === 0) this.#unrecognized++;
    for (const number of numbers) {
      const entry = this.#entries[number] as Entry;
      if (entry.partition !== undefined) this.#countOutput(entry.partition, number);
      if (entry.outputs++ > 0 || entry.isAborted) continue;
      this.missing--;
      const lane = `${partition} ${entry.key}`;
      const latest = this.#latest.get(lane) ?? -1;
      entry.isReordered = number < latest;
      this.#latest.set(lane, Math.max(number, latest));
    }
  }

  /** `committedOffset` returns the offset below which the application has declared an input partition done. */
  findings(committedOffset: (partition: number) => number): Findings {
    const finding = (isAffected: (entry: Entry) => boolean): ChaosFinding => {
      const affected = this.#entries.filter(isAffected);
      return { count: affected.length, examples: affected.slice(0, MAX_EXAMPLES).map(toRecord) };
    };
    const isMissing = ({ isAborted, outputs }: Entry) => !isAborted && outputs === 0;
    const isCommitted = ({ partition = 0, offset = Number.POSITIVE_INFINITY }: Entry) =>
      offset < committedOffset(partition);
    return {
      sent: finding(({ isAborted }) => !isAborted).count,
      received: this.received,
      unrecognized: this.#unrecognized,
      lost: finding((entry) => isMissing(entry) && isCommitted(entry)),
      unprocessed: finding((entry) => isMissing(entry) && !isCommitted(entry)),
      duplicated: finding(({ isAborted, outputs }) => !isAborted && outputs > 1),
      reordered: finding(({ isReordered }) => isReordered),
      aborted: finding(({ isAborted, outputs }) => isAborted && outputs > 0),
    };
  }
}

function toRecord({ id, key, sentAtMs, partition = -1, offset = -1 }: Entry): ChaosRecord {
  return { id, key, sentAtMs, partition, offset };
}
