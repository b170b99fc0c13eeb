/**
 * `--zookeeper HOST:PORT`, which every admin tool of Kafka once accepted. The controllers in ZooKeeper's place name the
 * brokers, to which the command then connects. When no controller answers, the current command is suggested.
 */
import { EXIT } from '../../base/kts-error.ts';
import type { HostAndPort } from '../../config/quorum-voters.ts';
import type { CommandContext } from '../../console/command.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { shownWords } from '../../console/configs/secrets.ts';
import { knows, type ModernWords, modernWords, tokenOf } from '../../console/old-habits.ts';
import type { ToolTable } from '../../console/options/table.ts';
import { addressWords, parseZookeeperConnect } from '../addresses.ts';
import { ensembleView } from '../ensemble-view.ts';
import { type OldCommand, ZOOKEEPER_OPTION } from '../era.ts';
import type { TopicConfigs } from './topic-configs.ts';

/** Options of kafka-acls that were removed with ZooKeeper, and the property that contained its address. */
const AUTHORIZER_OPTIONS = ['authorizer', 'authorizer-properties'];
const ZOOKEEPER_PROPERTY = /^zookeeper\.connect=(.*)$/s;
const BROKER_PORT = 9092;

function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** For `zk1:2181,zk2:2181/kafka` it suggests brokers on the same machines, which is likely. */
function brokersOf(zookeeper: string): string {
  const hosts = zookeeper.replace(/\/.*$/, '').split(',');
  return hosts.map((host) => `${host.trim().replace(/:\d+$/, '')}:${BROKER_PORT}`).join(',');
}

/** The command in its current form. Passwords are removed, because it is printed. */
export function withoutZookeeper(command: string, argv: readonly string[]): string {
  const { words, zookeeper } = cutZookeeper(argv);
  const given = words.some((word) => tokenOf(word)?.name === 'bootstrap-server');
  const line = [...words, ...(given ? [] : ['--bootstrap-server', brokersOf(zookeeper)])];
  return `${command} ${shownWords(line).map(quoted).join(' ')}`;
}

/**
 * The same command with the brokers that the controllers name; undefined when none answers. A command of that time may
 * contain other old options too.
 */
async function throughEnsemble(
  table: ToolTable,
  argv: readonly string[],
  { runtime, env }: Pick<CommandContext, 'runtime' | 'env'>,
): Promise<ModernWords | undefined> {
  const { words, zookeeper } = cutZookeeper(argv);
  const hints: string[] = [];
  // In tools that still have --broker-list, it selects brokers and does not contain addresses.
  const addresses = ['bootstrap-server', ...(knows(table, 'broker-list') ? [] : ['broker-list'])];
  if (words.some((word) => addresses.includes(tokenOf(word)?.name ?? ''))) {
    hints.push('--zookeeper is not needed any more: the brokers are named');
  } else {
    const { servers } = parseZookeeperConnect(zookeeper);
    const view = await ensembleView([...servers, ...ownContainer(servers, env)], runtime);
    if (view === null) return undefined;
    if (view.brokers.length === 0) {
      throw new CommandError(`the controller at ${addressWords(servers)} knows no broker that runs`, {
        stage: 'run',
        exitCode: EXIT.unreachable,
        hint: 'start one: kafka-server-start.sh server.properties',
      });
    }
    const brokers = addressWords(view.brokers);
    words.push('--bootstrap-server', brokers);
    hints.push(`--zookeeper: the controller at ${addressWords(servers)} names the brokers ${brokers}`);
  }
  const modern = modernWords(table, words, false) ?? { argv: words, hints: [] };
  const isAltered = table.name === 'topics' && words.some((word) => tokenOf(word)?.name === 'alter');
  const { configs, argv: rest } = isAltered ? cutConfigs(modern.argv) : { configs: undefined, argv: modern.argv };
  if (configs !== undefined)
    hints.push('topics --alter --config is kafka-configs.sh --alter --entity-type topics today');
  const beside: ModernWords['beside'] =
    configs &&
    (async (commandContext, options) => {
      const { changeTopicConfigs } = await import('./topic-configs.ts');
      commandContext.output.out(`${await changeTopicConfigs(commandContext, configs)}\n`);
      commandContext.output.flush();
      return options.has('partitions') ? 'continue' : 'done';
    });
  return { argv: rest, hints: [...hints, ...modern.hints], ...(beside === undefined ? {} : { beside }) };
}

