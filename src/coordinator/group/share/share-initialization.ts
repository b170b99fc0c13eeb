/**
 * Records which partitions of a share group are being initialized at the share coordinator, before the request and
 * after its response. Attempts are tracked only in memory, so a broker that takes over the group sends the request
 * again.
 *
 * Invariant: `share.auto.offset.reset` applies only to the partitions that exist when a group first subscribes to their
 * topic. Later partitions are read from their beginning.
 */
import { getOrCreate } from '../../../base/maps.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { type Assignment, NO_ASSIGNMENT } from '../consumer/assignment.ts';
import type { Group } from '../group.ts';
import { type GroupContext, type GroupResult, NOTHING } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { timeoutsOf } from '../group-timeouts.ts';
import { ShareGroup } from './share-group.ts';
import { beginInitializing, difference, endInitializing, sharePartitionsValue } from './share-partitions.ts';

/** Start offsets by topic id and partition. */
export type StartOffsets = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

export const NO_START_OFFSETS: StartOffsets = new Map();
/** The partition's leader applies `share.auto.offset.reset`. */
const BY_RESET_POLICY = -1;

interface Attempt {
  /** Initialization is not retried before this time. */
  readonly untilMs: number;
  readonly isInFlight: boolean;
}

export class ShareInitialization {
  readonly #context: GroupContext;
  /** The last attempt for each group that has uninitialized partitions. */
  readonly #attempts = new Map<string, Attempt>();
  /** The start offsets of unfinished attempts, by `topicId partition`, so that a retry uses the same ones. */
  readonly #chosen = new WeakMap<Group, Map<string, number>>();

  constructor(context: GroupContext) {
    this.#context = context;
  }

  /** Reports whether a request to the share coordinator is in flight. */
  isInFlight(groupId: string): boolean {
    return this.#attempts.get(groupId)?.isInFlight === true;
  }

  /** Returns the partitions to initialize now, and adds the record that must be written first. */
  begin(group: ShareGroup, topicNames: Iterable<string>, records: GroupRecord[]): StartOffsets {
    const { clock, image } = this.#context;
    const { groupId, latest } = group;
    const { partitions } = latest;
    const attempt = this.#attempts.get(groupId);
    const mayRepeat = attempt === undefined || clock.monotonicMs() >= attempt.untilMs;
    const missing = this.#missing(topicNames, partitions.initialized);
    const added = mayRepeat ? missing : difference(missing, partitions.initializing);
    if (added.size === 0) return NO_START_OFFSETS;
    const value = sharePartitionsValue(beginInitializing(partitions, added), image());
    records.push({ kind: 'share-partitions', groupId, value });
    const offsetsOf = (topicId: Uuid, numbers: Iterable<number>) =>
      new Map(Array.from(numbers, (partition) => [partition, this.#startOffset(group, topicId, partition)]));
    return new Map(Array.from(added, ([topicId, numbers]) => [topicId, offsetsOf(topicId, numbers)]));
  }

  #startOffset(group: ShareGroup, topicId: Uuid, partition: number): number {
    const { initializing, initialized } = group.latest.partitions;
    if (initializing.get(topicId)?.has(partition)) {
      // The records do not say what a previous coordinator chose.
      const fallback = initialized.has(topicId) ? 0 : BY_RESET_POLICY;
      return this.#chosen.get(group)?.get(`${topicId} ${partition}`) ?? fallback;
    }
    if (initialized.has(topicId) || initializing.has(topicId)) return 0;
    // The heartbeat that subscribes to a topic also records its partitions, so this topic was created afterwards.
    const name = this.#context.image().topics.byId(topicId)?.name;
    return name !== undefined && group.isSubscribedTo(name) ? 0 : BY_RESET_POLICY;
  }

  /** Called once the record from `begin` is in the log. */
  onBegun(groupId: string, offsets = NO_START_OFFSETS): void {
    const { clock, config, groups } = this.#context;
    const group = groups.get(groupId) as Group;
    const chosen = getOrCreate(this.#chosen, group, () => new Map());
    for (const [topicId, ofTopic] of offsets) {
      for (const [partition, offset] of ofTopic) chosen.set(`${topicId} ${partition}`, offset);
    }
    this.#attempts.set(groupId, {
      untilMs: clock.monotonicMs() + config.share.initializeRetryIntervalMs,
      isInFlight: true,
    });
  }

  /** Records which partitions the share coordinator has initialized. Those that have failed remain initializing. */
  end(groupId: string, done: Assignment, failed: Assignment): GroupResult {
    const { clock, config, groups, image } = this.#context;
    const group = groups.get(groupId);
    if (!(group instanceof ShareGroup)) {
      this.#attempts.delete(groupId);
      return NOTHING;
    }
    if (failed.size === 0) this.#attempts.delete(groupId);
    else {
      const { heartbeatIntervalMs } = timeoutsOf(image(), group, config.share);
      this.#attempts.set(groupId, { untilMs: clock.monotonicMs() + heartbeatIntervalMs, isInFlight: false });
    }
    const partitions = endInitializing(group.latest.partitions, done);
    if (partitions.initializing.size === 0) this.#chosen.delete(group);
    const value = sharePartitionsValue(partitions, image());
    return { ...NOTHING, replay: true, records: [{ kind: 'share-partitions', groupId, value }] };
  }

  /** Finds uninitialized partitions. Runs on every heartbeat and rarely finds any. */
  #missing(topicNames: Iterable<string>, initialized: Assignment): Assignment {
    const { topics } = this.#context.image();
    const incomplete = new Map<string, ReadonlySet<number>>();
    for (const name of topicNames) {
      const topic = topics.byName(name);
      if (topic !== undefined && initialized.get(topic.id)?.size !== topic.partitions.length)
        incomplete.set(topic.id, new Set(topic.partitions.keys()));
    }
    return incomplete.size === 0 ? NO_ASSIGNMENT : difference(incomplete, initialized);
  }
}
