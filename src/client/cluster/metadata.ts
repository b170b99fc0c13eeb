/**
 * The cached brokers, topics and partition leaders. A leader is never replaced by one with an older epoch of the same
 * topic.
 */
import { sameList } from '../../base/lists.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { type Address, addressText } from '../../network/address.ts';
import type { MetadataResponse } from '../../protocol/messages/metadata.ts';

export interface BrokerView extends Address {
  readonly id: number;
  readonly rack: string | null;
}

export interface PartitionView {
  readonly partition: number;
  /** -1 without a leader. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly offline: readonly number[];
  readonly errorCode: number;
}

export interface TopicView {
  readonly name: string;
  readonly id: string;
  readonly isInternal: boolean;
  readonly errorCode: number;
  /** Indexed by partition number. */
  readonly partitions: readonly PartitionView[];
}

type TopicMetadata = MetadataResponse['topics'][number];

export class Metadata {
  clusterId: string | null = null;
  controllerId = -1;
  brokers: readonly BrokerView[] = [];
  /** Incremented with every update. */
  version = 0;
  /** @internal How often the brokers have been forgotten. */
  rebootstraps = 0;
  #brokers: ReadonlyMap<number, BrokerView> = new Map();
  #topics = new Map<string, TopicView>();
  #topicNames = new Map<string, string>();

  broker(id: number): BrokerView | undefined {
    return this.#brokers.get(id);
  }

  /** `broker 1 at host:port`, for messages. */
  brokerText(id: number): string {
    const broker = this.broker(id);
    return broker === undefined ? `broker ${id}` : `broker ${id} at ${addressText(broker)}`;
  }

  /** The topic as last reported; undefined when it was never requested. */
  topic(name: string): TopicView | undefined {
    return this.#topics.get(name);
  }

  topicName(id: string): string | undefined {
    return this.#topicNames.get(id);
  }

  partition(topic: string, partition: number): PartitionView | undefined {
    return this.#topics.get(topic)?.partitions[partition];
  }

  /** Forgets the brokers before a rebootstrap. Topics are kept until a response updates them. */
  forgetBrokers(): void {
    this.rebootstraps++;
    this.version++;
    this.clusterId = null;
    this.controllerId = -1;
    this.brokers = [];
    this.#brokers = new Map();
  }

  /**
   * Makes controllers addressable by id. They are not added to `brokers`, because any entry there may receive any
   * request, and only the active controller can serve those.
   */
  learnControllers(nodes: readonly BrokerView[]): void {
    this.#brokers = new Map(nodes.map((node) => [node.id, node]));
  }

  /** Applies a Metadata response. `everything` means that it lists all topics, so missing topics are removed. */
  learn(response: MetadataResponse, everything: boolean): void {
    this.version++;
    this.clusterId = response.clusterId;
    this.controllerId = response.controllerId;
    // A fenced broker may list no brokers, not even itself. Keep the old list, or the client would have no address
    // left.
    if (response.brokers.length > 0) {
      this.brokers = response.brokers.map((b) => ({ id: b.nodeId, host: b.host, port: b.port, rack: b.rack }));
      this.#brokers = new Map(this.brokers.map((broker) => [broker.id, broker]));
    }
    const before = this.#topics;
    if (everything) {
      this.#topics = new Map();
      this.#topicNames = new Map();
    }
    for (const topic of response.topics) {
      if (topic.name === null) continue;
      const old = before.get(topic.name);
      if (old !== undefined && old.id !== topic.topicId) this.#topicNames.delete(old.id);
      const view = topicView(topic, topic.name, old);
      this.#topics.set(view.name, view);
      if (view.id !== ZERO_UUID) this.#topicNames.set(view.id, view.name);
    }
  }

  /**
   * Applies a leader hint from another API's response. Returns false unless the hint is newer than the cached leader.
   */
  learnLeader(topic: string, partition: number, leader: number, leaderEpoch: number): boolean {
    const view = this.#topics.get(topic);
    const known = view?.partitions[partition];
    if (view === undefined || known === undefined || leaderEpoch <= known.leaderEpoch) return false;
    if (!this.#brokers.has(leader)) return false;
    const partitions = view.partitions.slice();
    partitions[partition] = { ...known, leader, leaderEpoch };
    this.#topics.set(topic, { ...view, partitions });
    this.version++;
    return true;
  }
}

function isUnchanged(known: PartitionView, p: TopicMetadata['partitions'][number]): boolean {
  return (
    known.leader === p.leaderId &&
    known.leaderEpoch === p.leaderEpoch &&
    known.errorCode === p.errorCode &&
    sameList(known.replicas, p.replicaNodes) &&
    sameList(known.isr, p.isrNodes) &&
    sameList(known.offline, p.offlineReplicas)
  );
}

/** Reuses what has not changed, because a monitor keeps several samples of all topics. */
function topicView(topic: TopicMetadata, name: string, old: TopicView | undefined): TopicView {
  const partitions = new Array<PartitionView>(topic.partitions.length);
  const isSame = old !== undefined && old.id === topic.topicId && topic.topicId !== ZERO_UUID;
  for (const p of topic.partitions) {
    const known = isSame ? old.partitions[p.partitionIndex] : undefined;
    const isStale = known !== undefined && known.leaderEpoch > p.leaderEpoch && p.leaderEpoch >= 0;
    partitions[p.partitionIndex] =
      isStale || (known !== undefined && isUnchanged(known, p))
        ? known
        : {
            partition: p.partitionIndex,
            leader: p.leaderId,
            leaderEpoch: p.leaderEpoch,
            replicas: p.replicaNodes,
            isr: p.isrNodes,
            offline: p.offlineReplicas,
            errorCode: p.errorCode,
          };
  }
  const { isInternal, errorCode } = topic;
  return isSame
    ? { ...old, isInternal, errorCode, partitions }
    : { name, id: topic.topicId, isInternal, errorCode, partitions };
}
