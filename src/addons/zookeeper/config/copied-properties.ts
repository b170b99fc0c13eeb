/**
 * Cleans up files that were pasted from tutorials. Full-width digits and punctuation become ASCII, and surrounding
 * whitespace, quotes and trailing comments are removed. A value that is still invalid is rejected later.
 */

import { nearestWord } from '../../../base/nearest.ts';
import type { Properties } from '../../../config/config-values.ts';
import { isSecretKey } from '../../../config/keys/secret-keys.ts';

export const CONNECT = 'zookeeper.connect';

export interface Tidied {
  readonly properties: Map<string, string>;
  /** One line for each value that was changed. */
  readonly warnings: readonly string[];
}

/** Punctuation that follows a value in a sentence or list. After a number or boolean, `:` and `.` are removed too. */
const TRAILING_PUNCTUATION = /[\s,;\u3001\u3002]+$/;
const TRAILING_SENTENCE_PUNCTUATION = /[\s,;:.\u3001\u3002]+$/;
const COMMENT = /\s+[#\uff03].*$/s;
const QUOTED = /^(["'\u201c\u201d\u2018\u2019])(.*)["'\u201c\u201d\u2018\u2019]$/s;

export function tidyOldProperties(properties: Properties): Tidied {
  const tidied = new Map<string, string>();
  const warnings: string[] = [];
  for (const [rawKey, raw] of properties) {
    const { key, text } = entryOf(rawKey, raw);
    if (key.startsWith('#')) continue;
    const value = isSecretKey(key) ? text : plainValue(text);
    if (value !== text) warnings.push(`${key}=${text} is read as ${key}=${value}`);
    tidied.set(key, value);
  }
  if (!tidied.has(CONNECT)) renameNear(tidied, warnings);
  return { properties: tidied, warnings };
}

/** The parser does not recognize a full-width equals sign or colon, and leaves the whole line in the key. */
function entryOf(rawKey: string, raw: string): { readonly key: string; readonly text: string } {
  const key = plainKey(rawKey);
  const text = asUtf8(raw).trim();
  const equals = text === '' && !rawKey.includes('=') ? key.search(/[=:]/) : -1;
  return equals < 0 ? { key, text } : { key: key.slice(0, equals).trim(), text: key.slice(equals + 1).trim() };
}

/** Returns the key without a byte order mark and full-width letters. */
export function plainKey(key: string): string {
  return asUtf8(key).normalize('NFKC').trim();
}

function plainValue(text: string): string {
  const bare = text.replace(COMMENT, '').replace(QUOTED, '$2').replace(TRAILING_PUNCTUATION, '');
  const plain = bare.normalize('NFKC').trim();
  const word = plain.replace(TRAILING_SENTENCE_PUNCTUATION, '');
  if (/^(?:-?\d+|true|false)$/i.test(word)) return word;
  return isWide(bare) ? plain.replace(TRAILING_PUNCTUATION, '') : bare.trim();
}

function renameNear(properties: Map<string, string>, warnings: string[]): void {
  const near = [...properties.keys()].find((key) => nearestWord(key, [CONNECT]) !== undefined);
  if (near === undefined) return;
  warnings.push(`unknown configuration ${near} is read as ${CONNECT}`);
  properties.set(CONNECT, properties.get(near) as string);
  properties.delete(near);
}

/** Properties files are read as Latin-1, as in Java, but editors write UTF-8. */
function asUtf8(text: string): string {
  if (!/[\u0080-\u00ff]/.test(text) || /[^\u0000-\u00ff]/.test(text)) return text;
  const decoded = Buffer.from(text, 'latin1').toString('utf8');
  return decoded.includes('\ufffd') ? text : decoded;
}

/** Matches the full-width forms of ASCII and the ideographic space. */
function isWide(text: string): boolean {
  return /[\uff01-\uff5e\u3000]/.test(text);
}
