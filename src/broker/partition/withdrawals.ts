/**
 * Withdraws replicas that cannot replicate: their disk is full or has stalled, or their topic needs a remote store.
 * Otherwise acks=all writes would wait for such a replica, or fail while it leads. No request exists for this, so the
 * broker reports the replica's directory as lost (AssignReplicasToDirs), which removes it from the ISR and moves
 * leadership. The replica does not fetch while it is withdrawn, because a leader takes back any follower that has caught
 * up, and an idle one always has.
 *
 * Invariant: the last ISR member stays and keeps serving reads. Members leave one at a time, leader first, because two
 * that leave together could be the last two. Every disk may be equally full or slow, so repeated departures are delayed
 * more and more, or leadership would rotate endlessly.
 */
import type { Logger } from '../../base/logger.ts';
import { LOST_DIR, type Uuid } from '../../base/uuid.ts';
import { STALL_TIMEOUT } from '../../config/keys/kts-keys.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import { NO_LEADER } from '../../metadata/image.ts';
import type { Runtime, TimerHandle } from '../../runtime/runtime.ts';
import type { LogDirectory } from '../../storage/directories/log-directory.ts';
import type { Followers } from '../replication/replica-fetchers.ts';
import type { Partition, WithdrawalReason } from './partition.ts';
import type { ReplicaManager } from './replica-manager.ts';
import { StallLimits } from './stall-limits.ts';

const CHECK_INTERVAL_MS = 500;
/**
 * How long a replica on a full disk stays away: long enough for producers to retry, so that it falls behind, and short
 * enough for DeleteRecords to reach it. The time doubles with each repeat.
 */
const FIRST_ABSENCE_MS = 5000;
const MAX_ABSENCE_MS = 20_000;
/** After two departures, a leader on a full disk stays for this long. The time doubles with each repeat. */
const FIRST_STAY_MS = 60_000;
const MAX_STAY_MS = 64 * FIRST_STAY_MS;

export interface WithdrawalsOptions {
  readonly nodeId: number;
  readonly replicas: Pick<ReplicaManager, 'all' | 'hosted'>;
  readonly directories: readonly LogDirectory[];
  readonly followers: Followers;
  readonly runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly logger: Logger;
  /** Infinite if replicas never leave because of a stalled disk. */
  readonly stallTimeoutMs: number;
  /** `replica.lag.time.max.ms` */
  readonly maxLagMs: () => number;
  /** Whether the controller accepts AssignReplicasToDirs, which needs metadata.version 3.7-IV2. */
  readonly canAssignDirectories: () => boolean;
  readonly assignDirectory: (topicId: Uuid, partition: number, directoryId: Uuid) => void;
}

interface Waiting {
  readonly partitionEpoch: number;
  checks: number;
}

interface Absence {
  readonly sinceMs: number;
  readonly leaderEpoch: number;
}

/** The recent departures of a replica on a full disk. */
interface Departures {
  readonly count: number;
  readonly lastMs: number;
}

export class Withdrawals {
  readonly #options: WithdrawalsOptions;
  readonly #stalls: StallLimits;
  /** How many times each replica that should leave has been checked since its ISR changed. */
  #waiting = new Map<Partition, Waiting>();
  readonly #absent = new Map<Partition, Absence>();
  readonly #departures = new Map<Partition, Departures>();
  #rejectedWrites = 0;
  /** A broker may have many thousands of partitions, so they are scanned only while there may be a reason to leave. */
  #needsScan = true;
  #hasWarnedOfVersion = false;
  #timer: TimerHandle | null = null;

  constructor(options: WithdrawalsOptions) {
    this.#options = options;
    this.#stalls = new StallLimits(options);
  }

