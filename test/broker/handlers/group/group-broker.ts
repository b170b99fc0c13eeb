/** A broker with only the group API handlers and an in-memory coordinator. Requests go through the codec. */
import { SILENT_LOGGER } from '../../../../src/base/logger.ts';
import { groupHandlers } from '../../../../src/broker/handlers/group/group-handlers.ts';
import {
  type BrokerRegistration,
  EMPTY_IMAGE,
  type MetadataImage,
  type TopicImage,
  TopicsImage,
} from '../../../../src/metadata/image.ts';
import {
  type ApiRow,
  awaitable,
  handlerTable,
  NO_RESPONSE,
  type RequestContext,
} from '../../../../src/network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../../../src/protocol/codec.ts';
import { KafkaError } from '../../../../src/protocol/kafka-error.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import { ALLOW_ALL } from '../../../../src/security/authorizer/authorization.ts';
import { type Harness, startCoordinator } from '../../../coordinator/group/harness.ts';

export const T_ID = '70GhYGlKSs-8W0IMJkO5EQ';
export const GONE_ID = '1Fu4bu_CQDOXeN4tiCOU7w';

export function topic(name: string, id: string, partitionCount: number): TopicImage {
  const partition = { replicas: [1], directories: [], isr: [1], elr: [], lastKnownElr: [], adding: [], removing: [] };
  const partitions = Array.from({ length: partitionCount }, (_, partitionId) => ({
    ...partition,
    partitionId,
    leader: 1,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    isrExpansionEpoch: 0,
  }));
  return { name, id, partitions };
}

const BROKER: BrokerRegistration = {
  id: 1,
  epoch: 1,
  incarnationId: T_ID,
  endpoints: [{ name: 'PLAINTEXT', host: 'host1', port: 9092, securityProtocol: 0 }],
  features: new Map(),
  rack: null,
  fenced: false,
  inControlledShutdown: false,
  logDirs: [],
  cordonedLogDirs: null,
  registrationOffset: 0,
};

export function imageWith(...topics: TopicImage[]): MetadataImage {
  return { ...EMPTY_IMAGE, brokers: new Map([[1, BROKER]]), topics: TopicsImage.EMPTY.with([], topics) };
}

export class GroupBroker {
  readonly harness: Harness;
  readonly rows: ReadonlyMap<number, ApiRow>;
  image = imageWith(topic('t', T_ID, 2), topic('__consumer_offsets', 'AAAAAAAAAAAAAAAAAAAAAQ', 50));
  topicCreations = 0;
  /** Streams topics that could not be created, with the reason. */
  uncreatable: ReadonlyMap<string, string> = new Map();
  rebalanceProtocols = ['classic', 'consumer', 'streams'];
  warnings: string[] = [];
  /** Transactions that offset commits joined, with partition and version. */
  readonly joined: unknown[] = [];
  joinError: number | null = null;
  closeConnection: () => void = () => {};

  constructor(harness: Harness) {
    this.harness = harness;
    this.rows = handlerTable(
      groupHandlers({
        coordinator: harness.coordinator,
        image: () => this.image,
        nodeId: 1,
        createInternalTopic: async () => this.topicCreations++,
        createStreamsTopics: () => this.uncreatable,
        rebalanceProtocols: () => this.rebalanceProtocols,
        authorization: ALLOW_ALL,
        joinTransaction: async (transaction, partition, { apiVersion }) => {
          if (this.joinError !== null) throw new KafkaError(this.joinError, 'refused by the test');
          this.joined.push([transaction, partition, apiVersion]);
          return null;
        },
        logger: { ...SILENT_LOGGER, warn: (message) => this.warnings.push(message) },
      }),
    );
  }

  context(apiKey: number, apiVersion: number): RequestContext {
    return {
      apiKey,
      apiVersion,
      correlationId: 1,
      clientId: 'cid',
      connectionId: 'c',
      listenerName: 'PLAINTEXT',
      clientAddress: '127.0.0.1',
      principal: { type: 'User', name: 'ANONYMOUS' },
      clientSoftwareName: 'test',
      clientSoftwareVersion: '1',
      frame: Buffer.alloc(0),
      onConnectionClosed: (run) => {
        this.closeConnection = run;
        return () => {};
      },
    };
  }

  /** Decodes, handles and encodes like the dispatcher, then decodes the response like a client. */
  // biome-ignore lint/suspicious/noExplicitAny: responses of any API, checked field by field
  async ask(apiKey: number, apiVersion: number, request: object): Promise<any> {
    const row = this.rows.get(apiKey) as ApiRow<Message<never, never>, Message<never, never>>;
    const decoded = decodeMessage(row.request, apiVersion, encodeMessage(row.request, apiVersion, request as never));
    const context = this.context(apiKey, apiVersion);
    let reply: unknown;
    try {
      reply = await awaitable(row.handle(decoded, context));
    } catch (error) {
      const code = error instanceof KafkaError ? error.code : -1;
      reply = row.errorResponse(decoded, code, (error as Error).message, context);
    }
    if (reply === NO_RESPONSE) return reply;
    return decodeMessage(row.response, apiVersion, encodeMessage(row.response, apiVersion, reply as never));
  }
}

export async function start(overrides: Parameters<typeof startCoordinator>[0] = {}): Promise<GroupBroker> {
  return new GroupBroker(await startCoordinator({ initialRebalanceDelayMs: 0, ...overrides }));
}
