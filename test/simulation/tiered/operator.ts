/** Creates the archive, and then moves, trims, reconfigures and recreates it until the faults are over. */
import { Admin } from '../../../src/client/admin/admin.ts';
import { ResourceType } from '../../../src/client/admin/configs.ts';
import { api } from '../../../src/network/api.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../../src/protocol/messages/delete-topics.ts';
import { clusterClient } from '../client.ts';
import { ARCHIVE, type TieredContext, tieredConfigs } from './context.ts';
import type { Batch } from './history.ts';

type Operation = 'reassign' | 'relocate' | 'elect' | 'deleteRecords' | 'pauseCopies' | 'disable' | 'recreate';

const DELETE_TOPICS = api(deleteTopicsRequest, deleteTopicsResponse);
const TOTAL_RETENTIONS: readonly Record<string, string>[] = [
  {},
  {},
  {},
  { 'retention.ms': '4000' },
  { 'retention.bytes': '12000' },
];

export class Operator {
  readonly counts = { deleteRecords: 0, pauseCopies: 0, disable: 0, recreate: 0, reassign: 0, relocate: 0, elect: 0 };
  readonly configs: Readonly<Record<string, string>>;
  readonly #context: TieredContext;
  readonly #admin: Admin;
  readonly #replicationFactor: number;

  constructor(context: TieredContext, allowsUnclean: boolean) {
    const { random, cluster } = context;
    this.#context = context;
    this.#admin = new Admin(clusterClient(context, 'archivist'));
    this.#replicationFactor = Math.min(cluster.replicationFactor, allowsUnclean ? 2 : 3);
    this.configs = {
      ...tieredConfigs(random),
      'internal.segment.bytes': String(random.pick([1_500, 3_000])),
      ...random.pick(TOTAL_RETENTIONS),
      ...(allowsUnclean && { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' }),
    };
  }

  async create(): Promise<void> {
    const { partitions, pause } = this.#context;
    const topic = { name: ARCHIVE, partitions, replicationFactor: this.#replicationFactor, configs: this.configs };
    for (;;) {
      const error = (await this.#admin.createTopics([topic]).catch(() => null))?.get(ARCHIVE);
      if (error === null || error?.code === ErrorCode.TOPIC_ALREADY_EXISTS) return;
      await pause(200);
    }
  }

  async run(): Promise<void> {
    const { random, cluster, pause, isStopped, say } = this.#context;
    const destructive = ['deleteRecords', 'pauseCopies', 'disable', 'recreate'] as const;
    const kinds: Operation[] = destructive.filter(() => random.chance(0.4));
    if (cluster.directories.length > 1) kinds.push('relocate', 'relocate');
    if (cluster.brokers.length > 1) kinds.push('reassign', 'reassign', 'reassign', 'elect');
    while (kinds.length > 0) {
      await pause(random.between(300, 2_500));
      if (isStopped()) return;
      const kind = random.pick(kinds);
      say(`archive: ${kind}`);
      try {
        await this.#operations[kind](random.int(this.#context.partitions));
        this.counts[kind]++;
      } catch (error) {
        say(`${kind}: ${String(error)}`);
      }
    }
  }

  /** Makes the topics copy and delete all of their local records. */
  offload(topics: readonly string[]): Promise<void> {
    const configs = { 'remote.storage.enable': 'true', 'remote.log.copy.disable': 'false' };
    return this.#alter({ ...configs, 'local.retention.bytes': '0' }, topics);
  }

  readonly #operations: Record<Operation, (partition: number) => Promise<unknown>> = {
    reassign: (partition) => {
      const { random, cluster } = this.#context;
      const left = cluster.brokers.map(({ config }) => config.nodeId);
      const size = random.pick([2, this.#replicationFactor]);
      const replicas = Array.from({ length: size }, () => left.splice(random.int(left.length), 1)).flat();
      return this.#admin.alterPartitionReassignments([{ topic: ARCHIVE, partition, replicas }]);
    },
    relocate: (partition) => {
      const { random, cluster } = this.#context;
      const [{ config }, directory] = [random.pick(cluster.brokers), random.pick(cluster.directories)];
      return this.#admin.alterReplicaLogDirs([{ topic: ARCHIVE, partition, brokerId: config.nodeId, directory }]);
    },
    elect: (partition) => this.#admin.electLeaders('preferred', [{ topic: ARCHIVE, partition }]),
    deleteRecords: (partition) => {
      const { auditor, random } = this.#context;
      const name = `${ARCHIVE}-${partition}`;
      const last = random.pick(auditor.histories.findLast((one) => one.name === name)?.latest ?? []) as
        | Batch
        | undefined;
      const beforeOffset = Math.max(0, (last?.nextOffset ?? 0) - random.int(2));
      const request = () => this.#admin.deleteRecords([{ topic: ARCHIVE, partition, beforeOffset }]);
      return auditor.whileDeleting(name, beforeOffset, request);
    },
    pauseCopies: () =>
      this.#alterForAWhile({
        'remote.log.copy.disable': 'true',
        'local.retention.ms': '-2',
        'local.retention.bytes': '-2',
      }),
    disable: () => this.#alterForAWhile({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' }),
    recreate: async () => {
      const { auditor, pause } = this.#context;
      // By id, a request that is delayed cannot delete the next topic.
      const deleted = auditor.histories.find((history) => history.topic === ARCHIVE && auditor.exists(history));
      if (deleted === undefined) return;
      const topics = [{ name: null, topicId: deleted.topicId }];
      while (auditor.exists(deleted)) {
        const request = { topics, topicNames: [], timeoutMs: 5_000 };
        await this.#admin.cluster.call(DELETE_TOPICS, request, { operation: 'deleteTopics' }).catch(() => {});
        await pause(100);
      }
      await this.create();
    },
  };

  async #alterForAWhile(configs: Readonly<Record<string, string>>): Promise<void> {
    const { random, pause } = this.#context;
    await this.#alter(configs);
    await pause(random.pick([10, 500, 2_000]));
    await this.#alter(Object.fromEntries(Object.keys(configs).map((name) => [name, this.configs[name] ?? 'false'])));
  }

  async #alter(configs: Readonly<Record<string, string>>, topics: readonly string[] = [ARCHIVE]): Promise<void> {
    const changes = topics.flatMap((topic) => {
      const resource = { type: ResourceType.topic, name: topic };
      return Object.entries(configs).map(([name, value]) => ({ resource, name, operation: 0, value }) as const);
    });
    for (;;) {
      try {
        return await this.#admin.alterConfigs(changes);
      } catch (error) {
        this.#context.say(`alterConfigs: ${String(error)}`);
        await this.#context.pause(200);
      }
    }
  }
}
