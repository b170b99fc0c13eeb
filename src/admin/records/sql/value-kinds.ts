/**
 * Infers what the expressions of a statement hold, so that SQLite keeps the comparisons that it gets right. Names are
 * resolved without scopes: a name that has several definitions gets a kind that covers all of them.
 */
import { getOrCreate } from '../../../base/maps.ts';
import { branchesOf, type QueryNode, type SelectItem, type SqlNode, type SyntaxTree } from './syntax-tree.ts';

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

export function itemName({ value, alias }: SelectItem): string | undefined {
  return alias ?? (value?.type === 'column' ? value.name : undefined);
}

/** Returns the expression of one of `count` result columns, or undefined if the column comes from a `*`. */
export function columnValue(items: readonly SelectItem[], index: number, count: number): SqlNode | undefined {
  const isStar = ({ value }: SelectItem) => value === undefined;
  const firstStar = items.findIndex(isStar);
  if (firstStar < 0 || index < firstStar) return items[index]?.value;
  const fromEnd = items.length - (count - index);
  return fromEnd > items.findLastIndex(isStar) ? items[fromEnd]?.value : undefined;
}

export class ValueKinds {
  /** The expressions that define each name. Undefined stands for a column of a `*`. */
  readonly #definitions = new Map<string, (SqlNode | undefined)[]>();
  readonly #ofNames = new Map<string, ValueKind>();
  readonly #ofNodes = new Map<SqlNode, ValueKind>();

  constructor({ root, queries }: SyntaxTree) {
    for (const [query, names] of queries) {
      const [first = []] = query.selects;
      for (const [index, name] of (names ?? first.map(itemName)).entries()) {
        // Within the outermost query, a topic's column takes precedence over an alias.
        if (name === undefined || (query === root && COLUMNS.has(name))) continue;
        const values = query.selects.map((items) => columnValue(items, index, (names ?? first).length));
        // `select a` passes a name on without defining it.
        const own = values.filter((value) => value?.type !== 'column' || value.name !== name);
        getOrCreate(this.#definitions, name, () => []).push(...own);
      }
    }
  }

  of(node: SqlNode): ValueKind {
    const kind = this.#ofNodes.get(node) ?? this.#infer(node);
    this.#ofNodes.set(node, kind);
    return kind;
  }

  /** Returns the expressions that have this alias. */
  definitionsOf(name: string): readonly SqlNode[] {
    return this.#definitions.get(name)?.filter((value) => value !== undefined) ?? [];
  }

  /** Returns the kinds of a query's result columns, given their names. */
  ofColumns({ selects }: QueryNode, names: readonly string[]): ValueKind[] {
    return names.map((name, index) => {
      const values = selects.map((items) => columnValue(items, index, names.length));
      // SQLite numbers the repeated names of a subquery.
      return this.#ofAll(values, this.#ofName(name.toLowerCase().replace(/:\d+$/, '')));
    });
  }

  #ofAll(values: readonly (SqlNode | undefined)[], ofStar: ValueKind = 'mixed'): ValueKind {
    const results = values.filter((value) => value?.type !== 'null' && value?.type !== 'condition');
    return merged(results.map((value) => (value === undefined ? ofStar : this.of(value))));
  }

  #ofName(name: string): ValueKind {
    const known = this.#ofNames.get(name);
    if (known !== undefined) return known;
    const column = COLUMNS.get(name);
    const values = this.#definitions.get(name) ?? [];
    // A definition may refer to its own name, as `max(date) as date` does.
    this.#ofNames.set(name, column ?? 'mixed');
    if (values.length > 0) this.#ofNames.set(name, merged([this.#ofAll(values), ...(column ? [column] : [])]));
    return this.#ofNames.get(name) as ValueKind;
  }

  #infer(node: SqlNode): ValueKind {
    const { children } = node;
    if (hasCollation(node)) return 'explicit';
    switch (node.type) {
      case 'column':
        return this.#ofName(node.name);
      case 'call':
        return this.#ofCall(node.name, children.slice(0, node.arity));
      case 'query':
        if (node.selects.some((items) => items.length > 1)) return 'explicit';
        return this.#ofAll(node.selects.map(([item]) => item?.value));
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
