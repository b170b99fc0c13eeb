/**
 * Finds secrets in a program's output or files, including encoded forms: base64 at each of its three alignments,
 * hexadecimal, URL encoding, JSON and properties escapes.
 */
import { inspect } from 'node:util';

export interface Secret {
  /** A label for reports, which must not repeat the secret. */
  readonly name: string;
  readonly value: string;
}

/** Returns the base64 characters of the bytes that do not depend on the surrounding data. */
function base64Forms(bytes: Buffer): string[] {
  return [0, 1, 2].map((before) => {
    const text = Buffer.concat([Buffer.alloc(before), bytes])
      .toString('base64')
      .replace(/=+$/, '');
    const isWhole = (before + bytes.length) % 3 === 0;
    return text.slice(Math.ceil((before * 8) / 6), isWhole ? undefined : -1);
  });
}

function formsOf(value: string): Set<string> {
  const bytes = Buffer.from(value, 'utf8');
  const inBase64 = base64Forms(bytes);
  return new Set([
    value,
    ...inBase64,
    ...inBase64.map((text) => text.replaceAll('+', '-').replaceAll('/', '_')),
    bytes.toString('hex'),
    encodeURIComponent(value),
    String(new URLSearchParams({ '': value })).slice(1),
    JSON.stringify(value).slice(1, -1),
    inspect(value).slice(1, -1),
  ]);
}

/** Returns a function that lists the names of the secrets in a text. */
export function leakFinder(secrets: readonly Secret[]): (text: string) => string[] {
  const all = secrets.map(({ name, value }) => {
    if (value.length < 12) throw new Error(`${name} is so short that it could be found by chance`);
    return { name, forms: [...formsOf(value)] };
  });
  return (text) => all.filter(({ forms }) => forms.some((form) => text.includes(form))).map(({ name }) => name);
}
