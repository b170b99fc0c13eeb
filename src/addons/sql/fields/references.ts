/**
 * Finds the names in a statement that may be fields, and the tables that could supply them. A name that SQLite can resolve
 * by itself is no field, unless the statement has other names that only fields can explain.
 */

import { getOrCreate } from '../../../base/maps.ts';
import { tryOr } from '../../../base/try-or.ts';
import { ColumnResolver } from '../column-resolver.ts';
import { isName, quotedName, type Source } from '../dialect/source.ts';
import { UNNEST_FORM } from '../dialect/unsupported.ts';
import { parseSyntax } from '../parser.ts';
import { FUNCTION_COLUMNS, type ResolvedColumn } from '../result-columns.ts';
import { type Scope, type TableReference, withMembers } from '../scopes.ts';
import { isAggregate } from '../simple-select.ts';
import { sqlError } from '../sql-error.ts';
import {
  callsIn,
  type QueryNode,
  ROW_IDS,
  type SelectItem,
  type SqlNode,
  type SyntaxTree,
  withoutParentheses,
} from '../syntax-tree.ts';
import { is } from '../tokens.ts';

/** A column that holds JSON, and the path within it. */
export interface Reading {
  readonly column: string;
  readonly steps: readonly string[];
  /** The topics, in lower case, whose values the column holds. */
  readonly topics?: readonly string[];
  /** The array whose elements the column holds. With neither `topics` nor `array`, its fields are unknown. */
  readonly array?: Reference;
}

export interface Reference {
  /** The indexes of its tokens. */
  readonly first: number;
  readonly last: number;
  /** The readings of each scope, from the innermost. The first scope that has the field supplies it. */
  readonly readings: readonly (readonly Reading[])[];
  /** Whether the name also means something else, such as an alias, which applies if there is no such field. */
  readonly isOptional: boolean;
  /** For an alias in GROUP BY: the number of its result column. */
  readonly position?: number;
}

const OWN_NAMES = [...ROW_IDS, 'current_date', 'current_time', 'current_timestamp'];
const TABLE_FUNCTIONS = ['unnest', 'json_each', 'json_tree'];

const isUnnest = ({ isFunction, name }: TableReference) => isFunction && name === 'unnest';
const labelOf = ({ alias, name }: TableReference) => alias ?? name;

class ReferenceFinder {
  readonly found: Reference[] = [];
  readonly #source: Source;
  readonly #resolver: ColumnResolver;
  readonly #indexes: ReadonlyMap<number, number>;
  readonly #aliases = new Map<Scope | undefined, { readonly items: readonly SelectItem[]; readonly end: number }>();
  readonly #columns = new Map<TableReference, readonly ResolvedColumn[]>();
  readonly #arrays = new Map<TableReference, Reference>();

  constructor(source: Source, tree: SyntaxTree) {
    this.#source = source;
    this.#resolver = new ColumnResolver(tree);
    this.#indexes = new Map(source.tokens.map(({ start }, at) => [start, at]));
    if (this.#resolver.columns.isIncomplete) return;
    for (const items of [...tree.queries.keys()].flatMap(({ selects }) => selects)) {
      const last = items.findLast(({ value }) => value !== undefined)?.value;
      if (last) this.#aliases.set(this.#scopeAt(last.start), { items, end: last.end });
    }
    for (const at of source.tokens.keys()) if (TABLE_FUNCTIONS.includes(source.calledAt(at) ?? '')) this.#addArray(at);
    this.#visit(tree.root, tree.root, false);
  }

  #scopeAt(position: number | undefined): Scope | undefined {
    return this.#resolver.columns.scopes.at.get(position ?? -1);
  }

  /** The syntax tree omits the arguments of a table function. */
  #addArray(at: number): void {
    const source = this.#source;
    const { start, text } = source.tokens[at] ?? {};
    const table = withMembers(this.#scopeAt(start)?.tables ?? []).find((one) => one.start === start);
    const isPath = isName(source.tokens[at + 2]) && source.calledAt(at + 2) === undefined;
    const array = table && isPath ? this.#add(at + 2, false) : undefined;
    if (text !== 'unnest') return;
    if (table?.alias === undefined || !isPath) {
      throw sqlError(
        'unnest() must follow the topic, with a column and a name for its elements',
        `use: ${UNNEST_FORM}`,
      );
    }
    this.#arrays.set(table, array ?? { first: at + 2, last: at + 2, readings: [], isOptional: true });
  }

  #visit(node: SqlNode, query: QueryNode, prefersAlias: boolean): void {
    const first = this.#indexes.get(node.start) ?? 0;
    const isOwnName = node.type === 'column' && node.table === undefined && OWN_NAMES.includes(node.name);
    const isTable = this.#source.has(first - 1, 'in');
    if (node.type === 'column' && !isOwnName && !isTable) this.#add(first, prefersAlias);
    const { columns } = this.#resolver;
    const key = node.type === 'sort' ? withoutParentheses(node.children[0] as SqlNode) : undefined;
    if (key?.type === 'column' && key.table === undefined && columns.find(columns.ofQuery(query), key.name)) return;
    // In `sum(total) as total … having total > 5`, the name means the sum.
    const isAfterGrouping = node.type === 'sort' || this.#source.has(first - 1, 'having');
    const inner = node.type === 'query' ? node : query;
    const prefers = node.type !== 'query' && !isAggregate(node) && (prefersAlias || isAfterGrouping);
    for (const child of node.children) {
      if (node.type !== 'query' || !this.#addGroupedAlias(child)) this.#visit(child, inner, prefers);
    }
  }

