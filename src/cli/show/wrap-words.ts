/** Wraps text for help pages and tables. */
import { displayWidth } from './width.ts';

/** Wraps between words. A word that is longer than a line is not broken. */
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

/** Returns where to end a full line: after a comma near its end, or else before the word that `next` continues. */
function breakPosition(line: string, next: string): number {
  const afterComma = line.lastIndexOf(',') + 1;
  if (afterComma > line.length / 2) return afterComma;
  const wordStart = /[a-zA-Z]/.test(next) ? line.search(/"?[a-zA-Z]{0,19}$/) : -1;
  return wordStart > 0 && !/[a-zA-Z]/.test(line[wordStart - 1] as string) ? wordStart : line.length;
}

/** Breaks text without spaces, such as JSON or a Chinese sentence. */
function breakWord(word: string, columns: number): string[] {
  const lines: string[] = [];
  let line = '';
  let used = 0;
  for (const character of word) {
    const width = displayWidth(character);
    if (used + width > columns) {
      const end = breakPosition(line, character);
      lines.push(line.slice(0, end));
      line = line.slice(end);
      used = displayWidth(line);
    }
    line += character;
    used += width;
  }
  lines.push(line);
  return lines;
}

/**
 * Wraps between words, and within words that are longer than a line. cli-table3 would truncate such words, which
 * include JSON and Chinese sentences.
 */
export function wrapCell(text: string, columns: number): string[] {
  if (displayWidth(text) <= columns) return [text];
  return wrapWords(text, columns).flatMap((line) => (displayWidth(line) > columns ? breakWord(line, columns) : line));
}

/** Avoids spreading into Math.max, because a record may have more words than a call can take arguments. */
export function longestWord(text: string): number {
  return text.split(/\s/).reduce((width, word) => Math.max(width, displayWidth(word)), 0);
}
