/** Reads fields of JSON documents for filters and SQL. Integers beyond 2^53 keep all their digits. */

/** A field name, an array index, or null for every element of an array. */
export type PathStep = string | number | null;

const STEP = /\.([\p{L}\p{N}_$@-]+)|\[(\d+)\]|\[\*\]|\["([^"]*)"\]|\['([^']*)'\]/uy;

/** Parses steps such as `.items[0]["unit price"]` from position `at` on, and returns the position after them. */
export function parsePath(text: string, at: number): { readonly steps: PathStep[]; readonly end: number } {
  const steps: PathStep[] = [];
  for (let end = at; ; end = STEP.lastIndex) {
    STEP.lastIndex = end;
    const match = STEP.exec(text);
    if (match === null) return { steps, end };
    steps.push(match[2] === undefined ? (match[1] ?? match[3] ?? match[4] ?? null) : Number(match[2]));
  }
}

function exactIntegers(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  const source = context?.source ?? '';
  return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? BigInt(source) : value;
}

/** Returns undefined unless the text is a JSON object or array. */
export function parseJson(text: string): unknown {
  // The check avoids the cost of an exception for most other text.
  if (!/^\s*(?:\{\s*["}]|\[)/.test(text) || !/[}\]]/.test(text.trimEnd().slice(-1))) return undefined;
  try {
    return /\d{16}/.test(text) ? JSON.parse(text, exactIntegers) : JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Marks text that `JSON.stringify` writes unchanged. */
export const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };

/** Like `JSON.stringify`, but also writes bigints. */
export function jsonText(value: unknown): string {
  return JSON.stringify(value, (_, item: unknown) => (typeof item === 'bigint' ? rawJSON(String(item)) : item));
}

/** Returns the values at a path: none if it does not exist, and possibly several if it contains `[*]`. */
export function valuesAt(document: unknown, steps: readonly PathStep[]): unknown[] {
  let values: unknown[] = document === undefined ? [] : [document];
  for (const step of steps) {
    const next: unknown[] = [];
    for (const value of values) {
      if (typeof value !== 'object' || value === null) continue;
      if (step === null) for (const item of Array.isArray(value) ? value : []) next.push(item);
      else if (Object.hasOwn(value, step)) next.push((value as Record<string, unknown>)[step]);
    }
    values = next;
  }
  return values;
}
