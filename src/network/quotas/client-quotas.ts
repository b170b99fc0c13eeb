/**
 * The quotas of a node's clients (KIP-13, 124, 219, 599): bytes that they produce and fetch, the time that their requests
 * take, changes to topics that they ask for. A client over its quota is answered at once, with the time for which it has
 * to wait, and its connection is neither read nor served for that time.
 *
 * Nothing is measured while no client has a quota: callers ask `isSet` first.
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

/** A limit of an entity, as the metadata has it; a null value removes it. */
export interface LimitChange {
  readonly entity: readonly { readonly entityType: string; readonly entityName: string | null }[];
  readonly key: string;
  readonly value: number | null;
}

/** Answers have 32 bits for the time. A quota of one byte a second, which is to stop a client, soon asks for more. */
const MAX_THROTTLE_MS = 2 ** 31 - 1;

/** Whom a quota is about. */
export type QuotaClient = Pick<RequestContext, 'principal' | 'clientId'>;

export class ClientQuotas {
  readonly produce: QuotaSensors<PacedRate>;
  readonly fetch: QuotaSensors<PacedRate>;
  /** In per cent of the time of a thread. */
  readonly request: QuotaSensors<PacedRate>;
  readonly controllerMutation: QuotaSensors<TokenBucket>;
  /** New connections of addresses, which stand in the place of users. */
  readonly connection: QuotaSensors<SampledRate>;
  readonly #options: ClientQuotasOptions;
  readonly #byKey: ReadonlyMap<string, Pick<QuotaSensors<QuotaMeter>, 'setLimit'>>;
  /** Whether there is any quota. A plain field, because every request asks. */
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

  /** For how long a client has to wait that has produced these bytes; 0 within its quota. */
  produced(client: QuotaClient, bytes: number): number {
    const nowMs = this.nowMs();
    const sensor = sensorOf(this.produce, client, nowMs);
    if (sensor === null) return 0;
    return noted(sensor, sensor.meter.use(bytes, sensor.limit, nowMs), nowMs);
  }

  /** For how long a client has to wait before it may fetch these bytes; 0 when it may now. */
  fetching(client: QuotaClient, bytes: number): number {
    const nowMs = this.nowMs();
    const sensor = sensorOf(this.fetch, client, nowMs);
    return sensor === null ? 0 : this.#untilNextFetch(sensor, sensor.meter.excessMs(bytes, sensor.limit, nowMs));
  }

  /** For how long a client has to wait that is given these bytes; 0 within its quota. */
  fetched(client: QuotaClient, bytes: number): number {
    const nowMs = this.nowMs();
    const sensor = sensorOf(this.fetch, client, nowMs);
    return sensor === null ? 0 : this.#untilNextFetch(sensor, sensor.meter.use(bytes, sensor.limit, nowMs));
  }

  /**
   * Heartbeats may come over the same connection, and would miss their session where a batch is worth minutes of the quota. A
   * client that comes back too early is told to wait on.
   */
  #untilNextFetch(sensor: QuotaSensor<PacedRate>, excessMs: number): number {
    return noted(sensor, Math.min(excessMs, this.#fetchSpanMs), this.nowMs());
  }

  /** The most that a client can fetch at once without having to wait in any case. */
  maxFetchBytes(client: QuotaClient): number {
    const sensor = sensorOf(this.fetch, client, this.nowMs());
    if (sensor === null) return Number.MAX_SAFE_INTEGER;
    return Math.floor((sensor.limit * this.#fetchSpanMs) / 1000);
  }

  /** The windows but for the current one. Where there is no other, that one: a consumer has to wait, and to get on. */
  get #fetchSpanMs(): number {
    const { samples, windowMs } = this.#options.windows;
    return Math.max(1, samples - 1) * windowMs;
  }

  /** For how long an address has to wait that makes another connection; then the connection does not count. */
  connecting(address: string): number {
    if (!this.connection.isSet) return 0;
    const nowMs = this.nowMs();
    const sensor = this.connection.of(address, '', nowMs);
    if (sensor === null) return 0;
    sensor.meter.record(1, nowMs);
    const excessMs = Math.min(sensor.meter.excessMs(sensor.limit, nowMs), this.#options.windows.windowMs);
    if (excessMs > 0) sensor.meter.record(-1, nowMs);
    return noted(sensor, excessMs, nowMs);
  }

  /** For how long a client has to wait whose requests have kept a thread busy; at most for one window. */
  busy(client: QuotaClient, busyMs: number): number {
    const nowMs = this.nowMs();
    const sensor = sensorOf(this.request, client, nowMs);
    if (sensor === null) return 0;
    const excessMs = Math.min(sensor.meter.use(busyMs / 10, sensor.limit, nowMs), this.#options.windows.windowMs);
    return noted(sensor, excessMs, nowMs);
  }
}

export function sensorOf<Meter extends QuotaMeter>(
  quota: QuotaSensors<Meter>,
  { principal, clientId }: QuotaClient,
  nowMs: number,
): QuotaSensor<Meter> | null {
  return quota.isSet ? quota.of(principal.name, clientId ?? '', nowMs) : null;
}

/** Keeps the time of a throttle for the metrics, and returns what an answer can say of it. */
export function noted(sensor: QuotaSensor<QuotaMeter>, excessMs: number, nowMs: number): number {
  const throttleTimeMs = Math.min(excessMs, MAX_THROTTLE_MS);
  if (throttleTimeMs > 0) {
    sensor.throttled.times.record(throttleTimeMs, nowMs);
    sensor.throttled.count.record(1, nowMs);
  }
  return throttleTimeMs;
}
