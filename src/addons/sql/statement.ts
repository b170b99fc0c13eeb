/**
 * Analyzes a SELECT statement before SQLite runs it: finds the topics that it reads, and adapts the forms that EFAK
 * accepts and SQLite does not. SQLite does the actual parsing.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { is, opensQuery, type Token, tokenize } from './tokens.ts';

export const MAX_SQL_LENGTH = 16_384;
export const MAX_TOPICS = 8;

export interface Statement {
  /** The statement in SQLite's syntax. */
  readonly sql: string;
  readonly tokens: readonly Token[];
  /** The topic of each table reference. A topic may occur more than once. */
  readonly tables: readonly string[];
}

export const ENDS_FROM: ReadonlySet<string> = new Set(
  'where group having order limit window union except intersect select'.split(' '),
);
const WRITES = ['insert', 'update', 'delete', 'replace'];

export function sqlError(problem: string, hint = 'for example: select * from orders limit 10'): KtsError {
  return new KtsError(`invalid query: ${problem}`, { exitCode: EXIT.usage, hint });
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
    const precedesTable = isFrom || is(token, 'join') || (is(token, ',') && inFrom.has(token.depth));
    if (!precedesTable) return [];
    let at = i + 1;
    // Parentheses may enclose a join.
    for (; is(tokens[at], '(') && !opensQuery(tokens, at); at++) inFrom.add(token.depth + at - i);
    const table = tokens[at];
    if (table === undefined || table.kind === 'symbol') return [];
    return defined.has(table.text) || is(tokens[at + 1], '(') ? [] : [at];
  });
}

type Edit = readonly [start: number, end: number, text: string];

export function parseStatement(text: string): Statement {
  if (text.length > MAX_SQL_LENGTH) throw sqlError(`it exceeds ${MAX_SQL_LENGTH} characters`, 'shorten it');
  const tokens = tokenize(text);
  const isWrite = (token: Token, i: number) => WRITES.some((word) => is(token, word)) && !is(tokens[i + 1], '(');
  if (!(is(tokens[0], 'select') || (is(tokens[0], 'with') && !tokens.some(isWrite)))) {
    throw sqlError('only SELECT statements are supported');
  }
  if (tokens.some((token) => is(token, ';'))) throw sqlError('it has more than one statement', 'run one at a time');
  const edits: Edit[] = [];
  const tables = tablePositions(tokens).map((position) => {
    const { kind, start, end } = tokens[position] as Token;
    if (kind !== 'word' && kind !== 'number') return text.slice(start + 1, end - 1);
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
  return { sql, tokens: tokenize(sql), tables };
}
