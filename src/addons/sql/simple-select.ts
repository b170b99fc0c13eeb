/** Finds the work that can be saved in a SELECT from one topic that has no join, subquery or window function. */
import type { Statement } from './statement.ts';
import { callsIn, fieldCall, isTopicColumn, type QueryNode, ROW_IDS, type SqlNode } from './syntax-tree.ts';
import { is, type Token } from './tokens.ts';

const CLAUSES = ['from', 'where', 'group', 'having', 'order', 'limit'] as const;
const NOT_SIMPLE = ['select', 'values', 'join', 'over', 'window'];
/** These have another value when a row is evaluated again. */
const UNSTABLE = ['random', 'randomblob', ...ROW_IDS];
/** Without a time among their arguments, these use the current time. */
const TIME_FUNCTIONS = ['date', 'time', 'datetime', 'julianday', 'unixepoch', 'strftime'];

/** How the numbers of a field are merged, if it is the argument of an aggregate. `sum` is exact, and `total` a double. */
export type Measure = 'sum' | 'total' | 'min' | 'max';

/** The aggregates that do not depend on the order of rows. */
const MEASURES: ReadonlyMap<string, Measure> = new Map([
  ['count', 'max'],
  ['sum', 'sum'],
  ['total', 'total'],
  ['avg', 'total'],
  ['min', 'min'],
  ['max', 'max'],
]);
export const OTHER_AGGREGATE: RegExp = /group_|_agg$|^median$|^percentile|^(?:stddev|var|arg)_/;

export const isOrderFreeAggregate = (node: SqlNode): boolean =>
  node.type === 'call' && node.arity <= 1 && MEASURES.has(node.name);

export const isAggregate = (node: SqlNode): boolean =>
  isOrderFreeAggregate(node) || (node.type === 'call' && OTHER_AGGREGATE.test(node.name));

/** Positions in the statement's text. A clause includes its keyword. */
type Clauses = Partial<Record<(typeof CLAUSES)[number], { readonly start: number; readonly end: number }>>;

function isWithin(part: { readonly start: number }, clause: Clauses['from']): boolean {
  return clause !== undefined && part.start >= clause.start && part.start < clause.end;
}

/** Returns undefined unless the statement is simple. */
function clausesOf({ sql, tokens, tables }: Statement): Clauses | undefined {
  const isComplex = tokens.some((token, i) => (i > 0 && is(token, ...NOT_SIMPLE)) || UNSTABLE.includes(token.text));
  if (isComplex || tables.length !== 1) return undefined;
  const starts = tokens.filter(
    (token, i) => token.depth === 0 && is(token, ...CLAUSES) && !is(tokens[i - 1], 'distinct'),
  );
  const clauses: Clauses = Object.fromEntries(
    starts.map(({ text, start }, i) => [text, { start, end: starts[i + 1]?.start ?? sql.length }]),
  );
  return tokens.some((token) => isWithin(token, clauses.from) && is(token, ',')) ? undefined : clauses;
}

/** Returns whether the result consists only of the keys of groups and of aggregates such as `sum`. */
export function ignoresRowOrder(statement: Statement, root: QueryNode): boolean {
  const clauses = clausesOf(statement);
  // With a collation, the first row decides how a group is spelled.
  if (clauses === undefined || statement.tokens.some((token) => is(token, 'collate'))) return false;
  const [items = []] = root.selects;
  const isOfTopic = (node: SqlNode) => node.type === 'column' && isTopicColumn(node.name);
  const resolved = (term: SqlNode) => {
    if (term.type === 'number') return items[Number(term.text) - 1]?.value;
    return items.find(({ alias }) => term.type === 'column' && !isOfTopic(term) && alias === term.name)?.value;
  };
  const textOf = ({ start, end }: SqlNode) => statement.sql.slice(start, end);
  const terms = root.children.filter((node) => isWithin(node, clauses.group));
  const keys = new Set(terms.map((term) => textOf(resolved(term) ?? term)));
  const isSameInAnyOrder = (node: SqlNode): boolean => {
    if (isOrderFreeAggregate(node)) return true;
    return keys.has(textOf(node)) || (!isOfTopic(node) && node.children.every(isSameInAnyOrder));
  };
  return root.children.every((node) => isWithin(node, clauses.where) || isSameInAnyOrder(node));
}

const isDistinctCall = (tokens: readonly Token[], call: SqlNode): boolean =>
  is(tokens[tokens.findIndex(({ start }) => start === call.start) + 2], 'distinct');

