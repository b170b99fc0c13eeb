/**
 * Parses and writes the syntax of java.util.Properties: `=`, `:` or whitespace between key and value, `#` and `!`
 * comments, lines continued by an odd number of backslashes, and escapes such as `\uXXXX`. As in Kafka, bytes are read
 * as ISO-8859-1, unless they start with a UTF-8 or UTF-16 byte order mark. If a key is repeated, the last value wins.
 */
import { decodeText } from '../../base/text-encoding.ts';
import { ConfigError, ILLEGAL_ARGUMENT } from '../config-error.ts';

const BLANKS = ' \t\f';
const ESCAPES: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n', f: '\f' };

/** Parses a string or the bytes of a file, and stops after the first key beyond `maxKeys`. Throws a ConfigError. */
export function parseProperties(text: string | Uint8Array, maxKeys = Number.POSITIVE_INFINITY): Map<string, string> {
  const whole = typeof text === 'string' ? text.replace(/^\uFEFF/, '') : decodeText(text, 'latin1');
  const properties = new Map<string, string>();
  for (const line of logicalLines(whole)) {
    const [key, value] = splitLine(line);
    if (TRUNCATED_PEM.test(value)) throw truncatedPemError(unescaped(key));
    properties.set(unescaped(key), unescaped(value, key));
    if (properties.size > maxKeys) break;
  }
  return properties;
}

/** Returns the keys and values with their escapes unresolved. It accepts any text. */
export function rawProperties(text: string): [key: string, value: string][] {
  return [...logicalLines(text)].map(splitLine);
}

const TRUNCATED_PEM = /^-----BEGIN [A-Z0-9 ]+-----\s*$/;

/**
 * Without this error, each further line of the PEM would become a key, and the unknown-key warnings would print the
 * private key.
 */
function truncatedPemError(key: string): ConfigError {
  return new ConfigError(`${key} has only the first line of its PEM, because a value ends at the end of the line`, {
    hint: String.raw`end every line except the last with \n\, or give the path of the PEM file in ssl.keystore.location or ssl.truststore.location`,
  });
}

/** Joins continued lines, and removes leading whitespace, blank lines and comments. */
function* logicalLines(text: string): Generator<string> {
  let pending: string | null = null;
  for (const natural of text.split(/\r\n|\r|\n/)) {
    const line = withoutLeadingBlanks(natural);
    if (pending === null && (line === '' || line.startsWith('#') || line.startsWith('!'))) continue;
    const whole: string = (pending ?? '') + line;
    if (isContinued(line)) {
      pending = whole.slice(0, -1);
    } else {
      pending = null;
      yield whole;
    }
  }
  if (pending !== null) yield pending;
}

function withoutLeadingBlanks(line: string): string {
  let at = 0;
  while (at < line.length && BLANKS.includes(line[at] as string)) at++;
  return at === 0 ? line : line.slice(at);
}

function isContinued(line: string): boolean {
  let backslashes = 0;
  while (line[line.length - 1 - backslashes] === '\\') backslashes++;
  return backslashes % 2 === 1;
}

/** The key ends at the first unescaped separator. Whitespace around a single `=` or `:` is dropped. */
function splitLine(line: string): [string, string] {
  let end = 0;
  while (end < line.length) {
    const char = line[end] as string;
    if (char === '\\') end++;
    else if (char === '=' || char === ':' || BLANKS.includes(char)) break;
    end++;
  }
  let start = Math.min(end, line.length);
  let separated = false;
  while (start < line.length) {
    const char = line[start] as string;
    if (!BLANKS.includes(char)) {
      if (separated || (char !== '=' && char !== ':')) break;
      separated = true;
    }
    start++;
  }
  return [line.slice(0, end), line.slice(start)];
}

/** Resolves the line continuations and escapes in a value. Unlike in a file, a plain newline does not end the value. */
export function unescapeValue(key: string, text: string): string {
  const joined = text.replace(/\\(?:\\|\r?\n[ \t\f]*)/g, (escaped) => (escaped === '\\\\' ? escaped : ''));
  return unescaped(joined, key);
}

/** The error names `key` and never the text, which may be a password. */
function unescaped(text: string, key?: string): string {
  if (!text.includes('\\')) return text;
  let plain = '';
  for (let at = 0; at < text.length; at++) {
    const char = text[at] as string;
    if (char !== '\\') {
      plain += char;
      continue;
    }
    const escaped = text[++at] ?? '';
    if (escaped !== 'u') {
      plain += ESCAPES[escaped] ?? escaped;
      continue;
    }
    const digits = text.slice(at + 1, at + 5);
    if (!/^[0-9a-fA-F]{4}$/.test(digits)) {
      throw new ConfigError('Malformed \\uxxxx encoding.', {
        exception: ILLEGAL_ARGUMENT,
        hint: `${key === undefined ? 'a key' : `the value of ${key}`} has \\u without four hexadecimal digits; write \\\\ for a literal backslash`,
      });
    }
    plain += String.fromCharCode(Number.parseInt(digits, 16));
    at += 4;
  }
  return plain;
}

/** Formats `key=value` lines that parse back to the same entries, preceded by an optional comment. */
export function formatProperties(properties: Iterable<readonly [string, string]>, comment?: string): string {
  let text = '';
  if (comment !== undefined) for (const line of comment.split('\n')) text += `#${line}\n`;
  for (const [key, value] of properties) text += `${escaped(key, true)}=${escaped(value, false)}\n`;
  return text;
}

function escaped(text: string, isKey: boolean): string {
  let result = '';
  for (let at = 0; at < text.length; at++) {
    const char = text[at] as string;
    const code = text.charCodeAt(at);
    if (char === ' ') result += isKey || at === 0 ? '\\ ' : ' ';
    else if (char === '\t') result += '\\t';
    else if (char === '\n') result += '\\n';
    else if (char === '\r') result += '\\r';
    else if (char === '\f') result += '\\f';
    else if ('\\=:#!'.includes(char)) result += `\\${char}`;
    else if (code < 0x20 || code > 0x7e) result += `\\u${code.toString(16).toUpperCase().padStart(4, '0')}`;
    else result += char;
  }
  return result;
}
