/**
 * Applications that make the mistakes behind well-known outages. Each has its own client id, and repeats its round until the
 * process ends. They ignore errors, as such applications do.
 */
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { FrameReader } from '../../../../src/network/frame-reader.ts';
import { buildBatch } from '../../../../src/protocol/batch/batch-builder.ts';
import { CODEC } from '../../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../../../src/protocol/frames.ts';
import { joinGroupRequest, joinGroupResponse } from '../../../../src/protocol/messages/join-group.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../../src/protocol/messages/sync-group.ts';
import { message, wrapper } from '../../../broker/message-sets/support.ts';
import { FETCH, FIND_COORDINATOR, INIT_PRODUCER_ID, METADATA, OFFSET_COMMIT, PRODUCE } from './apis.ts';
import type { Api } from './wire.ts';

/** Node 1 leads all partitions of these topics, and most mistakes are aimed at it. */
export const MISTAKE_TOPICS = { large: 20, events: 24 } as const;

const JOIN_GROUP = { request: joinGroupRequest, response: joinGroupResponse, version: 3 } as const;
const SYNC_GROUP = { request: syncGroupRequest, response: syncGroupResponse, version: 2 } as const;
const LARGE_BATCH = buildBatch([{ value: randomBytes(900_000), timestamp: Date.now() }]);
const SCRATCH = Buffer.alloc(256 * 1024);

class Client {
  readonly socket: net.Socket;
  readonly #clientId: string;
  readonly #waiting: PromiseWithResolvers<Buffer>[] = [];

