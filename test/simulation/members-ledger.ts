/**
 * Tracks the partitions assigned to each member and the commits that the coordinator accepted. A paused or isolated
 * member may believe that it still owns a reassigned partition, but its commits must then be rejected. Of two apparent
 * owners, only one may keep committing.
 */
export interface Membership {
  readonly memberId?: string;
  /** The member's epoch, or its generation in the classic protocol. */
  readonly generation?: number;
}

interface Holding {
  readonly member: string;
  readonly sinceMs: number;
  readonly partition: number;
  /** The generation of the member's last accepted commit. */
  generation: number;
  /** Another member that was assigned the partition meanwhile, and when. */
  rival: { readonly member: string; readonly atMs: number } | null;
}

/** A commit in flight. */
export interface SentCommit {
  readonly atMs: number;
  readonly generation: number;
  readonly holdings: readonly Holding[];
}

export class MembersLedger {
  readonly #fail: (reason: string) => void;
  readonly #holdings = new Map<string, Holding>();
  /** For each partition, the last member whose commit was accepted while it owned the partition. */
  readonly #owners = new Map<number, { readonly member: string; readonly atMs: number }>();
  /** By partition: the offsets that were read by any member. */
  readonly #read = new Map<number, Set<number>>();
  given = 0;

  constructor(fail: (reason: string) => void) {
    this.#fail = fail;
  }

  /**
   * `requestedMs` is when the member sent the request whose response has the assignment. A paused member reads that
   * response late, so it proves nothing against a member that took the partition after the request.
   */
  assigned(member: string, partitions: readonly number[], nowMs: number, requestedMs = nowMs): void {
    for (const partition of partitions) {
      this.given++;
      const holding: Holding = { member, partition, sinceMs: nowMs, generation: -1, rival: null };
      for (const other of this.#holdings.values()) {
        if (other.partition !== partition || other.member === member) continue;
        if (other.sinceMs <= requestedMs) other.rival ??= { member, atMs: nowMs };
      }
      this.#holdings.set(`${member} ${partition}`, holding);
    }
  }

  revoked(member: string, partitions: readonly number[]): void {
    for (const partition of partitions) this.#holdings.delete(`${member} ${partition}`);
  }

  /**
   * Records a successful heartbeat sent at `sentMs`, which proves that the member still owns the partitions that it has
   * not released.
   */
  confirmed(member: string, sentMs: number): void {
    for (const { partition, rival, member: holder } of this.#holdings.values()) {
      if (holder === member && rival !== null && rival.atMs < sentMs)
        this.#fail(`partition ${partition} belongs to ${member} and to ${rival.member} at once`);
    }
  }

  committing(member: string, { generation = -1 }: Membership, nowMs: number): SentCommit {
    const holdings = [...this.#holdings.values()].filter((holding) => holding.member === member);
    return { atMs: nowMs, generation, holdings };
  }

  /**
   * Records an accepted commit, which proves that the member owns, in this epoch, the partitions that it held
   * throughout.
   */
  committed({ atMs, generation, holdings }: SentCommit): void {
    for (const holding of holdings) {
      const { member, partition, sinceMs } = holding;
      if (this.#holdings.get(`${member} ${partition}`) !== holding) continue;
      const owner = this.#owners.get(partition);
      if (owner !== undefined && owner.member !== member && owner.atMs > sinceMs && atMs > owner.atMs) {
        this.#fail(`partition ${partition} belongs to ${owner.member} and to ${member} at once`);
      }
      if (owner === undefined || atMs > owner.atMs) this.#owners.set(partition, { member, atMs });
      if (generation < holding.generation) {
        this.#fail(`the epoch of ${member} went back: ${holding.generation} was told, and now ${generation}`);
      }
      holding.generation = generation;
    }
  }

  read(partition: number, offset: number): void {
    let offsets = this.#read.get(partition);
    if (offsets === undefined) {
      offsets = new Set();
      this.#read.set(partition, offsets);
    }
    offsets.add(offset);
  }

  /** Returns the first of the final offsets that no member received. */
  skipped(partition: number, offsets: readonly number[]): number | undefined {
    const read = this.#read.get(partition);
    return offsets.find((offset) => read?.has(offset) !== true);
  }
}
