/** Checks a flat config against a plugin's keys as Kafka's ConfigDef does, and reads typed values from a checked config. */
import { excerpt } from '../../../base/excerpt.ts';
import { ConfigError } from '../../../config/config-error.ts';
import { HIDDEN } from '../../../config/keys/secret-keys.ts';
import type { ConfigKey, ConfigProblem, FormerKey, Properties } from './plugin.ts';

const INTEGER_BITS: Readonly<Partial<Record<ConfigKey['type'], number>>> = { short: 16, int: 32, long: 64 };
const INTEGER = /^[+-]?\d{1,20}$/;
const DOUBLE = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;

function typeProblem(type: ConfigKey['type'], value: string): string | undefined {
  if (type === 'boolean')
    return /^(?:true|false)$/i.test(value) ? undefined : 'Expected value to be either true or false';
  const bits = INTEGER_BITS[type];
  const isValid =
    bits === undefined
      ? type !== 'double' || DOUBLE.test(value)
      : INTEGER.test(value) && BigInt.asIntN(bits, BigInt(value)) === BigInt(value);
  return isValid ? undefined : `Not a number of type ${type.toUpperCase()}`;
}

/** Returns the name under which the config sets a key, with the trimmed value. */
export function givenEntry(key: ConfigKey, config: Properties): { name: string; value: string } | undefined {
  const former = key.formerKeys ?? [];
  const candidates: readonly FormerKey[] = [
    ...former.filter(({ name }) => name === key.name),
    { name: key.name },
    ...former,
  ];
  for (const { name, convert } of candidates) {
    const text = Object.hasOwn(config, name) ? config[name]?.trim() : undefined;
    const value = text !== undefined && convert !== undefined ? convert(text, config) : text;
    if (value !== undefined) return { name, value };
  }
  return undefined;
}

/** Returns the trimmed value or the default, with a boolean or a choice in its declared spelling. */
function normalized(key: ConfigKey, config: Properties): string | undefined {
  const value = givenEntry(key, config)?.value;
  if (value === undefined) return key.defaultValue ?? undefined;
  const choices = key.type === 'boolean' ? ['true', 'false'] : (key.choices ?? []);
  return choices.find((choice) => choice.toLowerCase() === value.toLowerCase()) ?? value;
}

function valueProblem({ type, choices, check }: ConfigKey, value: string): string | undefined {
  const items = type === 'list' ? splitList(value) : [value];
  if (choices !== undefined && !items.every((item) => choices.includes(item))) {
    return `String must be one of: ${choices.join(', ')}`;
  }
  return typeProblem(type, value) ?? check?.(value);
}

/** Returns the missing and invalid keys. `prefix` is the part of the names that `config` lacks, such as `transforms.a.`. */
export function checkConfig(keys: readonly ConfigKey[], config: Properties, prefix = ''): ConfigProblem[] {
  return keys.flatMap((key) => {
    const given = givenEntry(key, config);
    const name = prefix + (given?.name ?? key.name);
    if (given === undefined) {
      if (key.defaultValue !== undefined) return [];
      return { key: name, message: `Missing required configuration "${name}" which has no default value.` };
    }
    const value = normalized(key, config) ?? '';
    const problem = valueProblem(key, value);
    if (problem === undefined) return [];
    const shown = key.type === 'password' ? HIDDEN : excerpt(value, 200);
    return { key: name, message: `Invalid value ${shown} for configuration ${name}: ${problem}` };
  });
}

/** Fills in the defaults and normalizes the values of the declared keys. Other keys are unchanged. */
export function withDefaults(keys: readonly ConfigKey[], config: Properties): Properties {
  const values = keys.flatMap((key) => {
    const value = normalized(key, config);
    return value === undefined ? [] : [[key.name, value] as const];
  });
  return { ...config, ...Object.fromEntries(values) };
}

/** Returns the config as a plugin receives it. Throws a ConfigError for the first problem. */
export function parseConfig(keys: readonly ConfigKey[], config: Properties, prefix = ''): Properties {
  const [problem] = checkConfig(keys, config, prefix);
  if (problem !== undefined) throw new ConfigError(problem.message);
  return withDefaults(keys, config);
}

/** Returns the keys that start with `prefix`, without the prefix. */
export function subConfig(config: Properties, prefix: string): Properties {
  const entries = Object.entries(config).filter(([key]) => key.startsWith(prefix) && key !== prefix);
  return Object.fromEntries(entries.map(([key, value]) => [key.slice(prefix.length), value]));
}

function splitList(text: string): string[] {
  return text.trim() === '' ? [] : text.split(',').map((item) => item.trim());
}

/** Returns the value of a key that is required or has a default. */
export function getString(config: Properties, key: string): string {
  const value = config[key];
  if (value === undefined) throw new ConfigError(`Missing required configuration "${key}" which has no default value.`);
  return value;
}

/** Returns the value of a numeric key that is required or has a default. */
export function getNumber(config: Properties, key: string): number {
  return Number(getString(config, key));
}

/** Returns the value of a boolean key. An absent key is false. */
export function getBoolean(config: Properties, key: string): boolean {
  return config[key]?.trim().toLowerCase() === 'true';
}

/** Returns the items of a comma-separated key. An absent key has none. */
export function getList(config: Properties, key: string): string[] {
  return splitList(config[key] ?? '');
}

/** Returns a `check` for a numeric key with a lower limit. */
export function atLeast(min: number): (value: string) => string | undefined {
  return (value) => (Number(value) < min ? `Value must be at least ${min}` : undefined);
}
