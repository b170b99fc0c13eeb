/** Debezium's outbox EventRouter, which turns each row inserted into an outbox table into the event that it describes. */

import { excerpt } from '../../../../base/excerpt.ts';
import { BoundedMap } from '../../../../base/maps.ts';
import { DataError } from '../../data/data-error.ts';
import { fieldIndex, fieldSchema, fieldValue } from '../../data/fields.ts';
import type { Header, TypedValue } from '../../data/record.ts';
import type { Schema, StructSchema } from '../../data/schema.ts';
import { perSchema, structSchema } from '../../data/schema-builders.ts';
import type { Struct, Value } from '../../data/value.ts';
import { getBoolean, getList, getString } from '../../plugin/config.ts';
import { choiceKey, flagKey, formerly, optionalKey } from '../../plugin/config-keys.ts';
import { KeyError } from '../../plugin/key-error.ts';
import type { PluginContext, Properties, Transform, TransformPlugin } from '../../plugin/plugin.ts';
import { filledStruct, requireStruct } from '../operands.ts';
import { topicRewriter } from '../topic-regex.ts';
import { envelopeOf, isBlank } from './envelope.ts';
import { NotExpandableError, payloadExpander } from './json-payload.ts';

const PLACEMENT_KEY = 'table.fields.additional.placement';
const UNITS_PER_MS = new Map<string | undefined, bigint>([
  ['io.debezium.time.Timestamp', 1n],
  ['io.debezium.time.MicroTimestamp', 1000n],
  ['io.debezium.time.NanoTimestamp', 1_000_000n],
]);
const MAX_CACHED_ENVELOPES = 1000;

interface Placement {
  readonly column: string;
  readonly place: string;
  readonly name: string;
}

interface Column extends TypedValue {
  readonly schema: Schema;
}

function parsePlacements(config: Properties): Placement[] {
  return getList(config, PLACEMENT_KEY).map((item) => {
    const [column = '', place = '', name = column, ...rest] = item.split(':').map((part) => part.trim());
    if (/^(?:header|envelope|partition)$/i.test(place) && rest.length === 0)
      return { column, place: place.toLowerCase(), name };
    throw new KeyError(
      PLACEMENT_KEY,
      `invalid item '${excerpt(item)}' in ${PLACEMENT_KEY}; write column:header|envelope|partition[:name]`,
    );
  });
}

/** `key` is the config key that names the column. */
function columnOf(row: Struct, name: string, key: string): Column {
  const schema = fieldSchema(row.schema, name);
  if (schema === undefined) throw new DataError(`the outbox table has no column '${name}'; check ${key}`);
  return { schema, value: fieldValue(row, name, true) };
}

function typedColumn(row: Struct, name: string, key: string, type: Schema['type']): Value {
  const { schema } = columnOf(row, name, key);
  if (schema.type !== type)
    throw new DataError(`the column '${name}' in ${key} must have the type ${type}, not ${schema.type}`);
  return fieldValue(row, name);
}

function timestampOf(envelope: Struct, row: Struct, name: string | undefined): number | null {
  const key = 'table.field.event.timestamp';
  const time = name === undefined ? null : typedColumn(row, name, key, 'int64');
  if (name === undefined || time === null) {
    const eventTime = fieldValue(envelope, 'ts_ms');
    return eventTime === null ? null : Number(eventTime);
  }
  const units = UNITS_PER_MS.get(columnOf(row, name, key).schema.name);
  if (units === undefined)
    throw new DataError(`the column '${name}' in ${key} must be a timestamp without a time zone`);
  return Number((time as bigint) / units);
}

function payloadReader(config: Properties, { logger }: PluginContext): (row: Struct) => TypedValue {
  const key = 'table.field.event.payload';
  const name = getString(config, key);
  if (!getBoolean(config, 'table.expand.json.payload')) return (row) => columnOf(row, name, key);
  const expand = payloadExpander(name, {
    keepsNulls: config['table.json.payload.null.behavior'] === 'optional_bytes',
    keepsEmptyArrays: config['table.json.payload.empty.array.behavior'] === 'optional_string',
  });
  return (row) => {
    const payload = columnOf(row, name, key);
    try {
      return typeof payload.value === 'string' ? expand(payload.value) : payload;
    } catch (error) {
      if (!(error instanceof NotExpandableError)) throw error;
      logger.warn(`An outbox payload is sent as text, because it cannot be expanded: ${error.message}`);
      return payload;
    }
  };
}

type Wrapper = (row: Struct, payload: TypedValue, route: string, placements: readonly Placement[]) => TypedValue;

/** Returns a function that puts the payload into a struct, beside the columns that are placed in the envelope. */
function payloadWrapper(config: Properties): Wrapper {
  const versionKey = 'table.field.event.schema.version';
  const versionColumn = config[versionKey];
  const cacheOf = perSchema((_row: Schema) =>
    perSchema((_payload: Schema) => new BoundedMap<string, StructSchema>(MAX_CACHED_ENVELOPES)),
  );
  return (row, payload, route, placements) => {
    const version = versionColumn === undefined ? null : typedColumn(row, versionColumn, versionKey, 'int32');
    const columns = placements.map(({ column, name }) => ({ name, ...columnOf(row, column, PLACEMENT_KEY) }));
    const cache = cacheOf(row.schema)(payload.schema as Schema);
    let schema = cache.get(`${version} ${route}`);
    if (schema === undefined) {
      const fields = [
        { name: 'payload', schema: payload.schema as Schema },
        ...columns.map(({ name, schema }) => ({ name, schema })),
      ];
      const name = row.schema.name?.replace(/[^.]*$/, (last) => `${route}.${last}`) ?? route;
      schema = structSchema(fields, { name, version: (version as number | null) ?? undefined });
      cache.set(`${version} ${route}`, schema);
    }
    return { schema, value: filledStruct(schema, [payload.value, ...columns.map(({ value }) => value)]) };
  };
}

