/** Builds the transaction indexes that an earlier version of kts did not write. */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { patchBaseOffset } from '../../../src/protocol/batch/batch.ts';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import {
  batch,
  FakeClock,
  FakeTimers,
  LineLogger,
  logConfig,
  removeDirectory,
  SeededRandom,
  TOPIC_ID,
  temporaryDirectory,
} from '../support.ts';

const config = logConfig({ segmentBytes: 700 });
const ABORTED = [0, 4, 8, 12, 16].map((firstOffset) => ({ producerId: 7, firstOffset }));

let directory: string;
let logger: LineLogger;
let manager: LogManager;

async function open(): Promise<void> {
  logger = new LineLogger();
  const clock = new FakeClock();
  manager = await LogManager.open({
    directories: [directory],
    files: nodeFiles,
    clock,
    timers: new FakeTimers(clock),
    random: new SeededRandom(1),
    logger,
    configOf: () => config,
    onDirectoryFailure: ({ reason }) => expect.fail(reason),
    onBug: (failure) => {
      throw failure;
    },
  });
}

async function start(hasTransactions = true): Promise<UnifiedLog> {
  await open();
  await manager.completeTransactionIndexes(hasTransactions);
  return manager.getOrCreateLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config });
}

const hasScanned = () => logger.matching(/once for aborted transactions/).length > 0;
const aborted = (log: UnifiedLog) => log.abortedTransactions(0, log.logEndOffset);
const indexes = () => fs.readdirSync(join(directory, 't-0')).filter((name) => name.endsWith('.txnindex'));

/** Leaves the directory as an earlier version would: without the indexes and the marker file. */
function withoutIndexes(): void {
  for (const name of indexes()) fs.unlinkSync(join(directory, 't-0', name));
  fs.unlinkSync(join(directory, '.kts_transaction_indexes'));
}

beforeEach(async () => {
  directory = temporaryDirectory();
  const log = await start();
  for (let i = 0; i < 10; i++) {
    const data = batch({ producerId: 7, producerEpoch: 0, baseSequence: i, isTransactional: true });
    const marker = { producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, isCommit: i % 2 === 1, timestampMs: 1 };
    for (const bytes of [data, encodeEndTxnMarker(marker)]) {
      patchBaseOffset(bytes, 0, log.logEndOffset);
      log.appendAsFollower(bytes);
    }
  }
  expect(aborted(log)).toEqual(ABORTED);
});

afterEach(() => {
  manager.abandon();
  removeDirectory(directory);
});

describe('a corrupt transaction index', () => {
  const zero = (path: string, from: number, to?: number) =>
    fs.writeFileSync(path, fs.readFileSync(path).fill(0, from, to));
  const corruptions = {
    zeroed: (path: string) => zero(path, 0),
    'zeroed in its first entry': (path: string) => zero(path, 0, 34),
    'zeroed in its last entry': (path: string) => zero(path, fs.statSync(path).size - 34),
    emptied: (path: string) => fs.truncateSync(path, 0),
  };

  it.each(Object.entries(corruptions))('is rebuilt once if it was %s', async (_, corrupt) => {
    await manager.shutdown(3);
    for (const name of indexes()) corrupt(join(directory, 't-0', name));
    expect(aborted(await start())).toEqual(ABORTED);
    expect(logger.matching(/Corrupt transaction index/)).toHaveLength(indexes().length);
    await manager.shutdown(4);
    expect(aborted(await start())).toEqual(ABORTED);
    expect(logger.matching(/Corrupt transaction index/)).toEqual([]);
  });
});

describe('a directory that an earlier version has used', () => {
  it('is indexed on the first start and not scanned again', async () => {
    await manager.shutdown(3);
    const whole = indexes();
    expect(whole.length).toBeGreaterThan(2);
    withoutIndexes();
    expect(aborted(await start())).toEqual(ABORTED);
    expect([hasScanned(), indexes()]).toEqual([true, whole]);
    await manager.shutdown(4);
    expect(aborted(await start())).toEqual(ABORTED);
    expect(hasScanned()).toBe(false);
  });

  it('is scanned again if a log could not be opened', async () => {
    await manager.shutdown(3);
    withoutIndexes();
    const metadata = join(directory, 't-0', 'partition.metadata');
    const whole = fs.readFileSync(metadata);
    fs.writeFileSync(metadata, 'garbage');
    await expect(start()).rejects.toThrow(/cannot be opened/);
    await manager.shutdown(4);
    fs.writeFileSync(metadata, whole);
    expect(aborted(await start())).toEqual(ABORTED);
  });

  it('is scanned again if the first start was killed before the scan', async () => {
    await manager.shutdown(3);
    withoutIndexes();
    await open();
    manager.abandon();
    expect(aborted(await start())).toEqual(ABORTED);
  });

  it('is not scanned if the cluster never had transactions', async () => {
    await manager.shutdown(3);
    withoutIndexes();
    await start(false);
    expect(hasScanned()).toBe(false);
  });

  it.each(['in use', 'stopped 3'])('is not scanned if its marker says %s', async (mark) => {
    await manager.shutdown(3);
    fs.writeFileSync(join(directory, '.kts_transaction_indexes'), mark);
    expect(aborted(await start())).toEqual(ABORTED);
    expect(hasScanned()).toBe(false);
  });
});

it('a directory is not scanned beyond recovery after a kill', async () => {
  manager.abandon();
  expect(aborted(await start())).toEqual(ABORTED);
  expect(hasScanned()).toBe(false);
});

it('a directory that Apache Kafka shut down cleanly is trusted', async () => {
  await manager.shutdown(3);
  withoutIndexes();
  fs.unlinkSync(join(directory, '.lock'));
  expect(aborted(await start())).toEqual([]);
  expect(hasScanned()).toBe(false);
});

it.each([true, false])(
  'a directory is trusted after a kill only if Apache Kafka was running (%s)',
  async (isKafkas) => {
    manager.abandon();
    withoutIndexes();
    const active = fs
      .readdirSync(join(directory, 't-0'))
      .filter((name) => name.endsWith('.index'))
      .sort()
      .at(-1) as string;
    if (isKafkas) fs.appendFileSync(join(directory, 't-0', active), Buffer.alloc(1024));
    expect(aborted(await start())).toEqual(ABORTED);
    expect(hasScanned()).toBe(!isKafkas);
  },
);
