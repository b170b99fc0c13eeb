import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { LOST_DIR, UNASSIGNED_DIR } from '../../../src/base/uuid.ts';
import type { LogDirectory } from '../../../src/storage/directories/log-directory.ts';
import type { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { LogManagerOptions } from '../../../src/storage/directories/log-manager-options.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { FaultyFiles } from '../faulty-files.ts';
import { batch } from '../support.ts';
import { a, b, DIR_A, DIR_B, open, request, useDirectories } from './managers.ts';

useDirectories();

const managers: LogManager[] = [];

afterEach(() => {
  for (const manager of managers.splice(0)) manager.abandon();
});

/** Kills the running node, and starts it again. */
async function restart(overrides: Partial<LogManagerOptions> = {}) {
  managers.at(-1)?.abandon();
  const opened = await open(overrides);
  managers.push(opened.manager);
  return opened;
}

function append(log: UnifiedLog, epochs: readonly number[]): void {
  for (const epoch of epochs) log.appendAsLeader(batch(), epoch);
  log.updateHighWatermark(log.logEndOffset);
}

/** Leaves a log in `a` and its synced copy in `b`. Each has one record for each of the given leader epochs. */
async function interruptMove(current: readonly number[], copy: readonly number[], { deletedInCopy = 0 } = {}) {
  const { manager } = await restart();
  const log = manager.getOrCreateLog(request('t', 0, { directoryId: DIR_A }));
  const future = manager.futures.create(log, manager.directories[1] as LogDirectory);
  append(log, current);
  append(future, copy);
  future.deleteRecordsBefore(deletedInCopy);
  await manager.futures.sync(log, future);
  return { manager, log, future };
}

const kindsIn = (directory: string) =>
  fs.globSync('t-0*', { cwd: directory }).map((name) => /-([a-z]+)$/.exec(name)?.[1] ?? 'current');

function served(manager: LogManager, assigned: string) {
  manager.renameStrays(() => assigned);
  const log = manager.getLog('t', 0);
  return [log?.directory, log?.logStartOffset, log?.logEndOffset];
}

function withoutDirectory(path: string): { files: FaultyFiles } {
  const files = new FaultyFiles();
  files.failWith({ operation: 'read', path: new RegExp(`${path.slice(-1)}.meta\\.properties$`), code: 'EIO' });
  return { files };
}

it.each([
  ['more records', [0, 0, 0], [0, 0]],
  ['the same records', [0, 0], [0, 0]],
  ['replaced the last records', [0, 1], [0, 0, 0]],
])('starts the move over if the current log has %s', async (_, current, copy) => {
  await interruptMove(current, copy);
  const { manager } = await restart();
  expect(served(manager, DIR_B)).toEqual([a, 0, current.length]);
  expect([kindsIn(b), manager.futures.takeInterrupted('t-0')]).toEqual([['delete'], b]);
});

it.each([
  ['more records', [0], [0, 0, 0], 0],
  ['records of a later leader', [0, 0], [0, 1], 0],
  ['a later start', [0, 0], [0, 0], 1],
])('serves the assigned copy if it has %s, and keeps the outdated log', async (_, current, copy, deletedInCopy) => {
  await interruptMove(current, copy, { deletedInCopy });
  expect((await restart()).logger.matching(/^WARN The copy in .* is newer than /)).toHaveLength(1);
  // This start was killed before it had the metadata.
  const { manager } = await restart();
  expect(served(manager, DIR_B)).toEqual([b, deletedInCopy, copy.length]);
  expect(kindsIn(a)).toEqual(['stray']);
});

it('keeps a longer copy as stray if the metadata does not name its directory', async () => {
  await interruptMove([0], [0, 0]);
  const { manager } = await restart();
  expect(served(manager, DIR_A)).toEqual([a, 0, 1]);
  expect([kindsIn(b), manager.futures.takeInterrupted('t-0')]).toEqual([['stray'], b]);
});

it('serves the longer copy if the replica was reported as lost while the outdated log was offline', async () => {
  await interruptMove([0], [0, 0, 0]);
  await (await restart(withoutDirectory(a))).manager.shutdown();
  expect(served((await restart()).manager, LOST_DIR)).toEqual([b, 0, 3]);
});

it('compares the copy with an outdated log that was shut down cleanly long ago', async () => {
  await interruptMove([0], [0, 0]);
  managers.at(-1)?.abandon();
  await (await restart({ directories: [a] })).manager.shutdown();
  expect(served((await restart()).manager, DIR_B)).toEqual([b, 0, 2]);
});

it('keeps the copy if the original was restored from an older backup after a clean shutdown', async () => {
  const { manager, log } = await interruptMove([0], [0, 0]);
  fs.cpSync(log.path, `${a}.backup`, { recursive: true });
  append(log, [0, 0]);
  await manager.shutdown();
  fs.rmSync(log.path, { recursive: true });
  fs.renameSync(`${a}.backup`, log.path);
  expect(served((await restart()).manager, DIR_B)).toEqual([b, 0, 2]);
});

it('keeps a copy that was synced beyond the original, also after a clean shutdown', async () => {
  await (await interruptMove([0], [0, 0])).manager.shutdown();
  expect(served((await restart()).manager, DIR_B)).toEqual([b, 0, 2]);
});

it('promotes only the copy that was synced further, if the source was already renamed', async () => {
  await interruptMove([0], [0, 0]);
  managers.at(-1)?.abandon();
  fs.renameSync(join(a, 't-0'), join(a, `t-0.${'0'.repeat(32)}-future`));
  expect(served((await restart()).manager, DIR_B)).toEqual([b, 0, 2]);
  expect(kindsIn(a)).toEqual(['delete']);
});

it('keeps the directory online if it is too full to recover the copy', async () => {
  await interruptMove([0], [0]);
  const files = new FaultyFiles();
  files.failWith({ operation: 'open', path: /-future.*\.log$/, code: 'ENOSPC' });
  const { manager, failures, logger } = await restart({ files });
  expect([failures, served(manager, DIR_B), kindsIn(b)]).toEqual([[], [a, 0, 1], ['future']]);
  expect(logger.matching(/^WARN Found future log dir .* kept and not served/)).toHaveLength(1);
});

it.each(['is assigned again', 'was removed from the broker'])('starts empty if the replica %s', async (how) => {
  await interruptMove([0], [0]);
  const { manager } = await restart(withoutDirectory(a));
  const isRemoved = how.includes('removed');
  if (isRemoved) manager.keptFutures.release({ topic: 't', partition: 0 });
  const log = manager.getOrCreateLog(request('t', 0, { directoryId: isRemoved ? DIR_B : UNASSIGNED_DIR }));
  expect([log.logEndOffset, kindsIn(b).sort()]).toEqual([0, ['current', 'stray']]);
});

it('does not wait for another disk that hangs', async () => {
  const { manager, timers } = await restart({ stallTimeoutMs: 1000 });
  const [source, target] = manager.directories as [LogDirectory, LogDirectory];
  const log = manager.getOrCreateLog(request('t', 0, { directoryId: DIR_A }));
  const hung = source.disk.watchSync(new Promise<void>(() => {}));
  vi.spyOn(source, 'syncNames').mockReturnValue(hung);
  const synced = vi.fn();
  void manager.futures.sync(log, manager.futures.create(log, target)).then(synced);
  await vi.waitFor(() => {
    timers.advance(3000);
    expect(synced).toHaveBeenCalled();
  }, 30_000);
});

it("applies the current log's last deletion to a longer copy", async () => {
  const { log } = await interruptMove([0, 0], [0, 0, 0]);
  log.deleteRecordsBefore(1);
  await log.start.checkpoint();
  expect(served((await restart()).manager, DIR_B)).toEqual([b, 1, 3]);
});

it.each([
  ['its checkpoint shows that it is partial', [0], false],
  ['the node was shut down cleanly', [0, 0], true],
])('does not read a copy if %s', async (_, copy, isClean) => {
  const { manager } = await interruptMove([0, 0], copy);
  if (isClean) await manager.shutdown();
  const files = new FaultyFiles();
  files.failWith({ operation: 'open', path: /-future.*\.log$/, code: 'EIO' });
  const { failures } = await restart({ files });
  expect([failures, kindsIn(b)]).toEqual([[], ['delete']]);
});

it('keeps the deletions of a copy whose source was already renamed', async () => {
  await interruptMove([0, 0, 0], [0, 0, 0], { deletedInCopy: 2 });
  managers.at(-1)?.abandon();
  fs.rmSync(join(a, 't-0'), { recursive: true });
  expect(served((await restart()).manager, DIR_B)).toEqual([b, 2, 3]);
});

it('promotes the complete copy after a start that promoted only a partial one', async () => {
  await interruptMove([0], [0, 0]);
  await restart({ directories: [a] });
  expect(served((await restart()).manager, DIR_B)).toEqual([b, 0, 2]);
});

it('promotes the copy of a topic although the log of its deleted predecessor has returned', async () => {
  await interruptMove([0, 0, 0], [0]);
  const topicId = 'xxxxxxxxxxxxxxxxxxxxxA';
  fs.writeFileSync(join(a, 't-0', 'partition.metadata'), `version: 0\ntopic_id: ${topicId}`);
  const { manager } = await restart();
  manager.renameStrays((log) => (log.topicId === topicId ? null : DIR_B));
  expect([manager.getLog('t', 0)?.logEndOffset, kindsIn(a), kindsIn(b)]).toEqual([1, ['stray'], ['current']]);
});

it('creates no empty log in the assigned directory while the source directory is offline', async () => {
  await interruptMove([0, 0, 0], [0, 0]);
  const { manager } = await restart(withoutDirectory(a));
  expect(manager.liveDirectories).toHaveLength(1);
  expect(() => manager.getOrCreateLog(request('t', 0, { directoryId: DIR_B }))).toThrow(/move was interrupted/);
  expect(kindsIn(b)).toEqual(['future']);
  expect(served((await restart()).manager, DIR_B)).toEqual([a, 0, 3]);
});

it('adopts a kept copy, with its deletions, once the offline directory is removed', async () => {
  await interruptMove([0, 0, 0], [0, 0], { deletedInCopy: 1 });
  await (await restart(withoutDirectory(a))).manager.shutdown();
  expect(served((await restart({ directories: [b] })).manager, DIR_B)).toEqual([b, 1, 2]);
});

it('creates the log of a new topic with the name of a kept copy, and does not apply its deletions', async () => {
  await interruptMove([0, 0], [0, 0], { deletedInCopy: 2 });
  const { manager } = await restart(withoutDirectory(a));
  const log = manager.getOrCreateLog(request('t', 0, { directoryId: DIR_B, topicId: 'xxxxxxxxxxxxxxxxxxxxxA' }));
  await manager.tasks.rewriteCheckpoints();
  append(log, [0, 0, 0]);
  expect(served((await restart({ directories: [b] })).manager, DIR_B)).toEqual([b, 0, 3]);
});

it('serves the current log if the copy cannot be read', async () => {
  await interruptMove([0], [0]);
  const files = new FaultyFiles();
  files.failWith({ operation: 'open', path: /-future.*\.log$/, code: 'EIO' });
  const { manager, failures } = await restart({ files });
  expect(failures.map(({ path }) => path)).toEqual([b]);
  expect(served(manager, DIR_B)).toEqual([a, 0, 1]);
});
