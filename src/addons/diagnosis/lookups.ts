/** The requests that a diagnosis sends in addition to a sample. Each takes many suspects, and none changes anything. */

import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { type ClusterLookups, clusterLookups, MAX_CLUSTER_SUSPECTS } from './cluster/lookups.ts';
import { type FlowLookups, flowLookups, MAX_FLOW_SUSPECTS } from './flows/lookups.ts';
import { type GroupLookups, groupLookups, MAX_GROUP_SUSPECTS } from './groups/lookups.ts';
import { type LogLookups, logLookups, MAX_LOG_SUSPECTS } from './logs/lookups.ts';
import { MAX_SERVICE_SUSPECTS, type ServiceLookups, type Services, serviceLookups } from './services/lookups.ts';
import { MAX_TRAFFIC_SUSPECTS, type TrafficLookups, trafficLookups } from './traffic/lookups.ts';

export type Lookups = ClusterLookups & FlowLookups & GroupLookups & LogLookups & ServiceLookups & TrafficLookups;

/** The most suspects that one diagnosis looks up. Most of these lookups cost one request per broker. */
export const MAX_SUSPECTS: Readonly<Record<keyof Lookups, number>> = {
  ...MAX_CLUSTER_SUSPECTS,
  ...MAX_FLOW_SUSPECTS,
  ...MAX_GROUP_SUSPECTS,
  ...MAX_LOG_SUSPECTS,
  ...MAX_SERVICE_SUSPECTS,
  ...MAX_TRAFFIC_SUSPECTS,
};

export function allLookups(cluster: ClusterClient, services: Services = {}): Lookups {
  return {
    ...clusterLookups(cluster),
    ...flowLookups(cluster),
    ...groupLookups(cluster),
    ...logLookups(cluster),
    ...serviceLookups(cluster, services),
    ...trafficLookups(cluster),
  };
}
