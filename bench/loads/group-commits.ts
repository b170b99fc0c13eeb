/**
 * Measures a broker with millions of offset commits: the time until it serves all groups, and the size of
 * `__consumer_offsets` before and after compaction. The commits are written directly into the stopped broker's logs.
 */

import fs from 'node:fs';
import path from 'node:path';
import { partitionFor } from '../../src/base/java/partition-for.ts';
import type { Logger } from '../../src/base/logger.ts';
import { GROUP_RECORD_SERDE } from '../../src/coordinator/group/group-records.ts';
import { COORDINATOR_ORIGIN } from '../../src/protocol/batch/append-origin.ts';
import { buildBatch } from '../../src/protocol/batch/batch-builder.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../src/protocol/messages/offset-fetch.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { LogManager } from '../../src/storage/directories/log-manager.ts';
import { DEFAULT_LOG_CONFIG } from '../../src/storage/log/log-config.ts';
import type { UnifiedLog } from '../../src/storage/log/unified-log.ts';
import type { Broker, Engine } from '../harness/broker.ts';
import { FIND } from '../harness/group-apis.ts';
import { sleep } from '../harness/programs.ts';
import type { Row } from '../harness/rows.ts';
import type { Session } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';

const OFFSETS = '__consumer_offsets';
const PARTITIONS = 5;
const COMMITS = 20_000_000;
const GROUPS = 200;
const PARTITIONS_OF_GROUP = 20;
const BATCH_RECORDS = 500;
const MEGABYTE = 1024 * 1024;
const POLL_MS = 20;
/** A fifth of the default, so that little is left in the active segments of a quick run. */
const SEGMENT_BYTES = 20 * MEGABYTE;
const CLEANING_TIMEOUT_MS = 120_000;
const FETCH = { request: offsetFetchRequest, response: offsetFetchResponse, version: 8 };

const row = (key: string, title: string): Row => ({ key, title, better: 'less', ratio: 'times' });
const ROWS = [
  row('commits-start', '20 million group commits: start until all groups are served, ms'),
  row('commits-size', '  __consumer_offsets, MB'),
  row('commits-clean-start', '  the same start after cleaning, ms'),
  row('commits-clean-size', '  __consumer_offsets after cleaning, MB'),
];

const silent: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  named: () => silent,
};

const groups = Array.from({ length: GROUPS }, (_, i) => `group-${i}`);

/** Each group commits all of its partitions in turn. */
function batchesOf(partition: number): Buffer[] {
  const own = groups.filter((group) => partitionFor(group, PARTITIONS) === partition);
  const value = { leaderEpoch: -1, metadata: '', expireTimestampMs: -1, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' };
  const records = own.flatMap((group) =>
    Array.from({ length: PARTITIONS_OF_GROUP }, (_, index) => {
      const committed = { ...value, offset: 1_000_000 + index, commitTimestampMs: Date.now() };
      const record = { kind: 'offset-commit', group, topic: 'orders', partition: index, value: committed } as const;
      return { ...GROUP_RECORD_SERDE.encode(record), timestamp: committed.commitTimestampMs };
    }),
  );
  const count = Math.ceil(records.length / BATCH_RECORDS);
  return Array.from({ length: count }, (_, i) =>
    Buffer.from(buildBatch(records.slice(i * BATCH_RECORDS, (i + 1) * BATCH_RECORDS))),
  );
}

async function write(broker: Broker, commits: number): Promise<void> {
  const config = { ...DEFAULT_LOG_CONFIG, segmentBytes: SEGMENT_BYTES, retentionMs: -1 };
  const failed = (cause: unknown): never => {
    throw new Error('the commits could not be written', { cause });
  };
  const logs = await LogManager.open({
    ...nodeRuntime,
    directories: [broker.data],
    logger: silent,
    configOf: () => config,
    onDirectoryFailure: failed,
    onBug: failed,
  });
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const log = logs.getLog(OFFSETS, partition) as UnifiedLog;
    const batches = batchesOf(partition);
    const end = log.logEndOffset + commits / PARTITIONS;
    for (let i = 0; log.logEndOffset < end; i++) {
      log.appendAsLeader(batches[i % batches.length] as Buffer, Math.max(0, log.latestEpoch), COORDINATOR_ORIGIN);
    }
    log.highWatermark = log.logEndOffset;
    await log.flush();
  }
  await logs.shutdown(logs.previousBrokerEpoch);
}

/** Waits until one group in each partition can fetch its offsets. */
async function untilServed(broker: Broker): Promise<void> {
  const connection = await WireConnection.connect(broker.port);
  try {
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const group = groups.find((name) => partitionFor(name, PARTITIONS) === partition) as string;
      await connection.call(FIND, { coordinatorKeys: [group], keyType: 0 });
      const topics = [{ name: 'orders', partitionIndexes: [0] }];
      for (;;) {
        const { groups: responses } = await connection.call(FETCH, { groups: [{ groupId: group, topics }] });
        if (responses[0]?.errorCode === 0) break;
        await sleep(POLL_MS);
      }
    }
  } finally {
    connection.close();
  }
}

function megabytes(broker: Broker): number {
  const sizes = broker.segments(OFFSETS).map((file) => fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0);
  return sizes.reduce((sum, size) => sum + size, 0) / MEGABYTE;
}

/** Every partition has a line in the cleaner's checkpoint. */
async function untilClean(broker: Broker): Promise<void> {
  const deadline = performance.now() + CLEANING_TIMEOUT_MS;
  const file = path.join(broker.data, 'cleaner-offset-checkpoint');
  const cleaned = () => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8').match(/^__consumer_offsets /gm) : null);
  while ((cleaned()?.length ?? 0) < PARTITIONS) {
    if (performance.now() > deadline) throw new Error(`${OFFSETS} was not cleaned`);
    await sleep(100);
  }
}

async function measure(session: Session, engine: Engine, broker: Broker): Promise<void> {
  const started = async (): Promise<number> => {
    const begin = performance.now();
    await broker.start();
    await untilServed(broker);
    return performance.now() - begin;
  };
  await started();
  await broker.configure('broker', '', { 'log.cleaner.backoff.ms': '1000' });
  await broker.stop();
  await write(broker, session.count(COMMITS));
  session.say(`commits: ${engine.name}, before cleaning`);
  session.record(engine.name, { 'commits-size': megabytes(broker), 'commits-start': await started() });
  await untilClean(broker);
  await broker.stop();
  session.say(`commits: ${engine.name}, after cleaning`);
  session.record(engine.name, { 'commits-clean-size': megabytes(broker), 'commits-clean-start': await started() });
}

export async function groupCommits(session: Session): Promise<void> {
  await session.eachEngine('commits', (engine) =>
    session.withBroker(engine, (broker) => measure(session, engine, broker)),
  );
  session.report(ROWS);
}
