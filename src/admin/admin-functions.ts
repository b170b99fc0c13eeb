/**
 * Admin calls that are exported as functions instead of `Admin` methods. Few programs need them, so their code is
 * loaded on first use.
 */

import { withGroupContext } from '../client/admin/error-context.ts';
import type { ControllerEndpoint, Voter } from '../client/admin/nodes.ts';
import type { DeletedShareOffsets, ShareGroupDescription, ShareGroupOffset } from '../client/admin/share-groups.ts';
import type { StreamsGroupDescription } from '../client/admin/streams-group-types.ts';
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
import type { ClientListing, ListClientsOptions } from './cluster/client-traffic.ts';
import type { Listing } from './completeness/gap.ts';
import type { FenceOptions } from './terminate-transaction.ts';
import type { TieredPartition } from './tiered/tiered-partition.ts';
import type { TieredStorageOptions } from './tiered/tiered-storage.ts';

const nodes = () => import('../client/admin/nodes.ts');
const shareGroups = () => import('../client/admin/share-groups.ts');
const streamsGroups = () => import('../client/admin/streams-groups.ts');
const tokens = () => import('../client/admin/tokens.ts');
const transactions = () => import('../client/admin/transactions.ts');

// ---- clients ----

/**
 * Returns each active application's traffic, or with `topic` the applications that have written to that topic. Only kts
 * brokers record this, and it needs Describe and DescribeConfigs on the cluster. `gaps` names the brokers that did not report.
 */
export async function listClients({ cluster }: AdminClient, options: ListClientsOptions = {}): Promise<ClientListing> {
  return (await import('./cluster/client-traffic.ts')).listClients(cluster, options);
}

// ---- tiered storage ----

/**
 * Returns the local and remote sizes, offsets and unfinished uploads of each partition that has tiered storage. The
 * remote figures need the Read permission on `__remote_log_metadata`. `gaps` says which figures are unknown, and why.
 */
export async function describeTieredStorage(
  { cluster }: AdminClient,
  options: TieredStorageOptions = {},
): Promise<Listing<TieredPartition>> {
  return (await import('./tiered/tiered-storage.ts')).describeTieredStorage(cluster, options);
}

// ---- transactions ----

/** Lists the transactions that the coordinators know, optionally filtered. */
export async function listTransactions(
  { cluster }: AdminClient,
  filter: TransactionFilter = {},
): Promise<ListedTransaction[]> {
  return (await transactions()).listTransactions(cluster, filter);
}

/** Returns the state, producer and partitions of a transactional id. */
export async function describeTransaction(
  { cluster }: AdminClient,
  transactionalId: string,
): Promise<TransactionDescription> {
  const { describeTransaction } = await transactions();
  return describeTransaction(cluster, new Coordinators(cluster, 'transaction'), transactionalId);
}

/**
 * Returns the active producers of each partition, keyed by `topic-partition`. Asks the leader, or the replica on
 * `broker` if that is given.
 */
export async function describeProducers(
  { cluster }: AdminClient,
  partitions: readonly TopicPartition[],
  options: { readonly broker?: number } = {},
): Promise<Map<string, readonly ProducerState[] | KafkaError>> {
  return (await transactions()).describeProducers(cluster, partitions, options.broker);
}

/** Aborts a hanging transaction in one partition, regardless of the state that its coordinator has. */
export async function abortTransaction({ cluster }: AdminClient, transaction: TransactionToAbort): Promise<void> {
  return (await transactions()).abortTransaction(cluster, transaction);
}

/**
 * Fences the producer with this transactional id, which aborts its open transaction. With `ifOpenAt`, it rejects with
 * a `StateChangedError` unless that transaction is the one that starts there.
 */
export async function fenceProducer(
  { cluster }: AdminClient,
  transactionalId: string,
  options: FenceOptions = {},
): Promise<void> {
  const client = { cluster, coordinators: new Coordinators(cluster, 'transaction') };
  return (await import('./terminate-transaction.ts')).fenceProducerIf(client, transactionalId, options);
}

// ---- delegation tokens ----

