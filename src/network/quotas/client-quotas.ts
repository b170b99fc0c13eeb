/**
 * A node's client quotas (KIP-13, 124, 219, 599): produced and fetched bytes, request time, and partition mutations. A
 * client over its quota gets its response at once, with a throttle time, and its connection is muted for that time.
 *
 * Nothing is measured while no quota is set, so callers check `isSet` first.
 */
import type { Clock } from '../../runtime/runtime.ts';
import type { RequestContext } from '../server/handler.ts';
import { PacedRate } from './paced-rate.ts';
import { type QuotaMeter, type QuotaSensor, QuotaSensors } from './quota-sensors.ts';
import { type QuotaWindows, SampledRate } from './sampled-rate.ts';
import { TokenBucket } from './token-bucket.ts';

export interface ClientQuotasOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly windows: QuotaWindows;
  readonly controllerWindows: QuotaWindows;
}

/** An entity's limit as stored in the metadata. A null value removes the limit. */
export interface LimitChange {
  readonly entity: readonly { readonly entityType: string; readonly entityName: string | null }[];
  readonly key: string;
  readonly value: number | null;
}

/**
 * The throttle time is an int32 in responses. A quota of one byte per second, used to block a client, soon exceeds
 * that.
 */
const MAX_THROTTLE_MS = 2 ** 31 - 1;

/** The client to which a quota applies. */
export type QuotaClient = Pick<RequestContext, 'principal' | 'clientId'>;

export class ClientQuotas {
  readonly produce: QuotaSensors<PacedRate>;
  readonly fetch: QuotaSensors<PacedRate>;
  /** In percent of one thread's time. */
  readonly request: QuotaSensors<PacedRate>;
  readonly controllerMutation: QuotaSensors<TokenBucket>;
  /** The connection creation rate per IP address. The address takes the place of the user. */
  readonly connection: QuotaSensors<SampledRate>;
  readonly #options: ClientQuotasOptions;
  readonly #byKey: ReadonlyMap<string, Pick<QuotaSensors<QuotaMeter>, 'setLimit'>>;
  /** Whether any quota is set. It is a plain field because every request reads it. */
  isSet = false;

  constructor(options: ClientQuotasOptions) {
    this.#options = options;
    const { windows, controllerWindows } = options;
    this.produce = new QuotaSensors((nowMs) => new PacedRate(windows, nowMs));
    this.fetch = new QuotaSensors((nowMs) => new PacedRate(windows, nowMs));
    this.request = new QuotaSensors((nowMs) => new PacedRate(windows, nowMs));
    this.controllerMutation = new QuotaSensors(() => new TokenBucket(controllerWindows));
    this.connection = new QuotaSensors(() => new SampledRate(windows));
    this.#byKey = new Map<string, Pick<QuotaSensors<QuotaMeter>, 'setLimit'>>([
      ['producer_byte_rate', this.produce],
      ['consumer_byte_rate', this.fetch],
      ['request_percentage', this.request],
      ['controller_mutation_rate', this.controllerMutation],
    ]);
  }

  update(changes: readonly LimitChange[]): void {
    for (const { entity, key, value } of changes) {
      const nameOf = (type: string) => entity.find(({ entityType }) => entityType === type)?.entityName;
      this.#byKey.get(key)?.setLimit(nameOf('user'), nameOf('client-id'), value);
    }
    this.isSet = [this.produce, this.fetch, this.request, this.controllerMutation].some((quota) => quota.isSet);
  }

  get windows(): QuotaWindows {
    return this.#options.windows;
  }

  nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  /** Records produced bytes and returns the throttle time, which is 0 within the quota. */
  produced(client: QuotaClient, bytes: number): number {
    const nowMs = this.nowMs();
    const sensor = sensorOf(this.produce, client, nowMs);
    if (sensor === null) return 0;
    return recordThrottle(sensor, sensor.meter.use(bytes, sensor.limit, nowMs), nowMs);
  }

  /** Returns how long the client must wait before it may fetch these bytes, or 0 if it may fetch now. */
  fetching(client: QuotaClient, bytes: number): number {
    const nowMs = this.nowMs();
    const sensor = sensorOf(this.fetch, client, nowMs);
    return sensor === null ? 0 : this.#untilNextFetch(sensor, sensor.meter.excessMs(bytes, sensor.limit, nowMs));
  }

  /** Records fetched bytes and returns the throttle time, which is 0 within the quota. */
  fetched(client: QuotaClient, bytes: number): number {
    const nowMs = this.nowMs();
    const sensor = sensorOf(this.fetch, client, nowMs);
    return sensor === null ? 0 : this.#untilNextFetch(sensor, sensor.meter.use(bytes, sensor.limit, nowMs));
  }

  /**
   * Caps the throttle time. Heartbeats may share the connection, and the session would expire if one batch used minutes
   * of quota. A client that returns too early is throttled again.
   */
  #untilNextFetch(sensor: QuotaSensor<PacedRate>, excessMs: number): number {
    return recordThrottle(sensor, Math.min(excessMs, this.#fetchSpanMs), this.nowMs());
  }

  /** The largest fetch that can succeed without being throttled. */
  maxFetchBytes(client: QuotaClient): number {
    const sensor = sensorOf(this.fetch, client, this.nowMs());
    if (sensor === null) return Number.MAX_SAFE_INTEGER;
    return Math.floor((sensor.limit * this.#fetchSpanMs) / 1000);
  }

  /**
   * The span of all windows except the current one, but at least one window, so that a consumer is both throttled and
   * able to make progress.
   */
  get #fetchSpanMs(): number {
    const { samples, windowMs } = this.#options.windows;
    return Math.max(1, samples - 1) * windowMs;
  }

  /** Records a new connection from the address and returns the throttle time. A throttled connection is not counted. */
  connecting(address: string): number {
    if (!this.connection.isSet) return 0;
    const nowMs = this.nowMs();
    const sensor = this.connection.of(address, '', nowMs);
    if (sensor === null) return 0;
    sensor.meter.record(1, nowMs);
    const excessMs = Math.min(sensor.meter.excessMs(sensor.limit, nowMs), this.#options.windows.windowMs);
    if (excessMs > 0) sensor.meter.record(-1, nowMs);
    return recordThrottle(sensor, excessMs, nowMs);
  }

  /** Records the time that a client's requests took and returns the throttle time, which is at most one window. */
  busy(client: QuotaClient, busyMs: number): number {
    const nowMs = this.nowMs();
    const sensor = sensorOf(this.request, client, nowMs);
    if (sensor === null) return 0;
    const excessMs = Math.min(sensor.meter.use(busyMs / 10, sensor.limit, nowMs), this.#options.windows.windowMs);
    return recordThrottle(sensor, excessMs, nowMs);
  }
}

export function sensorOf<Meter extends QuotaMeter>(
  quota: QuotaSensors<Meter>,
  { principal, clientId }: QuotaClient,
  nowMs: number,
): QuotaSensor<Meter> | null {
  return quota.isSet ? quota.of(principal.name, clientId ?? '', nowMs) : null;
}

/** Records a throttle time in the metrics, and returns it capped to fit a response. */
export function recordThrottle(sensor: QuotaSensor<QuotaMeter>, excessMs: number, nowMs: number): number {
  const throttleTimeMs = Math.min(excessMs, MAX_THROTTLE_MS);
  if (throttleTimeMs > 0) {
    sensor.throttled.times.record(throttleTimeMs, nowMs);
    sensor.throttled.count.record(1, nowMs);
  }
  return throttleTimeMs;
}
