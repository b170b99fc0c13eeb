/**
 * Draws a table that is wider than the terminal. Cells wrap between words within their column. A name that is too long
 * for its column stays unbroken, so that it can be copied, and the rest of its row continues on the next line.
 */
import type { Paint } from './paint.ts';
import { displayWidth } from './width.ts';
import { longestWord, wrapWords } from './wrap-words.ts';

type Mark = Parameters<Paint>[0];

export interface NarrowCell {
  readonly text: string;
  readonly mark: Mark | undefined;
  readonly right: boolean;
}

export interface NarrowSettings {
  readonly paint: Paint;
  /** The width of the terminal. */
  readonly columns: number;
  readonly widths: readonly number[];
  readonly gap: number;
}

/** One output line of a row, filled from left to right. */
class Line {
  text = '';
  used = 0;

  put(start: number, text: string, painted: string): void {
    this.text += ' '.repeat(Math.max(0, start - this.used)) + painted;
    this.used = Math.max(start, this.used) + displayWidth(text);
  }
}

class RowLines {
  readonly lines: Line[] = [];
  readonly #settings: NarrowSettings;
  /** The line in which the next cell begins. */
  #at = 0;

  constructor(settings: NarrowSettings) {
    this.#settings = settings;
  }

  #line(at: number): Line {
    while (this.lines.length <= at) this.lines.push(new Line());
    return this.lines[at] as Line;
  }

  put({ text, mark, right }: NarrowCell, start: number, width: number): void {
    const { paint } = this.#settings;
    const painted = (part: string) => (mark === undefined ? part : paint(mark, part));
    if (longestWord(text) > width) {
      this.#putWhole(text, start, painted(text));
      return;
    }
    for (const [more, part] of wrapWords(text, width).entries()) {
      const indent = right ? width - displayWidth(part) : 0;
      if (part !== '') this.#line(this.#at + more).put(start + indent, part, painted(part));
    }
  }

  /** Places an unbreakable cell at the start of its column, or further left if it would not fit there. */
  #putWhole(text: string, start: number, painted: string): void {
    const { columns } = this.#settings;
    const from = Math.max(0, Math.min(start, columns - displayWidth(text)));
    while (this.#line(this.#at).used > 0 && this.#line(this.#at).used >= from) this.#at++;
    this.#line(this.#at).put(from, text, painted);
    this.#at++;
  }
}

function rowText(cells: readonly NarrowCell[], settings: NarrowSettings): string {
  const row = new RowLines(settings);
  let start = 0;
  for (const [at, cell] of cells.entries()) {
    const width = settings.widths[at] as number;
    row.put(cell, start, width);
    start += width + settings.gap;
  }
  return row.lines.map(({ text }) => `${text.trimEnd()}\n`).join('');
}

/** Prints each cell on its own line, for terminals that are too narrow for columns. */
export function listText(heads: readonly string[], rows: readonly (readonly NarrowCell[])[], paint: Paint): string {
  const width = Math.max(...heads.map(displayWidth));
  const line = ({ text, mark }: NarrowCell, at: number) => {
    const head = heads[at] as string;
    const pad = ' '.repeat(width - displayWidth(head) + 2);
    return `${paint('head', head)}${pad}${mark === undefined ? text : paint(mark, text)}\n`;
  };
  return rows.map((cells) => cells.map(line).join('')).join('\n');
}

export function narrowText(rows: readonly (readonly NarrowCell[])[], settings: NarrowSettings): string {
  return rows.map((cells) => rowText(cells, settings)).join('');
}
