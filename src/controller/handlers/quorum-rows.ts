/** Requests about the quorum: DescribeQuorum and DescribeCluster. */
import { MV } from '../../metadata/features.ts';
import { type MetadataImage, metadataVersionOf } from '../../metadata/image.ts';
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeClusterRequest, describeClusterResponse } from '../../protocol/messages/describe-cluster.ts';
import {
  type DescribeQuorumRequest,
  describeQuorumRequest,
  describeQuorumResponse,
} from '../../protocol/messages/describe-quorum.ts';
import type { QuorumDescription, ReplicaProgress } from '../../raft/raft-client.ts';
import type { ControllerDeps } from './deps.ts';

const METADATA_TOPIC = '__cluster_metadata';

/** A request may name only the metadata topic's single partition. */
function isMetadataPartition(request: DescribeQuorumRequest): boolean {
  const [topic, ...otherTopics] = request.topics;
  const [partition, ...otherPartitions] = topic?.partitions ?? [];
  if (otherTopics.length > 0 || otherPartitions.length > 0) return false;
  return topic?.topicName === METADATA_TOPIC && partition?.partitionIndex === 0;
}

/** From this version on, the response includes directory ids and node addresses. */
const NODES_FROM = 2;

function replica(progress: ReplicaProgress, apiVersion: number) {
  return {
    replicaId: progress.replicaId,
    ...(apiVersion >= NODES_FROM && { replicaDirectoryId: progress.directoryId }),
    logEndOffset: progress.logEndOffset,
    lastFetchTimestamp: progress.lastFetchTimestampMs,
    lastCaughtUpTimestamp: progress.lastCaughtUpTimestampMs,
  };
}

function described(quorum: QuorumDescription, apiVersion: number) {
  return {
    errorCode: ErrorCode.NONE,
    topics: [
      {
        topicName: METADATA_TOPIC,
        partitions: [
          {
            partitionIndex: 0,
            errorCode: ErrorCode.NONE,
            leaderId: quorum.leaderId,
            leaderEpoch: quorum.leaderEpoch,
            highWatermark: quorum.highWatermark,
            currentVoters: quorum.voters.map((voter) => replica(voter, apiVersion)),
            observers: quorum.observers.map((observer) => replica(observer, apiVersion)),
          },
        ],
      },
    ],
    nodes: apiVersion < NODES_FROM ? [] : quorum.nodes.map(({ id, listeners }) => ({ nodeId: id, listeners })),
  };
}

function partitionError(request: DescribeQuorumRequest, errorCode: number, errorMessage: string | null) {
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    topics: request.topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode,
        errorMessage,
        leaderId: 0,
        leaderEpoch: 0,
        highWatermark: 0,
        currentVoters: [],
        observers: [],
      })),
    })),
    nodes: [],
  };
}

function describeQuorumRow({ raft }: ControllerDeps): ApiRow {
  return apiRow({
    request: describeQuorumRequest,
    response: describeQuorumResponse,
    handle: (request, { apiVersion }) => {
      if (!isMetadataPartition(request)) {
        const message = 'This server does not host this topic-partition.';
        return partitionError(request, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
      }
      const quorum = raft.describeQuorum();
      if (quorum !== null) return described(quorum, apiVersion);
      const message =
        'For requests intended only for the leader, this error indicates that the broker is not the current leader. For requests intended for any replica, this error indicates that the broker is not a replica of the topic partition.';
      return partitionError(request, ErrorCode.NOT_LEADER_OR_FOLLOWER, message);
    },
    errorResponse: (_request, errorCode, errorMessage) => ({ errorCode, errorMessage, topics: [], nodes: [] }),
  });
}

const ENDPOINT_BROKERS = 1;
const ENDPOINT_CONTROLLERS = 2;

function clusterError(errorCode: number, errorMessage: string | null) {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    endpointType: ENDPOINT_BROKERS,
    clusterId: '',
    controllerId: -1,
    brokers: [],
  };
}

function describeClusterRow({ controller, raft }: ControllerDeps): ApiRow {
  return apiRow({
    request: describeClusterRequest,
    response: describeClusterResponse,
    handle: ({ endpointType }, { listenerName }) => {
      if (endpointType === ENDPOINT_BROKERS) {
        const message =
          'The request was sent to an endpoint of type CONTROLLER, but we wanted an endpoint of type BROKER';
        return clusterError(ErrorCode.MISMATCHED_ENDPOINT_TYPE, message);
      }
      if (endpointType !== ENDPOINT_CONTROLLERS) {
        const message = `Unsupported endpoint type ${endpointType}`;
        return clusterError(ErrorCode.UNSUPPORTED_ENDPOINT_TYPE, message);
      }
      const brokers = [];
      for (const node of controller.committedImage.controllers.values()) {
        const endpoint = node.endpoints.find(({ name }) => name === listenerName);
        if (endpoint === undefined) continue;
        brokers.push({ brokerId: node.id, host: endpoint.host, port: endpoint.port, rack: null, isFenced: false });
      }
      return {
        throttleTimeMs: 0,
        ...registrationStatus(controller.committedImage),
        endpointType,
        clusterId: controller.config.clusterId,
        controllerId: raft.leaderAndEpoch().leaderId,
        brokers,
      };
    },
    errorResponse: (_request, errorCode, errorMessage) => clusterError(errorCode, errorMessage),
  });
}

/**
 * Controllers register only from metadata version 3.7-IV0 on (KIP-919). Without an error, a client would wait for the
 * empty list to fill. The response still names the cluster and its leader, for readiness checks.
 */
function registrationStatus(image: MetadataImage) {
  const version = metadataVersionOf(image);
  if (version === MV.unset || version >= MV.controllerRegistration) {
    return { errorCode: ErrorCode.NONE, errorMessage: null };
  }
  const errorMessage = 'Direct-to-controller communication is not supported with the current MetadataVersion.';
  return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
}

export function quorumRows(deps: ControllerDeps): ApiRow[] {
  return [describeQuorumRow(deps), describeClusterRow(deps)];
}
