/** Shows a suspicious timestamp: its digits reveal a wrong unit, and its date a wrong clock. */

export function timestampText(timestamp: number): string {
  const date = new Date(timestamp);
  return date.getUTCFullYear() <= 9999
    ? `${timestamp} (${date.toISOString().slice(0, 16).replace('T', ' ')} UTC)`
    : String(timestamp);
}
