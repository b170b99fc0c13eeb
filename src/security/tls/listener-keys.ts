/** The `ssl.*` keys that count for one listener, and how far dynamic configs may change them. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { parseValue } from '../../config/config-key.ts';
import { brokerKey, STORE_KEYS } from '../../config/config-layers.ts';
import { SECURITY_LEVEL } from '../../config/keys/kts-keys.ts';
import { ListenerValues } from '../../config/listener-values.ts';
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
  SECURITY_LEVEL,
];

/**
 * The keys of one listener. Asking for one throws a ConfigError where its text is no value of the key. With SASL clients log in
 * otherwise: `ssl.client.auth` counts only with the listener's prefix then, as in Kafka.
 */
export function listenerValue(config: BrokerConfig, listener: string, hasSasl = false): SslValue {
  const values = new ListenerValues(config.values.given, listener);
  return (name) => {
    const [own, row] = [values.ofListener(name), brokerKey(name)];
    if (own === undefined && hasSasl && name === CLIENT_AUTH) return 'none';
    // Nobody has checked the keys with a prefix yet.
    if (own !== undefined && row !== undefined) parseValue(row, own);
    return values.text(name);
  };
}

/**
 * The keys with dynamic configs. A running Kafka takes nothing but stores from them, so that its metadata may hold values that never
 * had an effect. These must not let in whom the node's file keeps out, nor cut off the quorum, without which nobody could undo them.
 */
export function alteredValue(ofFile: SslValue, altered: SslValue, isOfControllers: boolean): SslValue {
  return (name) => {
    const [before, after] = [ofFile(name), altered(name)];
    if (name === SECURITY_LEVEL) return before;
    if (name === CLIENT_AUTH && BY_STRICTNESS.indexOf(after) < BY_STRICTNESS.indexOf(before)) return before;
    return isOfControllers && SSL_KEYS.includes(name) && !STORE_KEYS.has(name) ? before : after;
  };
}
