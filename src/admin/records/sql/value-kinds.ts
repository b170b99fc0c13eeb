/** Infers what the expressions of a statement hold, so that SQLite keeps the comparisons that it gets right. */
import { getOrCreate } from '../../../base/maps.ts';
import { ColumnResolver } from './column-resolver.ts';
import type { ColumnSource, ResolvedColumn } from './result-columns.ts';
import { branchesOf, type QueryNode, type SqlNode, type SyntaxTree } from './syntax-tree.ts';

export type ValueKind =
  /** A result of `JSON()`. */
  | 'field'
  /** A result of `JSON()` or any other value, such as `coalesce(JSON(…), 0)` or `json_extract(…)`. */
  | 'mixed'
  /** `key` or `msg`. */
  | 'stored'
  /** `key` or `msg` within `unquote()`. Any remaining quotes are content. */
  | 'unquoted'
  | 'timespan'
  | 'date'
  | 'number'
  | 'text'
  /** A value with a collation or a cast, a blob or a row. SQLite's rules apply to it. */
  | 'explicit';

const COLUMNS: ReadonlyMap<string, ValueKind> = new Map([
  ['partition', 'number'],
  ['offset', 'number'],
  ['timespan', 'timespan'],
  ['date', 'date'],
  ['key', 'stored'],
  ['msg', 'stored'],
  ['headers', 'text'],
]);
const NUMERIC_FUNCTIONS = new Set(
  `abs avg ceil ceiling count cume_dist dense_rank floor instr json_array_length julianday length ntile octet_length
   percent_rank random rank round row_number sign total unicode unixepoch`.split(/\s+/),
);
/** Functions that return one of their arguments. */
const SELECTING_FUNCTIONS = new Set(['min', 'max', 'coalesce', 'ifnull', 'iif', 'if']);
/** Functions that return their first argument, or a default that is their third. */
const PASSING_FUNCTIONS = new Set(
  'nullif first_value last_value nth_value lag lead likely unlikely likelihood'.split(' '),
);

export function holdsFields(kind: ValueKind | undefined): boolean {
  return kind === 'field' || kind === 'mixed';
}

export function isWholeText(kind: ValueKind): boolean {
  return kind === 'stored' || kind === 'unquoted';
}

function merged(all: readonly ValueKind[]): ValueKind {
  const kinds = [...new Set(all)];
  if (kinds.length <= 1) return kinds[0] ?? 'explicit';
  if (kinds.includes('explicit')) return 'explicit';
  // Quotes must not be removed twice. The quote check reports a comparison with any that remain.
  if (kinds.every(isWholeText)) return 'unquoted';
  if (kinds.some(holdsFields)) return 'mixed';
  return kinds.every((kind) => kind === 'number' || kind === 'timespan') ? 'number' : 'text';
}

/** Operators and functions pass the collation of an operand on. */
function hasCollation({ type, children }: SqlNode): boolean {
  return type === 'collate' || (type !== 'query' && type !== 'condition' && children.some(hasCollation));
}

const defaultKind = (name = ''): ValueKind => COLUMNS.get(name) ?? 'mixed';

export class ValueKinds {
  readonly resolver: ColumnResolver;
  readonly #ofColumns = new Map<ResolvedColumn, ValueKind>();
  readonly #ofNodes = new Map<SqlNode, ValueKind>();

  constructor(tree: SyntaxTree) {
    this.resolver = new ColumnResolver(tree);
  }

  of(node: SqlNode): ValueKind {
    const kind = this.#ofNodes.get(node) ?? this.#infer(node);
    this.#ofNodes.set(node, kind);
    return kind;
  }

  /** Returns the kinds of a query's result columns, given their names. */
  ofColumns(query: QueryNode, names: readonly string[]): ValueKind[] {
    const columns = this.resolver.columns.ofQuery(query);
    return names.map((name, index) =>
      this.#ofColumn(columns.length === names.length ? columns[index] : undefined, name),
    );
  }

  #ofAll(sources: readonly ColumnSource[]): ValueKind {
    const values = sources.filter(({ type }) => type !== 'null' && type !== 'condition');
    return merged(values.map((value) => (value.type === 'base' ? defaultKind(value.name) : this.of(value))));
  }

  #ofColumn(column: ResolvedColumn | undefined, name?: string): ValueKind {
    if (column === undefined) return defaultKind(name);
    return getOrCreate(this.#ofColumns, column, () => {
      // In a recursive query, a column may be computed from itself.
      this.#ofColumns.set(column, defaultKind(column.name));
      const sources = this.resolver.sourcesOf(column);
      // Keys and values keep their rules in a union with a label, such as 'total'.
      const kind = this.#ofAll(sources.filter(({ type }) => type !== 'string'));
      return kind === 'stored' ? kind : this.#ofAll(sources);
    });
  }

  #infer(node: SqlNode): ValueKind {
    const { children } = node;
    if (hasCollation(node)) return 'explicit';
    switch (node.type) {
      case 'column':
        return this.#ofColumn(this.resolver.resolve(node), node.name);
      case 'call':
        return this.#ofCall(node.name, children.slice(0, node.arity));
      case 'query':
        if (node.selects.some((items) => items.length > 1)) return 'explicit';
        return this.#ofColumn(this.resolver.columns.ofQuery(node)[0]);
      case 'case':
        return this.#ofAll(branchesOf(node));
      case 'group':
      case 'sort':
        return this.#ofAll(children);
      case 'extraction':
        return 'mixed';
      case 'string':
      case 'textual':
        return 'text';
      case 'null':
      case 'explicit':
        return 'explicit';
      default:
        return 'number';
    }
  }

  #ofCall(name: string, args: readonly SqlNode[]): ValueKind {
    if (name === 'json') return 'field';
    if (name === 'json_extract' || name === 'jsonb_extract') return 'mixed';
    if (name === 'unquote' && isWholeText(this.#ofAll(args))) return 'unquoted';
    if (NUMERIC_FUNCTIONS.has(name)) return 'number';
    if (name === 'sum') return holdsFields(this.#ofAll(args)) ? 'mixed' : 'number';
    if (SELECTING_FUNCTIONS.has(name)) return this.#ofAll(args);
    return PASSING_FUNCTIONS.has(name) ? this.#ofAll(args.filter((_, index) => index !== 1)) : 'text';
  }
}
