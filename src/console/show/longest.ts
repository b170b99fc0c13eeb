/** The length of the longest text. Math.max itself fails with more than some 100,000 arguments. */
export function longest(texts: readonly string[]): number {
  return texts.reduce((width, text) => Math.max(width, text.length), 0);
}
