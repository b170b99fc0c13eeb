/**
 * The start offset of each leader epoch, which lets a follower find where its log diverges from the leader's. Entries
 * ascend in both epoch and offset. The log writes them to `leader-epoch-checkpoint` when they are `dirty`.
 */
export interface EpochEntry {
  readonly epoch: number;
  readonly startOffset: number;
}

export const UNDEFINED_EPOCH = -1;
export const UNDEFINED_EPOCH_OFFSET = -1;

export interface EpochEndOffset {
  readonly leaderEpoch: number;
  readonly endOffset: number;
}

export class LeaderEpochCache {
  #entries: EpochEntry[];
  /** Whether the entries have changed since the file was written. */
  dirty = false;

  constructor(entries: readonly EpochEntry[] = []) {
    this.#entries = [...entries];
  }

  get entries(): readonly EpochEntry[] {
    return this.#entries;
  }

  /** The latest epoch; -1 when there is none. */
  get latestEpoch(): number {
    return this.#entries.at(-1)?.epoch ?? UNDEFINED_EPOCH;
  }

  get earliest(): EpochEntry | undefined {
    return this.#entries[0];
  }

  /**
   * Records that an epoch starts at `startOffset`. Conflicting entries are removed; an existing epoch keeps its earlier
   * start offset.
   */
  assign(epoch: number, startOffset: number): void {
    const last = this.#entries.at(-1);
    if (last !== undefined && last.epoch === epoch && last.startOffset <= startOffset) return;
    if (last !== undefined && (last.epoch >= epoch || last.startOffset >= startOffset)) {
      this.#entries = this.#entries.filter((e) => e.epoch < epoch && e.startOffset < startOffset);
    }
    this.#entries.push({ epoch, startOffset });
    this.dirty = true;
  }

  /** Returns the largest known epoch <= `epoch` and its end offset, or (-1, -1) if that is unknown. */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEndOffset {
    if (epoch === UNDEFINED_EPOCH) return { leaderEpoch: UNDEFINED_EPOCH, endOffset: UNDEFINED_EPOCH_OFFSET };
    if (epoch === this.latestEpoch) return { leaderEpoch: epoch, endOffset: logEndOffset };
    const above = this.#entries.findIndex((e) => e.epoch > epoch);
    if (above < 0) return { leaderEpoch: UNDEFINED_EPOCH, endOffset: UNDEFINED_EPOCH_OFFSET };
    const endOffset = (this.#entries[above] as EpochEntry).startOffset;
    return { leaderEpoch: above === 0 ? epoch : (this.#entries[above - 1] as EpochEntry).epoch, endOffset };
  }

  /** The epoch of the record at `offset`, or -1. */
  epochFor(offset: number): number {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#entries[middle] as EpochEntry).startOffset <= offset) low = middle + 1;
      else high = middle;
    }
    return this.#entries[low - 1]?.epoch ?? UNDEFINED_EPOCH;
  }

  /** Removes the epochs that start at or after `endOffset`, the new end of the log. */
  truncateFromEnd(endOffset: number): void {
    if ((this.#entries.at(-1)?.startOffset ?? -1) < endOffset) return;
    this.#entries = this.#entries.filter((e) => e.startOffset < endOffset);
    this.dirty = true;
  }

  /** Removes the epochs before `startOffset`, the new start of the log. The epoch that contains it now starts there. */
  truncateFromStart(startOffset: number): void {
    const first = this.#entries[0];
    if (first === undefined || first.startOffset >= startOffset) return;
    const kept = this.#entries.filter((e) => e.startOffset > startOffset);
    const dropped = this.#entries[this.#entries.length - kept.length - 1] as EpochEntry;
    this.#entries = [{ epoch: dropped.epoch, startOffset }, ...kept];
    this.dirty = true;
  }

  /** Replaces all entries by the given ones for the offsets from `startOffset` up to `endOffset`. */
  replace(entries: readonly EpochEntry[], startOffset: number, endOffset = Number.POSITIVE_INFINITY): void {
    this.clear();
    for (const entry of entries) if (entry.startOffset < endOffset) this.assign(entry.epoch, entry.startOffset);
    this.truncateFromStart(startOffset);
  }

  clear(): void {
    if (this.#entries.length === 0) return;
    this.#entries = [];
    this.dirty = true;
  }
}
