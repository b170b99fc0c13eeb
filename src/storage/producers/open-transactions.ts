/**
 * The transactions of a partition that its readers must not see the end of yet: those without a marker, and those whose
 * marker lies above the high watermark. The first offset of all of them bounds what `read_committed` shows.
 */

/** Larger than every offset: nothing is unstable. */
export const ALL_STABLE = Number.MAX_SAFE_INTEGER;

interface Ended {
  readonly producerId: number;
  readonly firstOffset: number;
  /** The offset of the marker. */
  readonly lastOffset: number;
  readonly isAborted: boolean;
}

export interface EndedTransaction extends Ended {
  /** Where readers can go on once the marker is replicated: at the next open transaction, else behind the marker. */
  readonly lastStableOffset: number;
}

export class OpenTransactions {
  /** Producer ids by first offset. Offsets ascend with the appends, and a Map keeps that order. */
  readonly #ongoing = new Map<number, number>();
  /** Ended above the high watermark, in the order of their markers. */
  #unreplicated: EndedTransaction[] = [];
  /** The first offset of all of them, or ALL_STABLE. */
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
   * The log ends at `endOffset` now, and the transactions without a marker are to be learned anew. Snapshots know nothing of
   * markers that are not replicated, so those stay.
   */
  truncateTo(endOffset: number): void {
    this.#ongoing.clear();
    this.#unreplicated = this.#unreplicated.filter(({ lastOffset }) => lastOffset < endOffset);
    this.#findFirst();
  }

  /** Each transaction begins behind all that were begun before. */
  begin(producerId: number, firstOffset: number): void {
    this.#ongoing.set(firstOffset, producerId);
    if (firstOffset < this.firstUnstable) this.firstUnstable = firstOffset;
  }

  end(transaction: Ended): EndedTransaction {
    this.#ongoing.delete(transaction.firstOffset);
    const ended = { ...transaction, lastStableOffset: this.#firstOngoing(transaction.lastOffset + 1) };
    // Markers that are learned anew behind a truncation are known already.
    if (ended.lastOffset > this.#lastOffset(this.#unreplicated.length - 1)) this.#unreplicated.push(ended);
    else this.#findFirst();
    return ended;
  }

  /** Markers below the high watermark are replicated, so that their transactions are over. */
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
