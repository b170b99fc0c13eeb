/** Greedy and stalling clients. They use bare connections, so that no client-side limit protects the broker. */
import { api } from '../../../src/network/api.ts';
import { forEachBatch, nextOffsetAt } from '../../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../src/protocol/messages/create-topics.ts';
import { fetchRequest, fetchResponse } from '../../../src/protocol/messages/fetch.ts';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { produceRequest, produceResponse } from '../../../src/protocol/messages/produce.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import { BareConnection } from '../bare-connection.ts';

const PRODUCE = { ...api(produceRequest, produceResponse), version: 9 };
const FETCH = { ...api(fetchRequest, fetchResponse), version: 11 };
const METADATA = { ...api(metadataRequest, metadataResponse), version: 12 };
const CREATE_TOPICS = { ...api(createTopicsRequest, createTopicsResponse), version: 5 };
const RETRY_MS = 100;

export interface Topic {
  readonly name: string;
  readonly partitions: number;
}

export class BareClient {
  readonly #runtime: Runtime;
  readonly #connection: BareConnection;

  private constructor(runtime: Runtime, connection: BareConnection) {
    this.#runtime = runtime;
    this.#connection = connection;
  }

  static async connect(runtime: Runtime, host: string): Promise<BareClient> {
    return new BareClient(runtime, await BareConnection.open(runtime, host, 'greedy'));
  }

  /** The first replica leads every partition. */
  async create({ name, partitions }: Topic, brokerIds: readonly number[]): Promise<void> {
    const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({ partitionIndex, brokerIds }));
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    while ((await this.#connection.call(CREATE_TOPICS, { topics, timeoutMs: 10_000 })).topics[0]?.errorCode !== 0) {
      await pause(this.#runtime, RETRY_MS);
    }
  }

  /** A small request, whose response also shows that all earlier requests have been handled. */
  async ping(): Promise<void> {
    const request = { topics: [], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: false };
    await this.#connection.call(METADATA, request);
  }

  /** Writes one record, and returns the error code. */
  async produce(topic: Topic, index: number, bytes: number, acks: number): Promise<number> {
    const request = produceBody(topic, index, bytes, acks);
    if (acks !== 0) {
      const response = await this.#connection.call(PRODUCE, request);
      return response.responses[0]?.partitionResponses[0]?.errorCode ?? -1;
    }
    this.#connection.socket.write(this.#connection.frame(PRODUCE, request));
    return 0;
  }

  /** Reads the topic from its start until it has `records` records. */
  async consume(topic: Topic, records: number): Promise<void> {
    const offsets = new Array<number>(topic.partitions).fill(0);
    while (offsets.reduce((sum, offset) => sum + offset) < records) {
      const response = await this.#connection.call(FETCH, fetchBody(topic, offsets));
      for (const read of response.responses[0]?.partitions ?? []) {
        forEachBatch((read.records ?? Buffer.alloc(0)) as Buffer, (batches, at) => {
          offsets[read.partitionIndex] = nextOffsetAt(batches, at);
        });
      }
    }
  }

  /** Requests the whole topic, and never reads the response. */
  stallInResponse(topic: Topic): void {
    this.#connection.socket.pause();
    const request = fetchBody(topic, new Array<number>(topic.partitions).fill(0));
    this.#connection.socket.write(this.#connection.frame(FETCH, request));
  }

  /** Sends only the first bytes of a large request. */
  stallInRequest(topic: Topic, sentBytes: number): void {
    const frame = this.#connection.frame(PRODUCE, produceBody(topic, 0, 900_000, 1));
    this.#connection.socket.write(frame.subarray(0, sentBytes));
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
