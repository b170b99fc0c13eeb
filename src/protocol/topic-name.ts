/** Kafka's validation of topic names, with Kafka's error messages. */
import { ErrorCode } from './error-codes.ts';
import { KafkaError } from './kafka-error.ts';

export const MAX_TOPIC_NAME_LENGTH = 249;

/** A short summary of the rule, for error hints. */
export const TOPIC_NAME_HINT = `names have up to ${MAX_TOPIC_NAME_LENGTH} letters, digits, '.', '_' and '-'`;

/** Returns the reason why Kafka rejects the name, or null if the name is valid. */
export function topicNameProblem(name: string): string | null {
  if (name === '') return 'the empty string is not allowed';
  if (name === '.') return "'.' is not allowed";
  if (name === '..') return "'..' is not allowed";
  if (name.length > MAX_TOPIC_NAME_LENGTH) {
    return `the length of '${name}' is longer than the max allowed length ${MAX_TOPIC_NAME_LENGTH}`;
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`;
  }
  return null;
}

export function checkTopicName(name: string): void {
  const problem = topicNameProblem(name);
  if (problem !== null) {
    throw new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, `Topic name is invalid: ${problem}`);
  }
}

/** Metric names replace periods with underscores, so two topic names must differ in more than these characters. */
export function hasCollisionChars(name: string): boolean {
  return name.includes('.') || name.includes('_');
}

export function unifyCollisionChars(name: string): string {
  return name.replaceAll('.', '_');
}
