/** Registers OpenTelemetry's SDK, with in-memory exporters, until the test ends. */
import { context, metrics, propagation, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { CompositePropagator, W3CBaggagePropagator, W3CTraceContextPropagator } from '@opentelemetry/core';
import { MeterProvider, MetricReader } from '@opentelemetry/sdk-metrics';
import { InMemorySpanExporter, type ReadableSpan, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { onTestFinished } from 'vitest';

class ManualReader extends MetricReader {
  protected override async onShutdown(): Promise<void> {}
  protected override async onForceFlush(): Promise<void> {}
}

export function inSpan<T>(name: string, work: () => Promise<T>): Promise<T> {
  return trace.getTracer('app').startActiveSpan(name, (span) => work().finally(() => span.end()));
}

export const query = (): Promise<void> => inSpan('query', async () => {});

export function startOpenTelemetry() {
  const exporter = new InMemorySpanExporter();
  const reader = new ManualReader();
  const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
  const meters = new MeterProvider({ readers: [reader] });
  const manager = new AsyncLocalStorageContextManager();
  const propagator = new CompositePropagator({
    propagators: [new W3CTraceContextPropagator(), new W3CBaggagePropagator()],
  });
  trace.setGlobalTracerProvider(provider);
  metrics.setGlobalMeterProvider(meters);
  context.setGlobalContextManager(manager);
  propagation.setGlobalPropagator(propagator);
  onTestFinished(() => {
    for (const api of [trace, metrics, context, propagation]) api.disable();
  });
  const pathOf = ({ name, parentSpanContext }: ReadableSpan): string => {
    const parent = exporter.getFinishedSpans().find((one) => one.spanContext().spanId === parentSpanContext?.spanId);
    return parent === undefined ? name : `${pathOf(parent)} > ${name}`;
  };
  return {
    sdk: { provider, meters, manager, propagator },
    named: (name: string) => exporter.getFinishedSpans().filter((span) => span.name === name),
    /** The names from the root to each finished span. */
    paths: () => exporter.getFinishedSpans().map(pathOf).sort(),
    /** The sum of each counter and the count of each histogram, by name and error type. */
    async totals() {
      const totals: Record<string, number> = {};
      const { scopeMetrics } = (await reader.collect()).resourceMetrics;
      for (const { descriptor, dataPoints } of scopeMetrics.flatMap((scope) => scope.metrics)) {
        for (const { attributes, value } of dataPoints) {
          const name = `${descriptor.name} ${attributes['error.type'] ?? ''}`.trim();
          totals[name] = (totals[name] ?? 0) + (typeof value === 'number' ? value : value.count);
        }
      }
      return totals;
    },
  };
}
