/**
 * Reads the selected entities from pairs of --entity-type and --entity-name, or from shorthand options such as --topic.
 */
import { ENTITY_TYPES, type EntityType } from '../../admin/configs/config-entities.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';

const FLAGS: readonly (readonly [option: string, type: EntityType])[] = [
  ['topic', 'topics'],
  ['client', 'clients'],
  ['user', 'users'],
  ['broker', 'brokers'],
  ['broker-logger', 'broker-loggers'],
  ['ip', 'ips'],
  ['client-metrics', 'client-metrics'],
  ['group', 'groups'],
];

const DEFAULTS: readonly (readonly [option: string, type: EntityType])[] = [
  ['client-defaults', 'clients'],
  ['user-defaults', 'users'],
  ['broker-defaults', 'brokers'],
  ['ip-defaults', 'ips'],
];

function given(options: ParsedOptions, flags: typeof FLAGS): typeof FLAGS {
  return flags.filter(([option]) => options.has(option));
}

/** Returns whether any shorthand option, such as --topic, was given. */
export function hasEntityFlags(options: ParsedOptions): boolean {
  return given(options, [...FLAGS, ...DEFAULTS]).length > 0;
}

/** Returns the entity types as typed. The caller validates them. */
export function entityTypes(options: ParsedOptions): string[] {
  return [...options.values('entity-type'), ...given(options, [...FLAGS, ...DEFAULTS]).map(([, type]) => type)];
}

/** Returns the entity names in the same order as their types. The default entity has the empty name. */
export function entityNames(options: ParsedOptions): string[] {
  const named = options.values('entity-name').values();
  const paired = options.sequence.flatMap((option) => {
    if (option === 'entity-default') return [''];
    return option === 'entity-name' ? [named.next().value ?? ''] : [];
  });
  return [
    ...paired,
    ...given(options, FLAGS).map(([option]) => options.value(option) ?? ''),
    ...given(options, DEFAULTS).map(() => ''),
  ];
}

export function isEntityType(word: string): word is EntityType {
  return (ENTITY_TYPES as readonly string[]).includes(word);
}

/** Returns the singular of an entity type as Kafka's tool forms it, such as `topic`. */
export function singular(type: EntityType): string {
  return type.slice(0, -1);
}
