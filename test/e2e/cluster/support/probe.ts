/** Queries a cluster through any node that responds, without using src/client. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { DescribeQuorumResponse } from '../../../../src/protocol/messages/describe-quorum.ts';
import type { MetadataResponse } from '../../../../src/protocol/messages/metadata.ts';
import {
  ALTER_CONFIGS,
  CREATE_TOPICS,
  DELETE_TOPICS,
  DESCRIBE_QUORUM,
  ELECT_LEADERS,
  METADATA,
  REASSIGN,
} from './apis.ts';
import { type Api, Wire } from './wire.ts';

export interface PartitionInfo {
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

export interface NewTopic {
  readonly name: string;
  readonly partitions?: number;
  readonly replicas?: number;
  /** The brokers of each partition, instead of the two fields above. */
  readonly assignments?: readonly (readonly number[])[];
  readonly configs?: Readonly<Record<string, string>>;
}

const TIMEOUT_MS = 120_000;
/** Returned if an earlier attempt succeeded although its response was lost. */
const TOPIC_ALREADY_EXISTS = 36;
const UNKNOWN_TOPIC = 3;
const TOPIC_RESOURCE = 2;
/** The retriable error codes. */
const LATER: ReadonlySet<number> = new Set([-1, 5, 6, 7, 8, 13, 38, 41, 77, 89]);

export function partitionsOf(metadata: MetadataResponse): PartitionInfo[] {
  return metadata.topics.flatMap((topic) =>
    topic.partitions.map((one) => ({
      topic: topic.name ?? '',
      partition: one.partitionIndex,
      leader: one.leaderId,
      leaderEpoch: one.leaderEpoch,
      replicas: one.replicaNodes,
      isr: one.isrNodes,
    })),
  );
}

export class Probe {
  readonly #bootstrap: () => readonly string[];

  constructor(bootstrap: () => readonly string[]) {
    this.#bootstrap = bootstrap;
  }

  /** Sends one request to one node. */
  async ask<In, Out>(address: string, api: Api<In, Out>, value: NoInfer<In>, timeoutMs?: number): Promise<Out> {
    const wire = await Wire.open(address);
    try {
      return await wire.call(api, value, timeoutMs);
    } finally {
      wire.close();
    }
  }

  /** Tries the nodes in random order until one returns a response that `isGood` accepts. */
  async any<In, Out>(
    api: Api<In, Out>,
    value: NoInfer<In>,
    isGood: (answer: Out) => boolean = () => true,
    timeoutMs = TIMEOUT_MS,
  ): Promise<Out> {
    const deadline = Date.now() + timeoutMs;
    let last: unknown = new Error('no node runs');
    for (;;) {
      for (const address of [...this.#bootstrap()].sort(() => Math.random() - 0.5)) {
        try {
          const answer = await this.ask(address, api, value, 5_000);
          if (isGood(answer)) return answer;
          last = new Error(`${address} answered ${api.request.name} with ${JSON.stringify(answer).slice(0, 300)}`);
        } catch (error) {
          last = error;
        }
      }
      if (Date.now() > deadline) throw last;
      await sleep(50);
    }
  }

  metadata(topics: readonly string[] | null = null): Promise<MetadataResponse> {
    const wanted = topics === null ? null : topics.map((name) => ({ name }));
    return this.any(METADATA, { topics: wanted, allowAutoTopicCreation: false });
  }

  async partitions(topics: readonly string[] | null = null): Promise<PartitionInfo[]> {
    return partitionsOf(await this.metadata(topics));
  }

  async brokers(): Promise<Map<number, string>> {
    const { brokers } = await this.metadata([]);
    return new Map(brokers.map(({ nodeId, host, port }) => [nodeId, `${host}:${port}`]));
  }

  /** The address of a partition's leader; undefined while there is none. */
  async leaderAddress(topic: string, partition: number): Promise<string | undefined> {
    const metadata = await this.metadata([topic]);
    const leader = partitionsOf(metadata).find((one) => one.partition === partition)?.leader;
    const broker = metadata.brokers.find(({ nodeId }) => nodeId === leader);
    return broker === undefined ? undefined : `${broker.host}:${broker.port}`;
  }

  async quorum(): Promise<DescribeQuorumResponse['topics'][number]['partitions'][number]> {
    const wanted = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };
    const partitionOf = (answer: DescribeQuorumResponse) => answer.topics[0]?.partitions[0];
    const answer = await this.any(DESCRIBE_QUORUM, wanted, (one) => {
      return one.errorCode === 0 && partitionOf(one)?.errorCode === 0 && (partitionOf(one)?.leaderId ?? -1) >= 0;
    });
    return partitionOf(answer) as NonNullable<ReturnType<typeof partitionOf>>;
  }

