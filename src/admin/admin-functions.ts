/**
 * Administrative calls that few programs need. Their code is loaded with the first of them, so that all others start sooner.
 */

import { ofGroup } from '../client/admin/error-context.ts';
import type { ControllerEndpoint, Voter } from '../client/admin/nodes.ts';
import type { DeletedShareOffsets, ShareGroupDescription, ShareGroupOffset } from '../client/admin/share-groups.ts';
import type { StreamsGroupDescription } from '../client/admin/streams-groups.ts';
import type { DelegationToken, NewToken, Principal } from '../client/admin/tokens.ts';
import type {
  ListedTransaction,
  ProducerState,
  TransactionDescription,
  TransactionFilter,
  TransactionToAbort,
} from '../client/admin/transactions.ts';
import { Coordinators } from '../client/cluster/coordinator.ts';
import type { TopicPartition } from '../client/offsets.ts';
import type { KafkaError } from '../protocol/kafka-error.ts';
import type { AdminClient } from './admin-client.ts';

const nodes = () => import('../client/admin/nodes.ts');
const shareGroups = () => import('../client/admin/share-groups.ts');
const streamsGroups = () => import('../client/admin/streams-groups.ts');
const tokens = () => import('../client/admin/tokens.ts');
const transactions = () => import('../client/admin/transactions.ts');

// ---- transactions ----

export async function listTransactions(
  { cluster }: AdminClient,
  filter: TransactionFilter = {},
): Promise<ListedTransaction[]> {
  return (await transactions()).listTransactions(cluster, filter);
}

export async function describeTransaction(
  { cluster }: AdminClient,
  transactionalId: string,
): Promise<TransactionDescription> {
  const { describeTransaction } = await transactions();
  return describeTransaction(cluster, new Coordinators(cluster, 'transaction'), transactionalId);
}

/** Returns by `topic-partition` the producers that its leader remembers, or the replica on `broker`. */
export async function describeProducers(
  { cluster }: AdminClient,
  partitions: readonly TopicPartition[],
  options: { readonly broker?: number } = {},
): Promise<Map<string, readonly ProducerState[] | KafkaError>> {
  return (await transactions()).describeProducers(cluster, partitions, options.broker);
}

/** Ends a transaction in one partition, whatever its coordinator knows of it: for those that hang. */
export async function abortTransaction({ cluster }: AdminClient, transaction: TransactionToAbort): Promise<void> {
  return (await transactions()).abortTransaction(cluster, transaction);
}

/** Takes the transactional id away from its producer, which ends what is open. */
export async function fenceProducer({ cluster }: AdminClient, transactionalId: string): Promise<void> {
  return (await transactions()).fenceProducer(cluster, new Coordinators(cluster, 'transaction'), transactionalId);
}

// ---- delegation tokens ----

export async function createDelegationToken(
  { cluster }: AdminClient,
  options: NewToken = {},
): Promise<DelegationToken> {
  return (await tokens()).createToken(cluster, options);
}

/** Returns the tokens of these owners; without owners all that the asking user may see. */
export async function describeDelegationTokens(
  { cluster }: AdminClient,
  owners: readonly Principal[] = [],
): Promise<DelegationToken[]> {
  return (await tokens()).describeTokens(cluster, owners);
}

/** Returns the new end of the token, in ms since 1970: in `periodMs`, or by default as late as the brokers allow. */
export async function renewDelegationToken(
  { cluster }: AdminClient,
  { hmac }: Pick<DelegationToken, 'hmac'>,
  periodMs = -1,
): Promise<number> {
  return (await tokens()).renewToken(cluster, hmac, periodMs);
}

/** Returns the new end of the token, in ms since 1970: in `periodMs`, or by default at once. */
export async function expireDelegationToken(
  { cluster }: AdminClient,
  { hmac }: Pick<DelegationToken, 'hmac'>,
  periodMs = -1,
): Promise<number> {
  return (await tokens()).expireToken(cluster, hmac, periodMs);
}

// ---- share groups and groups of Kafka Streams ----

export async function describeShareGroup({ cluster }: AdminClient, group: string): Promise<ShareGroupDescription> {
  const { describeShareGroup } = await shareGroups();
  return ofGroup(group, describeShareGroup(cluster, new Coordinators(cluster), group));
}

/** Where a share group begins to read each of its partitions. */
export async function shareGroupOffsets({ cluster }: AdminClient, group: string): Promise<ShareGroupOffset[]> {
  const { shareGroupOffsets } = await shareGroups();
  return ofGroup(group, shareGroupOffsets(new Coordinators(cluster), group));
}

/** Changes where a share group goes on. The group must not have members. */
export async function alterShareGroupOffsets(
  { cluster }: AdminClient,
  group: string,
  offsets: readonly (TopicPartition & { readonly offset: number })[],
): Promise<void> {
  const { alterShareGroupOffsets } = await shareGroups();
  return ofGroup(group, alterShareGroupOffsets(new Coordinators(cluster), group, offsets));
}

export async function deleteShareGroupOffsets(
  { cluster }: AdminClient,
  group: string,
  topics: readonly string[],
): Promise<DeletedShareOffsets> {
  const { deleteShareGroupOffsets } = await shareGroups();
  return ofGroup(group, deleteShareGroupOffsets(new Coordinators(cluster), group, topics));
}

export async function describeStreamsGroup(
  { cluster }: AdminClient,
  group: string,
  options: { readonly withTopology?: boolean } = {},
): Promise<StreamsGroupDescription> {
  const { describeStreamsGroup } = await streamsGroups();
  return ofGroup(group, describeStreamsGroup(cluster, new Coordinators(cluster), group, options));
}

// ---- nodes ----

/** Forgets a broker that will not come back. */
export async function unregisterBroker({ cluster }: AdminClient, brokerId: number): Promise<void> {
  return (await nodes()).unregisterBroker(cluster, brokerId);
}

/** Forgets a controller that will not come back. */
export async function unregisterController({ cluster }: AdminClient, controllerId: number): Promise<void> {
  return (await nodes()).unregisterController(cluster, controllerId);
}

/** Gives a controller that follows the quorum a vote. */
export async function addRaftVoter(
  { cluster }: AdminClient,
  voter: Voter,
  endpoints: readonly ControllerEndpoint[],
): Promise<void> {
  return (await nodes()).addVoter(cluster, voter, endpoints);
}

export async function removeRaftVoter({ cluster }: AdminClient, voter: Voter): Promise<void> {
  return (await nodes()).removeVoter(cluster, voter);
}
