/** Decides which parts of the records a statement needs. Where it cannot be sure, it asks for more. */
import { tryOr } from '../../base/try-or.ts';
import { ColumnKinds } from './column-kinds.ts';
import { parseSyntax } from './parser.ts';
import { ignoresRowOrder, type Measure, measuresOf } from './simple-select.ts';
import type { Statement } from './statement.ts';
import { COLUMNS, type Column, callsIn, fieldCall, type SqlNode, type SyntaxTree } from './syntax-tree.ts';
import { is, type Token } from './tokens.ts';

export interface StoredField {
  readonly path: string;
  readonly measure: Measure | undefined;
}

/** A row has a cell for each column, then one for each field, of which the measures come last, and then any weight. */
export interface TableLayout {
  /** The other columns stay null. */
  readonly columns: readonly Column[];
  /** The paths in `JSON(msg, 'path')`, if the statement uses `msg` in no other way. They are stored in its place. */
  readonly fields: readonly StoredField[];
  /** Whether rows pass through a `RowMerger`, and have a weight. */
  readonly isMerged: boolean;
  /** Whether the result may depend on the order of the rows, which is newest first. */
  readonly isOrdered: boolean;
}

const WHOLE_RECORDS: TableLayout = { columns: COLUMNS, fields: [], isMerged: false, isOrdered: true };
const SORT_COLUMNS: readonly Column[] = ['partition', 'offset', 'timespan'];
/** With more fields, the whole value is likely to be smaller. */
const MAX_FIELDS = 32;

export const WEIGHT_COLUMN = '"kts weight"';
export const fieldColumn = (index: number): string => `"kts field ${index}"`;

export const readsValues = ({ columns, fields }: TableLayout): boolean => columns.includes('msg') || fields.length > 0;

function readsEveryColumn(tokens: readonly Token[]): boolean {
  return tokens.some(
    (token, i) => is(token, 'natural') || (is(token, '*') && is(tokens[i - 1], 'select', 'distinct', 'all', ',', '.')),
  );
}

/** `(a, b) in name` reads every column of the table, and depends on their count. */
function comparesRowWithTable(tokens: readonly Token[]): boolean {
  return tokens
    .filter((token) => !is(token, 'not'))
    .some((token, i, all) => is(token, 'in') && is(all[i - 1], ')') && !is(all[i + 1], '('));
}

/** Returns whether SQLite may build its own index for a column of a topic, which needs an equality with that column. */
function mayIndexColumn(tokens: readonly Token[], tree: SyntaxTree): boolean {
  const kinds = new ColumnKinds(tree);
  const hasColumn = (node: SqlNode): boolean =>
    node.type === 'column'
      ? kinds.of(node) !== 'field'
      : fieldCall(node) === undefined && node.children.some(hasColumn);
  const comparesColumn = (node: SqlNode): boolean =>
    ['=', 'is', 'in'].includes(node.type) ? hasColumn(node) : node.children.some(comparesColumn);
  return tokens.some((token) => is(token, 'using')) || comparesColumn(tree.root);
}

export function planLayout(statement: Statement): TableLayout {
  const { sql, tokens } = statement;
  if (readsEveryColumn(tokens) || comparesRowWithTable(tokens)) return WHOLE_RECORDS;
  // SQLite gives the better message for a syntax error, or for an expression that is nested too deeply.
  return tryOr(() => layoutOf(statement, parseSyntax(sql)), WHOLE_RECORDS);
}

function layoutOf(statement: Statement, tree: SyntaxTree): TableLayout {
  const { tokens } = statement;
  const { root } = tree;
  const calls = callsIn(root).filter((call) => fieldCall(call) !== undefined);
  const others = tokens.filter((token) => !calls.some(({ start, end }) => token.start >= start && token.end <= end));
  // A name that occurs nowhere else is no alias, so each `msg` in the calls is then the column of a topic.
  const names = new Set(others.map(({ text }) => text.toLowerCase()));
  // Values of `date` that are equal can differ in their offset from UTC.
  const isOrdered = names.has('date') || !ignoresRowOrder(statement, root);
  const measures = isOrdered ? undefined : measuresOf(tokens, root);
  const all = calls.map((call) => ({ path: fieldCall(call)?.path as string, measure: measures?.get(call) }));
  const distinct = [...new Map(all.map((field) => [`${field.measure} ${field.path}`, field])).values()];
  // SQLite's index for a join returns the matches in the order of their stored columns, which fields would change.
  const mayJoin = statement.tables.length > 1 || tokens.some((token) => is(token, 'join'));
  if (distinct.length > (mayJoin && mayIndexColumn(tokens, tree) ? 0 : MAX_FIELDS)) names.add('msg');
  const fields = names.has('msg')
    ? []
    : distinct.sort((a, b) => Number(Boolean(a.measure)) - Number(Boolean(b.measure)));
  const isMerged = measures !== undefined && !names.has('msg');
  const columns = COLUMNS.filter((column) => names.has(column) || (isOrdered && SORT_COLUMNS.includes(column)));
  return { columns: columns.length + fields.length > 0 ? columns : ['partition'], fields, isMerged, isOrdered };
}
