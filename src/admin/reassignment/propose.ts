/** Proposes a new placement for the partitions of topics. Nothing is moved. */

import { placementError, placeOnBrokers, type UsableBroker } from '../../base/placement.ts';
import { checkFields } from '../../client/options/check-options.ts';
import { flag, listOf, type OptionTable } from '../../client/options/option.ts';
import type { AdminClient } from '../admin-client.ts';
import { requireOption } from '../option-checks.ts';
import { inOrder } from '../topics/partition-list.ts';
import { findTopics, type LiveBroker, liveBrokers, placesOf } from './cluster-state.ts';
import { type PlacedPartition, type ReassignmentPlan, replicaText } from './plan.ts';

/** The options of `proposeReassignment`. */
export interface ProposalOptions {
  /** The topics whose partitions are placed. */
  readonly topics: readonly string[];
  /** The brokers to place replicas on. Defaults to all live brokers. */
  readonly brokers?: readonly number[] | undefined;
  /** Whether to spread each partition's replicas over racks, if brokers have racks. Default: true. */
  readonly rackAware?: boolean;
}

interface ClusterState {
  readonly live: readonly LiveBroker[];
  /** The named brokers that do not exist. */
  readonly unknownBrokers: readonly number[];
}

/** The result of `proposeReassignment`. `outcome` is `proposed`, or the reason why no plan is possible. */
export type Proposal =
  | ({
      readonly outcome: 'proposed';
      /** The current placement, including log directories, as a plan that can be used to roll back. */
      readonly current: ReassignmentPlan;
      readonly proposed: ReassignmentPlan;
    } & ClusterState)
  | { readonly outcome: 'unknown topics'; readonly topics: readonly string[] }
  /** Some of the brokers have a rack, and others have none. */
  | ({ readonly outcome: 'racks in part' } & ClusterState)
  | ({
      readonly outcome: 'too few brokers';
      readonly topic: string;
      readonly replicationFactor: number;
      readonly brokers: readonly UsableBroker[];
    } & ClusterState);

/** Returns the plan that restores the current placement. Log directories on unreachable brokers are omitted. */
export async function currentPlan(
  client: AdminClient,
  partitions: readonly PlacedPartition[],
  live: readonly LiveBroker[],
): Promise<ReassignmentPlan> {
  const replicas = partitions.flatMap(({ topic, partition, replicas: ids }) =>
    ids.map((brokerId) => ({ topic, partition, brokerId })),
  );
  const reachable = replicas.filter(({ brokerId }) => live.some(({ id }) => id === brokerId));
  const places = await placesOf(client, reachable, live);
  const moves = reachable.flatMap((replica) => {
    const directory = places.get(replicaText(replica))?.current;
    return directory === undefined ? [] : [{ ...replica, directory }];
  });
  return { partitions: inOrder(partitions), moves };
}

/** Generates a plan that spreads the partitions of the topics over brokers. Nothing is moved. */
export async function proposeReassignment(client: AdminClient, options: ProposalOptions): Promise<Proposal> {
  checkProposalOptions(options);
  const { topics: names, brokers: wanted, rackAware = true } = options;
  const { topics, missing } = await findTopics(client, names);
  if (missing.length > 0) return { outcome: 'unknown topics', topics: missing };
  const live = await liveBrokers(client);
  const unknownBrokers = (wanted ?? []).filter((id) => !live.some((broker) => broker.id === id));
  const chosen = live.filter(({ id }) => wanted === undefined || wanted.includes(id));
  const rackless = chosen.filter(({ rack }) => rack === null).length;
  if (rackAware && rackless > 0 && rackless < chosen.length) return { outcome: 'racks in part', live, unknownBrokers };
  const brokers = chosen.map((broker) => ({ ...broker, rack: rackAware ? broker.rack : null, fenced: false }));
  const placed: PlacedPartition[] = [];
  for (const { name: topic, partitions } of topics.values()) {
    const replicationFactor = partitions[0]?.replicas.length ?? 0;
    if (placementError(brokers, replicationFactor) !== undefined) {
      return { outcome: 'too few brokers', topic, replicationFactor, brokers, live, unknownBrokers };
    }
    const spec = { partitions: partitions.length, replicationFactor };
    const lists = placeOnBrokers(brokers, client.cluster.runtime.random, spec);
    placed.push(...lists.map((replicas, partition) => ({ topic, partition, replicas })));
  }
  const present = [...topics.values()].flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  );
  const current = await currentPlan(client, present, live);
  return { outcome: 'proposed', current, proposed: { partitions: inOrder(placed), moves: [] }, live, unknownBrokers };
}

const PROPOSAL: OptionTable<ProposalOptions> = {
  topics: listOf('a list of names', (name) => typeof name === 'string', 'topic'),
  brokers: listOf('a list of broker ids', Number.isInteger, 'brokerIds'),
  rackAware: flag(),
};

function checkProposalOptions(options: ProposalOptions): void {
  requireOption('proposeReassignment()', checkFields('proposeReassignment()', PROPOSAL, options), 'topics');
}
