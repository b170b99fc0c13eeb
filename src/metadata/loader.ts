/**
 * Follows the metadata log and passes each new image to the publishers. It reads only committed records, so a published
 * image is never rolled back. Publishers are called in registration order, and a new publisher first receives the
 * current image.
 */

import { getOrCreate } from '../base/maps.ts';
import { finishSteps, type PureSteps } from '../base/steps.ts';
import type { CommittedBatch, LeaderAndEpoch, RaftListener, SnapshotReader } from '../raft/raft-client.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { MetadataDelta } from './delta.ts';
import { HandoverHistory } from './handover-history.ts';
import { EMPTY_IMAGE, type MetadataImage, type PartitionImage } from './image.ts';
import { type BatchRecord, copyBatch, ImageBuilder, type ImageStep, isLargeBatch } from './image-builder.ts';
import type { MetadataRecord } from './records.ts';
import { ReplayQueue } from './replay-queue.ts';
import { type ScheduledAppend, ScheduledRecords } from './scheduled-records.ts';
import { metadataRecordsOf } from './snapshot-records.ts';
import { TieringHistory } from './tiering-history.ts';

export interface MetadataPublisher {
  /** `delta.base` is the previous image. An empty delta means that only the offset has changed. */
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage, manifest: UpdateManifest): void;
  onControllerChange?(leader: LeaderAndEpoch): void;
  /**
   * Called before any publisher receives the update. Work that would block clients for long is done here incrementally,
   * and updates wait until the promise resolves. The promise must not reject.
   */
  prepare?(delta: MetadataDelta, image: MetadataImage): Promise<void> | undefined;
}

export interface UpdateManifest {
  /** The number of log bytes replayed since the previous image, or 0 for a snapshot. */
  readonly logBytes: number;
  readonly fromSnapshot: boolean;
  /** False for the image before a transaction that begins within the batch. */
  readonly endOfBatch: boolean;
}

export class MetadataLoader implements RaftListener {
  readonly tiering: TieringHistory = new TieringHistory();
  readonly handovers: HandoverHistory;
  readonly #builder = new ImageBuilder();
  readonly #scheduled = new ScheduledRecords();
  readonly #publishers: MetadataPublisher[] = [];
  /** Committed updates that have not been published yet, in order. */
  readonly #waiting: { readonly step: ImageStep; readonly manifest: UpdateManifest }[] = [];
  #image: MetadataImage = EMPTY_IMAGE;
  #leader: LeaderAndEpoch = { leaderId: -1, epoch: -1 };
  #caughtUpListeners: { readonly offset: number; readonly run: () => void }[] = [];
  readonly #replays: ReplayQueue;
  readonly #onFatal: (cause: unknown) => void;

  /** `onFatal` is called if a replay or a publisher fails in a later turn, where Raft cannot catch the error. */
  constructor(onFatal: (cause: unknown) => void, time: Pick<Runtime, 'clock' | 'timers'>, nodeId = -1) {
    this.handovers = new HandoverHistory(nodeId);
    this.#replays = new ReplayQueue(time, onFatal);
    this.#onFatal = onFatal;
  }

  /** The most recently published image. */
  get image(): MetadataImage {
    return this.#image;
  }

  /** The image of all batches replayed so far, published or not. Null within a metadata transaction. */
  get replayedImage(): MetadataImage | null {
    return this.#builder.inTransaction ? null : this.#builder.image;
  }

  get leader(): LeaderAndEpoch {
    return this.#leader;
  }

