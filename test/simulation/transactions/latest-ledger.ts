/**
 * Checks that a full read of a compacted topic ends with the last value of each key. A write with an unknown outcome
 * may or may not be the last.
 */
import type { StoredRecord } from '../ledger.ts';

export interface Write {
  readonly partition: number;
  readonly key: string;
  /** Null deletes the key. */
  readonly value: string | null;
}

export interface KeyedStoredRecord extends Omit<StoredRecord, 'value'> {
  readonly key: string;
  readonly value: string | null;
}

/** The result of reading a partition from the start. */
export interface Reading {
  readonly partition: number;
  readonly records: readonly KeyedStoredRecord[];
  /** The offset at which the read ended. */
  readonly end: number;
}

interface Known extends Write {
  readonly offset: number;
}

export class LatestLedger {
  readonly #fail: (reason: string) => void;
  /** By partition and key: the last write that is known to be committed. */
  readonly #last = new Map<string, Known>();
  readonly #sent = new Map<string, Write>();
  /** By partition and key: writes that may be in the log, and are not known to be. */
  readonly #unclear = new Map<string, Set<Write>>();
  written = 0;
  /** Whether writes are still in progress. */
  isWritten = true;
  /** The number of records in the last complete read. */
  left = 0;

  constructor(fail: (reason: string) => void) {
    this.#fail = fail;
  }

  sending(write: Write): void {
    this.written++;
    if (write.value !== null) this.#sent.set(write.value, write);
    const name = nameOf(write);
    this.#unclear.set(name, (this.#unclear.get(name) ?? new Set()).add(write));
  }

  /** Records that a write will never be visible. */
  dropped(write: Write): void {
    this.#unclear.get(nameOf(write))?.delete(write);
  }

  /** Records that a write is in the log and visible. */
  acknowledged(write: Write, offset: number): void {
    if (offset < 0) return;
    const name = nameOf(write);
    if (offset > (this.#last.get(name)?.offset ?? -1)) this.#last.set(name, { ...write, offset });
    this.dropped(write);
  }

  /** Returns the values with which a read that starts now must end. */
  expected(): ReadonlyMap<string, Known> {
    return new Map(this.#last);
  }

  /** `expected` is from before the reading began. */
  check({ partition, records, end }: Reading, expected: ReadonlyMap<string, Known>): void {
    const last = new Map<string, KeyedStoredRecord>();
    let before = -1;
    for (const record of records) {
      const { offset, key, value } = record;
      if (offset <= before) this.#fail(`latest-${partition}: offset ${offset} follows ${before}`);
      before = offset;
      const sent = value === null ? undefined : this.#sent.get(value);
      if (value !== null && (sent?.key !== key || sent.partition !== partition)) {
        this.#fail(`latest-${partition}: nobody sent ${value} for ${key} there`);
      }
      last.set(key, record);
    }
    for (const [name, known] of expected) {
      if (known.partition === partition && known.offset < end) this.#checkKey(name, known, last.get(known.key));
    }
  }

  #checkKey(name: string, known: Known, found: KeyedStoredRecord | undefined): void {
    const { offset, value } = known;
    const unclear = [...(this.#unclear.get(name) ?? [])];
    // The cleaner keeps only the latest value, which may be beyond the end of this read.
    if (this.#last.get(name)?.offset !== offset || (this.isWritten && unclear.length > 0)) return;
    if (found === undefined) {
      if (value === null || unclear.some((write) => write.value === null)) return;
      this.#fail(`the last value of ${name} is lost: ${value} at ${offset}`);
    } else if (found.offset < offset) {
      const wanted = value === null ? 'its deletion' : value;
      this.#fail(`the last value of ${name} is ${found.value} at ${found.offset}, not ${wanted} at ${offset}`);
    } else if (found.offset === offset && found.value !== value) {
      this.#fail(`${name} was ${value} at ${offset}, and is ${found.value} there`);
    }
  }
}

function nameOf({ partition, key }: Write): string {
  return `${key} in latest-${partition}`;
}
