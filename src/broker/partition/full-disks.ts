/**
 * Removes replicas on a full disk from the ISR. Such a replica accepts no records, so acks=all writes would wait for
 * it, or fail while it leads. The broker reports the replica's directory as lost (AssignReplicasToDirs), which also
 * moves leadership, and reports the real directory again once the metadata shows the change (DirectoryMoves). The
 * replica then follows, and rejoins the ISR when it has caught up.
 *
 * Invariant: the last ISR member stays and keeps serving reads. Members leave one at a time, leader first, because two
 * that leave together could be the last two. A replica that has left may not leave again for a minute, and this backoff
 * doubles on each quick repeat. If all disks are full it catches up immediately, so leadership would otherwise rotate
 * endlessly and write metadata records for every move.
 */
import type { Logger } from '../../base/logger.ts';
import { LOST_DIR, type Uuid } from '../../base/uuid.ts';
import type { TimerHandle, Timers } from '../../runtime/runtime.ts';
import type { Partition } from './partition.ts';
import type { ReplicaManager } from './replica-manager.ts';

const CHECK_INTERVAL_MS = 500;
const CHECKS_BETWEEN_LEAVES = 120;
const MAX_CHECKS_BETWEEN_LEAVES = 64 * CHECKS_BETWEEN_LEAVES;

export interface FullDisksOptions {
  readonly nodeId: number;
  readonly replicas: Pick<ReplicaManager, 'all'>;
  /** Returns the number of appends that failed because a disk was full. */
  readonly rejectedWrites: () => number;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly assignDirectory: (topicId: Uuid, partition: number, directoryId: Uuid) => void;
}

interface Waiting {
  readonly partitionEpoch: number;
  checks: number;
}

interface Pause {
  /** The number of checks for which the replica stays in the ISR. The backoff is forgotten after twice that number. */
  readonly checks: number;
  past: number;
}

export class FullDisks {
  readonly #options: FullDisksOptions;
  /** How many times each partition on a full disk has been checked since its ISR changed. */
  readonly #waiting = new Map<Partition, Waiting>();
  /** Partitions whose ISR this broker left recently. */
  readonly #left = new Map<Partition, Pause>();
  #rejectedWrites = 0;
  /** At least one log was out of space at the last check. */
  #isFull = false;
  #timer: TimerHandle | null = null;

  constructor(options: FullDisksOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = this.#options.timers.after(
      CHECK_INTERVAL_MS,
      () => {
        this.#check();
        this.start();
      },
      { unref: true },
    );
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }

  #check(): void {
    for (const [partition, pause] of this.#left) {
      if (++pause.past >= 2 * pause.checks) this.#left.delete(partition);
    }
    // Skip the scan if nothing has failed: a broker may have many thousands of partitions, and disks are rarely full.
    const rejectedWrites = this.#options.rejectedWrites();
    if (rejectedWrites === this.#rejectedWrites && !this.#isFull) return;
    this.#rejectedWrites = rejectedWrites;
    this.#isFull = false;
    for (const partition of this.#options.replicas.all()) {
      const { lacksSpace } = partition.log.health;
      if (lacksSpace) this.#isFull = true;
      if (lacksSpace && this.#mayLeave(partition)) this.#wait(partition);
      else if (this.#waiting.size > 0) this.#waiting.delete(partition);
    }
  }

  #mayLeave(partition: Partition): boolean {
    const { isr, isClosed } = partition;
    if (isClosed || isr.length < 2 || !isr.includes(this.#options.nodeId)) return false;
    const pause = this.#left.get(partition);
    return pause === undefined || pause.past >= pause.checks;
  }

  #wait(partition: Partition): void {
    const { partitionEpoch } = partition;
    let waiting = this.#waiting.get(partition);
    if (waiting?.partitionEpoch !== partitionEpoch) {
      waiting = { partitionEpoch, checks: 0 };
      this.#waiting.set(partition, waiting);
    }
    if (waiting.checks++ === this.#turnOf(partition)) this.#leave(partition);
  }

  /** Returns the number of checks to wait: none for the leader, then two more for each follower in the ISR. */
  #turnOf({ isLeader, leader, isr }: Partition): number {
    if (isLeader) return 0;
    const followers = isr.filter((id) => id !== leader).sort((a, b) => a - b);
    return 2 * (followers.indexOf(this.#options.nodeId) + 1);
  }

  #leave(partition: Partition): void {
    const { name, id, log } = partition;
    const { logger, assignDirectory } = this.#options;
    const checks = 2 * (this.#left.get(partition)?.checks ?? CHECKS_BETWEEN_LEAVES / 2);
    this.#left.set(partition, { checks: Math.min(checks, MAX_CHECKS_BETWEEN_LEAVES), past: 0 });
    logger.warn(`The disk of ${log.directory} is full: this replica of ${name} is leaving the ISR until it catches up`);
    // The next append finds out again whether there is space.
    log.health.lacksSpace = false;
    assignDirectory(log.topicId, id, LOST_DIR);
  }
}
