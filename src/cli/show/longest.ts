/** Returns the length of the longest string. Spreading into Math.max would fail above roughly 100,000 strings. */
export function longest(texts: readonly string[]): number {
  return texts.reduce((width, text) => Math.max(width, text.length), 0);
}
