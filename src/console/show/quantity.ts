/** Formats numbers for display, such as `12,345`, `3.5 min` and `+120/s`. */

const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1_000],
] as const;

export function countText(count: number): string {
  return Math.round(count).toLocaleString('en-US');
}

/** Formats a duration with at least two significant digits: `850 ms`, `4.2 s`, `12 min`. */
export function spanText(ms: number): string {
  const [unit, size] = UNITS.find(([, minimum]) => ms >= minimum) ?? (['ms', 1] as const);
  const amount = ms / size;
  return `${amount < 10 && unit !== 'ms' ? amount.toFixed(1).replace(/\.0$/, '') : Math.round(amount)} ${unit}`;
}

/** Formats a rate of change. Less than one per ten seconds counts as steady. */
export function growthText(perSecond: number): string {
  if (Math.abs(perSecond) < 0.1) return 'steady';
  const amount = Math.abs(perSecond) < 10 ? Math.abs(perSecond).toFixed(1) : countText(Math.abs(perSecond));
  return `${perSecond > 0 ? '+' : '-'}${amount}/s`;
}
