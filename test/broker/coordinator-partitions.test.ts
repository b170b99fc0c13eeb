import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { CoordinatorPartitions } from '../../src/broker/coordinator-partitions.ts';
import { RecordBatch, setInt64At } from '../../src/protocol/batch/batch.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { KafkaError } from '../../src/protocol/kafka-error.ts';
import type { ColdReads } from '../../src/storage/directories/cold-reads.ts';
import { BrokerHarness, configRecord, partitionChange, records, topicId, turn } from './harness.ts';

let broker: BrokerHarness;
let offsets: CoordinatorPartitions;

beforeEach(async () => {
  broker = await BrokerHarness.start();
  broker.withTopics({ __consumer_offsets: { partitions: 2, replicas: [1, 2], isr: [1, 2] } });
  offsets = new CoordinatorPartitions('__consumer_offsets', {
    replicas: broker.replicas,
    timers: broker.time,
    loadBytes: () => 5_242_880,
  });
});

afterEach(() => broker.remove());

async function load(index: number): Promise<number[]> {
  const found: number[] = [];
  for await (const bytes of offsets.loader(index)()) {
    for (const batch of RecordBatch.all(Buffer.from(bytes))) found.push(batch.baseOffset);
  }
  return found;
}

it('appends in the leader epoch and reports the commit', async () => {
  let committed = false;
  const { offset, committed: done } = offsets.append(0, records({}, 'a'), 0);
  void done.then(() => {
    committed = true;
  });
  await turn();
  expect([offset, committed]).toEqual([0, false]);
  broker.apply(partitionChange(topicId(0), 0, { isr: [1] }));
  await done;
  expect(broker.partition('__consumer_offsets').log.highWatermark).toBe(1);
});

/** Restarts the broker with two records on a slow disk, and returns a spy on its prefetches. */
async function restartOnSlowDisk() {
  broker.apply(partitionChange(topicId(0), 0, { isr: [1] }));
  for (const value of ['a', 'b']) await offsets.append(0, records({}, value), 0).committed;
  broker = await broker.restart('clean');
  offsets = new CoordinatorPartitions('__consumer_offsets', {
    replicas: broker.replicas,
    timers: broker.time,
    loadBytes: () => 1,
  });
  const { disk, coldReads } = broker.logs.directories[0]?.context ?? {};
  disk?.recordWrite(300);
  return vi.spyOn(coldReads as ColdReads, 'prefetch');
}

it('prefetches the records that it loads from a slow disk', async () => {
  const prefetch = await restartOnSlowDisk();
  expect([await load(0), prefetch.mock.calls.length]).toEqual([[0, 1], 1]);
});

it('repeats a prefetch that the log directory has dropped', async () => {
  const prefetch = await restartOnSlowDisk();
  prefetch.mockReturnValueOnce(new Promise(() => {}));
  const loading = load(0);
  await turn();
  broker.time.advance(500);
  expect([await loading, prefetch.mock.calls.length]).toEqual([[0, 1], 2]);
});

it('counts appends as topic traffic, like Kafka', () => {
  const batch = records({}, 'a', 'b');
  const { length } = batch;
  offsets.append(0, batch, 0);
  const metrics = broker.replicas.topicMetrics.of('__consumer_offsets');
  expect(metrics).toMatchObject({ produceRequests: 1, messagesIn: 2, bytesIn: length });
});

it('rejects stale epochs and partitions that are not hosted', () => {
  broker.apply(partitionChange(topicId(0), 0, { leader: 1 }));
  expect(() => offsets.append(0, records({}, 'a'), 0)).toThrow(
    expect.objectContaining({ code: ErrorCode.FENCED_LEADER_EPOCH }),
  );
  expect(() => offsets.append(7, records({}, 'a'), 0)).toThrow(
    expect.objectContaining({ code: ErrorCode.NOT_LEADER_OR_FOLLOWER }),
  );
});

