/** Sends signed requests to one bucket. It retries them, and adapts to the bucket's region and the service's clock. */

import { AwsV4Signer } from 'aws4fetch';
import { backoffMs } from '../../base/backoff.ts';
import { BoundedMap } from '../../base/maps.ts';
import { HttpPool, type PooledRequest, type ResponseHead, StallError } from '../../runtime/net/http-pool.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { ObjectStoreError } from '../object-store.ts';
import { closedError } from '../store-calls.ts';
import { isEndpoint, isRegion, type S3Location } from '../store-location.ts';
import { type AwsEnvironment, AwsSettings, rejected, s3Endpoint } from './aws-settings.ts';
import { CredentialCache } from './credential-cache.ts';
import { findCredentials } from './credential-sources.ts';
import { type Credentials, credentialsOf } from './credentials.ts';
import { type Action, hasBadCredentials, isThrottled, networkError, responseError, S3Error } from './s3-errors.ts';
import { UploadTimeout } from './upload-timeout.ts';
import { textOf, type Xml, xmlOf } from './xml.ts';

export interface S3Request {
  readonly action: Action;
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** Includes the store's prefix. Absent in a request for the bucket. */
  readonly key?: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The root element of a successful response. Another element is a failure, even with status 200. */
  readonly result?: string;
  /** Returns the receiver of an object's bytes. Called again for each attempt. */
  readonly receive?: (head: ResponseHead) => (chunk: Buffer) => void;
  /** The expected size of the response, which extends the timeout. */
  readonly responseBytes?: number;
  /** `slow` is for a request that the service may work on for minutes, and `brief` gets one short attempt. */
  readonly pace?: 'slow' | 'brief';
}

export interface S3Response extends ResponseHead {
  readonly xml: Xml | undefined;
  /** Set if an earlier attempt has failed, and may have taken effect all the same. */
  readonly wasRetried?: boolean;
}

export interface S3Options {
  readonly environment: AwsEnvironment;
  /** An attempt fails if no byte is sent or received for this long. */
  readonly stallMs: number;
}

/** What depends on AWS's settings. It is resolved by the first request, so that opening a store cannot fail. */
interface Route {
  readonly settings: AwsSettings;
  readonly pool: HttpPool;
  readonly endpoint: string | undefined;
  region: string;
}

const MAX_ATTEMPTS = 8;
/** No third or later attempt starts after this time. */
const RETRY_WINDOW_MS = 15_000;
const BACKOFF = { firstMs: 50, maxMs: 3000 };
const THROTTLED_BACKOFF = { firstMs: 250, maxMs: 3000 };
const MIN_BYTES_PER_MS = 20;
const SLOW_TIMEOUT_MS = 15 * 60_000;
/** S3 tolerates 15 minutes, and some compatible services 5. */
const MAX_SKEW_MS = 4 * 60_000;
const MAX_XML_BYTES = 8 * 1024 * 1024;

