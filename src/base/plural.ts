/** English plurals and counts for messages. */

/** The ending of a regular noun: `1 partition`, `2 partitions`. */
export function plural(count: number | null): string {
  return count === 1 ? '' : 's';
}

/** Formats a count with a regular noun, such as `1 record` or `1,234,567 records`. */
export function counted(count: number, noun: string): string {
  return `${withSeparators(count)} ${noun}${plural(count)}`;
}

export function countText(count: number): string {
  return withSeparators(Math.round(count));
}

/** Avoids toLocaleString for integers, because its first call takes about 15 ms and loads several megabytes. */
function withSeparators(count: number): string {
  return Number.isSafeInteger(count) ? String(count).replace(/\B(?=(?:\d{3})+$)/g, ',') : count.toLocaleString('en-US');
}
