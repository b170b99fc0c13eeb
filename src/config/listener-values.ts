/**
 * The keys of a node as one of its listeners sees them: `listener.name.NAME.KEY` counts before `KEY`, and for a SASL mechanism
 * `listener.name.NAME.MECHANISM.KEY` before both.
 */

import { type ConfigValue, canonicalText, parseValue, REQUIRED } from './config-key.ts';
import type { Properties } from './config-values.ts';
import { BROKER_KEYS } from './keys/broker-keys.ts';

export class ListenerValues {
  readonly listener: string;
  readonly #given: Properties;
  readonly #prefix: string;

  constructor(given: Properties, listener: string) {
    this.#given = given;
    this.listener = listener;
    this.#prefix = `listener.name.${listener.toLowerCase()}.`;
  }

  /** What is given for exactly this mechanism of this listener. */
  ofMechanism(mechanism: string, name: string): string | undefined {
    return canonical(name, this.#given.get(`${this.#prefix}${mechanism.toLowerCase()}.${name}`));
  }

  /** What is given with the prefix of this listener, as it was written. */
  ofListener(name: string): string | undefined {
    return this.#given.get(`${this.#prefix}${name}`);
  }

  /** The text of a key as Kafka prints it, with its default; null when it has none. */
  text(name: string, mechanism?: string): string | null {
    const own = mechanism === undefined ? undefined : this.ofMechanism(mechanism, name);
    const given = own ?? canonical(name, this.ofListener(name) ?? this.#given.get(name));
    if (given !== undefined) return given;
    const byDefault = BROKER_KEYS.get(name)?.default ?? null;
    return byDefault === REQUIRED ? null : byDefault;
  }

  /** The value of a key that exists, in the type of its row. Throws a ConfigError for a text that is no such value. */
  value(name: string, mechanism?: string): ConfigValue {
    const row = BROKER_KEYS.get(name);
    return row === undefined ? null : parseValue(row, this.text(name, mechanism));
  }
}

/** Java's properties files keep blanks behind a value, and Kafka takes them away with the type of the key. */
function canonical(name: string, text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  return canonicalText(BROKER_KEYS.get(name) ?? { name, type: 'STRING' }, text);
}
