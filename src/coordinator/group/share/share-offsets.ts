/**
 * Describes, alters and deletes a share group's start offsets, and computes its lag. Topics are given by id and are
 * known to exist.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { SharePartitionKey, SharePersister } from '../../share/persister.ts';
import type { Assignment } from '../consumer/assignment.ts';
import type { GroupResult } from '../group-context.ts';
import type { GroupShard } from '../group-shard.ts';
import { type AskedPartitions, askPartitions, partitionsOf } from './ask-partitions.ts';
import { StateTurns } from './state-turns.ts';

/** The start offset and the lag are -1 if unknown. */
export interface ShareOffset {
  readonly startOffset: number;
  readonly leaderEpoch: number;
  readonly lag: number;
}

export interface ShareOffsetsOptions {
  /** Runs an operation on the group's shard. Rejects with a KafkaError. */
  readonly write: <Response>(
    groupId: string,
    operation: (shard: GroupShard) => GroupResult<Response>,
  ) => Promise<Response>;
  readonly persister: SharePersister;
  /** Resolves with the partition's high watermark, or rejects with a KafkaError. */
  readonly endOffsetOf: (topicId: Uuid, partition: number) => Promise<number>;
}

const NOTHING_KNOWN: ShareOffset = { startOffset: -1, leaderEpoch: 0, lag: -1 };

export class ShareOffsets {
  readonly #options: ShareOffsetsOptions;
  readonly #turns = new StateTurns();

  constructor(options: ShareOffsetsOptions) {
    this.#options = options;
  }

  /** A partition without state is not an error, but one whose end offset is unavailable is. */
  describe(groupId: string, partitions: Assignment): Promise<AskedPartitions<ShareOffset>> {
    return askPartitions(partitions, (topicId, partition) => this.#describe({ groupId, topicId, partition }));
  }

  async #describe(key: SharePartitionKey): Promise<ShareOffset> {
    const { persister, endOffsetOf } = this.#options;
    const summary = await persister.summarize(key, 0).catch((error: unknown) => {
      if (error instanceof KafkaError) return null;
      throw error;
    });
    if (summary === null) return NOTHING_KNOWN;
    const { startOffset, leaderEpoch, deliveryCompleteCount } = summary;
    if (startOffset === -1 || deliveryCompleteCount === -1) return { startOffset, leaderEpoch, lag: -1 };
    const endOffset = await endOffsetOf(key.topicId, key.partition);
    return { startOffset, leaderEpoch, lag: endOffset - startOffset - deliveryCompleteCount };
  }

  /** Throws a KafkaError if the whole request is rejected, for example because the group is not empty. */
  async alter(
    groupId: string,
    offsets: ReadonlyMap<Uuid, ReadonlyMap<number, number>>,
  ): Promise<AskedPartitions<void>> {
    const { write } = this.#options;
    const partitions = partitionsOf(offsets);
    const stateEpoch = await write(groupId, (shard) => shard.shareOffsets.beginAltering(groupId, partitions));
    const asked = await this.make(groupId, partitions, (topicId, partition) => {
      return { stateEpoch, startOffset: offsets.get(topicId)?.get(partition) ?? -1 };
    });
    if (partitions.size > 0)
      await write(groupId, (shard) =>
        shard.shareInitialization.end(groupId, partitionsOf(asked.answers), partitionsOf(asked.errors)),
      );
    return asked;
  }

  /**
   * Returns an error code for each topic that has offsets to delete. Throws a KafkaError if the whole request is
   * rejected.
   */
  async delete(groupId: string, topicIds: readonly Uuid[]): Promise<ReadonlyMap<Uuid, number>> {
    const { write } = this.#options;
    const partitions = await write(groupId, (shard) => shard.shareOffsets.beginDeletingOffsets(groupId, topicIds));
    const errors = await this.#deleteStates(groupId, partitions);
    const deleted = new Set([...partitions.keys()].filter((topicId) => !errors.has(topicId)));
    if (deleted.size > 0) await write(groupId, (shard) => shard.shareOffsets.endDeletingOffsets(groupId, deleted));
    return new Map(Array.from(partitions.keys(), (topicId) => [topicId, errors.get(topicId) ?? ErrorCode.NONE]));
  }

  /**
   * Deletes all offsets of groups that are about to be deleted. Returns error codes for the groups that must be kept.
   */
  async deleteAll(states: ReadonlyMap<string, Assignment>): Promise<ReadonlyMap<string, number>> {
    const failed = new Map<string, number>();
    await Promise.all(
      Array.from(states, async ([groupId, partitions]) => {
        const [error] = (await this.#deleteStates(groupId, partitions)).values();
        if (error !== undefined) failed.set(groupId, error);
      }),
    );
    return failed;
  }

  /** Asks the share coordinator to initialize these partitions. */
  make(
    groupId: string,
    partitions: Assignment,
    stateOf: (topicId: Uuid, partition: number) => Parameters<SharePersister['initialize']>[1],
  ): Promise<AskedPartitions<void>> {
    return this.#turns.make(groupId, () =>
      askPartitions(partitions, (topicId, partition) =>
        this.#options.persister.initialize({ groupId, topicId, partition }, stateOf(topicId, partition)),
      ),
    );
  }

  /** Returns one error code for each topic that failed. */
  async #deleteStates(groupId: string, partitions: Assignment): Promise<ReadonlyMap<Uuid, number>> {
    const { errors } = await this.#turns.delete(groupId, () =>
      askPartitions(partitions, (topicId, partition) =>
        this.#options.persister.delete({ groupId, topicId, partition }),
      ),
    );
    return new Map(
      Array.from(errors, ([topicId, ofTopic]) => [topicId, (ofTopic.values().next().value as KafkaError).code]),
    );
  }
}
