/** Turns records into changes of rows, without access to the database. */
import { DataError } from '../../data/data-error.ts';
import type { SinkRecord } from '../../data/record.ts';
import type { Field } from '../../data/schema.ts';
import type { Value } from '../../data/value.ts';
import { shownName, type TableName, tableName } from './names.ts';
import { EMPTY_TUPLE, type RecordEvent, readEvent, readKey, readNewKey, type Tuple } from './record-parts.ts';
import { planLayout, type RowLayout } from './row-layout.ts';
import type { SinkSettings } from './sink-settings.ts';
import { placeholderTest } from './toast-placeholder.ts';
import { createFormatter, type Formatter, structField } from './value-text.ts';

/** `move` gives a row another key, so that the row keeps the large values that the events of a key change lack. */
export type Operation = 'insert' | 'upsert' | 'update' | 'delete' | 'move' | 'truncate';

/** The form of a statement. */
export interface Target {
  /** Equal for targets whose changes can share a statement. */
  readonly id: string;
  readonly operation: Operation;
  readonly table: TableName;
  readonly tableId: string;
  readonly layout: RowLayout;
  /** The positions of the columns that hold the TOAST placeholder. */
  readonly unavailable: readonly number[];
}

export interface Change {
  readonly target: Target;
  /** One value per column. A move has the old key, followed by the new key. */
  readonly values: readonly Value[];
  /** Identifies the rows that the change affects. Empty without a primary key. */
  readonly rowIds: readonly string[];
}

const NO_COLUMNS: RowLayout = { columns: [], keyCount: 0, declared: [] };

function haveSameFields(a: readonly Field[], b: readonly Field[]): boolean {
  if (a === b) return true;
  return a.length === b.length && a.every(({ name, schema }, at) => name === b[at]?.name && schema === b[at].schema);
}

/** The records that have the same table and the same schemas. */
class Shape {
  readonly layout: RowLayout;
  readonly #table: TableName;
  readonly #tableId: string;
  readonly #keyFields: readonly Field[];
  readonly #rowFields: readonly Field[];
  readonly #keyFormatters: readonly Formatter[];
  readonly #targets = new Map<string, Target>();

  constructor(table: TableName, layout: RowLayout, key: Tuple, row: Tuple, settings: SinkSettings) {
    this.layout = layout;
    this.#table = table;
    this.#tableId = JSON.stringify([table.schema, table.name]);
    this.#keyFields = key.fields;
    this.#rowFields = row.fields;
    const keys = layout.columns.slice(0, layout.keyCount);
    this.#keyFormatters = keys.map(({ field, type }) => createFormatter(field.schema, type, settings));
  }

  matches(key: Tuple, row: Tuple): boolean {
    return haveSameFields(this.#keyFields, key.fields) && haveSameFields(this.#rowFields, row.fields);
  }

  target(operation: Operation, unavailable: readonly number[] = []): Target {
    const variant = unavailable.length === 0 ? operation : `${operation} ${unavailable}`;
    const cached = this.#targets.get(variant);
    if (cached !== undefined) return cached;
    const columns = this.layout.columns.map(({ name, type, isKey, field }) => {
      const { schema } = field;
      return [name, type, isKey, schema.type, schema.name, schema.type === 'array' && schema.items.name];
    });
    const id = JSON.stringify([this.#tableId, variant, columns]);
    const target = { id, operation, table: this.#table, tableId: this.#tableId, layout: this.layout, unavailable };
    this.#targets.set(variant, target);
    return target;
  }

  /** `values` starts with the key. */
  rowIds(values: readonly Value[]): string[] {
    if (this.layout.keyCount === 0) return [];
    const texts = this.#keyFormatters.map((format, at) => {
      const value = values[at] ?? null;
      if (value !== null) return format(value);
      throw new DataError(`the key field ${shownName(this.layout.columns[at]?.field.name ?? '')} is null`);
    });
    return [`${this.#tableId}${texts.join('\0')}`];
  }
}

/** Plans the records of one batch. */
export class ChangePlanner {
  readonly #settings: SinkSettings;
  readonly #orderedTopics: ReadonlySet<string>;
  readonly #isPlaceholder: (value: Value) => boolean;
  readonly #sourceFields: readonly string[];
  readonly #shapes = new Map<string, Shape>();

  /**
   * `orderedTopics` have one partition. In other topics the events of the new key may overtake a key change, and a move
   * could then bring back a deleted row.
   */
  constructor(settings: SinkSettings, orderedTopics: ReadonlySet<string>) {
    this.#settings = settings;
    this.#orderedTopics = orderedTopics;
    this.#isPlaceholder = placeholderTest(settings.placeholder);
    this.#sourceFields = Array.from(settings.tableFormat.matchAll(/\$\{source\.(\w+)\}/g), (match) => match[1] ?? '');
  }

  /** Throws a DataError for a record that cannot be written. */
  plan(record: SinkRecord): Change[] {
    const settings = this.#settings;
    const event = readEvent(record, settings);
    if (event.kind === 'truncate') {
      if (!settings.truncates) return [];
      return [{ target: this.#shape(record, event, EMPTY_TUPLE).target('truncate'), values: [], rowIds: [] }];
    }
    // A tombstone has no `source` block. The delete event before it has removed the row.
    const lacksTable = record.value === null && this.#sourceFields.length > 0;
    if (event.kind === 'delete' && (!settings.deletes || lacksTable)) return [];
    const key = readKey(record, event.row, settings);
    const shape = this.#shape(record, event, key);
    const unavailable: number[] = [];
    const values = shape.layout.columns.map(({ isKey, index, field }, at) => {
      const value = (isKey ? key : event.row).values[index] ?? null;
      if (value === null) return settings.replacesNull ? (field.schema.defaultValue ?? null) : null;
      if (!isKey && this.#isPlaceholder(value)) unavailable.push(at);
      return value;
    });
    const rowIds = shape.rowIds(values);
    if (event.kind === 'write') return [{ target: shape.target(settings.insertMode, unavailable), values, rowIds }];
    return [...this.#planMove(record, shape, values), { target: shape.target('delete'), values, rowIds }];
  }

  #planMove(record: SinkRecord, shape: Shape, oldKey: readonly Value[]): Change[] {
    if (this.#settings.insertMode !== 'upsert' || !this.#orderedTopics.has(record.origin.topic)) return [];
    const keyFields = shape.layout.columns.map(({ field }) => field);
    const newKey = readNewKey(record, keyFields);
    if (newKey === null) return [];
    const rowIds = [...shape.rowIds(oldKey), ...shape.rowIds(newKey)];
    // The keys are equal if the change affects only fields that are not in the sink's key.
    return rowIds[0] === rowIds[1] ? [] : [{ target: shape.target('move'), values: [...oldKey, ...newKey], rowIds }];
  }

  #shape({ topic }: SinkRecord, { kind, row, source }: RecordEvent, key: Tuple): Shape {
    const sourceField = (name: string): string => {
      const value = structField(source, name);
      if (typeof value === 'string') return value;
      throw new DataError(`the table name needs source.${name}, which the record lacks; use a Debezium change event`);
    };
    const id = [kind, topic, ...this.#sourceFields.map(sourceField)].join('\0');
    const cached = this.#shapes.get(id);
    if (cached?.matches(key, row)) return cached;
    const table = tableName(this.#settings, topic, sourceField);
    const layout = kind === 'truncate' ? NO_COLUMNS : planLayout(topic, key.fields, row.fields, this.#settings);
    const shape = new Shape(table, layout, key, row, this.#settings);
    this.#shapes.set(id, shape);
    return shape;
  }
}
