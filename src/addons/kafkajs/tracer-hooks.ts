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

/** OpenTelemetry marks its wrappers with this property. */
const isWrapped = (method: unknown): boolean => (method as { __wrapped?: unknown } | undefined)?.__wrapped === true;

/**
 * Makes the client omit its spans if OpenTelemetry's instrumentation has wrapped it. The instrumentation wraps both the
 * factory and the client's method, and a program's own wrapper may hide the mark of either.
 */
export function detectInstrumentation<T>(client: WithTracerHooks<T>, factory: unknown, method: keyof T): T {
  client[TRACER_HOOKS].isInstrumented = () => isWrapped(factory) || isWrapped(client[method]);
  return client;
}
