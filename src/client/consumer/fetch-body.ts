/** The Fetch request for what a session tells the broker, with the limits and the rack of the consumer. */
import { ZERO_UUID } from '../../base/uuid.ts';
import type { SessionFetch } from '../../network/client/fetch-session-handler.ts';
import type { fetchRequest } from '../../protocol/messages/fetch.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { groupByTopic } from '../admin/groups.ts';
import type { ConsumerSettings } from './settings.ts';
import type { Wanted } from './wanted.ts';

export function fetchBody(
  { sessionId, sessionEpoch, members, forgotten }: SessionFetch<Wanted>,
  settings: ConsumerSettings,
): Encodable<typeof fetchRequest> {
  return {
    maxWaitMs: settings.fetchMaxWaitMs,
    minBytes: settings.fetchMinBytes,
    maxBytes: settings.fetchMaxBytes,
    isolationLevel: settings.readCommitted ? 1 : 0,
    sessionId,
    sessionEpoch,
    topics: groupByTopic(members).map(([topic, partitions]) => ({
      topic,
      topicId: (partitions[0] as Wanted).topicId,
      partitions: partitions.map(({ partition, leaderEpoch, offset }) => ({
        partition,
        currentLeaderEpoch: leaderEpoch,
        fetchOffset: offset,
        lastFetchedEpoch: -1,
        logStartOffset: -1,
        // Kafka sends a first batch of any size, unless the limit is 0.
        partitionMaxBytes: Math.max(1, settings.partitionMaxBytes),
      })),
    })),
    forgottenTopicsData: groupByTopic(forgotten).map(([topic, partitions]) => ({
      topic,
      topicId: (partitions[0] as Wanted).topicId,
      partitions: partitions.map(({ partition }) => partition),
    })),
    rackId: settings.rack,
  };
}

/** A topic without an id can only be fetched by its name. */
export function namesTopics({ members, forgotten }: SessionFetch<Wanted>): boolean {
  return [...members, ...forgotten].some(({ topicId }) => topicId === ZERO_UUID);
}
