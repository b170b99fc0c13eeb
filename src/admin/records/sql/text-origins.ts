/** Traces the text of an expression back to the `key` and `msg` columns whose JSON quotes it would keep. */
import { isJsonString } from '../../../base/json-escapes.ts';
import { getOrCreate } from '../../../base/maps.ts';
import type { Scope, Scopes, TableReference } from './scopes.ts';
import {
  branchesOf,
  COLUMNS,
  type QueryNode,
  type SqlNode,
  type SyntaxTree,
  withoutParentheses,
} from './syntax-tree.ts';
import { is, type Token } from './tokens.ts';
import { itemName, ValueKinds } from './value-kinds.ts';

export interface TextColumn {
  readonly topic: string;
  readonly column: 'key' | 'msg';
}

/** Where text comes from. `plain` is a field, a literal or another value without quotes. */
export type Origin = TextColumn | 'plain';
/** Empty for null, and for text whose quotes the query itself has added. */
export type Origins = readonly Origin[];

export type Row = readonly Origins[];

export const PLAIN: Origins = ['plain'];

/** The results of these functions contain their arguments, including any quotes. */
export const KEEPS_QUOTES: ReadonlySet<string> = new Set([
  ...'lower upper replace concat concat_ws printf format group_concat string_agg'.split(' '),
  ...'coalesce ifnull nullif iif if min max lag lead first_value last_value nth_value'.split(' '),
]);
const QUOTE_CODE = '34';
/** Nested queries with `*` can multiply the number of columns. */
const MAX_COLUMNS = 64;

export const isLiteral = (node: SqlNode): boolean => ['string', 'number'].includes(withoutParentheses(node).type);

/** Whether the node is a string with a quote, or `char(34)`. */
export function hasQuote(node: SqlNode): boolean {
  if (node.type === 'string') return node.text.includes('"');
  const isChar = node.type === 'call' && node.name === 'char';
  return isChar && node.children.some((code) => code.type === 'number' && code.text === QUOTE_CODE);
}

/** Combines the origins of two rows, column by column. */
export function mergedRows(first: Row, second: Row): Row {
  return second.map((origins, index) => [...new Set([...(first[index] ?? []), ...origins])]);
}

/** Computes an entry once. While it is being computed, it is empty, which ends the recursion of a recursive query. */
function remembered<Key, Item>(
  cache: Map<Key, readonly Item[]>,
  key: Key,
  compute: () => readonly Item[],
): readonly Item[] {
  return getOrCreate(cache, key, () => {
    cache.set(key, []);
    return [...new Set(compute())];
  });
}

export class TextOrigins {
  readonly kinds: ValueKinds;
  /** Whether columns beyond MAX_COLUMNS have been left out. */
  isIncomplete = false;
  readonly #columns: readonly TextColumn[];
  readonly #tree: SyntaxTree;
  readonly #scopes: Scopes;
  readonly #tokens: readonly Token[];
  /** Token indexes and queries by their position. */
  readonly #indexes: ReadonlyMap<number, number>;
  readonly #queries: ReadonlyMap<number, QueryNode>;
  readonly #ofNodes = new Map<SqlNode, Origins>();
  readonly #ofQueries = new Map<QueryNode, Row>();
  /** By the position of a query and the name of its column. */
  readonly #ofResults = new Map<string, Origins>();

  constructor(tokens: readonly Token[], tree: SyntaxTree, scopes: Scopes, columns: readonly TextColumn[]) {
    this.kinds = new ValueKinds(tree);
    this.#columns = columns;
    this.#tree = tree;
    this.#scopes = scopes;
    this.#tokens = tokens;
    this.#indexes = new Map(tokens.map(({ start }, index) => [start, index]));
    this.#queries = new Map(tree.queries.keys().map((query) => [query.start, query]));
  }

