// The Kafka class. It is a subclass, so that a tracer's patches do not reach code that imports kts/kafkajs directly.
const { channel } = process.getBuiltinModule('node:diagnostics_channel');
const kts = require('kts/kafkajs');
const createConsumer = require('./consumer/index.js');
const createProducer = require('./producer/index.js');

const TRACER_HOOKS = Symbol.for('kts.kafkajs.tracerHooks');

/** dd-trace and Sentry subscribe to these once they have hooked the package. OpenTelemetry replaces the methods. */
const TRACER_CHANNELS = {
  producer: [channel('apm:kafkajs:produce:start'), channel('tracing:orchestrion:kafkajs:send_batch:start')],
  consumer: [channel('apm:kafkajs:consume:start'), channel('tracing:orchestrion:kafkajs:consumer_run:start')],
};

class Kafka extends kts.Kafka {
  producer(options) {
    return createProducer(prepare('producer', super.producer(options)));
  }

  consumer(options) {
    return createConsumer(prepare('consumer', super.consumer(options)));
  }
}

const UNPATCHED = { producer: Kafka.prototype.producer, consumer: Kafka.prototype.consumer };

/** Makes kts omit the spans that a tracer creates, and puts the cluster id where tracers read it. */
function prepare(kind, client) {
  const hooks = client[TRACER_HOOKS] ?? {};
  const isPatched = Kafka.prototype[kind] !== UNPATCHED[kind];
  hooks.isInstrumented = () => isPatched || TRACER_CHANNELS[kind].some((one) => one.hasSubscribers);
  const brokerPool = {
    get metadata() {
      return { clusterId: hooks.clusterId?.() };
    },
  };
  return { client, cluster: { brokerPool } };
}

module.exports = Kafka;