const encode = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`);

export class S3Client {
  readonly #location: S3Location;
  readonly #runtime: Runtime;
  readonly #options: S3Options;
  readonly #credentials: CredentialCache;
  readonly #uploadTimeout: UploadTimeout;
  /** Each day and each secret adds a key. */
  readonly #signingKeys = new BoundedMap<string, ArrayBuffer>(8);
  readonly #closing = new AbortController();
  readonly #pauses = new Set<() => void>();
  #knownRoute: Route | undefined;
  #clockOffsetMs = 0;

  constructor(location: S3Location, runtime: Runtime, options: S3Options) {
    this.#location = location;
    this.#runtime = runtime;
    this.#options = options;
    this.#uploadTimeout = new UploadTimeout(options.stallMs);
    const clock = { ...runtime.clock, nowMs: () => this.#nowMs() };
    this.#credentials = new CredentialCache((previous) => this.#findCredentials(previous), clock);
  }

  urlOf(key: string): string {
    return `s3://${this.#location.bucket}/${key}`;
  }

  isAws(): boolean {
    return this.#route().endpoint === undefined;
  }

  /** Resolves to a response with a 2xx status. Every request must be safe to repeat. */
  async send(request: S3Request): Promise<S3Response> {
    const { clock } = this.#runtime;
    const startMs = clock.monotonicMs();
    const corrected = new Set<string>();
    for (let failures = 0; ;) {
      try {
        const response = await this.#attempt(request, corrected);
        if (response !== undefined) return { ...response, wasRetried: failures > 0 };
      } catch (error) {
        this.throwIfClosed();
        const isS3 = error instanceof S3Error;
        if (isS3) error.wasRetried = failures > 0;
        if (!(error instanceof ObjectStoreError) || error.failure !== 'unavailable') throw error;
        const isLate = failures > 0 && clock.monotonicMs() - startMs > RETRY_WINDOW_MS;
        const isFinal = request.pace === 'brief' || (isS3 && error.code === 'NoSuchUpload');
        const delayMs = backoffMs(isS3 && isThrottled(error) ? THROTTLED_BACKOFF : BACKOFF, failures);
        if (++failures === MAX_ATTEMPTS || isLate || isFinal) throw error;
        // The jitter is wide, because a reader's requests are throttled together.
        await this.pause(delayMs);
      }
    }
  }

  throwIfClosed(): void {
    if (this.#closing.signal.aborted) throw closedError(this.urlOf(this.#location.prefix));
  }

  close(): void {
    this.#closing.abort();
    this.#knownRoute?.pool.close();
    for (const end of this.#pauses) end();
  }

  /** Returns undefined if the request should be repeated at once. `corrected` limits that to once for each cause. */
  async #attempt(request: S3Request, corrected: Set<string>): Promise<S3Response | undefined> {
    this.throwIfClosed();
    const route = this.#route();
    const credentials = await this.#credentials.get();
    const { region } = route;
    const url = this.#address(route, request);
    const signedAtMs = this.#nowMs();
    const { action, method, key, query, body, result } = request;
    const attempt = { action, subject: this.urlOf(key ?? query?.['prefix'] ?? ''), origin: url.origin, credentials };
    const headers = await this.#sign(request, url, credentials, region);
    const proxy = route.settings.proxyFor(url);
    const chunks: Buffer[] = [];
    let size = 0;
    const collect = (chunk: Buffer): void => {
      size += chunk.length;
      if (size > MAX_XML_BYTES) throw new Error(`the response is larger than ${MAX_XML_BYTES} bytes`);
      chunks.push(chunk);
    };
    const receive = (head: ResponseHead) => (head.status < 300 && request.receive?.(head)) || collect;
    const sending = this.#transfer(route.pool, {
      url,
      method,
      headers,
      body,
      proxy,
      receive,
      ...this.#timeouts(request),
    });
    const head = await sending.catch((error: unknown) => {
      if (error instanceof ObjectStoreError) throw error;
      throw networkError(attempt, error, proxy ? ` through the proxy ${proxy.host}:${proxy.port}` : '');
    });
    const xml = size === 0 ? undefined : xmlOf(Buffer.concat(chunks).toString());
    const isExpected = result === undefined ? xml?.name !== 'Error' : xml?.name === result;
    if (head.status < 300 && isExpected) return { ...head, xml };

    const error = responseError(attempt, head.status, xml);
    const isFirst = (cause: string): boolean => corrected.size < corrected.add(cause).size;
    if (error.failure !== 'rejected') throw error;
    // A redirect's Location is never followed, so credentials go only to AWS or to the configured endpoint.
    const bucketRegion = head.header('x-amz-bucket-region') ?? textOf(xml, 'Region') ?? region;
    const serverMs = Date.parse(head.header('date') ?? '');
    if (bucketRegion !== region && isRegion(bucketRegion) && isFirst('region')) route.region = bucketRegion;
    else if (Math.abs(serverMs - signedAtMs) > MAX_SKEW_MS && isFirst('clock')) {
      this.#clockOffsetMs = serverMs - this.#runtime.clock.nowMs();
    } else if (hasBadCredentials(error) && isFirst('credentials')) this.#credentials.invalidate(credentials);
    else throw error;
    return undefined;
  }

  async #transfer(pool: HttpPool, request: PooledRequest): Promise<ResponseHead> {
    const { clock } = this.#runtime;
    const bodyBytes = request.body?.length ?? 0;
    const startMs = clock.monotonicMs();
    try {
      const head = await pool.send(request);
      this.#uploadTimeout.onResponse(bodyBytes, clock.monotonicMs() - startMs);
      return head;
    } catch (error) {
      if (error instanceof StallError) this.#uploadTimeout.onStall(bodyBytes, request.stallMs);
      throw error;
    }
  }

  #timeouts({ pace, body, responseBytes = 0 }: S3Request): { stallMs: number; timeoutMs: number } {
    const { stallMs } = this.#options;
    if (pace === 'slow') return { stallMs: 1.5 * stallMs, timeoutMs: SLOW_TIMEOUT_MS };
    const bodyBytes = body?.length ?? 0;
    const timeoutMs = Math.ceil(3 * stallMs + (bodyBytes + responseBytes) / MIN_BYTES_PER_MS);
    if (pace === 'brief') return { stallMs: stallMs / 2, timeoutMs };
    return { stallMs: Math.min(this.#uploadTimeout.stallMs(bodyBytes), timeoutMs), timeoutMs };
  }

  /** The payload is not signed. The signature covers Content-MD5, which the service compares with the payload. */
  async #sign({ method, headers }: S3Request, url: URL, credentials: Credentials, region: string) {
    const { accessKeyId, secretAccessKey, sessionToken } = credentials;
    const datetime = new Date(this.#nowMs()).toISOString().replace(/[:-]|\.\d+/g, '');
    const signer = new AwsV4Signer({
      ...{ method, url: url.href, headers: { ...headers }, service: 's3', region, datetime, cache: this.#signingKeys },
      ...{ accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) },
    });
    return Object.fromEntries((await signer.sign()).headers);
  }

  #address({ settings, endpoint, region }: Route, { key, query = {} }: S3Request): URL {
    const { bucket } = this.#location;
    // A bucket with a dot does not match the wildcard certificate, and compatible services rarely have wildcard DNS.
    const { isPathStyle = endpoint !== undefined || !/^[a-z\d-]+$/.test(bucket) } = this.#location;
    const base = (endpoint ?? s3Endpoint(region, settings.endpointVariant('s3'))).replace(/\/+$/, '');
    const path = key === undefined ? '' : `/${key.split('/').map(encode).join('/')}`;
    const pairs = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : `${name}=${encode(value)}`,
    );
    const start = isPathStyle ? `${base}/${bucket}` : base.replace('://', `://${bucket}.`);
    const url = URL.parse(`${start}${path}${pairs.length > 0 ? '?' : ''}${pairs.join('&')}`);
    if (url === null) throw rejected(`${start} is not a valid address; use path-style access with this endpoint`);
    return url;
  }

  #route(): Route {
    if (this.#knownRoute !== undefined) return this.#knownRoute;
    const settings = this.#settings();
    const { endpoint = settings.endpoint('s3'), region = settings.region() ?? 'us-east-1' } = this.#location;
    if (endpoint !== undefined && !isEndpoint(endpoint)) {
      throw rejected('the S3 endpoint must be an http:// or https:// URL without credentials or a query');
    }
    if (!isRegion(region)) throw rejected(`invalid S3 region '${region}'; use a name such as eu-west-1`);
    this.#knownRoute = { settings, pool: new HttpPool(settings.caBundle()), endpoint, region };
    return this.#knownRoute;
  }

  #settings(): AwsSettings {
    return new AwsSettings(this.#options.environment, this.#runtime.files);
  }

  async #findCredentials(previous: Credentials | undefined): Promise<Credentials> {
    const given = this.#location.credentials;
    if (given !== undefined) return credentialsOf('the configuration', [given.accessKeyId, given.secretAccessKey]);
    const settings = this.#settings();
    const region = settings.region() ?? this.#route().region;
    return findCredentials({ settings, region, timers: this.#runtime.timers, signal: this.#closing.signal, previous });
  }

  #nowMs(): number {
    return this.#runtime.clock.nowMs() + this.#clockOffsetMs;
  }

  /** Waits for a random time around `delayMs`, or until the client is closed. */
  pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel();
        this.#pauses.delete(end);
        resolve();
      };
      const timer = this.#runtime.timers.after(delayMs / 2 + this.#runtime.random.int(delayMs), end);
      this.#pauses.add(end);
    });
  }
}
