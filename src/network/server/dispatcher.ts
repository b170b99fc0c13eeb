/**
 * Turns a request frame into an outcome: finds the handler row, runs it and maps its errors. The dispatcher knows
 * handler tables and codecs, but not sockets or ordering. As in Kafka, an API or version that the listener does not
 * support closes the connection. ApiVersions always gets a response, built here from the table.
 */

import { AssertionFailure } from '../../base/assert.ts';
import type { FramePool } from '../../base/frame-pool.ts';
import { causeText, type Logger } from '../../base/logger.ts';
import type { PureSteps, Steps } from '../../base/steps.ts';
import { ApiKey } from '../../protocol/apis.ts';
import { int16At } from '../../protocol/batch/batch.ts';
import { decodeMessage, isLargeMessage, wroteErrorCode } from '../../protocol/codec.ts';
import { decodeRequestHeader, encodeResponseFor, encodeResponseFrame } from '../../protocol/frames.ts';
import { KafkaError, ProtocolError } from '../../protocol/kafka-error.ts';
import { encodeResponseInSteps } from '../../protocol/large-frames.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../protocol/messages/api-versions.ts';
import { isOldVersion } from '../../protocol/schema.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { canRunInSlices, runInSlices } from '../../runtime/scheduling/step-queue.ts';
import { chargedSteps } from '../quotas/charged-work.ts';
import type { MutableOrigin, RequestThrottle } from '../quotas/request-throttle.ts';
import type { ApiTable } from './api-table.ts';
import {
  API_VERSIONS_MAX,
  apiVersionsError,
  buildApiVersionsResponse,
  type FeatureVersions,
  UNSUPPORTED_API_VERSIONS,
} from './api-versions.ts';
import {
  apiRow,
  CLOSE_CONNECTION,
  DeferredResponse,
  type EndTurn,
  type HandlerResult,
  type Interceptor,
  NO_RESPONSE,
  SlicedResponse,
} from './handler.ts';
import type { NetworkMetrics } from './network-metrics.ts';
import { type OldClients, RejectedVersionError } from './old-clients.ts';
import type { RejectionLog } from './rejection-log.ts';
import { type RequestMetrics, RequestTimes } from './request-metrics.ts';
import { type Outcome, type RequestOrigin, ServerRequest } from './server-request.ts';
import { encodedOnce, sharedFrame } from './shared-responses.ts';
import type { SlicedJob, SliceQueue } from './slice-queue.ts';

const UNKNOWN_SERVER_ERROR = -1;
const API_KEY_BYTES = 2;
/** Fetched records are valid only in the turn that returns them, and Produce is too frequent to measure each response. */
const ENCODED_AT_ONCE: ReadonlySet<number> = new Set([ApiKey.Produce, ApiKey.Fetch, ApiKey.ShareFetch]);

export interface DispatcherOptions {
  readonly table: ApiTable;
  readonly features: () => FeatureVersions;
  readonly pool: FramePool;
  readonly slices: SliceQueue;
  readonly runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly logger: Logger;
  readonly metrics: NetworkMetrics;
  /** Null if no metrics are collected. */
  readonly requestMetrics: RequestMetrics | null;
  /** Null if clients have no quotas. */
  readonly throttle: RequestThrottle | null;
  readonly rejections: RejectionLog | undefined;
  readonly acceptsOldVersions: boolean;
  readonly oldClients: OldClients | undefined;
  readonly intercept?: Interceptor | undefined;
  /** Called when an assertion fails in a handler. The node must stop. */
  readonly onBug: (failure: AssertionFailure) => void;
}

/** The connection of a request, as the dispatcher sees it. */
export interface DispatchOrigin extends RequestOrigin, MutableOrigin {
  /** The monotonic time at which bytes last arrived. */
  readonly lastActiveMs: number;
  setClientSoftware(name: string, version: string): void;
}

