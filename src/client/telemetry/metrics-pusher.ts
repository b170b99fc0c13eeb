/**
 * Sends a client's metrics requests (KIP-714), with the same intervals and error handling as Java's clients. Only one
 * request is in flight at a time, except for the final push, whose response is not awaited.
 */
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { api } from '../../network/api.ts';
import type { Link } from '../../network/client/link.ts';
import { CODEC, codecName, compress } from '../../protocol/compression/compression.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { encodeRequestFrame } from '../../protocol/frames.ts';
import {
  type GetTelemetrySubscriptionsResponse,
  getTelemetrySubscriptionsRequest,
  getTelemetrySubscriptionsResponse,
} from '../../protocol/messages/get-telemetry-subscriptions.ts';
import {
  type PushTelemetryRequest,
  pushTelemetryRequest,
  pushTelemetryResponse,
} from '../../protocol/messages/push-telemetry.ts';
import type { Deadline } from '../../runtime/scheduling/deadline.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { throwOnError } from '../error-text.ts';
import type { ClientMetricSet } from './client-metric-set.ts';

const GET_SUBSCRIPTIONS = api(getTelemetrySubscriptionsRequest, getTelemetrySubscriptionsResponse);
const PUSH = api(pushTelemetryRequest, pushTelemetryResponse);

const DEFAULT_INTERVAL_MS = 300_000;

/** After these push errors, the client requests its subscription again immediately. */
const RESUBSCRIBE_NOW: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
]);
/** After these errors, it does so when the next push would be due. After any other error it stops pushing. */
const RESUBSCRIBE_LATER: ReadonlySet<number> = new Set([
  ErrorCode.TELEMETRY_TOO_LARGE,
  ErrorCode.THROTTLING_QUOTA_EXCEEDED,
]);

export class MetricsPusher {
  readonly #cluster: ClusterClient;
  readonly #metrics: ClientMetricSet;
  #instanceId: Uuid = ZERO_UUID;
  /** Null while the brokers want no metrics, or the subscription must be requested. */
  #subscription: GetTelemetrySubscriptionsResponse | null = null;
  #pendingRequest: Promise<number> | undefined;
  #dueAtMs = Number.NEGATIVE_INFINITY;
  intervalMs = DEFAULT_INTERVAL_MS;

  constructor(cluster: ClusterClient, metrics: ClientMetricSet) {
    this.#cluster = cluster;
    this.#metrics = metrics;
  }

  /** Returns the client instance id, requesting one from a broker if necessary. */
  async instanceId(deadline: Deadline): Promise<Uuid> {
    await this.#pendingRequest?.catch(() => undefined);
    if (this.#instanceId !== ZERO_UUID) return this.#instanceId;
    const about = { deadline, operation: 'getTelemetrySubscriptions' };
    const ask = () => this.#cluster.call(GET_SUBSCRIPTIONS, { clientInstanceId: this.#instanceId }, about);
    const errorCode = await this.#subscribe(ask);
    throwOnError(errorCode);
    return this.#instanceId;
  }

  /**
   * Sends the request that is due. Returns the delay until the next one, or Infinity to stop. Rejects if there was no
   * response.
   */
  async turn(link: Link): Promise<number> {
    if (this.#leftMs > 0) return this.#leftMs;
    const { requestTimeoutMs } = this.#cluster.settings;
    if (this.#subscription === null) {
      const version = link.version(GET_SUBSCRIPTIONS) ?? 0;
      const request = { clientInstanceId: this.#instanceId };
      await this.#subscribe(() => link.send(GET_SUBSCRIPTIONS, version, request, requestTimeoutMs));
    } else {
      const request = this.#request(this.#subscription, false);
      const { errorCode } = await link.send(PUSH, link.version(PUSH) ?? 0, request, requestTimeoutMs);
      if (errorCode === ErrorCode.NONE) this.#wait(this.intervalMs);
      else this.#handleError(errorCode);
    }
    return Math.max(0, this.#leftMs);
  }

  /** Sends the final push without waiting for its response. */
  last(link: Link): void {
    if (this.#subscription === null) return;
    const header = { correlationId: 0, clientId: this.#cluster.settings.clientId };
    const request = this.#request(this.#subscription, true);
    const frame = encodeRequestFrame(pushTelemetryRequest, link.version(PUSH) ?? 0, header, request);
    this.#subscription = null;
    link.sendPreparedWithoutResponse(frame, this.#cluster.settings.requestTimeoutMs).catch(() => undefined);
  }

  get #leftMs(): number {
    return this.#dueAtMs - this.#cluster.runtime.clock.monotonicMs();
  }

  #wait(ms: number): void {
    this.#dueAtMs = this.#cluster.runtime.clock.monotonicMs() + ms;
  }

  #subscribe(ask: () => Promise<GetTelemetrySubscriptionsResponse>): Promise<number> {
    this.#pendingRequest ??= ask()
      .then((response) => this.#subscribed(response))
      .finally(() => {
        this.#pendingRequest = undefined;
      });
    return this.#pendingRequest;
  }

  #subscribed(response: GetTelemetrySubscriptionsResponse): number {
    const { errorCode, clientInstanceId, pushIntervalMs, requestedMetrics } = response;
    if (errorCode !== ErrorCode.NONE) {
      this.#handleError(errorCode);
      return errorCode;
    }
    this.#instanceId = clientInstanceId;
    this.intervalMs = pushIntervalMs > 0 ? pushIntervalMs : DEFAULT_INTERVAL_MS;
    const isAsked = requestedMetrics.length > 0;
    this.#subscription = isAsked ? response : null;
    // Add jitter, so that clients that started together push at different times, at least half an interval from now.
    const spreadMs = this.intervalMs / 2 + this.#cluster.runtime.random.int(this.intervalMs);
    this.#wait(isAsked ? spreadMs : this.intervalMs);
    return errorCode;
  }

  #handleError(errorCode: number): void {
    const wasPush = this.#subscription !== null;
    this.#subscription = null;
    if (RESUBSCRIBE_NOW.has(errorCode) && wasPush) this.#wait(0);
    else this.#wait(RESUBSCRIBE_NOW.has(errorCode) || RESUBSCRIBE_LATER.has(errorCode) ? this.intervalMs : Infinity);
  }

  #request(subscription: GetTelemetrySubscriptionsResponse, terminating: boolean): PushTelemetryRequest {
    const { subscriptionId, acceptedCompressionTypes, deltaTemporality: isDelta, requestedMetrics } = subscription;
    const metrics = this.#metrics.collect({ requestedMetrics, isDelta, isLast: terminating });
    const codec = acceptedCompressionTypes.find((type) => codecName(type) !== 'unknown') ?? CODEC.none;
    return {
      clientInstanceId: this.#instanceId,
      subscriptionId,
      terminating,
      compressionType: codec,
      metrics: codec === CODEC.none ? metrics : compress(codec, undefined, metrics),
    };
  }
}
