/** English plurals for messages. */

/** The ending of a regular noun: `1 partition`, `2 partitions`. */
export function plural(count: number | null): string {
  return count === 1 ? '' : 's';
}

/** Formats a count with a regular noun, such as `1 record` or `1,234,567 records`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${plural(count)}`;
}
