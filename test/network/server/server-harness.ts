/** A request server over in-memory sockets, with two APIs whose behaviour each test sets. */
import type { AssertionFailure } from '../../../src/base/assert.ts';
import type { Logger } from '../../../src/base/logger.ts';
import type { ApiTable } from '../../../src/network/server/api-table.ts';
import {
  type ApiRow,
  apiRow,
  type DeferredResponse,
  type HandlerResult,
  handlerTable,
  type RequestContext,
} from '../../../src/network/server/handler.ts';
import {
  type ListenerOptions,
  RequestServer,
  type RequestServerOptions,
} from '../../../src/network/server/request-server.ts';
import { encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { apiVersionsRequest } from '../../../src/protocol/messages/api-versions.ts';
import { listGroupsRequest, listGroupsResponse } from '../../../src/protocol/messages/list-groups.ts';
import { produceRequest, produceResponse } from '../../../src/protocol/messages/produce.ts';
import type { Encodable } from '../../../src/protocol/schema.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { type MemoryClient, MemorySockets } from '../../support/memory-sockets.ts';

export type ListAnswer = Encodable<typeof listGroupsResponse>;
export type ProduceAnswer = Encodable<typeof produceResponse>;

/** The behaviour of the test server's two APIs. */
export interface Behaviour {
  list(
    context: RequestContext,
  ): HandlerResult<ListAnswer> | Promise<HandlerResult<ListAnswer>> | DeferredResponse<ListAnswer>;
  produce(
    context: RequestContext,
  ): HandlerResult<ProduceAnswer> | Promise<HandlerResult<ProduceAnswer>> | DeferredResponse<ProduceAnswer>;
}

export const EMPTY_LIST: ListAnswer = { errorCode: 0, groups: [] };

function rows(behaviour: Behaviour): readonly ApiRow[] {
  return [
    apiRow({
      request: listGroupsRequest,
      response: listGroupsResponse,
      handle: (_request, context) => behaviour.list(context),
      errorResponse: (_request, errorCode) => ({ errorCode, groups: [] }),
    }),
    apiRow({
      request: produceRequest,
      response: produceResponse,
      handle: (_request, context) => behaviour.produce(context),
      errorResponse: () => ({ responses: [] }),
    }),
  ];
}

/** A handler table whose ListGroups passes each request context to the test. */
export function testTable(seen: (context: RequestContext) => void): ApiTable {
  const list = (context: RequestContext): ListAnswer => {
    seen(context);
    return EMPTY_LIST;
  };
  return handlerTable(rows({ list, produce: () => ({ responses: [] }) }));
}

export function listFrame(correlationId: number, version = 0, clientId = 'test'): Buffer {
  return encodeRequestFrame(listGroupsRequest, version, { correlationId, clientId }, {});
}

export function produceFrame(correlationId: number, bytes = 0, clientId = 'test'): Buffer {
  const topicData = [{ name: 't', partitionData: [{ index: 0, records: Buffer.alloc(bytes) }] }];
  return encodeRequestFrame(produceRequest, 7, { correlationId, clientId }, { acks: 1, timeoutMs: 1000, topicData });
}

export function apiVersionsFrame(
  correlationId: number,
  version: number,
  name = 'kts',
  softwareVersion = '1.0',
): Buffer {
  const header = { correlationId, clientId: 'test' };
  return encodeRequestFrame(apiVersionsRequest, version, header, {
    clientSoftwareName: version >= 3 ? name : '',
    clientSoftwareVersion: version >= 3 ? softwareVersion : '',
  });
}

export const idsOf = (frames: readonly Buffer[]): number[] => frames.map((frame) => frame.readInt32BE(0));
export const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export class Recorder implements Logger {
  readonly lines: string[] = [];
  debug(): void {}
  info(message: string): void {
    this.lines.push(`INFO ${message}`);
  }
  warn(message: string): void {
    this.lines.push(`WARN ${message}`);
  }
  error(message: string): void {
    this.lines.push(`ERROR ${message}`);
  }
  named(): Logger {
    return this;
  }
}

const PORT = 9092;

export class ServerHarness {
  readonly sockets = new MemorySockets();
  readonly time = new ManualTime();
  readonly logger = new Recorder();
  readonly bugs: AssertionFailure[] = [];
  readonly port = PORT;
  behaviour: Behaviour = { list: () => EMPTY_LIST, produce: () => ({ responses: [] }) };
  server!: RequestServer;

  async serve(options: Partial<RequestServerOptions> = {}): Promise<void> {
    this.server = new RequestServer({
      runtime: { clock: this.time, timers: this.time, sockets: this.sockets },
      logger: this.logger,
      socketRequestMaxBytes: 100 * 1024 * 1024,
      features: () => ({
        supported: [
          { name: 'metadata.version', minVersion: 7, maxVersion: 30 },
          { name: 'group.version', minVersion: 0, maxVersion: 1 },
        ],
        finalizedEpoch: 5,
        finalized: [{ name: 'metadata.version', level: 30 }],
      }),
      onBug: (failure) => this.bugs.push(failure),
      ...options,
    });
    await this.listen({ name: 'PLAINTEXT', port: PORT });
  }

  async listen(listener: Pick<ListenerOptions, 'name' | 'port' | 'isProtected' | 'authenticator'>): Promise<void> {
    await this.server.listen({ ...listener, host: '127.0.0.1', table: handlerTable(rows(this.behaviour)) });
  }

  dial(address?: string, port = PORT): MemoryClient {
    return this.sockets.dial(port, address);
  }
}
