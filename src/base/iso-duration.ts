/** Parses ISO 8601 durations in days or smaller units, as used by the `by_duration:` offset reset strategy. */
const DURATION = /^([-+]?)P(?:([-+]?\d+)D)?(?:T(?:([-+]?\d+)H)?(?:([-+]?\d+)M)?(?:([-+]?\d+(?:\.\d*)?)S)?)?$/i;

/** The caller must have validated the format. */
export function isoDurationMs(text: string): number {
  const [, sign, days, hours, minutes, seconds] = DURATION.exec(text) ?? [];
  const inSeconds =
    ((Number(days ?? 0) * 24 + Number(hours ?? 0)) * 60 + Number(minutes ?? 0)) * 60 + Number(seconds ?? 0);
  return Math.floor(inSeconds * 1_000) * (sign === '-' ? -1 : 1);
}
