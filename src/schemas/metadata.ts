/** The metadata of a schema, in the form in which Confluent's registry stores and compares it. */
import type { SchemaMetadata } from './registry-api.ts';

export function sortedEntries<T>(object: Readonly<Record<string, T>>): [string, T][] {
  return Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Merges metadata, later entries winning, and sorts it as Confluent does. Returns undefined if none is given. */
export function mergeMetadata(...layers: readonly (SchemaMetadata | undefined)[]): SchemaMetadata | undefined {
  const given = layers.filter((layer) => layer !== undefined);
  if (given.length === 0) return undefined;
  const merged = <T>(pick: (layer: SchemaMetadata) => Readonly<Record<string, T>> | undefined): [string, T][] =>
    sortedEntries(Object.fromEntries(given.flatMap((layer) => Object.entries(pick(layer) ?? {}))));
  const sortedSet = (items: readonly string[]): string[] => [...new Set(items)].sort();
  const tags = merged((layer) => layer.tags).map(([path, names]) => [path, sortedSet(names)]);
  const properties = merged((layer) => layer.properties);
  const sensitive = sortedSet(given.flatMap((layer) => layer.sensitive ?? []));
  return {
    ...(tags.length === 0 ? {} : { tags: Object.fromEntries(tags) }),
    ...(properties.length === 0 ? {} : { properties: Object.fromEntries(properties) }),
    ...(sensitive.length === 0 ? {} : { sensitive }),
  };
}
