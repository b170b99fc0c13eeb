/** Which cluster a command means: one on several hosts, which a file describes, or the one on this machine. */
import { dirname, join, resolve } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { decodeText } from '../../../base/text-encoding.ts';
import type { CommandContext } from '../../../console/command.ts';
import { profilesPath } from '../../../console/connection/profiles.ts';
import type { ParsedOptions } from '../../../console/parser/parsed-options.ts';
import { nodeProcesses } from '../../../runtime/processes.ts';
import type { LocalNode } from '../layout.ts';
import { type Fleet, HERE, parseFleet } from './cluster-file.ts';

/** Options that only a cluster on this machine has. */
const OF_LOCAL = ['dir', 'nodes', 'controllers', 'roles', 'port', 'override'] as const;

/** Among the user's settings, so that the command means the same in every directory. */
export function fleetPath({ env }: CommandContext, options: ParsedOptions): string | undefined {
  const named = options.value('file') ?? env['KTS_CLUSTER_FILE'];
  if (named) return resolve(nodeProcesses.workingDirectory, named);
  const profiles = profilesPath(env);
  return profiles === undefined ? undefined : join(dirname(profiles), 'cluster.conf');
}

export function readFleet({ runtime: { files } }: CommandContext, path: string): Fleet | undefined {
  if (files.statSync(path) === null) return undefined;
  return parseFleet(decodeText(files.readFileSync(path), 'utf8'), path);
}

/** Undefined where the cluster on this machine is meant. `local` has its nodes; there may be none. */
export function meantFleet(
  context: CommandContext,
  options: ParsedOptions,
  local: { readonly directory: string; readonly nodes: readonly LocalNode[] },
): Fleet | undefined {
  const isNamed = options.has('file') || Boolean(context.env['KTS_CLUSTER_FILE']);
  if (!options.has('file') && OF_LOCAL.some((name) => options.has(name))) return undefined;
  const path = fleetPath(context, options);
  const fleet = path === undefined ? undefined : readFleet(context, path);
  if (fleet === undefined && isNamed) {
    throw new KtsError(`there is no file ${path}`, {
      hint: 'kts cluster init h1 h2 h3 makes one; --file names another',
      exitCode: EXIT.notFound,
    });
  }
  if (fleet === undefined || isNamed || local.nodes.length === 0) return fleet;
  const hosts = [...new Set(fleet.nodes.map(({ host }) => host))].join(', ');
  throw new KtsError(`which cluster? there is one on ${hosts}, and one on this machine`, {
    hint: `--file ${path} or --dir ${local.directory}`,
    exitCode: EXIT.usage,
  });
}

/** The cluster on this machine, for what works on hosts. */
export function localFleet(nodes: readonly LocalNode[]): Fleet {
  const common = { host: HERE, user: undefined, ssh: [], run: 'kts', path: undefined };
  return {
    clusterId: undefined,
    client: undefined,
    nodes: nodes.map((node) => ({ ...node, ...common, logs: join(node.home, 'logs') })),
  };
}
