/**
 * Receives the metrics that clients push (KIP-714), as the cluster's subscriptions ask for them, and keeps the latest push
 * of each client. Kafka needs a plugin for that. Requests are judged as Kafka judges them.
 *
 * Pushes are kept as they came, compressed. They are read once when they come, so that damage is refused, and again when
 * their metrics are asked for. The number of clients and the bytes of all pushes and names are bounded: the client that was quiet
 * for the longest time makes room.
 */
import { randomUuid, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { CLIENT_METRICS } from '../../config/keys/kts-keys.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { codecName, InflatedTooLargeError } from '../../protocol/compression/compression.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import type { PushTelemetryRequest } from '../../protocol/messages/push-telemetry.ts';
import { pushedPoints } from '../../protocol/otlp/reader.ts';
import type { Clock, Random, Runtime } from '../../runtime/runtime.ts';
import { ClientInstance } from './client-instance.ts';
import { Subscriptions } from './subscriptions.ts';

/** Null unless the node is configured to receive metrics. */
export function openClientMetrics(
  config: BrokerConfig,
  { clock, random }: Pick<Runtime, 'clock' | 'random'>,
  image: () => MetadataImage,
): ClientMetricsManager | null {
  if (!config[CLIENT_METRICS]) return null;
  return new ClientMetricsManager({ image, clock, random, maxPushBytes: config['telemetry.max.bytes'] });
}

/** As in Kafka. */
const MAX_INSTANCES = 16_384;
const LEAST_EXPIRY_MS = 60_000;
const EXPIRY_INTERVALS = 3;
const MAX_HELD_BYTES = 32 * 1024 * 1024;
/** Ids that are zeros but for their last byte are Kafka's own. */
const RESERVED_START = 'A'.repeat(20);

export interface ClientMetricsManagerOptions {
  readonly image: () => MetadataImage;
  readonly clock: Clock;
  readonly random: Random;
  /** `telemetry.max.bytes`. */
  readonly maxPushBytes: number;
}

export class ClientMetricsManager {
  readonly #options: ClientMetricsManagerOptions;
  /** In the order of their latest requests. */
  readonly #instances = new Map<Uuid, ClientInstance>();
  #subscriptions: Subscriptions;
  /** The configs that the subscriptions were read from. */
  #configs: MetadataImage['configs'];
  #heldBytes = 0;
  unknownSubscriptions = 0;
  throttled = 0;
  unreadable = 0;

  constructor(options: ClientMetricsManagerOptions) {
    const image = options.image();
    this.#options = options;
    this.#subscriptions = new Subscriptions(image);
    this.#configs = image.configs;
  }

  /** What the client is to push. Null when it asks too soon. */
  subscribe(clientInstanceId: Uuid, context: RequestContext): ClientInstance | null {
    const { random, clock } = this.#options;
    const id = clientInstanceId === ZERO_UUID ? randomUuid((size) => random.bytes(size)) : clientInstanceId;
    const instance = this.#instance(id, context);
    if (instance.mayGet(clock.monotonicMs())) return instance;
    this.throttled++;
    return null;
  }

  /** Takes a push over, or returns the error code that refuses it. */
  push(request: PushTelemetryRequest, context: RequestContext): number {
    const { clientInstanceId, compressionType, metrics } = request;
    if (clientInstanceId.startsWith(RESERVED_START)) return ErrorCode.INVALID_REQUEST;
    const instance = this.#instance(clientInstanceId, context);
    const errorCode = this.#judge(instance, request) || this.#unreadable(compressionType, metrics);
    instance.isTerminating = request.terminating;
    instance.lastPushError = errorCode;
    if (errorCode !== ErrorCode.NONE) return errorCode;
    this.#heldBytes += metrics.length - (instance.push?.metrics.length ?? 0);
    const atMs = this.#options.clock.monotonicMs();
    instance.push = { atMs, compressionType, metrics: Buffer.from(metrics) };
    this.#makeRoom();
    return ErrorCode.NONE;
  }

  get instanceCount(): number {
    return this.#instances.size;
  }

  /** The clients that have pushed, the latest first. */
  pushed(): ClientInstance[] {
    const nowMs = this.#options.clock.monotonicMs();
    return [...this.#instances.values()].filter((one) => one.push !== null && !hasExpired(one, nowMs)).reverse();
  }

  #instance(id: Uuid, context: RequestContext): ClientInstance {
    const subscriptions = this.#current();
    const former = this.#instances.get(id);
    const isCurrent = former?.subscriptions === subscriptions;
    const instance = isCurrent
      ? former
      : (former?.under(subscriptions) ?? ClientInstance.of(id, context, subscriptions));
    if (former === undefined) this.#heldBytes += instance.heldBytes;
    instance.seenAtMs = this.#options.clock.monotonicMs();
    this.#instances.delete(id);
    this.#instances.set(id, instance);
    this.#makeRoom();
    return instance;
  }

  /** Other configs of the cluster change more often than subscriptions do. */
  #current(): Subscriptions {
    const image = this.#options.image();
    if (image.configs === this.#configs) return this.#subscriptions;
    this.#configs = image.configs;
    const next = new Subscriptions(image);
    if (next.text !== this.#subscriptions.text) this.#subscriptions = next;
    return this.#subscriptions;
  }

  /** The checks of Kafka, in its order. */
  #judge(instance: ClientInstance, request: PushTelemetryRequest): number {
    if (instance.isTerminating) return ErrorCode.INVALID_REQUEST;
    if (!instance.mayPush(this.#options.clock.monotonicMs()) && !request.terminating) {
      this.throttled++;
      return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    }
    if (request.subscriptionId !== instance.subscriptionId) {
      this.unknownSubscriptions++;
      return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
    }
    if (codecName(request.compressionType) === 'unknown') return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
    return request.metrics.length > this.#options.maxPushBytes ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.NONE;
  }

  #unreadable(compressionType: number, metrics: Buffer): number {
    try {
      for (const _ of pushedPoints(compressionType, metrics));
      return ErrorCode.NONE;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.unreadable++;
      return error instanceof InflatedTooLargeError ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.INVALID_RECORD;
    }
  }

  #makeRoom(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [id, oldest] of this.#instances) {
      const isFull = this.#instances.size > MAX_INSTANCES || this.#heldBytes > MAX_HELD_BYTES;
      if (!isFull && !hasExpired(oldest, nowMs)) return;
      this.#instances.delete(id);
      this.#heldBytes -= oldest.heldBytes;
    }
  }
}

function hasExpired({ seenAtMs, wanted }: ClientInstance, nowMs: number): boolean {
  return nowMs - seenAtMs > Math.max(LEAST_EXPIRY_MS, wanted.intervalMs * EXPIRY_INTERVALS);
}
