/** Existing index files. Corrupt ones are rebuilt wherever they are first used. */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { batch, logConfig, openLog, readAll, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => removeDirectory(directory));

const file = (name: string) => join(directory, 't-0', name);
const FIRST = '00000000000000000000';
const BROKEN = Buffer.alloc(13, 1);

it('a flush rebuilds the corrupt index of an inactive segment without failing the disk', async () => {
  const first = openLog(testContext(), directory);
  for (let i = 0; i < 3; i++) first.appendAsLeader(batch(), 0);
  first.roll();
  await first.close();
  fs.writeFileSync(file(`${FIRST}.timeindex`), BROKEN);
  const context = testContext();
  const log = openLog(context, directory, { recoveryPoint: 3 });
  log.appendAsLeader(batch(), 0);
  await log.flush();
  expect([log.recoveryPoint, context.failures]).toEqual([4, []]);
  expect(context.logger.matching(/Found a corrupted index file/)).toHaveLength(1);
  expect(fs.statSync(file(`${FIRST}.timeindex`)).size).toBe(12);
  await log.close();
});

it('a log with producers opens after a crash even if an earlier segment has a corrupt index', () => {
  const config = logConfig({ segmentBytes: 5_300_000 });
  const first = openLog(testContext(), directory, { config });
  const producer = { producerId: 7, producerEpoch: 0 };
  for (let baseSequence = 0; baseSequence < 6; baseSequence++) {
    first.appendAsLeader(batch({ ...producer, baseSequence, valueBytes: 1_000_000 }), 0);
  }
  first.abandon();
  fs.writeFileSync(file(`${FIRST}.index`), BROKEN);
  const log = openLog(testContext(), directory, { config, clean: false, recoveryPoint: 6 });
  expect(log.producers.get(7)?.batches).toHaveLength(5);
  log.abandon();
});

it('nanosecond timestamps, which older versions of Kafka accepted, do not make an index corrupt', async () => {
  const timestamp = 1.7e18;
  const first = openLog(testContext(), directory);
  first.appendAsFollower(batch({ timestamp }));
  await first.close();
  const context = testContext();
  const log = openLog(context, directory, { recoveryPoint: 1 });
  expect(log.offsetForTimestamp(timestamp)).toEqual({ timestamp, offset: 0 });
  expect(context.logger.matching(/WARN|ERROR/)).toEqual([]);
  log.abandon();
});

it('accepts one entry for several batches, as written by followers before Kafka 4.1', async () => {
  const config = logConfig({ indexIntervalBytes: 1 });
  const first = openLog(testContext(), directory, { config });
  for (let i = 0; i < 5; i++) first.appendAsLeader(batch(), 0);
  await first.close();
  // Batches 1 to 3 were appended together.
  const entry = Buffer.alloc(8);
  entry.writeInt32BE(3, 0);
  entry.writeInt32BE(batch().length, 4);
  fs.writeFileSync(file(`${FIRST}.index`), entry);
  const context = testContext();
  const log = openLog(context, directory, { config, recoveryPoint: 5 });
  expect(context.logger.matching(/WARN|ERROR/)).toEqual([]);
  for (let offset = 0; offset < 5; offset++) expect(readAll(log, offset)).toHaveLength(5 - offset);
  expect(log.truncateTo(2)).toBe(true);
  expect(log.appendAsLeader(batch(), 1).baseOffset).toBe(2);
  expect(readAll(log)).toHaveLength(3);
  log.abandon();
});