  /** In `created_at::date as date … group by date`, SQLite would group by the topic's column and merge the days. */
  #addGroupedAlias(term: SqlNode): boolean {
    const own = this.#aliases.get(this.#scopeAt(term.start));
    if (term.type !== 'column' || term.table !== undefined || own === undefined || term.start < own.end) return false;
    const index = own.items.findIndex(({ alias, value }) => alias === term.name || value === undefined);
    const value = own.items[index]?.value;
    const isWindowTerm =
      this.#source.tokens[this.#indexes.get(term.start) ?? 0]?.depth !== this.#scopeAt(term.start)?.depth;
    if (value === undefined || isWindowTerm || callsIn(value).some(isAggregate)) return false;
    const first = this.#indexes.get(term.start) ?? 0;
    this.found.push({ first, last: first, readings: [], isOptional: true, position: index + 1 });
    return true;
  }

  #columnOf(table: TableReference, name: string): ResolvedColumn | undefined {
    if (isUnnest(table) || table.members !== undefined) return undefined;
    const { columns } = this.#resolver;
    return columns.find(
      getOrCreate(this.#columns, table, () => columns.join([table]).columns),
      name,
    );
  }

  /** Adds the name that starts at a token, unless it is an ordinary column. */
  #add(first: number, prefersAlias: boolean): Reference | undefined {
    const source = this.#source;
    const last = source.operandEnd(first);
    const parts = Array.from({ length: (last - first) / 2 + 1 }, (_, i) => source.name(first + 2 * i));
    const start = source.tokens[first]?.start ?? 0;
    const name = parts.length === 1 ? parts[0]?.toLowerCase() : undefined;
    const readings: Reading[][] = [];
    let isOptional = false;
    const innermost = this.#scopeAt(start);
    for (let scope = innermost; scope !== undefined && !isOptional; scope = scope.outer) {
      const own = this.#aliases.get(scope);
      const isAlias =
        name !== undefined && own !== undefined && start >= own.end && own.items.some(({ alias }) => alias === name);
      const found = this.#inScope(scope, parts, scope !== innermost);
      if (found !== 'column' && !(isAlias && prefersAlias)) readings.push(found);
      isOptional = isAlias || found === 'column';
      if (isAlias && FUNCTION_COLUMNS.includes(name) && scope.tables.some(isUnnest)) {
        throw sqlError(`the alias '${name}' cannot be used beside unnest()`, 'choose another alias');
      }
    }
    if (readings.every((list) => list.length === 0)) return undefined;
    const reference = { first, last, readings, isOptional };
    this.found.push(reference);
    return reference;
  }

  #inScope(scope: Scope, parts: readonly string[], isOuter: boolean): Reading[] | 'column' {
    const all = withMembers(scope.tables).filter((table) => !isUnnest(table) || this.#arrays.has(table));
    const named = all.filter(
      (table) => labelOf(table) === parts[0]?.toLowerCase() && (parts.length > 1 || isUnnest(table)),
    );
    const [tables, steps] = named.length > 0 ? [named, parts.slice(1)] : [all, parts];
    const qualified = (table: TableReference, column: string) => {
      const label = labelOf(table);
      return label !== undefined && (isOuter || scope.tables.length > 1) ? `${quotedName(label)}.${column}` : column;
    };
    const head = steps[0]?.toLowerCase() ?? '';
    const owner = tables.find((table) => this.#columnOf(table, head));
    if (owner !== undefined) {
      // json_each, which evaluates unnest, has a column `key` too.
      const isHidden = named.length === 0 && FUNCTION_COLUMNS.includes(head) && all.some(isUnnest);
      if (steps.length === 1 && !isHidden) return 'column';
      return [{ column: qualified(owner, quotedName(head)), steps: steps.slice(1) }];
    }
    // The hidden columns of a table function are its arguments.
    const isArgument = tables.some((table) => table.isFunction && !isUnnest(table)) && ['json', 'root'].includes(head);
    const isOwnName = steps.length === 1 && (ROW_IDS.includes(head) || isArgument);
    if (isOwnName || (head === 'main' && all.some((table) => labelOf(table) === steps[1]?.toLowerCase())))
      return 'column';
    return tables.flatMap((table): Reading[] => {
      const array = this.#arrays.get(table);
      if (array !== undefined) return [{ column: qualified(table, 'value'), steps, array }];
      const msg = this.#columnOf(table, 'msg');
      const topics = msg && this.#resolver.sourcesOf(msg).flatMap((one) => (one.type === 'base' && one.topic) || []);
      const path = head === 'value' && steps.length > 1 ? steps.slice(1) : steps;
      return topics?.length ? [{ column: qualified(table, 'msg'), steps: path, topics }] : [];
    });
  }
}

function referencesIn(source: Source, tree: SyntaxTree): readonly Reference[] {
  try {
    return new ReferenceFinder(source, tree).found;
  } catch (error) {
    // SQLite rejects an expression that is deep enough to overflow the stack.
    if (error instanceof RangeError) return [];
    throw error;
  }
}

/** Returns nothing for a statement that SQLite can run as it is. */
export function findReferences(source: Source): readonly Reference[] {
  // SQLite gives the better message for a syntax error.
  const tree = tryOr(() => parseSyntax(source.sql), undefined);
  if (tree === undefined) return [];
  const found = referencesIn(source, tree);
  const hasUnnest = source.tokens.some((token, at) => is(token, 'unnest') && source.has(at + 1, '('));
  return hasUnnest || found.some(({ isOptional }) => !isOptional) ? found : [];
}
