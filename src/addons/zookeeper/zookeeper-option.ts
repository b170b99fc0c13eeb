/**
 * Translates `--zookeeper HOST:PORT`, which Kafka's admin tools used to accept. The controllers that replace ZooKeeper
 * list the brokers, and the command connects to those. If no controller responds, the current command is suggested.
 */
import { EXIT } from '../../base/kts-error.ts';
import { shellQuoted } from '../../base/shell-words.ts';
import type { CommandContext } from '../../cli/command.ts';
import { CommandError, conflictText, usageError } from '../../cli/command-error.ts';
import type { ToolTable } from '../../cli/options/table.ts';
import {
  hasOptionRow,
  type TranslatedArguments,
  tokenOf,
  translateOptions,
  ZOOKEEPER_OPTION,
} from '../../cli/parser/legacy-options.ts';
import { redactArguments } from '../../cli/redact-secrets.ts';
import type { HostAndPort } from '../../config/quorum-voters.ts';
import { joinAddresses, parseZookeeperConnect } from './addresses.ts';
import { allowsAnonymousAdmin, deniesAnonymous, type EnsembleView, ensembleView } from './ensemble-view.ts';
import type { TopicConfigs } from './topic-configs.ts';

/** The kafka-acls options that were removed with ZooKeeper, and the property that held its address. */
const AUTHORIZER_OPTIONS = ['authorizer', 'authorizer-properties'];
const ZOOKEEPER_PROPERTY = /^zookeeper\.connect=(.*)$/s;
const BROKER_ENTITY = /^(?:--entity-type=)?brokers$|^--broker\b/;
const BROKER_PORT = 9092;

/** The tools whose requests the controller's ZOOKEEPER listener serves itself. */
const DIRECT_TOOLS: ReadonlySet<string> = new Set(['topics', 'configs', 'acls']);

function hasOption(argv: readonly string[], ...names: readonly string[]): boolean {
  return argv.some((argument) => names.includes(tokenOf(argument)?.name ?? ''));
}

/** Guesses that the brokers of `zk1:2181,zk2:2181/kafka` run on the same hosts. */
function guessBrokers(zookeeper: string): string {
  const hosts = zookeeper.normalize('NFKC').replace(/\/.*$/, '').split(',');
  return hosts.map((host) => `${host.trim().replace(/:\d+$/, '')}:${BROKER_PORT}`).join(',');
}

/** Returns the current form of the command for printing, with passwords redacted. */
export function withoutZookeeper(command: string, argv: readonly string[]): string {
  const { args, zookeeper } = extractZookeeper(argv);
  const line = hasOption(args, 'bootstrap-server') ? args : [...args, '--bootstrap-server', guessBrokers(zookeeper)];
  return `${command} ${redactArguments(line).map(shellQuoted).join(' ')}`;
}

/**
 * Replaces `--zookeeper` with the address of the cluster, and translates any other legacy options. If the address
 * has no controller, it throws in default mode and returns undefined in strict mode, where Kafka's own error is printed.
 * A timeout throws in both modes.
 */
export async function translateZookeeperOption(
  table: ToolTable,
  argv: readonly string[],
  context: CommandContext,
): Promise<TranslatedArguments | undefined> {
  const { args, zookeeper } = extractZookeeper(argv);
  const hints: string[] = [];
  // In the tools that still have --broker-list, it selects brokers by id.
  if (hasOption(args, 'bootstrap-server', ...(hasOptionRow(table, 'broker-list') ? [] : ['broker-list']))) {
    hints.push('--zookeeper is ignored because the brokers are given');
  } else {
    const { servers } = parseZookeeperConnect(zookeeper);
    const addresses = [...servers, ...containerController(servers, context.env)];
    const view = await ensembleView(addresses, context.runtime);
    if (view === null && context.mode === 'strict') return undefined;
    if (view === null) {
      const message = (await deniesAnonymous(addresses, context.runtime))
        ? `the authorizer of the controller at ${zookeeper} denies anonymous access; connect to a broker with credentials (--command-config)`
        : `kts does not use ZooKeeper, and no controller responds at ${zookeeper}; connect to a broker instead`;
      throw usageError(message, withoutZookeeper(`kts ${table.name}`, argv));
    }
    if (DIRECT_TOOLS.has(table.name) && (await needsController(table, args, view, context))) {
      // With --bootstrap-server, a request about one broker's configs would be routed to that broker.
      const isAboutBrokers = table.name === 'configs' && args.some((argument) => BROKER_ENTITY.test(argument));
      args.push(isAboutBrokers ? '--bootstrap-controller' : '--bootstrap-server', joinAddresses([view.controller]));
      hints.push(`--zookeeper: using the controller at ${joinAddresses([view.controller])}`);
    } else {
      const brokers = runningBrokers(view, servers);
      args.push('--bootstrap-server', brokers);
      hints.push(`--zookeeper: the controller at ${joinAddresses(servers)} lists the brokers ${brokers}`);
    }
  }
  const translated = translateOptions(table, args, false) ?? { argv: args, hints: [] };
  const altersTopic = table.name === 'topics' && hasOption(args, 'alter');
  const { configs, argv: rest } = altersTopic ? extractConfigs(translated.argv) : { argv: translated.argv };
  if (configs === undefined) return { argv: rest, hints: [...hints, ...translated.hints] };
  hints.push('topics --alter --config has been replaced by kafka-configs.sh --alter --entity-type topics');
  return {
    argv: rest,
    hints: [...hints, ...translated.hints],
    beside: async (runContext, options) => {
      // A new replication factor can still be declined or rejected after the configs have changed.
      if (options.has('replication-factor')) {
        throw usageError(
          '--replication-factor cannot be combined with --config or --delete-config',
          'change the replication factor with a separate topics --alter',
          conflictText('replication-factor', 'alter'),
        );
      }
      // Throws for an invalid count before the configs change.
      options.integer('partitions');
      const { changeTopicConfigs } = await import('./topic-configs.ts');
      runContext.output.out(`${await changeTopicConfigs(runContext, configs, options.has('dry-run'))}\n`);
      runContext.output.flush();
      return options.has('partitions') ? 'continue' : 'done';
    },
  };
}

