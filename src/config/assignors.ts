/** The broker-side group assignors. Kafka's configs refer to them by short name or by class name. */

const JAVA = 'org.apache.kafka.coordinator.group';
const NAMES = {
  consumer: new Map([
    [`${JAVA}.assignor.UniformAssignor`, 'uniform'],
    [`${JAVA}.assignor.RangeAssignor`, 'range'],
  ]),
  share: new Map([[`${JAVA}.assignor.SimpleAssignor`, 'simple']]),
  streams: new Map([[`${JAVA}.streams.assignor.StickyTaskAssignor`, 'sticky']]),
} satisfies Record<string, ReadonlyMap<string, string>>;

/**
 * Returns the entries of `group.KIND.assignors` that kts does not implement: misspelt names and custom Java classes.
 */
export function unknownAssignors(kind: keyof typeof NAMES, given: readonly string[]): readonly string[] {
  const known = NAMES[kind];
  return given.filter((text) => !known.has(text) && ![...known.values()].includes(text));
}

/**
 * Resolves `group.KIND.assignors` to short names. If kts implements none of the entries, all built-in assignors are
 * used.
 */
export function assignorNames(kind: keyof typeof NAMES, given: readonly string[]): readonly string[] {
  const known = NAMES[kind];
  const unknown = unknownAssignors(kind, given);
  const names = given.filter((text) => !unknown.includes(text)).map((text) => known.get(text) ?? text);
  return names.length > 0 ? names : [...known.values()];
}
