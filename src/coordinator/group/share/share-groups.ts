/**
 * The group coordinator's share group work outside of its own log: it asks the share coordinator to initialize,
 * summarize and delete partition state, and records the outcome.
 */

import { AssertionFailure } from '../../../base/assert.ts';
import { causeText, type Logger } from '../../../base/logger.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ShareGroupDescribeResponse } from '../../../protocol/messages/share-group-describe.ts';
import type { ShareGroupHeartbeatRequest } from '../../../protocol/messages/share-group-heartbeat.ts';
import { type Assignment, NO_ASSIGNMENT } from '../consumer/assignment.ts';
import type { GroupContext, Requester } from '../group-context.ts';
import { rejectedGroup } from '../rejected-group.ts';
import { partitionsOf } from './partition-results.ts';
import { ShareGroup } from './share-group.ts';
import { checkShareHeartbeat, notShareGroup, type ShareHeartbeatResponse } from './share-heartbeat.ts';
import type { StartOffsets } from './share-initialization.ts';
import { topicPartitionsValue } from './share-member.ts';
import { ShareOffsets, type ShareOffsetsOptions } from './share-offsets.ts';

export interface ShareGroupsOptions extends ShareOffsetsOptions {
  /** Queries the committed state of the group's shard. Throws a KafkaError. */
  readonly read: <Response>(groupId: string, query: (context: GroupContext) => Response) => Response;
  readonly describe: (
    groupIds: readonly string[],
    describe: (context: GroupContext, groupId: string) => DescribedShareGroup,
    reject: typeof rejectedGroup,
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
  async heartbeat(requester: Requester, request: ShareGroupHeartbeatRequest): Promise<ShareHeartbeatResponse> {
    checkShareHeartbeat(request);
    const { groupId } = request;
    const { response, initialize, epoch } = await this.#options.write(groupId, (shard) =>
      shard.shares.heartbeat(requester, request),
    );
    if (initialize.size > 0) void this.#initialize(groupId, initialize, epoch);
    return response;
  }

  describe(groupIds: readonly string[]): DescribedShareGroup[] {
    return this.#options.describe(groupIds, describeShareGroup, rejectedGroup);
  }

  /** Returns the initialized partitions, or none if the group does not exist. Throws a KafkaError. */
  partitionsOf(groupId: string): Assignment {
    return this.#options.read(groupId, ({ groups }) => {
      const group = groups.get(groupId, 'committed');
      return group instanceof ShareGroup ? group.committed.partitions.initialized : NO_ASSIGNMENT;
    });
  }

  async #initialize(groupId: string, offsets: StartOffsets, stateEpoch: number): Promise<void> {
    const { write, logger, onBug } = this.#options;
    try {
      const { successes, errors } = await this.offsets.initialize(groupId, offsets, stateEpoch);
      const [first] = [...errors.values()].flatMap((ofTopic) => [...ofTopic.values()]);
      if (first !== undefined) logger.warn(`[GroupId ${groupId}] Partitions were not initialized: ${first.message}`);
      await write(groupId, (shard) =>
        shard.shareInitialization.end(groupId, partitionsOf(successes), partitionsOf(errors)),
      );
    } catch (error) {
      if (error instanceof AssertionFailure) onBug(error);
      else logger.warn(`[GroupId ${groupId}] Failed to persist the initialized partitions: ${causeText(error)}`);
    }
  }
}

// ShareGroupDescribe: the committed state of groups, with their members and assignments.

type DescribedShareGroup = Omit<ShareGroupDescribeResponse['groups'][number], 'authorizedOperations'>;

function describeShareGroup({ groups, image }: GroupContext, groupId: string): DescribedShareGroup {
  const group = groups.get(groupId, 'committed');
  if (!(group instanceof ShareGroup)) {
    const { message } = notShareGroup(groupId, group !== undefined);
    return rejectedGroup(groupId, ErrorCode.GROUP_ID_NOT_FOUND, message);
  }
  const { committed, state } = group;
  const { topics } = image();
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState: state,
    groupEpoch: committed.epoch,
    assignmentEpoch: committed.assignmentEpoch,
    assignorName: 'simple',
    members: Array.from(committed.members.values(), ({ memberId, epoch, subscription, assigned }) => ({
      memberId,
      memberEpoch: epoch,
      ...subscription,
      assignment: {
        // Deleted topics are omitted.
        topicPartitions: topicPartitionsValue(assigned).flatMap(({ topicId, partitions }) => {
          const topicName = topics.byId(topicId)?.name;
          return topicName === undefined ? [] : [{ topicId, topicName, partitions }];
        }),
      },
    })),
  };
}
