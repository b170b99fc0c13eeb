/**
 * Records every acknowledgement, consumed record and commit that the simulated clients see, and checks each against the
 * earlier ones. The first contradiction fails the run.
 */
import type { World } from '../support/sim/world.ts';

export interface Sent {
  /** A record is identified by its producer, partition and sequence number. */
  readonly producer: string;
  readonly partition: number;
  readonly number: number;
}

export interface StoredRecord {
  readonly offset: number;
  readonly value: string;
}

export interface PartitionEnd {
  readonly topic: string;
  readonly partition: number;
  readonly end: number;
}

function parse(value: string): Sent | null {
  const [producer, partition, number] = value.split(':');
  if (producer === undefined || partition === undefined || number === undefined) return null;
  return { producer, partition: Number(partition), number: Number(number) };
}

/** Returns the prefix of a value that identifies the record. */
export function idOf(value: string): string {
  const parts = value.split(':', 3);
  return parts.join(':');
}

class PartitionLedger {
  /** The record that a client saw at each offset. */
  readonly known = new Map<number, string>();
  /** The acknowledged offset of each record, by id. */
  readonly acked = new Map<string, number>();
  /** One past the highest record that a consumer was given. */
  consumed = 0;
  /** The highest end offset that the offset checker received. */
  end = 0;
  /** One past the highest acknowledged record. */
  ackedEnd = 0;
  committed = -1;
}

export class Ledger {
  readonly #world: World;
  /** With a single node, no other node can return stale data. */
  readonly #isAlone: boolean;
  readonly #partitions = new Map<string, PartitionLedger>();
  sent = 0;
  acked = 0;
  refused = 0;
  read = 0;
  commits = 0;
  ends = 0;

  constructor(world: World, isAlone: boolean) {
    this.#world = world;
    this.#isAlone = isAlone;
  }

  #of(topic: string, partition: number): PartitionLedger {
    const key = `${topic}-${partition}`;
    let ledger = this.#partitions.get(key);
    if (ledger === undefined) {
      ledger = new PartitionLedger();
      this.#partitions.set(key, ledger);
    }
    return ledger;
  }

  acknowledged(topic: string, partition: number, offset: number, value: string): void {
    this.acked++;
    const ledger = this.#of(topic, partition);
    const id = idOf(value);
    // The broker may not know the offset, but the record must still exist.
    if (offset >= 0) this.#stands(topic, partition, offset, id, 'acknowledged');
    const before = ledger.acked.get(id);
    if (before !== undefined && before !== offset) {
      this.#world.fail(`${id} was acknowledged twice in ${topic}-${partition}: at ${before} and at ${offset}`);
    }
    ledger.acked.set(id, offset);
    ledger.ackedEnd = Math.max(ledger.ackedEnd, offset + 1);
  }

  /** A consumer was given this record. */
  consumed(topic: string, partition: number, offset: number, value: string): void {
    this.read++;
    this.#stands(topic, partition, offset, idOf(value), 'read');
    const ledger = this.#of(topic, partition);
    ledger.consumed = Math.max(ledger.consumed, offset + 1);
  }

  /**
   * Returns the lowest end offset that the offset checker may receive. A deposed leader can return a stale one, so with
   * several nodes only this client's earlier responses count.
   */
  endBefore(topic: string, partition: number): number {
    const { end, consumed, ackedEnd } = this.#of(topic, partition);
    return this.#isAlone ? Math.max(end, consumed, ackedEnd) : end;
  }

  /** One past the highest record that the group was given. */
  consumedEnd(topic: string, partition: number): number {
    return this.#of(topic, partition).consumed;
  }

  /** Returns the minimum final end offset of the partition. */
  knownEnd(topic: string, partition: number): number {
    const { end, consumed, ackedEnd } = this.#of(topic, partition);
    return Math.max(end, consumed, ackedEnd);
  }

  /** Checks an end offset that was requested when `atLeast` was already known. */
  checkEndOffset(topic: string, partition: number, end: number, atLeast: number): void {
    this.ends++;
    if (end < atLeast) {
      this.#world.fail(`the end of ${topic}-${partition} went back for a client: ${atLeast} was told before ${end}`);
    }
    const ledger = this.#of(topic, partition);
    ledger.end = Math.max(ledger.end, end);
  }

  committed(topic: string, partition: number): number {
    return this.#of(topic, partition).committed;
  }

  commit(topic: string, partition: number, offset: number): void {
    this.commits++;
    const ledger = this.#of(topic, partition);
    ledger.committed = Math.max(ledger.committed, offset);
  }

  /** Checks a committed offset that was requested when `atLeast` was already acknowledged. */
  checkCommittedOffset(topic: string, partition: number, offset: number, atLeast: number): void {
    if (offset >= atLeast || !this.#isAlone) return;
    this.#world.fail(
      `the group's offset of ${topic}-${partition} went back: ${atLeast} was acknowledged, now ${offset}`,
    );
  }

  #stands(topic: string, partition: number, offset: number, id: string, how: string): void {
    const { known } = this.#of(topic, partition);
    const before = known.get(offset);
    if (before === undefined) known.set(offset, id);
    else if (before !== id) {
      this.#world.fail(`${topic}-${partition} had ${before} at offset ${offset}, and now ${id} is ${how} there`);
    }
  }

  /** Checks the final content of a whole partition. */
  checkContent(topic: string, partition: number, records: readonly StoredRecord[]): void {
    const wrong = this.#contradiction(topic, partition, records);
    if (wrong !== null) this.#world.fail(`${topic}-${partition}: ${wrong}`);
  }

  #contradiction(topic: string, partition: number, records: readonly StoredRecord[]): string | null {
    const { acked, known } = this.#of(topic, partition);
    const found = new Map<string, number>();
    const numbers = new Map<string, number>();
    let last = -1;
    for (const { offset, value } of records) {
      if (offset <= last) return `offset ${offset} follows ${last}`;
      last = offset;
      const id = idOf(value);
      this.#stands(topic, partition, offset, id, 'read in the end');
      const twice = found.get(id);
      if (twice !== undefined) return `${id} stands at ${twice} and again at ${offset}`;
      found.set(id, offset);
      const sent = parse(value);
      if (sent === null || sent.partition !== partition) return `nobody sent ${value} there`;
      const before = numbers.get(sent.producer) ?? -1;
      if (sent.number <= before) return `${id} at ${offset} stands behind number ${before}`;
      numbers.set(sent.producer, sent.number);
    }
    const until = `${records.length} records, last offset ${last}`;
    for (const [id, offset] of acked) {
      const at = found.get(id);
      if (at === undefined) return `${id} was acknowledged at ${offset} and is lost (${until})`;
      if (offset >= 0 && at !== offset) return `${id} was acknowledged at ${offset} and stands at ${at}`;
    }
    // The read covered everything known when it began. A broker that was paused may have appended more since.
    for (const [offset, id] of known)
      if (offset <= last && found.get(id) !== offset) return `${id} was read at ${offset} and is gone (${until})`;
    return null;
  }
}
