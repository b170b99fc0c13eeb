/** Splits SQL into tokens, as SQLite does. */

export interface Token {
  readonly kind: 'word' | 'name' | 'string' | 'number' | 'blob' | 'symbol';
  /** Without quotes. Everything but strings is in lower case. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** The number of enclosing parentheses. */
  readonly depth: number;
}

const WORD = String.raw`[\w$\u0080-\uffff]`;
const TOKEN = new RegExp(
  [
    // As in SQLite, only a line feed ends a `--` comment. Otherwise a comment could hide the real first keyword.
    String.raw`(?<comment>--[^\n]*|/\*[\s\S]*?(?:\*/|$))`,
    "(?<string>'(?:[^']|'')*')",
    '(?<name>"(?:[^"]|"")*"|`(?:[^`]|``)*`|\\[[^\\]]*\\])',
    "(?<blob>x'[^']*')",
    String.raw`(?<number>0x[\da-f_]+|(?:\d[\d_]*(?:\.[\d_]*)?|\.\d[\d_]*)(?:e[+-]?\d[\d_]*)?)(?!${WORD})`,
    `(?<word>${WORD}+)`,
    String.raw`->>?|<[=><]|>[=>]|[!=]=|\|\||\S`,
  ].join('|'),
  'gi',
);
const KINDS = ['string', 'name', 'blob', 'number', 'word'] as const;

/** The keywords that end a FROM clause. */
export const ENDS_FROM: ReadonlySet<string> = new Set(
  'where group having order limit window union except intersect select'.split(' '),
);

/** Returns whether the token is one of these keywords or symbols, and not a quoted name or a string. */
export function is(token: Token | undefined, ...texts: readonly string[]): boolean {
  return (token?.kind === 'word' || token?.kind === 'symbol') && texts.includes(token.text);
}

/** Returns whether the token at `index` is the opening parenthesis of a subquery. */
export function opensQuery(tokens: readonly Token[], index: number): boolean {
  return is(tokens[index], '(') && is(tokens[index + 1], 'select', 'with', 'values');
}

/** Maps the index of each parenthesis to that of its partner. */
export function partnersOf(tokens: readonly Token[]): Map<number, number> {
  const partners = new Map<number, number>();
  const open: number[] = [];
  for (const [i, token] of tokens.entries()) {
    if (is(token, '(')) open.push(i);
    const first = is(token, ')') ? open.pop() : undefined;
    if (first !== undefined) partners.set(first, i).set(i, first);
  }
  return partners;
}

/** Comments and trailing semicolons are omitted. */
export function tokenize(sql: string): Token[] {
  const tokens: Token[] = [];
  let depth = 0;
  for (const { 0: whole, groups = {}, index: start } of sql.matchAll(TOKEN)) {
    if (groups['comment'] !== undefined) continue;
    if (whole === ')') depth--;
    const kind = KINDS.find((one) => groups[one] !== undefined) ?? 'symbol';
    const unquoted = kind === 'string' || kind === 'name' ? whole.slice(1, -1) : whole;
    const text = kind === 'string' ? unquoted.replaceAll("''", "'") : unquoted.toLowerCase();
    tokens.push({ kind, text, start, end: start + whole.length, depth });
    if (whole === '(') depth++;
  }
  while (is(tokens.at(-1), ';')) tokens.pop();
  return tokens;
}
