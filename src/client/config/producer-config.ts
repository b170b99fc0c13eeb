/** Converts Java's producer configuration to Producer settings, and rejects the same conflicts as Java's producer. */
import { ConfigError } from '../../config/config-error.ts';
import { codecOf } from '../../protocol/compression/compression.ts';
import { type Partitioner, roundRobin } from '../producer/partitioner.ts';
import { DEFAULT_PRODUCER_SETTINGS, type ProducerSettings } from '../producer/settings.ts';
import { serializerNamed } from '../serdes.ts';
import { type ClientValues, takeNumbers, type Writable } from './client-config.ts';

const NUMBERS = [
  ['batch.size', 'batchBytes'],
  ['linger.ms', 'lingerMs'],
  ['buffer.memory', 'bufferBytes'],
  ['max.request.size', 'maxRequestBytes'],
  ['max.in.flight.requests.per.connection', 'maxInFlight'],
  ['delivery.timeout.ms', 'deliveryTimeoutMs'],
  ['request.timeout.ms', 'requestTimeoutMs'],
  ['retries', 'retries'],
  ['max.block.ms', 'maxBlockMs'],
  ['metadata.max.idle.ms', 'metadataMaxIdleMs'],
  ['partitioner.availability.timeout.ms', 'availabilityTimeoutMs'],
] as const;

/** The key of each codec's compression level. lz4 is omitted, because kts has only one lz4 level. */
const LEVELS: ReadonlyMap<string, 'compression.gzip.level' | 'compression.zstd.level'> = new Map([
  ['gzip', 'compression.gzip.level'],
  ['zstd', 'compression.zstd.level'],
]);

const PARTITIONERS: Readonly<Record<string, () => Partitioner>> = {
  'org.apache.kafka.clients.producer.RoundRobinPartitioner': roundRobin,
};

export function producerSettings(values: ClientValues): Partial<ProducerSettings> {
  const settings: Writable<ProducerSettings> = {};
  takeNumbers(values, NUMBERS, settings);
  takeAcks(values, settings);
  takeTransactions(values, settings);
  takeCompression(values, settings);
  checkDeliveryTimeout(values, settings);
  takePartitioning(values, settings);
  const key = values.text('key.serializer');
  if (key !== undefined) settings.keySerializer = serializerNamed('key.serializer', key);
  const value = values.text('value.serializer');
  if (value !== undefined) settings.valueSerializer = serializerNamed('value.serializer', value);
  return settings;
}

/** The number of batches per producer that a broker remembers for deduplication. */
const MAX_IDEMPOTENT_IN_FLIGHT = 5;

function takePartitioning(values: ClientValues, settings: Writable<ProducerSettings>): void {
  for (const [key, name] of [
    ['partitioner.ignore.keys', 'ignoreKeys'],
    ['partitioner.adaptive.partitioning.enable', 'adaptivePartitioning'],
    ['partitioner.rack.aware', 'rackAware'],
  ] as const) {
    const value = values.boolean(key);
    if (value !== undefined) settings[name] = value;
  }
  const rack = values.text('client.rack');
  if (rack !== undefined) settings.rack = rack;
  const partitioner = values.text('partitioner.class');
  if (partitioner !== undefined) settings.partitioner = partitionerNamed(partitioner);
}

/**
 * Explicit idempotence rejects conflicting settings, while default idempotence is turned off by them. A high in-flight
 * limit does not turn it off, although Java's producer rejects that combination: the sender never has more batches per
 * partition in flight than a broker remembers.
 */
function takeAcks(values: ClientValues, settings: Writable<ProducerSettings>): void {
  const acks = values.text('acks');
  if (acks !== undefined) settings.acks = acks === 'all' ? -1 : (Number(acks) as -1 | 0 | 1);
  const wanted = values.boolean('enable.idempotence');
  const conflict =
    (settings.acks ?? -1) !== -1
      ? 'Must set acks to all in order to use the idempotent producer. Otherwise we cannot guarantee idempotence.'
      : settings.retries === 0
        ? 'Must set retries to non-zero when using the idempotent producer.'
        : undefined;
  if (wanted === true && (settings.maxInFlight ?? MAX_IDEMPOTENT_IN_FLIGHT) > MAX_IDEMPOTENT_IN_FLIGHT) {
    const limit = `max.in.flight.requests.per.connection must be set to at most ${MAX_IDEMPOTENT_IN_FLIGHT}`;
    throw new ConfigError(`To use the idempotent producer, ${limit}. Current value is ${settings.maxInFlight}.`);
  }
  if (wanted === true && conflict !== undefined) throw new ConfigError(conflict);
  if (wanted === false || conflict !== undefined) settings.idempotent = false;
}

function takeTransactions(values: ClientValues, settings: Writable<ProducerSettings>): void {
  const transactionalId = values.text('transactional.id');
  if (transactionalId !== undefined) {
    if (settings.idempotent === false) {
      throw new ConfigError('Cannot set a transactional.id without also enabling idempotence.');
    }
    settings.transactionalId = transactionalId;
  }
  const timeoutMs = values.number('transaction.timeout.ms');
  if (values.boolean('transaction.two.phase.commit.enable')) {
    if (timeoutMs !== undefined) {
      throw new ConfigError(
        'Cannot set transaction.timeout.ms when transaction.two.phase.commit.enable is set to true. Transactions will not expire with two-phase commit enabled.',
      );
    }
    settings.twoPhaseCommit = true;
  }
  if (timeoutMs !== undefined) settings.transactionTimeoutMs = timeoutMs;
}

function takeCompression(values: ClientValues, settings: Writable<ProducerSettings>): void {
  const name = values.text('compression.type');
  if (name === undefined || name === 'none') return;
  settings.compression = codecOf(name) ?? 0;
  const key = LEVELS.get(name);
  const level = key === undefined ? undefined : values.number(key);
  if (level !== undefined) settings.compressionLevel = level;
}

function checkDeliveryTimeout(values: ClientValues, settings: Writable<ProducerSettings>): void {
  const { lingerMs, requestTimeoutMs, deliveryTimeoutMs } = { ...DEFAULT_PRODUCER_SETTINGS, ...settings };
  const least = lingerMs + requestTimeoutMs;
  if (deliveryTimeoutMs >= least) return;
  if (values.has('delivery.timeout.ms')) {
    throw new ConfigError('delivery.timeout.ms should be equal to or larger than linger.ms + request.timeout.ms');
  }
  settings.deliveryTimeoutMs = least;
}

function partitionerNamed(className: string): Partitioner {
  const make = PARTITIONERS[className.replace(/^class /, '')];
  if (make !== undefined) return make();
  throw new ConfigError(
    `Invalid value ${className} for configuration partitioner.class: Class ${className} could not be found.`,
    {
      hint: `the supported class is ${Object.keys(PARTITIONERS).join(', ')}; pass a custom partitioner as \`partitioner\``,
    },
  );
}
