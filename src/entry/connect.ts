/**
 * For connectors, transforms, predicates and converters that a Connect worker loads from `plugin.path`.
 *
 * ```ts
 * export default {
 *   type: 'transformation',
 *   className: 'example.DropTombstones',
 *   config: [],
 *   create: () => (record) => (record.value === null ? null : record),
 * } satisfies TransformPlugin;
 * ```
 *
 * See docs/guides/integrate/connect-plugins.md.
 */

export { decimalPlainText, parseDecimal } from '../connect/data/decimal.ts';
export { fieldValue, structOf } from '../connect/data/fields.ts';
export type * from '../connect/data/record.ts';
export type { ArraySchema, Field, MapSchema, PrimitiveSchema, Schema, StructSchema } from '../connect/data/schema.ts';
export { decimalSchema, OPTIONAL, REQUIRED, structSchema } from '../connect/data/schema-builders.ts';
export type { Value } from '../connect/data/value.ts';
export { Decimal, Struct } from '../connect/data/value.ts';
export { getBoolean, getList, getNumber, getString } from '../connect/plugin/config.ts';
export type {
  ConfigKey,
  ConfigProblem,
  Converter,
  ConverterPlugin,
  Plugin,
  PluginContext,
  PredicatePlugin,
  Properties,
  Signal,
  SinkConnector,
  SinkContext,
  SinkTask,
  SnapshotProgress,
  SourceBatch,
  SourceConnector,
  SourceContext,
  SourceOffset,
  SourceTask,
  Transform,
  TransformPlugin,
} from '../connect/plugin/plugin.ts';
export { RetriableError } from '../connect/plugin/plugin.ts';
