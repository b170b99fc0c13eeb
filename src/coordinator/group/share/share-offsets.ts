/**
 * Describes, alters and deletes a share group's start offsets, and computes its lag. Topics are given by id and are
 * known to exist.
 */

import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import type { SharePartitionKey, SharePersister } from '../../share/persister.ts';
import type { Assignment } from '../consumer/assignment.ts';
import type { GroupOutcome } from '../group-context.ts';
import type { GroupShard } from '../group-shard.ts';
import { callForPartitions, type PartitionResults, partitionsOf } from './partition-results.ts';
import type { StartOffsets } from './share-initialization.ts';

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
    operation: (shard: GroupShard) => GroupOutcome<Response>,
  ) => Promise<Response>;
  readonly time: Pick<Runtime, 'clock' | 'timers'>;
  readonly persister: SharePersister;
  /** Resolves with the partition's high watermark, or rejects with a KafkaError. */
  readonly endOffsetOf: (topicId: Uuid, partition: number) => Promise<number>;
}

const UNKNOWN_STATE: ShareOffset = { startOffset: -1, leaderEpoch: 0, lag: -1 };

export class ShareOffsets {
  readonly #options: ShareOffsetsOptions;
  readonly #queue = new StateOperationQueue();

  constructor(options: ShareOffsetsOptions) {
    this.#options = options;
  }

  /** A partition without state is not an error, but one whose end offset is unavailable is. */
  describe(groupId: string, partitions: Assignment): Promise<PartitionResults<ShareOffset>> {
    return callForPartitions(
      partitions,
      (topicId, partition) => this.#describe({ groupId, topicId, partition }),
      this.#options.time,
    );
  }

  async #describe(key: SharePartitionKey): Promise<ShareOffset> {
    const { persister, endOffsetOf } = this.#options;
    const summary = await persister.summarize(key, 0).catch((error: unknown) => {
      if (error instanceof KafkaError) return null;
      throw error;
    });
    if (summary === null) return UNKNOWN_STATE;
    const { startOffset, leaderEpoch, deliveryCompleteCount } = summary;
    if (startOffset === -1 || deliveryCompleteCount === -1) return { startOffset, leaderEpoch, lag: -1 };
    const endOffset = await endOffsetOf(key.topicId, key.partition);
    return { startOffset, leaderEpoch, lag: endOffset - startOffset - deliveryCompleteCount };
  }

  /** Throws a KafkaError if the whole request is rejected, for example because the group is not empty. */
  async alter(groupId: string, offsets: StartOffsets): Promise<PartitionResults<void>> {
    const { write } = this.#options;
    const partitions = partitionsOf(offsets);
    const stateEpoch = await write(groupId, (shard) => shard.shareOffsets.beginAltering(groupId, partitions));
    const results = await this.initialize(groupId, offsets, stateEpoch);
    if (partitions.size > 0)
      await write(groupId, (shard) =>
        shard.shareInitialization.end(groupId, partitionsOf(results.successes), partitionsOf(results.errors)),
      );
    return results;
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
  initialize(groupId: string, offsets: StartOffsets, stateEpoch: number): Promise<PartitionResults<void>> {
    return this.#queue.initialize(groupId, () =>
      callForPartitions(partitionsOf(offsets), (topicId, partition) => {
        const startOffset = offsets.get(topicId)?.get(partition) ?? -1;
        return this.#options.persister.initialize({ groupId, topicId, partition }, { stateEpoch, startOffset });
      }),
    );
  }

  /** Initializes those of the partitions that have no state. A partition's result says whether its state was missing. */
  restore(groupId: string, partitions: Assignment): Promise<PartitionResults<boolean>> {
    const { persister } = this.#options;
    return this.#queue.initialize(groupId, () =>
      callForPartitions(partitions, async (topicId, partition) => {
        const key = { groupId, topicId, partition };
        const { stateEpoch, startOffset } = await persister.summarize(key, 0);
        const isMissing = stateEpoch === 0 && startOffset === -1;
        // If the summary was stale, the existing state fences epoch 0.
        if (isMissing) await persister.initialize(key, { stateEpoch, startOffset });
        return isMissing;
      }),
    );
  }

  /** Returns one error code for each topic that failed. */
  async #deleteStates(groupId: string, partitions: Assignment): Promise<ReadonlyMap<Uuid, number>> {
    const { errors } = await this.#queue.delete(groupId, () =>
      callForPartitions(partitions, (topicId, partition) =>
        this.#options.persister.delete({ groupId, topicId, partition }),
      ),
    );
    return new Map(
      Array.from(errors, ([topicId, ofTopic]) => [topicId, (ofTopic.values().next().value as KafkaError).code]),
    );
  }
}

// Orders the initialization and deletion of share group state, both of which are retried while the share coordinator is
// unavailable. A deletion waits for all earlier operations, or a late initialization would survive it. An
// initialization waits for earlier deletions, which would otherwise remove it.

interface QueueTail {
  /** The last deletion. */
  readonly deletion: Promise<unknown>;
  /** Settles after every operation queued so far. */
  readonly all: Promise<unknown>;
}

const NOTHING: QueueTail = { deletion: Promise.resolve(), all: Promise.resolve() };

class StateOperationQueue {
  readonly #groups = new Map<string, QueueTail>();

  initialize<Result>(groupId: string, run: () => Promise<Result>): Promise<Result> {
    const { deletion, all } = this.#groups.get(groupId) ?? NOTHING;
    const initialized = deletion.then(run);
    this.#keep(groupId, { deletion, all: Promise.allSettled([all, initialized]) });
    return initialized;
  }

  delete<Result>(groupId: string, run: () => Promise<Result>): Promise<Result> {
    const { all } = this.#groups.get(groupId) ?? NOTHING;
    const deleted = all.then(run);
    const deletion = Promise.allSettled([deleted]);
    this.#keep(groupId, { deletion, all: deletion });
    return deleted;
  }

  #keep(groupId: string, tail: QueueTail): void {
    this.#groups.set(groupId, tail);
    void tail.all.then(() => {
      if (this.#groups.get(groupId) === tail) this.#groups.delete(groupId);
    });
  }
}
