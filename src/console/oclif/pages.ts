/** Help pages rendered at build time. The table is empty when kts runs from source. */

/** The width of the widest page, which is also used for pipes. */
export const PAGE_COLUMNS = 100;

export const PAGES: Readonly<Record<string, string>> = {};

/** Returns the key of a page: the arguments after `kts`, followed by a star for the coloured version. */
export function pageName(words: readonly string[], colour: boolean): string {
  return [...words, ...(colour ? ['*'] : [])].join(' ');
}