it('fails uncommitted writes when leadership is lost', async () => {
  const { committed } = offsets.append(0, records({}, 'a'), 0);
  const failed = expect(committed).rejects.toMatchObject({ code: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  broker.apply(partitionChange(topicId(0), 0, { leader: 2 }));
  await failed;
});

it('loads whole batches in chunks and skips deleted records', async () => {
  broker.apply(partitionChange(topicId(0), 1, { isr: [1] }));
  const partition = broker.partition('__consumer_offsets', 1);
  for (let n = 0; n < 6; n++) partition.append(records({}, 'x'.repeat(400_000)), false);
  expect(await load(1)).toEqual([0, 1, 2, 3, 4, 5]);
  partition.log.deleteRecordsBefore(4);
  expect(await load(1)).toEqual([4, 5]);
  expect(await load(0)).toEqual([]);
});

it('continues past records that retention deletes during the load', async () => {
  broker.apply(partitionChange(topicId(0), 1, { isr: [1] }));
  const partition = broker.partition('__consumer_offsets', 1);
  for (let n = 0; n < 6; n++) partition.append(records({}, 'x'.repeat(400_000)), false);
  const found: number[] = [];
  for await (const bytes of offsets.loader(1)()) {
    for (const batch of RecordBatch.all(Buffer.from(bytes))) found.push(batch.baseOffset);
    partition.log.deleteRecordsBefore(5);
  }
  expect(found).toEqual([0, 5]);
});

it('fails the load at a batch that overruns the log instead of skipping the rest', async () => {
  broker.apply(partitionChange(topicId(0), 1, { isr: [1] }));
  const { log } = broker.partition('__consumer_offsets', 1);
  const batch = records({}, 'a');
  for (let n = 0; n < 3; n++) log.appendAsLeader(records({}, 'a'), 0);
  log.highWatermark = 3;
  // The headers of batches that were just appended are not read again.
  broker.time.advance(2000);
  log.segments[0]?.log.get().writeSync(Buffer.of(1), 0, 1, batch.length + 9);
  await expect(load(1)).rejects.toMatchObject({ code: ErrorCode.CORRUPT_MESSAGE });
});

it('reads smaller chunks when several partitions load concurrently', async () => {
  broker.apply(partitionChange(topicId(0), 1, { isr: [1] }));
  const partition = broker.partition('__consumer_offsets', 1);
  for (let n = 0; n < 60; n++) partition.append(records({}, 'x'.repeat(10_000)), false);
  const largest = async () => {
    const sizes: number[] = [];
    for await (const { length } of offsets.loader(1)()) sizes.push(length);
    expect(sizes.reduce((sum, size) => sum + size)).toBe(partition.log.sizeInBytes);
    return Math.max(...sizes);
  };
  expect(await largest()).toBeGreaterThan(400_000);
  const together = await Promise.all(Array.from({ length: 8 }, largest));
  expect(Math.min(...together)).toBeLessThan(100_000);
  expect(await largest()).toBeGreaterThan(400_000);
});

it('waits for inherited records above the high watermark to commit, and excludes later appends', async () => {
  broker.apply(partitionChange(topicId(0), 1, { isr: [1] }));
  const partition = broker.partition('__consumer_offsets', 1);
  partition.append(records({}, 'committed'), false);
  broker.apply(partitionChange(topicId(0), 1, { isr: [1, 2] }));
  partition.append(records({}, 'found at the election'), false);
  let found: number[] | null = null;
  const loading = load(1).then((offsetsFound) => {
    found = offsetsFound;
  });
  await turn();
  expect(found).toBeNull();
  partition.append(records({}, 'its own'), false);
  broker.apply(partitionChange(topicId(0), 1, { isr: [1] }));
  await loading;
  expect(found).toEqual([0, 1]);
});

it('loads records after a compaction gap that contains the high watermark', async () => {
  broker.apply(partitionChange(topicId(0), 1, { isr: [1] }));
  const partition = broker.partition('__consumer_offsets', 1);
  partition.append(records({}, 'first'), false);
  broker.apply(partitionChange(topicId(0), 1, { isr: [1, 2] }));
  const later = Buffer.from(records({}, 'behind the gap'));
  setInt64At(later, 0, 10);
  partition.log.appendAsFollower(later);
  partition.log.highWatermark = 5;
  const loading = load(1);
  await turn();
  broker.apply(partitionChange(topicId(0), 1, { isr: [1] }));
  expect(await loading).toEqual([0, 10]);
});

it('aborts a waiting load when leadership is lost', async () => {
  broker.partition('__consumer_offsets', 1).append(records({}, 'not committed'), false);
  const loading = expect(load(1)).rejects.toMatchObject({ code: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  await turn();
  broker.apply(partitionChange(topicId(0), 1, { leader: 2 }));
  await loading;
});

it('resumes a load once a failed sync on a full disk succeeds', async () => {
  broker.apply(
    partitionChange(topicId(0), 1, { isr: [1] }),
    configRecord(2, '__consumer_offsets', 'flush.messages', '1'),
  );
  const { log } = broker.partition('__consumer_offsets', 1);
  const flush = log.flush.bind(log);
  log.flush = () => Promise.reject(new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, 'the disk is full'));
  await expect(offsets.append(1, records({}, 'a'), 0).committed).rejects.toThrow('KAFKA_STORAGE_ERROR');
  let found: number[] | null = null;
  const loading = load(1).then((offsetsFound) => {
    found = offsetsFound;
  });
  await turn();
  expect(found).toBeNull();
  log.flush = flush;
  broker.time.advance(500);
  await loading;
  expect(found).toEqual([0]);
});
