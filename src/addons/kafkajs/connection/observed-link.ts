/** A connection that emits the request events, applies `maxInFlightRequests`, and shows its traffic to an observer. */
import { type Address, addressText } from '../../../network/address.ts';
import type { Api } from '../../../network/api.ts';
import { ClientLink } from '../../../network/client/client-link.ts';
import { type Link, LinkError, type LinkOptions } from '../../../network/client/link.ts';
import { ApiKey } from '../../../protocol/apis.ts';
import type { Emitter } from '../events.ts';

/** Called when a request is sent. The returned function, if any, receives the response. */
export type Observer = (apiKey: number, request: unknown, address: Address) => ((response: never) => void) | undefined;

export interface Observation {
  readonly emitter: Emitter;
  readonly maxInFlight: number | undefined;
  readonly observer: () => Observer | undefined;
}

const API_NAMES: ReadonlyMap<number, string> = new Map([
  ...Object.entries(ApiKey).map(([name, key]) => [key, name] as const),
  [ApiKey.FindCoordinator, 'GroupCoordinator'],
]);

/** Runs at most `limit` requests at a time, in call order. */
function limiter(limit: number, onQueueSize: (size: number) => void) {
  const queue: (() => void)[] = [];
  let inFlight = 0;
  const release = () => {
    const next = queue.shift();
    if (next === undefined) inFlight--;
    else {
      onQueueSize(queue.length);
      next();
    }
  };
  return <T>(send: () => Promise<T>): Promise<T> => {
    if (inFlight < limit) {
      inFlight++;
      return send().finally(release);
    }
    return new Promise((resolve) => onQueueSize(queue.push(() => resolve(send().finally(release)))));
  };
}

function requestEvents(
  { address, clientId, runtime, onRequest }: LinkOptions,
  emitter: Emitter,
): LinkOptions['onRequest'] {
  return (apiKey, durationMs, error, exchange) => {
    onRequest?.(apiKey, durationMs, error, exchange);
    const duration = Math.round(durationMs);
    const request = () => {
      const sentAt = runtime.clock.nowMs() - duration;
      const { apiVersion, correlationId } = exchange ?? {};
      const times = { createdAt: sentAt, sentAt, pendingDuration: 0 };
      return {
        broker: addressText(address),
        clientId,
        correlationId,
        ...times,
        apiName: API_NAMES.get(apiKey),
        apiKey,
        apiVersion,
      };
    };
    if (error === null) emitter.emit('REQUEST', () => ({ ...request(), duration, size: exchange?.responseBytes }));
    else if (error instanceof LinkError && error.isTimeout) emitter.emit('REQUEST_TIMEOUT', request);
  };
}

export async function openObservedLink(
  options: LinkOptions,
  { emitter, maxInFlight, observer }: Observation,
): Promise<Link> {
  const { address, clientId } = options;
  const link = await ClientLink.open({ ...options, onRequest: requestEvents(options, emitter) });
  const onQueueSize = (queueSize: number) =>
    emitter.emit('REQUEST_QUEUE_SIZE', () => ({ broker: addressText(address), clientId, queueSize }));
  const limited = maxInFlight ? limiter(maxInFlight, onQueueSize) : <T>(send: () => Promise<T>) => send();
  return {
    address,
    get isOpen() {
      return link.isOpen;
    },
    get hasResponded() {
      return link.hasResponded;
    },
    version: (which, limit) => link.version(which, limit),
    range: (apiKey) => link.range(apiKey),
    async send<In, Out>(which: Api<In, Out>, version: number, value: In, timeoutMs: number): Promise<Out> {
      const onResponse = observer()?.(which.request.apiKey, value, address);
      const response = await limited(() => link.send(which, version, value, timeoutMs));
      onResponse?.(response as never);
      return response;
    },
    sendPrepared: (which, version, frame, timeoutMs) =>
      limited(() => link.sendPrepared(which, version, frame, timeoutMs)),
    sendPreparedWithoutResponse: (frame, timeoutMs) => link.sendPreparedWithoutResponse(frame, timeoutMs),
    close: () => link.close(),
  };
}
