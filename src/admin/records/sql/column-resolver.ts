/** Finds the column that a name refers to, by SQLite's rules for scopes. */
import { getOrCreate } from '../../../base/maps.ts';
import { findScopes, type Scope, type Scopes, type TableReference } from './scopes.ts';
import {
  COLUMNS,
  type ColumnNode,
  type QueryNode,
  type SelectItem,
  type SqlNode,
  type SyntaxTree,
} from './syntax-tree.ts';

/** A column of a topic, or of a function such as `json_each`. */
interface BaseColumn {
  readonly type: 'base';
  readonly name: string;
  /** In lower case. Undefined for a function. */
  readonly topic: string | undefined;
}

/** A column that a query defines. It has several sources in a compound query, or after a join with USING. */
interface DerivedColumn {
  readonly type: 'derived';
  readonly name: string | undefined;
  readonly sources: readonly (ResolvedColumn | SqlNode)[];
}

export type ResolvedColumn = BaseColumn | DerivedColumn;
export type ColumnSource = BaseColumn | SqlNode;
type Columns = readonly ResolvedColumn[];

const FUNCTION_COLUMNS = ['key', 'value', 'type', 'atom', 'id', 'parent', 'fullkey', 'path'];
/** Limits the columns that are visited for one statement, because nested queries with `*` can multiply them. */
const MAX_COLUMNS = 500_000;

const contains = (outer: SqlNode | undefined, { start }: SqlNode): boolean =>
  outer !== undefined && outer.start <= start && start < outer.end;

/** A column keeps its name in parentheses and with a collation, but not after a `+`. */
function nameOf(node: SqlNode): string | undefined {
  if (node.type === 'column') return node.name;
  const inner = node.type === 'group' || node.type === 'collate' ? node.children[0] : undefined;
  return inner !== undefined && inner.end < node.end ? nameOf(inner) : undefined;
}

export class ColumnResolver {
  readonly scopes: Scopes;
  /** Whether columns beyond MAX_COLUMNS have been left out. */
  isIncomplete = false;
  #columnCount = 0;
  readonly #tree: SyntaxTree;
  /** By their position. */
  readonly #queries: ReadonlyMap<number | undefined, QueryNode>;
  readonly #items: ReadonlyMap<Scope | undefined, readonly SelectItem[]>;
  readonly #ofQueries = new Map<QueryNode, Columns>();
  readonly #ofScopes = new Map<Scope, Map<string | undefined, Columns>>();
  readonly #byName = new Map<Columns, ReadonlyMap<string | undefined, Columns>>();
  readonly #sources = new Map<ResolvedColumn, readonly ColumnSource[]>();

  constructor(tree: SyntaxTree) {
    this.#tree = tree;
    this.scopes = findScopes(tree.tokens);
    const queries = [...tree.queries.keys()];
    this.#queries = new Map(queries.map((query) => [query.start, query]));
    const items = queries.flatMap(({ selects }) => selects.flat());
    this.#items = Map.groupBy(items, ({ start }) => this.scopes.at.get(start));
    // Inner and earlier queries come first, which keeps the recursion shallow.
    for (const query of queries) this.ofQuery(query);
  }

