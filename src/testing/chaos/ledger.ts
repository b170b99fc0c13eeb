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
    const id = `${this.#prefix}${String(this.nextNumber).padStart(NUMBER_DIGITS, '0')}`;
    const entry: Entry = { id, key, sentAtMs, isAborted, outputs: 0, isReordered: false };
    this.#entries.push(entry);
    if (!isAborted) this.missing++;
    return { id, written: ({ partition, offset }) => Object.assign(entry, { partition, offset }) };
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