  addPublisher(publisher: MetadataPublisher): () => void {
    this.#publishers.push(publisher);
    const { image } = this;
    if (image.offset >= 0) {
      publisher.onMetadataUpdate(deltaFromEmpty(image), image, { logBytes: 0, fromSnapshot: true, endOfBatch: true });
    }
    publisher.onControllerChange?.(this.#leader);
    return () => {
      const index = this.#publishers.indexOf(publisher);
      if (index >= 0) this.#publishers.splice(index, 1);
    };
  }

  /** Resolves once the published image contains `offset`. */
  whenApplied(offset: number): Promise<void> {
    if (this.image.offset >= offset) return Promise.resolve();
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#caughtUpListeners.push({ offset, run: resolve });
    return promise;
  }

  /** Resolves once everything committed so far has been published. */
  whenPublished(): Promise<void> {
    return new Promise((resolve) =>
      this.#replays.whenDone(() => resolve(this.whenApplied(this.#builder.image.offset))),
    );
  }

  /** Called when this node's controller appends records. They are replayed only if their batch is committed. */
  onScheduled(append: ScheduledAppend): void {
    this.#scheduled.add(append);
  }

  onSnapshot(snapshot: SnapshotReader): void {
    this.#replays.flush();
    const before = this.#builder.image;
    const step = this.#builder.applySnapshot(snapshot);
    this.tiering.onSnapshot();
    // Publishers must also see deletions. A snapshot replaces an existing image only on a node that has fallen behind.
    const delta = before.offset < 0 ? step.delta : deltaBetween(before, step.image);
    this.#publish({ delta, image: step.image }, { logBytes: 0, fromSnapshot: true, endOfBatch: true });
  }

  onCommit(batch: CommittedBatch): void {
    const scheduled = this.#scheduled.take(batch);
    // A starting node reads the image as soon as Raft has delivered the log, and has no clients yet.
    const hasClients = this.#publishers.some(({ prepare }) => prepare !== undefined);
    if (this.#replays.isBusy || (hasClients && isLargeBatch(batch))) {
      this.#replays.add(this.#replay(batch, scheduled ?? copyBatch(batch).values));
    } else finishSteps(this.#replay(batch, scheduled ?? batch.values));
  }

  *#replay(batch: Omit<CommittedBatch, 'values'>, records: readonly BatchRecord[]): PureSteps<void> {
    const steps = yield* this.#builder.applyBatchInSteps(batch, records);
    yield;
    for (const [index, step] of steps.entries()) {
      this.tiering.onCommit(step);
      this.handovers.onCommit(step);
      const logBytes = index === 0 ? batch.sizeInBytes : 0;
      this.#publish(step, { logBytes, fromSnapshot: false, endOfBatch: step.image.offset === batch.lastOffset });
    }
  }

  /** Drops the batches that have not been replayed yet. */
  close(): void {
    this.#replays.close();
  }

  onLeaderChange(leader: LeaderAndEpoch): void {
    this.#leader = leader;
    for (const publisher of this.#publishers) publisher.onControllerChange?.(leader);
  }

  #publish(step: ImageStep, manifest: UpdateManifest): void {
    this.#waiting.push({ step, manifest });
    if (this.#waiting.length === 1) this.#publishWaiting();
  }

  #publishWaiting(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const { step, manifest } = next;
      const preparing = this.#publishers.flatMap((publisher) => publisher.prepare?.(step.delta, step.image) ?? []);
      if (preparing.length > 0) {
        Promise.all(preparing)
          .then(() => {
            this.#publishNow(step, manifest);
            this.#publishWaiting();
          })
          .catch(this.#onFatal);
        return;
      }
      this.#publishNow(step, manifest);
    }
  }

  #publishNow(step: ImageStep, manifest: UpdateManifest): void {
    this.#image = step.image;
    for (const publisher of this.#publishers) publisher.onMetadataUpdate(step.delta, step.image, manifest);
    this.#waiting.shift();
    if (this.#caughtUpListeners.length === 0) return;
    const reached = this.#caughtUpListeners.filter((waiting) => waiting.offset <= step.image.offset);
    this.#caughtUpListeners = this.#caughtUpListeners.filter((waiting) => waiting.offset > step.image.offset);
    for (const waiting of reached) waiting.run();
  }
}

function deltaFromEmpty(image: MetadataImage): MetadataDelta {
  const delta = new MetadataDelta(EMPTY_IMAGE);
  for (const record of metadataRecordsOf({ ...image, topics: EMPTY_IMAGE.topics })) delta.replay(record);
  for (const { name, id, partitions } of image.topics.values()) {
    delta.addTopic(name, id);
    // Most publishers ignore partitions, of which there may be 100,000.
    let byId: Map<number, PartitionImage> | undefined;
    delta.topics.set(id, {
      before: null,
      name,
      id,
      get partitions() {
        byId ??= new Map(partitions.entries());
        return byId;
      },
    });
  }
  return delta;
}

/** Computes the delta between two images, for an image that was not built by replay. */
export function deltaBetween(before: MetadataImage, after: MetadataImage): MetadataDelta {
  const delta = new MetadataDelta(before);
  delta.isInferred = true;
  for (const topic of before.topics.values()) {
    if (after.topics.byId(topic.id) === undefined) delta.removeTopic(topic.id);
  }
  for (const id of before.brokers.keys()) if (!after.brokers.has(id)) delta.brokers.set(id, null);
  for (const [key, configs] of before.configs) {
    for (const name of configs.keys()) {
      if (after.configs.get(key)?.has(name)) continue;
      getOrCreate(delta.configs, key, () => new Map()).set(name, null);
    }
  }
  for (const name of before.features.keys()) if (!after.features.has(name)) delta.features.set(name, 0);
  for (const kind of VERBATIM_KINDS) {
    for (const key of before[kind].keys()) if (!after[kind].has(key)) delta.verbatim[kind].set(key, undefined);
  }
  for (const record of metadataRecordsOf(after)) if (!isKnown(before, record)) delta.replay(record);
  return delta;
}

const VERBATIM_KINDS = ['clientQuotas', 'acls', 'scram', 'delegationTokens'] as const;

/** Every change to a partition increments its epoch, so equal epochs imply equal partitions. */
function isKnown(before: MetadataImage, record: MetadataRecord): boolean {
  if (record.type === 'topic') return before.topics.byId(record.value.topicId) !== undefined;
  if (record.type !== 'partition') return false;
  const { topicId, partitionId, partitionEpoch } = record.value;
  return before.topics.partitionById(topicId, partitionId)?.partitionEpoch === partitionEpoch;
}
