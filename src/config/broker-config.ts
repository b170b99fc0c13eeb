/**
 * The validated configuration of a node. It rejects the same input as KafkaConfig, with the same messages. Every key is
 * a property; values that combine several keys or need conversion have a getter.
 */

import { ConfigError, ILLEGAL_ARGUMENT } from './config-error.ts';
import { type ConfigKeys, type NamesOf, parseValue } from './config-key.ts';
import { ConfigValues, type Properties } from './config-values.ts';
import { BROKER_KEYS, type KafkaBrokerValues } from './keys/broker-keys.ts';
import {
  FAST_FAILURE_DETECTION,
  KTS_BROKER_KEYS,
  type KtsBrokerValues,
  METRICS_HOST,
  METRICS_PORT,
  REMOTE_STORAGE_URL,
  STALL_TIMEOUT,
} from './keys/kts-keys.ts';
import {
  type Endpoint,
  isSecurityProtocol,
  type ProtocolMap,
  parseEndpoints,
  parseProtocolMap,
  splitList,
} from './listeners.ts';
import { type HostAndPort, parseBootstrapServers, parseVoters, type QuorumVoter } from './quorum-voters.ts';
import { checkBrokerConfig } from './rules/broker-config-rules.ts';
import { checkCoordinatorConfig } from './rules/coordinator-rules.ts';

const ALL_KEYS: ConfigKeys = new Map([...BROKER_KEYS, ...KTS_BROKER_KEYS]);

export type BrokerValues = KafkaBrokerValues & KtsBrokerValues;
export type BrokerNumberKey = NamesOf<BrokerValues, number>;

/**
 * Exposes each key as a property, so that a misspelt key is a compile error. BrokerConfig replaces `listeners` with its
 * parsed form.
 */
const KeyedValues = class {
  constructor(values: BrokerValues) {
    Object.assign(this, values);
  }
} as new (
  values: BrokerValues,
) => Omit<BrokerValues, 'listeners'>;

export type ProcessRole = 'broker' | 'controller';

/**
 * Kafka copies node.id to broker.id, and its errors then name broker.id even if the file does not contain it. This
 * function makes the message name node.id.
 */
function valuesOf(given: Properties, written: Properties): ConfigValues {
  try {
    return new ConfigValues(ALL_KEYS, given);
  } catch (error) {
    if (!(error instanceof ConfigError) || written.has('broker.id')) throw error;
    const { message, kafkaMessage, exception, hint } = error;
    throw new ConfigError(message.replace('configuration broker.id:', 'configuration node.id:'), {
      kafkaMessage,
      exception,
      ...(hint === undefined ? {} : { hint }),
    });
  }
}

export class BrokerConfig extends KeyedValues {
  readonly values: ConfigValues;
  readonly processRoles: ReadonlySet<ProcessRole>;
  readonly nodeId: number;
  readonly rack: string | null;
  readonly logDirs: readonly string[];
  /** The directory that holds `__cluster_metadata-0`: `metadata.log.dir`, or else the first of `log.dirs`. */
  readonly metadataLogDir: string;
  readonly controllerListenerNames: readonly string[];
  /** All broker and controller listeners, as configured. */
  readonly listeners: readonly Endpoint[];
  /** The advertised broker listeners. A host may be empty and a port may be 0; see `resolveEndpoint`. */
  readonly advertisedListeners: readonly Endpoint[];
  readonly advertisedControllerListeners: readonly Endpoint[];
  readonly interBrokerListenerName: string;
  /** The security protocol of the first controller listener, which the node uses to connect to the controllers. */
  readonly controllerListenerProtocol: Endpoint['securityProtocol'];
  /** The static voters; empty if the quorum is dynamic. */
  readonly quorumVoters: readonly QuorumVoter[];
  readonly quorumBootstrapServers: readonly HostAndPort[];
  readonly maxConnectionsPerIpOverrides: ReadonlyMap<string, number>;

  private constructor(values: ConfigValues) {
    const keyed = values.all() as unknown as BrokerValues;
    super(keyed);
    this.values = values;
    checkCoordinatorConfig(keyed);
    this.processRoles = new Set(this['process.roles'] as readonly ProcessRole[]);
    this.nodeId = this['node.id'];
    this.rack = this['broker.rack'];
    this.logDirs = this['log.dirs'] ?? this['log.dir'];
    this.metadataLogDir = this['metadata.log.dir'] ?? (this.logDirs[0] as string);
    this.controllerListenerNames = this['controller.listener.names'];
    this.quorumVoters = parseVoters(this['controller.quorum.voters']);
    this.quorumBootstrapServers = parseBootstrapServers(this['controller.quorum.bootstrap.servers']);
    this.maxConnectionsPerIpOverrides = parseOverrides(this['max.connections.per.ip.overrides']);
    const protocols = protocolMap(keyed, values.given, this.controllerListenerNames);
    this.interBrokerListenerName = interBrokerListener(keyed, values.given, protocols);
    this.listeners = parseEndpoints(keyed.listeners, protocols, { distinctPorts: true });
    const advertised = this['advertised.listeners'];
    const given = advertised === null ? [] : parseEndpoints(advertised, protocols, { distinctPorts: false });
    this.advertisedListeners = (advertised === null ? this.listeners : given).filter(
      ({ listener }) => !this.controllerListenerNames.includes(listener),
    );
    this.advertisedControllerListeners = this.#advertisedControllers(given);
    this.controllerListenerProtocol = controllerProtocol(this, protocols);
  }

