/** Ready-made schemas, and functions that build others. Build a schema once: converters cache by its identity. */
import { DataError } from './data-error.ts';
import {
  type Field,
  LogicalType,
  type PrimitiveSchema,
  type PrimitiveType,
  type Schema,
  type StructSchema,
} from './schema.ts';

type Primitives = Readonly<Record<PrimitiveType | 'date' | 'time' | 'timestamp', PrimitiveSchema>>;

function primitives(optional: boolean): Primitives {
  return {
    int8: { type: 'int8', optional },
    int16: { type: 'int16', optional },
    int32: { type: 'int32', optional },
    int64: { type: 'int64', optional },
    float32: { type: 'float32', optional },
    float64: { type: 'float64', optional },
    boolean: { type: 'boolean', optional },
    string: { type: 'string', optional },
    bytes: { type: 'bytes', optional },
    date: { type: 'int32', optional, name: LogicalType.date, version: 1 },
    time: { type: 'int32', optional, name: LogicalType.time, version: 1 },
    timestamp: { type: 'int64', optional, name: LogicalType.timestamp, version: 1 },
  };
}

/** The required schema of each primitive type, and of Date, Time and Timestamp. */
export const REQUIRED: Primitives = primitives(false);
/** The optional schema of each primitive type, and of Date, Time and Timestamp. */
export const OPTIONAL: Primitives = primitives(true);

export function decimalSchema(scale: number, optional = false): PrimitiveSchema {
  return { type: 'bytes', optional, name: LogicalType.decimal, version: 1, parameters: { scale: String(scale) } };
}

export type SchemaProperties = Partial<Omit<StructSchema, 'type' | 'fields'>>;

/** Builds a struct's schema, which is required unless `properties` says otherwise. Field names must be unique. */
export function structSchema(fields: readonly Field[], properties: SchemaProperties = {}): StructSchema {
  const names = new Set<string>();
  for (const { name } of fields) {
    if (names.has(name)) throw new DataError(`a struct cannot have two fields named '${name}'`);
    names.add(name);
  }
  return { optional: false, ...properties, type: 'struct', fields };
}

/** Returns the properties that Kafka's transforms carry over to a derived schema. */
export function schemaBasics({ name, version, doc, parameters }: Schema): SchemaProperties {
  return { name, version, doc, parameters };
}

/** Caches what is derived from a schema for as long as the schema is in use. */
export function perSchema<S extends Schema, T extends object>(derive: (schema: S) => T): (schema: S) => T {
  const cache = new WeakMap<S, T>();
  return (schema) => {
    let derived = cache.get(schema);
    if (derived === undefined) {
      derived = derive(schema);
      cache.set(schema, derived);
    }
    return derived;
  };
}
