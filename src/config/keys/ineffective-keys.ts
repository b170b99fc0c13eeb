/** Decides which keys of a node have no effect in kts, in every notation, in its file and as dynamic configs. */
import type { BrokerConfig } from '../broker-config.ts';
import { type ConfigKey, canonicalText } from '../config-key.ts';
import { brokerKey, withoutListenerPrefix } from '../config-layers.ts';
import type { Endpoint } from '../listeners.ts';
import { BROKER_KEYS } from './broker-keys.ts';

/** The keys that can be set for a single listener, as `listener.name.NAME.KEY`. */
const OF_ALL_LISTENERS = ['max.connections', 'max.connection.creation.rate'];
/** Those that only a listener with log-ins has. */
const OF_LISTENERS = new Set(['sasl.enabled.mechanisms', 'connections.max.reauth.ms']);
/** Those that can be set for a SASL mechanism of a listener, as `listener.name.NAME.MECHANISM.KEY`. */
const OF_MECHANISMS = new Set(['sasl.jaas.config', 'sasl.server.callback.handler.class', 'connections.max.reauth.ms']);

/**
 * The keys with which a node fetches the tokens that it logs in to other nodes with. They are those of a client, whose rows no
 * start of a node loads.
 */
export const OF_TOKENS =
  /^sasl\.(?:login\.(?:callback\.handler\.class|read\.timeout\.ms|refresh\.window\.factor|retry\.backoff\.(?:max\.)?ms)|oauthbearer\.(?:(?:assertion|client\.credentials)\..+|header\.urlencode|jwt\.retriever\.class|scope|token\.endpoint\.url))$/;

const speaksTls = ({ securityProtocol }: Endpoint): boolean => securityProtocol.endsWith('SSL');

/** Kafka also accepts these keys as dynamic configs. Here they have an effect only in the node's file. */
export const ONLY_IN_FILE: ReadonlySet<string> = new Set([
  'listeners',
  'listener.security.protocol.map',
  'config.providers',
]);

/** True when a known key is set to something that has no effect here. */
export function isIneffective(name: string, text: string, config: BrokerConfig): boolean {
  const row = brokerKey(name);
  if (row === undefined || isDefault(row, text)) return false;
  const base = withoutListenerPrefix(name);
  if (OF_TOKENS.test(base) && waysToNodes(config).some((way) => fetchesTokens(name, way))) return false;
  const isOfTls = base.startsWith('ssl.');
  if (base === name) return !row.effect || (isOfTls && !config.listeners.some(speaksTls));
  const own = config.listeners.find(({ listener }) => name.startsWith(`listener.name.${listener.toLowerCase()}.`));
  if (own === undefined) return !(row.effect && isOfControllers(name, config));
  if (isOfTls) return !row.effect || !speaksTls(own);
  const isOfMechanism = name !== `listener.name.${own.listener.toLowerCase()}.${base}`;
  if (OF_ALL_LISTENERS.includes(base)) return isOfMechanism;
  if (!own.securityProtocol.startsWith('SASL_')) return true;
  if (base.startsWith('sasl.oauthbearer.')) return !row.effect;
  return !(isOfMechanism ? OF_MECHANISMS : OF_LISTENERS).has(base);
}

interface WayToNodes {
  readonly listener: string;
  readonly protocol: Endpoint['securityProtocol'] | undefined;
  readonly mechanism: string;
}

/** To the other brokers, and to the controllers. */
function waysToNodes(config: BrokerConfig): readonly WayToNodes[] {
  const { interBrokerListenerName: listener, brokerListeners, controllerListenerNames } = config;
  const protocol = brokerListeners.find((one) => one.listener === listener)?.securityProtocol;
  return [
    { listener, protocol, mechanism: config['sasl.mechanism.inter.broker.protocol'] },
    {
      listener: controllerListenerNames[0] ?? '',
      protocol: config.controllerListenerProtocol,
      mechanism: config['sasl.mechanism.controller.protocol'],
    },
  ];
}

function fetchesTokens(name: string, { listener, protocol, mechanism }: WayToNodes): boolean {
  if (mechanism !== 'OAUTHBEARER' || !protocol?.startsWith('SASL_')) return false;
  return !name.startsWith('listener.name.') || name.startsWith(`listener.name.${listener.toLowerCase()}.`);
}

/** A broker without a controller listener has the keys of one all the same: with them it gets to the controllers. */
function isOfControllers(name: string, { controllerListenerNames }: BrokerConfig): boolean {
  return name.startsWith(`listener.name.${controllerListenerNames[0]?.toLowerCase()}.`);
}

/** True when a dynamic config has no effect here. */
export function isIneffectiveWhileRunning(name: string, text: string, config: BrokerConfig): boolean {
  const row = brokerKey(name);
  if (row === undefined) return true;
  const isOfFile = row.update === 'read-only' || staysAsAtStart(name, config);
  return isOfFile ? config.values.given.get(name) !== text : isIneffective(name, text, config);
}

function staysAsAtStart(name: string, config: BrokerConfig): boolean {
  const base = withoutListenerPrefix(name);
  // Listeners take their mechanisms and users as they are bound, as in Kafka.
  if (ONLY_IN_FILE.has(name) || base.startsWith('sasl.')) return true;
  // Links to the controllers get new certificates from the listener of that name, which a broker alone does not have.
  return base.startsWith('ssl.') && !config.isController && isOfControllers(name, config);
}

/** A key that is set to its default changes nothing. */
function isDefault(row: ConfigKey, text: string): boolean {
  if (!BROKER_KEYS.has(row.name) || typeof row.default !== 'string') return false;
  try {
    return canonicalText(row, text) === row.default;
  } catch {
    return false;
  }
}
