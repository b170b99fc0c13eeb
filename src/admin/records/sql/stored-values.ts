/**
 * Writes the SQL that reads fields and applies functions to the columns of topics. Once the rows are stored, it avoids
 * calls of JavaScript functions, for the reason that computed-columns.ts gives.
 */
import { writtenMoment } from '../values/moment.ts';
import { numberKey, numberOf } from '../values/number.ts';
import type { ComputedColumns } from './computed-columns.ts';
import { MAX_SMALL, SMALL_UNIT } from './exact-sum.ts';
import { valuesOfCell } from './field-cell.ts';
import { fieldReader, fromSql, JSON_FUNCTIONS, type SqlFunction, type SqlValue } from './json-functions.ts';
import { type Measure, measuresOf } from './simple-select.ts';
import { callsIn, fieldCall, type QueryNode, type SqlNode, withoutParentheses } from './syntax-tree.ts';
import { fieldColumn, generatesRows, type TableLayout } from './table-layout.ts';
import { is, type Token, tokenize } from './tokens.ts';
import { choicesOf, type ValueKinds } from './value-kinds.ts';

/** The name under which the caller must register a function that returns the first value of a packed cell. */
export const FIRST_VALUE = 'kts_first';

/** Sums of amounts below this size have at most 15 digits, so that a double holds them exactly. */
const MAX_AMOUNT_TOTAL = 100 * MAX_SMALL;
/** SQLite's sum of integers fails beyond 2^63. */
const MAX_INTEGER_TOTAL = 2 ** 62;
/** Fails with the same error as a sum of integers beyond 2^63. */
const OVERFLOW = 'abs(-9223372036854775808)';
/** The number of expressions that are visited to analyze a value. It also ends a cycle of aliases. */
const MAX_VISITS = 100;
/** With these, SQLite may evaluate the result columns of many rows before it returns one. */
const BUFFERING = ['distinct', 'by', 'over', 'union', 'except', 'intersect'];

/** The condition is null for null. SQLite compares all other values as filters do. */
const isNoSafeNumber = (value: string): string =>
  `+${value} not between ${Number.MIN_SAFE_INTEGER} and ${Number.MAX_SAFE_INTEGER}`;
const unitsOf = (value: string): string => `cast(round(${value} * ${SMALL_UNIT}) as integer)`;

export interface StoredValuesOptions {
  readonly layout: TableLayout;
  /** Registers a function with SQLite, and returns its name. */
  readonly define: (run: SqlFunction) => string;
  /** Set once all rows are stored. */
  readonly computed?: ComputedColumns | undefined;
}

/** A column that certainly belongs to a topic, and not to a subquery. */
interface TopicColumn {
  /** The table's name and a dot, if the statement has them. */
  readonly qualifier: string;
  readonly name: string;
}

/** Returns the call of an aggregate with another name and argument. */
export type AggregateCall = (name: string, argument: string) => string;

/** No other string of this form holds the same number. */
const PLAIN_INTEGER = /^(?:0|-?[1-9]\d*)$/;

/** Values are equal if their keys are. That does not hold for times, or for a number and a string such as "007". */
function equalityKey(value: SqlValue): SqlValue {
  if (typeof value === 'string' && !PLAIN_INTEGER.test(value)) return `"${value}`;
  const number = numberOf(fromSql(value));
  return number === undefined ? null : numberKey(number);
}

/** Returns the result columns that are evaluated only for the returned rows, which may be a small part of a topic. */
function lazyColumns(tokens: readonly Token[], { selects: [items = []] }: QueryNode): (SqlNode | undefined)[] {
  if (tokens.some((token) => token.depth === 0 && is(token, ...BUFFERING))) return [];
  const uses = (alias?: string) => tokens.filter(({ kind, text }) => kind !== 'string' && text.toLowerCase() === alias);
  return items.filter(({ alias }) => uses(alias).length <= 1).map(({ value }) => value);
}

/** Subqueries are costly to repeat, and repeated comparisons grow exponentially when they are nested. */
function isCheap(values: readonly SqlNode[], kinds: ValueKinds): boolean {
  const nodes = [...values];
  for (const node of nodes) {
    if (nodes.length > MAX_VISITS || (node.type === 'query' && node.selects.length > 0)) return false;
    nodes.push(...(node.type === 'column' ? (kinds.definitionsOf(node.name) ?? []) : node.children));
  }
  return nodes.filter((node) => 'isNegated' in node || node.type === 'case').length <= 2;
}

export class StoredValues {
  readonly #sql: string;
  readonly #options: StoredValuesOptions;
  readonly #measures: ReadonlyMap<SqlNode, Measure> | undefined;
  readonly #generatesRows: boolean;
  readonly #kinds: ValueKinds;
  readonly #lazyColumns: readonly (SqlNode | undefined)[];
  /** Whether evaluating an expression again gives the same value, and reads no field with JavaScript. */
  readonly #isRepeatable: boolean;

