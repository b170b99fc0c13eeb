/**
 * The requests that tools with `--zookeeper` need in addition to a controller's own. Those tools wrote to ZooKeeper
 * directly, so they worked before the first broker started and without credentials for the brokers.
 */

import { ZERO_UUID } from '../../base/uuid.ts';
import { describeClientQuotasRow } from '../../broker/handlers/client-quotas.ts';
import { isInternalTopic } from '../../coordinator/internal-topics.ts';
import type { TopicImage } from '../../metadata/image.ts';
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type {
  AlterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
} from '../../protocol/messages/alter-user-scram-credentials.ts';
import { metadataRequest, metadataResponse } from '../../protocol/messages/metadata.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import type { ListenerDeps } from '../listeners/listener-kind.ts';

type TopicMetadata = Encodable<typeof metadataResponse>['topics'][number];
type ScramResponse = Encodable<typeof alterUserScramCredentialsResponse>;

export function adminRows(deps: ListenerDeps): ApiRow[] {
  const services = { authorization: deps.authorization, image: () => deps.controller.committedImage };
  return [topicMetadataRow(deps), describeClientQuotasRow(services)];
}

/** Describes topics and names no broker, so that the client keeps sending its requests to this listener. */
function topicMetadataRow({ authorization, controller }: ListenerDeps): ApiRow {
  return apiRow({
    request: metadataRequest,
    response: metadataResponse,
    handle: (request, context) => {
      authorization.authorizeCluster(context, Operation.ALTER);
      const { topics } = controller.committedImage;
      const requested = request.topics ?? [...topics.names()].sort().map((name) => ({ name, topicId: ZERO_UUID }));
      return {
        brokers: [],
        clusterId: controller.config.clusterId,
        controllerId: -1,
        topics: requested.map(({ name, topicId }): TopicMetadata => {
          const topic = topicId === ZERO_UUID ? topics.byName(name ?? '') : topics.byId(topicId);
          if (topic) return topicMetadata(topic);
          return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, name: name ?? '', topicId, partitions: [] };
        }),
      };
    },
    errorResponse: (_request, errorCode) => ({ brokers: [], topics: [], errorCode }),
  });
}

function topicMetadata({ name, id, partitions }: TopicImage): TopicMetadata {
  return {
    errorCode: ErrorCode.NONE,
    name,
    topicId: id,
    isInternal: isInternalTopic(name),
    partitions: partitions.map(({ leader, leaderEpoch, replicas, isr }, partitionIndex) => ({
      errorCode: ErrorCode.NONE,
      partitionIndex,
      leaderId: leader,
      leaderEpoch,
      replicaNodes: replicas,
      isrNodes: isr,
      offlineReplicas: [],
    })),
  };
}

/**
 * Lets one request set both SCRAM mechanisms of a user, as ZooKeeper-era tutorials do. A controller accepts one change
 * per user and request, so the request is executed once per mechanism. A user's first error is reported.
 */
export function withAllMechanisms(row: ApiRow): ApiRow {
  return {
    ...row,
    handle: async (body, context) => {
      const { deletions, upsertions } = body as unknown as AlterUserScramCredentialsRequest;
      const results = new Map<string, ScramResponse['results'][number]>();
      for (const mechanism of new Set([...deletions, ...upsertions].map((change) => change.mechanism))) {
        const part = {
          deletions: deletions.filter((change) => change.mechanism === mechanism),
          upsertions: upsertions.filter((change) => change.mechanism === mechanism),
        };
        const response = (await row.handle(part as never, context)) as ScramResponse;
        for (const result of response.results) {
          if (!results.get(result.user)?.errorCode) results.set(result.user, result);
        }
      }
      return { throttleTimeMs: 0, results: [...results.values()] };
    },
  };
}
