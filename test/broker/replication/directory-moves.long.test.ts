import { resolve } from 'node:path';
import { expect, it, vi } from 'vitest';
import { LOST_DIR, UNASSIGNED_DIR } from '../../../src/base/uuid.ts';
import { CLIENT_ORIGIN } from '../../../src/protocol/batch/append-origin.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { LogDirectory } from '../../../src/storage/directories/log-directory.ts';
import { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { batch, readAll } from '../../storage/support.ts';
import { configRecord, DIRECTORY_IDS, partitionChange, records, topicId, topicRecords, turn } from '../harness.ts';
import {
  announce,
  assign,
  broker,
  idOf,
  log,
  move,
  namesIn,
  other,
  start,
  told,
  turns,
  useBroker,
  values,
} from './moving-broker.ts';

useBroker();

it('copies the log, notifies the controller and switches when the metadata confirms it', async () => {
  broker.append('t', ...Array.from({ length: 30 }, () => 'x'.repeat(100_000)));
  broker.append('t', 'a', 'b');
  const [from, to] = [log().directory, other()];
  const before = broker.assigned.length;
  expect(await move(to)).toBe(ErrorCode.NONE);
  await told(before + 1);
  expect(broker.assigned.at(-1)).toEqual([topicId(0), 0, idOf(to)]);
  expect(log().directory).toBe(from);
  broker.append('t', 'while it waits');
  const bytes = log().sizeInBytes;
  const epochs = log().leaderEpochCache.entries;
  assign(to);
  expect(log().directory).toBe(to);
  expect(values()).toEqual(Array.from({ length: 33 }, (_, offset) => offset));
  expect([log().highWatermark, log().sizeInBytes, log().leaderEpochCache.entries]).toEqual([33, bytes, epochs]);
  broker.append('t', 'behind it');
  expect(log().logEndOffset).toBe(34);
  expect(namesIn(to)).toEqual(['t-0']);
  expect(namesIn(from)).toEqual([expect.stringMatching(/^t-0\.[0-9a-f]{32}-delete$/)]);
});

it('reports both logs during the move', async () => {
  broker.append('t', 'a');
  broker.moveQuota.isExceeded = true;
  await move(other());
  const { results } = await broker.ask(35, 4, { topics: null }).answer;
  // biome-ignore lint/suspicious/noExplicitAny: responses of any API, checked field by field
  const found = results.flatMap(({ logDir, topics }: any) =>
    // biome-ignore lint/suspicious/noExplicitAny: as above
    topics.flatMap(({ partitions }: any) => partitions.map((one: any) => [logDir, one.offsetLag, one.isFutureKey])),
  );
  expect(found).toEqual(
    expect.arrayContaining([
      [log().directory, 0, false],
      [other(), 1, true],
    ]),
  );
});

it('yields after each chunk, however many replicas are moving', async () => {
  broker.apply(...topicRecords('many', { id: topicId(3), partitions: 20 }));
  const all = broker.replicas.partitionsOf('many');
  for (const partition of all) partition.append(records({}, 'a'), false);
  const before = broker.assigned.length;
  const soon = vi.spyOn(broker.time, 'soon');
  const copied = vi.fn<(bytes: number) => void>();
  broker.moveQuota.record = copied;
  for (const partition of all) {
    broker.moves.begin(partition, broker.directories.find((path) => path !== partition.log.directory) as string);
  }
  await turns();
  expect(copied).toHaveBeenCalledTimes(all.length);
  // One turn for the copy and one for notifying the controller.
  expect(soon.mock.calls.length).toBeGreaterThanOrEqual(2 * all.length);
  await told(before + all.length);
  // Switching one log must not write the epochs of all logs.
  const writes = vi.spyOn(UnifiedLog.prototype, 'writeEpochs');
  const moved = broker.assigned.slice(before);
  broker.apply(...moved.map(([id, partition, to]) => partitionChange(id, partition, { directories: [to] })));
  const count = writes.mock.calls.length;
  writes.mockRestore();
  expect(all.map(({ id, log }) => [topicId(3), id, log.directoryId]).sort()).toEqual(moved.sort());
  expect(count).toBe(all.length);
});

it('waits while the quota is exhausted', async () => {
  broker.append('t', 'a');
  broker.moveQuota.isExceeded = true;
  await move(other());
  const before = broker.assigned.length;
  await turns();
  expect(broker.logs.futures.get('t-0')?.logEndOffset).toBe(0);
  broker.moveQuota.isExceeded = false;
  await told(before + 1);
  expect(broker.logs.futures.get('t-0')?.logEndOffset).toBe(1);
});

it('waits while records may be missing from the log', async () => {
  broker.append('t', 'a');
  const gap = vi.spyOn(log(), 'gapAt', 'get').mockReturnValue(0);
  await move(other());
  const before = broker.assigned.length;
  await turns();
  expect(broker.logs.futures.get('t-0')?.logEndOffset).toBe(0);
  gap.mockRestore();
  await told(before + 1);
  expect(broker.logs.futures.get('t-0')?.logEndOffset).toBe(1);
});

it('rejects unknown directories, offline directories and replicas that are not hosted', async () => {
  expect(await move('/nowhere')).toBe(ErrorCode.LOG_DIR_NOT_FOUND);
  expect(await move(other(), 'u')).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  broker.apply(...topicRecords('u', { id: topicId(1), replicas: [2], leader: 2 }));
  expect(await move(other(), 'u')).toBe(ErrorCode.REPLICA_NOT_AVAILABLE);
  broker.logs.failDirectory(other(), 'the disk is gone', new Error('EIO'));
  expect(await move(other())).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
});

it('is cancelled by a move to the current directory, and the controller is notified', async () => {
  broker.append('t', 'a');
  const [from, to] = [log().directory, other()];
  await announce(to);
  expect(await move(from)).toBe(ErrorCode.NONE);
  expect(broker.logs.futures.get('t-0')).toBeNull();
  assign(to);
  expect(log().directory).toBe(from);
  expect(broker.assigned.at(-1)).toEqual([topicId(0), 0, idOf(from)]);
  await vi.waitFor(async () => {
    await turns();
    expect(namesIn(to)).toEqual([]);
  }, 30_000);
});

it('follows a log that is truncated and rewritten', async () => {
  broker.append('t', 'a', 'b', 'c');
  const [from, to] = [log().directory, other()];
  const before = await announce(to);
  log().truncateTo(1);
  log().appendAsLeader(records({}, 'd'), 5);
  log().appendAsLeader(records({}, 'e'), 5);
  log().appendAsLeader(records({}, 'f'), 5);
  await turns();
  const shape = readAll(log()).map(({ baseOffset, partitionLeaderEpoch }) => [baseOffset, partitionLeaderEpoch]);
  // The checkpoint of the copy describes the truncated records, so the copy is synced again.
  assign(to);
  expect(log().directory).toBe(from);
  assign(from);
  await told(before + 3);
  assign(to);
  expect(log().directory).toBe(to);
  expect(readAll(log()).map((one) => [one.baseOffset, one.partitionLeaderEpoch])).toEqual(shape);
});

it('starts mid-batch if the log does', async () => {
  for (let i = 0; i < 4; i++) broker.partition('t').append(records({}, 'a', 'b', 'c'), false);
  log().deleteRecordsBefore(4);
  const to = other();
  await announce(to);
  assign(to);
  expect([log().directory, log().logStartOffset, log().logEndOffset]).toEqual([to, 4, 12]);
});

it('does not restore records deleted after the copy caught up', async () => {
  broker.append('t', 'a', 'b', 'c');
  const to = other();
  await announce(to);
  broker.partition('t').deleteRecordsBefore(2);
  assign(to);
  expect([log().directory, log().logStartOffset, log().logEndOffset]).toEqual([to, 2, 3]);
});

it('notifies the controller again when another assignment superseded the first', async () => {
  broker.append('t', 'a');
  const to = other();
  const before = await announce(to);
  // The disk was full, so the replica left the ISR.
  broker.apply(partitionChange(topicId(0), 0, { directories: [LOST_DIR] }));
  await told(before + 3);
  expect(broker.assigned.slice(before).map(([, , id]) => id)).toEqual([idOf(to), idOf(log().directory), idOf(to)]);
});

it('does not copy a whole log at once when the controller knows of the move from before a kill', async () => {
  broker.append('t', 'a', 'b');
  const [from, to] = [log().directory, other()];
  broker.moveQuota.isExceeded = true;
  await move(to);
  const before = broker.assigned.length;
  assign(to);
  expect(log().directory).toBe(from);
  expect(broker.assigned.slice(before)).toEqual([[topicId(0), 0, idOf(from)]]);
  broker.moveQuota.isExceeded = false;
  assign(from);
  await told(before + 2);
  assign(to);
  expect([log().directory, log().logEndOffset]).toEqual([to, 2]);
});

it('keeps copying in chunks when much was appended after notifying the controller', async () => {
  const [from, to] = [log().directory, other()];
  const before = await announce(to);
  broker.moveQuota.isExceeded = true;
  broker.append('t', ...Array.from({ length: 20 }, () => 'x'.repeat(1_000_000)));
  assign(to);
  expect(log().directory).toBe(from);
  broker.moveQuota.isExceeded = false;
  // An unrelated change arrives before the controller is notified.
  broker.apply(partitionChange(topicId(0), 0, { leader: 1 }));
  const future = broker.logs.futures.get('t-0') as UnifiedLog;
  const flush = vi.spyOn(future, 'flush');
  while (future.logEndOffset < 20) await turns();
  await turns();
  expect(flush).not.toHaveBeenCalled();
  expect(broker.assigned.slice(before).map(([, , id]) => id)).toEqual([idOf(to), idOf(from), idOf(from)]);
  assign(from);
  await told(before + 4);
  expect(broker.assigned.at(-1)).toEqual([topicId(0), 0, idOf(to)]);
  assign(to);
  expect([log().directory, log().logEndOffset]).toEqual([to, 20]);
});

it('ends when its topic is deleted', async () => {
  broker.append('t', 'a');
  const to = other();
  await move(to);
  broker.apply(partitionChange(topicId(0), 0, { replicas: [2], isr: [2], leader: 2, directories: [DIRECTORY_IDS[0]] }));
  expect(broker.logs.futures.get('t-0')).toBeNull();
  await vi.waitFor(async () => {
    await turns();
    expect(namesIn(to)).toEqual([]);
  }, 30_000);
});

it('can be cancelled while the copy is syncing', async () => {
  broker.apply(configRecord(2, 't', 'flush.messages', '1'));
  broker.append('t', ...Array.from({ length: 30 }, () => 'x'.repeat(100_000)));
  const from = log().directory;
  broker.moveQuota.record = () => {
    broker.moveQuota.isExceeded = (broker.logs.futures.get('t-0')?.logEndOffset ?? 0) >= 20;
  };
  await move(other());
  await turn();
  expect(broker.logs.futures.get('t-0')?.logEndOffset).toBe(20);
  await move(from);
  await turns();
  expect(namesIn(from)).toEqual(['t-0']);
});

it('continues when the flush of a cancelled attempt fails', async () => {
  broker.append('t', 'a');
  const [from, to] = [log().directory, other()];
  const flushed = Promise.withResolvers<void>();
  broker.moveQuota.isExceeded = true;
  await move(to);
  const flush = vi.spyOn(broker.logs.futures.get('t-0') as UnifiedLog, 'flush').mockReturnValue(flushed.promise);
  broker.moveQuota.isExceeded = false;
  await turns();
  expect(flush).toHaveBeenCalledOnce();
  await move(from);
  await move(to);
  flushed.reject(new Error('the log is closed'));
  await turns();
  expect(broker.logs.futures.get('t-0')?.directory).toBe(to);
});

it('does not switch before the renames of earlier moves are durable', async () => {
  broker.append('t', 'a');
  const [from, to] = [log().directory, other()];
  const synced = Promise.withResolvers<void>();
  const source = broker.logs.directories.find(({ path }) => path === from) as LogDirectory;
  const sync = vi.spyOn(source, 'syncNames').mockReturnValueOnce(synced.promise);
  const before = broker.assigned.length;
  await move(to);
  while (sync.mock.calls.length === 0) await turns();
  await turns();
  expect(broker.assigned).toHaveLength(before);
  // The metadata confirms an earlier move that was cancelled.
  assign(to);
  expect(log().directory).toBe(from);
  synced.resolve();
  assign(from);
  await told(before + 2);
  assign(to);
  expect(log().directory).toBe(to);
});

it('recognizes the retries of an open transaction whose records were deleted before the move', async () => {
  const append = () => {
    const guard = log().producers.startVerification(7, 0, 0, false);
    const bytes = batch({ producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true });
    return log().appendAsLeader(bytes, log().latestEpoch, { ...CLIENT_ORIGIN, guard });
  };
  append();
  log().updateHighWatermark(1);
  log().deleteRecordsBefore(1);
  const to = other();
  await announce(to);
  assign(to);
  expect([log().directory, append().duplicate]).toEqual([to, true]);
});

it('completes a running flush in the new directory', async () => {
  const to = other();
  await announce(to);
  broker.append('t', 'a');
  const flushed = log().flush();
  assign(to);
  await flushed;
  expect([log().directory, log().recoveryPoint]).toEqual([to, 1]);
});

it('syncs the copy in the background while it waits for the controller', async () => {
  await announce(other());
  broker.append('t', 'a', 'b');
  await turns();
  await vi.waitFor(() => expect(broker.logs.futures.get('t-0')?.recoveryPoint).toBe(2), 30_000);
});

it('switches only when a deletion since the announcement is durable in the new directory', async () => {
  broker.append('t', 'a', 'b');
  const [from, to] = [log().directory, other()];
  const before = await announce(to);
  log().deleteRecordsBefore(1);
  await log().start.checkpoint();
  assign(to);
  expect(log().directory).toBe(from);
  assign(from);
  await told(before + 3);
  assign(to);
  expect([log().directory, log().start.durableOffset]).toEqual([to, 1]);
});

it("acknowledges no flush or deletion before the source's rename is durable", async () => {
  broker.append('t', 'a');
  const [from, to] = [log().directory, other()];
  await announce(to);
  const synced = Promise.withResolvers<void>();
  const source = broker.logs.directories.find(({ path }) => path === from) as LogDirectory;
  vi.spyOn(source, 'syncNames').mockReturnValue(synced.promise);
  assign(to);
  broker.append('t', 'b');
  log().deleteRecordsBefore(1);
  const done = Promise.all([log().flush(), log().start.checkpoint()]);
  await broker.logs.tasks.checkpointOffsets();
  await turns();
  expect([log().directory, log().recoveryPoint, log().start.durableOffset]).toEqual([to, 0, 0]);
  synced.resolve();
  await done;
  expect([log().recoveryPoint, log().start.durableOffset]).toEqual([2, 1]);
});

it('creates a later replica in the directory that was last requested for it', async () => {
  await move(other(), 'u');
  await move(log().directory, 'u');
  broker.apply(...topicRecords('u', { id: topicId(1), directories: [UNASSIGNED_DIR] }));
  expect(broker.partition('u').log.directory).toBe(log().directory);
});

it.each([
  [213, ErrorCode.NONE],
  [214, ErrorCode.INVALID_TOPIC_EXCEPTION],
])("moves a replica only if the future log's name can hold a topic name of %i characters", async (length, code) => {
  const name = 'x'.repeat(length);
  broker.apply(...topicRecords(name, { id: topicId(1) }));
  expect(await move(other(), name)).toBe(code);
});

it('accepts a relative directory in its relative and its absolute form', async () => {
  await start({ hasRelativePaths: true });
  expect([await move(resolve(other())), await move(other())]).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
});
