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
 * See docs/guides/connect-plugins.md.
 */
export type * from '../connect/data/record.ts';
export type { ArraySchema, Field, MapSchema, PrimitiveSchema, Schema, StructSchema } from '../connect/data/schema.ts';
export type { Value } from '../connect/data/value.ts';
export * from '../connect/plugin/api.ts';
export type {
  ConfigKey,
  ConfigProblem,
  Converter,
  ConverterPlugin,
  Plugin,
  PluginContext,
  PredicatePlugin,
  Properties,
  SinkConnector,
  SinkContext,
  SinkTask,
  SourceBatch,
  SourceConnector,
  SourceContext,
  SourceOffset,
  SourceTask,
  Transform,
  TransformPlugin,
} from '../connect/plugin/plugin.ts';
