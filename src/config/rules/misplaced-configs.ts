/** Finds broker configs in an unknown option of the embedded broker. Such an option may also hold settings for clients. */
import { isObject } from '../../base/is-object.ts';
import { BROKER_KEYS } from '../keys/broker-keys.ts';
import { CONSUMER_KEYS, PRODUCER_KEYS } from '../keys/client-keys.ts';
import { KTS_BROKER_KEYS } from '../keys/kts-keys.ts';
import { keyOfVariable } from '../sources/environment.ts';
import { rawProperties } from '../sources/properties.ts';
import { alwaysRestrictsAccess } from './access-restrictions.ts';

type Config = readonly [key: string, value: string];

/** Topics and librdkafka share some key names with brokers. */
const OTHER_OWNERS = /producer|consumer|client|topic/i;
const UNLISTED_KEYS = /^(?:listener\.name\.|super\.users$|allow\.everyone\.)/;

function isBrokerOnly(key: string): boolean {
  if (PRODUCER_KEYS.has(key) || CONSUMER_KEYS.has(key)) return false;
  return BROKER_KEYS.has(key) || KTS_BROKER_KEYS.has(key) || UNLISTED_KEYS.test(key);
}

/** Converts other spellings only if they are specific to Kafka. A name such as `logDir` may belong to the program. */
function keyOf(name: string): string {
  if (name.startsWith('KAFKA_')) return keyOfVariable(name.replace(/^KAFKA_(?:CFG_)?/, ''));
  return /^saslEnabled|ClassName$/.test(name) ? name.replace(/(?=[A-Z])/g, '.').toLowerCase() : name;
}

export function brokerConfigsIn(name: string, option: unknown, levels = 2): Config[] {
  if (isObject(option)) {
    if (levels === 0 || OTHER_OWNERS.test(name) || ArrayBuffer.isView(option)) return [];
    // Getters are not called, because they may have side effects.
    const entries =
      option instanceof Map
        ? [...option]
        : Object.entries(Object.getOwnPropertyDescriptors(option)).map(([key, { value }]) => [key, value]);
    return entries.flatMap(([key, value]) => (typeof key === 'string' ? brokerConfigsIn(key, value, levels - 1) : []));
  }
  const items = [option].flat().filter((item) => ['string', 'number', 'boolean'].includes(typeof item));
  if (isBrokerOnly(keyOf(name))) return items.length > 0 ? [[keyOf(name), items.join()]] : [];
  // The option may hold the lines of a properties file, but also a mere name or a sentence about listeners.
  return items
    .flatMap((item) => rawProperties(String(item).trim()))
    .filter(([key, value]) => (key === 'listeners' ? value.includes('://') : value !== ''))
    .map(([key, value]): Config => [keyOf(key), value])
    .filter(([key]) => isBrokerOnly(key));
}

/** Whether the config asks for a policy, authorization, authentication or encryption. */
export function enablesSecurity([key, value]: Config): boolean {
  if (key.endsWith('ssl.client.auth')) return /^requ/i.test(value);
  if (alwaysRestrictsAccess(key) || /sasl\.(?:enabled\.mechanisms|jaas\.config)$/.test(key)) return value !== '';
  // The default protocol map lists each protocol under its own name, which enables nothing. Nor does a host's name.
  const protocols = value.replace(/\b(\w+):\1\b|:\/\/[^,]*/g, '');
  return /listeners$|security\./.test(key) && /\b(?:SSL|SASL)/i.test(protocols);
}
