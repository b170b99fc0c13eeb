/** The entry point for the broker's consumer group handlers (KIP-848). */

import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/messages/consumer-group-heartbeat.ts';
import type { GroupContext, GroupResult, Requester } from '../group-context.ts';
import { refusedGroup } from '../refused-group.ts';
import { type DescribedConsumerGroup, describeConsumerGroup } from './consumer-description.ts';
import type { ConsumerHeartbeat, HeartbeatAnswer } from './consumer-heartbeat.ts';
import { checkHeartbeat } from './heartbeat-checks.ts';
import type { TopicPatterns } from './topic-patterns.ts';

export interface ConsumerGroupsOptions {
  /** Runs an operation on the group's shard. Rejects with a KafkaError. */
  readonly write: <Response>(
    groupId: string,
    operation: (heartbeats: ConsumerHeartbeat) => GroupResult<Response>,
  ) => Promise<Response>;
  readonly describe: (
    groupIds: readonly string[],
    describe: (context: GroupContext, groupId: string) => DescribedConsumerGroup,
    refuse: typeof refusedGroup,
  ) => DescribedConsumerGroup[];
  readonly patterns: TopicPatterns;
  readonly assignors: () => readonly string[];
}

export class ConsumerGroups {
  readonly #options: ConsumerGroupsOptions;

  constructor(options: ConsumerGroupsOptions) {
    this.#options = options;
  }

  /** Throws a KafkaError if the heartbeat is rejected. */
  async heartbeat(requester: Requester, request: ConsumerGroupHeartbeatRequest): Promise<HeartbeatAnswer> {
    const { write, patterns, assignors } = this.#options;
    checkHeartbeat(request, requester.apiVersion, assignors());
    if (request.subscribedTopicRegex) await patterns.check(request.subscribedTopicRegex);
    return write(request.groupId, (heartbeats) => heartbeats.heartbeat(requester, request));
  }

  describe(groupIds: readonly string[]): DescribedConsumerGroup[] {
    return this.#options.describe(groupIds, describeConsumerGroup, refusedGroup);
  }
}
