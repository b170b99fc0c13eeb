/**
 * The changes made by a sequence of metadata records. Replay accumulates them on top of a base image without modifying
 * it, and `apply` produces the next image. Brokers read the delta to find out what they must react to.
 *
 * A record that contradicts the image, such as a change to an unknown partition, means that the log is corrupt. Replay
 * then throws, because the node must not continue with state that is known to be wrong.
 */

import { getOrCreate } from '../base/maps.ts';
import type { Uuid } from '../base/uuid.ts';
import { replayBrokerRecord, replayControllerRecord } from './broker-replay.ts';
import {
  type BrokerRegistration,
  type ConfigMap,
  ConfigResourceType,
  type ControllerRegistration,
  configKey,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
  type VerbatimRecords,
} from './image.ts';
import { inconsistentLogError } from './inconsistent-log.ts';
import type { MetadataRecord } from './records.ts';
import { replayTopicRecord } from './topic-replay.ts';
import { replayVerbatimRecord } from './verbatim-replay.ts';

/** The changes to one existing or new topic. */
export interface TopicDelta {
  /** Null when the topic is new. */
  readonly before: TopicImage | null;
  readonly name: string;
  readonly id: Uuid;
  /** The new state of each partition that was created or changed, by partition id. */
  readonly partitions: ReadonlyMap<number, PartitionImage>;
}

export interface MutableTopicDelta extends TopicDelta {
  readonly partitions: Map<number, PartitionImage>;
}

export type VerbatimKind = 'clientQuotas' | 'acls' | 'scram' | 'delegationTokens';

export interface ApplyOptions {
  readonly offset: number;
  readonly epoch: number;
  readonly timestampMs: number;
}

export class MetadataDelta {
  readonly base: MetadataImage;
  /** The offset of the record that is being replayed, which broker registrations store. */
  recordOffset = -1;
  /** Computed from two images. What it removes may have been lost by the controllers instead of deleted by a user. */
  isInferred = false;
  readonly features = new Map<string, number>();
  readonly brokers = new Map<number, BrokerRegistration | null>();
  readonly controllers = new Map<number, ControllerRegistration | null>();
  /** Created and changed topics, by topic id. */
  readonly topics = new Map<Uuid, MutableTopicDelta>();
  /** Deleted topics of the base image, by id. */
  readonly deletedTopics = new Map<Uuid, TopicImage>();
  /** Changed configs by `configKey`, then by config name. A null value deletes the config. */
  readonly configs = new Map<string, Map<string, string | null>>();
  readonly verbatim: Record<VerbatimKind, Map<string, MetadataRecord | undefined>> = {
    clientQuotas: new Map(),
    acls: new Map(),
    scram: new Map(),
    delegationTokens: new Map(),
  };
  nextProducerId: number | undefined;
  /** Not part of the image: as in Kafka 4, snapshots omit the state of a completed migration. */
  zkMigrationState: number | undefined;
  readonly #idByNewName = new Map<string, Uuid>();

  constructor(base: MetadataImage) {
    this.base = base;
  }

  replay(record: MetadataRecord, offset = -1): void {
    this.recordOffset = offset;
    switch (record.type) {
      case 'topic':
      case 'partition':
      case 'partitionChange':
      case 'removeTopic':
      case 'clearElr':
        replayTopicRecord(this, record);
        return;
      case 'registerBroker':
      case 'unregisterBroker':
      case 'fenceBroker':
      case 'unfenceBroker':
      case 'brokerRegistrationChange':
        replayBrokerRecord(this, record);
        return;
      case 'registerController':
      case 'unregisterController':
        replayControllerRecord(this, record);
        return;
      case 'config':
        this.#replayConfig(configKey(record.value.resourceType, record.value.resourceName), record.value);
        return;
      case 'featureLevel':
        this.features.set(record.value.name, record.value.featureLevel);
        return;
      case 'producerIds':
        this.nextProducerId = record.value.nextProducerId;
        return;
      case 'zkMigrationState':
        this.zkMigrationState = record.value.zkMigrationState;
        return;
      case 'noOp':
      // The loader and the controller group a transaction's records before replay, so there is nothing to do here.
      case 'beginTransaction':
      case 'endTransaction':
      case 'abortTransaction':
        return;
      default:
        replayVerbatimRecord(this, record);
    }
  }

