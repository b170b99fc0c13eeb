/** Describes connections and requests for --debug. Of a message's content, only error codes and brokers are shown. */
import { addressText } from '../../base/address-text.ts';
import { reasonOf } from '../../network/client/link.ts';
import { apiOf } from '../../protocol/apis.ts';
import { errorName } from '../../protocol/error-codes.ts';
import type { HttpEvent } from '../../runtime/net/observe-http.ts';
import type { Runtime } from '../../runtime/runtime.ts';

/** The paths of the schema registry and of Kafka Connect. The path of another service, such as a webhook, may be secret. */
const API_PATH = /^\/(?:subjects|schemas|config|mode|compatibility|connectors|connector-plugins)\b[^?]*/;

/** Collects the error codes and the advertised addresses at every level of a response. */
function collectFacts(value: unknown, facts: Set<string>): Set<string> {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return facts;
  const { errorCode, nodeId, brokerId = nodeId, host, port } = value as Record<string, unknown>;
  if (typeof errorCode === 'number' && errorCode !== 0) facts.add(errorName(errorCode));
  if (brokerId !== undefined && typeof host === 'string' && typeof port === 'number' && port > 0) {
    facts.add(`node ${brokerId} is at ${addressText({ host, port })}`);
  }
  for (const child of Object.values(value)) collectFacts(child, facts);
  return facts;
}

/** The size of a SASL/PLAIN request would reveal the length of the password. */
function sizeOf(request: Buffer): string {
  return apiOf(request.readInt16BE(4))?.name === 'SaslAuthenticate' ? '' : `, ${request.length} B`;
}

export function linkLogger(log: (line: string) => void): Runtime['observeLink'] {
  let connections = 0;
  return (address, clientId) => {
    const prefix = `${addressText(address)} #${++connections}`;
    const apiName = (apiKey: number) => apiOf(apiKey)?.name ?? `API ${apiKey}`;
    log(`${prefix} connecting as ${clientId}`);
    return {
      connected: () => log(`${prefix} connected`),
      sent: (frame) => log(`${prefix} > ${apiName(frame.readInt16BE(4))} v${frame.readInt16BE(6)}${sizeOf(frame)}`),
      received: (apiKey, bytes, body) =>
        log([`${prefix} < ${apiName(apiKey)}`, `${bytes} B`, ...collectFacts(body, new Set())].join(', ')),
      ended: (error) => log(`${prefix} ended: ${reasonOf(error)}`),
    };
  };
}

export function httpLine({ method, host, path, status, error }: HttpEvent): string {
  const request = `${method} ${API_PATH.exec(path)?.[0] ?? (path === '/' ? path : '/…')}`;
  if (error !== undefined) return `${host} ${request} failed: ${reasonOf(error)}`;
  return status === undefined ? `${host} > ${request}` : `${host} < ${request}, HTTP ${status}`;
}
