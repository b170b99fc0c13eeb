// Prints the kinds of the spans that the service creates.
import { SpanKind, trace } from '@opentelemetry/api';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { serve } from './service.mjs';

const exporter = new InMemorySpanExporter();
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
serve().then(() =>
  console.log([...new Set(exporter.getFinishedSpans().map(({ kind }) => SpanKind[kind]))].sort().join()),
);
