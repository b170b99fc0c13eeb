/** Brokers depend on the metadata topic of tiered storage, but do not mark it as internal and do not protect it. */

/** Also defined beside its record schemas, which most commands must not load. */
export const REMOTE_METADATA_TOPIC = '__remote_log_metadata';

export function isInternalTopic({
  name,
  isInternal,
}: {
  readonly name: string;
  readonly isInternal: boolean;
}): boolean {
  return isInternal || name === REMOTE_METADATA_TOPIC;
}
