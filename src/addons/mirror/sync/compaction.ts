/**
 * Makes a copy whole again after the source has compacted records before they were copied.
 *
 * A removed record was either replaced by a later one, or was an expired tombstone. The cleaner stays below the last
 * stable offset, so the copy has every replacement once it has reached that offset without meeting another gap. A key
 * whose copied record is gone, and which has no replacement by then, was therefore deleted, unless the source has
 * lost it. Its value is saved for that case.
 */

import { UNMAPPED } from '../../../admin/records/stale-keys.ts';
import { describeTopicConfigs } from '../../../admin/records/topic-settings.ts';
import { KtsError } from '../../../base/kts-error.ts';
import { chunksOf } from '../../../base/lists.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import { findDeletedKeys, type StaleKeys } from '../deleted-keys.ts';
import { blocked, needing, type Problem, reasonOf } from '../problems.ts';
import { boundOf, findBounds, readRange } from '../read-range.ts';
import type { Copier } from '../run/copier.ts';
import type { PartitionCopy, TopicCopies } from '../run/partition-copy.ts';
import type { MirrorOptions } from '../settings.ts';
import { valueIn } from './configs.ts';
import { saveValues } from './removed-values.ts';
import type { SourceTopics } from './source-topics.ts';

const POLL_MS = 50;
const TOMBSTONES_PER_COMMIT = 10_000;

export class CompactionRepair {
  readonly #options: MirrorOptions;
  readonly #copier: Copier;
  readonly #sources: SourceTopics;
  /** The last stable offset of each partition after its latest gap. */
  readonly #goals = new Map<PartitionCopy, { readonly gaps: number; readonly end: number }>();

  constructor(options: MirrorOptions, copier: Copier, sources: SourceTopics) {
    this.#options = options;
    this.#copier = copier;
    this.#sources = sources;
  }

  /** Handles the partitions that have caught up, one at a time to bound the memory. */
  async run(): Promise<Problem[]> {
    const copies = this.#copier.partitions.filter((copy) => copy.stored.hasGap && this.#copier.isCopying(copy));
    await this.#setGoals(copies);
    const problems: Problem[] = [];
    for (const copy of copies) {
      if (!this.#hasCaughtUp(copy) || this.#waitsForRepair(copy)) continue;
      await this.#repair(copy).catch((error: unknown) =>
        problems.push(blocked(`cannot check ${copy.stored.key} for deleted keys: ${reasonOf(error)}`)),
      );
    }
    return problems;
  }

  async #setGoals(copies: readonly PartitionCopy[]): Promise<void> {
    const due = copies.flatMap((copy) => (this.#goals.get(copy)?.gaps === copy.gaps ? [] : { copy, gaps: copy.gaps }));
    if (due.length === 0) return;
    const places = due.map(({ copy }) => copy.stored);
    const ends = await findBounds(this.#options.source, places, 'stable');
    for (const { copy, gaps } of due) {
      const end = ends.get(copy.stored.key);
      if (typeof end === 'number') this.#goals.set(copy, { gaps, end });
    }
  }

  /** A partition must not be paused during a backlog, because the pause ends only after a commit. */
  #hasCaughtUp(copy: PartitionCopy): boolean {
    const goal = this.#goals.get(copy);
    return goal?.gaps === copy.gaps && copy.stored.next >= goal.end && !this.#copier.backlog.isHolding;
  }

  /** Queued records wait for the repair of the lower ranks, so a repair that waited for those records would never end. */
  #waitsForRepair(copy: PartitionCopy): boolean {
    const { queues, topics } = this.#copier;
    const queue = queues.find(({ fetches, overflowing }) => fetches.has(copy) || overflowing.has(copy));
    if (queue === undefined) return false;
    const lower = topics.values().filter(({ rank, isInSource }) => isInSource && rank < queue.rank);
    return lower.some(({ partitions }) => partitions.some(({ stored }) => stored.hasGap));
  }

