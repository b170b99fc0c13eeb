/**
 * State in two layers: the committed state, and on top of it changes that were appended and replayed but may still be
 * lost. Operations see both layers; clients see only the committed one. When the high watermark passes an offset, all
 * changes up to it move to the committed layer in log order. Reverting means dropping the upper layer.
 *
 * Invariant: an offset is committed once, and never before a lower one.
 */
import { assert } from '../base/assert.ts';

export type View = 'latest' | 'committed';

/** A part of the state that belongs to a timeline. */
export interface TimelineState {
  commit(offset: number): void;
}

/** Commits all parts of a shard's state together, so that no reader sees a partial commit. */
export class Timeline {
  #committedOffset = -1;
  readonly #states: TimelineState[] = [];

  /** The last offset that the high watermark has passed. */
  get committedOffset(): number {
    return this.#committedOffset;
  }

  register(state: TimelineState): void {
    this.#states.push(state);
  }

  commit(offset: number): void {
    assert(offset >= this.#committedOffset, `offset ${offset} is committed after ${this.#committedOffset}`);
    this.#committedOffset = offset;
    for (const state of this.#states) state.commit(offset);
  }
}

/** A map with a committed and a pending layer. */
export class TimelineMap<V> implements TimelineState {
  readonly #timeline: Timeline;
  readonly #committed = new Map<string, V>();
  readonly #pending = new PendingWrites<V | null>();

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    timeline.register(this);
  }

  /** The number of committed keys. */
  get size(): number {
    return this.#committed.size;
  }

  get(key: string, view: View = 'latest'): V | undefined {
    const write = view === 'latest' ? this.#pending.get(key) : undefined;
    return write === undefined ? this.#committed.get(key) : (write.value ?? undefined);
  }

  hasPendingWrite(key: string): boolean {
    return this.#pending.get(key) !== undefined;
  }

  /** Applies the record at `offset`. Null removes the key. */
  set(key: string, value: V | null, offset: number): void {
    if (offset <= this.#timeline.committedOffset) this.setCommitted(key, value);
    else this.#pending.put(key, value, offset);
  }

  commit(offset: number): void {
    this.#pending.commit(offset, (key, value) => this.setCommitted(key, value));
  }

  /** The committed values. */
  committed(): Iterable<V> {
    return this.#committed.values();
  }

  /** Returns every value in either layer, including committed values that a pending write replaces. */
  held(): Set<V> {
    const values = new Set(this.#committed.values());
    for (const { value } of this.#pending.latest()) if (value !== null) values.add(value);
    return values;
  }

  setCommitted(key: string, value: V | null): void {
    if (value === null) this.#committed.delete(key);
    else this.#committed.set(key, value);
  }
}

export interface PendingWrite<V> {
  readonly offset: number;
  readonly key: string;
  readonly value: V;
}

/** The minimum number of committed writes before the journal is compacted. */
const COMPACT_AT = 64;

/** The pending layer: writes in log order, plus the newest write for each key. */
export class PendingWrites<V> {
  #journal: PendingWrite<V>[] = [];
  /** The index of the first pending write. Earlier writes are committed and are removed periodically. */
  #head = 0;
  readonly #latest = new Map<string, PendingWrite<V>>();

  get isEmpty(): boolean {
    return this.#latest.size === 0;
  }

  /** The number of writes in memory, including committed ones. Tests use it to check the memory bound. */
  get heldCount(): number {
    return this.#journal.length;
  }

  put(key: string, value: V, offset: number): void {
    const last = this.#journal.at(-1);
    assert(last === undefined || last.offset <= offset, `offset ${offset} is replayed after ${last?.offset}`);
    const write = { offset, key, value };
    this.#journal.push(write);
    this.#latest.set(key, write);
  }

  /** Returns the key's newest pending write, or undefined if there is none. */
  get(key: string): PendingWrite<V> | undefined {
    return this.#latest.get(key);
  }

  /** Returns the newest pending write of each key. */
  latest(): Iterable<PendingWrite<V>> {
    return this.#latest.values();
  }

  /** Applies every write up to `offset` to the committed layer, oldest first. */
  commit(offset: number, apply: (key: string, value: V) => void): void {
    const journal = this.#journal;
    while (this.#head < journal.length) {
      const write = journal[this.#head] as PendingWrite<V>;
      if (write.offset > offset) break;
      this.#head++;
      apply(write.key, write.value);
      if (this.#latest.get(write.key) === write) this.#latest.delete(write.key);
    }
    // A busy partition always has a pending write, so committed writes must also be removed before the journal is
    // empty.
    if (this.#head < journal.length && (this.#head < COMPACT_AT || this.#head * 2 < journal.length)) return;
    this.#journal = journal.slice(this.#head);
    this.#head = 0;
  }
}

/**
 * Deferred changes for state that is kept in two copies. A replay changes the latest copy immediately, and this class
 * applies the same change to the committed copy.
 */
export class CommittedChanges implements TimelineState {
  readonly #timeline: Timeline;
  #waiting: { readonly offset: number; readonly apply: () => void }[] = [];

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    timeline.register(this);
  }

  /** Applies the change once the record at `offset` is committed. */
  apply(offset: number, apply: () => void): void {
    if (offset <= this.#timeline.committedOffset) apply();
    else this.#waiting.push({ offset, apply });
  }

  commit(offset: number): void {
    const waiting = this.#waiting;
    let count = 0;
    while (count < waiting.length && (waiting[count]?.offset as number) <= offset) waiting[count++]?.apply();
    if (count > 0) this.#waiting = waiting.slice(count);
  }
}
