import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../src/base/logger.ts';
import type { MetadataDelta } from '../../src/metadata/delta.ts';
import type { MetadataImage } from '../../src/metadata/image.ts';
import { MetadataLoader, type UpdateManifest } from '../../src/metadata/loader.ts';
import { encodeRecord, type MetadataRecord, metadataRecord } from '../../src/metadata/records.ts';
import { SnapshotGenerator } from '../../src/metadata/snapshot-generator.ts';
import type { CommittedBatch, RaftClient, SnapshotId } from '../../src/raft/raft-client.ts';
import { ManualTime } from '../support/manual-time.ts';
import { committedBatches, fixture, plain } from './support.ts';

const T1 = 'JEXY6aqzQY-32P5TStzaFg';
const begin = metadataRecord('beginTransaction', 0, { name: 'x' });
const end = metadataRecord('endTransaction', 0, {});
const abort = metadataRecord('abortTransaction', 0, { reason: 'why' });
const noOp = metadataRecord('noOp', 0, {});
const topic = metadataRecord('topic', 0, { name: 't', topicId: T1 });

class Log {
  readonly #time = new ManualTime();
  readonly failures: unknown[] = [];
  readonly loader = new MetadataLoader((cause) => this.failures.push(cause), { clock: this.#time, timers: this.#time });
  /** Set beyond the delivered offset to simulate a log that is still being read. */
  highWatermark: number | undefined;
  #offset = 0;

  get nextOffset(): number {
    return this.#offset;
  }

  commit(...records: MetadataRecord[]): void {
    const batch: CommittedBatch = {
      baseOffset: this.#offset,
      lastOffset: this.#offset + records.length - 1,
      epoch: 1,
      appendTimestampMs: 7,
      sizeInBytes: 100,
      values: records.map(encodeRecord),
    };
    this.#offset += records.length;
    this.loader.onCommit(batch);
    // Raft lends the bytes only for the call.
    for (const value of batch.values) value.fill(0xff);
  }
}

class Publisher {
  readonly seen: string[] = [];

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage, manifest: UpdateManifest): void {
    const topics = [...delta.topics.values()].map((one) => one.name).join();
    this.seen.push(`${image.offset}${manifest.endOfBatch ? '' : '…'} [${topics}] ${manifest.logBytes}`);
  }
}

describe("a broker's loader, with a large batch", () => {
  const many = new Array<MetadataRecord>(500).fill(noOp);

  function brokerLog() {
    const log = new Log();
    const publisher = Object.assign(new Publisher(), { prepare: () => undefined });
    log.loader.addPublisher(publisher);
    return { log, seen: publisher.seen };
  }

  it('replays it in a later turn, before the batches that follow', async () => {
    const { log, seen } = brokerLog();
    log.commit(...many, topic);
    log.commit(noOp);
    expect(seen).toEqual([]);
    await log.loader.whenPublished();
    expect(seen).toEqual(['500 [t] 100', '501 [] 100']);
  });

  it('replays it before a snapshot', () => {
    const { log, seen } = brokerLog();
    log.commit(...many);
    log.loader.onSnapshot({
      id: { endOffset: 900, epoch: 1 },
      lastContainedLogTimestampMs: 7,
      batches: () => [].values(),
    });
    expect(seen).toEqual(['499 [] 100', '899 [] 0']);
  });

  it('does not collect a long log in memory', () => {
    const { log, seen } = brokerLog();
    log.commit(...many);
    for (let i = 0; i < 100; i++) log.commit(noOp);
    expect(seen.length).toBeGreaterThanOrEqual(64);
  });

  it('stops the node if it is inconsistent, and publishes nothing further', async () => {
    const { log, seen } = brokerLog();
    log.commit(topic, ...many, topic);
    log.commit(noOp);
    await log.loader.whenPublished();
    log.commit(noOp);
    expect([seen, log.failures]).toEqual([[], [expect.any(Error)]]);
  });
});

describe('the loader', () => {
  it('keeps the order while a publisher prepares for an update', async () => {
    const log = new Log();
    const publisher = new Publisher();
    const ready = Promise.withResolvers<void>();
    log.loader.addPublisher({
      onMetadataUpdate: () => undefined,
      prepare: ({ topics }) => (topics.size > 0 ? ready.promise : undefined),
    });
    log.loader.addPublisher(publisher);
    log.commit(noOp);
    log.commit(topic);
    log.commit(noOp);
    const applied = log.loader.whenApplied(2);
    expect([publisher.seen, log.loader.image.offset]).toEqual([['0 [] 100'], 0]);
    ready.resolve();
    await applied;
    expect(publisher.seen).toEqual(['0 [] 100', '1 [t] 100', '2 [] 100']);
  });

  it('stops the node if a publisher throws after preparing', async () => {
    const log = new Log();
    const failure = new Error('a bug');
    log.loader.addPublisher({
      onMetadataUpdate: () => {
        throw failure;
      },
      prepare: () => Promise.resolve(),
    });
    log.commit(noOp);
    await expect.poll(() => log.failures, { timeout: 30_000 }).toEqual([failure]);
  });

  it('publishes every batch, including empty ones', () => {
    const log = new Log();
    const publisher = new Publisher();
    log.loader.addPublisher(publisher);
    log.commit(noOp);
    log.commit(topic);
    expect(publisher.seen).toEqual(['0 [] 100', '1 [t] 100']);
  });

  it('withholds a multi-batch transaction until it ends', () => {
    const log = new Log();
    const publisher = new Publisher();
    log.loader.addPublisher(publisher);
    log.commit(noOp);
    log.commit(begin, topic);
    log.commit(noOp);
    expect(log.loader.image.offset).toBe(0);
    log.commit(end);
    expect(publisher.seen).toEqual(['0 [] 100', '4 [t] 100']);
  });

  it('drops an aborted transaction and publishes the preceding records of the batch', () => {
    const log = new Log();
    const publisher = new Publisher();
    log.loader.addPublisher(publisher);
    log.commit(topic, begin, metadataRecord('topic', 0, { name: 'u', topicId: 'KEXY6aqzQY-32P5TStzaFg' }), abort);
    expect(publisher.seen).toEqual(['0… [t] 100', '3 [] 0']);
    expect(log.loader.image.topics.size).toBe(1);
  });

  it('gives a late publisher the current image', () => {
    const { loader } = new Log();
    for (const batch of committedBatches(fixture('static.log'))) loader.onCommit(batch);
    let given: MetadataDelta | undefined;
    loader.addPublisher({
      onMetadataUpdate: (delta) => {
        given = delta;
      },
    });
    expect(plain(given?.apply({ offset: 0, epoch: 0, timestampMs: 0 }) as MetadataImage)).toEqual(plain(loader.image));
  });

  it('notifies when an offset has been applied', async () => {
    const log = new Log();
    const reached: string[] = [];
    void log.loader.whenApplied(1).then(() => reached.push('1'));
    log.commit(noOp);
    await Promise.resolve();
    expect(reached).toEqual([]);
    log.commit(noOp);
    await Promise.resolve();
    expect(reached).toEqual(['1']);
    await log.loader.whenApplied(0);
  });
});

describe('snapshots', () => {
  function generator(maxBytes: number, maxIntervalMs: number) {
    const time = new ManualTime();
    const made: SnapshotId[] = [];
    const raft = {
      createSnapshot: (id: SnapshotId) => {
        made.push(id);
        return Promise.resolve(true);
      },
    } as unknown as RaftClient;
    const log = new Log();
    Object.assign(raft, { highWatermark: () => log.highWatermark ?? log.nextOffset });
    log.loader.addPublisher(
      new SnapshotGenerator({
        raft,
        clock: time,
        logger: SILENT_LOGGER,
        maxBytesBetweenSnapshots: maxBytes,
        maxIntervalMs,
      }),
    );
    return { time, made, log };
  }

  it('are written after enough bytes', async () => {
    const { made, log } = generator(250, 0);
    for (let i = 0; i < 7; i++) {
      log.commit(noOp);
      await Promise.resolve();
      await Promise.resolve();
    }
    expect(made).toEqual([
      { endOffset: 3, epoch: 1 },
      { endOffset: 6, epoch: 1 },
    ]);
  });

  it('are written after enough time', () => {
    const { made, log, time } = generator(1e9, 1000);
    log.commit(noOp);
    time.advance(999);
    log.commit(noOp);
    expect(made).toEqual([]);
    time.advance(1);
    log.commit(noOp);
    expect(made).toEqual([{ endOffset: 3, epoch: 1 }]);
  });

  it('are not written while catching up', () => {
    const { made, log } = generator(50, 0);
    log.highWatermark = 2;
    log.commit(noOp);
    expect(made).toEqual([]);
    log.commit(noOp);
    expect(made).toEqual([{ endOffset: 2, epoch: 1 }]);
  });

  it('never end within a batch', () => {
    const { made, log } = generator(50, 0);
    log.commit(topic, begin);
    expect(made).toEqual([]);
    log.commit(end);
    expect(made).toEqual([{ endOffset: 3, epoch: 1 }]);
  });
});
