/**
 * Non-negative quantities that may be unknown, such as lag, sizes and rates. Only an exact quantity has a `value`, so a
 * caller cannot use a lower bound by accident, and sums keep the reasons of their unknown terms.
 */
import type { Gap } from './gap.ts';

/**
 * A quantity that is `exact`, known in part, or `unknown`. `gaps` says what is missing; it is empty if nothing is amiss,
 * as for a rate that needs another sample. `atLeast` is greater than 0, and `atMost` is set if an upper bound is known.
 */
export type Measured =
  | { readonly state: 'exact'; readonly value: number }
  | { readonly state: 'partial'; readonly atLeast: number; readonly atMost?: number; readonly gaps: readonly Gap[] }
  | { readonly state: 'unknown'; readonly atMost?: number; readonly gaps: readonly Gap[] };

/** Most rates and lags of a large cluster are zero, so they share one object. */
const ZERO: Measured = { state: 'exact', value: 0 };

export function exact(value: number): Measured {
  return value === 0 ? ZERO : { state: 'exact', value };
}

export function unknown(gaps: readonly Gap[]): Measured {
  return { state: 'unknown', gaps };
}

export function measured(figure: number | Gap): Measured {
  return typeof figure === 'number' ? exact(figure) : unknown([figure]);
}

export function exactValue(quantity: Measured): number | null {
  return quantity.state === 'exact' ? quantity.value : null;
}

/** Returns the exact value or the lower bound. It can show that a limit is exceeded, but never that it is kept. */
export function lowerBound(quantity: Measured): number | null {
  return quantity.state === 'partial' ? quantity.atLeast : exactValue(quantity);
}

export function upperBound(quantity: Measured): number | null {
  return quantity.state === 'exact' ? quantity.value : (quantity.atMost ?? null);
}

export function gapsOf(...quantities: readonly Measured[]): Gap[] {
  if (quantities.every(({ state }) => state === 'exact')) return [];
  return [...new Set(quantities.flatMap((quantity) => (quantity.state === 'exact' ? [] : quantity.gaps)))];
}

/** A key for sorting, in which an unknown quantity ranks just above 0. */
export function rankOf(quantity: Measured): number {
  return lowerBound(quantity) ?? Number.MIN_VALUE;
}

function combine(terms: readonly Measured[], operator: (a: number, b: number) => number): Measured {
  let atLeast = 0;
  for (const term of terms) atLeast = operator(atLeast, lowerBound(term) ?? 0);
  if (terms.every(({ state }) => state === 'exact')) return exact(atLeast);
  const inexact = terms.filter((term) => term.state !== 'exact');
  const gaps = inexact.flatMap((term) => term.gaps);
  const isBounded = inexact.every(({ atMost }) => atMost !== undefined);
  const bound = isBounded ? { atMost: terms.reduce((all, term) => operator(all, upperBound(term) ?? 0), 0) } : {};
  return atLeast > 0 ? { state: 'partial', atLeast, ...bound, gaps } : { state: 'unknown', ...bound, gaps };
}

export function sumOf(terms: readonly Measured[]): Measured {
  return combine(terms, (a, b) => a + b);
}

export function maxOf(terms: readonly Measured[]): Measured {
  return combine(terms, Math.max);
}
