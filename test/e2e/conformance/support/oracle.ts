/** Passes generated cases to a reference implementation of a schema format, one line of JSON each. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';

/** Set by scripts/conformance-programs.ts if it could install them. */
export const AVRO_JARS = process.env['KTS_TEST_AVRO_JARS'];
export const SCHEMA_PYTHON = process.env['KTS_TEST_SCHEMA_PYTHON'];

export function oraclePath(name: string): string {
  return path.join(import.meta.dirname, '..', 'schemas', name);
}

/** `KTS_TEST_SEED` and `KTS_TEST_SCHEMAS` select other or more cases. */
export function seedsOf(defaultCount: number): number[] {
  const first = Number(process.env['KTS_TEST_SEED'] ?? 0);
  return Array.from({ length: Number(process.env['KTS_TEST_SCHEMAS'] ?? defaultCount) }, (_, at) => first + at);
}

/** Returns each case with its result. */
export function oracleResults<Result, Case>(
  [command = '', ...args]: readonly string[],
  cases: readonly Case[],
): (readonly [Case, Result])[] {
  const input = cases.map((each) => `${JSON.stringify(each)}\n`).join('');
  const output = execFileSync(command, args, { input, encoding: 'utf8', maxBuffer: 2 ** 30, stdio: 'pipe' });
  const lines = output.trim().split('\n');
  if (lines.length !== cases.length) throw new Error(`${cases.length} cases have ${lines.length} results`);
  return cases.map((each, at) => [each, JSON.parse(lines[at] as string)]);
}

/** Parses JSON so that it can be compared: the order of a map does not count, and long integers keep their digits. */
export function comparable(json: string): unknown {
  return JSON.parse(json, (_, value, context?: { source?: string }) =>
    typeof value === 'number' && /^-?\d{16,}$/.test(context?.source ?? '') ? context?.source : value,
  );
}
