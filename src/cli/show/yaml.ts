/**
 * Formats plain data as YAML: lists, maps, strings, numbers, booleans and null. Strings that could be read as another
 * type are quoted.
 *
 * js-yaml, which writes cluster files, cannot replace this. Scripts read this output, and js-yaml quotes other strings
 * (`localhost:9092`), writes multi-line strings as blocks and cannot keep only lists of numbers on one line. It also
 * takes three times as long per record, and about 12 ms to load.
 */
import { unicodeEscape } from '../../base/printable.ts';

const PLAIN = /^[A-Za-z_/][\w ./@+-]*$/;
const WORDS = /^(?:true|false|null|yes|no|on|off|y|n)$/i;
/** Characters that JSON leaves unescaped, but that YAML forbids or reads as line breaks. */
const UNPRINTABLE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

function scalar(value: unknown): string {
  if (typeof value !== 'string') return JSON.stringify(value ?? null);
  const plain = PLAIN.test(value) && !WORDS.test(value) && !value.endsWith(' ');
  return plain ? value : JSON.stringify(value).replace(UNPRINTABLE, unicodeEscape);
}

/** True for a number with more digits than a double has. */
function hasOwnJson(value: object): boolean {
  return 'toJSON' in value && typeof value.toJSON === 'function';
}

function isLeaf(value: unknown): boolean {
  return typeof value !== 'object' || value === null || hasOwnJson(value) || Object.keys(value).length === 0;
}

function leaf(value: unknown): string {
  if (Array.isArray(value)) return '[]';
  return typeof value === 'object' && value !== null && !hasOwnJson(value) ? '{}' : scalar(value);
}

/** Lists of numbers are printed on one line. */
function isShortList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.every((entry) => typeof entry === 'number');
}

function lines(value: unknown): string[] {
  if (isLeaf(value)) return [leaf(value)];
  if (isShortList(value)) return [`[${value.map(scalar).join(', ')}]`];
  if (Array.isArray(value)) {
    return value.flatMap((entry) => lines(entry).map((line, i) => `${i === 0 ? '- ' : '  '}${line}`));
  }
  return Object.entries(value as Record<string, unknown>).flatMap(([key, entry]) => {
    const below = lines(entry);
    if (isLeaf(entry) || isShortList(entry)) return [`${scalar(key)}: ${below[0]}`];
    return [`${scalar(key)}:`, ...below.map((line) => `  ${line}`)];
  });
}

export function yamlText(value: unknown): string {
  return `${lines(value).join('\n')}\n`;
}
