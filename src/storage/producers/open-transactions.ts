/**
 * A partition's unstable transactions: those without a marker, and those whose marker is above the high watermark.
 * Their smallest first offset bounds what `read_committed` readers see.
 */

/** Larger than any offset, meaning that no transaction is unstable. */
export const ALL_STABLE = Number.MAX_SAFE_INTEGER;

interface Ended {
  readonly producerId: number;
  readonly firstOffset: number;
  /** The offset of the marker. */
  readonly lastOffset: number;
  readonly isAborted: boolean;
}

export interface EndedTransaction extends Ended {
  /**
   * The last stable offset once the marker is replicated: the start of the next open transaction, or else the offset
   * after the marker.
   */
  readonly lastStableOffset: number;
}

export class OpenTransactions {
  /** Producer ids by first offset. Offsets ascend with each append, and a Map preserves insertion order. */
  readonly #ongoing = new Map<number, number>();
  /** Transactions that ended above the high watermark, in marker order. */
  #unreplicated: EndedTransaction[] = [];
  /** The smallest first offset of an unstable transaction, or ALL_STABLE. */
  firstUnstable = ALL_STABLE;

  get hasUnreplicated(): boolean {
    return this.#unreplicated.length > 0;
  }

  /** The producer of the oldest transaction without a marker; -1 when there is none. */
  get oldestProducerId(): number {
    for (const producerId of this.#ongoing.values()) return producerId;
    return -1;
  }

  /**
   * Resets the state for a log that now ends at `endOffset`; open transactions must be replayed. Snapshots do not
   * record unreplicated markers, so those are kept.
   */
  truncateTo(endOffset: number): void {
    this.#ongoing.clear();
    this.#unreplicated = this.#unreplicated.filter(({ lastOffset }) => lastOffset < endOffset);
    this.#findFirst();
  }

  /** `firstOffset` must be greater than that of every transaction begun earlier. */
  begin(producerId: number, firstOffset: number): void {
    this.#ongoing.set(firstOffset, producerId);
    if (firstOffset < this.firstUnstable) this.firstUnstable = firstOffset;
  }

  end(transaction: Ended): EndedTransaction {
    this.#ongoing.delete(transaction.firstOffset);
    const ended = { ...transaction, lastStableOffset: this.#firstOngoing(transaction.lastOffset + 1) };
    // A marker that is replayed after a truncation is already in the list.
    if (ended.lastOffset > this.#lastOffset(this.#unreplicated.length - 1)) this.#unreplicated.push(ended);
    else this.#findFirst();
    return ended;
  }

  /** Forgets the transactions whose markers are below the high watermark, because they are now stable. */
  replicated(highWatermark: number): void {
    let count = 0;
    while (count < this.#unreplicated.length && this.#lastOffset(count) < highWatermark) count++;
    if (count === 0) return;
    this.#unreplicated = count === this.#unreplicated.length ? [] : this.#unreplicated.slice(count);
    this.#findFirst();
  }

  #firstOngoing(otherwise: number): number {
    for (const offset of this.#ongoing.keys()) return offset;
    return otherwise;
  }

  #lastOffset(index: number): number {
    return this.#unreplicated[index]?.lastOffset ?? -1;
  }

  #findFirst(): void {
    let first = this.#firstOngoing(ALL_STABLE);
    for (const { firstOffset } of this.#unreplicated) if (firstOffset < first) first = firstOffset;
    this.firstUnstable = first;
  }
}
