/** Replica moves between log directories that meet a restart or a failing disk. */
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { FaultyFiles } from '../../storage/faulty-files.ts';
import { batch } from '../../storage/support.ts';
import { DIRECTORY_IDS, partitionChange, topicId } from '../harness.ts';
import {
  announce,
  assign,
  broker,
  idOf,
  log,
  move,
  namesIn,
  other,
  restart,
  start,
  told,
  turns,
  useBroker,
} from './moving-broker.ts';

useBroker();

it('ends and keeps the log when the destination disk fails', async () => {
  broker.append('t', 'a');
  const from = log().directory;
  await move(other());
  broker.logs.failDirectory(other(), 'the disk is gone', new Error('EIO'));
  broker.append('t', 'b');
  expect([log().directory, log().logEndOffset, broker.logs.futures.get('t-0')]).toEqual([from, 2, null]);
});

it('ends and keeps the log when the destination disk fails in the last step', async () => {
  const files = new FaultyFiles();
  await start({ files });
  broker.append('t', 'a');
  const [from, to] = [log().directory, other()];
  const before = await announce(to);
  files.failWith({ operation: 'rename', path: /-future$/, code: 'EROFS' });
  assign(to);
  broker.append('t', 'b');
  expect([log().directory, log().logEndOffset, namesIn(from)]).toEqual([from, 2, ['t-0']]);
  expect(broker.assigned.slice(before).map(([, , id]) => id)).toEqual([idOf(to), idOf(from)]);
});

it('starts again after the source disk failed in the last step', async () => {
  const files = new FaultyFiles();
  await start({ files });
  broker.append('t', 'a');
  const to = other();
  await announce(to);
  files.failWith({ operation: 'rename', path: /t-0$/, code: 'EIO' });
  assign(to);
  await turns();
  expect(namesIn(to)).toEqual([expect.stringMatching(/-future$/)]);
  await restart('killed');
  expect(log().logEndOffset).toBe(1);
});

it('keeps the copy and the last deletion when the source disk fails', async () => {
  broker.append('t', 'a', 'b');
  const [from, to] = [log().directory, other()];
  await announce(to);
  log().deleteRecordsBefore(1);
  broker.logs.failDirectory(from, 'the disk is gone', new Error('EIO'));
  await broker.logs.tasks.checkpointOffsets();
  fs.rmSync(from, { recursive: true });
  await restart('killed');
  expect([log().directory, log().logStartOffset, log().logEndOffset]).toEqual([to, 1, 2]);
});

it.each([1, 3])('saves a deletion before offset %i in a throttled copy', async (startOffset) => {
  broker.append('t', 'a', 'b');
  const [from, to] = [log().directory, other()];
  await announce(to);
  broker.moveQuota.isExceeded = true;
  broker.append('t', 'c', 'd');
  log().deleteRecordsBefore(startOffset);
  const future = broker.logs.futures.get('t-0') as UnifiedLog;
  while (future.start.durableOffset < startOffset) await turns();
  broker.logs.abandon();
  fs.rmSync(from, { recursive: true });
  await restart('killed');
  expect([log().logStartOffset, log().logEndOffset]).toEqual([startOffset, Math.max(startOffset, 2)]);
  expect(broker.logger.matching(/^WARN/)).toEqual([expect.stringMatching(/the copy may lack records$/)]);
});

it('renames the copy of a failed disk to stray when the replica is reassigned', async () => {
  broker.append('t', 'a');
  const [from, to] = [log().directory, other()];
  await announce(to);
  broker.logs.failDirectory(from, 'the disk is gone', new Error('EIO'));
  broker.apply(partitionChange(topicId(0), 0, { replicas: [2], isr: [2], leader: 2, directories: [DIRECTORY_IDS[0]] }));
  expect(namesIn(to)).toEqual([expect.stringMatching(/-stray$/)]);
});

it.each([2, 3])('knows a producer before offset %i after the copy has rolled and was killed', async (startOffset) => {
  const timestamp = broker.time.nowMs();
  const append = () =>
    log().appendAsLeader(
      batch({ producerId: 7, producerEpoch: 0, baseSequence: 0, records: 2, timestamp }),
      log().latestEpoch,
    );
  log().updateConfig({ ...log().config, segmentBytes: 1000 });
  append();
  for (let i = 0; i < 4; i++)
    log().appendAsLeader(batch({ records: 2, valueBytes: 300, timestamp }), log().latestEpoch);
  log().updateHighWatermark(10);
  log().deleteRecordsBefore(startOffset);
  const to = other();
  await announce(to);
  assign(to);
  await restart('killed');
  expect([log().directory, log().segments.length, append().duplicate]).toEqual([to, 4, true]);
});

