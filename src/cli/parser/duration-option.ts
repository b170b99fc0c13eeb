/** Reads an option whose value is a duration. */
import { parsePeriod, parseSpan } from '../../base/duration.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from './parsed-options.ts';

/** A plain number other than 0 could mean seconds as well as milliseconds, so by default it needs a unit. */
export function durationOption(options: ParsedOptions, name: string, { minMs = 0, needsUnit = true } = {}): number {
  const text = options.valueOrDefault(name) ?? '';
  const ms = needsUnit && Number(text) !== 0 ? parseSpan(text) : parsePeriod(text);
  if (ms !== undefined && ms >= minMs) return ms;
  throw usageError(`invalid --${name} '${text}'`, 'use a positive duration with a unit, such as 500ms, 30s or 12h');
}
