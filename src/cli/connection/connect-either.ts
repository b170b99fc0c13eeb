/** Connects tools that accept brokers or controllers: --bootstrap-server or --bootstrap-controller. */
import type { AdminClient } from '../../admin/admin-client.ts';
import { describeCluster, describeQuorum } from '../../client/admin/cluster.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { addressText } from '../../network/address.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { checkProperties, connect, connectAdmin } from './connect.ts';
import { COMMAND_LINE, clientProperties } from './target.ts';

const CONTROLLERS_HINT = 'pass it with --bootstrap-controller HOST:PORT';

/**
 * Returns a client for the active controller, which alone serves most requests, and closes `any`. Returns `any` itself
 * if there is only one controller or none is active.
 */
export async function activeController(context: CommandContext, any: ClusterClient): Promise<ClusterClient> {
  const { controllerId, nodes } = await describeCluster(any, { ofControllers: true, mayLackNodes: true });
  if (nodes.length === 1) return any;
  const active = nodes.find(({ id }) => id === controllerId);
  if (active === undefined) {
    // Each controller still serves its own configs and log levels.
    any.metadata.learnControllers(nodes);
    return any;
  }
  const { settings } = any;
  const leader = connect(context, { bootstrap: addressText(active), clientId: settings.clientId, settings });
  any.close();
  leader.metadata.learnControllers(nodes);
  return leader;
}

export async function connectEither(
  context: CommandContext,
  options: ParsedOptions,
  strictMissing: string,
): Promise<ClusterClient> {
  const bootstrap = options.value('bootstrap-controller');
  if (bootstrap === undefined) return connectAdmin(context, options, strictMissing);
  context.debug?.setting('bootstrap.controllers', bootstrap, COMMAND_LINE);
  const properties = await clientProperties(context, options.value('command-config'));
  const checked = await checkProperties(context, 'admin', properties);
  const any = connect(context, { bootstrap, clientId: 'adminclient-1', checked });
  try {
    return await activeController(context, any);
  } catch (error) {
    any.close();
    throw error;
  }
}

/** Connects to the active controller. If only brokers were given, asks them for its address. */
export async function connectController(context: CommandContext, options: ParsedOptions): Promise<ClusterClient> {
  const any = await connectEither(context, options, '');
  if (options.has('bootstrap-controller')) return any;
  try {
    const { leaderId, nodes } = await describeQuorum(any);
    const endpoint = nodes.find(({ nodeId }) => nodeId === leaderId)?.listeners[0];
    if (endpoint === undefined)
      throw usageError('the brokers did not report the address of the active controller', CONTROLLERS_HINT);
    const { settings } = any;
    return connect(context, { bootstrap: addressText(endpoint), clientId: settings.clientId, settings });
  } finally {
    any.close();
  }
}

export async function openAdmin(
  context: CommandContext,
  options: ParsedOptions,
  strictMissing: string,
): Promise<AdminClient> {
  const ofControllers = options.has('bootstrap-controller');
  return { cluster: await connectEither(context, options, strictMissing), ofControllers };
}
