/**
 * Persists share partition state with the share coordinators (Kafka's DefaultStatePersister). A share partition's
 * coordinator is the leader of its partition of `__share_group_state`, either in this process or on another broker.
 * Operations are retried while the coordinator is moving, loading or does not exist yet.
 *
 * Retries can reorder two concurrent writes, so a share partition's leader waits for each write before sending the
 * next.
 */
import { type Backoff, backoffMs } from '../../base/backoff.ts';
import {
  type SharePartitionKey,
  type SharePartitionState,
  type SharePersister,
  type ShareStateChange,
  type ShareStateSummary,
  sharePartitionName,
} from '../../coordinator/share/persister.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock, Timers } from '../../runtime/runtime.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import type { BrokerRequests } from '../broker-requests.ts';
import { RemoteShareCoordinator } from './remote-share-coordinator.ts';

export interface ShareStatePersisterOptions {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Returns this broker's share coordinator. */
  readonly coordinator: () => SharePersister;
  /** Returns the broker that coordinates a share partition, or undefined if there is none. */
  readonly coordinatorOf: (name: string) => number | undefined;
  /** Reports whether this broker is the group's coordinator, not just the leader of one of its partitions. */
  readonly coordinates: (groupId: string) => boolean;
  /** Called when there is no coordinator, because the topic may need to be created. */
  readonly onMissing: () => void;
  readonly requests: Pick<BrokerRequests, 'send'>;
}

const RETRY_TIMEOUT_MS = 30_000;
const BACKOFF: Backoff = { firstMs: 20, maxMs: 1000 };
/** Retriable errors: the coordinator may move or become ready soon. */
const RETRIABLE: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.BROKER_NOT_AVAILABLE,
  ErrorCode.NETWORK_EXCEPTION,
]);

export class ShareStatePersister implements SharePersister {
  readonly #options: ShareStatePersisterOptions;
  readonly #remote = new Map<number, RemoteShareCoordinator>();
  #isClosed = false;

  constructor(options: ShareStatePersisterOptions) {
    this.#options = options;
  }

  initialize(key: SharePartitionKey, state: Pick<SharePartitionState, 'stateEpoch' | 'startOffset'>): Promise<void> {
    return this.#requestForGroup(key, (coordinator) => coordinator.initialize(key, state));
  }

  read(key: SharePartitionKey, leaderEpoch: number): Promise<SharePartitionState> {
    return this.#request(key, (coordinator) => coordinator.read(key, leaderEpoch));
  }

  write(key: SharePartitionKey, change: ShareStateChange): Promise<void> {
    return this.#request(key, (coordinator) => coordinator.write(key, change));
  }

  summarize(key: SharePartitionKey, leaderEpoch: number): Promise<ShareStateSummary> {
    return this.#request(key, (coordinator) => coordinator.summarize(key, leaderEpoch));
  }

  delete(key: SharePartitionKey): Promise<void> {
    return this.#requestForGroup(key, (coordinator) => coordinator.delete(key));
  }

  /** Stops retrying: in-flight operations fail on their next error. */
  close(): void {
    this.#isClosed = true;
  }

  /**
   * State is initialized and deleted on behalf of the group coordinator. If that has moved to another broker, it may
   * have done the same and members may have made progress since, which a retry would discard.
   */
  #requestForGroup(key: SharePartitionKey, ask: (coordinator: SharePersister) => Promise<void>): Promise<void> {
    return this.#request(key, ask, () => this.#options.coordinates(key.groupId));
  }

  async #request<Result>(
    key: SharePartitionKey,
    ask: (coordinator: SharePersister) => Promise<Result>,
    mayRepeat = () => true,
  ): Promise<Result> {
    const { clock, timers } = this.#options;
    const giveUpAtMs = clock.monotonicMs() + RETRY_TIMEOUT_MS;
    for (let failures = 0; ; failures++) {
      const pauseMs = backoffMs(BACKOFF, failures);
      try {
        return await ask(this.#coordinatorOf(key));
      } catch (error) {
        const isRetriable = error instanceof KafkaError && RETRIABLE.has(error.code);
        if (!isRetriable || this.#isClosed || clock.monotonicMs() + pauseMs > giveUpAtMs) throw error;
      }
      await pause({ timers }, pauseMs, { unref: true });
      if (!mayRepeat())
        throw new KafkaError(ErrorCode.NOT_COORDINATOR, 'Another broker is now the coordinator of the group.');
    }
  }

  #coordinatorOf(key: SharePartitionKey): SharePersister {
    const { nodeId, coordinator, coordinatorOf, onMissing, requests } = this.#options;
    const broker = coordinatorOf(sharePartitionName(key));
    if (broker === nodeId) return coordinator();
    if (broker === undefined) {
      onMissing();
      throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'The share coordinator is not available.');
    }
    const known = this.#remote.get(broker) ?? new RemoteShareCoordinator(broker, requests);
    this.#remote.set(broker, known);
    return known;
  }
}
