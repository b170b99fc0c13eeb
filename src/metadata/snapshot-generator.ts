/**
 * Writes a snapshot of the image after enough new log bytes or enough time
 * (metadata.log.max.record.bytes.between.snapshots, metadata.log.max.snapshot.interval.ms). Only one snapshot is
 * written at a time. Images are immutable, so replay continues meanwhile.
 */
import type { Logger } from '../base/logger.ts';
import type { RaftClient } from '../raft/raft-client.ts';
import type { Clock } from '../runtime/runtime.ts';
import type { MetadataDelta } from './delta.ts';
import type { MetadataImage } from './image.ts';
import type { MetadataPublisher, UpdateManifest } from './loader.ts';
import { encodeRecords, type MetadataRecord } from './records.ts';
import { metadataRecordsOf } from './snapshot-records.ts';

export interface SnapshotGeneratorOptions {
  readonly raft: RaftClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly maxBytesBetweenSnapshots: number;
  /** 0 disables time-based snapshots. */
  readonly maxIntervalMs: number;
}

/** A node that stops takes a snapshot if it has this share of the bytes at which a running node would. */
const STOP_SHARE = 1 / 64;

/** The number of records that are encoded together. */
const CHUNK_RECORDS = 256;

function* encodedRecords(image: MetadataImage): IterableIterator<Uint8Array> {
  const chunk: MetadataRecord[] = [];
  for (const record of metadataRecordsOf(image)) {
    if (chunk.push(record) === CHUNK_RECORDS) yield* encodeRecords(chunk.splice(0));
  }
  yield* encodeRecords(chunk);
}

export class SnapshotGenerator implements MetadataPublisher {
  readonly #options: SnapshotGeneratorOptions;
  #bytes = 0;
  #lastSnapshotMs: number;
  #running = false;
  /** The latest image, if it ends on a batch boundary. */
  #latest: MetadataImage | null = null;

  constructor(options: SnapshotGeneratorOptions) {
    this.#options = options;
    this.#lastSnapshotMs = options.clock.monotonicMs();
  }

  onMetadataUpdate(_delta: MetadataDelta, image: MetadataImage, manifest: UpdateManifest): void {
    this.#latest = manifest.endOfBatch ? image : null;
    if (manifest.fromSnapshot) {
      this.#reset();
      return;
    }
    this.#bytes += manifest.logBytes;
    // A snapshot must end on a batch boundary. While the node is still catching up at start-up, a snapshot would be
    // outdated immediately.
    const isCurrent = manifest.endOfBatch && image.offset + 1 === this.#options.raft.highWatermark();
    if (this.#running || !isCurrent || !this.#isDue()) return;
    this.#running = true;
    void this.make(image).finally(() => {
      this.#running = false;
    });
  }

  /** A stop and a start each change every partition that the node leads. The next start need not replay all of that. */
  async makeBeforeStop(): Promise<void> {
    const isDue = this.#bytes >= this.#options.maxBytesBetweenSnapshots * STOP_SHARE;
    if (!isDue || this.#running || this.#latest === null) return;
    this.#running = true;
    await this.make(this.#latest);
  }

  #isDue(): boolean {
    const { clock, maxBytesBetweenSnapshots, maxIntervalMs } = this.#options;
    if (this.#bytes >= maxBytesBetweenSnapshots) return true;
    return maxIntervalMs > 0 && this.#bytes > 0 && clock.monotonicMs() - this.#lastSnapshotMs >= maxIntervalMs;
  }

  #reset(): void {
    this.#bytes = 0;
    this.#lastSnapshotMs = this.#options.clock.monotonicMs();
  }

  /**
   * Writes a snapshot. A failure is logged, and the next attempt follows after the usual amount of new log. No data is
   * lost, because the log itself is complete.
   */
  async make(image: MetadataImage): Promise<boolean> {
    this.#reset();
    const { raft, logger } = this.#options;
    const id = { endOffset: image.offset + 1, epoch: image.epoch };
    try {
      const made = await raft.createSnapshot(id, image.timestampMs, encodedRecords(image));
      if (made) logger.info(`Successfully wrote snapshot ${id.endOffset}-${id.epoch}`);
      return made;
    } catch (error) {
      logger.error(`Failed to write snapshot ${id.endOffset}-${id.epoch}`, error);
      return false;
    }
  }
}
