/**
 * Measures request counts, error codes and timing per API (Kafka's RequestMetrics). A node whose metrics are not read
 * measures nothing.
 *
 * Five timestamps are taken per request: its bytes arrive, the handler starts, the handler returns (a response or a
 * promise), the response is ready, and the response is encoded, including records read from files. The response then
 * waits for those of earlier requests.
 */
import { Histogram } from '../../base/histogram.ts';
import { inVersions, type StructSpec } from '../../protocol/schema.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { ApiRow } from './handler.ts';

/** The metrics of one API. As in Kafka, Fetch also has separate metrics for consumers and followers. */
export class ApiMetrics {
  readonly name: string;
  /** The metrics of the whole API, if these cover only a part of it. */
  readonly whole: ApiMetrics | null;
  /** By version. */
  readonly requests: number[] = [];
  /** By error code, including NONE. Each part of a response that has an error code counts once. */
  readonly errors = new Map<number, number>();
  readonly requestQueue = new Histogram();
  readonly local = new Histogram();
  readonly remote = new Histogram();
  readonly responseQueue = new Histogram();
  readonly responseSend = new Histogram();
  readonly total = new Histogram();
  readonly #response: StructSpec;
  /** By version. */
  readonly #errorFields: ErrorFields[] = [];

  constructor(name: string, response: StructSpec, whole: ApiMetrics | null) {
    this.name = name;
    this.whole = whole;
    this.#response = response;
  }

  countErrors(apiVersion: number, response: unknown): void {
    this.#errorFields[apiVersion] ??= errorFieldsOf(this.#response, apiVersion);
    this.#count(this.#errorFields[apiVersion], response as ResponseBody);
  }

  #count(fields: ErrorFields, response: ResponseBody): void {
    if (fields.hasCode) {
      const code = (response['errorCode'] as number | undefined) ?? 0;
      this.errors.set(code, (this.errors.get(code) ?? 0) + 1);
    }
    for (const { name, fields: below } of fields.nested) {
      const value = response[name];
      if (Array.isArray(value)) for (const part of value) this.#count(below, part as ResponseBody);
      else if (value) this.#count(below, value as ResponseBody);
    }
  }
}

type ResponseBody = Readonly<Record<string, unknown>>;

/** The locations of error codes in a response, so that no other fields are visited. */
interface ErrorFields {
  readonly hasCode: boolean;
  readonly nested: readonly { readonly name: string; readonly fields: ErrorFields }[];
}

function errorFieldsOf({ fields }: StructSpec, apiVersion: number): ErrorFields {
  const present = Object.entries(fields).filter(([, { spec }]) => inVersions(spec.versions, apiVersion));
  const nested = present.flatMap(([name, { spec }]) => {
    if (typeof spec.type === 'string') return [];
    const below = errorFieldsOf(spec.type, apiVersion);
    return below.hasCode || below.nested.length > 0 ? [{ name, fields: below }] : [];
  });
  return { hasCode: present.some(([name]) => name === 'errorCode'), nested };
}

/** The parts of a request that the metrics need. */
interface MeasuredRequest {
  readonly row: ApiRow;
  readonly apiVersion: number;
  /** Undefined if the body was never decoded. */
  readonly body: unknown;
}

export class RequestMetrics {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #apis = new Map<string, ApiMetrics>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  apis(): IterableIterator<ApiMetrics> {
    return this.#apis.values();
  }

  of({ row, body }: MeasuredRequest): ApiMetrics {
    const part = body === undefined ? undefined : row.measuredAs?.(body);
    return this.#apis.get(part ?? row.name) ?? this.#add(row, part);
  }

  #add(row: ApiRow, part: string | undefined): ApiMetrics {
    const whole = part === undefined ? null : this.of({ row, apiVersion: 0, body: undefined });
    const api = new ApiMetrics(part ?? row.name, row.response, whole);
    this.#apis.set(api.name, api);
    return api;
  }

  now(): number {
    return toMicros(this.#clock.monotonicMs());
  }
}

/**
 * The timestamps of one request, in whole microseconds. A step that has not happened yet has the timestamp of the last
 * one that has.
 */
export class RequestTimes {
  readonly #metrics: RequestMetrics;
  readonly #arrived: number;
  #started: number;
  #handled: number;
  #settled: number;
  #encoded: number;
  #api: ApiMetrics | null = null;

  constructor(metrics: RequestMetrics, arrivedMs: number) {
    this.#metrics = metrics;
    this.#arrived = toMicros(arrivedMs);
    this.#started = this.#arrived;
    this.#handled = this.#arrived;
    this.#settled = this.#arrived;
    this.#encoded = this.#arrived;
  }

  started(): void {
    this.#started = this.#metrics.now();
    this.#handled = this.#started;
    this.#settled = this.#started;
    this.#encoded = this.#started;
  }

  /** The handler has returned a response or a promise. */
  handled(): void {
    this.#handled = this.#metrics.now();
    this.#settled = this.#handled;
    this.#encoded = this.#handled;
  }

  /** The handler's promise has settled. */
  settled(): void {
    this.#settled = this.#metrics.now();
    this.#encoded = this.#settled;
  }

  encoded(request: MeasuredRequest, response: unknown): void {
    this.#encoded = this.#metrics.now();
    const api = this.#metrics.of(request);
    this.#api = api;
    // Kafka reports errors only for the API as a whole.
    (api.whole ?? api).countErrors(request.apiVersion, response);
  }

  /** The response is being sent. `atOnce` is true if it did not have to wait for earlier responses. */
  left(request: MeasuredRequest, atOnce: boolean): void {
    const left = atOnce ? this.#encoded : this.#metrics.now();
    const api = this.#api ?? this.#metrics.of(request);
    this.#record(api, request, left);
    if (api.whole !== null) this.#record(api.whole, request, left);
  }

  #record(api: ApiMetrics, request: MeasuredRequest, left: number): void {
    api.requests[request.apiVersion] = (api.requests[request.apiVersion] ?? 0) + 1;
    api.requestQueue.record((this.#started - this.#arrived) | 0);
    api.local.record((this.#handled - this.#started) | 0);
    api.remote.record((this.#settled - this.#handled) | 0);
    api.responseSend.record((this.#encoded - this.#settled) | 0);
    api.responseQueue.record((left - this.#encoded) | 0);
    api.total.record((left - this.#arrived) | 0);
  }
}

/** Wraps around every 71 minutes. Differences remain correct, and a small integer needs no heap allocation. */
function toMicros(ms: number): number {
  return (ms * 1000) | 0;
}
