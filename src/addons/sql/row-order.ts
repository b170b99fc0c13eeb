/** Finds out whether the order of a join's matches can affect more than the order of the result. If in doubt, it can. */
import { type Aliases, findAliases } from './aliases.ts';
import { parseSyntax } from './parser.ts';
import { isOrderFreeAggregate, OTHER_AGGREGATE } from './simple-select.ts';
import { callsIn, isTopicColumn, type QueryNode, type SqlNode } from './syntax-tree.ts';
import { is, type Token } from './tokens.ts';

/** `first` is the position of a subquery's first token. */
const isTable = (tokens: readonly Token[], first: number): boolean =>
  is(tokens[first - 2], 'from', 'join', 'as', 'materialized') && !is(tokens[first - 3], 'distinct');

const aggregates = (node: SqlNode): boolean =>
  isOrderFreeAggregate(node) || (node.type !== 'query' && node.children.some(aggregates));

/** Returns whether the query takes a value from one of several rows. `tokens` are those of the statement. */
function picksRow(sql: string, tokens: readonly Token[], query: QueryNode, aliases: Aliases): boolean {
  const first = tokens.findIndex(({ start }) => start === query.start);
  const own = tokens.slice(first).filter(({ depth, end }) => depth === tokens[first]?.depth && end <= query.end);
  const startOf = (...keywords: string[]) => own.find((token) => is(token, ...keywords))?.start ?? query.end;
  const has = (keyword: string) => startOf(keyword) < query.end;
  const [groupStart, groupEnd] = [startOf('group'), startOf('having', 'order', 'limit')];
  const items = query.selects.flat();
  const isScalar = first > 0 && !isTable(tokens, first) && !is(tokens[first - 2], 'exists', 'in');
  const isGrouped = has('group');
  if (!isGrouped && !query.children.some(aggregates))
    return isScalar || has('limit') || (has('distinct') && has('order'));
  if (query.selects.length > 1 || (isScalar && isGrouped)) return true;
  const textOf = ({ start, end }: SqlNode) => sql.slice(start, end);
  // A column of a table or subquery takes precedence over an alias.
  const isOnlyAlias = (name: string) => aliases.get(name)?.length === 1 && !isTopicColumn(name);
  const itemOf = (term: SqlNode) =>
    term.type === 'number'
      ? items[Number(term.text) - 1]
      : items.find(
          ({ alias }) =>
            term.type === 'column' && term.table === undefined && alias === term.name && isOnlyAlias(alias),
        );
  const terms = query.children.filter(({ start }) => start > groupStart && start < groupEnd);
  const keys = new Set(terms.map((term) => textOf(itemOf(term)?.value ?? term)));
  const isBare = (node: SqlNode): boolean => {
    if (node.type === 'query' && node.selects.length > 0) return true;
    if (isOrderFreeAggregate(node) || keys.has(textOf(node))) return false;
    return node.type === 'column' ? node.start < groupEnd || itemOf(node) === undefined : node.children.some(isBare);
  };
  return (
    items.some(({ value }) => value === undefined || isBare(value)) ||
    query.children.some((node) => node.start > groupEnd && isBare(node))
  );
}

/** No join affects a subquery that serves as a table, and reads nothing but one topic. */
function readsOneTopic(tokens: readonly Token[], query: QueryNode, topics: readonly string[]): boolean {
  const first = tokens.findIndex(({ start }) => start === query.start);
  const own = tokens.slice(first + 1).filter(({ end }) => end <= query.end);
  const from = own.findIndex((token) => is(token, 'from'));
  const isTopic = own[from + 1]?.kind === 'name' && topics.some((topic) => topic.toLowerCase() === own[from + 1]?.text);
  const end = own.findIndex((token, i) => i > from && is(token, 'where', 'group', 'order', 'limit'));
  const hasMoreTables = own.slice(from, end < 0 ? undefined : end).some((token) => is(token, 'join', ','));
  return isTable(tokens, first) && isTopic && !hasMoreTables && !own.some((token) => is(token, 'select'));
}

export function valuesDependOnRowOrder(sql: string, topics: readonly string[]): boolean {
  const tree = parseSyntax(sql);
  const { tokens } = tree;
  const aliases = findAliases(tree);
  const queries = [...tree.queries.keys()].filter(({ selects }) => selects.length > 0);
  const unaffected = queries.filter((query) => readsOneTopic(tokens, query, topics));
  const isAffected = ({ start }: Token | SqlNode) =>
    !unaffected.some((query) => start >= query.start && start < query.end);
  return (
    tokens.some((token) => is(token, 'collate') || (is(token, 'over') && isAffected(token))) ||
    callsIn(tree.root).some((call) => OTHER_AGGREGATE.test(call.name) && isAffected(call)) ||
    queries.some((query) => isAffected(query) && picksRow(sql, tokens, query, aliases))
  );
}
