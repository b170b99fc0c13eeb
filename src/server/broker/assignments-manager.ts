/**
 * Reports to the controller which log directory holds each of this broker's replicas (AssignReplicasToDirs, KIP-858).
 * Pending assignments are batched, and a rejected or lost request is retried. One request is in flight at a time,
 * because a retry that arrived after a later request would move a replica back to its old directory.
 */
import { type Backoff, backoffMs } from '../../base/backoff.ts';
import type { Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ControllerChannel } from '../../broker/services.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import {
  type AssignReplicasToDirsResponse,
  assignReplicasToDirsRequest,
  assignReplicasToDirsResponse,
} from '../../protocol/messages/assign-replicas-to-dirs.ts';
import type { Timers } from '../../runtime/runtime.ts';

interface Assignment {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly directoryId: Uuid;
}

/** Kafka's limit for one request. */
const MAX_ASSIGNMENTS = 2250;
const BACKOFF: Backoff = { firstMs: 100, maxMs: 10_000 };
/**
 * Errors for a replica that is no longer here because its topic was deleted or it has moved, so its directory is
 * irrelevant.
 */
const NOT_HERE: readonly number[] = [
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
];

export interface AssignmentsManagerOptions {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  readonly channel: ControllerChannel;
  readonly timers: Timers;
  readonly logger: Logger;
}

export class AssignmentsManager {
  readonly #options: AssignmentsManagerOptions;
  /** Assignments by partition. A later one replaces an earlier one. */
  readonly #waiting = new Map<string, Assignment>();
  #failures = 0;
  /** A request is in flight or scheduled. */
  #isBusy = false;
  #stopped = false;

  constructor(options: AssignmentsManagerOptions) {
    this.#options = options;
  }

  assign(topicId: Uuid, partition: number, directoryId: Uuid): void {
    this.#waiting.set(`${topicId}:${partition}`, { topicId, partition, directoryId });
    this.#schedule(0);
  }

  stop(): void {
    this.#stopped = true;
  }

  #schedule(delayMs: number): void {
    if (this.#isBusy || this.#stopped) return;
    this.#isBusy = true;
    this.#options.timers.after(delayMs, () => void this.#run(), { unref: true });
  }

  async #run(): Promise<void> {
    const nextMs = await this.#send();
    this.#isBusy = false;
    if (this.#waiting.size > 0) this.#schedule(nextMs);
  }

  /** Returns the delay before the next request. */
  async #send(): Promise<number> {
    const { nodeId, brokerEpoch, channel, logger } = this.#options;
    if (this.#stopped) return 0;
    const epoch = brokerEpoch();
    if (epoch < 0) return BACKOFF.firstMs;
    const batch = [...this.#waiting].slice(0, MAX_ASSIGNMENTS);
    try {
      const response = await channel.send(assignReplicasToDirsRequest, assignReplicasToDirsResponse, 0, {
        brokerId: nodeId,
        brokerEpoch: epoch,
        directories: directoriesOf(batch.map(([, assignment]) => assignment)),
      });
      if (response.errorCode !== ErrorCode.NONE) throw new Error(errorName(response.errorCode));
      this.#applyResponse(batch, response);
      this.#failures = 0;
      return 0;
    } catch (error) {
      logger.warn(`Failed to assign the directories of ${batch.length} replicas: ${String((error as Error).message)}`);
      return backoffMs(BACKOFF, this.#failures++);
    }
  }

  /** Throws if an assignment failed with a retriable error or is missing from the response. */
  #applyResponse(batch: readonly (readonly [string, Assignment])[], response: AssignReplicasToDirsResponse): void {
    const codes = codesOf(response);
    let rejected: string | null = null;
    for (const [key, assignment] of batch) {
      const code = codes.get(key);
      const isDone = code === ErrorCode.NONE || (code !== undefined && NOT_HERE.includes(code));
      if (!isDone) rejected = `${key}: ${code === undefined ? 'no response' : errorName(code)}`;
      else if (this.#waiting.get(key) === assignment) this.#waiting.delete(key);
      if (isDone && code !== ErrorCode.NONE) {
        this.#options.logger.warn(`The controller has no replica of ${key} on this broker: ${errorName(code)}`);
      }
    }
    if (rejected !== null) throw new Error(rejected);
  }
}

function codesOf(response: AssignReplicasToDirsResponse): ReadonlyMap<string, number> {
  const codes = new Map<string, number>();
  for (const { topics } of response.directories) {
    for (const { topicId, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) codes.set(`${topicId}:${partitionIndex}`, errorCode);
    }
  }
  return codes;
}

function directoriesOf(assignments: readonly Assignment[]) {
  const byDirectory = Map.groupBy(assignments, (assignment) => assignment.directoryId);
  return [...byDirectory].map(([id, assigned]) => ({
    id,
    topics: [...Map.groupBy(assigned, (assignment) => assignment.topicId)].map(([topicId, partitions]) => ({
      topicId,
      partitions: partitions.map(({ partition }) => ({ partitionIndex: partition })),
    })),
  }));
}
