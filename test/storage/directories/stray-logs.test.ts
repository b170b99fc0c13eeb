import fs from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { LogManagerOptions } from '../../../src/storage/directories/log-manager-options.ts';
import { MAX_DELETED_TOPICS } from '../../../src/storage/directories/stray-logs.ts';
import { batch, TOPIC_ID } from '../support.ts';
import { a, b, DIR_A, open, request, useDirectories } from './managers.ts';

useDirectories();

const OTHER_ID = 'xxxxxxxxxxxxxxxxxxxxxA';

/** The partition directories, without their unique ids. */
const names = () =>
  [a, b]
    .flatMap((directory) => fs.globSync('?-0*', { cwd: directory }))
    .map((name) => name.replace(/\.[0-9a-f]{32}/, ''))
    .sort();
const straysOf = ({ directories }: LogManager) => directories.flatMap(({ strays }) => [...strays.values()]);

/** Leaves the logs `t-0` of TOPIC_ID and `u-0` of OTHER_ID, and opens the directories again. */
async function restarted(
  beforeStop: (manager: LogManager) => unknown = () => {},
  more: Partial<LogManagerOptions> = {},
) {
  const { manager } = await open();
  manager.getOrCreateLog(request('t', 0, { directoryId: DIR_A })).appendAsLeader(batch(), 0);
  manager.getOrCreateLog(request('u', 0, { topicId: OTHER_ID })).appendAsLeader(batch(), 0);
  beforeStop(manager);
  await manager.shutdown();
  const second = await open(more);
  onTestFinished(() => second.manager.abandon());
  return second;
}

const renameAll = (manager: LogManager) => manager.renameStrays(() => null);

it('deletes the unassigned log of a deleted topic, and keeps that of an unknown topic', async () => {
  const { manager } = await restarted();
  manager.strays.onTopicDeleted(TOPIC_ID);
  expect(renameAll(manager)).toBe(1);
  expect(names()).toEqual(['t-0-delete', 'u-0-stray']);
  expect(straysOf(manager)).toMatchObject([{ topic: 'u' }]);
});

it('keeps the log of a deleted topic that the metadata has brought back', async () => {
  const { manager } = await restarted();
  manager.strays.onTopicDeleted(TOPIC_ID);
  manager.strays.onTopicRestored(TOPIC_ID);
  expect(renameAll(manager)).toBe(2);
});

it('deletes a deferred log when its recreated topic is hosted after the start', async () => {
  const { manager } = await restarted(undefined, { defersLogs: true });
  manager.strays.onTopicDeleted(TOPIC_ID);
  manager.strays.start();
  await manager.strays.measure();
  expect(manager.getOrCreateLog(request('t', 0, { topicId: 'yyyyyyyyyyyyyyyyyyyyyA' })).logEndOffset).toBe(0);
  expect(names()).toEqual(['t-0', 't-0-delete', 'u-0']);
});

it.each(['before', 'after'])('deletes an earlier stray log if its topic is deleted %s the start', async (when) => {
  const { manager } = await restarted(renameAll);
  if (when === 'after') manager.strays.start();
  manager.strays.onTopicDeleted(TOPIC_ID);
  if (when === 'before') {
    expect(names()).toEqual(['t-0-stray', 'u-0-stray']);
    manager.strays.start();
  }
  await vi.waitFor(() => expect(manager.strays.isDeleted(TOPIC_ID)).toBe(false), 30_000);
  expect(names()).toEqual(['t-0-delete', 'u-0-stray']);
  expect(straysOf(manager)).toMatchObject([{ topic: 'u' }]);
});

it('keeps a stray log whose topic id is unreadable', async () => {
  const { manager } = await restarted(renameAll);
  for (const { path } of straysOf(manager)) fs.writeFileSync(join(path, 'partition.metadata'), 'garbage');
  manager.strays.start();
  manager.strays.onTopicDeleted(TOPIC_ID);
  await vi.waitFor(() => expect(manager.strays.isDeleted(TOPIC_ID)).toBe(false), 30_000);
  expect(names()).toEqual(['t-0-stray', 'u-0-stray']);
});

it.each([
  ['gone', () => fs.rmSync(join(a, 't-0'), { recursive: true })],
  ['broken', () => fs.writeFileSync(join(a, 't-0', 'partition.metadata'), 'garbage')],
])('deletes the future log of a deleted topic whose current log is %s', async (_, damage) => {
  await (await restarted()).manager.shutdown();
  fs.cpSync(join(a, 't-0'), join(b, `t-0.${'0'.repeat(32)}-future`), { recursive: true });
  damage();
  const { manager } = await open();
  manager.strays.onTopicDeleted(TOPIC_ID);
  manager.renameStrays((log) => (log.topic === 'u' ? log.directoryId : null));
  manager.strays.start();
  await vi.waitFor(() => expect(fs.globSync('t-0*', { cwd: b })).toEqual([expect.stringMatching(/-delete$/)]), 30_000);
  await manager.shutdown();
});

it('holds a bounded number of topic ids', async () => {
  const { manager } = await restarted();
  for (let i = 0; i < MAX_DELETED_TOPICS; i++) manager.strays.onTopicDeleted(String(i));
  manager.strays.onTopicDeleted(TOPIC_ID);
  expect(renameAll(manager)).toBe(2);
});

it('measures stray logs only on request, and forgets those that were removed', async () => {
  const { manager } = await restarted(renameAll);
  const [removed, kept] = straysOf(manager).map(({ path }) => path) as [string, string];
  expect(straysOf(manager).map(({ sizeBytes }) => sizeBytes)).toEqual([undefined, undefined]);
  fs.rmSync(removed, { recursive: true });
  await manager.strays.measure();
  const sizeBytes = fs.readdirSync(kept).reduce((sum, name) => sum + fs.statSync(join(kept, name)).size, 0);
  expect(straysOf(manager)).toMatchObject([{ path: kept, sizeBytes }]);
});