  async createTopics(topics: readonly NewTopic[]): Promise<void> {
    let left = [...topics];
    const deadline = Date.now() + TIMEOUT_MS;
    while (left.length > 0) {
      const answer = await this.any(CREATE_TOPICS, {
        timeoutMs: 20_000,
        topics: left.map(({ name, partitions = 1, replicas = 1, assignments, configs = {} }) => ({
          name,
          numPartitions: assignments === undefined ? partitions : -1,
          replicationFactor: assignments === undefined ? replicas : -1,
          assignments: (assignments ?? []).map((brokerIds, partitionIndex) => ({
            partitionIndex,
            brokerIds: [...brokerIds],
          })),
          configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
        })),
      });
      const later = new Set<string>();
      for (const { name, errorCode, errorMessage } of answer.topics) {
        if (errorCode === 0 || errorCode === TOPIC_ALREADY_EXISTS) continue;
        if (!LATER.has(errorCode) || Date.now() > deadline) throw new Error(`${name}: ${errorCode} ${errorMessage}`);
        later.add(name);
      }
      left = left.filter(({ name }) => later.has(name));
      if (left.length > 0) await sleep(100);
    }
  }

  async deleteTopic(name: string): Promise<void> {
    const isDone = (code: number) => code === 0 || code === UNKNOWN_TOPIC;
    await this.any(DELETE_TOPICS, { topicNames: [name], timeoutMs: 20_000 }, (answer) =>
      answer.responses.every(({ errorCode }) => isDone(errorCode)),
    );
  }

  async configureTopic(name: string, configs: Readonly<Record<string, string>>): Promise<void> {
    const changes = Object.entries(configs).map(([key, value]) => ({ name: key, configOperation: 0, value }));
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: name, configs: changes }];
    await this.any(ALTER_CONFIGS, { resources, validateOnly: false }, ({ responses }) => responses[0]?.errorCode === 0);
  }

  /** Moves partition 0, and waits until exactly these replicas are in sync. */
  async reassign(name: string, replicas: readonly number[]): Promise<void> {
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas: [...replicas] }] }];
    await this.any(REASSIGN, { topics }, ({ responses }) => responses[0]?.partitions[0]?.errorCode === 0);
    const isMoved = ([one]: readonly PartitionInfo[]) => String(one?.isr.toSorted()) === String(replicas.toSorted());
    await this.until(`${name} is on brokers ${replicas}`, isMoved, [name]);
  }

  /** Elects the preferred leaders of all partitions. */
  async electPreferred(): Promise<void> {
    await this.any(
      ELECT_LEADERS,
      { electionType: 0, topicPartitions: null, timeoutMs: 20_000 },
      ({ errorCode }) => errorCode === 0,
    );
  }

  /** Waits until all partitions satisfy `condition`, and returns them. */
  async until(
    what: string,
    condition: (partitions: readonly PartitionInfo[], brokers: ReadonlySet<number>) => boolean,
    topics: readonly string[] | null = null,
    timeoutMs = 180_000,
  ): Promise<PartitionInfo[]> {
    const deadline = Date.now() + timeoutMs;
    let last: PartitionInfo[] = [];
    for (;;) {
      try {
        const metadata = await this.metadata(topics);
        last = partitionsOf(metadata);
        if (condition(last, new Set(metadata.brokers.map(({ nodeId }) => nodeId)))) return last;
      } catch {
        // No node responds yet.
      }
      if (Date.now() > deadline) throw new Error(`it did not come about that ${what}: ${describePartitions(last)}`);
      await sleep(50);
    }
  }

  /** Waits until `brokers` brokers are registered and all replicas are in sync. */
  untilHealthy(brokers: number, timeoutMs = 180_000): Promise<PartitionInfo[]> {
    const isWhole = ({ isr, replicas, leader }: PartitionInfo) => leader >= 0 && isr.length === replicas.length;
    return this.until(
      `all replicas of ${brokers} brokers are in sync`,
      (partitions, there) => there.size === brokers && partitions.every(isWhole),
      null,
      timeoutMs,
    );
  }
}

export function describePartitions(partitions: readonly PartitionInfo[]): string {
  const behind = partitions.filter(({ isr, replicas, leader }) => leader < 0 || isr.length < replicas.length);
  const lines = behind.slice(0, 5).map(({ topic, partition, leader, replicas, isr }) => {
    return `${topic}-${partition} leader ${leader} replicas ${replicas} isr ${isr}`;
  });
  return `${partitions.length} partitions, ${behind.length} not whole ${lines.join('; ')}`;
}
