/** The log directories of brokers, and the replicas in them. */

import { describeCluster, describeLogDirs, type LogDirectory } from '../../client/admin/cluster.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { causeOfCode, causeOfError, type Gap } from '../completeness/gap.ts';

export interface LogDirectoryFilter {
  /** An empty list selects all brokers. */
  readonly brokers: readonly number[];
  readonly topics: readonly string[];
}

export interface LogDirectories {
  readonly asked: readonly number[];
  readonly directories: readonly LogDirectory[];
  /** The brokers and directories whose replicas are missing. */
  readonly gaps: readonly Gap[];
}

/** Some of the named brokers do not exist, so no request was sent. */
export interface MissingBrokers {
  readonly missing: readonly number[];
  readonly existing: readonly number[];
}

/** Returns the brokers that hold replicas of the topics, by default of any topic, but are fenced. */
export async function offlineBrokers(cluster: ClusterClient, topics: readonly string[]): Promise<number[]> {
  const response = await cluster.refresh(topics.length > 0 ? topics : null);
  const assigned = response.topics.flatMap(({ partitions }) => partitions.flatMap(({ replicaNodes }) => replicaNodes));
  return [...new Set(assigned)].filter((id) => cluster.metadata.broker(id) === undefined);
}

/** With `isStrict`, a fenced broker does not exist and an unresponsive one is an error, as for Kafka's tool. */
export async function logDirectories(
  cluster: ClusterClient,
  { brokers, topics }: LogDirectoryFilter,
  { isStrict = false }: { readonly isStrict?: boolean } = {},
): Promise<LogDirectories | MissingBrokers> {
  const existing = (await describeCluster(cluster)).nodes.map(({ id }) => id).sort((a, b) => a - b);
  const offline = isStrict ? [] : await offlineBrokers(cluster, topics);
  const missing = brokers.filter((id) => !existing.includes(id) && !offline.includes(id));
  if (missing.length > 0) return { missing, existing };
  const gaps = offline
    .filter((id) => brokers.length === 0 || brokers.includes(id))
    .map((broker): Gap => ({ what: 'size', reason: 'offline', broker }));
  const leaveOut = (broker: number, error: unknown) => gaps.push({ what: 'size', broker, ...causeOfError(error) });
  const live = brokers.filter((id) => !offline.includes(id));
  const directories = await describeLogDirs(cluster, {
    ...(brokers.length > 0 ? { brokers: live } : {}),
    ...(topics.length > 0 ? { topics } : {}),
    ...(isStrict ? {} : { leaveOut }),
  });
  // A broker may have left the cluster in the meantime.
  const hasResponded = (id: number) =>
    cluster.metadata.broker(id) !== undefined && gaps.every(({ broker }) => broker !== id);
  const asked = brokers.length > 0 ? live : existing.filter(hasResponded);
  return { asked, directories, gaps: [...gaps, ...directoryGaps(directories)] };
}

/** A failed log directory reports no replicas. */
export function directoryGaps(directories: readonly LogDirectory[]): Gap[] {
  return directories
    .filter(({ errorCode }) => errorCode !== 0)
    .map(({ brokerId, errorCode }) => ({ what: 'size', broker: brokerId, ...causeOfCode(errorCode) }));
}
