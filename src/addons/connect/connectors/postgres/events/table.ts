/** One version of a captured table: its topic and schemas, and the conversion of its rows to keys and values. */
import { causeText } from '../../../../../base/logger.ts';
import type { Field, StructSchema } from '../../../data/schema.ts';
import { structSchema } from '../../../data/schema-builders.ts';
import { Struct, type Value } from '../../../data/value.ts';
import type { Column, TableDefinition } from '../catalog.ts';
import { type Settings, type TableName, tableId } from '../config/settings.ts';
import type { ColumnType } from '../types/column-type.ts';
import { defaultValue } from '../types/defaults.ts';
import { columnType, isUnsupported } from '../types/type-mapping.ts';
import { envelopeSchema } from './event-schemas.ts';
import { identityAdvice } from './generated-columns.ts';
import { chooseKey } from './table-key.ts';

/** The text of each column. Undefined stands for an unchanged TOAST value, which pgoutput does not send. */
export type Tuple = readonly (string | null | undefined)[];

interface MappedColumn extends Field {
  /** The position in a tuple. */
  readonly index: number;
  readonly type: ColumnType;
}

export class Table implements TableName {
  readonly schema: string;
  readonly name: string;
  readonly id: string;
  readonly topic: string;
  readonly definition: TableDefinition;
  readonly keySchema: StructSchema | null;
  readonly envelopeSchema: StructSchema;
  /** The positions of the key's columns in a tuple. */
  readonly keyIndexes: readonly number[];
  /** The positions of the columns that the key or the value needs. */
  readonly usedIndexes: readonly number[];
  readonly #rowSchema: StructSchema;
  readonly #keyColumns: readonly MappedColumn[];
  readonly #valueColumns: readonly MappedColumn[];
  readonly #settings: Settings;
  readonly #warn: (message: string) => void;

  /** `warn` must drop repeated messages. */
  constructor(definition: TableDefinition, settings: Settings, warn: (message: string) => void) {
    this.schema = definition.schema;
    this.name = definition.name;
    this.id = tableId(definition);
    this.topic = settings.topicOf(definition);
    this.definition = definition;
    this.#settings = settings;
    this.#warn = warn;
    this.#keyColumns = chooseKey(definition, settings, warn).flatMap((column) => this.#map(column, true));
    this.#valueColumns = definition.columns
      .filter(({ name }) => settings.hasColumn(`${this.id}.${name}`))
      .flatMap((column) => this.#map(column, false));
    this.keyIndexes = this.#keyColumns.map(({ index }) => index);
    this.usedIndexes = [...new Set([...this.#valueColumns, ...this.#keyColumns].map(({ index }) => index))];
    const named = (suffix: string): string => settings.schemaName(`${this.topic}.${suffix}`);
    const fieldsOf = (mapped: readonly MappedColumn[]): Field[] => mapped.map(({ name, schema }) => ({ name, schema }));
    this.keySchema =
      this.#keyColumns.length > 0 ? structSchema(fieldsOf(this.#keyColumns), { name: named('Key') }) : null;
    this.#rowSchema = structSchema(fieldsOf(this.#valueColumns), { name: named('Value'), optional: true });
    this.envelopeSchema = envelopeSchema(named('Envelope'), this.#rowSchema);
  }

  key(tuple: Tuple): Struct | null {
    return this.keySchema && new Struct(this.keySchema, this.#values(this.#keyColumns, tuple));
  }

  row(tuple: Tuple): Struct {
    return new Struct(this.#rowSchema, this.#values(this.#valueColumns, tuple));
  }

  #map(column: Column, isKey: boolean): MappedColumn[] {
    const subject = `column ${this.id}.${column.name} has the type ${column.type.name}`;
    if (isUnsupported(column.type)) {
      throw new Error(`${subject}, which kts does not support; add the column to column.exclude.list`);
    }
    const type = columnType(column.type, column.modifier, column.isOptional, this.#settings.types);
    if (type === null) {
      const problem = `${subject}, which Debezium's records leave out`;
      if (isKey)
        throw new Error(`${problem}, but is part of the key; set include.unknown.datatypes or message.key.columns`);
      this.#warn(`${problem}; see include.unknown.datatypes`);
      return [];
    }
    const fallback = defaultValue(column.defaultExpression, column.type, type);
    const schema = fallback === undefined ? type.schema : { ...type.schema, defaultValue: fallback };
    return [
      { name: this.#settings.fieldName(column.name), schema, type, index: this.definition.columns.indexOf(column) },
    ];
  }

  #values(columns: readonly MappedColumn[], tuple: Tuple): Value[] {
    return columns.map((column) => {
      const text = tuple[column.index];
      const { schema, type } = column;
      if (text === null) return schema.optional ? null : (schema.defaultValue ?? type.absent ?? type.parse(type.zero));
      if (text === undefined) {
        if (type.placeholder !== undefined) return type.placeholder;
        // A sink would overwrite the stored value with null, so a warning is not enough.
        if (schema.optional && this.#settings.conversionFailures === 'skip') return null;
        throw new Error(
          `an update lacks the unchanged TOAST value of ${this.#nameOf(column)}, whose type has no placeholder; ` +
            `${identityAdvice(this.definition.absentColumns, 'the table')}; to write null for the changes so far, ` +
            'set event.converting.failure.handling.mode=skip',
        );
      }
      const loss = type.loss?.(text);
      if (loss !== undefined) this.#warn(`in column ${this.#nameOf(column)}, ${loss}`);
      try {
        return type.parse(text);
      } catch (error) {
        return this.#unconvertible(column, causeText(error));
      }
    });
  }

  #nameOf({ index }: MappedColumn): string {
    return `${this.id}.${this.definition.columns[index]?.name}`;
  }

  #unconvertible(column: MappedColumn, reason: string): null {
    const { index, schema } = column;
    const problem = `cannot convert a value of ${this.#nameOf(column)}: ${reason}`;
    // Null in a column with a default would reach consumers as that default.
    const canBeNull = schema.optional && schema.defaultValue === undefined && !this.keyIndexes.includes(index);
    if (!canBeNull || this.#settings.conversionFailures === 'fail') {
      throw new Error(`${problem}; change the column's handling mode, or add it to column.exclude.list`);
    }
    if (this.#settings.conversionFailures === 'warn') this.#warn(`${problem}; such values are written as null`);
    return null;
  }
}
