/** Connect's values. No number loses precision: 64-bit integers are bigints, and decimals keep their scale. */
import type { StructSchema } from './schema.ts';

/**
 * `int64` is a bigint, and the other numeric types are numbers. The logical types Date, Time and Timestamp are Dates.
 * Without a schema, an integer is a bigint, a number is a `float64`, and an object is a Map.
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Date
  | Decimal
  | Struct
  | readonly Value[]
  | ReadonlyMap<Value, Value>;

/** The number `unscaled` times ten to the power of minus `scale`, like Java's BigDecimal. */
export class Decimal {
  readonly unscaled: bigint;
  readonly scale: number;

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled;
    this.scale = scale;
  }
}

/** A value with named fields. */
export class Struct {
  readonly schema: StructSchema;
  /** The values in the order of the schema's fields. A null is not replaced by the field's default. */
  readonly values: readonly Value[];

  constructor(schema: StructSchema, values: readonly Value[]) {
    this.schema = schema;
    this.values = values;
  }
}
