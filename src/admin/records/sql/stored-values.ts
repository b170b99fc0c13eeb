/**
 * Writes the SQL that reads fields and applies functions to the columns of topics. Once the rows are stored, it avoids
 * calls of JavaScript functions, for the reason that computed-columns.ts gives.
 */
import { writtenMoment } from '../values/moment.ts';
import { numberKey, numberOf } from '../values/number.ts';
import type { ComputedColumns } from './computed-columns.ts';
import { MAX_SMALL, SMALL_UNIT } from './exact-sum.ts';
import { valuesOfCell } from './field-cell.ts';
import { fieldReader, fromSql, type SqlFunction, type SqlValue } from './json-functions.ts';
import { type Measure, measuresOf } from './simple-select.ts';
import { fieldCall, type QueryNode, type SqlNode, withoutParentheses } from './syntax-tree.ts';
import { fieldColumn, generatesRows, type TableLayout } from './table-layout.ts';
import { tokenize } from './tokens.ts';

/** The name under which the caller must register a function that returns the first value of a packed cell. */
export const FIRST_VALUE = 'kts_first';

/** Sums of amounts below this size have at most 15 digits, so that a double holds them exactly. */
const MAX_AMOUNT_TOTAL = 100 * MAX_SMALL;
/** SQLite's sum of integers fails beyond 2^63. */
const MAX_INTEGER_TOTAL = 2 ** 62;
/** An index can change the order of a join's rows, so small tables get none. */
const MIN_INDEXED_ROWS = 1_000;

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

export class StoredValues {
  readonly #sql: string;
  readonly #options: StoredValuesOptions;
  readonly #measures: ReadonlyMap<SqlNode, Measure> | undefined;
  readonly #generatesRows: boolean;

  constructor(sql: string, root: QueryNode, options: StoredValuesOptions) {
    const tokens = tokenize(sql);
    this.#sql = sql;
    this.#options = options;
    this.#measures = options.layout.isMerged ? measuresOf(tokens, root) : undefined;
    this.#generatesRows = generatesRows(tokens);
  }

  /** Translates `JSON(msg, 'path')`. Like the other methods, it returns undefined if it does not apply to the node. */
  field(node: SqlNode): string | undefined {
    const cell = this.#cellOf(node);
    if (cell === undefined) {
      const field = this.#fieldOfMsg(node);
      return field && this.#options.computed && this.#apply(field.column, field.read);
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
    const call = fieldCall(node);
    if (call === undefined) return undefined;
    const read = fieldReader(call.path);
    return this.withValue(call.column, (text) => run(read(text)));
  }

  /** Passes a column of a topic to `run`, which must return null for null. */
  withValue(node: SqlNode, run: (value: SqlValue) => SqlValue): string | undefined {
    const column = this.#columnOf(withoutParentheses(node));
    return column && this.#call(column, run);
  }

  /** Returns whether the node is a field that is a number or null in all rows, so that SQLite orders it correctly. */
  hasOnlyNumbers(node: SqlNode): boolean {
    const cell = this.#cellOf(withoutParentheses(node));
    return cell !== undefined && this.#options.computed?.totalOf(`${cell.name} >= ''`) === 0;
  }

  /** Translates the sum of a field to SQLite's own aggregates, if they give the result of `ExactSum` for these rows. */
  sum(node: SqlNode, aggregate: AggregateCall): string | undefined {
    const { computed } = this.#options;
    const cell = this.#cellOf(withoutParentheses(node));
    if (cell === undefined || computed === undefined || this.#generatesRows || !this.hasOnlyNumbers(node))
      return undefined;
    const [{ name }, value] = [cell, cell.qualifier + cell.name];
    const total = computed.totalOf(`abs(${name})`);
    if (computed.totalOf(`typeof(${name}) = 'real'`) === 0)
      return total < MAX_INTEGER_TOTAL ? aggregate('sum', value) : undefined;
    const units = (column: string) => `cast(round(${column} * ${SMALL_UNIT}) as integer)`;
    if (total >= MAX_AMOUNT_TOTAL || computed.totalOf(`${units(name)} / ${SMALL_UNIT}.0 != ${name}`) > 0)
      return undefined;
    const hasFraction = aggregate('total', `typeof(${value}) = 'real'`);
    return `(${aggregate('sum', units(value))} / iif(${hasFraction}, ${SMALL_UNIT}.0, ${SMALL_UNIT}))`;
  }

  /** Translates the equality of two tables' fields, so that a join need not compare every pair of rows. */
  equality(left: SqlNode, right: SqlNode): string | undefined {
    const { computed, define } = this.#options;
    const [a, b] = [left, right].map((node) => this.#fieldOfMsg(withoutParentheses(node)));
    if (computed === undefined || a === undefined || b === undefined || a.column.qualifier === b.column.qualifier)
      return undefined;
    if (computed.totalOf('1') < MIN_INDEXED_ROWS || !this.#haveEqualityKeys([a.read('msg'), b.read('msg')]))
      return undefined;
    const [first, second] = [a, b].map(({ read }) => computed.nameOf(`${define(equalityKey)}(${read('msg')})`));
    if (first === undefined || second === undefined) return undefined;
    for (const name of [first, second]) computed.addIndex(name);
    return `(${a.column.qualifier}${first} = ${b.column.qualifier}${second})`;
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

  /** Handles `JSON(msg, 'path')` in a table that stores whole values. */
  #fieldOfMsg(node: SqlNode): { readonly column: TopicColumn; read(column: string): string } | undefined {
    const call = fieldCall(node);
    const column = call && this.#columnOf(call.column);
    return call && column && { column, read: (text) => `json(${text}, '${call.path.replaceAll("'", "''")}')` };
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
