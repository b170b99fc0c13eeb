/**
 * Tells the controller in which of several log directories this broker's replicas are (AssignReplicasToDirs, KIP-858).
 * Assignments that come together are sent together. A refused or lost request is repeated. One request is under way at a
 * time: repeated behind a later one, it would put a replica back into the directory that it has left.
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
 * Errors for a replica that is no longer here, because its topic was deleted or it has moved: its directory does not
 * matter any more.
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
  /** A request is under way, or waits for its time. */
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

  /** Returns the time until the next request. */
  async #send(): Promise<number> {
    const { nodeId, brokerEpoch, channel, logger } = this.#options;
    if (this.#stopped) return 0;
    const epoch = brokerEpoch();
    if (epoch < 0) return BACKOFF.firstMs;
    const batch = [...this.#waiting].slice(0, MAX_ASSIGNMENTS);
    try {
      const answer = await channel.send(assignReplicasToDirsRequest, assignReplicasToDirsResponse, 0, {
        brokerId: nodeId,
        brokerEpoch: epoch,
        directories: directoriesOf(batch.map(([, assignment]) => assignment)),
      });
      if (answer.errorCode !== ErrorCode.NONE) throw new Error(errorName(answer.errorCode));
      this.#take(batch, answer);
      this.#failures = 0;
      return 0;
    } catch (error) {
      logger.warn(`Directories of ${batch.length} replicas were not assigned yet: ${String((error as Error).message)}`);
      return backoffMs(BACKOFF, this.#failures++);
    }
  }

  /** Throws when an assignment was refused for the time being, or left out of the answer. */
  #take(batch: readonly (readonly [string, Assignment])[], answer: AssignReplicasToDirsResponse): void {
    const codes = codesOf(answer);
    let refused: string | null = null;
    for (const [key, assignment] of batch) {
      const code = codes.get(key);
      const isOver = code === ErrorCode.NONE || (code !== undefined && NOT_HERE.includes(code));
      if (!isOver) refused = `${key}: ${code === undefined ? 'no answer' : errorName(code)}`;
      else if (this.#waiting.get(key) === assignment) this.#waiting.delete(key);
      if (isOver && code !== ErrorCode.NONE) {
        this.#options.logger.warn(`The controller does not know the replica ${key} here: ${errorName(code)}`);
      }
    }
    if (refused !== null) throw new Error(refused);
  }
}

function codesOf(answer: AssignReplicasToDirsResponse): ReadonlyMap<string, number> {
  const codes = new Map<string, number>();
  for (const { topics } of answer.directories) {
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
