/** A statement's text with its tokens, for rewriting parts of it. */
import { is, partnersOf, type Token, tokenize } from '../tokens.ts';

export type Edit = readonly [start: number, end: number, text: string];

/** Words after which a parenthesis does not start the arguments of a function. */
const KEYWORDS = new Set(
  'select distinct all from join on where and or not in is like by having case when then else between as'.split(' '),
);

/** The edits must not overlap. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let [result, at] = ['', 0];
  for (const [start, end, replacement] of edits.toSorted((a, b) => a[0] - b[0] || a[1] - b[1])) {
    result += text.slice(at, start) + replacement;
    at = end;
  }
  return result + text.slice(at);
}

export const quotedName = (name: string): string => `"${name.replaceAll('"', '""')}"`;
export const quotedText = (text: string): string => `'${text.replaceAll("'", "''")}'`;

export const isName = (token: Token | undefined): boolean => token?.kind === 'word' || token?.kind === 'name';

/** All positions are indexes of tokens, and ranges include their last token. */
export class Source {
  readonly sql: string;
  readonly tokens: readonly Token[];
  #partners: ReadonlyMap<number, number> | undefined;

  constructor(sql: string) {
    this.sql = sql;
    this.tokens = tokenize(sql);
  }

  /** Returns whether these keywords or symbols follow each other from `at` on. */
  has(at: number, ...words: readonly string[]): boolean {
    return words.every((word, i) => is(this.tokens[at + i], word));
  }

  /** Returns the name of the function that is called at this position. */
  calledAt(at: number): string | undefined {
    const token = this.tokens[at];
    return token?.kind === 'word' && !KEYWORDS.has(token.text) && this.has(at + 1, '(') ? token.text : undefined;
  }

  text(first: number, last = first): string {
    return this.sql.slice(this.tokens[first]?.start ?? this.sql.length, this.tokens[last]?.end);
  }

  /** Returns a name without its quotes, in the case in which it was written. */
  name(at: number): string {
    const text = this.text(at);
    const [quote = ''] = text;
    return this.tokens[at]?.kind === 'word' ? text : text.slice(1, -1).replaceAll(quote + quote, quote);
  }

  replace(first: number, last: number, text: string): Edit {
    return [this.tokens[first]?.start ?? 0, this.tokens[last]?.end ?? this.sql.length, text];
  }

  /** Returns the partner of a parenthesis, or a position outside the statement if it has none. */
  partner(at: number): number {
    this.#partners ??= partnersOf(this.tokens);
    return this.#partners.get(at) ?? (this.has(at, '(') ? this.tokens.length : -1);
  }

  /** Returns the first token of the name, literal, call, CASE or parenthesized expression that ends at `last`. */
  operandStart(last: number): number {
    let at = last;
    if (this.has(at, 'end')) {
      for (let open = 1; open > 0 && at > 0; ) open += this.has(--at, 'end') ? 1 : this.has(at, 'case') ? -1 : 0;
      return at;
    }
    while (this.has(at, ')')) {
      at = this.partner(at);
      if (!is(this.tokens[at - 1], 'over', 'filter')) return this.calledAt(at - 1) === undefined ? at : at - 1;
      at -= 2;
    }
    while (this.has(at - 1, '.')) at -= 2;
    return at;
  }

  /** Returns the last token of the name, literal, call or parenthesized expression that starts at `first`. */
  operandEnd(first: number): number {
    let at = this.calledAt(first) === undefined ? first : first + 1;
    if (this.has(at, '(')) return this.partner(at);
    while (this.has(at + 1, '.')) at += 2;
    return at;
  }
}
