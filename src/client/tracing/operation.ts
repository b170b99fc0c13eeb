/** One traced operation: its span if a tracer provider is registered, and its metrics if a meter provider is. */
import { asError } from '../../base/as-error.ts';
import {
  clientAttributes,
  type Destination,
  errorType,
  type OperationName,
  operationAttributes,
} from './conventions.ts';
import { type Attributes, type Context, type Span, STATUS_ERROR, spanOf, withSpan } from './open-telemetry.ts';
import type { Tracing } from './tracing.ts';

/** The default limit of OpenTelemetry's SDKs. */
const MAX_LINKS = 128;

export interface OperationStart extends Destination {
  readonly name: OperationName;
  readonly kind: number;
  readonly parent: Context;
  readonly links?: readonly (Span | undefined)[];
  /** Additional attributes of the span. */
  readonly details?: Attributes;
  /** How long the operation has already been running. */
  readonly elapsedMs?: number;
}

export class Operation {
  /** The parent context with this operation's span. */
  readonly context: Context;
  readonly span: Span | undefined;
  readonly #tracing: Tracing;
  readonly #start: OperationStart;
  readonly #startedMs: number;
  #attributes: Attributes;
  #error: Error | undefined;
  /** The number of `end` calls that are still expected. */
  #holders = 1;

  constructor(tracing: Tracing, start: OperationStart) {
    const { cluster } = tracing;
    const { name, kind, topic, parent, links = [], details, elapsedMs = 0 } = start;
    this.#tracing = tracing;
    this.#start = start;
    this.#startedMs = cluster.runtime.clock.monotonicMs() - elapsedMs;
    this.#attributes = operationAttributes(cluster, name, start);
    const options = () => ({
      kind,
      // Sentry would otherwise put all records without a context into one trace.
      root: (name === 'process' || name === 'poll') && spanOf(parent) === undefined,
      attributes: Object.assign(clientAttributes(cluster), this.#attributes, details),
      links: linksTo(links),
      ...(elapsedMs > 0 && { startTime: new Date(cluster.runtime.clock.nowMs() - elapsedMs) }),
    });
    const span = tracing.guard(() => tracing.tracer?.startSpan(topic ? `${name} ${topic}` : name, options(), parent));
    this.span = span;
    this.context = tracing.guard(() => span && withSpan(parent, span)) ?? parent;
  }

  /** Adds what a send learns from the broker. */
  locate(partition: number | undefined, details: Attributes): void {
    const { cluster } = this.#tracing;
    const { name, topic } = this.#start;
    this.#attributes = operationAttributes(cluster, name, { topic, partition });
    this.#tracing.guard(() =>
      this.span?.setAttributes(Object.assign(clientAttributes(cluster), this.#attributes, details)),
    );
  }

  count(counter: 'sent' | 'consumed', records: number, error?: Error): void {
    if (records > 0) this.#tracing.guard(() => this.#tracing.instruments?.[counter].add(records, this.#labels(error)));
  }

  /** Keeps the operation open until one more call of `end`, unless it has already ended. */
  hold(): this {
    if (this.#holders > 0) this.#holders++;
    return this;
  }

  /** Calls `work` with the span active, and calls `end` when it has finished. */
  async run<T>(work: () => T): Promise<Awaited<T>> {
    try {
      // A lazy thenable, such as a query builder, starts when it is awaited, which must also happen in the context.
      return await this.#tracing.runIn(this.context, () => Promise.resolve(work()));
    } catch (thrown) {
      this.#error ??= asError(thrown);
      throw thrown;
    } finally {
      this.end();
    }
  }

  end(failure?: Error): void {
    this.#error ??= failure;
    if (--this.#holders !== 0) return;
    const tracing = this.#tracing;
    const error = this.#error;
    const { span } = this;
    const { name } = this.#start;
    if (error !== undefined) tracing.guard(() => span && recordError(span, error, tracing.recordKeys));
    tracing.guard(() => span?.end());
    if (name === 'transaction') return;
    const seconds = (tracing.cluster.runtime.clock.monotonicMs() - this.#startedMs) / 1_000;
    const histogram = name === 'process' ? 'processing' : 'operation';
    tracing.guard(() => tracing.instruments?.[histogram].record(seconds, this.#labels(error)));
  }

  #labels(error: Error | undefined): Attributes {
    return error === undefined ? this.#attributes : { ...this.#attributes, 'error.type': errorType(error) };
  }
}

/** The records of one `sendAll` have the same context, which is linked once. */
function linksTo(spans: readonly (Span | undefined)[]): object[] {
  const links = new Map<string, object>();
  for (const span of spans) {
    const context = span?.spanContext();
    if (context !== undefined && links.set(context.spanId, { context }).size === MAX_LINKS) break;
  }
  return [...links.values()];
}

/** An error's text may quote a key. */
function recordError(span: Span, error: Error, withText: boolean): void {
  span.setAttributes({ 'error.type': errorType(error) });
  span.setStatus({ code: STATUS_ERROR, ...(withText && { message: error.message }) });
  if (withText) span.recordException(error);
}
