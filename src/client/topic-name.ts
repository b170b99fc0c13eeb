/** Whether a value has the characters and the length that Kafka allows in a topic name. */
export function isTopicName(value: unknown): value is string {
  return typeof value === 'string' && /^[\w.-]{1,249}$/.test(value);
}