  constructor(sql: string, root: QueryNode, kinds: ValueKinds, options: StoredValuesOptions) {
    const tokens = tokenize(sql);
    this.#sql = sql;
    this.#options = options;
    this.#measures = options.layout.isMerged ? measuresOf(tokens, root) : undefined;
    this.#generatesRows = generatesRows(tokens);
    this.#kinds = kinds;
    this.#lazyColumns = lazyColumns(tokens, root);
    this.#isRepeatable = callsIn(root).every((call) =>
      call.name in JSON_FUNCTIONS ? (this.#cellOf(call) ?? this.#fieldOfColumn(call)) : !call.name.startsWith('random'),
    );
  }

  /** Translates `JSON` or `JSONS`. Like the other methods, it returns undefined if it does not apply to the node. */
  field(node: SqlNode): string | undefined {
    const cell = this.#cellOf(node);
    if (cell === undefined) {
      if (this.#options.computed === undefined || this.#lazyColumns.includes(node)) return undefined;
      const field = this.#fieldOfColumn(node);
      return field && this.#apply(field.column, field.read);
    }
    // Only blobs sort this late. Like the call and unlike a column, the expression has no affinity or collation.
    const read = (column: string) => `iif(${column} >= x'', ${FIRST_VALUE}(${column}), ${column})`;
    return this.#options.computed?.totalOf(`${cell.name} >= x''`)
      ? this.#apply(cell, read)
      : read(cell.qualifier + cell.name);
  }

  /** Passes the values of a field to `run`, which must return null for none. */
  withValues(node: SqlNode, run: (values: unknown[]) => SqlValue): string | undefined {
    const cell = this.#cellOf(node);
    if (cell !== undefined) return this.#call(cell, (value) => run(valuesOfCell(value)));
    const [column, path] = node.children;
    if (node.type !== 'call' || node.name !== 'json' || path?.type !== 'string') return undefined;
    const read = fieldReader(path.text);
    return this.withValue(column as SqlNode, (text) => run(read(text)));
  }

  /** Passes a column of a topic to `run`, which must return null for null. */
  withValue(node: SqlNode, run: (value: SqlValue) => SqlValue): string | undefined {
    const column = this.#columnOf(withoutParentheses(node));
    return column && this.#call(column, run);
  }

  /** Returns an expression that evaluates `native` in rows where the values are numbers or null, and `call` in others. */
  unlessNumbers(values: readonly SqlNode[], texts: readonly string[], call: string, native: string): string {
    if (this.#options.computed === undefined || !this.#isRepeatable || !isCheap(values, this.#kinds)) return call;
    return `iif(${texts.map(isNoSafeNumber).join(' or ')}, ${call}, ${native})`;
  }

  /** Returns whether the node is a number or null in all rows, so that SQLite orders it correctly. */
  hasOnlyNumbers(node: SqlNode): boolean {
    const isNumber = (source: SqlNode) =>
      source.type === 'call' && source.name === 'sum'
        ? this.#sumType(source.children[0] as SqlNode) !== undefined
        : this.#numericColumn(source) !== undefined;
    return this.#sourcesOf(node)?.every(isNumber) ?? false;
  }

  /**
   * Translates a sum to SQLite's own aggregates, which either give the result of `ExactSum` or fail with an integer
   * overflow. `value` is the translated argument.
   */
  sum(argument: SqlNode, value: string, aggregate: AggregateCall): string | undefined {
    const type = this.#sumType(argument);
    if (type !== 'amount') return type && aggregate('sum', value);
    const units = aggregate('sum', unitsOf(value));
    const divisor = `iif(${aggregate('total', `typeof(${value}) = 'real'`)}, ${SMALL_UNIT}.0, ${SMALL_UNIT})`;
    return `iif(abs(${units}) >= ${MAX_AMOUNT_TOTAL * SMALL_UNIT}, ${OVERFLOW}, ${units} / ${divisor})`;
  }

  #sumType(argument: SqlNode): 'integer' | 'amount' | undefined {
    const { computed } = this.#options;
    const columns = this.#sourcesOf(argument)?.map((source) => this.#numericColumn(source));
    if (computed === undefined || !columns?.every((column) => column !== undefined)) return undefined;
    const totalOf = (expression: (column: string) => string) =>
      columns.reduce((sum, column) => sum + computed.totalOf(expression(column)), 0);
    const size = totalOf((column) => `abs(${column})`);
    if (totalOf((column) => `typeof(${column}) = 'real'`) === 0)
      return size < MAX_INTEGER_TOTAL ? 'integer' : undefined;
    if (size >= MAX_AMOUNT_TOTAL || !this.#isRepeatable) return undefined;
    return totalOf((column) => `${unitsOf(column)} / ${SMALL_UNIT}.0 != ${column}`) === 0 ? 'amount' : undefined;
  }

  /** Follows aliases and choices such as `coalesce` to the expressions that can supply the node's value. */
  #sourcesOf(node: SqlNode): SqlNode[] | undefined {
    const [queue, sources] = [[node], [] as SqlNode[]];
    for (const next of queue) {
      if (queue.length > MAX_VISITS) return undefined;
      const value = withoutParentheses(next);
      const isAlias = value.type === 'column' && !this.#generatesRows;
      const inner = isAlias ? this.#kinds.definitionsOf(value.name) : choicesOf(value);
      if (inner === undefined) sources.push(value);
      else queue.push(...inner);
    }
    return sources;
  }

  /** Returns the column that holds a field, or the text of a small integer, if it is always a number or null. */
  #numericColumn(node: SqlNode): string | undefined {
    const { computed } = this.#options;
    const field = this.#fieldOfColumn(node);
    const text = this.#sql.slice(node.start, node.end);
    const column = /^(?:-?\d{1,9}|null)$/i.test(text)
      ? text
      : (this.#cellOf(node)?.name ?? (field && computed?.nameOf(field.read(field.column.name))));
    return column !== undefined && computed?.totalOf(isNoSafeNumber(column)) === 0 ? column : undefined;
  }

  /** Translates the equality of two tables' fields, so that a join need not compare every pair of rows. */
  equality(left: SqlNode, right: SqlNode): string | undefined {
    const { computed, define } = this.#options;
    const [a, b] = [left, right].map((node) => this.#fieldOfColumn(withoutParentheses(node)));
    if (computed === undefined || a === undefined || b === undefined || a.column.qualifier === b.column.qualifier)
      return undefined;
    const values = [a, b].map(({ column, read }) => read(column.name));
    if (!this.#haveEqualityKeys(values)) return undefined;
    const [first, second] = values.map((value) => computed.nameOf(`${define(equalityKey)}(${value})`));
    if (first === undefined || second === undefined) return undefined;
    for (const name of [first, second]) computed.addIndex(name);
    const keys = [a.column.qualifier + first, b.column.qualifier + second];
    // As in `#apply`. The call also hides the column from SQLite's planner.
    const hidden = [a, b].map(({ column }, side) => `iif(1, ${keys[side]}, ${column.qualifier}${column.name})`);
    const equality = `iif(1, ${hidden[0]} = ${hidden[1]}, 1)`;
    // Repeating the equality keeps both original columns in the statement.
    const forms = [`(${hidden[0]} = ${keys[1]} and ${equality})`, `(${keys[0]} = ${hidden[1]} and ${equality})`];
    computed.equalities.set(equality, forms);
    return equality;
  }

  #haveEqualityKeys(expressions: readonly string[]): boolean {
    const found = { time: false, number: false, numberAsText: false };
    const note = this.#options.define((value) => {
      if (typeof value !== 'string') found.number ||= value !== null;
      else if (numberOf(value) === undefined) found.time ||= writtenMoment(value) !== undefined;
      else found.numberAsText ||= !PLAIN_INTEGER.test(value);
      return null;
    });
    this.#options.computed?.totalOf(expressions.map((expression) => `${note}(${expression})`).join(' + '));
    return !found.time && !(found.number && found.numberAsText);
  }

