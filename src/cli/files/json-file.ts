/**
 * Parses and validates JSON input files. Strict mode reports errors with the messages of Jackson, the parser in Kafka's
 * tools. Default mode reports the file name, the position and a hint.
 */
import { excerpt } from '../../base/excerpt.ts';
import { isObject } from '../../base/is-object.ts';
import { EXIT } from '../../base/kts-error.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { MAX_JSON_DEPTH, positionOf, scanJson, TOO_DEEP } from './json-scanner.ts';

/**
 * Creates the error for invalid file content. Default mode exits with the usage code, whereas Kafka's tools report a
 * runtime exception.
 */
export function fileError(message: string, strictText = message, hint?: string): CommandError {
  return new CommandError(message, {
    stage: 'run',
    exitCode: EXIT.usage,
    strictText,
    ...(hint === undefined ? {} : { hint }),
  });
}

/** `strictText` is the tool's message for invalid JSON. If it is absent, Jackson's message is used. */
export function parseJson(context: CommandContext, text: string, path: string, strictText?: string): unknown {
  // Jackson stops after the first value, whatever follows it.
  const end = scanJson(text);
  const isEmpty = text.trim() === '';
  // Jackson accepts whitespace as a document without a value, but rejects empty input.
  if (isEmpty && text !== '' && context.mode === 'strict') return undefined;
  if (typeof end === 'number') {
    const isWhole = context.mode === 'strict' || text.slice(end).trim() === '';
    if (isWhole) return JSON.parse(text.slice(0, end));
  }
  const at = typeof end === 'number' ? end : end.at;
  const { line, column } = positionOf(text, at);
  const where = isEmpty ? 'it is empty' : `line ${line}, column ${column}`;
  const jackson = isEmpty || typeof end === 'number' ? "The input string shouldn't be empty" : end.jacksonText;
  if (jackson === TOO_DEEP) {
    const message = `${sourceName(path)} is nested deeper than the limit of ${MAX_JSON_DEPTH} levels: ${where}`;
    throw fileError(message, strictText ?? jackson, 'check that this is the right file');
  }
  throw fileError(`${sourceName(path)} is not JSON: ${where}`, strictText ?? jackson, jsonHint(text, at));
}

const BOTH_PLANS = 'Proposed partition reassignment configuration';

/**
 * Returns a hint for common mistakes at the error position `at`, or undefined if the position is explanation enough.
 */
export function jsonHint(text: string, at: number): string | undefined {
  if (text.includes(BOTH_PLANS)) return `keep only the JSON below the line '${BOTH_PLANS}'`;
  const found = text.charAt(at);
  if (/[“”„‟«»]/.test(found)) return `${found} is a typographic quote; JSON requires straight double quotes (")`;
  if (found === "'") return 'JSON requires double quotes (")';
  if (/[}\]]/.test(found) && text.slice(0, at).trimEnd().endsWith(','))
    return `remove the trailing comma before the ${found}`;
  if (/[/#]/.test(found)) return 'JSON does not allow comments';
  if (found === '`') return 'remove the Markdown code fences (```)';
  return text.trim() !== '' && text.slice(at).trim() === '' ? 'the file is truncated' : undefined;
}

const sourceName = (path: string) => (path === '-' ? 'standard input' : path);

/** Runs `read`, and prefixes its errors with the file name. */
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

// ---- type checks ----

const INT32_MAX = 2_147_483_647;

/** Kafka's tools print the whole value; default mode prints its beginning. */
function wrongType(value: unknown, expected: string, javaExpected: string, hint?: string): CommandError {
  const json = JSON.stringify(value) ?? '';
  return fileError(`expected ${expected}, found ${excerpt(json)}`, `Expected ${javaExpected}, received ${json}`, hint);
}

export function asObject(value: unknown): Readonly<Record<string, unknown>> {
  if (!isObject(value)) throw wrongType(value, 'an object', 'JSON object');
  return value;
}

export function asArray(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) {
    throw wrongType(value, 'an array', 'JSON array');
  }
  return value;
}

export function field<T>(object: Readonly<Record<string, unknown>>, name: string, as: (value: unknown) => T): T {
  if (!Object.hasOwn(object, name)) {
    throw fileError(`"${name}" is missing in ${excerpt(JSON.stringify(object))}`, `No such field exists: \`${name}\``);
  }
  return within(`"${name}"`, () => as(object[name]));
}

export function asInteger(value: unknown): number {
  if (typeof value !== 'number' || !Number.isInteger(value) || value > INT32_MAX || value < -INT32_MAX - 1) {
    throw wrongType(value, 'a 32-bit integer', '`Integer` value', unquoted(value));
  }
  return value;
}

function unquoted(value: unknown): string | undefined {
  return typeof value === 'string' && /^-?\d{1,20}$/.test(value) ? `remove the quotes: ${value}` : undefined;
}

/** Accepts a 64-bit integer, to the precision of a JavaScript number. */
export function asLong(value: unknown): number {
  if (typeof value !== 'number' || !Number.isInteger(value)) {
    throw wrongType(value, 'an integer', '`Long` value', unquoted(value));
  }
  return value;
}

export function asString(value: unknown): string {
  if (typeof value !== 'string') {
    throw wrongType(value, 'a string', '`String` value');
  }
  return value;
}

export function asList<T>(value: unknown, each: (item: unknown) => T): T[] {
  if (!Array.isArray(value)) {
    throw wrongType(value, 'an array', '`JSON array` value');
  }
  return value.map(each);
}