  start(): void {
    const check = (): void => {
      this.#check();
      this.start();
    };
    this.#timer = this.#options.runtime.timers.after(CHECK_INTERVAL_MS, check, { unref: true });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }

  /**
   * A topic may have become tiered. Its replicas outside the ISR withdraw at once, as after a restart, because they
   * could rejoin before the next check and replace the leader.
   */
  onMetadataUpdate({ configs, topics }: Pick<MetadataDelta, 'configs' | 'topics'>): void {
    this.#needsScan ||= configs.size > 0;
    const { nodeId, replicas, canAssignDirectories } = this.#options;
    for (const { name, partitions } of topics.values()) {
      for (const { partitionId, isr, leader } of partitions.values()) {
        if (isr.includes(nodeId) || leader === NO_LEADER) continue;
        const partition = replicas.hosted(name, partitionId);
        if (partition === undefined || !isPresent(partition)) continue;
        if (partition.settings().lacksRemoteStorage && canAssignDirectories()) this.#leave(partition, 'tiered');
      }
    }
  }

  #check(): void {
    const { runtime, directories, replicas } = this.#options;
    const nowMs = runtime.clock.monotonicMs();
    this.#stalls.update();
    for (const [partition, absence] of this.#absent) {
      if (this.#isOver(partition, absence, nowMs)) this.#return(partition);
    }
    for (const [partition, { count, lastMs }] of this.#departures) {
      if (nowMs - lastMs >= 2 * Math.max(FIRST_STAY_MS, stayMs(count))) this.#departures.delete(partition);
    }
    const rejectedWrites = directories.reduce((sum, { fullDiskRejections }) => sum + fullDiskRejections, 0);
    if (!this.#needsScan && rejectedWrites === this.#rejectedWrites && !this.#stalls.hasStalledDisk) return;
    this.#rejectedWrites = rejectedWrites;
    this.#needsScan = false;
    const waiting = this.#waiting;
    this.#waiting = new Map();
    for (const partition of replicas.all()) {
      const reason = isPresent(partition) ? this.#reasonOf(partition) : null;
      if (reason === null) continue;
      if (!this.#options.canAssignDirectories()) {
        this.#warnOfOldVersion();
        return;
      }
      this.#needsScan = true;
      if (this.#mayLeave(partition, reason, nowMs)) this.#leaveInTurn(partition, reason, waiting.get(partition));
    }
  }

  #warnOfOldVersion(): void {
    if (this.#hasWarnedOfVersion) return;
    this.#hasWarnedOfVersion = true;
    this.#options.logger.warn(
      'Replicas on a full or stalled disk, or of a tiered topic, cannot leave the ISR, because metadata.version is below 3.7-IV2. Raise it with kts features upgrade',
    );
  }

  #reasonOf(partition: Partition): WithdrawalReason | null {
    if (this.#stalls.isStalled(partition.log)) return 'stalled';
    if (partition.settings().lacksRemoteStorage) return 'tiered';
    return partition.log.health.lacksSpace ? 'full' : null;
  }

  #mayLeave(partition: Partition, reason: WithdrawalReason, nowMs: number): boolean {
    const { isr, isLeader, log, requiredInsync } = partition;
    // A replica on a full disk that is not in the ISR cannot catch up, so it may keep fetching.
    if (!isr.includes(this.#options.nodeId)) return reason !== 'full' && partition.leader !== NO_LEADER;
    if (isr.length < 2) return false;
    // Slow writes are better than none, up to the lag for which a leader would remove a follower anyway.
    if (reason === 'stalled' && isr.length <= requiredInsync)
      return this.#stalls.stallMs(log) >= this.#options.maxLagMs();
    // A follower's disk is full only if the leader's is not, so followers cause no rotation.
    const departures = reason === 'full' && isLeader ? this.#departures.get(partition) : undefined;
    return departures === undefined || nowMs - departures.lastMs >= stayMs(departures.count);
  }

  #leaveInTurn(partition: Partition, reason: WithdrawalReason, before: Waiting | undefined): void {
    const { partitionEpoch } = partition;
    const waiting = before?.partitionEpoch === partitionEpoch ? before : { partitionEpoch, checks: 0 };
    if (waiting.checks++ < this.#turnOf(partition)) this.#waiting.set(partition, waiting);
    else this.#leave(partition, reason);
  }

  /** Returns the number of checks to wait: none for the leader, then two more for each follower in the ISR. */
  #turnOf({ isLeader, leader, isr }: Partition): number {
    if (isLeader) return 0;
    const followers = isr.filter((id) => id !== leader).sort((a, b) => a - b);
    return 2 * (followers.indexOf(this.#options.nodeId) + 1);
  }

  #leave(partition: Partition, reason: WithdrawalReason): void {
    const { id, log, leaderEpoch } = partition;
    const { runtime, logger, followers, assignDirectory } = this.#options;
    const nowMs = runtime.clock.monotonicMs();
    logger.warn(this.#explain(partition, reason));
    partition.withdrawal = reason;
    this.#absent.set(partition, { sinceMs: nowMs, leaderEpoch });
    followers.unfollow(partition);
    assignDirectory(log.topicId, id, LOST_DIR);
    if (reason === 'stalled') this.#stalls.recordDeparture(log);
    if (reason !== 'full') return;
    this.#departures.set(partition, { count: (this.#departures.get(partition)?.count ?? 0) + 1, lastMs: nowMs });
    // The next append finds out again whether there is space.
    log.health.lacksSpace = false;
  }

  #explain({ name, topic, log, isLeader }: Partition, reason: WithdrawalReason): string {
    const leaves = `this replica of ${name} is ${isLeader ? 'giving up leadership and ' : ''}leaving the ISR`;
    if (reason === 'full') return `The disk of ${log.directory} is full: ${leaves} until it catches up`;
    if (reason === 'tiered') {
      return `Topic ${topic} now uses tiered storage, which is not enabled on this broker: ${leaves}. Set kts.remote.storage.url, or reassign the replica`;
    }
    const stallMs = Math.round(this.#stalls.stallMs(log));
    return `The disk of ${log.directory} has not responded for ${stallMs} ms (${STALL_TIMEOUT}): ${leaves} until it does`;
  }

  #isOver(partition: Partition, { sinceMs, leaderEpoch }: Absence, nowMs: number): boolean {
    const { withdrawal, isClosed, isLeader, log } = partition;
    if (isClosed) return true;
    if (withdrawal === 'stalled') return this.#stalls.hasRecovered(log);
    // The controller has elected this replica again, because no other one can lead.
    if (isLeader && partition.leaderEpoch > leaderEpoch) return true;
    if (withdrawal === 'tiered') return !partition.settings().lacksRemoteStorage;
    const count = this.#departures.get(partition)?.count ?? 1;
    return nowMs - sinceMs >= Math.min(FIRST_ABSENCE_MS * 2 ** (count - 1), MAX_ABSENCE_MS);
  }

  #return(partition: Partition): void {
    const { id, log, leader, leaderEpoch, withdrawal } = partition;
    const { nodeId, followers, assignDirectory } = this.#options;
    this.#absent.delete(partition);
    this.#needsScan = true;
    partition.withdrawal = null;
    if (partition.isClosed) return;
    // On a full disk, DirectoryMoves has reported the real directory as soon as the replica had left the ISR.
    if (withdrawal !== 'full') assignDirectory(log.topicId, id, log.directoryId);
    if (leader !== nodeId && leader !== NO_LEADER) followers.follow(partition, leader, leaderEpoch);
  }
}

function isPresent({ isClosed, withdrawal }: Partition): boolean {
  return !isClosed && withdrawal === null;
}

function stayMs(departures: number): number {
  return departures < 2 ? 0 : Math.min(FIRST_STAY_MS * 2 ** (departures - 2), MAX_STAY_MS);
}