  #call(column: TopicColumn, run: SqlFunction): string {
    const name = this.#options.define(run);
    return this.#apply(column, (argument) => `${name}(${argument})`);
  }

  #apply({ qualifier, name }: TopicColumn, expression: (column: string) => string): string {
    const computed = this.#options.computed?.nameOf(expression(name));
    // The original column stays in the statement, because SQLite orders a join's matches by the columns that it uses.
    return computed === undefined
      ? expression(qualifier + name)
      : `iif(1, ${qualifier}${computed}, ${qualifier}${name})`;
  }

  /** Returns the column that stores the field of `JSON(msg, 'path')`, if the node is such a call and there is one. */
  #cellOf(node: SqlNode): TopicColumn | undefined {
    const call = fieldCall(node);
    const { fields } = this.#options.layout;
    if (call === undefined || fields.length === 0) return undefined;
    const index = fields.findIndex(({ path, measure }) => path === call.path && measure === this.#measures?.get(node));
    return { qualifier: this.#qualifierOf(call.column), name: fieldColumn(index) };
  }

  /** Handles a call such as `JSON(msg, 'path')` or `JSONS(key, 'path')` on a column that is stored whole. */
  #fieldOfColumn(node: SqlNode): { readonly column: TopicColumn; read(column: string): string } | undefined {
    const [text, path] = node.children;
    if (node.type !== 'call' || !(node.name in JSON_FUNCTIONS) || path?.type !== 'string') return undefined;
    const column = this.#columnOf(text as SqlNode);
    return column && { column, read: (name) => `${node.name}(${name}, ${this.#sql.slice(path.start, path.end)})` };
  }

  #columnOf(node: SqlNode): TopicColumn | undefined {
    if (node.type !== 'column' || !this.#options.layout.directColumns.some((name) => name === node.name))
      return undefined;
    return { qualifier: this.#qualifierOf(node), name: `"${node.name}"` };
  }

  #qualifierOf({ start, end }: SqlNode): string {
    const column = this.#sql.slice(start, end);
    return column.slice(0, tokenize(column).at(-1)?.start);
  }
}
