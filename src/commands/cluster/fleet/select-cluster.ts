/** Decides which cluster a command applies to: a multi-host cluster described by a file, or the local cluster. */
import { dirname, join, resolve } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { decodeText } from '../../../base/text-encoding.ts';
import type { CommandContext } from '../../../cli/command.ts';
import { profilesPath } from '../../../cli/connection/profiles.ts';
import type { ParsedOptions } from '../../../cli/parser/parsed-options.ts';
import { nodeProcesses } from '../../../runtime/process/processes.ts';
import type { LocalNode } from '../layout.ts';
import { type Fleet, LOCAL_HOST, parseFleet } from './inventory.ts';

/** Options that apply only to the local cluster. */
const LOCAL_OPTIONS = ['dir', 'nodes', 'controllers', 'roles', 'port', 'override'] as const;

/** The default is in the user's config directory, so that the command does not depend on the working directory. */
export function fleetPath({ env }: CommandContext, options: ParsedOptions): string | undefined {
  const named = options.value('file') ?? env['KTS_CLUSTER_FILE'];
  if (named) return resolve(nodeProcesses.workingDirectory, named);
  const profiles = profilesPath(env);
  return profiles === undefined ? undefined : join(dirname(profiles), 'cluster.conf');
}

export function readFleet({ runtime: { files } }: CommandContext, path: string): Fleet | undefined {
  const stat = files.statSync(path);
  if (stat === null) return undefined;
  if (stat.isDirectory) {
    throw new KtsError(`${path} is a directory`, { hint: 'name a local cluster with --dir', exitCode: EXIT.usage });
  }
  return parseFleet(decodeText(files.readFileSync(path), 'utf8'), path);
}

/** Returns the cluster in the file of `fleetPath`, if that file exists. */
export function inventoryFleet(context: CommandContext, options: ParsedOptions): Fleet | undefined {
  const path = fleetPath(context, options);
  return path === undefined ? undefined : readFleet(context, path);
}

/** Returns undefined if the command applies to the local cluster. `local.nodes` may be empty. */
export function selectFleet(
  context: CommandContext,
  options: ParsedOptions,
  local: { readonly directory: string; readonly nodes: readonly LocalNode[] },
): Fleet | undefined {
  const isNamed = options.has('file') || Boolean(context.env['KTS_CLUSTER_FILE']);
  if (!options.has('file') && LOCAL_OPTIONS.some((name) => options.has(name))) return undefined;
  const path = fleetPath(context, options);
  const fleet = inventoryFleet(context, options);
  if (fleet === undefined && isNamed) {
    throw new KtsError(`the inventory ${path} does not exist`, {
      hint: 'create it with kts cluster init h1 h2 h3, or choose another --file',
      exitCode: EXIT.notFound,
    });
  }
  if (fleet === undefined || isNamed || local.nodes.length === 0) return fleet;
  const hosts = [...new Set(fleet.nodes.map(({ host }) => host))].join(', ');
  throw new KtsError(`found two clusters: one on ${hosts}, and one on this machine`, {
    hint: `choose one with --file ${path} or --dir ${local.directory}`,
    exitCode: EXIT.usage,
  });
}

/** Presents the local cluster as a fleet, for the subcommands that run scripts on hosts. */
export function localFleet(nodes: readonly LocalNode[]): Fleet {
  const common = { host: LOCAL_HOST, user: undefined, ssh: [], run: 'kts', path: undefined };
  return {
    clusterId: undefined,
    client: undefined,
    nodes: nodes.map((node) => ({ ...node, ...common, logs: join(node.home, 'logs') })),
  };
}
