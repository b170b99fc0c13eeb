/**
 * The cluster as its controllers report it in ZooKeeper's place: they answer DescribeCluster at their client port, and
 * also name the brokers there. Brokers that look for their cluster, and tools with `--zookeeper`, begin with this
 * request.
 */
import type { Address } from '../network/address.ts';
import { askController, EndpointType } from '../network/client/ask-controller.ts';
import type { Runtime } from '../runtime/runtime.ts';

export interface EnsembleBroker {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

export interface EnsembleView {
  readonly clusterId: string;
  /** The node id of the active controller; -1 while there is none. */
  readonly controllerId: number;
  /** The brokers that are not fenced. */
  readonly brokers: readonly EnsembleBroker[];
  /** The ids of all brokers, including those that are away. */
  readonly registered: readonly number[];
}

/** The view from the first address that answers; null when none does. */
export async function ensembleView(servers: readonly Address[], runtime: Runtime): Promise<EnsembleView | null> {
  for (const address of servers) {
    const view = await viewOf(address, runtime).catch(() => null);
    if (view !== null) return view;
  }
  return null;
}

async function viewOf(address: Address, runtime: Runtime): Promise<EnsembleView | null> {
  const [ofControllers, ofBrokers] =
    (await askController(address, [EndpointType.controllers, EndpointType.brokers], runtime)) ?? [];
  if (ofControllers?.errorCode !== 0) return null;
  // Apache Kafka's controllers do not name brokers.
  const known = ofBrokers?.errorCode === 0 ? ofBrokers.brokers : [];
  return {
    clusterId: ofControllers.clusterId,
    controllerId: ofControllers.controllerId,
    brokers: known.filter(({ isFenced }) => !isFenced).map(({ brokerId: id, host, port }) => ({ id, host, port })),
    registered: known.map(({ brokerId }) => brokerId),
  };
}
