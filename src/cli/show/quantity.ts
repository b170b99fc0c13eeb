/** Formats numbers for display, such as `12,345` and `+120/s`. */
import { countText } from '../../base/plural.ts';

/** Formats a rate of change. Less than one per ten seconds counts as steady. */
export function growthText(perSecond: number): string {
  if (Math.abs(perSecond) < 0.1) return 'steady';
  const amount = Math.abs(perSecond) < 10 ? Math.abs(perSecond).toFixed(1) : countText(Math.abs(perSecond));
  return `${perSecond > 0 ? '+' : '-'}${amount}/s`;
}
