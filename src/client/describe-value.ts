/** Formats a caller's values for error messages. */
import { excerpt } from '../base/excerpt.ts';

const LONGEST = 40;

/** Describes a value for a message: `1 (a number)`, `an object`. */
export function describeValue(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (Array.isArray(value)) return value.every(isPlain) ? excerpt(JSON.stringify(value), LONGEST) : 'an array';
  if (value instanceof Promise) return 'a promise';
  if (typeof value === 'object') return 'an object';
  if (typeof value === 'function') return 'a function';
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return `${excerpt(text, LONGEST)} (a ${typeof value})`;
}

const isPlain = (value: unknown): boolean => typeof value === 'string' || typeof value === 'number';
