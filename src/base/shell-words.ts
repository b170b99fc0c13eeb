/** Splits command lines into shell words, and quotes words for a shell. */

/** Splits a line at whitespace outside quotes. Nothing is expanded. */
export function shellWords(line: string): string[] {
  const pieces = line.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? [];
  return pieces.map((piece) => piece.replace(/"([^"]*)"|'([^']*)'/g, (_, double, single) => double ?? single));
}

export function singleQuoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Quotes a word, if necessary, so that any POSIX shell reads it literally. zsh expands a leading `=`. */
export function shellQuoted(word: string): string {
  return /^(?!=)[\w@%+=:,./-]+$/.test(word) ? word : singleQuoted(word);
}
