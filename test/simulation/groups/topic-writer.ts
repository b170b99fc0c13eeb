/** Creates and fills the topic that share and streams groups read, and finally checks the share group's progress. */

import type { Seeded } from '../../../src/base/seeded.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import { ResourceType } from '../../../src/client/admin/configs.ts';
import { shareGroupOffsets } from '../../../src/client/admin/share-groups.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { clusterClient } from '../client.ts';
import type { ShareLedger } from './share-ledger.ts';
import { POISON, SHARE_GROUP, SHARED } from './share-member.ts';

const TOPIC_EXISTS = 36;
const POISON_SHARE = 0.02;
const MOST_POISON = 5;

export interface TopicWriterOptions {
  readonly process: SimProcess;
  readonly bootstrapServers: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
  readonly ledger: ShareLedger;
}

export class TopicWriter {
  readonly #options: TopicWriterOptions;
  readonly #random: Seeded;
  readonly #cluster: ClusterClient;
  #isStopped = false;
  #number = 0;
  #poison = 0;
  sent = 0;

  constructor(options: TopicWriterOptions) {
    const { process, bootstrapServers } = options;
    this.#options = options;
    this.#random = process.random.fork('supplier');
    this.#cluster = clusterClient({ runtime: process.runtime, random: this.#random, bootstrapServers }, 'supplier');
  }

  /**
   * Makes the group start at the first record. The setting is made before the topic exists, so every leader knows it.
   */
  async prepare(): Promise<void> {
    const { partitions, replicationFactor, configs } = this.#options;
    const admin = new Admin(this.#cluster);
    const resource = { type: ResourceType.group, name: SHARE_GROUP };
    const earliest = { resource, name: 'share.auto.offset.reset', operation: 0, value: 'earliest' } as const;
    await this.#until(() => admin.alterConfigs([earliest]).then(() => true));
    const topic = { name: SHARED, partitions, replicationFactor, configs };
    await this.#until(async () => {
      const error = (await admin.createTopics([topic])).get(SHARED);
      // The response to an earlier attempt may have been lost.
      return error === null || error?.code === TOPIC_EXISTS;
    });
  }

  /** Ends when everything is acknowledged, some time after `stop`. */
  async write(): Promise<void> {
    const { partitions, ledger } = this.#options;
    const random = this.#random;
    const settings = { lingerMs: random.pick([0, 10]), deliveryTimeoutMs: 120_000, maxBlockMs: 120_000 };
    const producer = new Producer<string, string>(this.#cluster, settings);
    const unanswered = new Set<Promise<void>>();
    while (!this.#isStopped) {
      for (let burst = 1 + random.int(5); burst > 0; burst--) {
        const partition = random.int(partitions);
        const value = this.#nextValue();
        const sent = producer.send({ topic: SHARED, partition, key: null, value }).then(
          ({ offset }) => {
            if (offset >= 0) ledger.produced(partition, offset, value);
          },
          () => undefined,
        );
        unanswered.add(sent);
        sent.then(() => unanswered.delete(sent));
      }
      await this.#pause(random.between(20, 300));
    }
    while (unanswered.size > 0) await Promise.all(unanswered);
    await producer.close({ timeoutMs: 1_000 });
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Resolves when the share group is done with every record. */
  async sharedAll(): Promise<void> {
    const { partitions } = this.#options;
    const coordinators = new Coordinators(this.#cluster);
    await this.#until(async () => {
      const offsets = await shareGroupOffsets(coordinators, SHARE_GROUP);
      return offsets.length === partitions && offsets.every(({ lag }) => lag === 0);
    });
  }

  #nextValue(): string {
    this.sent++;
    const isPoison = this.#poison < MOST_POISON && this.#random.chance(POISON_SHARE);
    if (isPoison) this.#poison++;
    return `${isPoison ? POISON : 's'}${this.#number++}`;
  }

  async #until(isDone: () => Promise<boolean>): Promise<void> {
    while (!(await isDone().catch(() => false))) await this.#pause(200);
  }

  #pause(ms: number): Promise<void> {
    return pause(this.#options.process.runtime, ms);
  }
}
