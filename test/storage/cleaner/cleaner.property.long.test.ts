/**
 * Compares random compacted logs with a list of records. After any sequence of writes, cleanings, kills and reopens, a
 * reader must find the last value of each key, and every record at its original offset and unchanged.
 */
import { describe, expect, it } from 'vitest';
import { COORDINATOR_ORIGIN } from '../../../src/protocol/batch/append-origin.ts';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { buildCleanerJob } from '../../../src/storage/cleaner/build-job.ts';
import { cleanLog } from '../../../src/storage/cleaner/clean-log.ts';
import { cleanableRange } from '../../../src/storage/cleaner/cleanable.ts';
import { CleaningAborted } from '../../../src/storage/cleaner/cleaner-job.ts';
import { DEFAULT_CLEANER_SETTINGS } from '../../../src/storage/cleaner/cleaner-settings.ts';
import { firstTimestampMs } from '../../../src/storage/cleaner/first-timestamp.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import {
  logConfig,
  openLog,
  readAll,
  removeDirectory,
  SeededRandom,
  type TestContext,
  temporaryDirectory,
  testContext,
} from '../support.ts';
import { committedRecords, type Keyed, keyedBatch, type Read, tableOf } from './support.ts';

const SEED = Number(process.env['KTS_TEST_SEED'] ?? 1);
const RUNS = Number(process.env['KTS_TEST_RUNS'] ?? 6);
const HOUR_MS = 3_600_000;
const config = logConfig({
  cleanupPolicy: { delete: false, compact: true },
  segmentBytes: 1500,
  minCleanableDirtyRatio: 0,
  indexIntervalBytes: 200,
  deleteRetentionMs: HOUR_MS,
});

/** An idempotent producer; a transactional one may have a transaction open. */
interface Producer {
  readonly id: number;
  epoch: number;
  sequence: number;
  /** The offsets of its open transaction. */
  open: number[] | null;
}

class Scenario {
  readonly #random: SeededRandom;
  readonly #directory: string;
  #context: TestContext;
  #log: UnifiedLog;
  #checkpoint: number | null = null;
  /** The records by offset. Records of aborted transactions are removed. */
  readonly #written = new Map<number, Read>();
  readonly #producers: Producer[] = [7, 8, 9].map((id) => ({ id, epoch: 0, sequence: 0, open: null }));
  #number = 0;
  removedBytes = 0;

  constructor(seed: number, directory: string) {
    this.#random = new SeededRandom(seed);
    this.#directory = directory;
    this.#context = testContext();
    this.#log = this.#open(true);
  }

  async step(): Promise<void> {
    const choice = this.#random.int(100);
    if (choice < 45) this.#append(null);
    else if (choice < 60) this.#append(this.#producers[this.#random.int(3)] as Producer);
    else if (choice < 70) this.#end(this.#producers[1 + this.#random.int(2)] as Producer);
    else if (choice < 76) this.#log.roll();
    else if (choice < 82) this.#context.clock.ms += this.#random.int(2 * HOUR_MS);
    else if (choice < 84) this.#context.clock.skewMs = this.#random.int(4 * HOUR_MS) - 2 * HOUR_MS;
    else if (choice < 95) await this.clean();
    else if (choice < 97) await this.#restart();
    else await this.#kill();
  }

