/** A tiered log on a directory store, beside a twin with the same records that keeps them all locally. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { randomUuid } from '../../../src/base/uuid.ts';
import { DirectoryStore } from '../../../src/object-store/directory-store.ts';
import { COORDINATOR_ORIGIN } from '../../../src/protocol/batch/append-origin.ts';
import { SegmentState } from '../../../src/protocol/records/remote-log-events.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { LogConfig } from '../../../src/storage/log/log-config.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { RemoteFiles } from '../../../src/storage/remote/remote-files.ts';
import { RemoteLog } from '../../../src/storage/remote/remote-log.ts';
import { type RemoteSegment, RemoteSegments } from '../../../src/storage/remote/remote-segments.ts';
import { objectKey } from '../../../src/storage/remote/segment-objects.ts';
import { SegmentUpload } from '../../../src/storage/remote/segment-upload.ts';
import type { LogSegment } from '../../../src/storage/segment/log-segment.ts';
import { logConfig, openLog, removeDirectory, TOPIC_ID, temporaryDirectory, testContext } from '../support.ts';

export const OWNER = { topic: 't', topicId: TOPIC_ID, partition: 0 };
const CACHE_BYTES = 8 * 1024 * 1024;

export class OffloadedLog {
  readonly root = temporaryDirectory();
  readonly context = { ...testContext(), verifiesTransactions: () => false };
  readonly store = new DirectoryStore({ kind: 'directory', path: this.#made('store'), prefix: '' }, nodeRuntime);
  readonly segments = new RemoteSegments(OWNER);
  readonly log: UnifiedLog;
  readonly twin: UnifiedLog;

  constructor(config: Partial<LogConfig> = {}) {
    const plain = logConfig({ retentionMs: -1, indexIntervalBytes: 200, ...config });
    const tiered = { ...plain, isTiered: true, localRetentionMs: -1, localRetentionBytes: 0 };
    this.log = openLog(this.context, this.#made('tiered'), { config: tiered });
    this.twin = openLog(this.context, this.#made('twin'), { config: plain });
  }

  /** Returns a reader with empty caches. */
  reader(): RemoteLog {
    return new RemoteLog(new RemoteFiles(this.store, nodeRuntime, CACHE_BYTES), this);
  }

  append(batch: Buffer, epoch = 0): void {
    for (const log of [this.log, this.twin]) {
      log.appendAsLeader(Buffer.from(batch), epoch, COORDINATOR_ORIGIN);
      log.updateHighWatermark(log.logEndOffset);
    }
  }

  local(index: number): LogSegment {
    return this.log.segments[index] as LogSegment;
  }

  uploadOf(index: number): SegmentUpload {
    const id = randomUuid((size) => this.context.random.bytes(size));
    return new SegmentUpload(this.context.files, this.log, [this.local(index), this.local(index + 1)], id);
  }

  /** Copies the closed segments below the last stable offset, and deletes them locally. */
  async offload(): Promise<void> {
    const { log } = this;
    for (let i = 0; i + 1 < log.segments.length && this.local(i + 1).baseOffset <= log.lastStableOffset; i++) {
      const upload = this.uploadOf(i);
      await upload.checkRecords();
      await upload.run({ store: this.store, admit: async () => {}, chunkBytes: 4194304, brokerId: 1, nowMs: 2 });
      this.segments.add(upload.remote);
      this.segments.update(upload.remote.id, SegmentState.COPY_FINISHED, null);
      log.offloadedEnd = upload.remote.endOffset + 1;
    }
    log.deleteOldSegments();
  }

  pathOf(segment: RemoteSegment, suffix: string): string {
    return join(this.root, 'store', objectKey(segment, suffix));
  }

  remove(): void {
    this.log.abandon();
    this.twin.abandon();
    this.store.close();
    removeDirectory(this.root);
  }

  #made(name: string): string {
    mkdirSync(join(this.root, name));
    return join(this.root, name);
  }
}

type Shape = Partial<Omit<RemoteSegment, 'epochs'>> & { readonly epochs?: Record<number, number> };

/** A segment that exists only in the metadata. `epochs` maps each epoch to its start offset. */
export function described(
  segments: RemoteSegments,
  [startOffset, endOffset]: [number, number],
  { epochs = { 0: startOffset }, state = SegmentState.COPY_FINISHED, ...more }: Shape = {},
): RemoteSegment {
  const segment = {
    owner: OWNER,
    id: `${startOffset}-${endOffset}-${segments.size}`,
    startOffset,
    endOffset,
    sizeInBytes: 100,
    maxTimestampMs: 0,
    epochs: Object.entries(epochs).map(([epoch, start]) => ({ epoch: Number(epoch), startOffset: start })),
    hasNoAborts: true,
    customMetadata: null,
    state: SegmentState.COPY_STARTED,
    isBroken: false,
    ...more,
  };
  segments.add(segment);
  segments.update(segment.id, state, null);
  return segment;
}
