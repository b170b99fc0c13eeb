/** Reads the options that several subcommands of `kts cluster` share. */
import { join, resolve } from 'node:path';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { defaultDataDirectory } from '../../cli/data-directory.ts';
import { durationOption } from '../../cli/parser/duration-option.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { chosenNodes, type LocalNode, type NodeRoles } from './layout.ts';

/** The directory of the local cluster. */
export function directoryOf({ env }: CommandContext, options: ParsedOptions): string {
  const given = options.value('dir');
  if (given !== undefined) return resolve(nodeProcesses.workingDirectory, given);
  return join(defaultDataDirectory(env, nodeProcesses.homeDirectory), '..', 'cluster');
}

export function timeoutMsOf(options: ParsedOptions): number {
  const hasTimeout = options.valueOrDefault('timeout') !== undefined;
  return hasTimeout ? durationOption(options, 'timeout', { needsUnit: false }) : 60_000;
}

export function parallelOf(options: ParsedOptions): number {
  const limit = options.integerOrDefault('parallel');
  if (limit > 0) return limit;
  throw usageError('--parallel must be 1 or greater', 'for example --parallel 4');
}

/** The nodes that --node-id selects, or all of them. */
export function selectedNodes<Node extends LocalNode>(options: ParsedOptions, nodes: readonly Node[]): readonly Node[] {
  return chosenNodes(nodes, options.values('node-id').map(Number)) as readonly Node[];
}

function parseRoles(list: string): NodeRoles[] {
  const roles = list.split(',').map((text) => {
    const role = text.trim();
    if (role === 'both' || role === 'broker' || role === 'controller') return role;
    throw usageError(`invalid role '${role}'`, 'give both, broker or controller for each node');
  });
  for (const [only, missing] of [
    ['broker', 'controller'],
    ['controller', 'broker'],
  ]) {
    if (roles.every((role) => role === only)) {
      throw usageError(`--roles includes no ${missing}`, `give at least one node the role ${missing} or both`);
    }
  }
  return roles;
}

/** The roles of each node of a new cluster, from --roles, or from --nodes and --controllers. */
export function rolesOf(options: ParsedOptions): NodeRoles[] {
  const list = options.value('roles');
  if (list !== undefined) return parseRoles(list);
  const nodes = options.integerOrDefault('nodes');
  const controllers = options.integer('controllers') ?? 0;
  if (nodes < 1) throw usageError('--nodes must be 1 or greater', 'for example --nodes 3');
  if (controllers < 0) throw usageError('--controllers must be 0 or greater', 'for example --controllers 3');
  if (controllers === 0) return Array.from({ length: nodes }, () => 'both' as const);
  return Array.from({ length: nodes + controllers }, (_, at) => (at < nodes ? 'broker' : 'controller'));
}
