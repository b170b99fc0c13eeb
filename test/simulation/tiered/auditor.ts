/**
 * Checks after every change of a log's start and of the bucket that no record has been given up without a cause, and that
 * uploads and restored followers agree with the partition's history.
 */
import type { Partition } from '../../../src/broker/partition/partition.ts';
import type { TieredStorage } from '../../../src/broker/tiered/tiered-storage.ts';
import type { MetadataRecord } from '../../../src/metadata/records.ts';
import { baseOffsetAt, partitionLeaderEpochAt } from '../../../src/protocol/batch/batch.ts';
import { REMOTE_LOG_METADATA_TOPIC } from '../../../src/protocol/records/remote-log-events.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { INDEXES_OBJECT, LOG_OBJECT, MANIFEST_OBJECT } from '../../../src/storage/remote/segment-objects.ts';
import type { MemoryBucket } from '../../support/memory-store.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import type { World } from '../../support/sim/world.ts';
import { Batch, History, splitBatches } from './history.ts';
import type { Observer } from './probes.ts';

const SUFFIXES = [LOG_OBJECT, INDEXES_OBJECT, MANIFEST_OBJECT];
const RECOVERING = 1;
const UNCLEAN_KEY = 'unclean.leader.election.enable';
const TIERED_KEY = 'remote.storage.enable';

export interface HostedReplica {
  readonly node: string;
  readonly partition: Partition;
  readonly storage: TieredStorage;
}

export class Auditor implements Observer {
  readonly counts = { uploads: 0, remoteReads: 0, sharedRemoteReads: 0, restores: 0, expiries: 0, uncleanElections: 0 };
  readonly #world: World;
  readonly #brokers: readonly SimNode[];
  readonly #bucket: MemoryBucket;
  readonly #requestedStarts = new Map<string, number>();
  /** By the prefix of the partition's objects. Only partitions that have ever been tiered have one. */
  readonly #histories = new Map<string, History>();
  /** The names of the topics that exist, by id. */
  readonly #topics = new Map<string, string>();
  /** The topics on which tiered storage is disabled at present. */
  readonly #disabled = new Set<string>();
  /** The topics that allow unclean elections. */
  readonly #unclean = new Set<string>();
  readonly #storages = new Map<SimNode, readonly [SimProcess, TieredStorage]>();

  constructor(world: World, brokers: readonly SimNode[], bucket: MemoryBucket) {
    this.#world = world;
    this.#brokers = brokers;
    this.#bucket = bucket;
    bucket.onChange = (key, before) => this.#onObject(key, before);
  }

  /** Includes those of deleted topics. */
  get histories(): History[] {
    return [...this.#histories.values()];
  }

  exists({ topicId }: History): boolean {
    return this.#topics.has(topicId);
  }

  /** The objects of a deleted topic stay if every broker has missed the deletion, or was killed before recording it. */
  isDeletionForgotten(history: History): boolean {
    const knows = ({ context }: TieredStorage) =>
      context.removedTopics.has(history.topicId) || context.metadata.deletedTopics.has(history.topicId);
    return !this.exists(history) && !this.#storages.values().some(([, storage]) => knows(storage));
  }

  historyOfKey(key: string): History | undefined {
    return this.#histories.get(key.slice(0, key.lastIndexOf('/') + 1));
  }

  /** Returns the replicas on the brokers that are up. */
  replicasOf({ topic, topicId, partition: index }: History): HostedReplica[] {
    return [...this.#storages].flatMap(([{ name }, [process, storage]]) => {
      const partition = process.alive && !process.dying ? storage.context.services.replicas.get(topic, index) : null;
      const isHosted = partition && !partition.isClosed && partition.log.topicId === topicId;
      return isHosted ? [{ node: name, partition, storage }] : [];
    });
  }