  of(node: SqlNode | undefined): Origins {
    return node === undefined ? [] : remembered(this.#ofNodes, node, () => this.#trace(node));
  }

  /** Returns the origins of each value of a row, or of each column of a subquery. */
  ofRow(node: SqlNode): Row {
    const inner = withoutParentheses(node);
    if (inner.type === 'query') return this.#ofColumns(inner);
    return (inner.type === 'explicit' && inner.children.length > 1 ? inner.children : [inner]).map((one) =>
      this.of(one),
    );
  }

  /** Returns the origins of the column in the first of the tables that has it. */
  inTables(tables: readonly TableReference[], name: string): Origins {
    for (const { target } of tables) {
      const start = this.#startOf(target);
      const origins =
        start === undefined
          ? this.#columns.filter(({ topic, column }) => column === name && topic.toLowerCase() === target)
          : remembered(this.#ofResults, `${start} ${name}`, () => this.#inQuery(this.#queries.get(start), name));
      if (origins.length > 0) return origins;
    }
    return [];
  }

  /** Returns the scope of each SELECT of a query. */
  scopesOf(query: QueryNode): Scope[] {
    const depth = this.tokenAt(query)?.depth;
    return this.#scopes.all.filter((one) => one.depth === depth && one.start >= query.start && one.start < query.end);
  }

  /** Returns the result columns of each SELECT of a query, with every `*` expanded. */
  ofSelects(query: QueryNode): Row[] {
    const scopes = this.scopesOf(query);
    return query.selects.map((items, i) => {
      const all = items.some(({ value }) => value === undefined) ? this.#ofStar(scopes[i]?.tables ?? []) : [];
      return this.#limited(items.flatMap(({ value }) => (value === undefined ? all : [this.of(value)])));
    });
  }

  /** Returns the node's first token, or a neighbor of that token. */
  tokenAt({ start }: SqlNode, shift = 0): Token | undefined {
    return this.#tokens[(this.#indexes.get(start) ?? Number.NaN) + shift];
  }

  #trace(node: SqlNode): Origins {
    const [first, second] = node.children;
    switch (node.type) {
      case 'string':
        return isJsonString(node.text) ? [] : PLAIN;
      case 'number':
      case 'boolean':
      case 'numeric':
      case 'extraction':
        return PLAIN;
      case 'column':
        return this.#ofColumn(node, node.name, node.isQualified ? this.tokenAt(node)?.text : undefined);
      case 'call':
        return this.#ofCall(node.name, node.children.slice(0, node.arity));
      case 'case':
        return this.#ofParts(branchesOf(node));
      case 'query':
        return this.#ofColumns(node)[0] ?? [];
      case 'group':
      case 'collate':
      case 'explicit':
        return this.of(first);
      case 'textual':
        return second !== undefined && is(this.tokenAt(second, -1), '||') ? this.#ofParts(node.children) : [];
      default:
        return [];
    }
  }

  /** Text that contains a column has that column's quotes, whatever its other parts are. */
  #ofParts(parts: readonly SqlNode[]): Origins {
    if (parts.some(hasQuote)) return [];
    const origins = parts.flatMap((part) => this.of(part));
    const columns = origins.filter((origin) => origin !== 'plain');
    return columns.length > 0 ? columns : origins;
  }

  #ofCall(name: string, args: readonly SqlNode[]): Origins {
    if (name === 'json_quote') return [];
    const removesQuotes = name === 'replace' && args.slice(1, 2).some(hasQuote);
    return KEEPS_QUOTES.has(name) && !removesQuotes ? this.#ofParts(args) : PLAIN;
  }

  #ofColumn({ start }: SqlNode, name: string, qualifier: string | undefined): Origins {
    for (let scope = this.#scopes.at.get(start); scope !== undefined; scope = scope.outer) {
      const tables = scope.tables.filter(
        ({ target, alias }) => qualifier === undefined || qualifier === alias || qualifier === target,
      );
      const origins = this.inTables(tables, name);
      if (origins.length > 0) return origins;
      if (tables.length > 0 && (qualifier !== undefined || name === 'key' || name === 'msg')) break;
    }
    const definitions = this.kinds.definitionsOf(name);
    // A name that the query does not define is a column such as `offset`.
    if (definitions.length === 0) return PLAIN;
    return qualifier === undefined ? definitions.flatMap((one) => (one.end <= start ? this.of(one) : [])) : [];
  }

  /** Returns the position of a table's query, or undefined for a topic. */
  #startOf(target: TableReference['target']): number | undefined {
    return typeof target === 'number' ? target : this.#scopes.named.get(target);
  }

  #ofColumns(query: QueryNode): Row {
    return remembered(this.#ofQueries, query, () => this.ofSelects(query).reduce(mergedRows, []));
  }

  #ofStar(tables: readonly TableReference[]): Row {
    const row = tables.flatMap((table) => {
      const query = this.#queries.get(this.#startOf(table.target) ?? -1);
      return query === undefined ? COLUMNS.map((name) => this.inTables([table], name)) : this.#ofColumns(query);
    });
    return this.#limited(row);
  }

  #limited(row: Row): Row {
    this.isIncomplete ||= row.length > MAX_COLUMNS;
    return row.slice(0, MAX_COLUMNS);
  }

  #inQuery(query: QueryNode | undefined, name: string): Origins {
    const items = query?.selects[0];
    if (query === undefined || items === undefined) return [];
    const names = this.#tree.queries.get(query);
    if (names !== undefined) return this.#ofColumns(query)[names.indexOf(name)] ?? [];
    const index = items.map(itemName).indexOf(name);
    if (index >= 0) return query.selects.flatMap((select) => this.of(select[index]?.value));
    if (!items.some(({ value }) => value === undefined)) return [];
    // A `*` passes on the columns of the tables of each SELECT.
    return this.scopesOf(query).flatMap(({ tables }) => tables.flatMap((table) => this.inTables([table], name)));
  }
}
