/**
 * Records which partitions of a share group are being initialized at the share coordinator, before the request and
 * after its response. Attempts are tracked only in memory, so a broker that takes over the group sends the request
 * again.
 */
import { type Assignment, NO_ASSIGNMENT } from '../consumer/assignment.ts';
import { type GroupContext, type GroupResult, NOTHING } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { timeoutsOf } from '../group-timeouts.ts';
import { ShareGroup } from './share-group.ts';
import { beginInitializing, difference, endInitializing, sharePartitionsValue } from './share-partitions.ts';

interface Attempt {
  /** Initialization is not retried before this time. */
  readonly untilMs: number;
  readonly isInFlight: boolean;
}

export class ShareInitialization {
  readonly #context: GroupContext;
  /** The last attempt for each group that has uninitialized partitions. */
  readonly #attempts = new Map<string, Attempt>();

  constructor(context: GroupContext) {
    this.#context = context;
  }

  /** Reports whether a request to the share coordinator is in flight. */
  isInFlight(groupId: string): boolean {
    return this.#attempts.get(groupId)?.isInFlight === true;
  }

  /** Returns the partitions to initialize now, and adds the record that must be written first. */
  begin(group: ShareGroup, topicNames: Iterable<string>, records: GroupRecord[]): Assignment {
    const { clock, image } = this.#context;
    const { groupId, latest } = group;
    const { partitions } = latest;
    const attempt = this.#attempts.get(groupId);
    const mayRepeat = attempt === undefined || clock.monotonicMs() >= attempt.untilMs;
    if (!mayRepeat && !attempt.isInFlight) return NO_ASSIGNMENT;
    const missing = this.#missing(topicNames, partitions.initialized);
    const added = mayRepeat ? missing : difference(missing, partitions.initializing);
    if (added.size === 0) return NO_ASSIGNMENT;
    const value = sharePartitionsValue(beginInitializing(partitions, added), image());
    records.push({ kind: 'share-partitions', groupId, value });
    return added;
  }

  /** Called once the record from `begin` is in the log. */
  onBegun(groupId: string): void {
    const { clock, config } = this.#context;
    this.#attempts.set(groupId, {
      untilMs: clock.monotonicMs() + config.share.initializeRetryIntervalMs,
      isInFlight: true,
    });
  }

  /** Records which partitions the share coordinator has initialized and which have failed. */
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
    const value = sharePartitionsValue(endInitializing(group.latest.partitions, done, failed), image());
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
