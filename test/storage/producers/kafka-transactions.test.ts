/**
 * A log written by Apache Kafka 4.4.0: three producers with overlapping committed and aborted transactions across many
 * segments. One transaction is still open, and two more follow it.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { logConfig, openLog, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

const FILES: Record<string, string> = JSON.parse(
  fs.readFileSync(join(import.meta.dirname, '../../fixtures/transactions/kafka-log.json'), 'utf8'),
);
const KAFKA_TOPIC_ID = 'KHclhgPpQkq07WmH2Uw_6Q';
const END = 65;
/** Producers expire by the clock, so set it to the time of the records. */
const WRITTEN_MS = 1_798_031_600_000;

let directory: string;
let log: UnifiedLog;

function open(clean: boolean): UnifiedLog {
  const context = testContext();
  context.clock.ms = WRITTEN_MS;
  log = openLog(context, directory, {
    config: logConfig({ retentionMs: -1 }),
    clean,
    topicId: KAFKA_TOPIC_ID,
    recoveryPoint: clean ? END : 0,
    highWatermark: END,
  });
  return log;
}

const kafkaFiles = (suffix: string) => Object.entries(FILES).filter(([name]) => name.endsWith(suffix));
const filesNow = (suffix: string) =>
  fs
    .readdirSync(join(directory, 't-0'))
    .filter((name) => name.endsWith(suffix))
    .sort()
    .map((name) => [name, fs.readFileSync(join(directory, 't-0', name)).toString('base64')]);

beforeEach(() => {
  directory = temporaryDirectory();
  fs.mkdirSync(join(directory, 't-0'));
  for (const [name, content] of Object.entries(FILES)) {
    fs.writeFileSync(join(directory, 't-0', name), Buffer.from(content, 'base64'));
  }
});

afterEach(() => {
  log.abandon();
  removeDirectory(directory);
});

it('stops read_committed at the open transaction, and lists the aborted ones', () => {
  const { lastStableOffset, logEndOffset } = open(true);
  expect([lastStableOffset, logEndOffset]).toEqual([60, END]);
  expect(log.abortedTransactions(0, 20)).toEqual([
    { producerId: 1, firstOffset: 1 },
    { producerId: 0, firstOffset: 6 },
    { producerId: 0, firstOffset: 12 },
    { producerId: 0, firstOffset: 18 },
  ]);
});

it('rebuilds the same indexes and producer state from the records', async () => {
  for (const suffix of ['.txnindex', '.snapshot']) {
    for (const [name] of kafkaFiles(suffix)) fs.unlinkSync(join(directory, 't-0', name));
  }
  expect(open(false).lastStableOffset).toBe(60);
  await log.close();
  expect(filesNow('.txnindex')).toEqual(kafkaFiles('.txnindex'));
  expect(filesNow('.snapshot')).toEqual(kafkaFiles('.snapshot').slice(-1));
});