/** Creates a delegation token. Clients authenticate with its id and HMAC over SCRAM. */
export async function createDelegationToken(
  { cluster }: AdminClient,
  options: NewToken = {},
): Promise<DelegationToken> {
  return (await tokens()).createToken(cluster, options);
}

/** Returns the delegation tokens of the given owners. Without owners, returns all tokens that the user may see. */
export async function describeDelegationTokens(
  { cluster }: AdminClient,
  owners: readonly Principal[] = [],
): Promise<DelegationToken[]> {
  return (await tokens()).describeTokens(cluster, owners);
}

/**
 * Extends a token by `periodMs`, by default as far as the brokers allow. Returns the new expiry time in epoch
 * milliseconds.
 */
export async function renewDelegationToken(
  { cluster }: AdminClient,
  { hmac }: Pick<DelegationToken, 'hmac'>,
  periodMs = -1,
): Promise<number> {
  return (await tokens()).renewToken(cluster, hmac, periodMs);
}

/** Makes a token expire after `periodMs`, by default immediately. Returns the new expiry time in epoch milliseconds. */
export async function expireDelegationToken(
  { cluster }: AdminClient,
  { hmac }: Pick<DelegationToken, 'hmac'>,
  periodMs = -1,
): Promise<number> {
  return (await tokens()).expireToken(cluster, hmac, periodMs);
}

// ---- share groups and streams groups ----

/** Returns the state and members of a share group. */
export async function describeShareGroup({ cluster }: AdminClient, group: string): Promise<ShareGroupDescription> {
  const { describeShareGroup } = await shareGroups();
  return withGroupContext(group, describeShareGroup(cluster, new Coordinators(cluster), group));
}

/** Returns the start offset and lag of each partition of a share group. */
export async function shareGroupOffsets({ cluster }: AdminClient, group: string): Promise<ShareGroupOffset[]> {
  const { shareGroupOffsets } = await shareGroups();
  return withGroupContext(group, shareGroupOffsets(new Coordinators(cluster), group));
}

/** Sets the start offsets of a share group. The group must be empty. */
export async function alterShareGroupOffsets(
  { cluster }: AdminClient,
  group: string,
  offsets: readonly (TopicPartition & { readonly offset: number })[],
): Promise<void> {
  const { alterShareGroupOffsets } = await shareGroups();
  return withGroupContext(group, alterShareGroupOffsets(new Coordinators(cluster), group, offsets));
}

/** Deletes a share group's offsets for the given topics. The group must be empty. */
export async function deleteShareGroupOffsets(
  { cluster }: AdminClient,
  group: string,
  topics: readonly string[],
): Promise<DeletedShareOffsets> {
  const { deleteShareGroupOffsets } = await shareGroups();
  return withGroupContext(group, deleteShareGroupOffsets(new Coordinators(cluster), group, topics));
}

/** Returns the state, members and tasks of a streams group. `withTopology` adds the topology description. */
export async function describeStreamsGroup(
  { cluster }: AdminClient,
  group: string,
  options: { readonly withTopology?: boolean } = {},
): Promise<StreamsGroupDescription> {
  const { describeStreamsGroup } = await streamsGroups();
  return withGroupContext(group, describeStreamsGroup(cluster, new Coordinators(cluster), group, options));
}

// ---- nodes ----

/** Removes the registration of a broker that has been shut down permanently. */
export async function unregisterBroker({ cluster }: AdminClient, brokerId: number): Promise<void> {
  return (await nodes()).unregisterBroker(cluster, brokerId);
}

/** Removes the registration of a controller that has been shut down permanently. */
export async function unregisterController({ cluster }: AdminClient, controllerId: number): Promise<void> {
  return (await nodes()).unregisterController(cluster, controllerId);
}

/** Adds a controller that is currently an observer to the voters of the metadata quorum. */
export async function addRaftVoter(
  { cluster }: AdminClient,
  voter: Voter,
  endpoints: readonly ControllerEndpoint[],
): Promise<void> {
  return (await nodes()).addVoter(cluster, voter, endpoints);
}

/** Removes a controller from the voters of the metadata quorum. */
export async function removeRaftVoter({ cluster }: AdminClient, voter: Voter): Promise<void> {
  return (await nodes()).removeVoter(cluster, voter);
}
