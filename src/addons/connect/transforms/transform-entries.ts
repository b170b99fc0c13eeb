/** The built-in transforms and predicates by class name. Each module exports its plugins as one list. */
import type { Plugin } from '../plugin/plugin.ts';
import type { PluginEntry } from '../plugin/plugin-entry.ts';

const kafka = (...names: string[]): string[] => names.map((name) => `org.apache.kafka.connect.transforms.${name}`);
const keyAndValue = (...names: string[]): string[] =>
  kafka(...names.flatMap((name) => [`${name}$Key`, `${name}$Value`]));

function entries(classNames: readonly string[], load: () => Promise<readonly Plugin[]>): PluginEntry[] {
  return classNames.map((className) => ({
    className,
    type: className.includes('.predicates.') ? 'predicate' : 'transformation',
    load: async () => (await load()).find((plugin) => plugin.className === className) as Plugin,
  }));
}

export const TRANSFORM_ENTRIES: readonly PluginEntry[] = [
  entries(keyAndValue('Cast'), async () => (await import('./cast.ts')).plugins),
  entries(keyAndValue('ExtractField', 'Flatten', 'HoistField'), async () => (await import('./nesting.ts')).plugins),
  entries(
    [...keyAndValue('InsertField', 'ReplaceField'), ...kafka('ValueToKey')],
    async () => (await import('./field-selection.ts')).plugins,
  ),
  entries(keyAndValue('MaskField'), async () => (await import('./mask-field.ts')).plugins),
  entries(keyAndValue('SetSchemaMetadata'), async () => (await import('./schema-metadata.ts')).plugins),
  entries(keyAndValue('TimestampConverter'), async () => (await import('./timestamp-converter.ts')).plugins),
  entries(
    [...keyAndValue('HeaderFrom'), ...kafka('DropHeaders', 'InsertHeader')],
    async () => (await import('./headers.ts')).plugins,
  ),
  entries(
    [
      ...kafka('Filter', 'RegexRouter', 'TimestampRouter'),
      ...kafka('predicates.HasHeaderKey', 'predicates.RecordIsTombstone', 'predicates.TopicNameMatches'),
    ],
    async () => (await import('./routing.ts')).plugins,
  ),
  entries(
    ['io.debezium.transforms.ExtractNewRecordState'],
    async () => (await import('./debezium/new-record-state.ts')).plugins,
  ),
  entries(
    ['io.debezium.transforms.outbox.EventRouter'],
    async () => (await import('./debezium/event-router.ts')).plugins,
  ),
  entries(
    ['io.debezium.transforms.ByLogicalTableRouter', 'io.debezium.transforms.ToLogicalTopicRouter'],
    async () => (await import('./debezium/table-router.ts')).plugins,
  ),
].flat();
