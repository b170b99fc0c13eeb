/** Finds the column that a name refers to, by SQLite's rules for scopes. */
import { getOrCreate } from '../../base/maps.ts';
import { type Aliases, findAliases } from './aliases.ts';
import { type ColumnSource, type ResolvedColumn, ResultColumns } from './result-columns.ts';
import { type Scope, withMembers } from './scopes.ts';
import {
  type ColumnNode,
  isTopicColumn,
  type QueryNode,
  type SqlNode,
  type SyntaxTree,
  withoutParentheses,
} from './syntax-tree.ts';

/** The aliases of a SELECT, which the clauses after the position `end` can use. */
interface OwnAliases {
  readonly columns: readonly ResolvedColumn[];
  readonly end: number;
}

export class ColumnResolver {
  readonly columns: ResultColumns;
  readonly aliases: Aliases;
  readonly #ownAliases = new Map<Scope | undefined, OwnAliases>();
  /** The query that each term of ORDER BY sorts. */
  readonly #sorted = new Map<SqlNode, QueryNode>();
  readonly #guesses = new Map<string, ResolvedColumn>();
  readonly #sources = new Map<ResolvedColumn, readonly ColumnSource[]>();

  constructor(tree: SyntaxTree) {
    this.columns = new ResultColumns(tree);
    this.aliases = findAliases(tree);
    for (const query of tree.queries.keys()) {
      for (const { type, children } of query.children)
        if (type === 'sort') this.#sorted.set(withoutParentheses(children[0] as SqlNode), query);
      for (const items of query.selects) {
        const columns = this.columns.ofSelect(items.filter(({ alias }) => alias !== undefined));
        const last = items.findLast(({ value }) => value !== undefined)?.value;
        if (last && columns.length > 0)
          this.#ownAliases.set(this.columns.scopes.at.get(last.start), { columns, end: last.end });
      }
    }
  }

  /** Returns undefined for a name that the statement does not define, such as `rowid`. */
  resolve(node: ColumnNode): ResolvedColumn | undefined {
    const { columns } = this;
    const sorted = node.table === undefined ? this.#sorted.get(node) : undefined;
    // ORDER BY prefers the result columns.
    let column = sorted && columns.find(columns.ofQuery(sorted), node.name);
    for (let scope = columns.scopes.at.get(node.start); scope && !column; scope = scope.outer)
      column = this.#inScope(scope, node);
    return column ?? this.#guess(node.name);
  }

  /** Follows a column through the queries that only pass it on. */
  sourcesOf(column: ResolvedColumn): readonly ColumnSource[] {
    return getOrCreate(this.#sources, column, () => {
      const found: ColumnSource[] = [];
      const reached = new Set<ResolvedColumn | SqlNode>([column]);
      for (const item of reached) {
        const source = item.type === 'column' ? (this.resolve(item) ?? item) : item;
        if (source.type !== 'derived') found.push(source);
        else for (const next of this.columns.visit(this.#sources.get(source) ?? source.sources)) reached.add(next);
      }
      return found;
    });
  }

  #inScope(scope: Scope, { name, table, start }: ColumnNode): ResolvedColumn | undefined {
    const { columns } = this;
    const tables = table === undefined ? scope.tables : columns.tablesNamed(scope, table);
    const column = tables?.length ? columns.find(columns.join(tables).columns, name) : undefined;
    if (column !== undefined || table !== undefined) return column;
    const own = this.#ownAliases.get(scope);
    return own && start >= own.end ? columns.find(own.columns, name) : undefined;
  }

  /**
   * Combines all columns that have the name. This covers a name that is not in the enclosing scopes, because a WITH query
   * also sees the scopes in which it is used.
   */
  #guess(name: string): ResolvedColumn | undefined {
    const isInTopics = isTopicColumn(name);
    const values = this.aliases.get(name)?.filter((value) => value !== undefined) ?? [];
    if (!isInTopics && values.length === 0) return undefined;
    return getOrCreate(this.#guesses, name, (): ResolvedColumn => {
      const tables = isInTopics ? this.columns.scopes.all.flatMap((scope) => withMembers(scope.tables)) : [];
      const topics = new Set(tables.flatMap((table) => (table.queryStart === undefined && table.name) || []));
      const ofTopics = [...topics].map((topic) => ({ type: 'base' as const, name, topic }));
      return { type: 'derived', name, sources: [...ofTopics, ...values] };
    });
  }
}
