/**
 * The typed and validated config values of one resource type. The original strings are kept, because DescribeConfigs
 * distinguishes explicit values from defaults.
 */
import { assert } from '../base/assert.ts';
import { ConfigError } from './config-error.ts';
import { type ConfigKeys, type ConfigValue, canonicalText, javaTrim, parseValue, REQUIRED } from './config-key.ts';

/** Unparsed keys and values from a properties file, the environment or a request. */
export type Properties = ReadonlyMap<string, string>;

export class ConfigValues {
  readonly keys: ConfigKeys;
  /** The unparsed values, including those of unknown keys. */
  readonly given: Properties;
  readonly #values = new Map<string, ConfigValue>();

  /** Throws a ConfigError for the first key, in definition order, that is missing or invalid. */
  constructor(keys: ConfigKeys, given: Properties) {
    this.keys = keys;
    this.given = given;
    for (const row of keys.values()) {
      const raw = given.get(row.name) ?? row.default;
      if (raw === REQUIRED) {
        throw new ConfigError(`Missing required configuration "${row.name}" which has no default value.`);
      }
      this.#values.set(row.name, parseValue(row, raw));
    }
  }

  isGiven(name: string): boolean {
    return this.given.has(name);
  }

  /** Whether the key has its default value, explicitly or implicitly. */
  isDefault(name: string): boolean {
    const row = this.keys.get(name);
    return row !== undefined && this.canonical(name) === (row.default === REQUIRED ? null : row.default);
  }

  /** Returns the parsed value. The key must be defined. */
  value(name: string): ConfigValue {
    const value = this.#values.get(name);
    assert(value !== undefined, `there is no key ${name}`);
    return value;
  }

  /** Returns all parsed values by key. */
  all(): Readonly<Record<string, ConfigValue>> {
    const all: Record<string, ConfigValue> = {};
    for (const [name, value] of this.#values) all[name] = value;
    return all;
  }

  /** Returns the value as Kafka prints it, or null if the key has no value. */
  canonical(name: string): string | null {
    const row = this.keys.get(name);
    assert(row !== undefined, `there is no key ${name}`);
    const raw = this.given.get(name) ?? row.default;
    return raw === null || raw === REQUIRED ? null : canonicalText(row, raw);
  }

  /** Returns a warning for each list with duplicate entries, which the parser has removed. */
  repeatedEntries(): readonly string[] {
    const found: string[] = [];
    for (const [name, raw] of this.given) {
      if (this.keys.get(name)?.type !== 'LIST' || javaTrim(raw) === '') continue;
      const before = javaTrim(raw).split(/\s*,\s*/);
      const after = this.value(name) as readonly string[];
      if (after.length === before.length) continue;
      found.push(
        `Configuration key "${name}" contains duplicate values. Duplicates will be removed. The original value is: [${before.join(', ')}], the updated value is: [${after.join(', ')}]`,
      );
    }
    return found;
  }
}
