/**
 * Reads the keys of one plugin from the node's properties. A value may be a secret, even under a misspelt key, so errors
 * quote a value only if it is a class name or a number.
 */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { ConfigError } from '../../config/config-error.ts';
import { javaTrim, key, parseValue } from '../../config/config-key.ts';
import { type PluginKey, pluginKey } from '../../config/keys/tiered-keys.ts';
import { atLeast, between } from '../../config/validators.ts';

const PREFIX_KEYS = {
  storage: 'remote.log.storage.manager.impl.prefix',
  metadata: 'remote.log.metadata.manager.impl.prefix',
} as const;

export class PluginKeys {
  readonly #config: BrokerConfig;
  readonly #plugin: PluginKey['plugin'];

  constructor(config: BrokerConfig, plugin: PluginKey['plugin']) {
    this.#config = config;
    this.#plugin = plugin;
  }

  /** Returns the key as it is written in the properties file. */
  fullName(name: string): string {
    return `${this.#config[PREFIX_KEYS[this.#plugin]]}${name}`;
  }

  /** Returns the keys that are set but that kts does not know, without the prefix. */
  unknown(): string[] {
    return [...this.#config.values.given.keys()].flatMap((name) => {
      const found = pluginKey(name, this.#config);
      return found?.plugin === this.#plugin && found.use === 'unknown' ? [found.name] : [];
    });
  }

  text(name: string): string | undefined {
    const text = this.#config.values.given.get(this.fullName(name));
    return text === undefined ? undefined : javaTrim(text);
  }

  boolean(name: string): boolean | undefined {
    const text = this.text(name)?.toLowerCase();
    if (text === undefined) return undefined;
    if (text === 'true' || text === 'false') return text === 'true';
    throw this.error(name, 'is not a boolean', 'set it to true or false');
  }

  number(name: string, type: 'SHORT' | 'INT' | 'LONG', min: number, max?: number): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (!/^[+-]?\d+$/.test(text)) throw this.error(name, 'is not a whole number', 'write it in digits, without a unit');
    const valid = max === undefined ? atLeast(min) : between(min, max);
    return parseValue(key(this.fullName(name), type, null, 'LOW', { valid }), text) as number;
  }

  error(name: string, problem: string, hint: string): ConfigError {
    return new ConfigError(`${this.fullName(name)} ${problem}`, { hint });
  }
}

/** Describes a class that kts does not implement. */
export function unsupportedClass(name: string): string {
  return `names ${/^[\w$]+(?:\.[\w$]+)+$/.test(name) ? name : 'a class'}, which kts does not support`;
}
