/** How the text of a PostgreSQL type becomes a Connect value. */
import type { PrimitiveType, Schema } from '../../../data/schema.ts';
import type { Value } from '../../../data/value.ts';

/** A type from the catalog. A domain is replaced by its base type. */
export interface PostgresType {
  readonly name: string;
  /** Whether the type is in `pg_catalog` or belongs to an extension, so that its name says what it is. */
  readonly isStandard: boolean;
  /** The modifier that a domain gives its base type, or -1. */
  readonly modifier: number;
  readonly isDomain: boolean;
  readonly labels?: readonly string[] | undefined;
  readonly element?: PostgresType | undefined;
  /** For money, the number of fraction digits in the database's locale. */
  readonly scale?: number | undefined;
}

export interface ColumnType {
  readonly schema: Schema;
  /** Throws a RangeError if the schema cannot hold the value. */
  readonly parse: (text: string) => Value;
  /** Returns what Debezium's format loses of this value, if anything, with the way out. */
  readonly loss?: ((text: string) => string | undefined) | undefined;
  /** The text of the value that Debezium gives a required column which a delete does not carry. */
  readonly zero: string;
  /** That value, if it is not the one that `zero` parses to. */
  readonly absent?: Value;
  /** The value for an unchanged TOAST value, if the schema can hold one. */
  readonly placeholder?: Value | undefined;
}

export function plainSchema(type: PrimitiveType): Schema {
  return { type, optional: false };
}

/** Returns the schema of a semantic type below `io.debezium`. */
export function debeziumSchema(type: PrimitiveType, name: string, parameters?: Schema['parameters']): Schema {
  return { type, optional: false, name: `io.debezium.${name}`, version: 1, parameters };
}