  /** Cleans repeatedly until nothing changes, then checks that the result is stable. */
  async finish(): Promise<void> {
    for (const producer of this.#producers.slice(1)) if (producer.open !== null) this.#end(producer);
    this.#log.roll();
    for (let i = 0; i < 6; i++) await this.clean(1 << 20);
    const before = readAll(this.#log).map(({ baseOffset, crc }) => [baseOffset, crc]);
    const segments = this.#log.segments.length;
    await this.clean(1 << 20);
    expect(readAll(this.#log).map(({ baseOffset, crc }) => [baseOffset, crc])).toEqual(before);
    expect(this.#log.segments.length).toBe(segments);
    this.#log.abandon();
  }

  /** The offset map may hold only a few keys, so that several rounds are needed. */
  async clean(dedupeBufferBytes = this.#random.int(2) === 0 ? 200 : 1 << 20): Promise<void> {
    const log = this.#log;
    const nowMs = this.#context.clock.nowMs();
    const range = cleanableRange(log, { nowMs, lastStableOffset: log.lastStableOffset, firstTimestampMs });
    const segments = log.segments.filter(({ baseOffset }) => baseOffset < range.firstUncleanableOffset);
    const job = buildCleanerJob(log, {
      range,
      segments,
      settings: { ...DEFAULT_CLEANER_SETTINGS, dedupeBufferBytes },
      clock: this.#context.clock,
    });
    const before = log.sizeInBytes;
    const { endOffset } = await cleanLog(
      { ...job, ioBytes: 300 },
      {
        files: this.#context.files,
        monotonicMs: () => 0,
        pause: async () => {},
        async replace(cleaned) {
          const first = segments.findIndex(({ baseOffset }) => baseOffset === cleaned.baseOffset);
          const replaced = segments.slice(first, first + cleaned.count);
          if (!log.cleaning.replaceSegments(replaced, cleaned)) throw new CleaningAborted();
        },
      },
    );
    log.cleaning.checkpoint = endOffset;
    this.removedBytes += before - log.sizeInBytes;
    this.check();
  }

  check(): void {
    const read = committedRecords(this.#log);
    const stable = [...this.#written.values()].filter(({ offset }) => offset < this.#log.lastStableOffset);
    expect(tableOf(read)).toEqual(tableOf(stable));
    for (const record of read) expect(record).toEqual(this.#written.get(record.offset));
    expect(read.every(({ offset }, i) => i === 0 || offset > (read[i - 1] as Read).offset)).toBe(true);
  }

  #append(producer: Producer | null): void {
    const isTransactional = producer !== null && producer.id !== 7;
    const records: Keyed[] = Array.from({ length: 1 + this.#random.int(4) }, () => ({
      key: `k${this.#random.int(12)}`,
      value: this.#random.int(4) === 0 ? null : `v${this.#number++}`,
      timestamp: this.#context.clock.nowMs(),
    }));
    const bytes = keyedBatch(records, {
      compression: this.#random.int(5),
      ...(producer && { producerId: producer.id, producerEpoch: producer.epoch, baseSequence: producer.sequence }),
      isTransactional,
    });
    const { baseOffset } = this.#log.appendAsLeader(bytes, 1);
    for (const [i, record] of records.entries())
      this.#written.set(baseOffset + i, { ...record, offset: baseOffset + i });
    this.#log.highWatermark = this.#log.logEndOffset;
    if (producer === null) return;
    producer.sequence += records.length;
    if (isTransactional) producer.open = [...(producer.open ?? []), ...records.map((_, i) => baseOffset + i)];
  }

  #end(producer: Producer): void {
    if (producer.open === null) return;
    const isCommit = this.#random.int(2) === 0;
    const timestampMs = this.#context.clock.nowMs();
    const marker = {
      producerId: producer.id,
      producerEpoch: producer.epoch,
      coordinatorEpoch: 1,
      isCommit,
      timestampMs,
    };
    this.#log.appendAsLeader(encodeEndTxnMarker(marker), 1, COORDINATOR_ORIGIN);
    this.#log.highWatermark = this.#log.logEndOffset;
    if (!isCommit) for (const offset of producer.open) this.#written.delete(offset);
    producer.open = null;
  }

  async #restart(): Promise<void> {
    await this.#log.close();
    this.#reopen(true);
  }

  /** A background flush would otherwise write into the next process's files. */
  async #kill(): Promise<void> {
    await this.#log.flush();
    this.#log.abandon();
    this.#reopen(false);
  }

  #reopen(clean: boolean): void {
    this.#checkpoint = this.#log.cleaning.checkpoint;
    this.#log = this.#open(clean);
    this.#log.cleaning.checkpoint = this.#checkpoint;
    this.#log.highWatermark = this.#log.logEndOffset;
    expect(this.#log.gapAt).toBeNull();
    this.check();
  }

  #open(clean: boolean): UnifiedLog {
    const { clock } = this.#context;
    this.#context = { ...testContext(), clock };
    const context = { ...this.#context, verifiesTransactions: () => false };
    return openLog(context, this.#directory, { config, clean, recoveryPoint: clean ? Number.MAX_SAFE_INTEGER : 0 });
  }
}

describe('a compacted log', () => {
  it(`keeps the latest value of each key under any operations (KTS_TEST_SEED=${SEED})`, async () => {
    let removedBytes = 0;
    for (let seed = SEED; seed < SEED + RUNS; seed++) {
      const directory = temporaryDirectory();
      try {
        const scenario = new Scenario(seed, directory);
        for (let i = 0; i < 150; i++) await scenario.step();
        await scenario.finish();
        removedBytes += scenario.removedBytes;
      } catch (error) {
        throw new Error(`KTS_TEST_SEED=${seed} KTS_TEST_RUNS=1`, { cause: error });
      } finally {
        removeDirectory(directory);
      }
    }
    expect(removedBytes).toBeGreaterThan(RUNS * 1000);
  });
});
