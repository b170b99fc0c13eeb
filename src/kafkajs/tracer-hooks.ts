/**
 * What the package in examples/kafkajs-alias needs from a producer or consumer. Projects keep their own copy of that
 * package, so the symbol and its fields must not change.
 */

export interface TracerHooks {
  readonly clusterId: () => string | undefined;
  /** Whether a tracer's kafkajs instrumentation creates the spans. The alias replaces this function. */
  isInstrumented: () => boolean;
}

export const TRACER_HOOKS = Symbol.for('kts.kafkajs.tracerHooks');

export type WithTracerHooks<T> = T & { readonly [TRACER_HOOKS]: TracerHooks };
