/** Finds broker configs in an unknown option of the embedded broker. Such an option may also hold settings for clients. */
import { isObject } from '../../base/is-object.ts';
import { BROKER_KEYS } from '../keys/broker-keys.ts';
import { CONSUMER_KEYS, PRODUCER_KEYS } from '../keys/client-keys.ts';
import { KTS_BROKER_KEYS } from '../keys/kts-keys.ts';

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
  if (!/^(?:KAFKA_|authorizerClass|saslEnabled)/.test(name)) return name;
  return name
    .replace(/^KAFKA_(?:CFG_)?/, '')
    .replace(/_|(?<=[a-z])(?=[A-Z])/g, '.')
    .toLowerCase();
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
  // The option may hold the lines of a properties file.
  const lines = [...items.join('\n').matchAll(/^[ \t]*([\w.-]+)[ \t]*=(.*)/gm)];
  return lines
    .map(([, key = '', value = '']): Config => [keyOf(key), value.trim()])
    .filter(([key]) => isBrokerOnly(key));
}

/** Whether the config asks for authorization, authentication or encryption. */
export function enablesSecurity([key, value]: Config): boolean {
  if (key.endsWith('ssl.client.auth')) return /^requ/i.test(value);
  if (/(?:authorizer\.class\.name|sasl\.enabled\.mechanisms|sasl\.jaas\.config)$/.test(key)) return value !== '';
  // The default protocol map lists each protocol under its own name, which enables nothing. Nor does a host's name.
  const protocols = value.replace(/\b(\w+):\1\b|:\/\/[^,]*/g, '');
  return /listeners$|security\./.test(key) && /\b(?:SSL|SASL)/i.test(protocols);
}
