/**
 * Finds out what stopping a node would take down. Only harm that comes from other nodes being down or behind counts: a
 * topic with one replica, or a quorum of one, never prevents a stop.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { describeQuorum, type QuorumDescription } from '../../client/admin/cluster.ts';
import { describeConfigs, ResourceType } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { pause } from '../../runtime/deadline.ts';
import type { Runtime } from '../../runtime/runtime.ts';

/** An idle controller fetches every 500 ms. */
const SAMPLE_MS = 1_200;

interface Replicas {
  readonly replicaNodes: readonly number[];
  readonly isrNodes: readonly number[];
}

export function quorumRisk(
  nodeId: number,
  voters: readonly number[],
  caughtUp: ReadonlySet<number>,
): string | undefined {
  const missing = voters.filter((id) => id !== nodeId && !caughtUp.has(id));
  if (!voters.includes(nodeId) || missing.length === 0) return undefined;
  if (voters.length - 1 - missing.length > voters.length / 2) return undefined;
  return `the quorum would lose its majority, because controller ${missing.join(', ')} is down or behind`;
}

/** Reports whether the partition is short of replicas, and would fall below the minimum without this one. */
export function dependsOn(nodeId: number, { replicaNodes, isrNodes }: Replicas, minIsr: number): boolean {
  return isrNodes.includes(nodeId) && isrNodes.length < replicaNodes.length && isrNodes.length <= minIsr;
}

/** Returns the voters that have caught up since the call. One that has just died still looks recent in a single sample. */
async function liveVoters(cluster: ClusterClient, before: QuorumDescription, runtime: Runtime): Promise<Set<number>> {
  if (before.voters.length === 1) return new Set([before.leaderId]);
  await pause(runtime, SAMPLE_MS);
  const { voters, leaderId } = await describeQuorum(cluster);
  const earlier = new Map(before.voters.map((voter) => [voter.replicaId, voter.lastCaughtUpTimestamp]));
  const live = voters.filter(
    ({ replicaId, lastCaughtUpTimestamp }) =>
      replicaId === leaderId || lastCaughtUpTimestamp > (earlier.get(replicaId) ?? -1),
  );
  return new Set(live.map(({ replicaId }) => replicaId));
}

/** Returns one reason for each kind of harm. Throws if the cluster cannot be described, or has no such node. */
export async function stopRisks(cluster: ClusterClient, nodeId: number, runtime: Runtime): Promise<string[]> {
  const quorum = await describeQuorum(cluster);
  const voters = quorum.voters.map(({ replicaId }) => replicaId);
  const { topics, brokers } = await cluster.refresh(null);
  const known = [
    ...voters,
    ...quorum.observers.map(({ replicaId }) => replicaId),
    ...brokers.map((broker) => broker.nodeId),
  ];
  if (!known.includes(nodeId)) {
    throw new KtsError(`no node with the id ${nodeId} is running`, {
      exitCode: EXIT.notFound,
      hint: 'kts cluster list-endpoints lists the brokers',
    });
  }
  const ofQuorum = voters.includes(nodeId)
    ? quorumRisk(nodeId, voters, await liveVoters(cluster, quorum, runtime))
    : undefined;
  const short = topics.filter(({ partitions }) =>
    partitions.some((one) => dependsOn(nodeId, one, Number.POSITIVE_INFINITY)),
  );
  const resources = short.map(({ name }) => ({ type: ResourceType.topic, name: name ?? '' }));
  const minIsrs = new Map(
    (await describeConfigs(cluster, resources)).map(({ resource, entries }) => [
      resource.name,
      entries.find((entry) => entry.name === 'min.insync.replicas')?.value,
    ]),
  );
  // If the minimum is unknown, no replica can be spared.
  const minIsrOf = (name: string | null) => Number(minIsrs.get(name ?? '') ?? Number.POSITIVE_INFINITY);
  const { length } = short.flatMap(({ name, partitions }) =>
    partitions.filter((one) => dependsOn(nodeId, one, minIsrOf(name))),
  );
  return [
    ...(ofQuorum === undefined ? [] : [ofQuorum]),
    ...(length === 0
      ? []
      : [`${length === 1 ? '1 partition' : `${length} partitions`} would have too few in-sync replicas`]),
  ];
}