function create(config: Properties, context: PluginContext): Transform {
  const configured = parsePlacements(config);
  const hasEnvelope = configured.some(({ place }) => place === 'envelope');
  const ignoresMissing = config['table.field.additional.missing'] === 'ignore';
  const sendsTombstones = getBoolean(config, 'route.tombstone.on.empty.payload');
  const rewrite = topicRewriter(config, 'route.topic.regex', 'route.topic.replacement');
  const payloadOf = payloadReader(config, context);
  const wrap = payloadWrapper(config);
  const named = (row: Struct, key: string): Column => columnOf(row, getString(config, key), key);

  function reportUpdate(topic: string): void {
    const behavior = getString(config, 'table.op.invalid.behavior');
    if (behavior === 'fatal')
      throw new DataError(`a row of the outbox ${topic} was updated, and table.op.invalid.behavior is fatal`);
    context.logger[behavior === 'warn' ? 'warn' : 'error'](`Ignoring an update to a row of the outbox ${topic}`);
  }

  return (record) => {
    const envelope = envelopeOf(record);
    if (envelope === undefined) return record.value === null ? null : record;
    const operation = fieldValue(envelope, 'op');
    if (operation === 'u') reportUpdate(record.topic);
    if (operation === 'u' || operation === 'd') return null;
    const row = requireStruct(fieldValue(envelope, 'after', true), 'EventRouter');
    const route = typedColumn(row, getString(config, 'route.by.field'), 'route.by.field', 'string');
    if (typeof route !== 'string')
      throw new DataError(`the column '${config['route.by.field']}' in route.by.field is null`);

    const placements = configured.filter(({ column }) => !ignoresMissing || fieldIndex(row.schema, column) >= 0);
    const headers: Header[] = [...record.headers, { key: 'id', ...named(row, 'table.field.event.id') }];
    let partition: number | null = null;
    for (const { column, place, name } of placements) {
      if (place === 'header') headers.push({ key: name, ...columnOf(row, column, PLACEMENT_KEY) });
      else if (place === 'partition') partition = typedColumn(row, column, PLACEMENT_KEY, 'int32') as number | null;
    }
    const payload = payloadOf(row);
    const event = hasEnvelope
      ? wrap(
          row,
          payload,
          route,
          placements.filter(({ place }) => place === 'envelope'),
        )
      : payload;
    const isTombstone = sendsTombstones && isBlank(payload.value);
    const key = named(row, 'table.field.event.key');
    return {
      ...record,
      topic: rewrite(route),
      partition,
      keySchema: key.schema,
      key: key.value,
      valueSchema: isTombstone ? null : event.schema,
      value: isTombstone ? null : event.value,
      timestampMs: timestampOf(envelope, row, config['table.field.event.timestamp']),
      headers,
    };
  };
}

export const plugins: readonly TransformPlugin[] = [
  {
    type: 'transformation',
    className: 'io.debezium.transforms.outbox.EventRouter',
    config: [
      optionalKey('table.field.event.id', 'The column for the header `id`.', 'id'),
      formerly(
        'table.field.event.payload.id',
        optionalKey('table.field.event.key', "The column for the record's key.", 'aggregateid'),
      ),
      optionalKey('table.field.event.payload', "The column for the record's value.", 'payload'),
      optionalKey('table.field.event.timestamp', "The column for the record's timestamp."),
      optionalKey('table.field.event.schema.version', "The column for the version of the envelope's schema."),
      {
        ...optionalKey(PLACEMENT_KEY, 'Further columns, each as column:header|envelope|partition[:name].'),
        type: 'list',
      },
      choiceKey('table.field.additional.missing', ['error', 'ignore'], 'What happens if a further column is missing.'),
      formerly(
        'debezium.op.invalid.behavior',
        choiceKey('table.op.invalid.behavior', ['warn', 'error', 'fatal'], 'What happens if a row is updated.'),
      ),
      formerly(
        'debezium.expand.json.payload',
        flagKey('table.expand.json.payload', false, 'Whether a payload of JSON text becomes a struct.'),
      ),
      choiceKey(
        'table.json.payload.null.behavior',
        ['ignore', 'optional_bytes'],
        'What a null in the payload becomes.',
      ),
      choiceKey(
        'table.json.payload.empty.array.behavior',
        ['ignore', 'optional_string'],
        'What an empty array in the payload becomes.',
      ),
      choiceKey('field.name.adjustment.mode', ['none'], "kts does not adjust the payload's field names."),
      optionalKey('route.by.field', 'The column from which the topic is derived.', 'aggregatetype'),
      optionalKey('route.topic.regex', "A Java regex for that column's value.", '(?<routedByValue>.*)'),
      // biome-ignore lint/suspicious/noTemplateCurlyInString: this is Java's syntax for a named group
      optionalKey('route.topic.replacement', 'The topic, if the regex matches.', 'outbox.event.${routedByValue}'),
      flagKey('route.tombstone.on.empty.payload', false, 'Whether a null or blank payload becomes a tombstone.'),
    ],
    create,
  },
];
