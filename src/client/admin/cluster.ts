/** Cluster administration: nodes, the metadata quorum, features and log directories. */
import { api } from '../../network/api.ts';
import { API_VERSIONS, SOFTWARE } from '../../network/client/client-link.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeClusterRequest, describeClusterResponse } from '../../protocol/messages/describe-cluster.ts';
import { describeLogDirsRequest, describeLogDirsResponse } from '../../protocol/messages/describe-log-dirs.ts';
import {
  type DescribeQuorumResponse,
  describeQuorumRequest,
  describeQuorumResponse,
} from '../../protocol/messages/describe-quorum.ts';
import { updateFeaturesRequest, updateFeaturesResponse } from '../../protocol/messages/update-features.ts';
import type { CallOptions, ClusterClient } from '../cluster/cluster-client.ts';
import { callController, controllerError } from '../cluster/controller.ts';
import { throwOnError, toKafkaError } from '../error-text.ts';
import { type AllBrokersOptions, askAllBrokers } from './all-brokers.ts';

const DESCRIBE_CLUSTER = api(describeClusterRequest, describeClusterResponse);
const DESCRIBE_LOG_DIRS = api(describeLogDirsRequest, describeLogDirsResponse);
const DESCRIBE_QUORUM = api(describeQuorumRequest, describeQuorumResponse);
const UPDATE_FEATURES = api(updateFeaturesRequest, updateFeaturesResponse);
export const METADATA_TOPIC = '__cluster_metadata';
const CONTROLLERS = 2;
/** The name of the call in Kafka's client. */
const LIST_NODES = 'listNodes';

/** A broker or controller. */
export interface ClusterNode {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  readonly isFenced: boolean;
}

/** The result of `admin.describeCluster`. */
export interface ClusterDescription {
  readonly clusterId: string;
  /** -1 if the responding broker knows no controller. */
  readonly controllerId: number;
  readonly nodes: readonly ClusterNode[];
}

export interface DescribeClusterOptions {
  readonly includeFenced?: boolean;
  /** Requests the controllers instead of the brokers. Only controllers serve this request. */
  readonly ofControllers?: boolean;
  /** Accepts a response without nodes. Below metadata version 3.7-IV0, a kts controller cannot list the controllers. */
  readonly mayLackNodes?: boolean;
}

export async function describeCluster(
  cluster: ClusterClient,
  options: DescribeClusterOptions = {},
): Promise<ClusterDescription> {
  const { includeFenced = false, ofControllers = false } = options;
  // Brokers before 2.8 lack DescribeCluster, but Metadata has the same information.
  if (!includeFenced && !ofControllers && !(await cluster.supports(DESCRIBE_CLUSTER, cluster.deadline(), LIST_NODES))) {
    return describeThroughMetadata(cluster);
  }
  return askForCluster(cluster, options);
}

async function describeThroughMetadata(cluster: ClusterClient): Promise<ClusterDescription> {
  await cluster.refresh([], { operation: LIST_NODES });
  const nodes = cluster.metadata.brokers.map(({ id, host, port, rack }) => ({ id, host, port, rack, isFenced: false }));
  return { clusterId: cluster.metadata.clusterId ?? '', controllerId: cluster.metadata.controllerId, nodes };
}

async function askForCluster(cluster: ClusterClient, options: DescribeClusterOptions): Promise<ClusterDescription> {
  const includeFencedBrokers = options.includeFenced ?? false;
  const response = await cluster.call(
    DESCRIBE_CLUSTER,
    {
      includeClusterAuthorizedOperations: false,
      ...(options.ofControllers ? { endpointType: CONTROLLERS } : {}),
      ...(includeFencedBrokers ? { includeFencedBrokers } : {}),
    },
    { operation: LIST_NODES },
  );
  const isPartial =
    options.mayLackNodes && response.errorCode === ErrorCode.UNSUPPORTED_VERSION && response.clusterId !== '';
  if (response.errorCode !== 0 && !isPartial) throw toKafkaError(response.errorCode, response.errorMessage);
  const nodes = response.brokers.map(({ brokerId: id, host, port, rack, isFenced }) => ({
    id,
    host,
    port,
    rack,
    isFenced,
  }));
  return { clusterId: response.clusterId, controllerId: response.controllerId, nodes };
}

type ReplicaState = DescribeQuorumResponse['topics'][number]['partitions'][number]['currentVoters'][number];

/** The state of the metadata quorum. */
export interface QuorumDescription {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly voters: readonly ReplicaState[];
  readonly observers: readonly ReplicaState[];
  /** The endpoints of the voters. Empty if the cluster does not report them. */
  readonly nodes: DescribeQuorumResponse['nodes'];
}