  #replayConfig(key: string, record: { readonly name: string; readonly value: string | null }): void {
    const changes = getOrCreate(this.configs, key, () => new Map());
    changes.set(record.name, record.value);
  }

  // Lookups that replay uses to read the state so far.

  broker(id: number): BrokerRegistration | undefined {
    const changed = this.brokers.get(id);
    return changed === undefined ? this.base.brokers.get(id) : (changed ?? undefined);
  }

  /** Returns the delta of an existing topic, creating it on demand, or undefined if the topic does not exist. */
  topicDelta(id: Uuid): MutableTopicDelta | undefined {
    const present = this.topics.get(id);
    if (present !== undefined) return present;
    if (this.deletedTopics.has(id)) return undefined;
    const before = this.base.topics.byId(id);
    if (before === undefined) return undefined;
    const delta: MutableTopicDelta = { before, name: before.name, id, partitions: new Map() };
    this.topics.set(id, delta);
    return delta;
  }

  topicIdByName(name: string): Uuid | undefined {
    const created = this.#idByNewName.get(name);
    if (created !== undefined) return created;
    const before = this.base.topics.byName(name);
    return before === undefined || this.deletedTopics.has(before.id) ? undefined : before.id;
  }

  partition(topicId: Uuid, partitionId: number): PartitionImage | undefined {
    const delta = this.topics.get(topicId);
    const changed = delta?.partitions.get(partitionId);
    if (changed !== undefined || delta !== undefined) return changed ?? delta?.before?.partitions[partitionId];
    return this.deletedTopics.has(topicId) ? undefined : this.base.topics.partitionById(topicId, partitionId);
  }

  addTopic(name: string, id: Uuid): void {
    if (this.topicIdByName(name) !== undefined) throw inconsistentLogError(`topic ${name} is created twice`);
    this.topics.set(id, { before: null, name, id, partitions: new Map() });
    this.#idByNewName.set(name, id);
  }

  removeTopic(id: Uuid): void {
    const delta = this.topics.get(id);
    const before = delta === undefined ? this.base.topics.byId(id) : delta.before;
    const name = delta?.name ?? before?.name;
    if (name === undefined || this.deletedTopics.has(id))
      throw inconsistentLogError(`an unknown topic ${id} is removed`);
    this.topics.delete(id);
    if (this.#idByNewName.get(name) === id) this.#idByNewName.delete(name);
    if (before !== null && before !== undefined) this.deletedTopics.set(id, before);
    this.#deleteConfigs(configKey(ConfigResourceType.TOPIC, name));
  }

  /** Removing a topic implicitly deletes its configs; there are no separate records for that. */
  #deleteConfigs(key: string): void {
    const changes = new Map<string, string | null>();
    for (const name of this.base.configs.get(key)?.keys() ?? []) changes.set(name, null);
    if (changes.size > 0) this.configs.set(key, changes);
    else this.configs.delete(key);
  }

  // Queries on the completed delta.

  get isEmpty(): boolean {
    return (
      this.features.size === 0 &&
      this.brokers.size === 0 &&
      this.controllers.size === 0 &&
      this.topics.size === 0 &&
      this.deletedTopics.size === 0 &&
      this.configs.size === 0 &&
      this.nextProducerId === undefined &&
      Object.values(this.verbatim).every((changes) => changes.size === 0)
    );
  }

  // Returns the next image.

  apply(at: ApplyOptions): MetadataImage {
    const base = this.base;
    return {
      offset: at.offset,
      epoch: at.epoch,
      timestampMs: at.timestampMs,
      features: this.#applyFeatures(),
      brokers: applyNullable(base.brokers, this.brokers),
      controllers: applyNullable(base.controllers, this.controllers),
      topics: base.topics.with([...this.deletedTopics.values()], [...this.topics.values()].map(applyTopic)),
      configs: base.configs.with(this.#applyConfigs()),
      nextProducerId: this.nextProducerId ?? base.nextProducerId,
      clientQuotas: this.#applyVerbatim('clientQuotas'),
      acls: this.#applyVerbatim('acls'),
      scram: this.#applyVerbatim('scram'),
      delegationTokens: this.#applyVerbatim('delegationTokens'),
    };
  }

  #applyVerbatim(kind: VerbatimKind): VerbatimRecords {
    return this.base[kind].with(this.verbatim[kind]);
  }

  #applyFeatures(): ReadonlyMap<string, number> {
    if (this.features.size === 0) return this.base.features;
    const levels = new Map(this.base.features);
    for (const [name, level] of this.features) {
      if (level === 0) levels.delete(name);
      else levels.set(name, level);
    }
    return levels;
  }

  #applyConfigs(): Map<string, ConfigMap | undefined> {
    const changed = new Map<string, ConfigMap | undefined>();
    for (const [key, changes] of this.configs) {
      const after = new Map(this.base.configs.get(key) ?? []);
      for (const [name, value] of changes) {
        if (value === null) after.delete(name);
        else after.set(name, value);
      }
      changed.set(key, after.size === 0 ? undefined : after);
    }
    return changed;
  }
}

function applyNullable<V>(
  base: ReadonlyMap<number, V>,
  changes: ReadonlyMap<number, V | null>,
): ReadonlyMap<number, V> {
  if (changes.size === 0) return base;
  const after = new Map(base);
  for (const [id, value] of changes) {
    if (value === null) after.delete(id);
    else after.set(id, value);
  }
  return after;
}

function applyTopic(delta: TopicDelta): TopicImage {
  const partitions = delta.before === null ? [] : delta.before.partitions.slice();
  const firstNew = partitions.length;
  delta.partitions.forEach((partition, id) => {
    partitions[id] = partition;
  });
  for (let id = firstNew; id < partitions.length; id++) {
    if (partitions[id] === undefined) throw inconsistentLogError(`topic ${delta.name} lacks partition ${id}`);
  }
  return { name: delta.name, id: delta.id, partitions };
}
