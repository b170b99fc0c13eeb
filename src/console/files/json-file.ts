/**
 * Reads JSON from a file, or in default mode from standard input (`-`). Errors have the message of Jackson, which
 * reads it in Kafka's tools, and in default mode ours, with the place.
 */
import { EXIT } from '../../base/kts-error.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { jsonHint } from './json-hint.ts';
import { scanJson } from './json-scanner.ts';

/**
 * The error for invalid content of a file. For people it is an error of usage, whereas Kafka's tools report it as an
 * exception of the work.
 */
export function fileError(message: string, strictText = message, hint?: string): CommandError {
  return new CommandError(message, {
    stage: 'run',
    exitCode: EXIT.usage,
    strictText,
    ...(hint === undefined ? {} : { hint }),
  });
}

/** `strictText` is the tool's message for any text that is not JSON. Without it Jackson's message is used. */
export function parseJson(context: CommandContext, text: string, path: string, strictText?: string): unknown {
  // Jackson stops after the first value, whatever follows it.
  const end = scanJson(text);
  const isEmpty = text.trim() === '';
  // Jackson accepts blanks as a document without a value, but not an empty text.
  if (isEmpty && text !== '' && context.mode === 'strict') return undefined;
  if (typeof end === 'number') {
    const isWhole = context.mode === 'strict' || text.slice(end).trim() === '';
    if (isWhole) return JSON.parse(text.slice(0, end));
  }
  const at = typeof end === 'number' ? end : end.at;
  const before = text.slice(0, at).split('\n');
  const where = isEmpty ? 'it is empty' : `line ${before.length}, column ${(before.at(-1) as string).length + 1}`;
  const jackson = isEmpty || typeof end === 'number' ? "The input string shouldn't be empty" : end.jacksonText;
  throw fileError(`${sourceName(path)} is not JSON: ${where}`, strictText ?? jackson, jsonHint(text, at));
}

const sourceName = (path: string) => (path === '-' ? 'standard input' : path);

/** Reads what a file says. Its errors begin with its name. */
export function inFile<T>(path: string, read: () => T): T {
  return within(sourceName(path), read);
}

function within<T>(place: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw fileError(`${place}: ${error.message}`, error.strictText, error.hint);
  }
}

// ---- what is expected of a value ----

const INT32_MAX = 2_147_483_647;

const shown = (value: unknown) => JSON.stringify(value) ?? '';

export function asObject(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw fileError(`{…} is expected, not ${shown(value)}`, `Expected JSON object, received ${shown(value)}`);
  }
  return value as Record<string, unknown>;
}

export function asArray(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) {
    throw fileError(`[…] is expected, not ${shown(value)}`, `Expected JSON array, received ${shown(value)}`);
  }
  return value;
}

export function field<T>(object: Readonly<Record<string, unknown>>, name: string, as: (value: unknown) => T): T {
  if (!Object.hasOwn(object, name)) {
    throw fileError(`"${name}" is missing in ${shown(object)}`, `No such field exists: \`${name}\``);
  }
  return within(`"${name}"`, () => as(object[name]));
}

export function asInteger(value: unknown): number {
  if (typeof value !== 'number' || !Number.isInteger(value) || value > INT32_MAX || value < -INT32_MAX - 1) {
    throw fileError(
      `a number of 32 bits is expected, not ${shown(value)}`,
      `Expected \`Integer\` value, received ${shown(value)}`,
      unquoted(value),
    );
  }
  return value;
}

function unquoted(value: unknown): string | undefined {
  return typeof value === 'string' && /^-?\d+$/.test(value) ? `write it without quotation marks: ${value}` : undefined;
}

/** Of 64 bits, as far as a number here is exact. */
export function asLong(value: unknown): number {
  if (typeof value !== 'number' || !Number.isInteger(value)) {
    const strict = `Expected \`Long\` value, received ${shown(value)}`;
    throw fileError(`a number is expected, not ${shown(value)}`, strict, unquoted(value));
  }
  return value;
}

export function asString(value: unknown): string {
  if (typeof value !== 'string') {
    throw fileError(`a string is expected, not ${shown(value)}`, `Expected \`String\` value, received ${shown(value)}`);
  }
  return value;
}

export function asList<T>(value: unknown, each: (item: unknown) => T): T[] {
  if (!Array.isArray(value)) {
    throw fileError(`[…] is expected, not ${shown(value)}`, `Expected \`JSON array\` value, received ${shown(value)}`);
  }
  return value.map(each);
}
