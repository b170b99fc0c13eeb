/**
 * Envelope: a client request forwarded by a broker, with the client's principal and address (KIP-590). The inner
 * request is dispatched to its own row, and its whole response, including the header, is returned inside the envelope.
 */

import { bytesToAddress } from '../../base/ip-address.ts';
import {
  type ApiRow,
  apiRow,
  awaitable,
  CLOSE_CONNECTION,
  NO_RESPONSE,
  type RequestContext,
} from '../../network/server/handler.ts';
import { int16At } from '../../protocol/batch/batch.ts';
import { decodeMessage, isLargeMessage } from '../../protocol/codec.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { decodeRequestHeader, encodeResponseFrame } from '../../protocol/frames.ts';
import { KafkaError, ProtocolError } from '../../protocol/kafka-error.ts';
import { encodeResponseInSteps } from '../../protocol/large-frames.ts';
import { type EnvelopeRequest, envelopeRequest, envelopeResponse } from '../../protocol/messages/envelope.ts';
import { defaultPrincipalData } from '../../protocol/messages/principal.ts';
import type { Message } from '../../protocol/schema.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { runInSlices } from '../../runtime/scheduling/step-queue.ts';
import { decodeBrokerPolicy } from '../../security/authorizer/broker-policy.ts';
import type { Principal } from '../../security/principal.ts';
import type { RowLookup } from './deps.ts';

const FRAME_SIZE_BYTES = 4;
const PRINCIPAL_VERSION_BYTES = 2;

/** The API keys that an Envelope may carry. Envelope itself and brokers' own requests are excluded. */
const FORWARDABLE = new Set([
  19, 20, 29, 30, 31, 33, 37, 38, 39, 40, 43, 44, 45, 46, 48, 49, 50, 51, 55, 57, 64, 80, 81, 94,
]);

function innerPrincipal(bytes: Buffer | null, hasAuthorizer: boolean): Principal {
  if (bytes === null || bytes.length < PRINCIPAL_VERSION_BYTES) {
    throw new KafkaError(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE, 'The envelope carries no principal.');
  }
  try {
    const version = int16At(bytes, 0);
    // Without an authorizer the policy cannot be enforced, and its version is rejected like any unknown version.
    const brokerPolicy = hasAuthorizer ? decodeBrokerPolicy(version) : undefined;
    if (brokerPolicy === undefined) return decodeMessage(defaultPrincipalData, version, bytes, PRINCIPAL_VERSION_BYTES);
    return { ...decodeMessage(defaultPrincipalData, 0, bytes, PRINCIPAL_VERSION_BYTES), brokerPolicy };
  } catch (error) {
    throw new KafkaError(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE, 'The principal in the envelope cannot be read.', {
      cause: error,
    });
  }
}

interface ForwardedContext extends RequestContext {
  readonly isForwarded: true;
}

/** Reports whether the request came in an Envelope, which means that a broker has already validated it. */
export function isForwarded(context: RequestContext): boolean {
  return 'isForwarded' in context;
}

interface InnerRequest {
  readonly row: ApiRow;
  readonly request: unknown;
  readonly context: ForwardedContext;
}

function unwrap(
  envelope: EnvelopeRequest,
  outer: RequestContext,
  rows: RowLookup,
  hasAuthorizer: boolean,
): InnerRequest {
  const { requestData, requestPrincipal, clientHostAddress } = envelope;
  const principal = innerPrincipal(requestPrincipal, hasAuthorizer);
  const header = decodeRequestHeader(requestData);
  const row = FORWARDABLE.has(header.apiKey) ? rows(header.apiKey) : undefined;
  if (row === undefined) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, `API key ${header.apiKey} cannot be forwarded.`);
  }
  if (header.apiVersion < row.minVersion || header.apiVersion > row.maxVersion) {
    throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `${row.name} version ${header.apiVersion} is not supported.`);
  }
  const request = decodeMessage(row.request, header.apiVersion, requestData, header.bodyStart);
  const context: ForwardedContext = {
    isForwarded: true,
    connectionId: outer.connectionId,
    listenerName: outer.listenerName,
    clientSoftwareName: outer.clientSoftwareName,
    clientSoftwareVersion: outer.clientSoftwareVersion,
    apiKey: header.apiKey,
    apiVersion: header.apiVersion,
    correlationId: header.correlationId,
    clientId: header.clientId,
    clientAddress: addressText(clientHostAddress),
    principal,
    frame: requestData,
    onConnectionClosed: (run) => outer.onConnectionClosed(run),
  };
  return { row, request, context };
}

async function innerResponse({ row, request, context }: InnerRequest): Promise<unknown> {
  let result: unknown;
  try {
    result = await awaitable(row.handle(request as never, context));
  } catch (error) {
    // NOT_CONTROLLER is not returned to the client: the broker finds the new controller and forwards the request again.
    if (!(error instanceof KafkaError) || error.code === ErrorCode.NOT_CONTROLLER) throw error;
    result = row.errorResponse(request as never, error.code, error.message, context);
  }
  if (result === NO_RESPONSE || result === CLOSE_CONNECTION) {
    throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, `${row.name} has no response to forward.`);
  }
  return result;
}

export function envelopeRow(rows: RowLookup, hasAuthorizer: boolean, time: Pick<Runtime, 'clock' | 'timers'>): ApiRow {
  return apiRow({
    request: envelopeRequest,
    response: envelopeResponse,
    handle: async (request, outer) => {
      let inner: InnerRequest;
      try {
        inner = unwrap(request, outer, rows, hasAuthorizer);
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
        throw new KafkaError(ErrorCode.INVALID_REQUEST, error.message, { cause: error });
      }
      const body = await innerResponse(inner);
      const { apiVersion, correlationId } = inner.context;
      const response = inner.row.response as Message<unknown, unknown>;
      const frame = isLargeMessage(body)
        ? await runInSlices(time, encodeResponseInSteps(response, apiVersion, correlationId, body, Buffer.allocUnsafe))
        : encodeResponseFrame(response, apiVersion, correlationId, body);
      return { responseData: frame.subarray(FRAME_SIZE_BYTES), errorCode: ErrorCode.NONE };
    },
    errorResponse: (_request, errorCode) => ({ responseData: null, errorCode }),
  });
}

// Formats a forwarded client's 4-byte or 16-byte address.
function addressText(bytes: Uint8Array): string {
  if (bytes.length === 4 || bytes.length === 16) return bytesToAddress(bytes);
  throw new KafkaError(ErrorCode.INVALID_REQUEST, `Invalid client address length: ${bytes.length} bytes.`);
}
