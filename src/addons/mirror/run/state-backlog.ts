/**
 * Keeps the target's transaction open while state that exceeds its queue is copied. Such a backlog arrives one partition
 * after another, so a commit in its middle would leave state stores that disagree.
 */
import { KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { ProducerSettings } from '../../../client/producer/settings.ts';
import { Deadline, unlessLate } from '../../../runtime/scheduling/deadline.ts';
import { findBounds } from '../read-range.ts';
import type { PartitionCopy } from './partition-copy.ts';

/** The status waits for the commit too, and must be written within `SILENT_MS`. */
const MAX_HOLD_MS = 20_000;
const PROBE_MS = 4_000;

/** Ends a session, so that the next one aborts the transaction. */
export class UnfinishedBacklogError extends KtsError {}

export class StateBacklog {
  readonly #source: ClusterClient;
  readonly #holdMs: number;
  readonly #isStopping: () => boolean;
  /** The source offsets that cover the rest of the released transactions, and that the copy has not reached. */
  readonly #ends = new Map<PartitionCopy, number>();
  /** Undefined without a backlog, and once a part of it has been committed. */
  #deadline: Deadline | undefined;

  constructor(source: ClusterClient, producer: ProducerSettings, isStopping: () => boolean) {
    this.#source = source;
    this.#holdMs =
      producer.transactionalId === undefined ? 0 : Math.min(MAX_HOLD_MS, producer.transactionTimeoutMs / 3);
    this.#isStopping = isStopping;
  }

  get isHolding(): boolean {
    return this.#deadline !== undefined;
  }

  add(goals: readonly { readonly copy: PartitionCopy; readonly highWatermark: number }[]): void {
    if (this.#holdMs === 0) return;
    if (this.#ends.size === 0) this.#deadline = new Deadline(this.#source.runtime, this.#holdMs);
    for (const { copy, highWatermark } of goals) this.#ends.set(copy, highWatermark);
  }

  /** A transaction cannot stay open for ever. It may then have a part of the backlog, if the source still has the rest. */
  async allowsCommit(isInSource: (copy: PartitionCopy) => boolean): Promise<boolean> {
    for (const [copy, end] of this.#ends)
      if (copy.next >= end || !(this.isHolding || isInSource(copy))) this.#ends.delete(copy);
    if (this.#deadline !== undefined && this.#ends.size > 0) {
      if (this.#isStopping()) throw new UnfinishedBacklogError('the mirror was stopped during a backlog of state');
      if (!this.#deadline.passed) return false;
      await this.#checkSource();
    }
    this.#deadline = undefined;
    return true;
  }

  async #checkSource(): Promise<void> {
    const ends = [...this.#ends];
    const places = ends.map(([{ stored }]) => stored);
    const lookup = findBounds(this.#source, places, 'end');
    const found = await unlessLate(this.#source.runtime, PROBE_MS, lookup, undefined);
    for (const [{ stored }, end] of ends) {
      const current = found?.get(stored.key);
      if (typeof current !== 'number' || current < end)
        throw new UnfinishedBacklogError(`${stored.key} became unavailable in the source during a backlog of state`);
    }
  }
}
