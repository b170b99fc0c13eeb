/** Follows each input record of a chaos run through all topics. A record is recognized by the ids that it contains. */
import { getOrCreate } from '../../../base/maps.ts';
import { crc32c } from '../../../protocol/batch/crc32c.ts';
import type { ChaosFault, ChaosOptions } from '../api/chaos-types.ts';
import { Commits, type Position } from './commits.ts';
import { KeyOrder } from './key-order.ts';
import type { TailedRecord } from './log-tail.ts';

const NUMBER_DIGITS = 8;
export const KEYS: number = 16;
/** Frameworks read their dead letters to log them, which does not make that topic a retry topic. */
const DEAD_LETTER_NAME = /dlt|dlq|dead/i;

export interface Entry {
  readonly number: number;
  readonly id: string;
  readonly key: string;
  readonly sentAtMs: number;
  readonly isAborted: boolean;
  position?: Position;
  /** The checksums of its output records. */
  readonly outputs: number[];
  /** The same for its second delivery, which shows what a filtering application writes when nothing fails. */
  reference?: number[];
  /** Where else the application has written it. */
  readonly copies: Position[];
  lastOutputAtMs?: number;
  /** Whether it was committed in ordinary work, while its output still seemed to be on its way. */
  isCommittedEarly?: boolean;
  /** The last fault before it was committed without output, or null if there was none. */
  skippedAfter?: ChaosFault | null;
}

/** `skipped` is committed without its output. It is lost unless the application still has it in memory. */
export type Fate = 'written' | 'unprocessed' | 'retrying' | 'deadLettered' | 'skipped';

/** The first and last record of an input partition, and the highest number that the output has of it. */
export interface Progress {
  readonly first: Entry;
  last: Entry;
  end: Position;
  written: number;
  firstWritten?: Entry;
}

const distinct = (checksums: readonly number[]): number =>
  checksums.length < 2 ? checksums.length : new Set(checksums).size;

export class Ledger {
  readonly entries: Entry[] = [];
  readonly commits: Commits = new Commits();
  readonly order: KeyOrder<Entry> = new KeyOrder();
  readonly partitions: Map<number, Progress> = new Map();
  readonly outputPartitions: Set<number> = new Set();
  /** The topics that the application fetches. */
  readonly readTopics: Set<string> = new Set();
  /** For each topic other than the output, the records that the application has written to it. */
  readonly copied: Map<string, Set<Entry>> = new Map();
  received = 0;
  unrecognized = 0;
  /** The number of input records that have an output. A second delivery counts again. */
  delivered = 0;
  /** Whether an output has another key than its input. */
  isRekeyed = false;
  isCalibrated = false;
  /** The range of the number of outputs for one input. */
  fanOut: { readonly min: number; readonly max: number } = { min: 1, max: 1 };
  readonly #options: ChaosOptions;
  readonly #prefix: string;
  readonly #pattern: RegExp;
  readonly #open = new Set<Entry>();
  /** The topics that get most records in addition to the output, so that a copy there does not replace the output. */
  #auditTopics: readonly string[] = [];

  /** `run` tells this run's ids from those of an earlier one. An application may change the case of an id. */
  constructor(run: number, options: ChaosOptions) {
    this.#options = options;
    this.#prefix = `kts${run}x`;
    this.#pattern = new RegExp(`${this.#prefix}(\\d{${NUMBER_DIGITS}})`, 'gi');
  }

  /** The output then says nothing about which records were processed. */
  get hasNoIds(): boolean {
    return this.received > 0 && this.received === this.unrecognized;
  }

  add(sentAtMs: number, isAborted: boolean): Entry {
    const number = this.entries.length;
    const id = `${this.#prefix}${String(number).padStart(NUMBER_DIGITS, '0')}`;
    const entry: Entry = { number, id, key: `key-${number % KEYS}`, sentAtMs, isAborted, outputs: [], copies: [] };
    this.entries.push(entry);
    if (!isAborted) this.#open.add(entry);
    return entry;
  }

