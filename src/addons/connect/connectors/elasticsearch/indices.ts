/** Names and creates indices, and derives their mappings from Connect's schemas, as the Java connectors do. */

import { excerpt } from '../../../../base/excerpt.ts';
import { isObject } from '../../../../base/is-object.ts';
import { KtsError } from '../../../../base/kts-error.ts';
import { BoundedMap } from '../../../../base/maps.ts';
import { printable } from '../../../../base/printable.ts';
import { decimalText } from '../../data/decimal.ts';
import { kindOf } from '../../data/logical-types.ts';
import type { Schema } from '../../data/schema.ts';
import { Decimal, type Value } from '../../data/value.ts';
import { errorType, requestError, type SearchClient } from './search-client.ts';
import type { Settings } from './settings.ts';

const MAX_NAME_LENGTH = 255;
/** A transform can route records to any number of indices. */
const MAX_KNOWN_INDICES = 10_000;
const TEXT_MAPPING = { type: 'text', fields: { keyword: { type: 'keyword', ignore_above: 256 } } };
const FIELD_TYPES: Readonly<Record<string, string>> = {
  boolean: 'boolean',
  int8: 'byte',
  int16: 'short',
  int32: 'integer',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  decimal: 'double',
  date: 'date',
  time: 'date',
  timestamp: 'date',
};

export function indexOf(topic: string, { flavor, indices, existingIndicesKey }: Settings): string {
  const mapped = indices.get(topic);
  if (mapped !== undefined) return mapped;
  if (existingIndicesKey !== undefined) {
    throw new KtsError(`topic ${shownName(topic)} has no index`, { hint: `add it to ${existingIndicesKey}` });
  }
  const lower = topic.toLowerCase().slice(0, MAX_NAME_LENGTH);
  const name = flavor === 'aiven' ? lower.replaceAll(':', '_').replace(/^[-_+]/, '') : lower.replace(/^[-_]/, '');
  return /^\.\.?$/.test(name) ? name.replaceAll('.', 'dot') : name;
}

/** A transform can take a name from a record. */
export function shownName(name: string): string {
  return `'${printable(excerpt(name, MAX_NAME_LENGTH))}'`;
}

function nullValue(value: Value): unknown {
  if (value instanceof Date) return value.getTime();
  if (value instanceof Decimal) return Number(decimalText(value));
  if (typeof value !== 'bigint') return value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

/** With `replacesNull`, a search finds a null under its field's default. */
export function mappingOf(schema: Schema, replacesNull: boolean): object {
  const nested = (part: Schema) => mappingOf(part, replacesNull);
  if (schema.type === 'array') return nested(schema.items);
  if (schema.type === 'map') return { properties: { key: nested(schema.keys), value: nested(schema.values) } };
  if (schema.type === 'struct') {
    return { properties: Object.fromEntries(schema.fields.map((field) => [field.name, nested(field.schema)])) };
  }
  const type = FIELD_TYPES[kindOf(schema)];
  if (type === undefined) return schema.type === 'string' ? TEXT_MAPPING : { type: 'binary' };
  const { defaultValue = null } = schema;
  return defaultValue === null || !replacesNull ? { type } : { type, null_value: nullValue(defaultValue) };
}

export class Indices {
  readonly #client: SearchClient;
  readonly #settings: Settings;
  /** The indices that exist, and whether each is known to have a mapping. */
  readonly #known = new BoundedMap<string, boolean>(MAX_KNOWN_INDICES);

  constructor(client: SearchClient, settings: Settings) {
    this.#client = client;
    this.#settings = settings;
  }

  isReady(index: string, schema: Schema | null): boolean {
    return schema === null ? this.#known.has(index) : this.#known.get(index) === true;
  }

  /** Creates a missing index, and sets the schema's mapping unless the index has one, for example from a template. */
  async prepare(index: string, schema: Schema | null): Promise<void> {
    const path = `/${encodeURIComponent(index)}`;
    const mappings = schema === null ? undefined : mappingOf(schema, this.#settings.replacesNull);
    let current = await this.#client.send('GET', `${path}/_mapping`);
    if (current.status === 404 && this.#settings.existingIndicesKey === undefined) {
      // Aiven's connector adds its mapping to that of a template.
      const body = JSON.stringify(this.#settings.flavor === 'aiven' ? { mappings } : {});
      const created = await this.#client.send('PUT', path, body);
      if (created.status !== 200 && errorType(created) !== 'resource_already_exists_exception') {
        throw requestError(`create index ${shownName(index)}`, created);
      }
      current = await this.#client.send('GET', `${path}/_mapping`);
    }
    if (current.status !== 200) throw requestError(`read the mapping of index ${shownName(index)}`, current);
    const hasMapping = Object.values(current.body).some(
      (entry) => isObject(entry) && Object.keys(entry.mappings ?? {}).length > 0,
    );
    if (!hasMapping && mappings !== undefined) {
      const updated = await this.#client.send('PUT', `${path}/_mapping`, JSON.stringify(mappings));
      if (updated.status !== 200) throw requestError(`set the mapping of index ${shownName(index)}`, updated);
    }
    this.#known.set(index, hasMapping || mappings !== undefined);
  }
}
