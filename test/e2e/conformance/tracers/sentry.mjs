// Starts Sentry with only its Kafka integration, so that it detects nothing about the machine.
import * as Sentry from '@sentry/node';

Sentry.init({
  dsn: `http://key@${process.env.MOCK}/1`,
  tracesSampleRate: 1,
  sendClientReports: false,
  spotlight: false,
  defaultIntegrations: false,
  integrations: [Sentry.kafkaIntegration()],
  enableOpenTelemetrySetup: Boolean(process.env.BRIDGE),
});

globalThis.inSpan = (name, work) => Sentry.startSpan({ name }, work);
globalThis.flushSpans = () => Sentry.close(30_000);