/**
 * Configs of topics are handled only with `--zookeeper`. With --bootstrap-server Kafka's tool has always refused them.
 */
function cutConfigs(argv: readonly string[]): { readonly argv: readonly string[]; readonly configs?: TopicConfigs } {
  const found = new Map<string, string[]>([
    ['config', []],
    ['delete-config', []],
  ]);
  const words: string[] = [];
  const behind = (name: string) => words[words.indexOf(`--${name}`) + 1];
  for (let at = 0; at < argv.length; at++) {
    const token = tokenOf(argv[at] as string);
    const values = found.get(token?.name ?? '');
    if (values === undefined && token?.attached === undefined) words.push(argv[at] as string);
    else if (values === undefined) words.push(`--${token?.name}`, token?.attached as string);
    else values.push(token?.attached ?? argv[++at] ?? '');
  }
  const [set = [], remove = []] = found.values();
  if (set.length + remove.length === 0) return { argv };
  const topic = words.includes('--topic') ? behind('topic') : undefined;
  return { argv: words, configs: { bootstrap: behind('bootstrap-server') as string, topic, set, remove } };
}

/**
 * In a container whose environment names a ZooKeeper, the controller in its place runs in the same container. It
 * answers there even when the ZooKeeper's address is invalid.
 */
function ownContainer(servers: readonly HostAndPort[], env: CommandContext['env']): HostAndPort[] {
  const told = parseZookeeperConnect(env['KAFKA_ZOOKEEPER_CONNECT'] ?? env['KAFKA_CFG_ZOOKEEPER_CONNECT'] ?? '');
  const isTold = told.servers.some(({ host, port }) => servers.some((one) => one.host === host && one.port === port));
  const [first] = told.servers;
  return isTold && first !== undefined ? [{ host: '127.0.0.1', port: first.port }] : [];
}

function cutZookeeper(argv: readonly string[]): { readonly words: string[]; readonly zookeeper: string } {
  const words: string[] = [];
  let zookeeper = '';
  for (let at = 0; at < argv.length; at++) {
    const token = tokenOf(argv[at] as string);
    if (token?.name === ZOOKEEPER_OPTION) zookeeper = token.attached ?? argv[++at] ?? 'localhost';
    else if (token !== undefined && AUTHORIZER_OPTIONS.includes(token.name)) {
      const value = token.attached ?? argv[++at] ?? '';
      zookeeper = ZOOKEEPER_PROPERTY.exec(value)?.[1] ?? zookeeper;
    } else words.push(argv[at] as string);
  }
  return { words, zookeeper };
}

/** The address is given as an option, or as a property of an authorizer. */
export function hasZookeeper(argv: readonly string[]): boolean {
  return argv.some((word, at) => {
    const token = tokenOf(word);
    if (token?.name !== 'authorizer-properties') return token?.name === ZOOKEEPER_OPTION;
    return ZOOKEEPER_PROPERTY.test(token.attached ?? argv[at + 1] ?? '');
  });
}

/** Default mode's error when no controller answers. In the strict one it is Kafka's line and a hint. */
function zookeeperError(table: ToolTable, argv: readonly string[]): Error {
  return usageError(
    'there is no ZooKeeper any more, and no controller answers there: ask the brokers',
    withoutZookeeper(`kts ${table.name}`, argv),
  );
}

function zookeeperHint(table: ToolTable, argv: readonly string[]): string {
  return `kts: today: ${withoutZookeeper(`kafka-${table.name}.sh`, argv)}\n`;
}

export const zookeeperOption: OldCommand = { throughEnsemble, zookeeperError, zookeeperHint };
