/** Finds broker configs in an unknown option of the embedded broker. Such an option may also hold settings for clients. */
import { isObject } from '../../base/is-object.ts';
import { tryOr } from '../../base/try-or.ts';
import type { BrokerConfig } from '../broker-config.ts';
import { BROKER_KEYS } from '../keys/broker-keys.ts';
import { CONSUMER_KEYS, PRODUCER_KEYS } from '../keys/client-keys.ts';
import { KTS_BROKER_KEYS } from '../keys/kts-keys.ts';
import { keyOfVariable } from '../sources/environment.ts';
import { rawProperties, unescapeValue } from '../sources/properties.ts';
import { alwaysRestrictsAccess, clientAuthOf } from './access-restrictions.ts';

type Config = readonly [key: string, value: string];

/** Topics and librdkafka share some key names with brokers. */
const OTHER_OWNERS = /producer|consumer|client|topic/i;
const UNLISTED_KEYS = /^(?:listener\.name\.|super\.users$|allow\.everyone\.)/;
/** Only these keys also count in camel case and snake case. A name such as `logDir` may belong to the program. */
const SPECIFIC_TO_KAFKA =
  /^(?:sasl|advertised|listener\.(?:security|name\.\w+)|auto\.create)\.|inter\.broker|class\.name$/;
const SWITCHED_OFF = /^\s*(?:false|0|no|none|off|disabled?|plaintext)?\s*$/i;
/** A longer text or list is data, such as the records of a test. */
export const MAX_TEXT_LENGTH = 256 << 10;
export const MAX_LIST_LENGTH = 10_000;

function isBrokerOnly(key: string): boolean {
  if (PRODUCER_KEYS.has(key) || CONSUMER_KEYS.has(key)) return false;
  return BROKER_KEYS.has(key) || KTS_BROKER_KEYS.has(key) || UNLISTED_KEYS.test(key);
}

function keyOf(name: string): string {
  if (!/^[\w-]+$/.test(name)) return name;
  if (name.startsWith('KAFKA_')) return keyOfVariable(name.replace(/^KAFKA_(?:CFG_)?/, ''));
  const key = keyOfVariable(name.replace(/(?<=[a-z])(?=[A-Z])/g, '_'));
  return SPECIFIC_TO_KAFKA.test(key) ? key : name;
}

function configsInText(text: string): Config[] {
  // A space also separates a key from its value, but a single line of three or more words is more likely a title,
  // unless it has a list of values.
  if (text.length > MAX_TEXT_LENGTH || !/^\s*[\w.-]+(?:\s*[=:]|\s+[^\s,]+(?:\s*,\s*[^\s,]+)*[\s,]*$)|\n/.test(text))
    return [];
  return rawProperties(text.trim())
    .filter(([key]) => isBrokerOnly(keyOf(key)))
    .map(([key, value]) => [keyOf(key), tryOr(() => unescapeValue(key, value), value).trim()]);
}

function entriesOf(option: unknown): unknown[][] {
  if (option instanceof Map || Array.isArray(option)) return [...option].filter(Array.isArray);
  if (!isObject(option) || ArrayBuffer.isView(option)) return [];
  // Getters are not called, because they may have side effects.
  return Object.entries(Object.getOwnPropertyDescriptors(option)).map(([key, { value }]) => [key, value]);
}

function textsOf(option: unknown): string[] {
  if (Buffer.isBuffer(option)) return option.length > MAX_TEXT_LENGTH ? [] : [option.toString()];
  return [option]
    .flat()
    .filter((item) => ['string', 'number', 'boolean'].includes(typeof item))
    .map(String);
}

export function brokerConfigsIn(name: string, option: unknown, levels = 2): Config[] {
  if (Array.isArray(option) && option.length > MAX_LIST_LENGTH) return [];
  const texts = textsOf(option);
  if (texts.length > 0 && isBrokerOnly(keyOf(name))) return [[keyOf(name), texts.join().trim()]];
  if (OTHER_OWNERS.test(name) && !/broker/i.test(name)) return [];
  const entries = levels === 0 ? [] : entriesOf(option);
  const nested = entries.flatMap(([key, value]) =>
    typeof key === 'string' ? brokerConfigsIn(key, value, levels - 1) : [],
  );
  return [...texts.flatMap(configsInText), ...nested];
}

/** Whether the config asks for a policy, authorization, authentication or encryption. */
export function enablesSecurity([key, value]: Config): boolean {
  if (key.endsWith('ssl.client.auth')) return /^requ/i.test(value);
  if (alwaysRestrictsAccess(key) || /sasl\.(?:enabled\.mechanisms|jaas\.config)$/.test(key))
    return !/^(?:false|""|'')?$/.test(value);
  // The default protocol map lists each protocol under its own name, which enables nothing. Nor does a host's name.
  const protocols = value.replace(/\b(\w+):\1\b|:\/\/[^,]*/g, '');
  const listsProtocols = key.endsWith('listeners') ? value.includes('://') : key.includes('security.');
  return listsProtocols && /\b(?:SSL|SASL)/i.test(protocols);
}

/** Whether this is a security option of `startCluster()` or of a client, and the node lacks that protection. */
export function lacksProtection(name: string, option: unknown, config: BrokerConfig): boolean {
  if (!option || (typeof option === 'string' && SWITCHED_OFF.test(option))) return false;
  const listeners = config.brokerListeners;
  const uses = (protocol: string) => listeners.some(({ securityProtocol }) => securityProtocol.includes(protocol));
  if (name === 'sasl') return !uses('SASL');
  if (name === 'acls') return typeof option !== 'string' && config['authorizer.class.name'] === '';
  if (name !== 'tls' && name !== 'ssl') return false;
  return option === 'mutual' ? !listeners.some((one) => clientAuthOf(config, one) === 'required') : !uses('SSL');
}