  async #repair(copy: PartitionCopy): Promise<void> {
    const { source, appends } = this.#options;
    const { stored, gaps } = copy;
    const configs = await describeTopicConfigs(source, stored.topic);
    // A tombstone starts to expire only when the value before it is removed, so a short delay has missed none.
    const isShort = source.runtime.clock.nowMs() - copy.wholeAtMs < Number(valueIn(configs, 'delete.retention.ms')) / 2;
    // With other producers in the target, a tombstone could delete a value that one of them has just written.
    const mayDelete = !appends && valueIn(configs, 'cleanup.policy')?.includes('compact') === true;
    const check = (): void => {
      this.#copier.repairSteps++;
      this.#check(copy);
    };
    let left = isShort ? (stored.staleKeys ?? 0) : 0;
    for await (const stale of isShort ? [] : findDeletedKeys(this.#options, stored, { check })) {
      if (!(await this.#catchUp(copy))) return;
      try {
        await this.#pause(copy, stale);
        const found = stale.keys.size;
        for (const [key, origin] of stale.keys) if (!mayDelete || origin === UNMAPPED) stale.keys.delete(key);
        left += found - stale.keys.size;
        if (stale.keys.size > 0) await this.#delete(copy, stale);
      } finally {
        copy.isPaused = false;
        this.#copier.reassign();
      }
    }
    Object.assign(stored, { hasGap: copy.gaps !== gaps, staleKeys: left || undefined }).save();
    await this.#copier.saved();
  }

  #check(copy: PartitionCopy): void {
    if (!this.#copier.isCopying(copy)) throw new KtsError('the partition is not being copied');
  }

  /** The cleaner may have run during the comparison. Returns false if another partition must be repaired first. */
  async #catchUp(copy: PartitionCopy): Promise<boolean> {
    const { source } = this.#options;
    for (this.#goals.delete(copy); !this.#hasCaughtUp(copy); await pause(source.runtime, POLL_MS)) {
      this.#check(copy);
      if (this.#waitsForRepair(copy)) return false;
      await this.#setGoals([copy]);
    }
    return true;
  }

  /** Removes the keys that were only replaced. The pause keeps a new value from getting ahead of a tombstone. */
  async #pause(copy: PartitionCopy, stale: StaleKeys): Promise<void> {
    const { source } = this.#options;
    const { stored } = copy;
    copy.isPaused = true;
    this.#copier.reassign();
    await this.#copier.saved();
    await this.#dropReplaced(copy, stale);
    // Every key is absent from a recreated topic.
    if ((await boundOf(source, stored, 'end')) < stored.next) throw new KtsError('it was truncated in the source');
    await this.#sources.confirm(stored.topic);
    this.#check(copy);
  }

  /** An application that has failed over may have written values after the mirror's last record. */
  async #dropReplaced({ stored }: PartitionCopy, { keys, targetEnd }: StaleKeys): Promise<void> {
    const { target } = this.#options;
    const end = Math.max(stored.targetEnd, await boundOf(target, stored.target, 'end'));
    for await (const records of readRange(target, stored.target, targetEnd, end)) {
      this.#copier.repairSteps++;
      for (const { key } of records) if (key !== null) keys.delete(key.toString('latin1'));
    }
  }

  async #delete(copy: PartitionCopy, stale: StaleKeys): Promise<void> {
    const { stored } = copy;
    const { maxBatchBytes } = this.#copier.topics.get(stored.topic) as TopicCopies;
    const saving = saveValues(this.#options, stored, stale.keys, maxBatchBytes, () => this.#copier.repairSteps++);
    await needing('target', `Write on ${stored.removedTopic}`, saving);
    await this.#dropReplaced(copy, stale);
    const keys = [...stale.keys.keys()];
    for (const some of chunksOf(keys, TOMBSTONES_PER_COMMIT)) {
      const part = some.map((key) => Buffer.from(key, 'latin1'));
      await this.#copier.deleteKeys(copy, part);
      this.#copier.repairSteps++;
    }
  }
}
