/**
 * Sends the ISR proposals of this broker's partitions to the controller (AlterPartition, KIP-497). One request is in
 * flight at a time; later proposals go in the next. A request that got no response, or reached a node that is not the
 * controller, is resent until newer metadata arrives. It may have been applied anyway, which the partition's leader
 * allows for.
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
import { nextTurn, pause } from '../../runtime/scheduling/deadline.ts';

export interface AlterPartitionManagerOptions {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  readonly channel: ControllerChannel;
  readonly timers: Timers;
  readonly logger: Logger;
}

interface Sent {
  /** Proposals to resend: those missing from the response, and those that their partition wants retried. */
  readonly again: ReadonlyMap<string, IsrProposal>;
  readonly rejected: boolean;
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

  /** Sends proposals until none are left. An error does not prevent later proposals from being sent. */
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
    // Wait one event-loop turn, so that its proposals share a request.
    await nextTurn(this.#options.timers);
    while (!this.#stopped && this.#waiting.size > 0) {
      const batch = new Map([...this.#waiting].filter(([, proposal]) => proposal.isCurrent()));
      this.#waiting.clear();
      if (batch.size === 0) break;
      const { again, rejected } = await this.#send(batch);
      for (const [key, proposal] of again) if (!this.#waiting.has(key)) this.#waiting.set(key, proposal);
      // A rejected follower keeps fetching and is proposed again. The pause prevents a busy loop.
      if (again.size > 0 || rejected) await this.#pause(RETRY_MS);
    }
    // Clear the flag in the same step as the last check, so that no later proposal is left waiting for this loop.
    this.#sending = false;
  }

  async #send(batch: ReadonlyMap<string, IsrProposal>): Promise<Sent> {
    const { nodeId, brokerEpoch, channel, logger } = this.#options;
    const epoch = brokerEpoch();
    if (epoch < 0) return { again: batch, rejected: true };
    let reply: AlterPartitionResponse;
    try {
      reply = await channel.send(alterPartitionRequest, alterPartitionResponse, VERSION, {
        brokerId: nodeId,
        brokerEpoch: epoch,
        topics: topicsOf(batch.values()),
      });
    } catch (error) {
      logger.warn(`AlterPartition failed: ${String((error as Error).message)}`);
      return { again: batch, rejected: true };
    }
    if (reply.errorCode !== ErrorCode.NONE) {
      logger.warn(`AlterPartition was rejected: ${errorName(reply.errorCode)}`);
      return { again: batch, rejected: true };
    }
    return applyResults(batch, reply, logger);
  }

  #pause(ms: number): Promise<void> {
    return pause(this.#options, ms, { unref: true });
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
 * Passes each result to its partition. If a partition throws while handling its result, only its own proposal is
 * retried.
 */
function applyResults(batch: ReadonlyMap<string, IsrProposal>, response: AlterPartitionResponse, logger: Logger): Sent {
  const again = new Map(batch);
  let rejected = false;
  for (const { topicId, partitions } of response.topics) {
    for (const partition of partitions) {
      const key = keyOf(topicId, partition.partitionIndex);
      const proposal = again.get(key);
      const reply: IsrResult = partition;
      if (reply.errorCode !== ErrorCode.NONE) rejected = true;
      try {
        if (proposal?.onResult(reply) === false) again.delete(key);
      } catch (error) {
        logger.error(`Failed to handle the AlterPartition response for ${key}`, error);
      }
    }
  }
  return { again, rejected };
}