  /** Throws a ConfigError. Unknown keys are kept, and `configReport` reports them. */
  static from(properties: Properties): BrokerConfig {
    const given = new Map(properties);
    const nodeId = given.get('node.id');
    const brokerId = given.get('broker.id');
    if (nodeId !== undefined && brokerId === undefined) given.set('broker.id', nodeId);
    if (brokerId !== undefined && nodeId === undefined) given.set('node.id', brokerId);
    const config = new BrokerConfig(valuesOf(given, properties));
    checkBrokerConfig(config);
    return config;
  }

  get isBroker(): boolean {
    return this.processRoles.has('broker');
  }

  get isController(): boolean {
    return this.processRoles.has('controller');
  }

  get brokerListeners(): readonly Endpoint[] {
    return this.listeners.filter(({ listener }) => !this.controllerListenerNames.includes(listener));
  }

  get controllerListeners(): readonly Endpoint[] {
    return this.listeners.filter(({ listener }) => this.controllerListenerNames.includes(listener));
  }

  /** Returns `listener.name.NAME.KEY` if it is set, and otherwise the value of `KEY`. */
  listenerNumber(listener: string, name: BrokerNumberKey): number {
    const own = this.values.given.get(`listener.name.${listener.toLowerCase()}.${name}`);
    const row = BROKER_KEYS.get(name);
    return own === undefined || row === undefined ? this[name] : (parseValue(row, own) as number);
  }

  get brokerHeartbeatIntervalMs(): number {
    return this['broker.heartbeat.interval.ms'];
  }

  get brokerSessionTimeoutMs(): number {
    return this['broker.session.timeout.ms'];
  }

  get requestTimeoutMs(): number {
    return this['request.timeout.ms'];
  }

  get socketRequestMaxBytes(): number {
    return this['socket.request.max.bytes'];
  }

  get fetchMaxBytes(): number {
    return this['fetch.max.bytes'];
  }

  get messageMaxBytes(): number {
    return this['message.max.bytes'];
  }

  get numPartitions(): number {
    return this['num.partitions'];
  }

  get defaultReplicationFactor(): number {
    return this['default.replication.factor'];
  }

  get minInsyncReplicas(): number {
    return this['min.insync.replicas'];
  }

  get autoCreateTopicsEnable(): boolean {
    return this['auto.create.topics.enable'];
  }

  get deleteTopicEnable(): boolean {
    return this['delete.topic.enable'];
  }

  get fastFailureDetection(): boolean {
    return this[FAST_FAILURE_DETECTION];
  }

  /** Infinite if it is disabled. */
  get stallTimeoutMs(): number {
    return this[STALL_TIMEOUT] < 0 ? Number.POSITIVE_INFINITY : this[STALL_TIMEOUT];
  }

  /** The address of the metrics endpoint, or null if it is disabled. */
  get metricsAddress(): { readonly host: string; readonly port: number } | null {
    const port = this[METRICS_PORT];
    return port < 0 ? null : { host: this[METRICS_HOST], port };
  }

  /** Whether tiered storage (KIP-405) is enabled. A controller then accepts tiered topics, and a broker needs a store. */
  get hasRemoteStorage(): boolean {
    return this['remote.log.storage.system.enable'] || this[REMOTE_STORAGE_URL] !== null;
  }

  get controlledShutdownEnable(): boolean {
    return this['controlled.shutdown.enable'];
  }

  get uncleanLeaderElectionEnable(): boolean {
    return this['unclean.leader.election.enable'];
  }

  get logRetentionMs(): number {
    const ms = this['log.retention.ms'] ?? times(this['log.retention.minutes'], 60_000);
    const given = ms ?? this['log.retention.hours'] * 3_600_000;
    return given < 0 ? -1 : given;
  }

  get logRollMs(): number {
    return this['log.roll.ms'] ?? this['log.roll.hours'] * 3_600_000;
  }

  get logRollJitterMs(): number {
    return this['log.roll.jitter.ms'] ?? this['log.roll.jitter.hours'] * 3_600_000;
  }

  get logFlushIntervalMs(): number {
    return this['log.flush.interval.ms'] ?? this['log.flush.scheduler.interval.ms'];
  }

