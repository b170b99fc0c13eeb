/**
 * The share groups on the partitions that this broker leads (Kafka's SharePartitionManager): their sessions, and the state of
 * each group in each partition while one of its members fetches here. Without share groups it is empty and does nothing.
 */

import type { BrokerConfig } from '../../config/broker-config.ts';
import type { SharePersister } from '../../coordinator/share/persister.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Clock, Timers } from '../../runtime/runtime.ts';
import type { Partition } from '../partition/partition.ts';
import type { DeadLetters } from './dead-letters.ts';
import { type ShareGroupSettings, shareGroupSettings } from './share-group-settings.ts';
import { SharePartition } from './share-partition.ts';
import { keyOf, type ShareSession, ShareSessions, type TopicIdPartition } from './share-sessions.ts';

export interface SharePartitionsOptions {
  readonly persister: SharePersister;
  /** Left out where records that are given up go nowhere. */
  readonly deadLetters?: Pick<DeadLetters, 'isWanted' | 'write'>;
  readonly clock: Clock;
  readonly timers: Timers;
  /** The configuration as of now. */
  readonly config: () => BrokerConfig;
  /** The committed metadata as of now. */
  readonly image: () => MetadataImage;
}

export class SharePartitions {
  readonly sessions = new ShareSessions();
  readonly #options: SharePartitionsOptions;
  readonly #byGroup = new Map<string, Map<string, SharePartition>>();

  constructor(options: SharePartitionsOptions) {
    this.#options = options;
  }

  settings(groupId: string): ShareGroupSettings {
    return shareGroupSettings(this.#options.config(), this.#options.image(), groupId);
  }

  /** Undefined where no member of the group has fetched from this leader. */
  find(groupId: string, one: TopicIdPartition): SharePartition | undefined {
    return this.#byGroup.get(groupId)?.get(keyOf(one));
  }

  /** The state of a group in a partition that this broker leads. It is loaded when it is first asked for. */
  open(groupId: string, one: TopicIdPartition, partition: Partition): SharePartition {
    const known = this.find(groupId, one);
    // Asking a state that is out of date takes it out of the map.
    if (known !== undefined && known.partition === partition && known.check() === ErrorCode.NONE) return known;
    const { persister, clock, timers, deadLetters } = this.#options;
    const opened = new SharePartition({
      ...(deadLetters && { deadLetters }),
      key: { groupId, ...one },
      partition,
      persister,
      clock,
      timers,
      settings: () => this.settings(groupId),
      initialOffset: () => this.#initialOffset(groupId, partition),
      hasMembers: () => this.sessions.hasGroup(groupId),
      onClosed: (closed) => this.#forget(closed),
    });
    const ofGroup = this.#byGroup.get(groupId) ?? new Map<string, SharePartition>();
    this.#byGroup.set(groupId, ofGroup.set(keyOf(one), opened));
    return opened;
  }

  /** Begins a member's session, which lasts no longer than its connection. Null where there are too many. */
  join(
    requester: { readonly groupId: string; readonly memberId: string },
    partitions: readonly TopicIdPartition[],
    connection: Pick<RequestContext, 'onConnectionClosed'>,
  ): ShareSession | null {
    const maxSessions = this.#options.config()['group.share.max.share.sessions'];
    const session = this.sessions.begin(requester, partitions, maxSessions);
    if (session !== null) session.takeBack = connection.onConnectionClosed(() => void this.leave(session));
    return session;
  }

  /** A member is done here, or its connection has ended: others get the records that it holds. */
  async leave(session: ShareSession): Promise<void> {
    if (!this.sessions.isOpen(session)) return;
    this.sessions.end(session);
    const { groupId, memberId, partitions } = session;
    const held = [...partitions.values()].map((one) => this.find(groupId, one));
    await Promise.allSettled(held.map((one) => one?.release(memberId)));
    if (this.sessions.hasGroup(groupId)) return;
    for (const one of [...(this.#byGroup.get(groupId)?.values() ?? [])]) one.closeWithoutMembers();
  }

  #forget(closed: SharePartition): void {
    const { groupId } = closed.key;
    const ofGroup = this.#byGroup.get(groupId);
    if (ofGroup?.get(keyOf(closed.key)) === closed) ofGroup.delete(keyOf(closed.key));
    if (ofGroup?.size === 0) this.#byGroup.delete(groupId);
  }

  #initialOffset(groupId: string, { log, epochStartOffset }: Partition): number {
    const { offsetReset } = this.settings(groupId);
    // The high watermark of a new leader is that of an epoch before, until it has reached its own.
    const end = Math.max(log.highWatermark, epochStartOffset ?? 0);
    if (offsetReset === 'latest') return end;
    if (offsetReset === 'earliest') return log.logStartOffset;
    const found = log.offsetForTimestamp(this.#options.clock.nowMs() - offsetReset.durationMs);
    return found?.offset ?? end;
  }
}