  /** Returns undefined for a name that the statement does not define, such as `rowid`. */
  resolve(node: ColumnNode): ResolvedColumn | undefined {
    const { name, table } = node;
    for (let scope = this.scopes.at.get(node.start); scope !== undefined; scope = scope.outer) {
      // A subquery in FROM cannot see the tables beside it.
      if (scope.tables.some((one) => one.name === undefined && contains(this.#queryOf(one), node))) continue;
      const columns = this.#ofScope(scope, table);
      const column = getOrCreate(this.#byName, columns, () => Map.groupBy(columns, (one) => one.name)).get(name)?.[0];
      if (column !== undefined) return column;
      // The clauses after the result columns can also use their aliases.
      const items = this.#items.get(scope) ?? [];
      const value = table === undefined ? items.find(({ alias }) => alias === name)?.value : undefined;
      if (value !== undefined && !items.some((item) => contains(item.value, node)))
        return { type: 'derived', name, sources: [value] };
    }
    return undefined;
  }

  /** Follows a column through the queries that only pass it on. */
  sourcesOf(column: ResolvedColumn): readonly ColumnSource[] {
    return getOrCreate(this.#sources, column, () => {
      const found: ColumnSource[] = [];
      const reached = new Set<ResolvedColumn | SqlNode>([column]);
      for (const item of reached) {
        const source = item.type === 'column' ? (this.resolve(item) ?? item) : item;
        if (source.type !== 'derived') found.push(source);
        else for (const next of this.#counted(this.#sources.get(source) ?? source.sources)) reached.add(next);
      }
      return found;
    });
  }

  /** Returns the result columns of a query. */
  ofQuery(query: QueryNode): Columns {
    return getOrCreate(this.#ofQueries, query, () => {
      // Only an invalid query refers to itself in its first SELECT.
      this.#ofQueries.set(query, []);
      const [first = [], ...others] = query.selects;
      const names = this.#tree.queries.get(query);
      const columns = this.ofSelect(first).map((column, index) => ({
        type: 'derived' as const,
        name: names?.[index] ?? column.name,
        sources: [column],
      }));
      this.#ofQueries.set(query, columns);
      for (const items of others)
        for (const [index, column] of this.ofSelect(items).entries()) columns[index]?.sources.push(column);
      return columns;
    });
  }

  /** Returns the result columns of one SELECT, with every `*` expanded. */
  ofSelect(items: readonly SelectItem[]): Columns {
    return items.flatMap(({ value, alias, start, table }): Columns => {
      if (value !== undefined) return [{ type: 'derived', name: alias ?? nameOf(value), sources: [value] }];
      const scope = this.scopes.at.get(start);
      return scope === undefined ? [] : this.#counted(this.#ofScope(scope, table));
    });
  }

  /** Returns the columns of joined tables. `onShared` receives each pair that USING or NATURAL merges into one. */
  ofJoin(tables: readonly TableReference[], onShared?: (left: ResolvedColumn, right: ResolvedColumn) => void): Columns {
    const columns: ResolvedColumn[] = [];
    const indexes = new Map<string, number>();
    for (const table of tables) {
      const { using, side } = table;
      const leftCount = columns.length;
      for (const right of this.#counted(this.#ofTable(table))) {
        const { name } = right;
        const index = name === undefined ? leftCount : getOrCreate(indexes, name, () => columns.length);
        const left = index < leftCount ? columns[index] : undefined;
        if (left === undefined || (using !== 'natural' && !using.has(name as string))) {
          columns.push(right);
          continue;
        }
        onShared?.(left, right);
        if (side === 'right') columns[index] = right;
        if (side === 'full') columns[index] = { type: 'derived', name, sources: [left, right] };
      }
    }
    return columns;
  }

  #ofScope(scope: Scope, qualifier: string | undefined): Columns {
    const known = getOrCreate(this.#ofScopes, scope, () => new Map<string | undefined, Columns>());
    return getOrCreate(known, qualifier, () =>
      this.ofJoin(scope.tables.filter(({ qualifiers }) => qualifier === undefined || qualifiers.includes(qualifier))),
    );
  }

  #queryOf(table: TableReference): QueryNode | undefined {
    return this.#queries.get(table.queryStart);
  }

  #ofTable(table: TableReference): Columns {
    const query = this.#queryOf(table);
    if (query !== undefined) return this.ofQuery(query);
    const topic = table.isFunction ? undefined : table.name;
    return (table.isFunction ? FUNCTION_COLUMNS : COLUMNS).map((name) => ({ type: 'base', name, topic }));
  }

  #counted<Item>(columns: readonly Item[]): readonly Item[] {
    this.#columnCount += columns.length;
    this.isIncomplete ||= this.#columnCount > MAX_COLUMNS;
    return this.isIncomplete ? [] : columns;
  }
}
