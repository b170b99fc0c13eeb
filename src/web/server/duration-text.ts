/** Writes and reads durations in English and Chinese. Notifications and the browser code share this file. */
import { parseSpan } from '../../admin/records/time.ts';

const UNIT_SECONDS = [86_400, 3_600, 60, 1];
const UNITS = { en: ['d', 'h', 'min', 's'], zh: ['天', '小时', '分', '秒'] };

const SPELLINGS: readonly [RegExp, string][] = [
  [/days?|天/g, 'd'],
  [/hours?|小时/g, 'h'],
  [/minutes?|mins?|分钟?/g, 'm'],
  [/seconds?|secs?|秒/g, 's'],
  [/weeks?|周/g, 'w'],
  [/\s+(?=[a-z])|(?<=[a-z])\s+/g, ''],
];

/** The two largest units, such as `4 min 12 s`, or all units if the text must be exact. */
export function durationText(ms: number, language: keyof typeof UNITS, { isExact = false } = {}): string {
  const units = UNITS[language];
  if (ms < 10_000) return `${Number((ms / 1000).toFixed(isExact ? 3 : 1))} ${units[3]}`;
  let rest = isExact ? ms / 1000 : Math.round(ms / 1000);
  const first = UNIT_SECONDS.findIndex((size) => rest >= size);
  return UNIT_SECONDS.flatMap((size, index) => {
    const count = size === 1 ? Number(rest.toFixed(3)) : Math.floor(rest / size);
    rest %= size;
    return count > 0 && (isExact || index <= first + 1) ? [`${count} ${units[index]}`] : [];
  }).join(' ');
}

/** Parses `90 min`, `2d 12h` or `3 天` to milliseconds. A number without a unit counts in `unitMs`. */
export function parseDurationText(text: string, unitMs: number): number | undefined {
  const typed = text.trim().toLowerCase();
  if (/^\d+(?:\.\d+)?$/.test(typed)) return Math.round(Number(typed) * unitMs);
  const ms = parseSpan(SPELLINGS.reduce((short, [pattern, unit]) => short.replace(pattern, unit), typed));
  return ms !== undefined && ms >= 0 ? ms : undefined;
}
