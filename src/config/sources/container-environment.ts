/**
 * The environments that people configure containers of Kafka with, told apart by their variables: Apache's and
 * Confluent's image, Bitnami's, wurstmeister's. What they mean comes out as properties of a node; what they ask beyond
 * that (a cluster id, topics to create) beside them.
 */

import { addListeners, namesOldListener } from '../keys/old-listener-keys.ts';
import { isSecretKey } from '../keys/secret-keys.ts';
import { keyOfVariable, propertiesFromEnvironment } from './environment.ts';

export type Dialect = 'apache' | 'confluent' | 'bitnami' | 'wurstmeister';

export interface TopicToCreate {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** The fourth word of wurstmeister's, a cleanup.policy. */
  readonly cleanupPolicy: string | undefined;
}

export interface ContainerConfig {
  readonly dialect: Dialect;
  readonly properties: Map<string, string>;
  /** For a directory that is formatted on first use. */
  readonly clusterId: string | undefined;
  readonly topics: readonly TopicToCreate[];
  /** An additional listener of the controller, for tools that expect it at a separate port. */
  readonly extraListener?: { readonly name: string; readonly port: number } | undefined;
  /** One line for each setting that has another effect than intended. */
  readonly notes: readonly string[];
}

type Environment = Readonly<Record<string, string | undefined>>;

const BITNAMI_PREFIX = 'KAFKA_CFG_';
/** Variables that Bitnami's image also accepts without its prefix. */
const OF_BITNAMI: ReadonlySet<string> = new Set([
  'listeners',
  'advertised.listeners',
  'broker.id',
  'zookeeper.connect',
]);
/** Variables of the images themselves, which are not keys of a broker. */
const OF_IMAGES: ReadonlySet<string> = new Set([
  'KAFKA_CREATE_TOPICS',
  'KAFKA_CREATE_TOPICS_SEPARATOR',
  'KAFKA_KRAFT_CLUSTER_ID',
  'KAFKA_START_TIMEOUT',
  'KAFKA_ENABLE_KRAFT',
]);
/** Variables that hold commands have no prefix (container-commands.ts); with a prefix they never had an effect. */
const COMMAND = /^KAFKA_(.*_COMMAND)$/;

/**
 * Set by kts's own image. Clients come from outside the container and reach the published port as localhost, so that
 * listening on loopback is not enough there.
 */
const IN_IMAGE = 'KTS_CONTAINER';
const IMAGE_LISTENERS = [
  ['listeners', 'PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093'],
  ['advertised.listeners', 'PLAINTEXT://localhost:9092'],
] as const;

export function dialectOf(env: Environment): Dialect {
  const names = Object.keys(env);
  const isBitnami = names.some((name) => name.startsWith(BITNAMI_PREFIX)) || 'ALLOW_PLAINTEXT_LISTENER' in env;
  if (isBitnami || 'KAFKA_KRAFT_CLUSTER_ID' in env) return 'bitnami';
  if ('KAFKA_CREATE_TOPICS' in env || ('KAFKA_ZOOKEEPER_CONNECT' in env && !('KAFKA_PROCESS_ROLES' in env))) {
    return 'wurstmeister';
  }
  const isConfluent = 'CLUSTER_ID' in env && 'KAFKA_PROCESS_ROLES' in env && 'KAFKA_ADVERTISED_LISTENERS' in env;
  return isConfluent ? 'confluent' : 'apache';
}

/** A properties file whose values the environment overrides. */
export interface BaseFile {
  readonly path: string;
  readonly properties: ReadonlyMap<string, string>;
}

