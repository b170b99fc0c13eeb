/** An in-memory cluster for the admin functions, with replicas, directories, groups and configs that tests set up. */
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import type { ClientSettings } from '../../../src/client/settings.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster, type FakeRequest } from '../../client/support/fake-cluster.ts';

export interface PlacedReplicas {
  readonly replicas: readonly number[];
  readonly isr?: readonly number[];
  readonly leader?: number;
}

interface Named {
  readonly name: string;
  // biome-ignore lint/suspicious/noExplicitAny: the rest depends on the request
  readonly partitions: readonly any[];
}

const WIRE_DELETE = 1;

export class AdminCluster extends FakeCluster {
  /** Partitions in order, by topic. */
  readonly placed = new Map<string, readonly PlacedReplicas[]>();
  readonly racks = new Map<number, string>();
  /** In the format of a ListPartitionReassignments response. */
  moving: readonly object[] = [];
  /** The current and future directory of each replica, keyed by `broker topic partition`. */
  readonly directories = new Map<string, readonly [path: string, future?: string]>();
  readonly groups = new Map<
    string,
    {
      readonly state: string;
      readonly committed: readonly (readonly [string, number, number])[];
      /** Defaults to `consumer`. The group has no members. */
      readonly protocolType?: string;
      readonly members?: readonly object[];
    }
  >();
  /** The configs set through IncrementalAlterConfigs, keyed by `type name`. */
  readonly configs = new Map<string, Map<string, string>>();
  /** The error codes that the controller returns, keyed by `topic-partition`. */
  readonly refusals = new Map<string, number>();
  readonly admin: Admin;

  constructor({ brokers = 3, settings = {} }: { brokers?: number; settings?: Partial<ClientSettings> } = {}) {
    super({ brokers });
    this.admin = new Admin(this.view(settings));
    const own: Readonly<Record<string, (request: FakeRequest) => object>> = {
      DescribeCluster: () => this.#cluster(),
      DescribeTopicPartitions: ({ body }) => ({ topics: body.topics.map((topic: Named) => this.#described(topic)) }),
      ListPartitionReassignments: () => ({ errorCode: 0, errorMessage: null, topics: this.moving }),
      AlterPartitionReassignments: ({ body }) => {
        return { errorCode: 0, errorMessage: null, responses: this.#outcomes(body.topics) };
      },
      DescribeLogDirs: ({ broker, body }) => ({ results: this.#directoriesOf(broker, body.topics) }),
      FindCoordinator: ({ body }) => ({
        coordinators: body.coordinatorKeys.map((key: string) => ({ key, nodeId: 1 })),
      }),
      ConsumerGroupDescribe: ({ body }) => ({
        groups: body.groupIds.map((groupId: string) => this.#notOfTheNewProtocol(groupId)),
      }),
      DescribeGroups: ({ body }) => ({ groups: body.groups.map((groupId: string) => this.#group(groupId)) }),
      OffsetFetch: ({ body }) => ({ groups: body.groups.map((group: never) => this.#offsets(group)) }),
      IncrementalAlterConfigs: ({ body }) => ({ responses: body.resources.map((one: never) => this.#alter(one)) }),
    };
    for (const [name, answer] of Object.entries(own)) this.answers.set(name, answer);
  }

  /** A topic with a log for each partition. */
  place(name: string, partitions: readonly PlacedReplicas[]): void {
    this.placed.set(name, partitions);
    const { partitions: made } = this.topic(name, partitions.length);
    for (const [i, { replicas, leader }] of partitions.entries()) {
      (made[i] as (typeof made)[number]).leader = leader ?? (replicas[0] as number);
    }
  }

  #cluster(): object {
    const nodes = [...this.brokers].map((id) => {
      return { brokerId: id, host: `b${id}`, port: 9092, rack: this.racks.get(id) ?? null };
    });
    return { errorCode: 0, clusterId: 'fake', controllerId: nodes[0]?.brokerId ?? -1, brokers: nodes };
  }

  #described({ name }: Named): object {
    const placed = this.placed.get(name);
    const topicId = ZERO_UUID;
    if (placed === undefined) return { name, topicId, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, partitions: [] };
    const partitions = placed.map(({ replicas, isr = replicas, leader = replicas[0] }, partitionIndex) => {
      const lists = { replicaNodes: replicas, isrNodes: isr, offlineReplicas: [] };
      return { errorCode: 0, partitionIndex, leaderId: leader, ...lists };
    });
    return { name, topicId, errorCode: 0, partitions };
  }

  #outcomes(topics: readonly Named[]): object[] {
    return topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => {
        return { partitionIndex, errorCode: this.refusals.get(`${name}-${partitionIndex}`) ?? 0, errorMessage: null };
      }),
    }));
  }

  #directoriesOf(broker: number, topics: readonly { topic: string; partitions: readonly number[] }[]): object[] {
    const asked = topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
    return asked.flatMap(({ topic, partition }) => {
      const paths = this.directories.get(`${broker} ${topic} ${partition}`) ?? [];
      return paths.flatMap((logDir, i) => {
        if (logDir === undefined) return [];
        const replica = { partitionIndex: partition, partitionSize: 0, offsetLag: 0, isFutureKey: i === 1 };
        return [{ errorCode: 0, logDir, topics: [{ name: topic, partitions: [replica] }] }];
      });
    });
  }

  #notOfTheNewProtocol(groupId: string): object {
    const epochs = { groupEpoch: 0, assignmentEpoch: 0 };
    return {
      groupId,
      ...epochs,
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      groupState: 'Dead',
      assignorName: '',
      members: [],
    };
  }

  #group(groupId: string): object {
    const nothing = { groupId, errorCode: 0, protocolType: 'consumer', protocolData: '', members: [] };
    const group = this.groups.get(groupId);
    if (group === undefined) return { ...nothing, errorCode: ErrorCode.GROUP_ID_NOT_FOUND, groupState: 'Dead' };
    const { state, protocolType = 'consumer', members = [] } = group;
    return { ...nothing, groupState: state, protocolType, members };
  }

  #offsets({ groupId, topics }: { groupId: string; topics: { name: string; partitionIndexes: number[] }[] | null }) {
    const isAsked = (topic: string, partition: number) =>
      topics?.some((one) => one.name === topic && one.partitionIndexes.includes(partition)) ?? true;
    const committed = (this.groups.get(groupId)?.committed ?? []).filter(([topic, index]) => isAsked(topic, index));
    const found = committed.map(([name, partitionIndex, committedOffset]) => {
      return { name, partitions: [{ partitionIndex, committedOffset }] };
    });
    return { groupId, topics: found };
  }

  #alter({ resourceType, resourceName, configs }: Altered): object {
    const key = `${resourceType} ${resourceName}`;
    const kept = this.configs.get(key) ?? new Map<string, string>();
    for (const { name, configOperation, value } of configs) {
      if (configOperation === WIRE_DELETE) kept.delete(name);
      else kept.set(name, value ?? '');
    }
    this.configs.set(key, kept);
    return { errorCode: 0, errorMessage: null, resourceType, resourceName };
  }
}

interface Altered {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly {
    readonly name: string;
    readonly configOperation: number;
    readonly value: string | null;
  }[];
}
