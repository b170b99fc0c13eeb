/**
 * Describes this broker's logs of leaderless partitions for its heartbeats, so that the controller can elect the best
 * replica (`controller/partitions/unclean-recovery.ts`). It also maintains the ISR checkpoint, with which a report can
 * prove that an absent replica need not be awaited.
 *
 * It must see each metadata update after the hosted partitions, which stop appending when they lose their leader.
 */
import type { Uuid } from '../../base/uuid.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import {
  EMPTY_IMAGE,
  type MetadataImage,
  NO_LEADER,
  type PartitionImage,
  type TopicImage,
} from '../../metadata/image.ts';
import type { MetadataPublisher } from '../../metadata/loader.ts';
import type { IncompleteReplica, ReplicaLog } from '../../protocol/extensions/replica-fields.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';

type Topic = Pick<TopicImage, 'name' | 'id'>;
type LogPosition = Pick<ReplicaLog, 'startOffset' | 'endOffset' | 'lastEpoch'>;
type CommittedPart = Pick<ReplicaLog, 'damagedCommittedEnd' | 'damagedCommittedEpoch'>;

const OFFLINE: LogPosition = { startOffset: -1, endOffset: -1, lastEpoch: -1 };
const INTACT_START: CommittedPart = { damagedCommittedEnd: -1, damagedCommittedEpoch: -1 };

export class LogReporter implements MetadataPublisher {
  readonly #nodeId: number;
  readonly #logs: LogManager;
  readonly #onNewReport: () => void;
  readonly #leaderless = new Map<Uuid, { readonly topic: Topic; readonly states: Map<number, PartitionImage> }>();
  #image = EMPTY_IMAGE;

  constructor(nodeId: number, logs: LogManager, onNewReport: () => void) {
    this.#nodeId = nodeId;
    this.#logs = logs;
    this.#onNewReport = onNewReport;
    logs.isrCheckpoint.isObsolete = ({ topicId, partitionId }) => {
      const state = this.#image.topics.partitionById(topicId, partitionId);
      return state === undefined || state.isr.length === state.replicas.length;
    };
  }

  /**
   * Returns the replicas that the controller would elect without a comparison, although their logs are missing or shorter
   * than at the clean shutdown. Must be called before the missing logs are created.
   */
  incompleteReplicas(image: MetadataImage): IncompleteReplica[] {
    const found: IncompleteReplica[] = [];
    for (const topic of image.topics.values()) {
      for (const { partitionId, replicas, isr, elr } of topic.partitions) {
        if (replicas.length === 1 || !(isr.includes(this.#nodeId) || elr.includes(this.#nodeId))) continue;
        const log = this.#logOf(topic, partitionId);
        if (log === null || log.gaps.mayBeShortened) found.push({ topicId: topic.id, partitionId });
      }
    }
    return found;
  }

  /** A log that a thread is still writing is left to a later heartbeat. */
  reports(): ReplicaLog[] {
    const reports: ReplicaLog[] = [];
    for (const { topic, states } of this.#leaderless.values()) {
      for (const state of states.values()) {
        const log = this.#logOf(topic, state.partitionId);
        if (log === null || log.unfinishedWrites === null) reports.push(this.#reportOf(topic.id, state, log));
      }
    }
    return reports;
  }

  onMetadataUpdate({ topics, deletedTopics }: MetadataDelta, image: MetadataImage): void {
    this.#image = image;
    for (const id of deletedTopics.keys()) this.#leaderless.delete(id);
    let hasNewReport = false;
    let hasNewEntry = false;
    for (const { name, id, partitions } of topics.values()) {
      const topic = { name, id };
      const states = this.#leaderless.get(id)?.states ?? new Map<number, PartitionImage>();
      for (const state of partitions.values()) {
        states.delete(state.partitionId);
        if (state.replicas.length === 1 || !state.replicas.includes(this.#nodeId)) continue;
        if (state.leader === NO_LEADER) states.set(state.partitionId, state);
        else if (this.#recordIsr(topic, state)) hasNewEntry = true;
      }
      hasNewReport ||= states.size > 0;
      if (states.size > 0) this.#leaderless.set(id, { topic, states });
      else this.#leaderless.delete(id);
    }
    if (hasNewEntry) void this.#logs.isrCheckpoint.write();
    if (hasNewReport) this.#onNewReport();
  }

  /** An ISR member has every committed record. Returns false if the state needs no entry. */
  #recordIsr(topic: Topic, { partitionId, partitionEpoch, leaderEpoch, replicas, isr }: PartitionImage): boolean {
    const log = isr.length < replicas.length && isr.includes(this.#nodeId) ? this.#logOf(topic, partitionId) : null;
    if (log === null) return false;
    const { lastEpoch, endOffset } = positionOf(log);
    const entry = { topicId: topic.id, partitionId, partitionEpoch, leaderEpoch, lastEpoch, endOffset, isr };
    this.#logs.isrCheckpoint.put(entry);
    return true;
  }

  #reportOf(topicId: Uuid, { partitionId, leaderEpoch }: PartitionImage, log: UnifiedLog | null): ReplicaLog {
    const position = log === null ? OFFLINE : positionOf(log);
    const entry = this.#logs.isrCheckpoint.get(topicId, partitionId);
    const proven = entry !== undefined && reaches(position, entry) ? entry : undefined;
    return {
      topicId,
      partitionId,
      currentLeaderEpoch: leaderEpoch,
      ...position,
      provenPartitionEpoch: proven?.partitionEpoch ?? -1,
      provenLeaderEpoch: proven?.leaderEpoch ?? -1,
      provenIsr: proven?.isr ?? [],
      ...(log === null || log.gaps.removedStart === null ? INTACT_START : committedPartOf(log, position)),
    };
  }

  #logOf({ name, id }: Topic, partitionId: number): UnifiedLog | null {
    const log = this.#logs.getLog(name, partitionId);
    return log?.topicId === id && log.health.failure === null ? log : null;
  }
}

function positionOf(log: UnifiedLog): LogPosition {
  const startOffset = log.logStartOffset;
  // A gap before the first segment takes nothing from the log's end.
  const endOffset = log.gaps.firstMissing() ?? log.logEndOffset;
  return { startOffset, endOffset, lastEpoch: epochBefore(log, endOffset) };
}

/** Returns the epoch of the record before `offset`, or -1 if the log has none. */
function epochBefore(log: UnifiedLog, offset: number): number {
  return offset > log.logStartOffset ? log.leaderEpochCache.epochFor(offset - 1) : -1;
}

function committedPartOf(log: UnifiedLog, { endOffset }: LogPosition): CommittedPart {
  const end = Math.min(log.highWatermark, endOffset);
  return { damagedCommittedEnd: end, damagedCommittedEpoch: epochBefore(log, end) };
}

function reaches(position: LogPosition, target: Omit<LogPosition, 'startOffset'>): boolean {
  if (position.startOffset >= target.endOffset) return true;
  // A record of a later epoch follows everything that was committed, even if an uncommitted tail has been truncated.
  if (target.lastEpoch >= 0 && position.lastEpoch > target.lastEpoch) return true;
  return position.lastEpoch >= target.lastEpoch && position.endOffset >= target.endOffset;
}
