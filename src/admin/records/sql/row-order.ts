/** Finds out whether the order of a join's matches can affect more than the order of the result. If in doubt, it can. */
import { parseSyntax } from './parser.ts';
import { isOrderFreeAggregate, OTHER_AGGREGATE } from './simple-select.ts';
import { callsIn, type QueryNode, type SqlNode } from './syntax-tree.ts';
import { is, type Token, tokenize } from './tokens.ts';

/** After these keywords, a subquery supplies all of its rows, and not only the first. */
const BEFORE_TABLE = ['from', 'join', 'as', 'materialized', 'exists', 'in'];

const aggregates = (node: SqlNode): boolean =>
  isOrderFreeAggregate(node) || (node.type !== 'query' && node.children.some(aggregates));

/** Returns whether the query takes a value from one of several rows. `tokens` are those of the statement. */
function picksRow(sql: string, tokens: readonly Token[], query: QueryNode): boolean {
  const first = tokens.findIndex(({ start }) => start === query.start);
  const own = tokens.slice(first).filter(({ depth, end }) => depth === tokens[first]?.depth && end <= query.end);
  const startOf = (...keywords: string[]) => own.find((token) => is(token, ...keywords))?.start ?? query.end;
  const [groupStart, groupEnd] = [startOf('group'), startOf('having', 'order', 'limit')];
  const items = query.selects.flat();
  const isScalar = first > 0 && !is(tokens[first - 2], ...BEFORE_TABLE);
  const isGrouped = groupStart < query.end;
  if (!isGrouped && !query.children.some(aggregates)) return isScalar;
  if (query.selects.length > 1 || (isScalar && isGrouped)) return true;
  const textOf = ({ start, end }: SqlNode) => sql.slice(start, end);
  const itemOf = (term: SqlNode) =>
    term.type === 'number'
      ? items[Number(term.text) - 1]
      : items.find(({ alias }) => term.type === 'column' && !term.isQualified && alias === term.name);
  const terms = query.children.filter(({ start }) => start > groupStart && start < groupEnd);
  const keys = new Set(terms.map((term) => textOf(itemOf(term)?.value ?? term)));
  const isBare = (node: SqlNode): boolean => {
    if (isOrderFreeAggregate(node) || keys.has(textOf(node))) return false;
    return node.type === 'column' ? node.start < groupEnd || itemOf(node) === undefined : node.children.some(isBare);
  };
  return (
    items.some(({ value }) => value === undefined || isBare(value)) ||
    query.children.some((node) => node.start > groupEnd && isBare(node))
  );
}

export function valuesDependOnRowOrder(sql: string): boolean {
  const tokens = tokenize(sql);
  const { root, queries } = parseSyntax(sql);
  const isSorted = root.orderStart !== undefined;
  return (
    tokens.some((token) => is(token, 'over', 'collate') || (is(token, 'limit') && (token.depth > 0 || !isSorted))) ||
    callsIn(root).some(({ name }) => OTHER_AGGREGATE.test(name)) ||
    queries.keys().some((query) => query.selects.length > 0 && picksRow(sql, tokens, query))
  );
}
