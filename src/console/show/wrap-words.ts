/** Wraps text between words. A word that is longer than a line is not broken. */
import { displayWidth } from './width.ts';

export function wrapWords(text: string, columns: number): string[] {
  const lines: string[] = [];
  for (const paragraph of text.split('\n')) {
    let line = '';
    for (const word of paragraph.split(' ')) {
      const longer = line === '' ? word : `${line} ${word}`;
      if (line !== '' && displayWidth(longer) > columns) {
        lines.push(line);
        line = word;
      } else line = longer;
    }
    lines.push(line);
  }
  return lines;
}

/** Avoids spreading into Math.max, because a record may have more words than a call can take arguments. */
export function longestWord(text: string): number {
  return text.split(/\s/).reduce((width, word) => Math.max(width, displayWidth(word)), 0);
}
