/**
 * The keys of an agent file below one prefix, such as `a1.sources.r1`. A section records which keys were read, so that
 * the rest can be reported. Errors name the full key.
 */
import { javaRegex, wholeNameRegex } from '../../../base/java/pattern.ts';
import { causeText } from '../../../base/logger.ts';
import { printable } from '../../../base/printable.ts';
import { ConfigError } from '../../../config/config-error.ts';

const MAX_INT = 0x7fff_ffff;

export class Section {
  readonly path: string;
  readonly #properties: ReadonlyMap<string, string>;
  readonly #read: Set<string>;
  readonly warn: (message: string) => void;

  constructor(
    path: string,
    properties: ReadonlyMap<string, string>,
    warn: (message: string) => void,
    read = new Set<string>(),
  ) {
    this.path = path;
    this.#properties = properties;
    this.warn = warn;
    this.#read = read;
  }

  /** The last part of the path, such as `r1`. */
  get name(): string {
    return this.path.slice(this.path.lastIndexOf('.') + 1);
  }

  child(name: string): Section {
    return new Section(`${this.path}.${name}`, this.#properties, this.warn, this.#read);
  }

  /** Returns the value of the first of the keys that is set. As in Flume, an empty value counts as not set. */
  text(...keys: string[]): string | undefined {
    this.accept(...keys);
    return keys.map((key) => this.#properties.get(`${this.path}.${key}`)).find((value) => value);
  }

  required(key: string, ...olderKeys: string[]): string {
    const value = this.text(key, ...olderKeys);
    if (value === undefined) throw new ConfigError(`${this.path}.${key} is not set`);
    return value;
  }

  /** Returns a list that is separated by whitespace. */
  list(key: string): string[] {
    return [...new Set(this.text(key)?.split(/\s+/))];
  }

  /** As in Flume, every value other than `true` is false. */
  boolean(key: string, otherwise: boolean): boolean {
    const value = this.text(key)?.toLowerCase();
    if (value === undefined) return otherwise;
    if (value !== 'true' && value !== 'false') this.warn(`${this.path}.${key} is '${value}', which counts as false`);
    return value === 'true';
  }

  integer(key: string, min = 0, max = MAX_INT): number | undefined {
    const value = this.text(key);
    if (value === undefined) return undefined;
    const number = /^[+-]?\d+$/.test(value) ? Number(value) : Number.NaN;
    if (number >= min && number <= max) return number;
    throw this.invalid(key, max === MAX_INT ? `use a number of at least ${min}` : `use a number from ${min} to ${max}`);
  }

  /** Returns one of the lower-case `choices`; the first is the default. */
  choice<const T extends string>(key: string, choices: readonly [T, ...T[]]): T {
    const value = this.text(key)?.toLowerCase() ?? choices[0];
    const chosen = choices.find((choice) => choice === value);
    if (chosen === undefined) throw this.invalid(key, `use ${choices.join(' or ')}`);
    return chosen;
  }

  /** Compiles a Java regex. With `whole`, it must match the entire text. */
  regex(key: string, use: 'search' | 'whole' | 'global', pattern = this.required(key)): RegExp {
    try {
      return use === 'whole' ? wholeNameRegex(pattern) : javaRegex(pattern, use === 'global' ? 'g' : '');
    } catch (error) {
      throw this.invalid(key, causeText(error).replace(/^.*: /, ''));
    }
  }

  /** Returns all keys below this section with their values, without the prefix. */
  entries(): Map<string, string> {
    const prefix = `${this.path}.`;
    const found = [...this.#properties].filter(([key]) => key.startsWith(prefix));
    for (const [key] of found) this.#read.add(key);
    return new Map(found.filter(([, value]) => value !== '').map(([key, value]) => [key.slice(prefix.length), value]));
  }

  /** Marks keys as known. Used for Flume's tuning keys, which kts does not need. */
  accept(...keys: string[]): void {
    for (const key of keys) this.#read.add(`${this.path}.${key}`);
  }

  /** The full names of the keys below this section that nothing has read. */
  unread(): string[] {
    return [...this.#properties.keys()].filter((key) => key.startsWith(`${this.path}.`) && !this.#read.has(key));
  }

  /** Creates the error for an invalid value. Must not be used for a key that may hold a secret. */
  invalid(key: string, hint: string): ConfigError {
    const value = this.text(key) ?? '';
    return new ConfigError(`invalid value '${printable(value)}' for ${this.path}.${key}`, {
      hint: commentHint(value) ?? hint,
    });
  }
}

/** Explains a value that includes what its author meant as a comment. */
export function commentHint(value: string): string | undefined {
  return /\s(?:#|＃|\/\/)/.test(value)
    ? 'a comment after a value is part of the value; move it to its own line'
    : undefined;
}
