import fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { offsetName } from '../../../src/storage/file-names.ts';
import { batch } from '../support.ts';
import { a, b, open, request, useDirectories } from './managers.ts';

useDirectories();

/** Writes four segments of two records, and copies the partition directory after the third record. */
async function writeLog(isClean = true): Promise<void> {
  const { manager } = await open({ directories: [a] });
  const log = manager.getOrCreateLog(request('t'));
  for (let offset = 0; offset < 8; offset++) {
    if (offset > 0 && offset % 2 === 0) log.roll();
    log.appendAsLeader(batch(), offset);
    await log.flush();
    if (offset === 2) fs.cpSync(log.path, join(b, 't-0'), { recursive: true });
  }
  await (isClean ? manager.shutdown(42) : manager.tasks.rewriteCheckpoints());
  manager.abandon();
}

const markCleaned = () => fs.writeFileSync(join(a, 'cleaner-offset-checkpoint'), '0\n1\nt 0 6\n');
const forgetCleanShutdown = () => fs.rmSync(join(a, '.kafka_cleanshutdown'));

async function gapsAtNextStart({ leads = false } = {}) {
  const { manager } = await open({ directories: [a] });
  const gaps = manager.getLog('t', 0)?.gaps;
  const found = [gaps?.first, gaps?.mayBeShortened];
  if (leads) gaps?.accept();
  await manager.shutdown(42);
  return found;
}

const segmentPath = (baseOffset = 2) => join(a, 't-0', `${offsetName(baseOffset)}.log`);
const removeSegment = () => fs.rmSync(segmentPath());
const expireSegment = (offset: number) => fs.renameSync(segmentPath(offset), `${segmentPath(offset)}.deleted`);
const restoreCopy = () => fs.cpSync(join(b, 't-0'), join(a, 't-0'), { recursive: true });

describe.each([
  ['a clean shutdown', true],
  ['a crash', false],
])('after %s', (_, isClean) => {
  it.each([
    ['no gap in an untouched log', () => {}, null],
    ['the gap of a removed segment', removeSegment, 2],
    ['the gap of an old copy of the partition', restoreCopy, 3],
    [
      'the gap of a torn segment, and keeps the later ones',
      () => fs.truncateSync(segmentPath(), batch().length + 5),
      3,
    ],
  ])('finds %s', async (_name, change, gapAt) => {
    await writeLog(isClean);
    change();
    expect(await gapsAtNextStart()).toEqual([gapAt, gapAt !== null]);
  });
});

it('rebuilds leader epochs that were restored from an old copy', async () => {
  await writeLog();
  fs.cpSync(join(b, 't-0', 'leader-epoch-checkpoint'), join(a, 't-0', 'leader-epoch-checkpoint'));
  const { manager } = await open({ directories: [a] });
  expect(manager.getLog('t', 0)?.leaderEpochCache.entries).toHaveLength(8);
  manager.abandon();
});

it('does not take an index that a power failure has zeroed for a sign of Kafka', async () => {
  await writeLog(false);
  removeSegment();
  fs.writeFileSync(join(a, 't-0', `${offsetName(6)}.index`), Buffer.alloc(16));
  expect(await gapsAtNextStart()).toEqual([2, true]);
});

async function restoreUncleanedSegment() {
  await writeLog();
  const uncleaned = fs.readFileSync(segmentPath());
  fs.writeFileSync(segmentPath(), uncleaned.subarray(batch().length));
  expect(await gapsAtNextStart()).toEqual([null, false]);
  fs.writeFileSync(segmentPath(), uncleaned);
}

it('distrusts the records after a segment that was restored to its state before compaction, until it leads', async () => {
  await restoreUncleanedSegment();
  expect(await gapsAtNextStart()).toEqual([4, true]);
  expect(await gapsAtNextStart()).toEqual([4, true]);
  expect(await gapsAtNextStart({ leads: true })).toEqual([4, true]);
  expect(await gapsAtNextStart()).toEqual([null, false]);
});

it('warns after a crash if a compacted segment has grown', async () => {
  await restoreUncleanedSegment();
  forgetCleanShutdown();
  markCleaned();
  const { manager, logger } = await open({ directories: [a] });
  expect(logger.matching(/have changed since the last checkpoint/)).toHaveLength(1);
  expect(manager.getLog('t', 0)?.gapAt).toBeNull();
  manager.abandon();
});

