/**
 * A member of a share group. Heartbeats send the subscribed topics to the coordinator and return the assignment. There
 * is no generation to agree on, because several members may read the same partition.
 */
import { randomUuid } from '../../base/uuid.ts';
import { api } from '../../network/api.ts';
import { ErrorCode, errorRow } from '../../protocol/error-codes.ts';
import { shareFetchRequest, shareFetchResponse } from '../../protocol/messages/share-fetch.ts';
import {
  type ShareGroupHeartbeatResponse,
  shareGroupHeartbeatRequest,
  shareGroupHeartbeatResponse,
} from '../../protocol/messages/share-group-heartbeat.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { Coordinators } from '../cluster/coordinator.ts';
import { toKafkaError } from '../error-text.ts';
import { isRetriable } from '../unreachable-error.ts';
import type { SharePartition } from './acknowledgements.ts';

const HEARTBEAT = api(shareGroupHeartbeatRequest, shareGroupHeartbeatResponse);
const SHARE_FETCH = api(shareFetchRequest, shareFetchResponse);
const LEAVE_EPOCH = -1;
/**
 * The number of heartbeats that a new member sends in quick succession, because its assignment follows shortly after
 * joining.
 */
const QUICK_BEATS = 10;
const LEAVE_TIMEOUT_MS = 3_000;

export interface ShareMemberOptions {
  readonly cluster: ClusterClient;
  readonly groupId: string;
  readonly rack: string | null;
  readonly maxPollIntervalMs: number;
  readonly onAssigned: (partitions: readonly SharePartition[]) => void;
  readonly onFailure: (error: Error) => void;
}

type Assignment = NonNullable<ShareGroupHeartbeatResponse['assignment']>;

export class ShareMember {
  readonly memberId: string;
  readonly #options: ShareMemberOptions;
  readonly #coordinators: Coordinators;
  readonly #purpose: string;
  #topics: readonly string[] = [];
  #epoch = 0;
  /** Whether the coordinator has acknowledged the current topics. */
  #isSubscriptionSent = false;
  #polledAtMs = 0;
  #timer: TimerHandle | undefined;
  #beating: Promise<void> | undefined;
  #isMember = false;
  #failures = 0;
  #quickBeats = 0;

  constructor(options: ShareMemberOptions) {
    this.#options = options;
    this.#coordinators = new Coordinators(options.cluster);
    this.#purpose = options.cluster.newPurpose('share group');
    this.memberId = randomUuid((size) => options.cluster.runtime.random.bytes(size));
  }

  get topics(): readonly string[] {
    return this.#topics;
  }

  subscribe(topics: readonly string[]): void {
    this.#topics = topics;
    this.#isSubscriptionSent = false;
    this.#isMember = true;
    this.polled();
    this.#scheduleHeartbeat(0);
  }

  /** Called by every poll. Rejoins the group if the member left after max.poll.interval.ms. */
  polled(): void {
    this.#polledAtMs = this.#options.cluster.runtime.clock.monotonicMs();
    if (this.#isMember || this.#topics.length === 0) return;
    this.#isMember = true;
    this.#scheduleHeartbeat(0);
  }

  /** Leaves the group until the next `subscribe`. */
  unsubscribe(): Promise<void> {
    this.#topics = [];
    return this.leave();
  }

  /** Resolves when the coordinator has responded or the request has timed out. */
  async leave(): Promise<void> {
    this.#timer?.cancel();
    this.#isMember = false;
    await this.#beating;
    if (this.#epoch === 0) return;
    this.#epoch = 0;
    try {
      await this.#send(LEAVE_EPOCH, LEAVE_TIMEOUT_MS);
    } catch {
      // The session will time out instead.
    }
  }

  stop(): void {
    this.#isMember = false;
    this.#timer?.cancel();
    this.#options.cluster.endPurpose(this.#purpose);
  }

  #scheduleHeartbeat(ms: number): void {
    this.#timer?.cancel();
    if (!this.#isMember) return;
    const beat = () => {
      this.#beating ??= this.#beat().finally(() => {
        this.#beating = undefined;
      });
    };
    this.#timer = this.#options.cluster.runtime.timers.after(ms, beat, { unref: true });
  }

