/**
 * Decodes a record with the fastest parser that is exact for it: the compiled parser, `JSON.parse`, or that of json.ts,
 * which also reports every error.
 */
import { isUtf8 } from 'node:buffer';
import { tryJson } from '../../base/try-json.ts';
import { SchemaDataError } from '../errors.ts';
import { MAX_NUMBER_LENGTH, parseRecordJson } from '../json.ts';
import { MAX_NESTING } from '../limits.ts';
import { compiledWhenHot } from '../program.ts';
import { compileParser } from './compiled-parser.ts';
import { toValue } from './conversion.ts';
import type { SchemaNode } from './loader.ts';
import { isDigit, isUnrounded, MAX_SCANNED_BYTES, Scanner } from './scanner.ts';

/** A number has at most three runs of digits, so a number beyond the limit has a run of twice this length. */
const LONG_RUN = MAX_NUMBER_LENGTH / 8;
/** After compiled code declines a record, it skips this many, because they probably have the same writer. */
export const SKIPPED_RECORDS: number = 16;

export function payloadText(bytes: Buffer, start: number): string {
  const text = bytes.toString(undefined, start);
  if (!text.includes('\ufffd') || isUtf8(bytes.subarray(start))) return text;
  throw new SchemaDataError('the payload is not UTF-8 text; it may have another schema');
}

export function jsonDecoder(root: SchemaNode): (bytes: Buffer, start: number) => unknown {
  const parser = compiledWhenHot(() => compileParser(root));
  let skipsLeft = 0;
  return (bytes, start) => {
    const text = payloadText(bytes, start);
    if (hasLongRun(bytes)) return toValue(parseRecordJson(text));
    const parse = parser();
    if (skipsLeft > 0) skipsLeft--;
    else if (parse !== undefined && bytes.length <= MAX_SCANNED_BYTES) {
      const scanner = new Scanner(bytes, start, text);
      const value = parse(scanner, 0);
      if (value !== undefined && scanner.at === bytes.length) return value;
      skipsLeft = SKIPPED_RECORDS;
    }
    const value = tryJson(text);
    return value !== undefined && isExact(value, 0) ? value : toValue(parseRecordJson(text));
  };
}

function hasLongRun(bytes: Buffer): boolean {
  for (let end = LONG_RUN; end <= bytes.length; end += LONG_RUN) {
    let at = end - LONG_RUN;
    while (at < end && isDigit(bytes[at])) at++;
    if (at === end) return true;
  }
  return false;
}

/** Whether a result of `JSON.parse` is within the nesting limit and has no integer that may have been rounded. */
function isExact(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return isUnrounded(value);
  return typeof value !== 'object' || value === null || (depth < MAX_NESTING && hasExactMembers(value, depth + 1));
}

function hasExactMembers(value: object, depth: number): boolean {
  if (Array.isArray(value)) return value.every((item) => isExact(item, depth));
  for (const key in value) if (!isExact(value[key as keyof object], depth)) return false;
  return true;
}