it('warns after a crash if a segment which Kafka wrote was removed', async () => {
  await writeLog();
  fs.rmSync(join(a, '.lock'));
  await gapsAtNextStart();
  forgetCleanShutdown();
  removeSegment();
  const { manager, logger } = await open({ directories: [a] });
  expect(logger.matching(/have changed since the last checkpoint/)).toHaveLength(1);
  manager.abandon();
});

it.each([
  ['a restored segment', restoreUncleanedSegment, 8],
  ['an emptied segment', () => writeLog().then(() => fs.truncateSync(segmentPath())), 2],
])('ignores the listed gap of %s once the log has new records', async (_, damage, end) => {
  await damage();
  await gapsAtNextStart();
  const { manager } = await open({ directories: [a] });
  vi.spyOn(manager.tasks, 'eachDirectory').mockResolvedValue(false);
  const log = manager.getOrCreateLog(request('t'));
  log.truncateTo(end);
  log.gaps.accept();
  log.appendAsLeader(batch(), 8);
  await log.flush();
  manager.abandon();
  expect((await gapsAtNextStart())[0]).toBeNull();
});

async function shortenBeforeEmptySegment() {
  await writeLog();
  fs.truncateSync(segmentPath(4), batch().length);
  fs.truncateSync(segmentPath(6));
}

it.each([
  ['a restored segment', restoreUncleanedSegment],
  ['a removed segment', () => writeLog().then(removeSegment)],
  ['a segment before an empty one', shortenBeforeEmptySegment],
])('does not find the gap of %s again if the replica is killed soon after it began to lead', async (_, damage) => {
  await damage();
  await gapsAtNextStart();
  const { manager } = await open({ directories: [a] });
  const { gaps } = manager.getOrCreateLog(request('t'));
  gaps.accept();
  await gaps.checkpointing?.done;
  manager.abandon();
  expect(await gapsAtNextStart()).toEqual([null, false]);
});

it('finds a gap at every start until the replica has led with it', async () => {
  await writeLog();
  removeSegment();
  await gapsAtNextStart();
  expect((await gapsAtNextStart({ leads: true }))[0]).toBe(2);
  expect(await gapsAtNextStart()).toEqual([null, false]);
});

it("accepts the gaps that Kafka's cleaner has left since", async () => {
  await writeLog();
  removeSegment();
  fs.rmSync(join(a, '.lock'));
  expect(await gapsAtNextStart()).toEqual([null, false]);
  expect(await gapsAtNextStart()).toEqual([null, false]);

  // The cleaner rewrites the segment before the gap, and the node crashes.
  fs.writeFileSync(segmentPath(0), fs.readFileSync(segmentPath(0)).subarray(batch().length));
  forgetCleanShutdown();
  expect(await gapsAtNextStart()).toEqual([null, false]);
});

it('does not find an accepted gap again when it rebuilds the leader epochs', async () => {
  await writeLog();
  removeSegment();
  await gapsAtNextStart({ leads: true });
  fs.cpSync(join(b, 't-0', 'leader-epoch-checkpoint'), join(a, 't-0', 'leader-epoch-checkpoint'));
  expect(await gapsAtNextStart()).toEqual([null, true]);
});

it('remembers a restored segment until retention has deleted it', async () => {
  await restoreUncleanedSegment();
  await gapsAtNextStart();
  const deleteBefore = (offset: number) =>
    fs.writeFileSync(join(a, 'log-start-offset-checkpoint'), `0\n1\nt 0 ${offset}\n`);
  deleteBefore(2);
  fs.rmSync(segmentPath(0));
  expect((await gapsAtNextStart())[0]).toBe(4);
  deleteBefore(4);
  fs.rmSync(segmentPath(2));
  expect((await gapsAtNextStart())[0]).toBeNull();
});

it('does not warn after a crash about the segments that retention has deleted', async () => {
  await writeLog();
  const { manager } = await open({ directories: [a] });
  const log = manager.getOrCreateLog(request('t'));
  log.highWatermark = 4;
  log.updateConfig({ ...log.config, retentionBytes: 0 });
  await manager.tasks.deleteOldSegments();
  manager.abandon();
  const next = await open({ directories: [a] });
  expect(next.manager.getLog('t', 0)?.logStartOffset).toBe(4);
  expect(next.logger.matching(/were removed/)).toEqual([]);
  next.manager.abandon();
});

