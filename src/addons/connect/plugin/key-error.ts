/** Lets a built-in converter, transform or predicate name the key at fault when its `create` rejects a config. */
import { causeText } from '../../../base/logger.ts';
import { ConfigError } from '../../../config/config-error.ts';
import { getString } from './config.ts';
import type { Properties } from './plugin.ts';

export class KeyError extends ConfigError {
  /** Without the plugin's prefix. */
  readonly key: string;

  constructor(key: string, message: string) {
    super(message);
    this.key = key;
  }
}

/** Parses a key's value, and attributes any failure to that key. */
export function parseKey<T>(config: Properties, key: string, parse: (value: string) => T): T {
  try {
    return parse(getString(config, key));
  } catch (error) {
    throw new KeyError(key, causeText(error));
  }
}
