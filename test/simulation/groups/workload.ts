/** A share group and a streams group in a simulated cluster, whose members come and go on machines of their own. */
import type { Seeded } from '../../../src/base/seeded.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import type { SimNetwork } from '../../support/sim/sim-network.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import type { World } from '../../support/sim/world.ts';
import type { PartitionEnd } from '../ledger.ts';
import { MembersLedger } from '../members-ledger.ts';
import type { Cluster } from '../shapes.ts';
import type { Terms } from '../terms.ts';
import { Seat } from './member-host.ts';
import { ShareLedger } from './share-ledger.ts';
import { SHARED, Sharer } from './share-member.ts';
import { STREAMS_GROUP, StreamsMember } from './streams-member.ts';
import { TopicWriter } from './topic-writer.ts';

export type GroupKind = 'share' | 'streams';
export const GROUP_KINDS: readonly GroupKind[] = ['share', 'streams'];
const SEATS = 3;

/** The fraction of seeds that have each kind of group. */
const SHARE_OF_SEEDS = 0.15;

export function randomKinds(random: Seeded): readonly GroupKind[] {
  return GROUP_KINDS.filter(() => random.chance(SHARE_OF_SEEDS));
}

export interface GroupWorkloadOptions {
  readonly kinds: readonly GroupKind[];
  readonly cluster: Cluster;
  readonly terms: Terms;
  readonly topicConfigs: Readonly<Record<string, string>>;
  /** Members come and go until then. */
  readonly untilMs: number;
}

export class GroupWorkload {
  readonly hosts: readonly SimHost[];
  readonly #world: World;
  readonly #options: GroupWorkloadOptions;
  readonly #partitions: number;
  readonly #shared: ShareLedger;
  readonly #tasks: MembersLedger;
  readonly #topicWriter: TopicWriter;
  readonly #sharers: readonly Seat<Sharer>[];
  readonly #streams: readonly Seat<StreamsMember>[];
  isSettled = false;
  #isAllShared = false;
  /** Set once production has stopped, so that members process the rest without pauses. */
  #isHurried = false;

  constructor(network: SimNetwork, options: GroupWorkloadOptions) {
    const { world } = network;
    const random = world.random.fork('groups');
    const { terms, kinds, cluster } = options;
    const { bootstrapServers, replicationFactor } = cluster;
    const { config } = cluster.brokers[0] as SimNode;
    const fail = (reason: string) => world.fail(reason);
    this.#world = world;
    this.#options = options;
    this.#partitions = 1 + random.int(3);
    this.#tasks = new MembersLedger((reason) => fail(`streams: ${reason}`));
    this.#shared = new ShareLedger({
      partitions: this.#partitions,
      lockMs: config['group.share.record.lock.duration.ms'],
      limit: config['group.share.delivery.count.limit'],
      nowMs: () => world.nowMs,
      termOf: (partition, node) => terms.of(`${SHARED}-${partition}`, node),
      fail,
    });
    const process = network.host('supplier').boot();
    const topic = { partitions: this.#partitions, replicationFactor, configs: options.topicConfigs };
    this.#topicWriter = new TopicWriter({ process, bootstrapServers, ledger: this.#shared, ...topic });
    const seats = (kind: GroupKind) =>
      kinds.includes(kind) ? Array.from({ length: SEATS }, (_, i) => network.host(`${kind}${i}`)) : [];
    this.#sharers = seats('share').map(
      (host) =>
        new Seat(
          host,
          (process, name) =>
            new Sharer({ process, bootstrapServers, ledger: this.#shared, isHurried: () => this.#isHurried }, name),
        ),
    );
    const topology = this.#topology(random.chance(0.5));
    this.#streams = seats('streams').map((host) => {
      const instanceId = random.chance(0.3) ? host.name : null;
      const each = { bootstrapServers, ledger: this.#tasks, topic: SHARED, topology, instanceId };
      return new Seat(host, (process, name) => new StreamsMember({ process, ...each }, name));
    });
    this.hosts = [...this.#sharers, ...this.#streams].map(({ host }) => host);
  }

  /** A stateful topology has standby tasks and a changelog topic that the broker creates. */
  #topology(hasState: boolean) {
    const { replicationFactor } = this.#options.cluster;
    const changelog = { name: `${STREAMS_GROUP}-store-changelog`, partitions: 0, replicationFactor, topicConfigs: [] };
    const subtopology = {
      ...{ subtopologyId: '0', sourceTopics: [SHARED], sourceTopicRegex: [], repartitionSinkTopics: [] },
      ...{ repartitionSourceTopics: [], copartitionGroups: [], stateChangelogTopics: hasState ? [changelog] : [] },
    };
    return { epoch: 0, subtopologies: [subtopology] };
  }

  start(): void {
    this.#keep(async () => {
      await this.#topicWriter.prepare();
      for (const seat of [...this.#sharers, ...this.#streams]) seat.start(this.#options.untilMs);
      if (this.#sharers.length > 0) await this.#topicWriter.write();
      this.isSettled = true;
    });
  }

  stopWriting(): void {
    this.#topicWriter.stop();
  }

  check(): void {
    this.#isHurried = true;
    this.#keep(async () => {
      if (this.#sharers.length > 0) await this.#topicWriter.sharedAll();
      const lost = this.#shared.lost();
      if (lost !== null) this.#world.fail(lost);
      this.#isAllShared = true;
    });
  }

  /** The share group is done with every record, and each task runs once. */
  get isChecked(): boolean {
    if (!this.#isAllShared || this.#streams.length === 0) return this.#isAllShared;
    const running = this.#streams.flatMap(({ member }) => member?.active ?? []);
    return running.length === this.#partitions && new Set(running).size === this.#partitions;
  }

  finish(): void {
    for (const seat of [...this.#sharers, ...this.#streams]) seat.finish();
  }

  get ends(): readonly PartitionEnd[] {
    return this.#shared.ends.map((end, partition) => ({ topic: SHARED, partition, end }));
  }

  get counts(): Readonly<Record<string, number>> {
    const { delivered, again, finished } = this.#shared;
    return { shared: this.#topicWriter.sent, delivered, again, finished, tasks: this.#tasks.given };
  }

  /** An error that a loop did not expect fails the run. */
  #keep(run: () => Promise<void>): void {
    run().catch((error: unknown) => {
      this.#world.fail(`groups: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
    });
  }
}
