/**
 * Bounds one kind of state that any client can create, such as groups. Below half of the limit, every request passes. From there on,
 * an application may create more only while its own part is small compared with the room that is left. So an application that leaks
 * stops at half of the limit, many that leak stop below the limit, and the others can still start.
 */
import type { Logger } from '../../base/logger.ts';
import { sizeText } from '../../base/size-text.ts';
import { applicationKey } from '../../network/server/application.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock } from '../../runtime/runtime.ts';

/** The part of the remaining room that one application may have. */
const MAX_OWN_PART = 1 / 16;
const MAX_APPLICATIONS = 1000;
const MEASURE_INTERVAL_MS = 1000;
const WARNING_INTERVAL_MS = 60_000;

export interface StateLimitOptions {
  /** A plural, for messages. */
  readonly name: string;
  /** What a leaking application should do instead. */
  readonly advice: string;
  readonly limitBytes: number;
  /** Returns the memory that this kind of state takes now. */
  readonly measure: () => number;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly logger: Logger;
}

export type Creator = Pick<RequestContext, 'principal' | 'clientAddress' | 'clientId'>;

export class StateLimit {
  readonly #options: StateLimitOptions;
  /** An estimate of each application's part of the state, by `applicationKey`. */
  readonly #ownBytes = new Map<string, number>();
  #usedBytes = 0;
  #measuredMs = Number.NEGATIVE_INFINITY;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(options: StateLimitOptions) {
    this.#options = options;
  }

  get limitBytes(): number {
    return this.#options.limitBytes;
  }

  get usedBytes(): number {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#measuredMs >= MEASURE_INTERVAL_MS) this.#measure(nowMs);
    return this.#usedBytes;
  }

  /** Whether applications that leak are rejected. */
  get isTight(): boolean {
    return this.usedBytes >= this.limitBytes / 2;
  }

  /** Returns the estimate of an application's part of the state. */
  ownBytesOf(application: string): number {
    return this.#ownBytes.get(application) ?? 0;
  }

  /** Charges state that a request is about to create. Throws THROTTLING_QUOTA_EXCEEDED if its application may not. */
  admit({ principal, clientAddress, clientId }: Creator, bytes: number): void {
    if (bytes === 0) return;
    const { isTight } = this;
    const application = applicationKey(principal, clientAddress, clientId);
    const ownBytes = this.#ownBytes.get(application) ?? 0;
    if (isTight && ownBytes >= (this.limitBytes - this.#usedBytes) * MAX_OWN_PART) throw this.#rejection(application);
    this.#ownBytes.set(application, ownBytes + bytes);
    this.#usedBytes += bytes;
    if (this.#ownBytes.size > MAX_APPLICATIONS) this.#forgetSmallest();
  }

  /** The node does not record who created what, so all applications are credited alike for state that has expired. */
  #measure(nowMs: number): void {
    this.#measuredMs = nowMs;
    this.#usedBytes = this.#options.measure();
    const chargedBytes = this.#ownBytes.values().reduce((sum, bytes) => sum + bytes, 0);
    if (chargedBytes <= this.#usedBytes) return;
    for (const [application, bytes] of this.#ownBytes) {
      this.#ownBytes.set(application, (bytes * this.#usedBytes) / chargedBytes);
    }
  }

  #forgetSmallest(): void {
    const ascending = [...this.#ownBytes].sort(([, a], [, b]) => a - b);
    for (const [application] of ascending.slice(0, MAX_APPLICATIONS / 2)) this.#ownBytes.delete(application);
  }

  #rejection(application: string): KafkaError {
    const { name, advice, clock, logger } = this.#options;
    const usage = `${sizeText(this.#usedBytes)} of the ${sizeText(this.limitBytes)} that the broker's memory budget has for them`;
    const message = `Rejecting new ${name} of ${application}, because ${name} take ${usage}. ${advice}, or raise the budget`;
    if (clock.monotonicMs() - this.#warnedMs >= WARNING_INTERVAL_MS) {
      this.#warnedMs = clock.monotonicMs();
      logger.warn(message);
    }
    return new KafkaError(ErrorCode.THROTTLING_QUOTA_EXCEEDED, message);
  }
}