  /** DeleteRecords names its partition, so a request that is retried may reach a topic that has no history yet. */
  async whileDeleting(name: string, beforeOffset: number, request: () => Promise<unknown>): Promise<void> {
    for (const history of this.histories) {
      if (history.name === name) history.allowedStart = Math.max(history.allowedStart, beforeOffset);
    }
    this.#requestedStarts.set(name, beforeOffset);
    await request().finally(() => this.#requestedStarts.delete(name));
  }

  onCommitted({ type, value }: MetadataRecord): void {
    if (type === 'topic') this.#topics.set(value.topicId, value.name);
    if (type === 'removeTopic') this.#topics.delete(value.topicId);
    if (type === 'partitionChange' && value.leaderRecoveryState === RECOVERING) {
      const topic = this.#topics.get(value.topicId) ?? '';
      const history = this.#histories.get(prefixOf({ topic, topicId: value.topicId, partition: value.partitionId }));
      // In other topics, this is the last known leader, which the faults leave with all committed records.
      if (history !== undefined && this.#unclean.has(topic)) {
        history.hadUncleanElection = true;
        this.counts.uncleanElections++;
      }
    }
    if (type === 'config' && value.name === UNCLEAN_KEY && value.value === 'true')
      this.#unclean.add(value.resourceName);
    if (type === 'config' && value.name === TIERED_KEY && value.resourceName !== REMOTE_LOG_METADATA_TOPIC) {
      if (value.value === 'true') this.#disabled.delete(value.resourceName);
      else this.#disabled.add(value.resourceName);
      for (const history of this.#histories.values()) this.#allowIfDisabled(history);
    }
  }

  onStarted(storage: TieredStorage): void {
    const node = this.#brokers.find(({ config }) => config.nodeId === storage.context.services.nodeId) as SimNode;
    this.#storages.set(node, [node.host.process as SimProcess, storage]);
  }

  onMetadataLoaded(): void {
    for (const history of this.#histories.values()) history.mayBeKept ||= history.wasDisabled;
  }

  onAppended(log: UnifiedLog, bytes: Buffer): void {
    const history = this.#historyOf(log);
    if (history === undefined) return;
    for (const batch of splitBatches(Buffer.from(bytes))) history.appended(log, new Batch(batch));
  }

  onStartMoved(log: UnifiedLog): void {
    const history = this.#historyOf(log);
    if (history === undefined || this.#world.isVoid) return;
    if (!this.exists(history)) {
      // A broker that has not learnt of the deletion still serves the topic, and applies its retention.
      history.allowedStart = Math.max(history.allowedStart, log.logStartOffset);
      return;
    }
    // A broker whose metadata lags keeps offloading, and applies the change after the topic was enabled again.
    if (!log.config.isTiered && history.wasDisabled) history.allowUploaded();
    // A leader that could not compare its log with the remote segments may have started another history.
    if (history.hadUncleanElection) history.allowUploaded();
    if (log.logStartOffset > history.allowedStart) {
      if (!this.#hasExpired(history, log)) {
        this.#world.fail(`the start of ${log.name} moved to ${log.logStartOffset} without a cause`);
      }
      history.allowedStart = log.logStartOffset;
      this.counts.expiries++;
    }
    this.#checkCopies(history, log);
  }

  onRestored(log: UnifiedLog): void {
    this.onStartMoved(log);
    const history = this.#historyOf(log);
    if (history === undefined || this.#world.isVoid) return;
    this.counts.restores++;
    const wrong = wrongState(log, history.pathOf(log), history.allowedStart);
    if (wrong !== null) this.#world.fail(`after a restore, ${log.name} ${wrong}`);
  }

  onRemoteRead({ topic }: UnifiedLog): void {
    this.counts[topic === 'shared' ? 'sharedRemoteReads' : 'remoteReads']++;
  }

  #historyOf(log: UnifiedLog): History | undefined {
    const prefix = prefixOf(log);
    if (!this.#histories.has(prefix) && (log.config.isTiered || this.#disabled.has(log.topic))) {
      const history = new History(log.topic, log.topicId, log.partition);
      history.allowedStart = this.#requestedStarts.get(history.name) ?? 0;
      this.#histories.set(prefix, history);
    }
    return this.#histories.get(prefix);
  }

  /** Disabling gives up every record that a replica may have deleted locally. */
  #allowIfDisabled(history: History): void {
    if (!this.#disabled.has(history.topic)) return;
    history.wasDisabled = true;
    history.allowUploaded();
  }

  /** Reports whether total retention accounts for the log start offset. */
  #hasExpired(history: History, { config, logStartOffset }: UnifiedLog): boolean {
    const { retentionMs, retentionBytes, segmentBytes } = config;
    const { all, allowedStart } = history;
    if (retentionBytes >= 0) {
      const kept = all.reduce(
        (sum, { bytes, nextOffset }) => sum + (nextOffset > logStartOffset ? bytes.length : 0),
        0,
      );
      // The metadata cannot tell how many bytes two overlapping segments share.
      return kept >= retentionBytes - segmentBytes;
    }
    const nowMs = Math.max(...this.#brokers.map(({ host }) => host.wallMs()));
    let expiredEnd = allowedStart;
    for (const { baseOffset, nextOffset, maxTimestamp } of all.sort((a, b) => a.baseOffset - b.baseOffset)) {
      if (baseOffset <= expiredEnd && nowMs - maxTimestamp > retentionMs) expiredEnd = Math.max(expiredEnd, nextOffset);
    }
    return retentionMs >= 0 && expiredEnd >= logStartOffset;
  }

  #onObject(key: string, before: Buffer | undefined): void {
    const history = this.historyOfKey(key);
    if (history === undefined) return;
    const bytes = this.#bucket.objects.get(key);
    if (bytes !== undefined) {
      if (before?.equals(bytes) === false) this.#world.fail(`${key} was replaced with other bytes`);
      if (key.endsWith(LOG_OBJECT)) this.#onUpload(history, key, bytes);
    } else if (this.exists(history)) {
      for (const { partition } of this.replicasOf(history)) this.#checkCopies(history, partition.log);
    }
  }

  #onUpload(history: History, key: string, bytes: Buffer): void {
    this.counts.uploads++;
    for (const uploaded of splitBatches(bytes)) {
      const offset = baseOffsetAt(uploaded, 0);
      const batch = history.find(partitionLeaderEpochAt(uploaded, 0), offset);
      if (!batch?.bytes.equals(uploaded)) {
        this.#world.fail(`${key} has a batch at ${offset} that no leader has appended`);
        return;
      }
      batch.copies.add(key.slice(0, -LOG_OBJECT.length));
      history.uploadedEnd = Math.max(history.uploadedEnd, batch.nextOffset);
    }
    this.#allowIfDisabled(history);
  }

  #checkCopies(history: History, log: UnifiedLog): void {
    const { localStartOffset } = log;
    if (localStartOffset <= history.allowedStart) return;
    const isComplete = (copy: string) => SUFFIXES.every((suffix) => this.#bucket.objects.has(copy + suffix));
    let complete = '';
    for (const { baseOffset, nextOffset, copies } of history.pathOf(log)) {
      if (baseOffset >= localStartOffset) return;
      if (nextOffset <= history.allowedStart || copies.has(complete)) continue;
      complete = copies.values().find(isComplete) ?? '';
      if (complete !== '') continue;
      this.#world.fail(
        `a replica of ${log.name} has deleted offset ${baseOffset} locally, and it has no complete copy`,
      );
      return;
    }
  }
}

function prefixOf({ topic, topicId, partition }: Pick<History, 'topic' | 'topicId' | 'partition'>): string {
  return `${topic}-${topicId}/${partition}/`;
}

/** Compares a replica's epochs and producers with what the batches of `path` from `startOffset` on imply. */
export function wrongState(log: UnifiedLog, path: readonly Batch[], startOffset: number): string | null {
  const producers = new Map<number, { lastOffset: number; firstOpenOffset: number }>();
  for (const { baseOffset, nextOffset, epoch, producerId, isControl, isTransactional } of path) {
    const known = log.leaderEpochCache.epochFor(nextOffset - 1);
    if (nextOffset > startOffset && known !== epoch) return `has epoch ${known} instead of ${epoch} at ${baseOffset}`;
    if (producerId < 0) continue;
    const before = producers.get(producerId) ?? { lastOffset: -1, firstOpenOffset: -1 };
    const opened = isTransactional && before.firstOpenOffset < 0 ? baseOffset : before.firstOpenOffset;
    // A marker may begin a new producer epoch, which has no last batch.
    const after = isControl ? [-1, -1] : [nextOffset - 1, opened];
    producers.set(producerId, { lastOffset: after[0] as number, firstOpenOffset: after[1] as number });
  }
  for (const [producerId, { lastOffset, firstOpenOffset }] of producers) {
    const entry = log.producers.get(producerId);
    const [last, open] = [entry?.batches.last?.lastOffset, entry?.currentTxnFirstOffset ?? -1];
    if (lastOffset >= startOffset && last !== lastOffset) {
      return `has the last record of producer ${producerId} at ${last} instead of ${lastOffset}`;
    }
    if (open !== firstOpenOffset && (firstOpenOffset < 0 || firstOpenOffset >= startOffset)) {
      return `has the open transaction of producer ${producerId} at ${open} instead of ${firstOpenOffset}`;
    }
  }
  return null;
}
