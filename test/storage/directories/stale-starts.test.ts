/** A new log must not inherit the checkpointed start offset of a removed log with its name, which would hide records. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { LogDirectory } from '../../../src/storage/directories/log-directory.ts';
import type { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { FaultyFiles } from '../faulty-files.ts';
import { batch } from '../support.ts';
import { a, DIR_A, DIR_B, open, request, useDirectories } from './managers.ts';

useDirectories();

const NOT_YET = expect.objectContaining({ code: ErrorCode.NOT_LEADER_OR_FOLLOWER });

const startsOf = (log: UnifiedLog) => readFileSync(join(log.directory, 'log-start-offset-checkpoint'), 'utf8');

async function checkpointStart(manager: LogManager, log: UnifiedLog): Promise<void> {
  for (let i = 0; i < 3; i++) log.appendAsLeader(batch(), 0);
  log.updateHighWatermark(3);
  log.deleteRecordsBefore(2);
  await manager.tasks.checkpointOffsets();
  expect(startsOf(log)).toContain('t 0 2');
}

/** Appends as soon as that is allowed, and checks that a crash at that moment would not hide the record. */
async function expectOwnStart(manager: LogManager, log: UnifiedLog): Promise<void> {
  const append = () => {
    log.appendAsLeader(batch(), 0);
    return startsOf(log);
  };
  expect(await vi.waitFor(append, { timeout: 30_000, interval: 5 })).not.toContain('t 0 2');
  await manager.shutdown();
}

it("rejects appends until the checkpoint has lost the deleted predecessor's start", async () => {
  const { manager } = await open({ directories: [a] });
  const old = manager.getOrCreateLog(request('t'));
  await checkpointStart(manager, old);
  manager.deleteLog(old);
  const log = manager.getOrCreateLog(request('t', 0, { topicId: DIR_B }));
  expect(() => log.appendAsLeader(batch(), 0)).toThrow(NOT_YET);
  await expectOwnStart(manager, log);
});

it('rewrites the checkpoint again after the disk was full', async () => {
  const files = new FaultyFiles();
  const { manager, timers } = await open({ directories: [a], files });
  const old = manager.getOrCreateLog(request('t'));
  await checkpointStart(manager, old);
  files.failWith({ operation: 'replace', path: /log-start-offset-checkpoint/, code: 'ENOSPC' });
  manager.deleteLog(old);
  await manager.tasks.rewriteCheckpoints();
  const log = manager.getOrCreateLog(request('t', 0, { topicId: DIR_B }));
  expect(() => log.appendAsLeader(batch(), 0)).toThrow(NOT_YET);
  files.heal();
  timers.advance(1000);
  await expectOwnStart(manager, log);
});

it('forgets the start of a future log that was dropped', async () => {
  const { manager } = await open();
  const old = manager.getOrCreateLog(request('t', 0, { directoryId: DIR_A }));
  const future = manager.futures.create(old, manager.directories[1] as LogDirectory);
  await checkpointStart(manager, future);
  manager.futures.drop(future);
  manager.deleteLog(old);
  const log = manager.getOrCreateLog(request('t', 0, { topicId: DIR_B, directoryId: DIR_B }));
  expect(() => log.appendAsLeader(batch(), 0)).toThrow(NOT_YET);
  await expectOwnStart(manager, log);
});
