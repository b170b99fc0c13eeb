/**
 * The controller listener named ZOOKEEPER, which takes over ZooKeeper's client port. It responds to the four-letter
 * words, lists brokers in DescribeCluster, and serves tools that use `--zookeeper`. Apache Kafka's controllers have no
 * such listener.
 */

import type { ApiRow } from '../../network/server/handler.ts';
import { ApiKey } from '../../protocol/apis.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { DescribeClusterRequest } from '../../protocol/messages/describe-cluster.ts';
import { isEphemeral } from '../../runtime/files/mount-points.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import type { ListenerDeps, ListenerKind, ListenerNode } from '../../server/listeners/listener-kind.ts';
import { adminRows, withAllMechanisms } from './admin-rows.ts';
import { NEXT_BROKER_ID_WORD, nextBrokerIdResponse } from './broker-ids.ts';
import { type EnsembleState, fourLetterResponse, NO_QUORUM, type QuorumStats } from './four-letter-words.ts';

const ENDPOINT_BROKERS = 1;

export const ensembleListener: ListenerKind = {
  fourLetterReply: (word, node) =>
    word === NEXT_BROKER_ID_WORD ? nextBrokerIdResponse(node()) : fourLetterResponse(word, () => ensembleState(node())),
  controllerRows: (rows, deps) => [
    ...rows.map((row) => {
      if (row.apiKey === ApiKey.DescribeCluster) return withBrokerList(row, deps);
      return row.apiKey === ApiKey.AlterUserScramCredentials ? withAllMechanisms(row) : row;
    }),
    ...adminRows(deps),
  ],
};

function ensembleState({ config, port, metrics, quorum, files }: ListenerNode): EnsembleState {
  const figures = quorum === null ? NO_QUORUM : quorumStats(config.nodeId, quorum);
  const { nodeId, metadataLogDir: dataDirectory } = config;
  const lacksVolume = () => isEphemeral(dataDirectory, files);
  return { ...figures, nodeId, clientPort: port, dataDirectory, metrics, lacksVolume };
}

function quorumStats(nodeId: number, { raft, loader }: NonNullable<ListenerNode['quorum']>): QuorumStats {
  const { leaderId, epoch } = raft.leaderAndEpoch();
  const { brokers, topics } = loader.image;
  const role = leaderId === nodeId ? 'leader' : 'follower';
  const mode = !raft.hasLiveLeader() ? undefined : raft.voters().length === 1 ? 'standalone' : role;
  return { mode, epoch, highWatermark: raft.highWatermark(), nodeCount: brokers.size + topics.size };
}

/** The controller's own DescribeCluster, extended to return brokers as well. */
function withBrokerList(row: ApiRow, deps: ListenerDeps): ApiRow {
  return {
    ...row,
    handle: (request, context) => {
      const { endpointType, includeFencedBrokers } = request as unknown as DescribeClusterRequest;
      if (endpointType !== ENDPOINT_BROKERS) return row.handle(request, context);
      // Require the same permission as for listing the controllers.
      deps.authorization.authorizeCluster(context, Operation.ALTER);
      return clusterOfBrokers(deps, includeFencedBrokers);
    },
  };
}

function clusterOfBrokers({ controller, raft }: ListenerDeps, withFenced: boolean) {
  const brokers = [];
  for (const broker of controller.committedImage.brokers.values()) {
    const endpoint = broker.endpoints.find(({ name }) => name === 'PLAINTEXT') ?? broker.endpoints[0];
    if ((broker.fenced && !withFenced) || endpoint === undefined) continue;
    const { host, port } = endpoint;
    brokers.push({ brokerId: broker.id, host, port, rack: broker.rack, isFenced: broker.fenced });
  }
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    endpointType: ENDPOINT_BROKERS,
    clusterId: controller.config.clusterId,
    controllerId: raft.leaderAndEpoch().leaderId,
    brokers,
  };
}
