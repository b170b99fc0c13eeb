/**
 * Analyzes a SELECT statement before SQLite runs it: finds the topics that it reads, and adapts the forms that EFAK
 * accepts and SQLite does not. SQLite does the actual parsing.
 */
import { EXIT, KtsError } from '../../../base/kts-error.ts';

const MAX_SQL_LENGTH = 16_384;
const MAX_TOPICS = 8;

export interface Token {
  readonly kind: 'word' | 'name' | 'string' | 'symbol';
  /** Without quotes. Words and names are in lower case. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** The number of enclosing parentheses. */
  readonly depth: number;
}

export interface Statement {
  /** The statement for SQLite. */
  readonly sql: string;
  readonly tokens: readonly Token[];
  /** The topic of each table reference. A topic may occur more than once. */
  readonly tables: readonly string[];
}

/** As in SQLite, only a line feed ends a `--` comment. Otherwise a comment could hide the real first keyword. */
const TOKEN =
  /(--[^\n]*|\/\*[\s\S]*?\*\/)|('(?:[^']|'')*')|("(?:[^"]|"")*"|`[^`]*`|\[[^\]]*\])|([\w$\u0080-\uffff]+)|<=|>=|<>|!=|==|\S/g;
const ENDS_FROM = new Set('where group having order limit window union except intersect select'.split(' '));
const WRITES = ['insert', 'update', 'delete', 'replace'];
const EQUALITY = new Set(['=', '==', '!=', '<>', 'in']);

export function sqlError(problem: string, hint = 'for example: select * from orders limit 10'): KtsError {
  return new KtsError(`invalid query: ${problem}`, { exitCode: EXIT.usage, hint });
}

/** Returns whether the token is this keyword or symbol, and not a quoted name or a string. */
export function is(token: Token | undefined, text: string): boolean {
  return token?.text === text && (token.kind === 'word' || token.kind === 'symbol');
}

function tokenize(sql: string): Token[] {
  const tokens: Token[] = [];
  let depth = 0;
  for (const { 0: whole, 1: comment, 2: string, 3: name, 4: word, index: start } of sql.matchAll(TOKEN)) {
    if (comment !== undefined) continue;
    if (whole === ')') depth--;
    const position = { start, end: start + whole.length, depth };
    if (string) tokens.push({ kind: 'string', text: string.slice(1, -1).replaceAll("''", "'"), ...position });
    else if (name) tokens.push({ kind: 'name', text: name.slice(1, -1).toLowerCase(), ...position });
    else tokens.push({ kind: word ? 'word' : 'symbol', text: whole.toLowerCase(), ...position });
    if (whole === '(') depth++;
  }
  while (is(tokens.at(-1), ';')) tokens.pop();
  return tokens;
}

function closingIndex(tokens: readonly Token[], open: number): number {
  return tokens.findIndex((token, i) => i > open && is(token, ')') && token.depth === tokens[open]?.depth);
}

/** Returns whether the name at `at` is defined by `name [(columns)] as (`. */
function definesTable(tokens: readonly Token[], at: number): boolean {
  const next = is(tokens[at + 1], '(') ? closingIndex(tokens, at + 1) + 1 : at + 1;
  return is(tokens[next], 'as') && ['(', 'materialized', 'not'].some((text) => is(tokens[next + 1], text));
}

/** Returns the positions of the tokens that start a table name. */
function tablePositions(tokens: readonly Token[]): number[] {
  const defined = new Set(tokens.filter((_, i) => definesTable(tokens, i)).map(({ text }) => text));
  const inFrom = new Set<number>();
  return tokens.flatMap((token, i) => {
    const isFrom = is(token, 'from') && !is(tokens[i - 1], 'distinct');
    if (isFrom) inFrom.add(token.depth);
    else if (token.kind === 'word' && ENDS_FROM.has(token.text)) inFrom.delete(token.depth);
    else if (is(token, ')')) inFrom.delete(token.depth + 1);
    const next = tokens[i + 1];
    const precedesTable = isFrom || is(token, 'join') || (is(token, ',') && inFrom.has(token.depth));
    if (!precedesTable || next === undefined || next.kind === 'symbol') return [];
    return defined.has(next.text) || is(tokens[i + 2], '(') ? [] : [i + 1];
  });
}

type Edit = readonly [start: number, end: number, text: string];

/** Makes `JSON(…) = 1` and `JSON(…) = '1'` equivalent. With the cast, SQLite converts the other operand to text. */
function jsonCasts(tokens: readonly Token[]): Edit[] {
  return tokens.flatMap((token, i): Edit[] => {
    if (!is(token, 'json') || !is(tokens[i + 1], '(') || /^[-+*/%|]$/.test(tokens[i - 1]?.text ?? '')) return [];
    const close = closingIndex(tokens, i + 1);
    const last = tokens[close];
    if (last === undefined || !EQUALITY.has(tokens[close + 1]?.text ?? '')) return [];
    const at = is(tokens[close + 2], '(') ? close + 3 : close + 2;
    // A decimal such as 1.0 has another text than the number that it equals.
    const isInteger = /^\d+$/.test(tokens[at]?.text ?? '') && !is(tokens[at + 1], '.');
    if (tokens[at]?.kind !== 'string' && !isInteger) return [];
    return [
      [token.start, token.start, 'cast('],
      [last.end, last.end, ' as text)'],
    ];
  });
}

export function parseStatement(text: string): Statement {
  if (text.length > MAX_SQL_LENGTH) throw sqlError(`it exceeds ${MAX_SQL_LENGTH} characters`, 'shorten it');
  const tokens = tokenize(text);
  const isWrite = (token: Token, i: number) => WRITES.some((word) => is(token, word)) && !is(tokens[i + 1], '(');
  if (!(is(tokens[0], 'select') || (is(tokens[0], 'with') && !tokens.some(isWrite)))) {
    throw sqlError('only SELECT statements are supported');
  }
  if (tokens.some((token) => is(token, ';'))) throw sqlError('it has more than one statement', 'run one at a time');
  const edits = jsonCasts(tokens);
  const tables = tablePositions(tokens).map((position) => {
    const { kind, start, end } = tokens[position] as Token;
    if (kind !== 'word') return text.slice(start + 1, end - 1);
    // Topic names may contain dots and hyphens, which SQLite accepts only in quotes.
    const name = /^[\w.-]+/.exec(text.slice(start))?.[0] ?? text.slice(start, end);
    edits.push([start, start + name.length, `"${name}"`]);
    return name;
  });
  if (new Set(tables).size > MAX_TOPICS) throw sqlError(`it reads more than ${MAX_TOPICS} topics`, 'split it');
  let sql = text.slice(0, tokens.at(-1)?.end);
  for (const [start, end, replacement] of edits.sort((a, b) => b[0] - a[0])) {
    sql = sql.slice(0, start) + replacement + sql.slice(end);
  }
  return { sql, tokens, tables };
}
