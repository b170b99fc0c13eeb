/** Recognises the records of Connect's internal topics by their keys and values, because no API names these topics. */
import { isObject } from '../../base/is-object.ts';
import { field } from './responses.ts';

export type InternalTopicKind = 'config' | 'offset' | 'status';

interface StoredRecord {
  readonly key: Buffer | string | null;
  readonly value: Buffer | string | null;
}

interface Format {
  readonly key: RegExp;
  readonly hasValue: (value: unknown) => boolean;
}

const has = (name: string) => (value: unknown) => field(value, name) !== undefined;

const CONFIG: Format = {
  key: /^(?:connector-|task-.*-\d+$)/s,
  hasValue: (value) => isObject(field(value, 'properties')),
};
const SESSION_KEY: Format = { key: /^session-key$/, hasValue: has('algorithm') };
const FORMATS: readonly (Format & { readonly kind: InternalTopicKind })[] = [
  { kind: 'config', ...CONFIG },
  { kind: 'config', ...SESSION_KEY },
  { kind: 'config', key: /^target-state-/, hasValue: has('state') },
  { kind: 'config', key: /^restart-connector-/, hasValue: has('include-tasks') },
  { kind: 'offset', key: /^\["(?:[^"\\]|\\.){0,999}",\{.*\}\]$/s, hasValue: isObject },
  { kind: 'status', key: /^status-(?:connector|task)-/, hasValue: has('worker_id') },
];

function matches({ key, value }: StoredRecord, format: Format): boolean {
  if (key === null || value === null || !format.key.test(key.toString())) return false;
  try {
    const json: unknown = JSON.parse(value.toString());
    // Before Kafka 3.0, a worker's internal converter could add a schema.
    return format.hasValue(json) || format.hasValue(field(json, 'payload'));
  } catch {
    return false;
  }
}

/** Whether the record holds the config of a connector or task, or the key that signs requests between workers. */
export function holdsConnectSecrets(record: StoredRecord): boolean {
  return matches(record, CONFIG) || matches(record, SESSION_KEY);
}

export function internalTopicKind(record: StoredRecord): InternalTopicKind | undefined {
  return FORMATS.find((format) => matches(record, format))?.kind;
}