/**
 * Whether the command has to bypass the brokers, as it did when it wrote to ZooKeeper: tutorials create SCRAM users
 * before the first broker starts, and manage topics and ACLs of a secured cluster without credentials.
 */
async function needsController(
  table: ToolTable,
  args: readonly string[],
  { brokers }: EnsembleView,
  { runtime }: CommandContext,
): Promise<boolean> {
  if (hasOption(args, 'command-config')) return false;
  if (brokers.length === 0) return table.name !== 'topics';
  // Brokers reject a request that changes both mechanisms of one user.
  if (table.name === 'configs' && args.some((argument) => argument.includes('SCRAM-SHA-'))) return true;
  return !(await allowsAnonymousAdmin(brokers, runtime));
}

function runningBrokers({ brokers }: EnsembleView, servers: readonly HostAndPort[]): string {
  if (brokers.length > 0) return joinAddresses(brokers);
  throw new CommandError(`the controller at ${joinAddresses(servers)} has no running broker`, {
    stage: 'run',
    exitCode: EXIT.unreachable,
    hint: 'start one with: kafka-server-start.sh server.properties',
  });
}

/** Removes `--config` and `--delete-config`, which `topics --alter` accepted only together with `--zookeeper`. */
function extractConfigs(argv: readonly string[]): {
  readonly argv: readonly string[];
  readonly configs?: TopicConfigs;
} {
  const found = new Map<string, string[]>([
    ['config', []],
    ['delete-config', []],
  ]);
  const args: string[] = [];
  const optionValue = (name: string) => args[args.indexOf(`--${name}`) + 1];
  for (let at = 0; at < argv.length; at++) {
    const token = tokenOf(argv[at] as string);
    const values = found.get(token?.name ?? '');
    if (values === undefined && token?.attached === undefined) args.push(argv[at] as string);
    else if (values === undefined) args.push(`--${token?.name}`, token?.attached as string);
    else values.push(token?.attached ?? argv[++at] ?? '');
  }
  const [set = [], remove = []] = found.values();
  if (set.length + remove.length === 0) return { argv };
  const topic = args.includes('--topic') ? optionValue('topic') : undefined;
  return { argv: args, configs: { bootstrap: optionValue('bootstrap-server') as string, topic, set, remove } };
}

/**
 * In a container whose environment names a ZooKeeper, the controller may run in the same container. It is then
 * reachable on loopback even if the ZooKeeper host name does not resolve.
 */
function containerController(servers: readonly HostAndPort[], env: CommandContext['env']): HostAndPort[] {
  const configured = parseZookeeperConnect(env['KAFKA_ZOOKEEPER_CONNECT'] ?? env['KAFKA_CFG_ZOOKEEPER_CONNECT'] ?? '');
  const matches = configured.servers.some(({ host, port }) =>
    servers.some((server) => server.host === host && server.port === port),
  );
  const [first] = configured.servers;
  return matches && first !== undefined ? [{ host: '127.0.0.1', port: first.port }] : [];
}

function extractZookeeper(argv: readonly string[]): { readonly args: string[]; readonly zookeeper: string } {
  const args: string[] = [];
  let zookeeper = '';
  for (let at = 0; at < argv.length; at++) {
    const token = tokenOf(argv[at] as string);
    if (token?.name === ZOOKEEPER_OPTION) zookeeper = token.attached ?? argv[++at] ?? 'localhost';
    else if (token !== undefined && AUTHORIZER_OPTIONS.includes(token.name)) {
      const value = token.attached ?? argv[++at] ?? '';
      zookeeper = ZOOKEEPER_PROPERTY.exec(value)?.[1] ?? zookeeper;
    } else args.push(argv[at] as string);
  }
  return { args, zookeeper };
}

/** Whether the arguments name a ZooKeeper, either as an option or as an authorizer property. */
export function hasZookeeper(argv: readonly string[]): boolean {
  return argv.some((argument, at) => {
    const token = tokenOf(argument);
    if (token?.name !== 'authorizer-properties') return token?.name === ZOOKEEPER_OPTION;
    return ZOOKEEPER_PROPERTY.test(token.attached ?? argv[at + 1] ?? '');
  });
}
