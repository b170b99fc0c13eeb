import fs from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { FileSystem } from '../../../src/runtime/runtime.ts';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import { FaultyFiles } from '../faulty-files.ts';
import { batch, logConfig, readAll, removeDirectory, TOPIC_ID, temporaryDirectory, testContext } from '../support.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => removeDirectory(directory));

/** Opens three logs, of which the first two get a record in `epoch` unless it is null. */
async function open(epoch: number | null, fileSystem: FileSystem | null = null) {
  const files = Object.assign(new FaultyFiles(), { fileSystemOf: async () => fileSystem });
  const opened = vi.spyOn(files, 'openSync');
  const context = testContext({ files });
  const manager = await LogManager.open({
    ...context,
    directories: [directory],
    configOf: () => logConfig(),
    onDirectoryFailure: () => {},
  });
  const logs = [0, 1, 2].map((partition) =>
    manager.getOrCreateLog({ topic: 't', partition, topicId: TOPIC_ID, config: logConfig() }),
  );
  for (const log of logs) log.assignEpochStartOffset(epoch ?? 99);
  if (epoch !== null) for (const log of logs.slice(0, 2)) log.appendAsLeader(batch(), epoch);
  return { manager, files, logs, opened, context };
}

const read = (...names: string[]) => fs.readFileSync(join(directory, ...names), 'utf8');
const isWritten = (...names: string[]) =>
  (fs.statSync(join(directory, ...names), { throwIfNoEntry: false })?.size ?? 0) > 0;

it('opens no index of an idle log, and writes nothing for it although its leader epoch changes', async () => {
  await (await open(0)).manager.shutdown();
  const { manager, files, opened } = await open(null);
  const writes = [vi.spyOn(files, 'replaceFile'), vi.spyOn(files, 'writeFileSync'), vi.spyOn(files, 'noteSynced')];
  await manager.tasks.checkpointOffsets();
  await manager.shutdown();
  expect(new Set(opened.mock.calls.map(([path]) => basename(path)))).toEqual(new Set(['00000000000000000000.log']));
  expect(writes.flatMap(({ mock }) => mock.calls.map(([path]) => path)).filter((path) => /t-\d/.test(path))).toEqual(
    [],
  );
  expect(isWritten('.kafka_cleanshutdown')).toBe(true);
});

it('syncs the file system before it renames the epoch files, and again before the checkpoints', async () => {
  const seen: boolean[][] = [];
  const sync = async () => {
    seen.push([isWritten('t-0', 'leader-epoch-checkpoint'), isWritten('recovery-point-offset-checkpoint')]);
  };
  const { manager, files } = await open(4, { contains: (path) => !path.endsWith('t-1'), sync });
  const synced = vi.spyOn(files, 'noteSynced');
  await manager.shutdown();
  expect(seen).toEqual([
    [false, false],
    [true, false],
  ]);
  // Only the log on another file system is synced on its own.
  expect(new Set(synced.mock.calls.flatMap(([path]) => /t-\d/.exec(path)?.[0] ?? []))).toEqual(new Set(['t-1']));
  expect(read('recovery-point-offset-checkpoint')).toBe('0\n3\nt 0 1\nt 1 1\nt 2 0\n');
  expect(read('t-0', 'leader-epoch-checkpoint')).toBe('0\n1\n4 0\n');
  expect(fs.readdirSync(join(directory, 't-0')).sort()).toEqual(fs.readdirSync(join(directory, 't-1')).sort());
});

it('does not retry a failed sync of the file system, and leaves the directory to recovery', async () => {
  const sync = vi.fn(() => Promise.reject(Object.assign(new Error('sync failed'), { code: 'EIO' })));
  const { manager, files } = await open(0, { contains: () => true, sync });
  const synced = vi.spyOn(files, 'noteSynced');
  await manager.shutdown();
  expect([sync.mock.calls.length, synced.mock.calls.length]).toEqual([1, 0]);
  expect([isWritten('.kafka_cleanshutdown'), isWritten('recovery-point-offset-checkpoint')]).toEqual([false, false]);
  const again = await open(null);
  expect(again.logs.map((log) => readAll(log).length)).toEqual([1, 1, 0]);
  again.manager.abandon();
});

it('yields to the event loop between logs', async () => {
  const steps: string[] = [];
  const contains = () => steps.push('close') > 0;
  const { manager, context } = await open(0, { contains, sync: async () => {} });
  context.clock.monotonicMs = () => context.clock.ms++;
  context.timers.soon = (run) => {
    steps.push('yield');
    queueMicrotask(run);
  };
  await manager.shutdown();
  expect(steps.join(' ')).toContain('close yield close yield close');
});

it('ends a retention pass that is in progress', async () => {
  const { manager, logs, context } = await open(0);
  const retained = logs.map((log) => vi.spyOn(log, 'deleteOldSegments'));
  context.clock.monotonicMs = () => context.clock.ms++;
  await Promise.all([manager.tasks.deleteOldSegments(), manager.shutdown()]);
  expect(retained.map(({ mock }) => mock.calls.length)).toEqual([1, 0, 0]);
});

it('leaves replaced epoch files and snapshots to the background of the next start', async () => {
  const fileSystem = { contains: () => true, sync: async () => {}, retain: fs.linkSync };
  for (const epoch of [0, 1]) await (await open(epoch, fileSystem)).manager.shutdown();
  expect([read('t-0', 'leader-epoch-checkpoint.deleted'), read('t-0', 'leader-epoch-checkpoint')]).toEqual([
    '0\n1\n0 0\n',
    '0\n2\n0 0\n1 1\n',
  ]);
  const { manager } = await open(null);
  const obsolete = () => fs.readdirSync(join(directory, 't-0')).filter((name) => /deleted|01\.snapshot/.test(name));
  await expect.poll(obsolete, { timeout: 20_000 }).toEqual([]);
  manager.abandon();
});
