/**
 * Analyzes a SELECT statement before SQLite runs it: finds the topics that it reads and the names that may be fields, and
 * adapts the forms that SQLite lacks. SQLite does the actual parsing.
 */

import { tryOr } from '../../base/try-or.ts';
import { rewriteHabits } from './dialect/habits.ts';
import { expandLatest } from './dialect/latest.ts';
import { withOriginalNames } from './dialect/result-names.ts';
import { applyEdits, type Edit, isName, Source } from './dialect/source.ts';
import { rejectTimeArithmetic } from './dialect/time-arithmetic.ts';
import { rejectUnsupported, rejectWildcardValues } from './dialect/unsupported.ts';
import { findReferences, type Reference } from './fields/references.ts';
import { resolveFields } from './fields/resolve.ts';
import type { SeenFields } from './fields/seen-fields.ts';
import { parseSyntax } from './parser.ts';
import { sqlError } from './sql-error.ts';
import { COLUMNS } from './syntax-tree.ts';
import { ENDS_FROM, is, opensQuery, type Token, tokenize } from './tokens.ts';

export const MAX_SQL_LENGTH = 16_384;
export const MAX_TOPICS = 8;

export interface Statement {
  /** The statement in SQLite's syntax. */
  readonly sql: string;
  readonly tokens: readonly Token[];
  /** The topic of each table reference. A topic may occur more than once. */
  readonly tables: readonly string[];
  /** The built-in columns that the statement uses although a field has the same name, by the topic in lower case. */
  readonly hiddenFields?: ReadonlyMap<string, string[]>;
  /** Set for `describe TOPIC`. */
  readonly isDescription?: true;
  /** Set if the statement names fields. It is then valid only after `withFields`. */
  readonly fields?: { readonly original: Source; readonly source: Source; readonly references: readonly Reference[] };
}

const WRITES = ['insert', 'update', 'delete', 'replace'];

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

/** Returns the statement with its topic names in quotes, because SQLite accepts dots and hyphens only there. */
function withQuotedTopics({ sql, tokens }: Source): { readonly source: Source; readonly tables: string[] } {
  const edits: Edit[] = [];
  const tables = tablePositions(tokens).map((position) => {
    const { kind, start, end } = tokens[position] as Token;
    if (kind !== 'word' && kind !== 'number') return sql.slice(start + 1, end - 1);
    const name = /^[\w.-]+/.exec(sql.slice(start))?.[0] ?? sql.slice(start, end);
    edits.push([start, start + name.length, `"${name}"`]);
    return name;
  });
  if (new Set(tables).size > MAX_TOPICS) throw sqlError(`it reads more than ${MAX_TOPICS} topics`, 'split it');
  return { source: new Source(applyEdits(sql.slice(0, tokens.at(-1)?.end), edits)), tables };
}

function finished(
  original: Source,
  rewritten: string,
  tables: readonly string[],
  timePaths?: ReadonlySet<string>,
): Statement {
  const sql = withOriginalNames(original, rewritten);
  // SQLite gives the better message for a syntax error.
  const tree = tryOr(() => parseSyntax(sql), undefined);
  if (tree !== undefined) rejectTimeArithmetic(tree, timePaths);
  if (tree !== undefined && sql.includes('[*]')) rejectWildcardValues(tree.root);
  return { sql, tokens: tokenize(sql), tables };
}

export function parseStatement(text: string): Statement {
  if (text.length > MAX_SQL_LENGTH) throw sqlError(`it exceeds ${MAX_SQL_LENGTH} characters`, 'shorten it');
  const described = /^\s*desc(?:ribe)?\s+(["'`]?)([\w.-]+)\1[\s;]*$/i.exec(text)?.[2];
  if (described !== undefined) return { sql: text, tokens: [], tables: [described], isDescription: true };
  const typed = new Source(text);
  const { tokens } = typed;
  const isWrite = (token: Token, i: number) => WRITES.some((word) => is(token, word)) && !is(tokens[i + 1], '(');
  if (!(is(tokens[0], 'select') || (is(tokens[0], 'with') && !tokens.some(isWrite)))) {
    throw sqlError('only SELECT statements are supported');
  }
  if (tokens.some((token) => is(token, ';'))) throw sqlError('it has more than one statement', 'run one at a time');
  rejectUnsupported(typed);
  const original = expandLatest(typed);
  if (original.sql.length > 2 * MAX_SQL_LENGTH)
    throw sqlError('it uses latest() too often', 'name it once in a WITH clause');
  const rewritten = rewriteHabits(original);
  const { source, tables } = withQuotedTopics(rewritten);
  const references = findReferences(source);
  if (references.length > 0)
    return { sql: source.sql, tokens: source.tokens, tables, fields: { original, source, references } };
  return finished(rewritten === original ? source : original, source.sql, tables);
}

/** Replaces the names of fields. `topics` has the fields of each topic, by its name in lower case. */
export function withFields(statement: Statement, topics: ReadonlyMap<string, SeenFields>): Statement {
  if (statement.fields === undefined) return statement;
  const { original, source, references } = statement.fields;
  const { sql, timePaths } = resolveFields(source, references, topics);
  const names = original.tokens.filter(
    (token, at) =>
      isName(token) && !original.calledAt(at) && !original.has(at - 1, 'as') && !original.has(at - 2, 'value', '.'),
  );
  const used = COLUMNS.filter((column) => names.some(({ text }) => text === column));
  const hiddenFields = new Map(
    [...topics].map(([topic, seen]) => [topic, used.filter((name) => seen.child(name)?.[1].kinds.size)]),
  );
  return { ...finished(original, sql, statement.tables, timePaths), hiddenFields };
}
