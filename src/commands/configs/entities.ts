/** Reads the entities whose configs are meant: pairs of --entity-type and --entity-name, or options such as --topic. */
import { ENTITY_TYPES, type EntityType } from '../../admin/config-entities.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';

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

/** Whether options such as --topic are used, which give type and name together. */
export function hasEntityFlags(options: ParsedOptions): boolean {
  return given(options, [...FLAGS, ...DEFAULTS]).length > 0;
}

/** The types as they were typed. The caller checks them. */
export function entityTypes(options: ParsedOptions): string[] {
  return [...options.values('entity-type'), ...given(options, [...FLAGS, ...DEFAULTS]).map(([, type]) => type)];
}

/** Names and defaults belong to the types in the order in which they were typed. */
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

/** The singular of a type, formed like in Kafka's tool: `topic`. */
export function singular(type: EntityType): string {
  return type.slice(0, -1);
}
