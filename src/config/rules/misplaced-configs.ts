/** Finds broker configs in an unknown option of the embedded broker. Such an option may also hold settings for clients. */
import { isObject } from '../../base/is-object.ts';
import { tryOr } from '../../base/try-or.ts';
import { BROKER_KEYS } from '../keys/broker-keys.ts';
import { CONSUMER_KEYS, PRODUCER_KEYS } from '../keys/client-keys.ts';
import { KTS_BROKER_KEYS } from '../keys/kts-keys.ts';
import { keyOfVariable } from '../sources/environment.ts';
import { rawProperties, unescapeValue } from '../sources/properties.ts';
import { alwaysRestrictsAccess } from './access-restrictions.ts';

type Config = readonly [key: string, value: string];

/** Topics and librdkafka share some key names with brokers. */
const OTHER_OWNERS = /producer|consumer|client|topic/i;
const UNLISTED_KEYS = /^(?:listener\.name\.|super\.users$|allow\.everyone\.)/;
/** Only these keys also count in camel case and snake case. A name such as `logDir` may belong to the program. */
const SPECIFIC_TO_KAFKA = /^(?:sasl|advertised|listener|auto\.create)\.|inter\.broker|class\.name$/;
const MAX_FILE_BYTES = 1 << 20;

function isBrokerOnly(key: string): boolean {
  if (PRODUCER_KEYS.has(key) || CONSUMER_KEYS.has(key)) return false;
  return BROKER_KEYS.has(key) || KTS_BROKER_KEYS.has(key) || UNLISTED_KEYS.test(key);
}

function keyOf(name: string): string {
  if (name.startsWith('KAFKA_')) return keyOfVariable(name.replace(/^KAFKA_(?:CFG_)?/, ''));
  const key = keyOfVariable(name.replace(/(?<=[a-z])(?=[A-Z])/g, '_'));
  return !name.includes('.') && SPECIFIC_TO_KAFKA.test(key) ? key : name;
}

/** The text may be a properties file, but also a name or a sentence that starts with a key. */
function configsInText(text: string): Config[] {
  return rawProperties(text.trim())
    .map(([key, value]): Config => [keyOf(key), tryOr(() => unescapeValue(key, value), value)])
    .filter(([key, value]) => isBrokerOnly(key) && value !== '' && !/^[a-z]+ [a-z]/i.test(value));
}

function entriesOf(option: unknown): unknown[][] {
  if (option instanceof Map || Array.isArray(option)) return [...option].filter(Array.isArray);
  if (!isObject(option) || ArrayBuffer.isView(option)) return [];
  // Getters are not called, because they may have side effects.
  return Object.entries(Object.getOwnPropertyDescriptors(option)).map(([key, { value }]) => [key, value]);
}

function textsOf(option: unknown): string[] {
  if (Buffer.isBuffer(option)) return [option.toString('utf8', 0, MAX_FILE_BYTES)];
  return [option]
    .flat()
    .filter((item) => ['string', 'number', 'boolean'].includes(typeof item))
    .map(String);
}

export function brokerConfigsIn(name: string, option: unknown, levels = 2): Config[] {
  const texts = textsOf(option);
  if (texts.length > 0 && isBrokerOnly(keyOf(name))) return [[keyOf(name), texts.join().trim()]];
  if (OTHER_OWNERS.test(name)) return [];
  const entries = levels === 0 ? [] : entriesOf(option);
  const nested = entries.flatMap(([key, value]) =>
    typeof key === 'string' ? brokerConfigsIn(key, value, levels - 1) : [],
  );
  return [...texts.flatMap(configsInText), ...nested];
}

/** Whether the config asks for a policy, authorization, authentication or encryption. */
export function enablesSecurity([key, value]: Config): boolean {
  if (key.endsWith('ssl.client.auth')) return /^requ/i.test(value);
  if (alwaysRestrictsAccess(key) || /sasl\.(?:enabled\.mechanisms|jaas\.config)$/.test(key)) return value !== '';
  // The default protocol map lists each protocol under its own name, which enables nothing. Nor does a host's name.
  const protocols = value.replace(/\b(\w+):\1\b|:\/\/[^,]*/g, '');
  return /listeners$|security\./.test(key) && /\b(?:SSL|SASL)/i.test(protocols);
}
