/** The log directories of brokers, and the replicas in them. */
import { describeCluster, describeLogDirs, type LogDirectory } from '../client/admin/cluster.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';

export interface LogDirectoryFilter {
  /** An empty list selects all brokers. */
  readonly brokers: readonly number[];
  readonly topics: readonly string[];
}

export interface LogDirectories {
  readonly asked: readonly number[];
  readonly directories: readonly LogDirectory[];
}

/** Some of the named brokers do not exist, so no request was sent. */
export interface MissingBrokers {
  readonly missing: readonly number[];
  readonly existing: readonly number[];
}

export async function logDirectories(
  cluster: ClusterClient,
  { brokers, topics }: LogDirectoryFilter,
): Promise<LogDirectories | MissingBrokers> {
  const existing = (await describeCluster(cluster)).nodes.map(({ id }) => id).sort((a, b) => a - b);
  const missing = brokers.filter((id) => !existing.includes(id));
  if (missing.length > 0) return { missing, existing };
  const directories = await describeLogDirs(cluster, {
    ...(brokers.length > 0 ? { brokers } : {}),
    ...(topics.length > 0 ? { topics } : {}),
  });
  // A broker may have left the cluster in the meantime.
  const asked = brokers.length > 0 ? brokers : existing.filter((id) => cluster.metadata.broker(id) !== undefined);
  return { asked, directories };
}
