/** The `ssl.*` keys that count for one listener, and how far dynamic configs may change them. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { canonicalText, parseValue } from '../../config/config-key.ts';
import { brokerKey, STORE_KEYS } from '../../config/config-layers.ts';
import type { SslValue } from './tls-settings.ts';

export const ENGINE = 'ssl.engine.factory.class';
const CLIENT_AUTH = 'ssl.client.auth';
const BY_STRICTNESS: readonly (string | null)[] = ['none', 'requested', 'required'];

/** All that the settings of a listener are made of. */
export const SSL_KEYS: readonly string[] = [
  ...STORE_KEYS,
  ENGINE,
  CLIENT_AUTH,
  'ssl.enabled.protocols',
  'ssl.cipher.suites',
];

/** What is given for this listener alone. Throws a ConfigError for a text that is no value of the key. */
function ownValue(config: BrokerConfig, listener: string, name: string): string | undefined {
  const own = config.values.given.get(`listener.name.${listener.toLowerCase()}.${name}`);
  const row = brokerKey(name);
  if (own === undefined || row === undefined) return undefined;
  parseValue(row, own);
  return canonicalText(row, own);
}

/** The keys of one listener: `listener.name.NAME.KEY`, else the key itself. */
export function listenerValue(config: BrokerConfig, listener: string): SslValue {
  return (name) => ownValue(config, listener, name) ?? config.values.canonical(name);
}

/** With SASL clients log in otherwise: `ssl.client.auth` counts only with the listener's prefix, as in Kafka. */
export function saslListenerValue(config: BrokerConfig, listener: string): SslValue {
  const value = listenerValue(config, listener);
  return (name) => (name === CLIENT_AUTH ? (ownValue(config, listener, name) ?? 'none') : value(name));
}

/**
 * The keys with dynamic configs. A running Kafka takes nothing but stores from them, so that its metadata may hold values that never
 * had an effect. These must not let in whom the node's file keeps out, nor cut off the quorum, without which nobody could undo them.
 */
export function alteredValue(ofFile: SslValue, altered: SslValue, isOfControllers: boolean): SslValue {
  return (name) => {
    const [before, after] = [ofFile(name), altered(name)];
    if (name === CLIENT_AUTH && BY_STRICTNESS.indexOf(after) < BY_STRICTNESS.indexOf(before)) return before;
    return isOfControllers && SSL_KEYS.includes(name) && !STORE_KEYS.has(name) ? before : after;
  };
}