/**
 * For a statement that ignores the order of rows, returns the calls of `JSON()` that are measures. Returns undefined if
 * its rows cannot be merged.
 */
export function measuresOf(tokens: readonly Token[], root: QueryNode): Map<SqlNode, Measure> | undefined {
  const calls = callsIn(root);
  const aggregates = calls.filter(isOrderFreeAggregate);
  if (aggregates.length === 0 && !tokens.some((token) => is(token, 'group'))) return undefined;
  // Children beyond the arguments are a FILTER or an ORDER BY.
  if (calls.some(({ name, arity, children }) => OTHER_AGGREGATE.test(name) || children.length > arity))
    return undefined;
  const measures = new Map<SqlNode, Measure>();
  for (const {
    name,
    children: [argument],
  } of aggregates.filter((call) => !isDistinctCall(tokens, call))) {
    const measure = MEASURES.get(name) as Measure;
    if (argument !== undefined && fieldCall(argument) !== undefined) measures.set(argument, measure);
    else if (measure === 'sum' || measure === 'total') return undefined;
  }
  return measures;
}

/** A query that finds, among some rows of the topic, all that can affect the result. Its column `kts_row` has their ids. */
export interface Sieve {
  readonly sql: string;
  /** Whether later rows can displace the rows that it finds. */
  readonly isRanking: boolean;
  /** Set if it finds the newest rows that match: their number. Once it has that many, older records do not matter. */
  readonly newestCount?: number | undefined;
}

/** SQLite reads the clock once per statement, so a sieve would see an earlier time than the query. */
function readsClock(tokens: readonly Token[]): boolean {
  return tokens.some(
    (token, i) =>
      (token.kind === 'string' && /^(?:now|subsec|subsecond)$/i.test(token.text)) ||
      is(token, 'current_date', 'current_time', 'current_timestamp') ||
      (is(token, ...TIME_FUNCTIONS) && is(tokens[i + 1], '(') && is(tokens[i + (is(token, 'strftime') ? 3 : 2)], ')')),
  );
}

function listsNewestFirst({ sql, tokens }: Statement, { from, order }: Clauses): boolean {
  const items = tokens.filter(({ start }) => start < (from?.start ?? 0));
  const mayAggregate = items.some(
    ({ text }, i) => is(items[i + 1], '(') && (MEASURES.has(text) || OTHER_AGGREGATE.test(text)),
  );
  if (mayAggregate || order === undefined) return !mayAggregate;
  const mayBeAlias = items.some(
    ({ text }, i) => text.toLowerCase() === 'timespan' && !is(items[i - 1], 'select', ',', '('),
  );
  return !mayBeAlias && /^order\s+by\s+timespan\s+desc\b/i.test(sql.slice(order.start));
}

/** Returns the candidates, best first. One that SQLite rejects, or that turns out to aggregate, does not apply. */
export function planSieves(statement: Statement, maxRows: number): Sieve[] {
  const { sql, tokens } = statement;
  const clauses = clausesOf(statement);
  if (clauses?.from === undefined || readsClock(tokens)) return [];
  const { from, where, group, having, order, limit } = clauses;
  const source = sql.slice(from.start, (where ?? from).end);
  const filters = where === undefined ? [] : [{ sql: `select rowid as kts_row ${source}`, isRanking: false }];
  const bounds = /^(?:limit\s+(\d{1,9})(?:\s+offset\s+(\d{1,9}))?)?$/i.exec(sql.slice(limit?.start ?? sql.length));
  if (bounds === null || group !== undefined || having !== undefined || is(tokens[1], 'distinct')) return filters;
  // One more row shows that the result is cut off.
  const count = Math.min(Number(bounds[1] ?? maxRows + 1), maxRows + 1) + Number(bounds[2] ?? 0);
  if (!Number.isFinite(count)) return filters;
  const ranking = `${sql.slice(0, from.start)},
    timespan as kts_time, "offset" as kts_offset, "partition" as kts_partition, rowid as kts_row ${source}
    ${order === undefined ? 'order by' : `${sql.slice(order.start, order.end)},`}
    kts_time desc, kts_offset desc, kts_partition limit ${count}`;
  const newestCount = listsNewestFirst(statement, clauses) ? count : undefined;
  return [{ sql: ranking, isRanking: true, newestCount }, ...filters];
}
