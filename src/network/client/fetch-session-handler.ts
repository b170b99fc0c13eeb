/**
 * The client side of an incremental fetch session (KIP-227), used by consumers and followers. It tracks which
 * partitions the broker knows and which the next request must list, and does no I/O.
 *
 * If a request may have been lost, the session ends: the next request lists all partitions, and the broker drops the
 * old session.
 */
import { SmallSet } from '../../base/small-set.ts';
import { FINAL_EPOCH, INITIAL_EPOCH, nextSessionEpoch } from '../../protocol/session-epoch.ts';

export interface SessionFetch<Member> {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  /** All members in a full request; otherwise only the new and changed ones. */
  readonly members: readonly Member[];
  readonly forgotten: readonly Member[];
}

export class FetchSessionHandler<Member> {
  /** The key identifies topic and partition. A topic that was deleted and recreated has a different key. */
  readonly #keyOf: (member: Member) => string;
  #sessionId = 0;
  #epoch = INITIAL_EPOCH;
  /** A full request lists the members by `sequence`. Moving a key to the end instead would leave garbage in old space. */
  readonly #members = new Map<string, { member: Member; sequence: number }>();
  #nextSequence = 0;
  #moved = new SmallSet<Member>();
  /** Members that are still in the broker's session and must be listed as forgotten. */
  readonly #forgotten = new Map<string, Member>();

  constructor(keyOf: (member: Member) => string) {
    this.#keyOf = keyOf;
  }

  get size(): number {
    return this.#members.size;
  }

  /** Returns the members in the order of their last change. */
  members(): Member[] {
    const entries = [...this.#members.values()].sort((a, b) => a.sequence - b.sequence);
    return entries.map(({ member }) => member);
  }

  /** Whether any member was added or changed since the last request. */
  get hasMoved(): boolean {
    return this.#moved.size > 0;
  }

  find(key: string): Member | undefined {
    return this.#members.get(key)?.member;
  }

  /**
   * Adds a member or marks it as changed, so that the next request lists it. The member moves to the end: without a
   * session the broker serves partitions in request order, and partitions that always have data must not starve the
   * others.
   */
  put(member: Member): void {
    const key = this.#keyOf(member);
    const known = this.#members.get(key);
    if (known === undefined) this.#members.set(key, { member, sequence: this.#nextSequence++ });
    else {
      if (known.member !== member) this.#moved.delete(known.member);
      known.member = member;
      known.sequence = this.#nextSequence++;
    }
    // The broker adds a request's partitions before it removes the forgotten ones, so a partition must not be in both
    // lists.
    this.#forgotten.delete(key);
    this.#moved.add(member);
  }

  drop(member: Member): void {
    const key = this.#keyOf(member);
    if (this.find(key) !== member) return;
    this.#members.delete(key);
    this.#moved.delete(member);
    // Forget the member even if the session's first request is still in flight, because the broker will know it
    // afterwards.
    this.#forgotten.set(key, member);
  }

  /** Makes the session hold exactly `wanted`. Members for which `isSame` is true are not sent again. */
  replaceAll(wanted: readonly Member[], isSame: (known: Member, wanted: Member) => boolean): void {
    const keys = new Set(wanted.map(this.#keyOf));
    for (const [key, { member }] of [...this.#members]) if (!keys.has(key)) this.drop(member);
    for (const member of wanted) {
      const known = this.find(this.#keyOf(member));
      if (known === undefined || !isSame(known, member)) this.put(member);
    }
  }

  next(): SessionFetch<Member> {
    const isFull = this.#epoch === INITIAL_EPOCH;
    const members = isFull ? this.members() : this.#moved.toArray();
    const forgotten = isFull ? [] : [...this.#forgotten.values()];
    this.#moved = new SmallSet();
    // Even an empty map allocates a new table when it is cleared.
    if (this.#forgotten.size > 0) this.#forgotten.clear();
    return { sessionId: this.#sessionId, sessionEpoch: this.#epoch, members, forgotten };
  }

  /** The request that closes the session, or null if the broker has no session. */
  final(): SessionFetch<Member> | null {
    if (this.#sessionId === 0) return null;
    return { sessionId: this.#sessionId, sessionEpoch: FINAL_EPOCH, members: [], forgotten: [] };
  }

  /** Records the broker's response. The id is 0 if the broker keeps no session. */
  answered(sessionId: number): void {
    if (sessionId === 0) this.refused();
    else {
      this.#epoch = nextSessionEpoch(this.#epoch);
      this.#sessionId = sessionId;
    }
  }

  /**
   * Records that the last request may or may not have been processed. The next request carries the old id, so that the
   * broker can drop that session.
   */
  failed(): void {
    this.#epoch = INITIAL_EPOCH;
  }

  /** Records that the broker does not know the session. */
  refused(): void {
    this.#sessionId = 0;
    this.#epoch = INITIAL_EPOCH;
  }
}