/** Without an active controller the response is slow, and it blocks later requests on the same connection. */
export async function describeQuorum(
  cluster: ClusterClient,
  where: Pick<CallOptions, 'node' | 'purpose' | 'deadline' | 'once'> = {},
): Promise<QuorumDescription> {
  const operation = 'describeMetadataQuorum';
  const response = await cluster.call(
    DESCRIBE_QUORUM,
    { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] },
    { ...where, operation },
  );
  const partition = response.topics[0]?.partitions[0];
  const code = response.errorCode !== 0 ? response.errorCode : (partition?.errorCode ?? -1);
  if (partition === undefined || code !== 0) {
    throw controllerError(code, response.errorMessage || partition?.errorMessage, operation);
  }
  const { leaderId, leaderEpoch, highWatermark, currentVoters: voters, observers } = partition;
  return { leaderId, leaderEpoch, highWatermark, voters, observers, nodes: response.nodes };
}

/** A cluster feature, such as `metadata.version`, with its finalized and supported levels. */
export interface Feature {
  readonly name: string;
  /** 0 or undefined when the feature is not in use. */
  readonly level: number | undefined;
  readonly minSupported: number;
  readonly maxSupported: number;
}

export async function describeFeatures(cluster: ClusterClient): Promise<Feature[]> {
  const response = await cluster.call(API_VERSIONS, SOFTWARE, { operation: 'describeFeatures' });
  throwOnError(response.errorCode);
  const levels = new Map(response.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
  return response.supportedFeatures.map(({ name, minVersion, maxVersion }) => {
    return { name, level: levels.get(name), minSupported: minVersion, maxSupported: maxVersion };
  });
}

/** A new level for a feature. */
export interface FeatureUpdate {
  readonly name: string;
  /** 0 disables the feature. */
  readonly level: number;
  /** Which downgrades are allowed. The default, `upgrade`, allows none. */
  readonly kind?: 'upgrade' | 'safe downgrade' | 'unsafe downgrade';
}

const UPGRADE_TYPES = { upgrade: 1, 'safe downgrade': 2, 'unsafe downgrade': 3 } as const;

export async function updateFeatures(
  cluster: ClusterClient,
  updates: readonly FeatureUpdate[],
  options: { readonly validateOnly?: boolean } = {},
): Promise<void> {
  const response = await callController(
    cluster,
    UPDATE_FEATURES,
    {
      timeoutMs: cluster.settings.requestTimeoutMs,
      featureUpdates: updates.map(({ name, level, kind = 'upgrade' }) => {
        return { feature: name, maxVersionLevel: level, upgradeType: UPGRADE_TYPES[kind] };
      }),
      validateOnly: options.validateOnly ?? false,
    },
    { operation: 'updateFeatures', codesOf: (r) => [r.errorCode] },
  );
  throwOnError(response.errorCode, response.errorMessage);
  for (const { errorCode, errorMessage } of response.results) {
    throwOnError(errorCode, errorMessage);
  }
}

/** A replica in a log directory. */
export interface LogDirectoryReplica {
  readonly topic: string;
  readonly partition: number;
  readonly sizeBytes: number;
  /** The number of records by which the replica is behind. */
  readonly offsetLag: number;
  /** The replica is being copied, and will replace the one in another directory. */
  readonly isFuture: boolean;
}

/** A broker's log directory, with its capacity and replicas. */
export interface LogDirectory {
  readonly brokerId: number;
  readonly path: string;
  readonly errorCode: number;
  /** -1 when the broker does not report it. */
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** Whether the directory is cordoned, so that new replicas are placed elsewhere. */
  readonly isCordoned: boolean;
  readonly replicas: readonly LogDirectoryReplica[];
}

/** Describes the log directories of the given brokers and topics, by default all of them. */
export async function describeLogDirs(
  cluster: ClusterClient,
  options: {
    readonly brokers?: readonly number[];
    readonly topics?: readonly string[];
    readonly leaveOut?: AllBrokersOptions['leaveOut'];
  } = {},
): Promise<LogDirectory[]> {
  const about = { deadline: cluster.deadline(), operation: 'describeLogDirs' };
  await cluster.refresh(options.topics ?? [], about);
  const topics =
    options.topics?.map((topic) => ({
      topic,
      partitions: (cluster.metadata.topic(topic)?.partitions ?? []).map(({ partition }) => partition),
    })) ?? null;
  const ask = (call: CallOptions & { readonly node: number }) => describeLogDirsOf(cluster, topics, call);
  const results =
    options.brokers === undefined
      ? await askAllBrokers(cluster, { ...about, leaveOut: options.leaveOut }, ask)
      : await Promise.all(options.brokers.map((node) => ask({ ...about, node })));
  return results.flat();
}

async function describeLogDirsOf(
  cluster: ClusterClient,
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[] | null,
  options: CallOptions & { readonly node: number },
): Promise<LogDirectory[]> {
  const response = await cluster.call(DESCRIBE_LOG_DIRS, { topics }, options);
  throwOnError(response.errorCode);
  return response.results.map(({ errorCode, logDir, topics, totalBytes, usableBytes, isCordoned }) => ({
    brokerId: options.node,
    path: logDir,
    errorCode,
    totalBytes,
    usableBytes,
    isCordoned,
    replicas: topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, partitionSize, offsetLag, isFutureKey }) => {
        return { topic: name, partition: partitionIndex, sizeBytes: partitionSize, offsetLag, isFuture: isFutureKey };
      }),
    ),
  }));
}