it.each([
  ['a clean shutdown', () => writeLog()],
  ['a crash', () => writeLog(false)],
  ['other damage', () => writeLog().then(() => fs.rmSync(segmentPath(4)))],
])('finds after %s that the oldest segment was removed, until the replica leads', async (_, prepare) => {
  await prepare();
  fs.rmSync(segmentPath(0));
  expect(await gapsAtNextStart()).toEqual([0, true]);
  const { manager, logger } = await open({ directories: [a] });
  expect(logger.matching(/offsets 0 to 1 were removed.*To free the space for good/)).toHaveLength(1);
  manager.getLog('t', 0)?.gaps.accept();
  expect(logger.matching(/t-0 continues without offsets 0 to 1/)).toHaveLength(1);
  await manager.shutdown(42);
  expect(await gapsAtNextStart()).toEqual([null, false]);
});

it('finds a removed start after a full disk has kept the list from being replaced', async () => {
  await writeLog();
  const list = join(a, '.kts_segment_checkpoint');
  const { manager } = await open({ directories: [a] });
  const log = manager.getOrCreateLog(request('t'));
  log.roll();
  const { replaceFile } = nodeFiles;
  const full = vi.spyOn(nodeFiles, 'replaceFile').mockImplementation(async (file, content) => {
    if (file === list) throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
    await replaceFile(file, content);
  });
  await manager.shutdown(42);
  full.mockRestore();
  expect(fs.existsSync(list)).toBe(false);
  fs.rmSync(segmentPath(0));
  expect(await gapsAtNextStart()).toEqual([0, true]);
  expect(fs.readdirSync(a).filter((name) => name.includes('outdated'))).toEqual([]);
});

it.each([1, 2])('finds a removed start in a log that has rolled since its recovery point %i', async (offset) => {
  await writeLog(false);
  fs.rmSync(join(a, '.kts_segment_checkpoint'));
  fs.writeFileSync(join(a, 'recovery-point-offset-checkpoint'), `0\n1\nt 0 ${offset}\n`);
  fs.rmSync(segmentPath(0));
  expect(await gapsAtNextStart()).toEqual([0, true]);
});

it('counts the rest of a gap whose first records have been deleted', async () => {
  await writeLog();
  removeSegment();
  fs.writeFileSync(join(a, 'log-start-offset-checkpoint'), '0\n1\nt 0 3\n');
  const { manager } = await open({ directories: [a] });
  expect(manager.getLog('t', 0)?.gaps.firstMissing()).toBe(3);
  manager.abandon();
});

it('does not take a log whose records have all expired for damage after a crash', async () => {
  await writeLog();
  const { manager } = await open({ directories: [a] });
  const log = manager.getOrCreateLog(request('t'));
  log.highWatermark = 8;
  log.updateConfig({ ...log.config, retentionBytes: 0 });
  await manager.tasks.deleteOldSegments();
  await log.flush();
  await manager.tasks.rewriteCheckpoints();
  manager.abandon();
  for (const name of fs.readdirSync(log.path)) if (name.endsWith('.deleted')) fs.rmSync(join(log.path, name));
  expect([log.logStartOffset, await gapsAtNextStart()]).toEqual([8, [null, false]]);
});

it('does not take a retention pass that a crash has interrupted for damage', async () => {
  await writeLog(false);
  expireSegment(0);
  expect(await gapsAtNextStart()).toEqual([null, false]);
});

it('does not miss the segments of deleted records', async () => {
  await writeLog();
  fs.writeFileSync(join(a, 'log-start-offset-checkpoint'), '0\n1\nt 0 3\n');
  fs.rmSync(segmentPath(0));
  expect(await gapsAtNextStart()).toEqual([null, false]);
});

it('reports a corrupt checkpoint and opens the logs', async () => {
  await writeLog();
  fs.writeFileSync(join(a, '.kts_segment_checkpoint'), '0\n7\n');
  const { manager, logger } = await open({ directories: [a] });
  expect(manager.getLog('t', 0)?.logEndOffset).toBe(8);
  expect(logger.matching(/does not check the logs for missing segments/)).toHaveLength(1);
  manager.abandon();
});