  async #beat(): Promise<void> {
    const { cluster, maxPollIntervalMs, onAssigned, onFailure } = this.#options;
    if (cluster.runtime.clock.monotonicMs() - this.#polledAtMs > maxPollIntervalMs) {
      cluster.reporter.log('warn', () => `the consumer was not polled for ${maxPollIntervalMs} ms (maxPollIntervalMs)`);
      this.#isMember = false;
      onAssigned([]);
      await this.#send(LEAVE_EPOCH, LEAVE_TIMEOUT_MS).catch(() => undefined);
      this.#epoch = 0;
      // A poll may have rejoined while the leave request was in flight.
      this.#scheduleHeartbeat(0);
      return;
    }
    const topics = this.#topics;
    if (this.#epoch === 0) this.#quickBeats = QUICK_BEATS;
    let nextMs = cluster.backoffMs(this.#failures++);
    try {
      if (this.#epoch === 0) await this.#checkBrokers();
      const response = await this.#send(this.#epoch, cluster.settings.requestTimeoutMs);
      if (response.errorCode === 0) {
        this.#failures = 0;
        this.#epoch = response.memberEpoch;
        this.#isSubscriptionSent = topics === this.#topics;
        nextMs = this.#isSubscriptionSent ? this.#pauseAfter(response) : 0;
        if (response.assignment !== null && !(await this.#take(response.assignment))) {
          this.#isSubscriptionSent = false;
          nextMs = cluster.backoffMs(1);
        }
      } else {
        // The coordinator may still have changed the assignment. It sends the assignment again in response to a full
        // heartbeat.
        this.#isSubscriptionSent = false;
        this.#handleError(response);
      }
    } catch (error) {
      if (!isRetriable(error)) {
        // The next poll tries again.
        this.#isMember = false;
        this.#isSubscriptionSent = false;
        onFailure(error as Error);
        return;
      }
      // The response to a full heartbeat repeats the assignment.
      this.#isSubscriptionSent = false;
    }
    this.#scheduleHeartbeat(nextMs);
  }

  /**
   * Fails early, because brokers without share groups may take a while to find a coordinator that then rejects the
   * request.
   */
  async #checkBrokers(): Promise<void> {
    if (await this.#options.cluster.supports(SHARE_FETCH)) return;
    const message = 'The node does not support SHARE_FETCH: share groups need brokers of Apache Kafka 4.1 or later';
    throw toKafkaError(ErrorCode.UNSUPPORTED_VERSION, message);
  }

  #pauseAfter({ assignment, heartbeatIntervalMs }: ShareGroupHeartbeatResponse): number {
    if (assignment !== null && assignment.topicPartitions.length > 0) this.#quickBeats = 0;
    if (this.#quickBeats === 0) return heartbeatIntervalMs;
    return Math.min(heartbeatIntervalMs, this.#options.cluster.backoffMs(QUICK_BEATS - this.#quickBeats--));
  }

  /** Rejoins if the coordinator has evicted this member, and throws errors that are not retriable. */
  #handleError({ errorCode, errorMessage }: ShareGroupHeartbeatResponse): void {
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_MEMBER_EPOCH) {
      this.#epoch = 0;
      this.#isSubscriptionSent = false;
      this.#options.onAssigned([]);
    } else if (errorCode === ErrorCode.UNSUPPORTED_VERSION) {
      throw toKafkaError(
        errorCode,
        errorMessage ?? 'Share groups need the feature share.version at level 1 or higher.',
      );
    } else if (!errorRow(errorCode).retriable) throw toKafkaError(errorCode, errorMessage);
  }

  #send(memberEpoch: number, timeoutMs: number): Promise<ShareGroupHeartbeatResponse> {
    const { cluster, groupId, rack } = this.#options;
    const isFull = memberEpoch === 0 || (memberEpoch > 0 && !this.#isSubscriptionSent);
    const request = {
      groupId,
      memberId: this.memberId,
      memberEpoch,
      rackId: isFull ? rack : null,
      subscribedTopicNames: isFull ? [...this.#topics] : null,
    };
    return this.#coordinators.call(groupId, HEARTBEAT, request, {
      codeOf: (response) => response.errorCode,
      deadline: cluster.deadline(timeoutMs),
      purpose: this.#purpose,
      operation: 'shareGroupHeartbeat',
      once: true,
    });
  }

  /**
   * Applies an assignment. Returns false if a topic id is unknown, because the topic is deleted or too new for the
   * broker that was asked; the assignment is then requested again.
   */
  async #take({ topicPartitions }: Assignment): Promise<boolean> {
    const { cluster, onAssigned } = this.#options;
    const isKnown = () => topicPartitions.every(({ topicId }) => cluster.metadata.topicName(topicId) !== undefined);
    if (!isKnown()) await cluster.refresh(this.#topics);
    const named = topicPartitions.flatMap(({ topicId, partitions }): SharePartition[] => {
      const topic = cluster.metadata.topicName(topicId);
      return topic === undefined ? [] : partitions.map((partition) => ({ topic, topicId, partition }));
    });
    onAssigned(named);
    return isKnown();
  }
}
