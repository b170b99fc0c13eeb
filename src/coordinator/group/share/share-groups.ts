/**
 * The group coordinator's share group work outside of its own log: it asks the share coordinator to initialize,
 * summarize and delete partition state, and records the outcome.
 */

import { AssertionFailure } from '../../../base/assert.ts';
import { causeText, type Logger } from '../../../base/logger.ts';
import type { ShareGroupHeartbeatRequest } from '../../../protocol/messages/share-group-heartbeat.ts';
import { type Assignment, NO_ASSIGNMENT } from '../consumer/assignment.ts';
import type { GroupContext, Requester } from '../group-context.ts';
import { refusedGroup } from '../refused-group.ts';
import { partitionsOf } from './ask-partitions.ts';
import { type DescribedShareGroup, describeShareGroup } from './share-description.ts';
import { ShareGroup } from './share-group.ts';
import { checkShareHeartbeat, type ShareHeartbeatAnswer } from './share-heartbeat.ts';
import { ShareOffsets, type ShareOffsetsOptions } from './share-offsets.ts';

export interface ShareGroupsOptions extends ShareOffsetsOptions {
  /** Queries the committed state of the group's shard. Throws a KafkaError. */
  readonly read: <Response>(groupId: string, query: (context: GroupContext) => Response) => Response;
  readonly describe: (
    groupIds: readonly string[],
    describe: (context: GroupContext, groupId: string) => DescribedShareGroup,
    refuse: typeof refusedGroup,
  ) => DescribedShareGroup[];
  readonly logger: Logger;
  readonly onBug: (failure: AssertionFailure) => void;
}

export class ShareGroups {
  readonly #options: ShareGroupsOptions;
  readonly offsets: ShareOffsets;

  constructor(options: ShareGroupsOptions) {
    this.#options = options;
    this.offsets = new ShareOffsets(options);
  }

  /**
   * Throws a KafkaError if the heartbeat is rejected. New partitions are initialized after the response is returned.
   */
  async heartbeat(requester: Requester, request: ShareGroupHeartbeatRequest): Promise<ShareHeartbeatAnswer> {
    checkShareHeartbeat(request);
    const { groupId } = request;
    const { answer, initialize, epoch } = await this.#options.write(groupId, (shard) =>
      shard.shares.heartbeat(requester, request),
    );
    if (initialize.size > 0) void this.#initialize(groupId, initialize, epoch);
    return answer;
  }

  describe(groupIds: readonly string[]): DescribedShareGroup[] {
    return this.#options.describe(groupIds, describeShareGroup, refusedGroup);
  }

  /** Returns the initialized partitions, or none if the group does not exist. Throws a KafkaError. */
  partitionsOf(groupId: string): Assignment {
    return this.#options.read(groupId, ({ groups }) => {
      const group = groups.get(groupId, 'committed');
      return group instanceof ShareGroup ? group.committed.partitions.initialized : NO_ASSIGNMENT;
    });
  }

  async #initialize(groupId: string, partitions: Assignment, stateEpoch: number): Promise<void> {
    const { write, logger, onBug } = this.#options;
    try {
      const state = { stateEpoch, startOffset: -1 };
      const { answers, errors } = await this.offsets.make(groupId, partitions, () => state);
      const [first] = [...errors.values()].flatMap((ofTopic) => [...ofTopic.values()]);
      if (first !== undefined) logger.warn(`[GroupId ${groupId}] Partitions were not initialized: ${first.message}`);
      await write(groupId, (shard) =>
        shard.shareInitialization.end(groupId, partitionsOf(answers), partitionsOf(errors)),
      );
    } catch (error) {
      if (error instanceof AssertionFailure) onBug(error);
      else logger.warn(`[GroupId ${groupId}] The initialized partitions were not written down: ${causeText(error)}`);
    }
  }
}
