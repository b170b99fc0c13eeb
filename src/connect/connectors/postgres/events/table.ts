/** One version of a captured table: its topic and schemas, and the conversion of its rows to keys and values. */
import { causeText } from '../../../../base/logger.ts';
import type { Field, StructSchema } from '../../../data/schema.ts';
import { structSchema } from '../../../data/schema-builders.ts';
import { Struct, type Value } from '../../../data/value.ts';
import type { AbsentColumn, Column, KeyProblem, TableDefinition } from '../catalog.ts';
import { type Settings, type TableName, tableId } from '../config/settings.ts';
import type { ColumnType } from '../types/column-type.ts';
import { defaultValue } from '../types/defaults.ts';
import { columnType, isUnsupported } from '../types/type-mapping.ts';
import { envelopeSchema } from './event-schemas.ts';
import { generatedKeyAdvice, identityAdvice, orPublish } from './generated-columns.ts';

/** The text of each column. Undefined stands for an unchanged TOAST value, which pgoutput does not send. */
export type Tuple = readonly (string | null | undefined)[];

interface MappedColumn extends Field {
  /** The position in a tuple. */
  readonly index: number;
  readonly type: ColumnType;
}

const KEY_PROBLEMS: Readonly<Record<KeyProblem, string>> = {
  partial: 'has a partial unique index as its key, so different rows can have the same key',
  nullable: 'has a unique index with a nullable column as its key, so different rows can have the same key',
  deferrable:
    'has a deferrable key, so a transaction that moves a key from one row to another can delete that row from a copy or a compacted topic',
  generated: 'has a generated column in its key, and PostgreSQL does not send that column',
  unknown: 'has changes without a key, because the table was dropped or the changes lack a column of its current key',
};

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
    const { columns } = definition;
    const idOf = (column: Pick<Column, 'name'>): string => `${this.id}.${column.name}`;
    const custom = settings.keyColumns.flatMap((pattern) => columns.filter((column) => pattern.test(idOf(column))));
    if (custom.length === 0 && definition.keyProblem !== undefined) this.#reportKey(definition.keyProblem);
    for (const column of definition.absentColumns) this.#reportAbsent(column, idOf(column));
    const primary = definition.key.flatMap((key) => columns.filter((column) => column.name === key));
    this.#keyColumns = [...new Set(custom.length > 0 ? custom : primary)].flatMap((column) => this.#map(column, true));
    this.#valueColumns = columns
      .filter((column) => settings.hasColumn(idOf(column)))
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

  #reportKey(problem: KeyProblem): void {
    const message = `table ${this.id} ${KEY_PROBLEMS[problem]}`;
    const { key, absentColumns } = this.definition;
    const absent = absentColumns.filter(({ name }) => key.includes(name));
    if (problem === 'generated') throw new Error(`${message}; ${generatedKeyAdvice(absent)}`);
    this.#warn(`${message}; choose the key with message.key.columns`);
  }

  /** A column that is not generated may just be newer than the change. */
  #reportAbsent(column: AbsentColumn, id: string): void {
    const isGenerated = column.generation !== null;
    if (this.#settings.keyColumns.some((pattern) => pattern.test(id))) {
      const problem = `message.key.columns selects ${id}, but PostgreSQL does not send that column`;
      if (isGenerated) throw new Error(`${problem} because it is generated; ${generatedKeyAdvice([column])}`);
      this.#warn(`${problem}, so different rows can have the same key; check the publication's column list`);
    } else if (isGenerated && this.#settings.hasColumn(id)) {
      const advice = orPublish([column], 'leave the column out with column.exclude.list or column.include.list');
      this.#warn(`only a snapshot has the generated column ${id}, so its value in a copy goes stale; ${advice}`);
    }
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
