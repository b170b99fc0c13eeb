/**
 * Checks serializers and deserializers. They are called as `(topic, data)`, so a function of one value would convert the
 * topic's name in place of every key or value. TypeScript accepts such a function if its parameter can be a string.
 */
import { ConfigError } from '../config/config-error.ts';
import type { Deserializer, Serializer } from './serdes.ts';

type Conversion = Serializer<unknown> | Deserializer<unknown>;

/** Built-in functions that convert their first argument. Their source text does not show their parameters. */
const CONVERTERS: readonly unknown[] = [JSON.stringify, JSON.parse, String, Number, Buffer.from];
/** The start of a function or method whose parameter is destructured, or has a name and is the only one. */
const ONE_PARAMETER = /^[\w$\s]*?(?:\(\s*\{|\(\s*([\w$]+)[\s,]*\)|([\w$]+)\s*=>)/;

/**
 * Whether the function uses its only parameter, and does not call it a topic. `length` alone does not decide: it leaves
 * out parameters with a default, rest parameters and `arguments`.
 */
function convertsFirstArgument(conversion: Conversion): boolean {
  if (CONVERTERS.includes(conversion)) return true;
  if (conversion.length !== 1) return false;
  const source = Function.prototype.toString.call(conversion);
  const match = ONE_PARAMETER.exec(source);
  if (match === null) return false;
  const name = match[1] ?? match[2];
  if (name === undefined) return true;
  const words = source.slice(match[0].length).split(/[^\w$]+/);
  return !/topic/i.test(name) && words.includes(name) && !words.includes('arguments');
}

function wrongParameters(option: string): ConfigError {
  return new ConfigError(
    `${option} is called with the topic and then the data, but this function converts its first argument; ` +
      'write (topic, data) => convert(data)',
  );
}

/** Returns the function to call. `serialize` of `kts/schemas` takes one value, and offers this form as `withTopic`. */
export function checkedSerializer(
  option: string,
  given: (Serializer<unknown> & { readonly withTopic?: Serializer<unknown> }) | undefined,
): Serializer<unknown> | undefined {
  const serializer = given?.withTopic ?? given;
  if (serializer === undefined || !convertsFirstArgument(serializer)) return serializer;
  if (CONVERTERS.includes(serializer)) throw wrongParameters(option);
  // `(t) => t` may derive the key from the topic on purpose. It is certainly wrong only if it would discard data.
  return (topic, data) => {
    if (data !== null && data !== undefined) throw wrongParameters(option);
    return serializer(topic, data);
  };
}

/** Throws before any record is read, because a consumer would report each record as unreadable instead. */
export function checkDeserializers(
  settings: Readonly<Record<'keyDeserializer' | 'valueDeserializer', Deserializer<unknown> | undefined>>,
): void {
  for (const option of ['keyDeserializer', 'valueDeserializer'] as const) {
    const deserializer = settings[option];
    if (deserializer !== undefined && convertsFirstArgument(deserializer)) throw wrongParameters(option);
  }
}