/** Undefined when neither the environment nor the file configures a node. */
export function containerConfig(env: Environment, file?: BaseFile): ContainerConfig | undefined {
  const dialect = dialectOf(env);
  const properties = new Map([...(file?.properties ?? []), ...propertiesOf(dialect, env)]);
  const { topics, faults } = parseTopics(env['KAFKA_CREATE_TOPICS'] ?? '', env['KAFKA_CREATE_TOPICS_SEPARATOR']);
  addDefaultListeners(properties, dialect, env);
  if (properties.size === 0 && topics.length === 0 && faults.length === 0) return undefined;
  const commands = Object.keys(env).flatMap((name) => COMMAND.exec(name)?.[1] ?? []);
  const notes = [...faults, ...commands.map((name) => `KAFKA_${name} is not run: write ${name}, without KAFKA_`)];
  if (file !== undefined) notes.push(`the properties of ${file.path} count where no variable says otherwise`);
  if (env['CUSTOM_INIT_SCRIPT']) notes.push('CUSTOM_INIT_SCRIPT is not run: give it to the container as its command');
  const clusterId = env['CLUSTER_ID'] || env['KAFKA_KRAFT_CLUSTER_ID'] || undefined;
  return { dialect, properties, clusterId, topics, notes };
}

function propertiesOf(dialect: Dialect, env: Environment): Map<string, string> {
  const own = Object.fromEntries(Object.entries(env).filter(([name]) => !OF_IMAGES.has(name) && !COMMAND.test(name)));
  if (dialect === 'bitnami') return bitnamiProperties(own);
  // In wurstmeister's image every underscore stands for a dot.
  return dialect === 'wurstmeister' ? propertiesFromEnvironment(own, '.') : propertiesFromEnvironment(own);
}

/** `KAFKA_CFG_A_B` is a.b; doubled underscores have the same meaning as in Apache's image. */
function bitnamiProperties(env: Environment): Map<string, string> {
  // Bitnami's image has defaults of its own, which the environment overrides.
  const properties = new Map([...propertiesFromEnvironment(env)].filter(([key]) => OF_BITNAMI.has(key)));
  for (const name of Object.keys(env).sort()) {
    const value = env[name];
    if (value === undefined || !name.startsWith(BITNAMI_PREFIX)) continue;
    properties.set(keyOfVariable(`KAFKA_${name.slice(BITNAMI_PREFIX.length)}`), value);
  }
  return properties;
}

/**
 * Adds listeners to an environment that names none: from the keys of earlier versions, from the advertised listeners,
 * or those of kts's own image.
 */
function addDefaultListeners(properties: Map<string, string>, dialect: Dialect, env: Environment): void {
  const isWhole = properties.has('process.roles');
  if (!isWhole && namesOldListener(properties)) addListeners(properties);
  const advertised = properties.get('advertised.listeners');
  if (properties.has('listeners')) return;
  if (advertised !== undefined && (!isWhole || dialect === 'confluent')) {
    const ofAdvertised = advertised.split(',').map((word) => word.trim().replace(/:\/\/.*:/, '://:'));
    properties.set('listeners', ofAdvertised.join(','));
  } else if (!isWhole && env[IN_IMAGE]) {
    for (const [key, value] of IMAGE_LISTENERS) properties.set(key, value);
  }
}

/** Parses `name:partitions:replicas[:policy],…`. Invalid entries are left out and reported. */
function parseTopics(text: string, separator = ',') {
  // Compose files pass the shell's notation of a line break literally.
  const between = /^(?:\$'\\n'|\\n)$/.test(separator) ? '\n' : separator || ',';
  const topics: TopicToCreate[] = [];
  const faults: string[] = [];
  for (const word of text.split(between).map((each) => each.trim())) {
    if (word === '') continue;
    const [name = '', partitions = '1', replicas = '1', cleanupPolicy] = word.split(':').map((each) => each.trim());
    const counts = [Number(partitions), Number(replicas)] as const;
    if (name === '' || !counts.every((count) => Number.isInteger(count) && count > 0)) {
      faults.push(`KAFKA_CREATE_TOPICS: '${word}' is no NAME:PARTITIONS:REPLICAS[:POLICY], and left out`);
      continue;
    }
    const [count, replicationFactor] = counts;
    topics.push({ name, partitions: count, replicationFactor, cleanupPolicy: cleanupPolicy || undefined });
  }
  return { topics, faults };
}

