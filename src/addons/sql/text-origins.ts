/** Traces the text of an expression back to the `key` and `msg` columns whose JSON quotes it would keep. */
import { isJsonString } from '../../base/json-escapes.ts';
import { getOrCreate } from '../../base/maps.ts';
import { ColumnKinds } from './column-kinds.ts';
import type { ColumnResolver } from './column-resolver.ts';
import type { ResolvedColumn } from './result-columns.ts';
import type { Scope } from './scopes.ts';
import { branchesOf, type QueryNode, type SqlNode, type SyntaxTree, withoutParentheses } from './syntax-tree.ts';
import { is, type Token } from './tokens.ts';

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

export class TextOrigins {
  readonly kinds: ColumnKinds;
  readonly #columns: readonly TextColumn[];
  readonly #resolver: ColumnResolver;
  readonly #tokens: readonly Token[];
  /** Token indexes by their position. */
  readonly #indexes: ReadonlyMap<number, number>;
  readonly #ofNodes = new Map<SqlNode, Origins>();
  #hasWideRow = false;

  constructor(tree: SyntaxTree, columns: readonly TextColumn[]) {
    this.kinds = new ColumnKinds(tree);
    this.#columns = columns;
    this.#resolver = this.kinds.resolver;
    this.#tokens = tree.tokens;
    this.#indexes = new Map(tree.tokens.map(({ start }, index) => [start, index]));
  }

  /** Whether some columns could not be traced. */
  get isIncomplete(): boolean {
    return this.#hasWideRow || this.#resolver.columns.isIncomplete;
  }

  of(node: SqlNode | undefined): Origins {
    if (node === undefined) return [];
    return getOrCreate(this.#ofNodes, node, () => {
      // The empty entry ends the recursion of a recursive query.
      this.#ofNodes.set(node, []);
      return [...new Set(this.#trace(node))];
    });
  }

  /** Returns the origins of each value of a row, or of each column of a subquery. */
  ofRow(node: SqlNode): Row {
    const inner = withoutParentheses(node);
    if (inner.type === 'query') return this.#rowOf(this.#resolver.columns.ofQuery(inner));
    return (inner.type === 'explicit' && inner.children.length > 1 ? inner.children : [inner]).map((one) =>
      this.of(one),
    );
  }

  ofColumn(column: ResolvedColumn | undefined): Origins {
    if (column === undefined) return PLAIN;
    const origins = this.#resolver.columns.visit(this.#resolver.sourcesOf(column)).flatMap((source) => {
      if (source.type !== 'base') return this.of(source);
      return (
        this.#columns.find((one) => one.column === source.name && one.topic.toLowerCase() === source.topic) ?? PLAIN
      );
    });
    return [...new Set(origins)];
  }

  /** Returns the scope of each SELECT of a query. */
  scopesOf(query: QueryNode): Scope[] {
    const depth = this.tokenAt(query)?.depth;
    return this.#resolver.columns.scopes.all.filter(
      (one) => one.depth === depth && one.start >= query.start && one.start < query.end,
    );
  }

  /** Returns the result columns of each SELECT of a query, with every `*` expanded. */
  ofSelects(query: QueryNode): Row[] {
    return query.selects.map((items) => this.#rowOf(this.#resolver.columns.ofSelect(items)));
  }

  /** Returns the node's first token, or a neighbor of that token. */
  tokenAt({ start }: SqlNode, shift = 0): Token | undefined {
    return this.#tokens[(this.#indexes.get(start) ?? Number.NaN) + shift];
  }

  #rowOf(columns: readonly ResolvedColumn[]): Row {
    this.#hasWideRow ||= columns.length > MAX_COLUMNS;
    return columns.slice(0, MAX_COLUMNS).map((column) => this.ofColumn(column));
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
        return this.ofColumn(this.#resolver.resolve(node));
      case 'call':
        return this.#ofCall(node.name, node.children.slice(0, node.arity));
      case 'case':
        return this.#ofParts(branchesOf(node));
      case 'query':
        return this.ofColumn(this.#resolver.columns.ofQuery(node)[0]);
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
}
