/** Explains the full-width digits and punctuation that East Asian input methods produce, which look like ASCII. */

/** The characters that occur in addresses, lists and numbers. */
const WIDE = /[\uff0c\uff0e-\uff1a\uff1d\uff20]/;

/** Returns a hint that names the first such character in the text, or undefined if there is none. */
export function wideCharacterHint(text: string): string | undefined {
  // Properties files are read as ISO-8859-1, although editors write UTF-8.
  const [wide] = WIDE.exec(text) ?? WIDE.exec(Buffer.from(text, 'latin1').toString('utf8')) ?? [];
  if (wide === undefined) return undefined;
  return `'${wide}' is a full-width character; type '${wide.normalize('NFKC')}' instead`;
}
