/**
 * Charges the partitions that one request creates and deletes to its client's quota (KIP-599). Clients that know
 * THROTTLING_QUOTA_EXCEEDED are rejected while the quota is exceeded. Older clients are served and then throttled.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { RequestContext } from '../server/handler.ts';
import { type ClientQuotas, recordThrottle, sensorOf } from './client-quotas.ts';
import type { QuotaSensor } from './quota-sensors.ts';
import type { TokenBucket } from './token-bucket.ts';

/** Kafka's message. */
export const EXCEEDED_MESSAGE = 'The throttling quota has been exceeded.';

export class MutationQuota {
  readonly #quotas: ClientQuotas;
  readonly #sensor: QuotaSensor<TokenBucket>;
  readonly #isStrict: boolean;
  #isExceeded = false;

  constructor(quotas: ClientQuotas, sensor: QuotaSensor<TokenBucket>, isStrict: boolean) {
    this.#quotas = quotas;
    this.#sensor = sensor;
    this.#isStrict = isStrict;
  }

  /** Throws THROTTLING_QUOTA_EXCEEDED if the mutation must not be applied. */
  take(partitions: number): void {
    const { meter, limit } = this.#sensor;
    const nowMs = this.#quotas.nowMs();
    if (this.#isStrict && meter.excessMs(limit, nowMs) > 0) {
      this.#isExceeded = true;
      throw new KafkaError(ErrorCode.THROTTLING_QUOTA_EXCEEDED, EXCEEDED_MESSAGE);
    }
    meter.take(partitions, limit, nowMs);
    if (!this.#isStrict && meter.excessMs(limit, nowMs) > 0) this.#isExceeded = true;
  }

  /** The throttle time as of now, because the response may be sent long after the decision. */
  throttleTimeMs(): number {
    if (!this.#isExceeded) return 0;
    const nowMs = this.#quotas.nowMs();
    return recordThrottle(this.#sensor, this.#sensor.meter.excessMs(this.#sensor.limit, nowMs), nowMs);
  }
}

/**
 * Returns null if the client has no mutation quota. `strictSince` is the first API version whose clients know
 * THROTTLING_QUOTA_EXCEEDED.
 */
export function mutationQuota(
  quotas: ClientQuotas | undefined,
  context: RequestContext,
  strictSince: number,
): MutationQuota | null {
  const sensor = quotas === undefined ? null : sensorOf(quotas.controllerMutation, context, quotas.nowMs());
  return quotas === undefined || sensor === null
    ? null
    : new MutationQuota(quotas, sensor, context.apiVersion >= strictSince);
}
