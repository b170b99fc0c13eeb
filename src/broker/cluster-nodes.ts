/** Describes brokers and partitions for Metadata and DescribeCluster, as seen from one listener. */
import { mapInSteps, type Steps, sortInSteps } from '../base/steps.ts';
import { MIGRATING_DIR } from '../base/uuid.ts';
import type { BrokerRegistration, MetadataImage, PartitionImage } from '../metadata/image.ts';
import { isOnlineDirectory } from '../metadata/partition.ts';
import { ErrorCode } from '../protocol/error-codes.ts';

/** Returns a broker's address on a listener, or undefined if the broker has no such listener. */
export function endpointOf(broker: BrokerRegistration, listenerName: string) {
  return broker.endpoints.find((endpoint) => endpoint.name === listenerName);
}

/** Returns the unfenced brokers, sorted by id. */
export function aliveNodes(image: MetadataImage, listenerName: string) {
  const nodes: { nodeId: number; host: string; port: number; rack: string | null }[] = [];
  for (const broker of image.brokers.values()) {
    const endpoint = broker.fenced ? undefined : endpointOf(broker, listenerName);
    if (endpoint) nodes.push({ nodeId: broker.id, host: endpoint.host, port: endpoint.port, rack: broker.rack });
  }
  return nodes.sort((a, b) => a.nodeId - b.nodeId);
}

/** Returns the replicas whose broker is fenced or lacks the listener, or whose directory is offline. */
function offlineReplicas(image: MetadataImage, partition: PartitionImage, listenerName: string): number[] {
  return partition.replicas.filter((id, i) => {
    const broker = image.brokers.get(id);
    if (!broker || broker.fenced || !endpointOf(broker, listenerName)) return true;
    return !isOnlineDirectory(broker, partition.directories[i] ?? MIGRATING_DIR);
  });
}

export interface PartitionResponse {
  readonly errorCode: number;
  readonly partitionIndex: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicaNodes: readonly number[];
  readonly isrNodes: readonly number[];
  readonly offlineReplicas: readonly number[];
}

/**
 * Describes one partition for a Metadata response on one listener. A leader without that listener counts as no leader;
 * the dedicated error for this exists since version 6. Version 0 also reports an error for offline followers.
 */
export function partitionResponse(
  image: MetadataImage,
  partition: PartitionImage,
  listenerName: string,
  version = NEWEST,
): PartitionResponse {
  const leader = image.brokers.get(partition.leader);
  const endpoint = leader && !leader.fenced ? endpointOf(leader, listenerName) : undefined;
  let replicaNodes = partition.replicas;
  let isrNodes = partition.isr;
  if (version === 0) {
    replicaNodes = replicaNodes.filter((id) => isAlive(image, id, listenerName));
    isrNodes = isrNodes.filter((id) => isAlive(image, id, listenerName));
  }
  let errorCode: number = ErrorCode.NONE;
  if (!leader || leader.fenced) errorCode = ErrorCode.LEADER_NOT_AVAILABLE;
  else if (!endpoint) errorCode = version >= 6 ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.LEADER_NOT_AVAILABLE;
  const leaderId = errorCode === ErrorCode.NONE ? partition.leader : -1;
  const isShort = replicaNodes.length < partition.replicas.length || isrNodes.length < partition.isr.length;
  if (errorCode === ErrorCode.NONE && isShort) errorCode = ErrorCode.REPLICA_NOT_AVAILABLE;
  return {
    errorCode,
    partitionIndex: partition.partitionId,
    leaderId,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes,
    isrNodes,
    offlineReplicas: offlineReplicas(image, partition, listenerName),
  };
}

const NEWEST = 99;

function isAlive(image: MetadataImage, brokerId: number, listenerName: string): boolean {
  const broker = image.brokers.get(brokerId);
  return broker?.fenced === false && endpointOf(broker, listenerName) !== undefined;
}

const SORTED_NAMES = new WeakMap<MetadataImage['topics'], readonly string[]>();

/** Returns all topic names in order. Kafka lists them in hash map order, which clients cannot rely on. */
export function* sortedTopicNames({ topics }: MetadataImage): Steps<readonly string[]> {
  const names = SORTED_NAMES.get(topics) ?? (yield* sortInSteps(yield* mapInSteps(topics.names(), (name) => name)));
  SORTED_NAMES.set(topics, names);
  return names;
}
