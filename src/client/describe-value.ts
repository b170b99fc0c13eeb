/** Formats a caller's values for error messages. */
const LONGEST = 40;

/** Describes a value for a message: `1 (a number)`, `an object`. */
export function describeValue(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (Array.isArray(value)) return value.every(isPlain) ? clipped(JSON.stringify(value)) : 'an array';
  if (value instanceof Promise) return 'a promise';
  if (typeof value === 'object') return 'an object';
  if (typeof value === 'function') return 'a function';
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return `${clipped(text)} (a ${typeof value})`;
}

const isPlain = (value: unknown): boolean => typeof value === 'string' || typeof value === 'number';

function clipped(text: string): string {
  return text.length > LONGEST ? `${text.slice(0, LONGEST)}…` : text;
}
