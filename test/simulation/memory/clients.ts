/** Greedy and stalling clients. They use bare connections, so that no client-side limit protects the broker. */
import { type Api, api } from '../../../src/network/api.ts';
import { FrameReader } from '../../../src/network/frame-reader.ts';
import { forEachBatch, nextOffsetAt } from '../../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../src/protocol/messages/create-topics.ts';
import { fetchRequest, fetchResponse } from '../../../src/protocol/messages/fetch.ts';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { produceRequest, produceResponse } from '../../../src/protocol/messages/produce.ts';
import type { Connection, Runtime } from '../../../src/runtime/runtime.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';

const HEADER = { correlationId: 1, clientId: 'greedy' };
const PRODUCE = api(produceRequest, produceResponse);
const FETCH = api(fetchRequest, fetchResponse);
const VERSIONS = { produce: 9, fetch: 11, metadata: 12, createTopics: 5 } as const;
const RETRY_MS = 100;

export interface Topic {
  readonly name: string;
  readonly partitions: number;
}

export class BareClient {
  readonly #runtime: Runtime;
  readonly #connection: Connection;
  readonly #waiting: ((frame: Buffer) => void)[] = [];

  private constructor(runtime: Runtime, connection: Connection) {
    this.#runtime = runtime;
    this.#connection = connection;
    const frames = new FrameReader({ maxBytes: 2 ** 30, reserve: () => true, allocate: Buffer.allocUnsafeSlow });
    connection.onClose(() => {});
    connection.onData((bytes) => {
      frames.push(bytes);
      for (let frame = frames.next(); frame !== null; frame = frames.next()) this.#waiting.shift()?.(frame);
      frames.keep();
    });
  }

  static async connect(runtime: Runtime, host: string): Promise<BareClient> {
    return new BareClient(runtime, await runtime.sockets.connect({ host, port: 9092, timeoutMs: 10_000 }));
  }

  /** The first replica leads every partition. */
  async create({ name, partitions }: Topic, brokerIds: readonly number[]): Promise<void> {
    const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({ partitionIndex, brokerIds }));
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    const create = api(createTopicsRequest, createTopicsResponse);
    while (
      (await this.#call(create, VERSIONS.createTopics, { topics, timeoutMs: 10_000 })).topics[0]?.errorCode !== 0
    ) {
      await pause(this.#runtime, RETRY_MS);
    }
  }

  /** A small request, whose response also shows that all earlier requests have been handled. */
  async ping(): Promise<void> {
    const request = { topics: [], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: false };
    await this.#call(api(metadataRequest, metadataResponse), VERSIONS.metadata, request);
  }

  /** Writes one record, and returns the error code. */
  async produce(topic: Topic, index: number, bytes: number, acks: number): Promise<number> {
    const request = produceBody(topic, index, bytes, acks);
    if (acks !== 0) {
      const response = await this.#call(PRODUCE, VERSIONS.produce, request);
      return response.responses[0]?.partitionResponses[0]?.errorCode ?? -1;
    }
    this.#connection.write(encodeRequestFrame(produceRequest, VERSIONS.produce, HEADER, request));
    return 0;
  }

  /** Reads the topic from its start until it has `records` records. */
  async consume(topic: Topic, records: number): Promise<void> {
    const offsets = new Array<number>(topic.partitions).fill(0);
    while (offsets.reduce((sum, offset) => sum + offset) < records) {
      const response = await this.#call(FETCH, VERSIONS.fetch, fetchBody(topic, offsets));
      for (const read of response.responses[0]?.partitions ?? []) {
        forEachBatch((read.records ?? Buffer.alloc(0)) as Buffer, (batches, at) => {
          offsets[read.partitionIndex] = nextOffsetAt(batches, at);
        });
      }
    }
  }

  /** Requests the whole topic, and never reads the response. */
  stallInResponse(topic: Topic): void {
    this.#connection.pause();
    const request = fetchBody(topic, new Array<number>(topic.partitions).fill(0));
    this.#connection.write(encodeRequestFrame(fetchRequest, VERSIONS.fetch, HEADER, request));
  }

  /** Sends only the first bytes of a large request. */
  stallInRequest(topic: Topic, sentBytes: number): void {
    const frame = encodeRequestFrame(produceRequest, VERSIONS.produce, HEADER, produceBody(topic, 0, 900_000, 1));
    this.#connection.write(frame.subarray(0, sentBytes));
  }

  async #call<In, Out>({ request, response }: Api<In, Out>, version: number, body: NoInfer<In>): Promise<Out> {
    this.#connection.write(encodeRequestFrame(request, version, HEADER, body));
    const frame = await new Promise<Buffer>((resolve) => this.#waiting.push(resolve));
    return decodeResponseFrame(response, version, frame).body;
  }
}

function produceBody({ name }: Topic, index: number, bytes: number, acks: number) {
  const records = buildBatch([{ key: null, value: Buffer.alloc(bytes), timestamp: 1 }]);
  return { transactionalId: null, acks, timeoutMs: 60_000, topicData: [{ name, partitionData: [{ index, records }] }] };
}

function fetchBody({ name }: Topic, offsets: readonly number[]) {
  const partitions = offsets.map((fetchOffset, partition) => ({ partition, fetchOffset, partitionMaxBytes: 2 ** 20 }));
  const topics = [{ topic: name, partitions }];
  return { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * 2 ** 20, topics, forgottenTopicsData: [] };
}
