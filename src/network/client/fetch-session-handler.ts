/**
 * The requesting side of an incremental fetch session (KIP-227), for consumers and followers alike: which partitions the
 * broker has been told of, and what the next request must name. Pure bookkeeping.
 *
 * A request that may not have arrived ends the session: the next one names everything, and the broker drops the old one.
 */
const FIRST_EPOCH = 0;
const FINAL_EPOCH = -1;
const MAX_EPOCH = 0x7fff_ffff;

export interface SessionFetch<Member> {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  /** All members in a full request, else those that are new or have moved. */
  readonly members: readonly Member[];
  readonly forgotten: readonly Member[];
}

export class FetchSessionHandler<Member> {
  /** The key has topic and partition. A topic that was deleted and created anew has another key. */
  readonly #keyOf: (member: Member) => string;
  #sessionId = 0;
  #epoch = FIRST_EPOCH;
  readonly #members = new Map<string, Member>();
  #moved = new Set<Member>();
  /** Members that the broker still has and must be told to forget. */
  readonly #forgotten = new Map<string, Member>();

  constructor(keyOf: (member: Member) => string) {
    this.#keyOf = keyOf;
  }

  get size(): number {
    return this.#members.size;
  }

  /** The members must not change during the iteration. */
  members(): IterableIterator<Member> {
    return this.#members.values();
  }

  /** Some members were added or have moved since the last request. */
  get hasMoved(): boolean {
    return this.#moved.size > 0;
  }

  find(key: string): Member | undefined {
    return this.#members.get(key);
  }

  /**
   * Adds a member, or marks it as moved, so that the next request names it. It goes behind all others: a broker without a session
   * serves partitions in the order of the request, and those that are always full must not keep the others waiting.
   */
  put(member: Member): void {
    const key = this.#keyOf(member);
    const known = this.#members.get(key);
    if (known !== undefined && known !== member) this.#moved.delete(known);
    if (known !== undefined) this.#members.delete(key);
    this.#members.set(key, member);
    // The broker adds a request's partitions before it forgets others, so that one must not be in both lists.
    this.#forgotten.delete(key);
    this.#moved.add(member);
  }

  drop(member: Member): void {
    const key = this.#keyOf(member);
    if (this.#members.get(key) !== member) return;
    this.#members.delete(key);
    this.#moved.delete(member);
    // The member is forgotten even while the session's first request is under way, since the broker will know it
    // afterwards.
    this.#forgotten.set(key, member);
  }

  /** Makes the session hold exactly `wanted`. Members for which `isSame` holds are not named again. */
  replaceAll(wanted: readonly Member[], isSame: (known: Member, wanted: Member) => boolean): void {
    const keys = new Set(wanted.map(this.#keyOf));
    for (const [key, member] of [...this.#members]) if (!keys.has(key)) this.drop(member);
    for (const member of wanted) {
      const known = this.#members.get(this.#keyOf(member));
      if (known === undefined || !isSame(known, member)) this.put(member);
    }
  }

  next(): SessionFetch<Member> {
    const isFull = this.#epoch === FIRST_EPOCH;
    const members = isFull ? [...this.#members.values()] : [...this.#moved];
    const forgotten = isFull ? [] : [...this.#forgotten.values()];
    this.#moved = new Set();
    this.#forgotten.clear();
    return { sessionId: this.#sessionId, sessionEpoch: this.#epoch, members, forgotten };
  }

  /** The request that ends the session; null when the broker keeps none. */
  final(): SessionFetch<Member> | null {
    if (this.#sessionId === 0) return null;
    return { sessionId: this.#sessionId, sessionEpoch: FINAL_EPOCH, members: [], forgotten: [] };
  }

  /** The broker has answered. The id is 0 when it keeps no session. */
  answered(sessionId: number): void {
    if (sessionId === 0) this.refused();
    else {
      this.#epoch = this.#epoch === MAX_EPOCH ? 1 : this.#epoch + 1;
      this.#sessionId = sessionId;
    }
  }

  /**
   * It is unknown whether the broker has processed the last request. The next one names the old id, so that the broker
   * can drop that session.
   */
  failed(): void {
    this.#epoch = FIRST_EPOCH;
  }

  /** The broker does not know the session. */
  refused(): void {
    this.#sessionId = 0;
    this.#epoch = FIRST_EPOCH;
  }
}
