/**
 * Sends the ISR proposals of this broker's partitions to the controller (AlterPartition, KIP-497). One request is under
 * way at a time; later proposals go with the next one. A request that got no answer, or whose answer came from a node
 * that is not the controller, is sent again until newer metadata arrives. It may have been applied all the same, which
 * the leader of the partition allows for.
 */
import type { Logger } from '../../base/logger.ts';
import type { IsrProposal, IsrResult } from '../../broker/partition/isr-proposal.ts';
import type { ControllerChannel } from '../../broker/services.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import {
  type AlterPartitionResponse,
  alterPartitionRequest,
  alterPartitionResponse,
} from '../../protocol/messages/alter-partition.ts';
import type { Timers } from '../../runtime/runtime.ts';

export interface AlterPartitionManagerOptions {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  readonly channel: ControllerChannel;
  readonly timers: Timers;
  readonly logger: Logger;
}

interface Sent {
  /** Proposals to be sent again: those that the answer left out, and those that their partition wants repeated. */
  readonly again: ReadonlyMap<string, IsrProposal>;
  readonly refused: boolean;
}

const RETRY_MS = 50;
const VERSION = 3;

export class AlterPartitionManager {
  readonly #options: AlterPartitionManagerOptions;
  /** Proposals by partition. A newer proposal replaces an older one. */
  readonly #waiting = new Map<string, IsrProposal>();
  #sending = false;
  #stopped = false;

  constructor(options: AlterPartitionManagerOptions) {
    this.#options = options;
  }

  propose(proposal: IsrProposal): void {
    this.#waiting.set(keyOf(proposal.topicId, proposal.partition), proposal);
    if (!this.#sending) void this.#sendAll();
  }

  stop(): void {
    this.#stopped = true;
  }

  /** Sends proposals until there are none left. An error does not keep later proposals from being sent. */
  async #sendAll(): Promise<void> {
    this.#sending = true;
    try {
      await this.#sendWaiting();
    } catch (error) {
      this.#sending = false;
      this.#options.logger.error('AlterPartition could not be sent', error);
    }
  }

  async #sendWaiting(): Promise<void> {
    // All proposals of one turn of the event loop go into one request.
    await new Promise<void>((resolve) => this.#options.timers.soon(resolve));
    while (!this.#stopped && this.#waiting.size > 0) {
      const batch = new Map([...this.#waiting].filter(([, proposal]) => proposal.isCurrent()));
      this.#waiting.clear();
      if (batch.size === 0) break;
      const { again, refused } = await this.#send(batch);
      for (const [key, proposal] of again) if (!this.#waiting.has(key)) this.#waiting.set(key, proposal);
      // A refused follower continues to fetch and is proposed again. The pause keeps this from becoming a busy loop.
      if (again.size > 0 || refused) await this.#pause(RETRY_MS);
    }
    // In the same step in which nothing was left, so that no later proposal waits for this loop.
    this.#sending = false;
  }

  async #send(batch: ReadonlyMap<string, IsrProposal>): Promise<Sent> {
    const { nodeId, brokerEpoch, channel, logger } = this.#options;
    const epoch = brokerEpoch();
    if (epoch < 0) return { again: batch, refused: true };
    let answer: AlterPartitionResponse;
    try {
      answer = await channel.send(alterPartitionRequest, alterPartitionResponse, VERSION, {
        brokerId: nodeId,
        brokerEpoch: epoch,
        topics: topicsOf(batch.values()),
      });
    } catch (error) {
      logger.warn(`AlterPartition failed: ${String((error as Error).message)}`);
      return { again: batch, refused: true };
    }
    if (answer.errorCode !== ErrorCode.NONE) {
      logger.warn(`AlterPartition was refused: ${errorName(answer.errorCode)}`);
      return { again: batch, refused: true };
    }
    return unanswered(batch, answer, logger);
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#options.timers.after(ms, resolve, { unref: true }));
  }
}

function keyOf(topicId: string, partition: number): string {
  return `${topicId}:${partition}`;
}

function topicsOf(proposals: Iterable<IsrProposal>) {
  return [...Map.groupBy(proposals, ({ topicId }) => topicId)].map(([topicId, partitions]) => ({
    topicId,
    partitions: partitions.map((proposal) => ({
      partitionIndex: proposal.partition,
      leaderEpoch: proposal.leaderEpoch,
      newIsrWithEpochs: proposal.isr,
      leaderRecoveryState: proposal.leaderRecoveryState,
      partitionEpoch: proposal.partitionEpoch,
    })),
  }));
}

/**
 * Passes the answers to their partitions. When one partition fails to process its answer, only its own proposal is
 * repeated.
 */
function unanswered(batch: ReadonlyMap<string, IsrProposal>, response: AlterPartitionResponse, logger: Logger): Sent {
  const again = new Map(batch);
  let refused = false;
  for (const { topicId, partitions } of response.topics) {
    for (const partition of partitions) {
      const key = keyOf(topicId, partition.partitionIndex);
      const proposal = again.get(key);
      const answer: IsrResult = partition;
      if (answer.errorCode !== ErrorCode.NONE) refused = true;
      try {
        if (proposal?.onResult(answer) === false) again.delete(key);
      } catch (error) {
        logger.error(`The answer to AlterPartition of ${key} could not be taken`, error);
      }
    }
  }
  return { again, refused };
}
