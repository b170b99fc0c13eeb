/**
 * The cluster as reported by the controllers that replace ZooKeeper. Their client port responds to DescribeCluster with
 * the brokers as well as the controllers. Starting brokers and tools with `--zookeeper` begin with this request.
 */
import { spanText } from '../../base/duration.ts';
import { EXIT } from '../../base/kts-error.ts';
import { CommandError } from '../../cli/command-error.ts';
import type { Address } from '../../network/address.ts';
import { describeController, EndpointType } from '../../network/client/describe-controller.ts';
import { LinkError } from '../../network/client/link.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { Deadline } from '../../runtime/scheduling/deadline.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import { joinAddresses } from './addresses.ts';

export interface EnsembleBroker {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

export interface EnsembleView {
  readonly clusterId: string;
  /** The node id of the active controller, or -1 while there is none. */
  readonly controllerId: number;
  /** The client port of the active controller, or the address that responded if the ensemble has no other. */
  readonly controller: Address;
  /** The brokers that are not fenced. */
  readonly brokers: readonly EnsembleBroker[];
  /** The ids of all registered brokers, including fenced ones. */
  readonly registered: readonly number[];
}

/** How long a command waits for a controller that is busy. */
const BUSY_TIMEOUT_MS = 30_000;

/**
 * Returns the view from the first address that responds. Otherwise returns `silent` if a server accepted the connection
 * but did not respond in time, and null if no address has a controller.
 */
export async function probeEnsemble(
  servers: readonly Address[],
  runtime: Runtime,
): Promise<EnsembleView | 'silent' | null> {
  let isSilent = false;
  for (const address of servers) {
    try {
      const view = await viewOf(address, runtime);
      if (view !== null) return view;
    } catch (error) {
      isSilent ||= error instanceof LinkError && error.isTimeout;
    }
  }
  return isSilent ? 'silent' : null;
}

export function controllerTimeout(servers: readonly Address[], timeoutMs: number): CommandError {
  const subject = `the controller at ${joinAddresses(servers)}`;
  return new CommandError(`timed out after ${spanText(timeoutMs)} waiting for a response from ${subject}`, {
    stage: 'run',
    exitCode: EXIT.unreachable,
    hint: 'the port accepts connections; check whether its process is paused or overloaded, and try again',
  });
}

/** Like `probeEnsemble`, but waits for a silent server, and throws if it stays silent. */
export async function ensembleView(servers: readonly Address[], runtime: Runtime): Promise<EnsembleView | null> {
  const deadline = new Deadline(runtime, BUSY_TIMEOUT_MS);
  do {
    const view = await probeEnsemble(servers, runtime);
    if (view !== 'silent') return view;
  } while (!deadline.passed);
  throw controllerTimeout(servers, BUSY_TIMEOUT_MS);
}

async function viewOf(address: Address, runtime: Runtime): Promise<EnsembleView | null> {
  const [controllers, brokers] =
    (await describeController(address, [EndpointType.controllers, EndpointType.brokers], runtime)) ?? [];
  // At an old metadata version the response has an error, but still names the cluster.
  if (!controllers?.clusterId) return null;
  // Apache Kafka's controllers do not list brokers.
  const known = brokers?.errorCode === 0 ? brokers.brokers : [];
  const active = controllers.brokers.find(({ brokerId }) => brokerId === controllers.controllerId);
  return {
    clusterId: controllers.clusterId,
    controllerId: controllers.controllerId,
    controller: active !== undefined && controllers.brokers.length > 1 ? active : address,
    brokers: known.filter(({ isFenced }) => !isFenced).map(({ brokerId: id, host, port }) => ({ id, host, port })),
    registered: known.map(({ brokerId }) => brokerId),
  };
}

/** Whether a controller at one of the addresses has an authorizer that denies clients without credentials. */
export async function deniesAnonymous(servers: readonly Address[], runtime: Runtime): Promise<boolean> {
  for (const address of servers) {
    const responses = await describeController(address, [EndpointType.controllers], runtime).catch(() => null);
    if (responses?.[0]?.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return true;
  }
  return false;
}

/** Whether a client without TLS and without credentials may administer the cluster through one of these brokers. */
export async function allowsAnonymousAdmin(brokers: readonly Address[], runtime: Runtime): Promise<boolean> {
  const needed = (1 << Operation.ALTER) | (1 << Operation.CREATE);
  for (const broker of brokers) {
    const responses = await describeController(broker, [EndpointType.brokers], runtime).catch(() => null);
    if (responses?.[0] !== undefined) return (responses[0].clusterAuthorizedOperations & needed) === needed;
  }
  return false;
}
