/**
 * Commits each partition's offset below which every record has finished, one commit at a time.
 *
 * With a transactional id, the output of exactly those records goes into the same transaction. Output stays in memory
 * until then, so an aborted transaction is repeated without calling a handler again.
 */
import type { TimerHandle } from '../../runtime/runtime.ts';
import { isHarmless } from '../consumer/commits.ts';
import type { Consumer } from '../consumer/consumer.ts';
import type { OffsetToCommit } from '../consumer/record.ts';
import type { TopicPartitionState } from '../consumer/topic-partition-state.ts';
import type { Job } from './job.ts';
import type { Obstacles } from './obstacles.ts';
import type { PartitionWork } from './partition-work.ts';
import type { Scheduler } from './scheduler.ts';
import type { WorkerSettings } from './settings.ts';
import { isTemporaryAbort, type Transactions } from './transactions.ts';

export interface CommitterOptions {
  readonly consumer: Consumer;
  readonly transactions: Transactions | undefined;
  readonly scheduler: Scheduler;
  readonly settings: WorkerSettings;
  readonly obstacles: Obstacles;
  readonly onCommitted: ((offsets: readonly OffsetToCommit[]) => void) | undefined;
  readonly onFatal: (error: Error) => void;
}

interface Progress {
  readonly state: TopicPartitionState;
  readonly offset: OffsetToCommit;
  readonly jobs: readonly Job[];
}

export class Committer {
  readonly #options: CommitterOptions;
  #running: Promise<void> = Promise.resolve();
  /** The commit that starts when the running one has ended. */
  #queued: Promise<void> | undefined;
  #timer: TimerHandle | undefined;
  #isEarly = false;
  #isClosed = false;

  constructor(options: CommitterOptions) {
    this.#options = options;
    this.#commitIn(options.settings.commitIntervalMs);
  }

  /** Commits what has finished by now. Never rejects. */
  commit(): Promise<void> {
    if (this.#queued !== undefined) return this.#queued;
    this.#running = this.#running.then(async () => {
      this.#queued = undefined;
      await this.#commit().catch((error: Error) => {
        if (!this.#isClosed) this.#options.onFatal(error);
        this.close();
      });
    });
    this.#queued = this.#running;
    return this.#queued;
  }

  /** Commits all that these partitions have finished, which can take several transactions. */
  async flush(works: readonly PartitionWork[]): Promise<void> {
    do await this.commit();
    while (!this.#isClosed && works.some(this.#hasFinishedJobs));
  }

  /** Warns if these partitions are given up with records that a handler has received, but that are not committed. */
  reportUncommitted(works: readonly PartitionWork[]): void {
    const { consumer } = this.#options;
    const names = works
      .filter((work) => work.startedOffset >= Math.max(0, consumer.stateOf(work)?.committedOffset ?? 0))
      .map(({ topic, partition }) => `${topic}-${partition}`);
    if (names.length === 0) return;
    const line = `records of ${names.join(', ')} were started but not committed; the group will deliver them again`;
    consumer.cluster.reporter.log('warn', () => line);
  }

  /** Starts the next transaction early, because only its commit frees the buffer. */
  commitEarly(): void {
    if (this.#isEarly || this.#options.transactions === undefined) return;
    this.#isEarly = true;
    this.#commitIn(0);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #commitIn(ms: number): void {
    const { consumer, settings } = this.#options;
    this.#timer?.cancel();
    if (this.#isClosed) return;
    this.#timer = consumer.cluster.runtime.timers.after(ms, () => {
      this.#commitIn(settings.commitIntervalMs);
      void this.commit();
    });
  }

  async #commit(): Promise<void> {
    const { consumer, scheduler, transactions, obstacles, onCommitted } = this.#options;
    let isLimited = false;
    const commitOnce = async (): Promise<void> => {
      const { assigned } = scheduler;
      const maxBytes = transactions && transactions.maxBytes / assigned.filter(this.#hasFinishedJobs).length;
      const all = assigned.flatMap((work) => this.#progressOf(work, maxBytes) ?? []);
      isLimited = all.some(({ jobs }) => jobs.at(-1)?.next?.output !== undefined);
      if (all.length === 0) return;
      const offsets = all.map(({ offset }) => offset);
      await (transactions ? this.#transact(transactions, all) : consumer.commit(offsets));
      onCommitted?.(offsets);
    };
    if (transactions) await obstacles.retry('committing', commitOnce, () => this.#isClosed, isTemporaryAbort);
    // The next commit covers the offsets of one that a rebalance or an outage has interrupted.
    else if (!this.#isClosed) await commitOnce().catch((error: unknown) => isHarmless(error) || Promise.reject(error));
    // A partition whose own jobs are stuck may have room again, now that others have finished theirs.
    for (const work of scheduler.assigned) scheduler.wake(work);
    this.#isEarly = false;
    if (isLimited) this.commitEarly();
  }

  readonly #hasFinishedJobs = (work: PartitionWork): boolean =>
    work.hasFinishedJobs && this.#progressOf(work, 1) !== undefined;

  /** Returns undefined if the partition has nothing to commit. */
  #progressOf(work: PartitionWork, maxBytes: number | undefined): Progress | undefined {
    const { consumer } = this.#options;
    // The coordinator would reject the offset of a deleted topic, and with it the whole transaction.
    if (consumer.cluster.metadata.partition(work.topic, work.partition) === undefined) return undefined;
    const state = consumer.stateOf(work);
    if (state?.position === undefined || state.consumed === undefined) return undefined;
    const { position, jobs } = work.progress(maxBytes);
    // The starting point is committed too. With `latest`, the next owner would otherwise skip to a later end.
    const reached = position.offset < 0 ? state.consumed : position;
    const limit = Math.min(state.position.offset, work.chunks.restartOffset);
    const { offset, leaderEpoch } = reached.offset > limit ? { offset: limit, leaderEpoch: -1 } : reached;
    if (offset === state.committedOffset && jobs.length === 0) return undefined;
    return { state, jobs, offset: { topic: work.topic, partition: work.partition, offset, leaderEpoch } };
  }

  async #transact(transactions: Transactions, all: readonly Progress[]): Promise<void> {
    const jobs = all.flatMap((progress) => progress.jobs);
    await transactions.commit(
      all.map(({ offset }) => offset),
      jobs.flatMap(({ output }) => output ?? []),
    );
    for (const { state, offset } of all) state.committedOffset = offset.offset;
    for (const job of jobs) if (!job.isDiscarded) job.work.remove(job);
  }
}