  /**
   * A controller listener without a host is advertised with this node's address in the voter list, if the node is
   * listed.
   */
  #advertisedControllers(given: readonly Endpoint[]): readonly Endpoint[] {
    const own = this.controllerListeners;
    const voter = this.quorumVoters.find(({ nodeId }) => nodeId === this.nodeId);
    return this.controllerListenerNames.flatMap((name, index) => {
      const advertised = given.find(({ listener }) => listener === name.toUpperCase());
      if (advertised !== undefined) return [advertised];
      const endpoint = own.find(({ listener }) => listener === name);
      if (endpoint === undefined) return [];
      if (endpoint.host !== '' && endpoint.host !== '0.0.0.0') return [endpoint];
      if (index > 0 || voter === undefined) return [{ ...endpoint, host: '' }];
      if (voter.host === '0.0.0.0') throw new ConfigError(`Host string (${voter.host}) is not routeable`);
      return [{ ...endpoint, host: voter.host, port: voter.port }];
    });
  }
}

/**
 * Resolves an advertised endpoint: an empty host becomes the machine's host name, and port 0 becomes the bound port.
 */
export function resolveEndpoint(endpoint: Endpoint, hostname: string, boundPort: number): Endpoint {
  if (endpoint.host !== '' && endpoint.port !== 0) return endpoint;
  return {
    ...endpoint,
    host: endpoint.host === '' ? hostname : endpoint.host,
    port: endpoint.port === 0 ? boundPort : endpoint.port,
  };
}

function times(value: number | null, factor: number): number | null {
  return value === null ? null : value * factor;
}

/**
 * Without an explicit map, controller listeners default to PLAINTEXT unless a listener is named after a TLS or SASL
 * protocol.
 */
function protocolMap(values: BrokerValues, given: Properties, controllerNames: readonly string[]): ProtocolMap {
  const map = parseProtocolMap(values['listener.security.protocol.map']);
  if (given.has('listener.security.protocol.map')) return map;
  const names = [...controllerNames, ...values.listeners.map((text) => text.split('://')[0] as string)];
  const secured = names.some((name) => isSecurityProtocol(name.toUpperCase()) && name.toUpperCase() !== 'PLAINTEXT');
  if (secured) return map;
  const whole = new Map(map);
  for (const name of controllerNames) whole.set(name, 'PLAINTEXT');
  return whole;
}

/**
 * A broker with secured listeners must not fall back to plaintext for the controllers because their protocol is missing
 * from the map. Kafka also rejects the omission if all listeners are PLAINTEXT; kts accepts that harmless case.
 */
function controllerProtocol(
  { controllerListenerNames, listeners }: Pick<BrokerConfig, 'controllerListenerNames' | 'listeners'>,
  protocols: ProtocolMap,
): Endpoint['securityProtocol'] {
  const [first = '', ...others] = controllerListenerNames.map((name) => name.toUpperCase());
  const unknown = [first, ...others].find((name) => !protocols.has(name));
  if (unknown !== undefined && listeners.some(({ securityProtocol }) => securityProtocol !== 'PLAINTEXT')) {
    throw new ConfigError(
      `Controller listener with name ${unknown} defined in controller.listener.names not found in listener.security.protocol.map  (an explicit security mapping for each controller listener is required if listener.security.protocol.map is non-empty, or if there are security protocols other than PLAINTEXT in use)`,
      { hint: `add ${unknown} to the map with the controllers' protocol, such as ${unknown}:SSL` },
    );
  }
  return protocols.get(first) ?? 'PLAINTEXT';
}

function interBrokerListener(values: BrokerValues, given: Properties, protocols: ProtocolMap): string {
  const listener = values['inter.broker.listener.name'];
  if (listener === null) return values['security.inter.broker.protocol'];
  if (given.has('security.inter.broker.protocol')) {
    throw new ConfigError('Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.');
  }
  const name = listener.toUpperCase();
  if (protocols.has(name)) return name;
  throw new ConfigError(
    `Listener with name ${name} defined in inter.broker.listener.name not found in listener.security.protocol.map.`,
  );
}

/** Parses `address:count,…`. An address may contain colons. */
function parseOverrides(text: string): ReadonlyMap<string, number> {
  const overrides = new Map<string, number>();
  for (const entry of splitList(text)) {
    const colon = entry.lastIndexOf(':');
    if (colon < 0) {
      throw new ConfigError(
        `Error parsing configuration property 'max.connections.per.ip.overrides': begin 0, end -1, length ${entry.length}`,
        { exception: ILLEGAL_ARGUMENT, hint: 'write it as address:count' },
      );
    }
    const count = entry.slice(colon + 1).trim();
    if (!/^[+-]?[0-9]+$/.test(count)) {
      throw new ConfigError(`For input string: "${count}"`, {
        exception: 'java.lang.NumberFormatException',
        hint: `max.connections.per.ip.overrides needs a number after ${entry.slice(0, colon)}:`,
      });
    }
    overrides.set(entry.slice(0, colon).trim(), Number(count));
  }
  return overrides;
}
