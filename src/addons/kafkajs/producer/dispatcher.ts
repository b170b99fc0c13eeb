/**
 * Partitions the messages of a send and passes them to one of the client's producers. Sends are passed on in call
 * order, even if an earlier one waits for metadata or compression.
 */
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { TopicView } from '../../../client/cluster/metadata.ts';
import type { Producer } from '../../../client/producer/producer.ts';
import type { TopicRecord } from '../../../client/producer/record.ts';
import { type Connection, partitionsOf } from '../connection/connection.ts';
import { sendMetadataError, UnknownPartitionError } from '../convert-error.ts';
import { type SendTrace, TRACE, type TracedMessages } from '../tracing.ts';
import type { PartitionMetadata } from '../types/cluster.ts';
import type { PartitionerArgs, RecordMetadata } from '../types/producer.ts';
import { compressedBatch, recordOf } from './records.ts';
import { SendOutcome } from './send-outcome.ts';

interface Placed {
  readonly topic: string;
  readonly records: readonly TopicRecord[];
  readonly trace: SendTrace | undefined;
}

interface KnownTopic {
  readonly view: TopicView | undefined;
  readonly partitions: PartitionMetadata[];
  readonly sinceMs: number;
}

function tracesOf(placed: readonly Placed[]): Map<string, SendTrace | undefined> | undefined {
  return placed[0]?.trace && new Map(placed.map(({ topic, trace }) => [topic, trace]));
}

export class Dispatcher {
  readonly #connection: Connection;
  readonly #cluster: ClusterClient;
  readonly #partitioner: (args: PartitionerArgs) => number;
  readonly #topics = new Map<string, KnownTopic>();
  /** By topic, resolves when the sends so far have been passed on. A missing topic does not delay the others. */
  readonly #lines = new Map<string, Promise<void>>();

  constructor(connection: Connection, cluster: ClusterClient, partitioner: (args: PartitionerArgs) => number) {
    this.#connection = connection;
    this.#cluster = cluster;
    this.#partitioner = partitioner;
  }

  /** Resolves when the client has all sends so far. */
  async idle(): Promise<void> {
    await Promise.all(this.#lines.values());
  }

  send(producer: Producer, all: readonly TracedMessages[], codec: number): Promise<RecordMetadata[]> {
    const sets = all.filter(({ messages }) => messages.length > 0);
    if (codec === 0 && sets.every((set) => !this.#lines.has(set.topic) && this.#isReady(set))) {
      return this.#submit(
        producer,
        sets.map((set) => this.#place(set)),
      ).promise;
    }
    // Copy the lists, because the program may reuse them as soon as this call returns.
    const copies = sets.map((set) => ({ topic: set.topic, messages: [...set.messages], [TRACE]: set[TRACE] }));
    const earlier = Promise.all(sets.map(({ topic }) => this.#lines.get(topic)));
    const submitted = earlier.then(() => this.#submitWhenReady(producer, copies, codec));
    const leave = () => {
      for (const { topic } of sets) if (this.#lines.get(topic) === line) this.#lines.delete(topic);
    };
    const line: Promise<void> = submitted.then(leave, leave);
    for (const { topic } of sets) this.#lines.set(topic, line);
    return submitted.then(async (outcomes) => (await outcomes.all).flat());
  }

  /** Whether the topic's metadata is fresh, and has every partition that the messages name. */
  #isReady({ topic, messages }: TracedMessages): boolean {
    const known = this.#known(topic);
    const ageMs = this.#cluster.runtime.clock.monotonicMs() - known.sinceMs;
    const count = known.partitions.length;
    if (count === 0 || ageMs > this.#connection.metadataMaxAgeMs) return false;
    return messages.every(({ partition }) => partition == null || partition < count);
  }

  #known(topic: string): KnownTopic {
    const view = this.#cluster.metadata.topic(topic);
    let known = this.#topics.get(topic);
    if (known === undefined || known.view !== view) {
      known = { view, partitions: partitionsOf(view), sinceMs: this.#cluster.runtime.clock.monotonicMs() };
      this.#topics.set(topic, known);
    }
    return known;
  }

  #place({ topic, messages, [TRACE]: trace }: TracedMessages): Placed {
    const partitionMetadata = this.#known(topic).partitions;
    const records = messages.map((message) => {
      const partition = Number(this.#partitioner({ topic, partitionMetadata, message }));
      if (partitionMetadata[partition] !== undefined) return recordOf(message, partition);
      throw new UnknownPartitionError(topic, partition);
    });
    if (trace === undefined) return { topic, records, trace };
    const traced = records.map((record, index) => ({
      ...record,
      headers: [...(record.headers ?? []), ...trace.added[index]!],
    }));
    return { topic, records: traced, trace };
  }

  #submit(producer: Producer, placed: readonly Placed[]): SendOutcome {
    const outcome = new SendOutcome(
      placed.reduce((sum, { records }) => sum + records.length, 0),
      tracesOf(placed),
    );
    for (const { topic, records } of placed) producer.submit(topic, records, outcome);
    return outcome;
  }

  /** The result is wrapped, so that awaiting it does not wait for the broker. */
  async #submitWhenReady(
    producer: Producer,
    sets: readonly TracedMessages[],
    codec: number,
  ): Promise<{ all: Promise<RecordMetadata[] | RecordMetadata[][]> }> {
    const stale = sets.filter((set) => !this.#isReady(set)).map(({ topic }) => topic);
    await this.#connection.loadTopics(this.#cluster, stale).catch((error) => Promise.reject(sendMetadataError(error)));
    const placed = sets.map((set) => this.#place(set));
    if (codec === 0) return { all: this.#submit(producer, placed).promise };
    const groups = [...Map.groupBy(placed, ({ topic }) => topic)].flatMap(([topic, list]) => {
      const byPartition = Map.groupBy(
        list.flatMap(({ records }) => records),
        ({ partition }) => partition as number,
      );
      return [...byPartition].sort(([a], [b]) => a - b).map(([partition, records]) => ({ topic, partition, records }));
    });
    const batches = await Promise.all(groups.map(({ records }) => compressedBatch(records, codec)));
    const traces = tracesOf(placed);
    const results: Promise<RecordMetadata[]>[] = [];
    for (const [index, { topic, partition, records }] of groups.entries()) {
      const outcome = new SendOutcome(records.length, traces);
      // The failure is reported through `all`, or is superseded by that of a later batch.
      outcome.promise.catch(() => undefined);
      await producer.submitBatch(topic, partition, batches[index] as Buffer, outcome);
      results.push(outcome.promise);
    }
    return { all: Promise.allSettled(results).then(() => Promise.all(results)) };
  }
}
