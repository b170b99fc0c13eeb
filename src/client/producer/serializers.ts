/**
 * Checks a producer's serializers. They are called as `(topic, data)`, so a function of one value would encode the topic's
 * name in place of every key or value. TypeScript accepts such a function if its parameter is a string or unknown.
 */
import { ConfigError } from '../../config/config-error.ts';
import type { Serializer } from '../serdes.ts';

/** Built-in functions that convert their first argument. Their source text does not show their parameters. */
const CONVERTERS: readonly unknown[] = [JSON.stringify, String, Buffer.from];
/** The start of a function or method that declares exactly one parameter, without a default. */
const ONE_PARAMETER = /^[\w$\s]*(?:\(\s*[\w$]+\s*\)|=>)/;

/** `length` alone does not decide: it leaves out parameters with a default, rest parameters and `arguments`. */
function readsOnlyTopic(serializer: Serializer<unknown>): boolean {
  if (CONVERTERS.includes(serializer)) return true;
  if (serializer.length !== 1) return false;
  const source = Function.prototype.toString.call(serializer);
  return ONE_PARAMETER.test(source) && !/\barguments\b/.test(source);
}

/** Returns the function to call. `serialize` of `kts/schemas` takes one value, and offers this form as `withTopic`. */
export function checkedSerializer(
  option: string,
  given: (Serializer<unknown> & { readonly withTopic?: Serializer<unknown> }) | undefined,
): Serializer<unknown> | undefined {
  const serializer = given?.withTopic ?? given;
  if (serializer === undefined || !readsOnlyTopic(serializer)) return serializer;
  throw new ConfigError(
    `${option} is called with the topic and then the data, but this function converts its first argument; ` +
      'write (topic, data) => convert(data)',
  );
}
