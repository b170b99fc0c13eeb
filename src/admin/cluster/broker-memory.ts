/** Reads what holds the memory that each broker has for producers, groups and transactional ids. */
import { brokerConfigValues } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { type ClientPressure, PRESSURE_KEY, parseStatus } from '../../config/status-keys.ts';
import { causeOfError, type Gap, type Listing } from '../completeness/gap.ts';

export interface BrokerMemory extends Pick<ClientPressure, 'memory' | 'owners'> {
  readonly broker: number;
}

async function askBroker(cluster: ClusterClient, broker: number): Promise<BrokerMemory | Gap> {
  try {
    const configs = await brokerConfigValues(cluster, broker, [PRESSURE_KEY]);
    if (!(configs instanceof Map)) throw configs;
    const status = parseStatus<ClientPressure>(configs, PRESSURE_KEY);
    if (status === undefined) return { what: 'memory', broker, reason: 'not-recorded' };
    return { broker, memory: status.memory, owners: status.owners };
  } catch (error) {
    return { what: 'memory', broker, ...causeOfError(error) };
  }
}

export async function brokerMemory(cluster: ClusterClient): Promise<Listing<BrokerMemory>> {
  await cluster.refresh([]);
  const brokers = cluster.metadata.brokers.map(({ id }) => id).sort((a, b) => a - b);
  const reports = await Promise.all(brokers.map((broker) => askBroker(cluster, broker)));
  return { found: reports.filter((report) => 'memory' in report), gaps: reports.filter((report) => 'what' in report) };
}