export class Dispatcher {
  readonly #options: DispatcherOptions;
  readonly #allocate: (size: number) => Buffer;
  readonly #apiVersions = apiRow({
    request: apiVersionsRequest,
    response: apiVersionsResponse,
    handle: (_request, context) =>
      buildApiVersionsResponse(
        this.#options.table,
        context.apiVersion,
        this.#options.features(),
        this.#options.acceptsOldVersions,
      ),
    errorResponse: (_request, errorCode) => ({ errorCode, apiKeys: [] }),
  });

  constructor(options: DispatcherOptions) {
    this.#options = options;
    this.#allocate = (size) => options.pool.take(size);
  }

  /** Returns null if the request can be accepted now. Otherwise see `ApiTable.whenAdded`. */
  whenLoaded(frame: Buffer): Promise<boolean> | null {
    const { table } = this.#options;
    return table.isComplete || frame.length < API_KEY_BYTES ? null : table.whenAdded(int16At(frame, 0));
  }

  /** See `RequestThrottle.beginTurn`. Returns null if no client has a quota. */
  beginTurn(request?: ServerRequest): EndTurn | null {
    const { throttle } = this.#options;
    return throttle?.isSet ? throttle.beginTurn(request) : null;
  }

  /** Throws a ProtocolError if the connection must be closed. */
  accept(origin: DispatchOrigin, frame: Buffer, isAuthenticated = true): ServerRequest {
    const header = decodeRequestHeader(frame);
    const { apiKey, apiVersion } = header;
    const row = apiKey === ApiKey.ApiVersions ? this.#apiVersions : this.#options.table.get(apiKey);
    if (row === undefined)
      throw new ProtocolError(`API key ${apiKey} is not enabled on listener ${origin.listenerName}`);
    const request = new ServerRequest(origin, row, header, frame);
    const isOld = isOldVersion(row.request, apiVersion);
    if (isOld || ((apiVersion < row.minVersion || apiVersion > row.maxVersion) && apiKey !== ApiKey.ApiVersions)) {
      const isAccepted = isOld && this.#options.acceptsOldVersions;
      // Unauthenticated peers must not displace the real clients.
      const oldClients = isAuthenticated ? this.#options.oldClients : undefined;
      oldClients?.add(request, isAccepted);
      if (!isAccepted) {
        const message = `unsupported version ${apiVersion} of ${row.name}`;
        throw oldClients === undefined ? new ProtocolError(message) : new RejectedVersionError(message);
      }
    }
    const { metrics, requestMetrics } = this.#options;
    metrics.requests++;
    if (requestMetrics !== null) request.times = new RequestTimes(requestMetrics, origin.lastActiveMs);
    return request;
  }

  /**
   * Starts a request and returns its outcome, or null if the outcome will be passed to `done` later. Throws a
   * ProtocolError if the body is malformed.
   */
  start(
    request: ServerRequest,
    origin: DispatchOrigin,
    done: (request: ServerRequest, outcome: Outcome) => void,
  ): Outcome | null {
    const { times, row } = request;
    const { throttle, intercept } = this.#options;
    times?.started();
    if (throttle?.isSet) throttle.begin(request, origin);
    if (request.apiKey === ApiKey.ApiVersions) {
      const rejection = this.#checkApiVersions(request, origin);
      if (rejection !== null) return rejection;
    } else {
      request.body = decodeMessage(row.request, request.apiVersion, request.frame, request.bodyStart);
    }
    let result: ReturnType<typeof row.handle>;
    try {
      result = intercept === undefined ? row.handle(request.body, request) : intercept(row, request.body, request);
    } catch (error) {
      times?.handled();
      return this.#failure(request, error);
    }
    times?.handled();
    if (throttle?.isSet) throttle.pause(request);
    if (result instanceof DeferredResponse) {
      if (result instanceof SlicedResponse) return this.#inSlices(request, result.start, done);
      const { compute } = result;
      result.whenDue((busyMs) => {
        times?.settled();
        if (throttle?.isSet) throttle.add(request, busyMs);
        const outcome = this.#compute(request, compute, done);
        if (outcome !== null) done(request, outcome);
      });
      return null;
    }
    return this.#await(request, result, done);
  }

  #inSlices(
    request: ServerRequest,
    start: () => Steps<unknown>,
    done: (request: ServerRequest, outcome: Outcome) => void,
  ): Outcome | null {
    let immediate: Outcome | null = null;
    let finish = (outcome: Outcome): void => {
      immediate = outcome;
    };
    const job: SlicedJob = {
      start: () => this.#buildAndEncode(request, start, job, (outcome) => finish(outcome)),
      steps: null,
      context: request,
      slices: 0,
      isCancelled: false,
    };
    const { slices } = this.#options;
    slices.run(job);
    if (immediate !== null) return immediate;
    const stopListening = request.onConnectionClosed(() => slices.cancel(job));
    finish = (outcome) => {
      stopListening();
      done(request, outcome);
    };
    return null;
  }

  *#buildAndEncode(
    request: ServerRequest,
    start: () => Steps<unknown>,
    job: SlicedJob,
    finish: (outcome: Outcome) => void,
  ): Steps<void> {
    let outcome: Outcome;
    try {
      const response = yield* start();
      request.times?.handled();
      // If no slice has ended yet, the response is small, and the ordinary encoder is faster.
      const isQuick = job.slices === 0 || encodedOnce(response) !== undefined;
      outcome = isQuick ? this.#outcome(request, response) : yield* this.#encodeInSteps(request, response);
    } catch (error) {
      outcome = this.#failure(request, error);
    }
    finish(outcome);
  }

  #compute(
    request: ServerRequest,
    compute: () => HandlerResult<unknown> | Promise<HandlerResult<unknown>>,
    done: (request: ServerRequest, outcome: Outcome) => void,
  ): Outcome | null {
    try {
      return this.#await(request, compute(), done);
    } catch (error) {
      return this.#failure(request, error);
    }
  }

  /** Returns null if the result is a promise, whose outcome is passed to `done`. */
  #await(
    request: ServerRequest,
    result: HandlerResult<unknown> | Promise<HandlerResult<unknown>>,
    done: (request: ServerRequest, outcome: Outcome) => void,
  ): Outcome | null {
    if (!(result instanceof Promise)) return this.#respond(request, result, done);
    const { times } = request;
    result.then(
      (value) => {
        times?.settled();
        const outcome = this.#respond(request, value, done);
        if (outcome !== null) done(request, outcome);
      },
      (error: unknown) => {
        times?.settled();
        done(request, this.#failure(request, error));
      },
    );
    return null;
  }

  /** Returns null if the response is encoded in slices, and then passed to `done`. */
  #respond(
    request: ServerRequest,
    result: HandlerResult<unknown>,
    done: (request: ServerRequest, outcome: Outcome) => void,
  ): Outcome | null {
    const isLarge = !ENCODED_AT_ONCE.has(request.apiKey) && isLargeMessage(result);
    if (!isLarge || !canRunInSlices(this.#options.runtime)) return this.#outcome(request, result);
    // The slice queue would make a group's heartbeat wait behind every large Metadata response.
    const steps = chargedSteps(request, this.#encodeInSteps(request, result));
    void runInSlices(this.#options.runtime, steps).then((outcome) => done(request, outcome));
    return null;
  }

  *#encodeInSteps(request: ServerRequest, handled: unknown): PureSteps<Outcome> {
    const { row, apiVersion, correlationId, times } = request;
    const { throttle, rejections } = this.#options;
    const response = throttle?.isSet ? throttle.throttleResponse(request, handled) : handled;
    const onErrorCode = () => rejections?.responded(row.name, request, request.body, response);
    try {
      const frame = yield* encodeResponseInSteps(
        row.response,
        apiVersion,
        correlationId,
        response,
        this.#allocate,
        onErrorCode,
      );
      times?.encoded(request, response);
      return frame;
    } catch (error) {
      return this.#failure(request, error);
    }
  }

  /**
   * Builds the error response to a request that the client may not send now. Throws a ProtocolError if the request is
   * malformed.
   */
  rejectRequest(origin: DispatchOrigin, frame: Buffer, error: KafkaError): Outcome {
    const request = this.accept(origin, frame, false);
    request.body = decodeMessage(request.row.request, request.apiVersion, frame, request.bodyStart);
    return this.#failure(request, error);
  }

  #checkApiVersions(request: ServerRequest, origin: DispatchOrigin): Buffer | null {
    const { apiVersion, correlationId } = request;
    if (apiVersion < 0 || apiVersion > API_VERSIONS_MAX) {
      return encodeResponseFrame(apiVersionsResponse, 0, correlationId, UNSUPPORTED_API_VERSIONS);
    }
    const body = decodeMessage(apiVersionsRequest, apiVersion, request.frame, request.bodyStart);
    request.body = body;
    const rejection = apiVersionsError(body, apiVersion, this.#options.features().identity);
    if (rejection !== null) return encodeResponseFrame(apiVersionsResponse, apiVersion, correlationId, rejection);
    if (apiVersion < 3) return null;
    origin.setClientSoftware(body.clientSoftwareName, body.clientSoftwareVersion);
    return null;
  }

  #outcome(request: ServerRequest, handled: HandlerResult<unknown>): Outcome {
    const { throttle } = this.#options;
    if (!throttle?.isSet) return this.#encode(request, handled);
    const result = throttle.throttleResponse(request, handled);
    const outcome = this.#encode(request, result);
    throttle.sent(request);
    return outcome;
  }

  #encode(request: ServerRequest, result: HandlerResult<unknown>): Outcome {
    if (result === NO_RESPONSE) return 'drop';
    if (result === CLOSE_CONNECTION) return 'close';
    const { row, apiVersion, correlationId, times } = request;
    try {
      const shared = row.isLookup ? encodedOnce(result) : undefined;
      const frame =
        shared === undefined
          ? encodeResponseFor(request.frameTarget, row.response, apiVersion, correlationId, result)
          : sharedFrame(shared, correlationId);
      if (shared?.hasErrorCode ?? wroteErrorCode())
        this.#options.rejections?.responded(row.name, request, request.body, result);
      times?.encoded(request, result);
      return frame;
    } catch (error) {
      // The response does not match its schema, or its records could not be read. An error response is not possible at
      // this point.
      this.#report(request, error);
      return 'close';
    }
  }

  #failure(request: ServerRequest, error: unknown): Outcome {
    const expected = error instanceof KafkaError;
    if (!expected) this.#report(request, error);
    const code = expected ? error.code : UNKNOWN_SERVER_ERROR;
    const message = expected ? error.message : null;
    try {
      return this.#outcome(request, request.row.errorResponse(request.body, code, message, request));
    } catch (second) {
      this.#report(request, second);
      return 'close';
    }
  }

  #report(request: ServerRequest, error: unknown): void {
    const { logger, onBug } = this.#options;
    const what = `${request.row.name} v${request.apiVersion} from ${request.clientId ?? 'a client'} on ${request.connectionId}`;
    logger.error(
      `Unexpected error while handling ${what}`,
      error instanceof Error ? (error.stack ?? causeText(error)) : error,
    );
    if (error instanceof AssertionFailure) onBug(error);
  }
}
