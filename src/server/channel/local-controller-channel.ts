/**
 * The channel to a controller in the same process. Every request goes through the codec and the controller's handler
 * table, as if it came over the network, so that a single node behaves like a cluster.
 */
import type { ApiTable } from '../../network/server/api-table.ts';
import {
  type ApiRow,
  awaitable,
  CLOSE_CONNECTION,
  NO_RESPONSE,
  type RequestContext,
} from '../../network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../protocol/codec.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { decodeRequestHeader, encodeRequestFrame } from '../../protocol/frames.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts';
import { THIS_NODE } from '../../security/principal.ts';

const FRAME_SIZE_BYTES = 4;

export class LocalControllerChannel {
  readonly #table: ApiTable;
  readonly #listenerName: string;
  readonly #nodeId: number;
  #correlationId = 0;

  constructor(options: { readonly table: ApiTable; readonly listenerName: string; readonly nodeId: number }) {
    this.#table = options.table;
    this.#listenerName = options.listenerName;
    this.#nodeId = options.nodeId;
  }

  async send<Req extends Message, Res extends Message>(
    request: Req,
    response: Res,
    version: number,
    value: Encodable<Req>,
  ): Promise<Decoded<Res>> {
    await this.#table.whenAdded(request.apiKey);
    const row = this.#table.get(request.apiKey);
    if (!row) throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `the controller does not handle ${request.name}`);
    const correlationId = this.#correlationId++;
    const header = { correlationId, clientId: String(this.#nodeId) };
    const frame = encodeRequestFrame(request, version, header, value).subarray(FRAME_SIZE_BYTES);
    const context = this.#context(request.apiKey, version, correlationId, frame);
    const body = decodeMessage(row.request, version, frame, decodeRequestHeader(frame).bodyStart);
    const result = await handle(row, body, context);
    return decodeMessage(response, version, encodeMessage(row.response, version, result)) as Decoded<Res>;
  }

  #context(apiKey: number, apiVersion: number, correlationId: number, frame: Buffer): RequestContext {
    return {
      apiKey,
      apiVersion,
      correlationId,
      clientId: String(this.#nodeId),
      connectionId: `local-${this.#nodeId}`,
      listenerName: this.#listenerName,
      clientAddress: '127.0.0.1',
      principal: THIS_NODE,
      clientSoftwareName: 'kts',
      clientSoftwareVersion: 'local',
      frame,
      onConnectionClosed: () => () => {},
    };
  }
}

async function handle(row: ApiRow, request: unknown, context: RequestContext): Promise<unknown> {
  let result: unknown;
  try {
    result = await awaitable(row.handle(request as never, context));
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    result = row.errorResponse(request as never, error.code, error.message, context);
  }
  if (result === NO_RESPONSE || result === CLOSE_CONNECTION) {
    throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, `the controller sent no response to ${row.name}`);
  }
  return result;
}