it.each(['clean', 'killed'] as const)('restarts after a shutdown (%s)', async (how) => {
  broker.append('t', 'a', 'b');
  const to = other();
  broker.moveQuota.isExceeded = true;
  await move(to);
  await restart(how);
  const before = broker.assigned.length;
  await told(before + 1);
  expect(broker.assigned.at(-1)).toEqual([topicId(0), 0, idOf(to)]);
  assign(to);
  expect([log().directory, log().logEndOffset]).toEqual([to, 2]);
  await vi.waitFor(async () => {
    await turns();
    expect(namesIn(to)).toEqual(['t-0']);
  }, 30_000);
});

it('is completed at startup if the node was killed in the last step', async () => {
  broker.append('t', 'a', 'b');
  const [from, to] = [log().directory, other()];
  await announce(to);
  const future = broker.logs.futures.get('t-0')?.path as string;
  broker.logs.abandon();
  fs.renameSync(join(from, 't-0'), join(from, `t-0.${'0'.repeat(32)}-delete`));
  expect(fs.existsSync(future)).toBe(true);
  await restart('killed');
  expect([log().directory, log().logEndOffset]).toEqual([to, 2]);
});

it.each([2, 4])('recognizes retries of %i batches that were deleted before the move', async (deleted) => {
  const append = (baseSequence: number) =>
    log().appendAsLeader(
      batch({ producerId: 7, producerEpoch: 0, baseSequence, timestamp: broker.time.nowMs() }),
      log().latestEpoch,
    );
  for (let sequence = 0; sequence < 4; sequence++) append(sequence);
  log().updateHighWatermark(4);
  log().deleteRecordsBefore(deleted);
  await restart('clean');
  const to = other();
  await announce(to);
  assign(to);
  expect(log().directory).toBe(to);
  expect(append(1)).toMatchObject({ duplicate: true, baseOffset: 1 });
  append(4);
  log().truncateTo(deleted);
  expect(append(deleted)).toMatchObject({ duplicate: false, baseOffset: deleted });
  await restart('killed');
  expect(append(1)).toMatchObject({ duplicate: true, baseOffset: 1 });
});

it.each([
  ['EIO', 1],
  ['EMFILE', 2],
])('keeps the log when the last sync fails with %s', async (code, liveDirectories) => {
  const files = new FaultyFiles();
  await start({ files });
  const [from, to] = [log().directory, other()];
  await announce(to);
  broker.append('t', 'a');
  await log().flush();
  files.failWith({ operation: 'sync', path: /-future/, code });
  assign(to);
  expect(broker.logs.liveDirectories).toHaveLength(liveDirectories);
  expect([log().directory, log().logEndOffset, namesIn(from)]).toEqual([from, 1, ['t-0']]);
});

it('chooses the assigned copy if a power failure has left two future logs', async () => {
  broker.append('t', 'a');
  const [from, to] = broker.directories as [string, string];
  const future = `t-0.${'0'.repeat(32)}-future`;
  fs.cpSync(join(from, 't-0'), join(from, future), { recursive: true });
  broker.append('t', 'b');
  assign(to);
  broker.logs.abandon();
  fs.renameSync(join(from, 't-0'), join(to, future));
  await restart('killed');
  broker.logs.renameStrays(() => idOf(to));
  expect([namesIn(from), namesIn(to)]).toEqual([[expect.stringMatching(/-stray$/)], ['t-0']]);
});

it('reports a move that ends because its checkpoints do not fit on the disk', async () => {
  const files = new FaultyFiles();
  await start({ files });
  broker.append('t', 'a');
  files.failWith({ operation: 'replace', path: /recovery-point/, code: 'ENOSPC' });
  await move(other());
  while (broker.logs.futures.get('t-0') !== null) await turns();
  expect(broker.logger.matching(/^ERROR Failed to move the log of t-0 .* a disk is full/)).toHaveLength(1);
});
