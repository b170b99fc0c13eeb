/** The schemas of Debezium's records that do not depend on a table. */

import type { Schema, StructSchema } from '../../../data/schema.ts';
import { OPTIONAL, REQUIRED, type SchemaProperties, structSchema } from '../../../data/schema-builders.ts';

/** The release of Debezium whose records the connector reproduces. */
export const DEBEZIUM_VERSION = '3.7.1.Final';

function struct(name: string, fields: Readonly<Record<string, Schema>>, more: SchemaProperties = {}): StructSchema {
  const list = Object.entries(fields).map(([name, schema]) => ({ name, schema }));
  return structSchema(list, { name, version: 1, ...more });
}

export const SOURCE = struct('io.debezium.connector.postgresql.Source', {
  version: REQUIRED.string,
  connector: REQUIRED.string,
  name: REQUIRED.string,
  ts_ms: REQUIRED.int64,
  snapshot: {
    ...OPTIONAL.string,
    name: 'io.debezium.data.Enum',
    version: 1,
    parameters: { allowed: 'true,first,first_in_data_collection,last_in_data_collection,last,false,incremental' },
    defaultValue: 'false',
  },
  db: REQUIRED.string,
  sequence: OPTIONAL.string,
  ts_us: OPTIONAL.int64,
  ts_ns: OPTIONAL.int64,
  schema: REQUIRED.string,
  table: REQUIRED.string,
  txId: OPTIONAL.int64,
  lsn: OPTIONAL.int64,
  xmin: OPTIONAL.int64,
  origin: OPTIONAL.string,
  origin_lsn: OPTIONAL.int64,
});

export const TRANSACTION_BLOCK = struct(
  'event.block',
  { id: REQUIRED.string, total_order: REQUIRED.int64, data_collection_order: REQUIRED.int64 },
  { optional: true },
);

export function envelopeSchema(name: string, row: StructSchema): StructSchema {
  const times = { ts_ms: OPTIONAL.int64, ts_us: OPTIONAL.int64, ts_ns: OPTIONAL.int64 };
  const fields = { before: row, after: row, source: SOURCE, transaction: TRANSACTION_BLOCK, op: REQUIRED.string };
  return struct(name, { ...fields, ...times }, { version: 2 });
}

export const HEARTBEAT_KEY = struct('io.debezium.connector.common.ServerNameKey', { serverName: REQUIRED.string });
export const HEARTBEAT_VALUE = struct('io.debezium.connector.common.Heartbeat', { ts_ms: REQUIRED.int64 });

export const TRANSACTION_KEY = struct('io.debezium.connector.common.TransactionMetadataKey', { id: REQUIRED.string });
export const TABLE_COUNT = struct(
  'event.collection',
  { data_collection: REQUIRED.string, event_count: REQUIRED.int64 },
  { optional: true },
);
export const TRANSACTION_VALUE = struct('io.debezium.connector.common.TransactionMetadataValue', {
  status: REQUIRED.string,
  id: REQUIRED.string,
  event_count: OPTIONAL.int64,
  data_collections: { type: 'array', optional: true, items: TABLE_COUNT },
  ts_ms: REQUIRED.int64,
});

export const MESSAGE_KEY = struct('io.debezium.connector.postgresql.MessageKey', { prefix: OPTIONAL.string });

/** Returns the schemas of a logical decoding message's value, and of its field `message`. */
export function messageSchemas(content: Schema): readonly [StructSchema, StructSchema] {
  const fields = { prefix: OPTIONAL.string, content: { ...content, optional: true } };
  const message = struct('io.debezium.connector.postgresql.Message', fields);
  const value = { op: REQUIRED.string, ts_ms: OPTIONAL.int64, source: SOURCE, transaction: TRANSACTION_BLOCK, message };
  return [struct('io.debezium.connector.postgresql.MessageValue', value), message];
}
