/**
 * Hosts the partitions whose logs were left closed at start-up, so that a node with many partitions serves its active
 * ones without waiting for the others. A partition is hosted by the first request that names it, or else in the
 * background once the broker is serving.
 *
 * Invariant: a deferred partition has this broker as its only replica in the published image, and no coordinator. It
 * therefore has nothing to do until a request arrives.
 */
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataImage, PartitionImage, TopicImage } from '../../metadata/image.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import type { DeferredLogs } from '../../storage/directories/deferred-logs.ts';
import { partitionDirectory } from '../../storage/file-names.ts';

/** Requests open at most this many logs in one turn of the event loop, which also carries the heartbeats. */
export const MAX_OPENED_PER_TURN = 4096;

/** The pause before another attempt on logs that could not be opened for lack of file descriptors. */
const RETRY_MS = 500;

export interface DeferredPartitionsOptions {
  readonly nodeId: number;
  readonly logs: DeferredLogs;
  readonly runtime: Pick<Runtime, 'clock' | 'timers'>;
  /** Returns the image that has been applied to the hosted partitions. */
  readonly image: () => MetadataImage;
  readonly host: (topic: TopicImage, state: PartitionImage) => void;
}

export class DeferredPartitions {
  readonly #options: DeferredPartitionsOptions;
  #openedInTurn = 0;
  #isStopped = false;

  constructor(options: DeferredPartitionsOptions) {
    this.#options = options;
  }

  /** Reports whether a log that may not be deferred is still closed. The first image must not be applied until then. */
  isOpeningRequired(image: MetadataImage): boolean {
    return this.#options.logs.all().some(({ topic, partition }) => !this.#mayDefer(image, topic, partition));
  }

  /** Opens the logs that may not be deferred, in slices. */
  async openRequired(image: MetadataImage): Promise<void> {
    const { logs, runtime } = this.#options;
    await inSlices(runtime, logs.all(), ({ topic, partition, name }) => {
      if (!this.#mayDefer(image, topic, partition)) logs.open(name, image.topics.byName(topic)?.id);
    });
    if (this.isOpeningRequired(image)) await pause(runtime, RETRY_MS);
  }

  /** Hosts the partitions that an update deletes or reassigns. Must be called before the update is applied. */
  hostChanged(delta: MetadataDelta, image: MetadataImage): void {
    for (const [name, id] of this.#changed(delta, image)) this.#host(name, id);
  }

  /** Like `hostChanged`, but in slices. Returns undefined if one slice was enough. */
  hostChangedInSlices(delta: MetadataDelta, image: MetadataImage): Promise<void> | undefined {
    return inSlices(this.#options.runtime, this.#changed(delta, image), ([name, id]) => this.#host(name, id));
  }

  /** Hosts a partition that a request names. Beyond the limit per turn, the client gets a retriable error. */
  hostRequested(topic: string, partition: number): void {
    const { logs, runtime } = this.#options;
    if (!logs.has(topic, partition) || this.#openedInTurn >= MAX_OPENED_PER_TURN) return;
    if (this.#openedInTurn++ === 0) {
      runtime.timers.soon(() => {
        this.#openedInTurn = 0;
      });
    }
    this.#host(topic, partition);
  }

  /** Hosts all remaining partitions, one per step. */
  *hostRemaining(): Generator<undefined, void> {
    for (const { topic, partition } of this.#options.logs.all()) {
      if (this.#isStopped) return;
      this.#host(topic, partition);
      yield;
    }
  }

  /** Starts hosting in the background, because retention, compaction and the metrics need every log. */
  start(): void {
    const { runtime, logs } = this.#options;
    void Promise.resolve(inSlices(runtime, this.hostRemaining(), () => {})).then(() => {
      if (logs.size > 0 && !this.#isStopped) runtime.timers.after(RETRY_MS, () => this.start(), { unref: true });
    });
  }

  stop(): void {
    this.#isStopped = true;
  }

  *#changed(delta: MetadataDelta, image: MetadataImage): Generator<[topic: string, partition: number]> {
    if (this.#options.logs.size === 0) return;
    for (const { name } of delta.deletedTopics.values()) {
      const partitions = this.#options.image().topics.byName(name)?.partitions ?? [];
      for (const id of partitions.keys()) yield [name, id];
    }
    for (const { name, partitions } of delta.topics.values()) {
      for (const { partitionId } of partitions.values()) {
        if (!this.#mayDefer(image, name, partitionId)) yield [name, partitionId];
      }
    }
  }

  #mayDefer(image: MetadataImage, topic: string, partition: number): boolean {
    const replicas = image.topics.partition(topic, partition)?.replicas;
    return replicas?.length === 1 && replicas[0] === this.#options.nodeId && !topic.startsWith('__');
  }

  #host(name: string, partition: number): void {
    const { logs, image, host } = this.#options;
    const topic = image().topics.byName(name);
    const state = topic?.partitions[partition];
    if (this.#isStopped || topic === undefined || state === undefined || !logs.has(name, partition)) return;
    logs.open(partitionDirectory(name, partition), topic.id);
    host(topic, state);
  }
}
