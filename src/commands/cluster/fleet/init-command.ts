/** `kts cluster init`: from the names of hosts to nodes that are ready to start. */

import { dirname } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { randomUuid } from '../../../base/uuid.ts';
import type { CommandContext } from '../../../console/command.ts';
import { usageError } from '../../../console/command-error.ts';
import { parsePairs } from '../../../console/files/properties-file.ts';
import type { ParsedOptions } from '../../../console/parser/parsed-options.ts';
import { parallelOf } from '../arguments.ts';
import type { NodeRoles } from '../layout.ts';
import { type Fleet, fleetText, parseFleet } from './cluster-file.ts';
import type { FleetAnswer } from './fleet-command.ts';
import { mapConcurrently } from './host-shell.ts';
import { makeNode, settledFleet } from './init-fleet.ts';
import { plannedText } from './plan-fleet.ts';
import { fleetPath, readFleet } from './select-cluster.ts';

const DEFAULT_PORT = 9092;

function fileOf(context: CommandContext, options: ParsedOptions): string {
  const path = fleetPath(context, options);
  if (path !== undefined) return path;
  throw usageError('there is no home directory for the file of the cluster', 'name one with --file');
}

function plannedFleet(
  { runtime }: CommandContext,
  options: ParsedOptions,
  roles: readonly NodeRoles[] | undefined,
): Fleet {
  const clusterId = randomUuid((size) => runtime.random.bytes(size));
  const text = plannedText(
    {
      hosts: options.words.flatMap((word) => word.split(',')).filter((word) => word !== ''),
      roles,
      port: options.integer('port') ?? DEFAULT_PORT,
      directory: options.value('dir') ?? '~/kts-cluster',
      user: options.value('user'),
      ssh: options.value('ssh'),
      run: options.value('run'),
    },
    clusterId,
  );
  return parseFleet(text, 'kts cluster init');
}

async function newFleet(context: CommandContext, options: ParsedOptions, roles: readonly NodeRoles[] | undefined) {
  const path = fileOf(context, options);
  if (readFleet(context, path) !== undefined) {
    throw new KtsError(`there is a cluster in ${path} already`, {
      hint: 'without hosts, kts cluster init goes on with it; --file names another place',
      exitCode: EXIT.refused,
    });
  }
  return settledFleet(context, plannedFleet(context, options, roles), parallelOf(options));
}

function knownFleet(context: CommandContext, options: ParsedOptions): Fleet {
  const path = fileOf(context, options);
  const fleet = readFleet(context, path);
  if (fleet === undefined) throw usageError('which hosts?', 'for example kts cluster init h1 h2 h3');
  if (fleet.clusterId !== undefined) return fleet;
  throw new KtsError(`${path} has no cluster-id`, {
    hint: 'add a line such as cluster-id=$(kts storage random-uuid)',
    exitCode: EXIT.usage,
  });
}

export async function initFleet(
  context: CommandContext,
  options: ParsedOptions,
  roles: readonly NodeRoles[] | undefined,
): Promise<FleetAnswer> {
  const { output, runtime } = context;
  const isNew = options.words.length > 0;
  const fleet = isNew ? await newFleet(context, options, roles) : knownFleet(context, options);
  if (options.has('dry-run')) return { exitCode: EXIT.ok, text: fleetText(fleet), shown: { data: null, sheets: [] } };
  const path = fileOf(context, options);
  if (isNew) {
    runtime.files.makeDirectorySync(dirname(path));
    runtime.files.writeFileSync(path, fleetText(fleet));
    output.out(`the cluster is described in ${path}\n`);
    output.flush();
  }
  const overrides = parsePairs(options.values('override'));
  const made = await mapConcurrently(fleet.nodes, parallelOf(options), async (node) => {
    const one = await makeNode(context, node, fleet, overrides);
    if (one.exitCode === EXIT.ok) output.out(`${one.text}\n`);
    else output.err(`kts: ${one.text}\n`);
    output.flush();
    return one;
  });
  const exitCode = Math.max(...made.map((one) => one.exitCode));
  const named = options.has('file') ? ` --file ${options.value('file')}` : '';
  const next =
    exitCode === EXIT.ok
      ? `kts cluster start${named} starts it\n`
      : `kts cluster init${named} goes on with what is missing\n`;
  return { exitCode, text: next, shown: { data: null, sheets: [] } };
}
