/**
 * The part of OpenTelemetry's API that the client uses. All 1.x copies of `@opentelemetry/api` share their providers
 * through one global, so reading it needs no import, which a bundler would reject while the package is not installed.
 */

export type Attributes = Record<string, string | number | boolean>;

export interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
  deleteValue(key: symbol): Context;
}

export interface Span {
  spanContext(): { readonly spanId: string };
  setAttributes(attributes: Attributes): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  recordException(error: Error): void;
  end(): void;
}

export interface Tracer {
  startSpan(name: string, options: object, parent: Context): Span;
}

export interface Meter {
  createCounter(name: string, options: object): { add(value: number, attributes: Attributes): void };
  createHistogram(name: string, options: object): { record(value: number, attributes: Attributes): void };
}

export interface Registry {
  readonly trace?: { getTracer(name: string, version: string): Tracer };
  readonly metrics?: { getMeter(name: string, version: string): Meter };
  readonly context?: { active(): Context; with(context: Context, work: () => void): void };
  readonly propagation?: {
    inject(context: Context, carrier: object, setter: object): void;
    extract(context: Context, carrier: object, getter: object): Context;
  };
}

export const SpanKind = { internal: 0, client: 2, producer: 3, consumer: 4 } as const;
export const STATUS_ERROR = 2;

const REGISTRY = Symbol.for('opentelemetry.js.api.1');
const SPAN = Symbol.for('OpenTelemetry Context Key SPAN');

/** The result must not be cached: an SDK may start after the client, or replace the object. */
export function registry(): Registry | undefined {
  return (globalThis as { [REGISTRY]?: Registry })[REGISTRY];
}

class MapContext implements Context {
  readonly #values: ReadonlyMap<symbol, unknown>;

  constructor(values: ReadonlyMap<symbol, unknown>) {
    this.#values = values;
  }

  getValue(key: symbol): unknown {
    return this.#values.get(key);
  }

  setValue(key: symbol, value: unknown): Context {
    return new MapContext(new Map(this.#values).set(key, value));
  }

  deleteValue(key: symbol): Context {
    return this.setValue(key, undefined);
  }
}

export const ROOT_CONTEXT: Context = new MapContext(new Map());

export function spanOf(context: Context): Span | undefined {
  return context.getValue(SPAN) as Span | undefined;
}

export function withSpan(context: Context, span: Span): Context {
  return context.setValue(SPAN, span);
}