/** The cluster id that Apache's image uses when none is given. */
const APACHE_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
const CONTROLLER = 'CONTROLLER';

/** Combines the defaults of a single node with the environment, which takes precedence. */
export function overDefaults(container: ContainerConfig, defaults: ReadonlyMap<string, string>): Map<string, string> {
  const { properties, extraListener } = container;
  const id = properties.get('node.id') ?? properties.get('broker.id') ?? '1';
  // As in Apache's image, an environment that sets the roles has to configure the whole node.
  if (properties.has('process.roles')) {
    return new Map([['log.dirs', defaults.get('log.dirs') as string], ...properties]);
  }
  const merged = new Map([...defaults, ...properties]);
  merged.delete('broker.id');
  merged.set('node.id', id);
  merged.set('controller.quorum.voters', (defaults.get('controller.quorum.voters') as string).replace(/^\d+/, id));
  const listeners = properties.get('listeners');
  if (listeners !== undefined) addControllerTo(merged, defaults);
  if (extraListener !== undefined) addExtraListener(merged, extraListener);
  return merged;
}

/** The additional listener uses the host of the first listener. */
function addExtraListener(merged: Map<string, string>, { name, port }: { name: string; port: number }): void {
  const listeners = merged.get('listeners') as string;
  if (listeners.split(',').some((word) => word.trim().startsWith(`${name}:`))) return;
  const host = /:\/\/(.*):/.exec(listeners.split(',')[0] as string)?.[1] ?? '';
  merged.set('listeners', `${listeners},${name}://${host}:${port}`);
  merged.set('controller.listener.names', `${merged.get('controller.listener.names')},${name}`);
  const map = merged.get('listener.security.protocol.map') as string;
  merged.set('listener.security.protocol.map', `${map},${name}:PLAINTEXT`);
}

/** Environments from before KRaft name no listener for the controller. */
function addControllerTo(merged: Map<string, string>, defaults: ReadonlyMap<string, string>): void {
  const own = hasController(merged)
    ? undefined
    : (defaults.get('listeners') as string).split(',').find((word) => word.startsWith(`${CONTROLLER}:`));
  if (own !== undefined) merged.set('listeners', `${merged.get('listeners')},${own}`);
  const map = merged.get('listener.security.protocol.map') as string;
  if (!map.includes(`${CONTROLLER}:`)) merged.set('listener.security.protocol.map', `${map},${CONTROLLER}:PLAINTEXT`);
  const first = (merged.get('listeners') as string).split('://')[0]?.trim() as string;
  const names = (merged.get('listeners') as string).split(',').map((word) => word.split('://')[0]?.trim());
  if (!names.includes(merged.get('inter.broker.listener.name'))) merged.set('inter.broker.listener.name', first);
  // Advertised listeners of the defaults are only valid together with the listeners of the defaults.
  if (merged.get('advertised.listeners') === defaults.get('advertised.listeners'))
    merged.delete('advertised.listeners');
}

function hasController(properties: ReadonlyMap<string, string>): boolean {
  return (properties.get('listeners') ?? '').split(',').some((word) => word.trim().startsWith(`${CONTROLLER}:`));
}

/** Undefined asks for a new id. */
export function clusterIdOf({ clusterId, dialect, properties }: ContainerConfig): string | undefined {
  const isWhole = properties.has('process.roles') && (dialect === 'apache' || dialect === 'confluent');
  return clusterId ?? (isWhole ? APACHE_CLUSTER_ID : undefined);
}

/** The properties for the log, with secret values hidden. */
export function masked(properties: ReadonlyMap<string, string>): string[] {
  return [...properties].sort().map(([key, value]) => `${key}=${isSecretKey(key) ? '******' : value}`);
}