  /** Takes a committed record of any topic. */
  observe(record: TailedRecord, atMs: number): void {
    const { topic, partition, offset, key, value, headers } = record;
    const text = [value, key, ...headers.map((header) => header.value)]
      .map((part) => part?.toString('latin1'))
      .join(' ');
    const numbers = new Set(Array.from(text.matchAll(this.#pattern), ([, digits]) => Number(digits)));
    const entries = [...numbers].sort((a, b) => a - b).flatMap((number) => this.entries[number] ?? []);
    if (topic !== this.#options.output) {
      for (const entry of entries) this.#place(entry, { topic, partition, offset });
      return;
    }
    this.received++;
    this.outputPartitions.add(partition);
    if (entries.length === 0) this.unrecognized++;
    const checksum = crc32c(Buffer.from(text, 'latin1'));
    for (const entry of entries) {
      const isFirst = (entry.reference ?? entry.outputs).push(checksum) === 1;
      if (isFirst) this.delivered++;
      if (entry.isAborted || entry.reference !== undefined) continue;
      // A record with several ids may only refer to an earlier input.
      if (isFirst || entries.length === 1) entry.lastOutputAtMs = atMs;
      this.isRekeyed ||= key !== null && key.toString() !== entry.key;
      this.order.add(entry, record, isFirst && !entry.copies.some(this.#isDeadLetter));
      this.#advance(entry);
    }
  }

  /** Learns what the application writes for one input, from the records that it has processed without a fault. */
  calibrate(): void {
    this.isCalibrated = true;
    const written = this.entries.filter(({ outputs }) => outputs.length > 0);
    const counts = new Set(written.map(({ outputs }) => distinct(outputs)));
    if (counts.size > 0)
      this.fanOut = { min: this.#options.filters ? 1 : Math.min(...counts), max: Math.max(...counts) };
    this.#auditTopics = [...this.copied].flatMap(([topic, copies]) =>
      written.filter((entry) => copies.has(entry)).length > written.length / 2 ? [topic] : [],
    );
  }

  fateOf(entry: Entry): Fate {
    const { outputs, reference, copies, position } = entry;
    if (distinct(outputs) >= (reference === undefined ? this.fanOut.min : distinct(reference))) return 'written';
    if (copies.some(this.#isDeadLetter)) return 'deadLettered';
    if (copies.some((copy) => this.readTopics.has(copy.topic) && !this.commits.hasPassed(copy))) return 'retrying';
    return this.commits.hasPassed(position) ? 'skipped' : 'unprocessed';
  }

  withFate(fate: Exclude<Fate, 'written'>): Entry[] {
    return [...this.#open].filter((entry) => this.fateOf(entry) === fate);
  }

  /** From now on, the record's outputs are its reference. */
  expectAgain(entry: Entry): void {
    entry.reference = [];
    this.#open.add(entry);
  }

  /** Outputs that differ, for example by a timestamp, are duplicates if there are too many. */
  isDuplicated({ outputs, reference, isAborted }: Entry): boolean {
    const most = this.#options.filters || !this.isCalibrated ? reference?.length || outputs.length : this.fanOut.max;
    return !isAborted && outputs.length > Math.min(most, distinct(outputs));
  }

  /** Whether the output has a later record of the same input partition. */
  isOvertaken({ number, position }: Entry): boolean {
    return number < (this.partitions.get(position?.partition ?? -1)?.written ?? -1);
  }

  readonly #isDeadLetter = ({ topic }: Position): boolean =>
    topic !== this.#options.input &&
    !this.#auditTopics.includes(topic) &&
    (!this.readTopics.has(topic) || DEAD_LETTER_NAME.test(topic));

  #place(entry: Entry, position: Position): void {
    if (position.topic === this.#options.input && (entry.position === undefined || entry.reference !== undefined)) {
      entry.position ??= position;
      const progress = getOrCreate(this.partitions, position.partition, () => ({
        first: entry,
        last: entry,
        end: position,
        written: -1,
      }));
      progress.last = entry;
      progress.end = position;
      if (entry.reference === undefined && entry.outputs.length > 0) this.#advance(entry);
    } else if (entry.reference === undefined) {
      entry.copies.push(position);
      getOrCreate(this.copied, position.topic, () => new Set()).add(entry);
    }
  }

  #advance(entry: Entry): void {
    if (distinct(entry.outputs) >= this.fanOut.min) this.#open.delete(entry);
    const progress = this.partitions.get(entry.position?.partition ?? -1);
    if (progress === undefined) return;
    progress.firstWritten ??= entry;
    progress.written = Math.max(progress.written, entry.number);
  }
}
