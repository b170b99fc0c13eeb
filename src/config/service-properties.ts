/** Reads the properties of a service with an HTTP API, such as the schema registry or a Connect worker. */

import { withoutBrackets } from '../base/address-text.ts';
import { decodeText } from '../base/text-encoding.ts';
import type { Files } from '../runtime/runtime.ts';
import { ConfigError } from './config-error.ts';
import { splitList } from './listeners.ts';

type Properties = ReadonlyMap<string, string>;

/** Records which keys have been read, so that the others can be reported. */
export class PropertyReader {
  readonly properties: Properties;
  readonly #read = new Set<string>();

  constructor(properties: Properties) {
    this.properties = properties;
  }

  get unread(): string[] {
    return [...this.properties].flatMap(([key, value]) => (this.#read.has(key) || value.trim() === '' ? [] : [key]));
  }

  text(key: string): string | undefined {
    this.#read.add(key);
    return this.properties.get(key)?.trim() || undefined;
  }

  list(key: string, fallback = ''): readonly string[] {
    return splitList(this.text(key) ?? fallback);
  }

  integer(key: string, fallback: number, min: number, max: number): number {
    const text = this.text(key) ?? String(fallback);
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new ConfigError(`invalid ${key} '${text}'`, { hint: `use a number from ${min} to ${max}` });
  }

  choice(key: string, allowed: readonly string[]): string | undefined {
    const text = this.text(key);
    if (text === undefined || allowed.includes(text.toUpperCase())) return text?.toUpperCase();
    throw new ConfigError(`${key}=${text} is not supported`, { hint: `use one of ${allowed.join(', ')}` });
  }
}

export function parseHttpListener(text: string): { host: string; port: number; isSecure: boolean } {
  const [, scheme, host = '', port] = /^(https?):\/\/(\[[^\]]+\]|[^:/]*):(\d+)\/?$/i.exec(text) ?? [];
  if (scheme === undefined || Number(port) > 65_535) {
    throw new ConfigError(`invalid listener '${text}'`, { hint: 'write http://HOST:PORT or https://HOST:PORT' });
  }
  return { host: withoutBrackets(host) || '0.0.0.0', port: Number(port), isSecure: scheme.length === 5 };
}

/** `source` is the setting that names the file. */
export function readNamedFile(files: Files, path: string, source: string): string {
  try {
    return decodeText(files.readFileSync(path), 'utf8');
  } catch (error) {
    throw new ConfigError(`cannot read ${path}, which ${source} names: ${(error as Error).message}`);
  }
}
