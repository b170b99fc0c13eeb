/**
 * Orders the initialization and deletion of share group state, both of which are retried while the share coordinator is
 * unavailable. A deletion waits for all earlier operations, or a late initialization would survive it. An
 * initialization waits for earlier deletions, which would otherwise remove it.
 */
interface Turns {
  /** The last deletion. */
  readonly deletion: Promise<unknown>;
  /** Settles after every operation queued so far. */
  readonly all: Promise<unknown>;
}

const NOTHING: Turns = { deletion: Promise.resolve(), all: Promise.resolve() };

export class StateTurns {
  readonly #groups = new Map<string, Turns>();

  make<Answer>(groupId: string, run: () => Promise<Answer>): Promise<Answer> {
    const { deletion, all } = this.#groups.get(groupId) ?? NOTHING;
    const made = deletion.then(run);
    this.#keep(groupId, { deletion, all: Promise.allSettled([all, made]) });
    return made;
  }

  delete<Answer>(groupId: string, run: () => Promise<Answer>): Promise<Answer> {
    const { all } = this.#groups.get(groupId) ?? NOTHING;
    const deleted = all.then(run);
    const deletion = Promise.allSettled([deleted]);
    this.#keep(groupId, { deletion, all: deletion });
    return deleted;
  }

  #keep(groupId: string, turns: Turns): void {
    this.#groups.set(groupId, turns);
    void turns.all.then(() => {
      if (this.#groups.get(groupId) === turns) this.#groups.delete(groupId);
    });
  }
}