  constructor(address: string, clientId: string) {
    const [host, port] = address.split(':');
    const frames = new FrameReader({ maxBytes: 2 ** 30, reserve: () => true, allocate: Buffer.allocUnsafe });
    const callback = (size: number): boolean => {
      frames.push(SCRATCH.subarray(0, size));
      for (let frame = frames.next(); frame !== null; frame = frames.next()) this.#waiting.shift()?.resolve(frame);
      return true;
    };
    this.#clientId = clientId;
    this.socket = net.connect({ host, port: Number(port), noDelay: true, onread: { buffer: SCRATCH, callback } });
    this.socket.on('error', () => {});
    this.socket.on('close', () => {
      for (const { reject } of this.#waiting.splice(0)) reject(new Error('closed'));
    });
  }

  /** Like real clients, it begins with a small request. */
  static async open(address: string, clientId: string): Promise<Client> {
    const client = new Client(address, clientId);
    await client.send(METADATA, { topics: [], allowAutoTopicCreation: false });
    return client;
  }

  frame<In>({ request, version }: Api<In, unknown>, body: NoInfer<In>): Buffer {
    return encodeRequestFrame(request, version, { correlationId: 0, clientId: this.#clientId }, body);
  }

  /** Leaves the response undecoded, to save the cores for the nodes. */
  send<In>(api: Api<In, unknown>, body: NoInfer<In>): Promise<Buffer> {
    if (this.socket.destroyed) return Promise.reject(new Error('closed'));
    const response = Promise.withResolvers<Buffer>();
    this.#waiting.push(response);
    this.socket.write(this.frame(api, body));
    return response.promise;
  }

  async call<In, Out>(api: Api<In, Out>, body: NoInfer<In>): Promise<Out> {
    return decodeResponseFrame(api.response, api.version, await this.send(api, body)).body;
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }
}

export interface Mistake {
  readonly name: string;
  /** Whether it harms the cluster all the time, so that the doctor must name its client id. */
  readonly isCulprit: boolean;
  readonly pauseMs: number;
  /** `name` is the start of the client ids. */
  round(brokers: readonly [string, ...string[]], name: string): Promise<unknown>;
}

function times(count: number, run: (index: number) => Promise<unknown>): Promise<unknown> {
  return Promise.allSettled(Array.from({ length: count }, (_, index) => run(index)));
}

function produceBody(name: keyof typeof MISTAKE_TOPICS, indexes: readonly number[], records: Buffer) {
  const partitionData = indexes.map((index) => ({ index: index % MISTAKE_TOPICS[name], records }));
  return { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }] };
}

function partitionsOf(name: keyof typeof MISTAKE_TOPICS): number[] {
  return Array.from({ length: MISTAKE_TOPICS[name] }, (_, index) => index);
}

async function join(address: string, name: string, index: number): Promise<void> {
  const groupId = name;
  using finder = await Client.open(address, `${name}-${index}`);
  const { host, port } = await finder.call(FIND_COORDINATOR, { key: groupId });
  using member = await Client.open(`${host}:${port}`, `${name}-${index}`);
  // The size of a subscription to 400 topics.
  const protocols = ['range', 'roundrobin'].map((assignor) => ({ name: assignor, metadata: Buffer.alloc(15_600) }));
  const timeouts = { sessionTimeoutMs: 20_000, rebalanceTimeoutMs: 20_000 };
  const request = { groupId, ...timeouts, memberId: '', protocolType: 'sink', protocols };
  const { errorCode, generationId, memberId, members } = await member.call(JOIN_GROUP, request);
  const assignments = members.map((joined) => ({ memberId: joined.memberId, assignment: Buffer.alloc(10) }));
  if (errorCode === ErrorCode.NONE) await member.send(SYNC_GROUP, { groupId, generationId, memberId, assignments });
}

/** Sends each request to all brokers, one of which is its coordinator. */
function withRandomIds<In>(api: Api<In, unknown>, bodyOf: (id: string) => NoInfer<In>): Mistake['round'] {
  return (brokers, name) =>
    times(brokers.length, async (index) => {
      using client = await Client.open(brokers[index] as string, name);
      await times(300, () => client.send(api, bodyOf(`${name}-${randomUUID()}`)));
    });
}

const OLD_SET = wrapper(CODEC.gzip, new Array(80).fill(message(Buffer.alloc(100_000), { timestamp: Date.now() })));

export const MISTAKES: readonly Mistake[] = [
  {
    name: 'frozen-writer',
    isCulprit: true,
    pauseMs: 100,
    round: ([leader], name) =>
      times(100, async (index) => {
        using client = await Client.open(leader, `${name}-${index}`);
        client.socket.write(client.frame(PRODUCE, produceBody('large', [index], LARGE_BATCH)).subarray(0, 300_000));
        await once(client.socket, 'close');
      }),
  },
  {
    name: 'frozen-reader',
    isCulprit: false,
    pauseMs: 100,
    round: ([leader], name) =>
      times(40, async (index) => {
        await sleep(10_000);
        using client = await Client.open(leader, `${name}-${index}`);
        const partitions = partitionsOf('large').map((partition) => ({
          partition,
          fetchOffset: 0,
          partitionMaxBytes: 2 ** 20,
        }));
        const request = {
          maxWaitMs: 500,
          minBytes: 1,
          maxBytes: 50 * 2 ** 20,
          topics: [{ topic: 'large', partitions }],
        };
        client.socket.pause().write(client.frame(FETCH, request));
        await sleep(60_000);
      }),
  },
  {
    name: 'burst',
    isCulprit: false,
    pauseMs: 60_000,
    round: ([leader], name) =>
      times(30, async (index) => {
        using client = await Client.open(leader, `${name}-${index}`);
        await times(8, () => client.send(PRODUCE, produceBody('large', [index], LARGE_BATCH)));
      }),
  },
  {
    name: 'old-gzip',
    isCulprit: false,
    pauseMs: 50_000,
    round: ([leader], name) =>
      times(40, async (index) => {
        using client = await Client.open(leader, `${name}-${index}`);
        await client.send({ ...PRODUCE, version: 2 }, produceBody('large', [index], OLD_SET));
      }),
  },
  {
    name: 'large-group',
    isCulprit: false,
    pauseMs: 40_000,
    round: ([leader], name) => times(400, (index) => join(leader, name, index)),
  },
  {
    name: 'metadata-storm',
    isCulprit: false,
    pauseMs: 70_000,
    async round([leader], name) {
      using clients = new DisposableStack();
      const opened: Client[] = [];
      while (opened.length < 2000) opened.push(clients.use(await Client.open(leader, `${name}-${opened.length}`)));
      await Promise.allSettled(
        opened.map((client) => client.send(METADATA, { topics: null, allowAutoTopicCreation: false })),
      );
    },
  },
  {
    name: 'producer-per-request',
    isCulprit: true,
    pauseMs: 10,
    /** It never closes its producers. */
    async round([leader], name) {
      const client = await Client.open(leader, `${name}-${randomBytes(4).readUInt32BE()}`);
      const request = { transactionalId: null, transactionTimeoutMs: 60_000 };
      const { errorCode, producerId, producerEpoch } = await client.call(INIT_PRODUCER_ID, request);
      if (errorCode !== ErrorCode.NONE) return;
      const batch = buildBatch([{ value: Buffer.from('x'), timestamp: Date.now() }], {
        producerId,
        producerEpoch,
        baseSequence: 0,
      });
      await client.send(PRODUCE, produceBody('events', partitionsOf('events'), batch));
    },
  },
  {
    name: 'random-group',
    isCulprit: true,
    pauseMs: 500,
    round: withRandomIds(OFFSET_COMMIT, (groupId) => ({
      groupId,
      memberId: '',
      topics: [
        {
          name: 'events',
          partitions: partitionsOf('events').map((partitionIndex) => ({
            partitionIndex,
            committedOffset: 1,
            committedMetadata: null,
          })),
        },
      ],
    })),
  },
  {
    name: 'random-transaction',
    isCulprit: true,
    pauseMs: 500,
    round: withRandomIds(INIT_PRODUCER_ID, (transactionalId) => ({ transactionalId, transactionTimeoutMs: 60_000 })),
  },
];

if (import.meta.main) {
  const [brokers = '', names = ''] = process.argv.slice(2);
  process.on('disconnect', () => process.exit());
  const chosen = MISTAKES.filter(({ name }) => names.split(',').includes(name));
  await times(chosen.length, async (index) => {
    const { name, round, pauseMs } = chosen[index] as Mistake;
    for (;;) {
      await round(brokers.split(',') as [string], name).catch(() => {});
      await sleep(pauseMs);
    }
  });
}
