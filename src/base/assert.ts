/**
 * Assertions of the engine's invariants. A failed assertion is a bug: the node logs it and stops rather than corrupt a
 * log. Invalid input raises a KafkaError or a KtsError instead.
 */
export class AssertionFailure extends Error {
  override readonly name = 'AssertionFailure';
}

export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionFailure(message);
}

/** For the default branch of an exhaustive switch. */
export function unreachable(value: never, what: string): never {
  throw new AssertionFailure(`unreachable: ${what}: ${String(value)}`);
}
