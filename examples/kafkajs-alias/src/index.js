// The Kafka class. It is a subclass, so that a tracer's patches do not reach code that imports kts/kafkajs directly.
const { channel } = process.getBuiltinModule('node:diagnostics_channel');
const kts = require('kts/kafkajs');
const createConsumer = require('./consumer/index.js');
const createProducer = require('./producer/index.js');

const TRACER_HOOKS = Symbol.for('kts.kafkajs.tracerHooks');

/** dd-trace and Sentry subscribe to these once they have hooked the package. kts detects OpenTelemetry itself. */
const TRACER_CHANNELS = {
  producer: [channel('apm:kafkajs:produce:start'), channel('tracing:orchestrion:kafkajs:send_batch:start')],
  consumer: [channel('apm:kafkajs:consume:start'), channel('tracing:orchestrion:kafkajs:consumer_run:start')],
};

class Kafka extends kts.Kafka {
  producer(options) {
    return expose('producer', super.producer(options), createProducer);
  }

  consumer(options) {
    return expose('consumer', super.consumer(options), createConsumer);
  }
}

/** Passes the client through the files that tracers hook, and makes kts omit the spans that they create. */
function expose(kind, client, create) {
  const hooks = client?.[TRACER_HOOKS];
  // A test has replaced the client with a stub.
  if (hooks === undefined) return client;
  const isWrapped = hooks.isInstrumented;
  hooks.isInstrumented = () => isWrapped() || TRACER_CHANNELS[kind].some((channel) => channel.hasSubscribers);
  const brokerPool = {
    get metadata() {
      return { clusterId: hooks.clusterId() };
    },
  };
  return create({ client, cluster: { brokerPool } });
}

module.exports = Kafka;
