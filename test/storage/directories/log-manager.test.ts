import fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { AssertionFailure } from '../../../src/base/assert.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { encodePartitionMetadata } from '../../../src/storage/log/partition-metadata.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import type { LogSegment } from '../../../src/storage/segment/log-segment.ts';
import { FaultyFiles } from '../faulty-files.ts';
import { batch, logConfig, readAll, TOPIC_ID } from '../support.ts';
import { a, b, DIR_A, DIR_B, open, request, useDirectories } from './managers.ts';

useDirectories();

describe('LogManager', () => {
  it('keeps the uncopied segments and the epochs before the start of a tiered log until that is checkpointed', async () => {
    const { manager } = await open();
    const log = manager.getOrCreateLog(request('t', 0, { config: logConfig({ isTiered: true }) }));
    for (let epoch = 0; epoch < 2; epoch++) {
      log.appendAsLeader(batch(), epoch);
      log.roll();
    }
    log.updateHighWatermark(2);
    log.deleteRecordsBefore(1);
    expect([log.deleteOldSegments(), log.leaderEpochCache.epochFor(0)]).toEqual([0, 0]);

    await manager.tasks.deleteOldSegments();
    expect(fs.readFileSync(join(log.directory, 'log-start-offset-checkpoint'), 'utf8')).toContain('t 0 1');
    expect([log.segments[0]?.baseOffset, log.leaderEpochCache.epochFor(0)]).toEqual([1, -1]);
  });

  it('spreads logs over its directories and honours a directory id', async () => {
    const { manager } = await open();
    for (let i = 0; i < 4; i++) manager.getOrCreateLog(request('t', i));
    expect(manager.directories.map((d) => [d.path, d.id, d.logs.size])).toEqual([
      [a, DIR_A, 2],
      [b, DIR_B, 2],
    ]);
    const log = manager.getOrCreateLog(request('t', 9, { directoryId: DIR_B }));
    expect([log.directory, log.directoryId]).toEqual([b, DIR_B]);
    expect(manager.getOrCreateLog(request('t', 9))).toBe(log);
    expect(fs.readFileSync(join(b, 't-9', 'partition.metadata'), 'utf8')).toBe(`version: 0\ntopic_id: ${TOPIC_ID}`);
    manager.abandon();
  });

  it('reloads everything after a clean shutdown, and reports the broker epoch once', async () => {
    const first = await open();
    expect(first.manager.previousBrokerEpoch).toBe(-1);
    const log = first.manager.getOrCreateLog(request('t', 3));
    for (let i = 0; i < 10; i++) log.appendAsLeader(batch(), 7);
    log.updateHighWatermark(8);
    log.deleteRecordsBefore(4);
    await first.manager.shutdown(42);
    for (const directory of [a, b]) {
      expect(fs.readFileSync(join(directory, '.kafka_cleanshutdown'), 'utf8')).toBe('{"version":0,"brokerEpoch":42}');
    }
    const home = log.directory;
    expect(fs.readFileSync(join(home, 'recovery-point-offset-checkpoint'), 'utf8')).toBe('0\n1\nt 3 10\n');
    expect(fs.readFileSync(join(home, 'replication-offset-checkpoint'), 'utf8')).toBe('0\n1\nt 3 8\n');
    expect(fs.readFileSync(join(home, 'log-start-offset-checkpoint'), 'utf8')).toBe('0\n1\nt 3 4\n');

    const second = await open();
    expect(second.manager.previousBrokerEpoch).toBe(42);
    expect(fs.existsSync(join(a, '.kafka_cleanshutdown'))).toBe(false);
    const again = second.manager.getLog('t', 3);
    expect([again?.logStartOffset, again?.highWatermark, again?.logEndOffset, again?.recoveryPoint]).toEqual([
      4, 8, 10, 10,
    ]);
    expect(second.logger.matching(/Skipping recovery of/)).toHaveLength(2);
    second.manager.abandon();

    const third = await open();
    expect(third.manager.previousBrokerEpoch).toBe(-1);
    expect(third.logger.matching(/Attempting recovery for all .* no clean shutdown file/)).toHaveLength(2);
    expect(third.manager.getLog('t', 3)?.logEndOffset).toBe(10);
    third.manager.abandon();
  });

  it('does not mark a shutdown clean after a failed assertion, so that the next start recovers', async () => {
    const bugs: string[] = [];
    const first = await open({ directories: [a], onBug: ({ message }) => bugs.push(message) });
    const log = first.manager.getOrCreateLog(request('t'));
    log.appendAsLeader(batch({ producerId: 5, producerEpoch: 0, baseSequence: 0 }), 1);
    vi.spyOn(log.producers, 'apply').mockImplementationOnce(() => {
      throw new AssertionFailure('planted');
    });
    expect(() => log.appendAsLeader(batch(), 1)).toThrow('planted');
    await first.manager.shutdown(42);
    expect([bugs, first.failures]).toEqual([['planted'], []]);

    const second = await open({ directories: [a] });
    const again = second.manager.getLog('t', 0);
    expect(second.manager.previousBrokerEpoch).toBe(-1);
    expect(again?.producers.get(5)?.batches).toHaveLength(1);
    second.manager.abandon();
  });

  it.each([
    ['its end', false, null],
    ['its middle', true, 1],
  ])('distrusts a log that lost %s when a backup was copied over it', async (_, rolls, gapAt) => {
    const first = await open({ directories: [a] });
    const log = first.manager.getOrCreateLog(request('t'));
    log.appendAsLeader(batch(), 0);
    await log.flush();
    fs.cpSync(a, b, { recursive: true, filter: (path) => !path.endsWith('.lock') });
    log.appendAsLeader(batch(), 0);
    if (rolls) log.roll();
    log.appendAsLeader(batch(), 0);
    await first.manager.shutdown(42);
    fs.cpSync(b, a, { recursive: true });

    const { manager } = await open({ directories: [a] });
    expect(manager.getLog('t', 0)?.gaps).toMatchObject({ mayBeShortened: true, first: gapAt });
    manager.abandon();
  });

  it('warns once when replicas of a directory that is gone start empty', async () => {
    const { manager, logger } = await open({ directories: [a] });
    for (const [partition, directoryId] of [DIR_A, undefined, DIR_B, DIR_B].entries())
      manager.getOrCreateLog(request('t', partition, { directoryId }));
    expect(logger.matching(/^WARN/)).toEqual([expect.stringMatching(/^WARN t-2 is assigned .* start empty/)]);
    manager.abandon();
  });

  it('takes a directory offline if a sync fails while an index cannot be opened', async () => {
    const files = new FaultyFiles();
    const { manager, failures } = await open({ files });
    const log = manager.getOrCreateLog(request('t'));
    log.appendAsLeader(batch(), 0);
    log.roll();
    vi.spyOn((log.segments[0] as LogSegment).timeIndex, 'sync').mockImplementation(() => {
      throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
    });
    files.failWith({ operation: 'sync', path: /0\.log$/, code: 'EIO', times: 1 });
    await expect(log.flush()).rejects.toThrow(/Error while flushing/);
    expect(failures.map(({ path }) => path)).toEqual([log.directory]);
    manager.abandon();
  });

  it('rejects a directory that another manager has locked', async () => {
    const { manager } = await open();
    await expect(open()).rejects.toThrow(/Failed to acquire lock on file .lock in/);
    manager.abandon();
    (await open()).manager.abandon();
  });

  it('renames the directory of a deleted topic at once and removes it later', async () => {
    const { manager, timers, logger } = await open();
    const log = manager.getOrCreateLog(request('t'));
    log.appendAsLeader(batch(), 0);
    manager.deleteLog(log);
    expect(manager.getLog('t', 0)).toBeNull();
    const marked = fs.readdirSync(log.directory).find((n) => /^t-0\.[0-9a-f]{32}-delete$/.test(n));
    expect(marked).toBeDefined();
    expect(logger.matching(/Log for partition t-0 is renamed to .* and is scheduled for deletion/)).toHaveLength(1);
    expect(manager.getOrCreateLog(request('t')).logEndOffset).toBe(0);
    timers.advance(1000);
    await until(() => !fs.existsSync(join(log.directory, marked as string)));
    manager.abandon();
  });

  it('starts a recreated topic at its own start offset, even after a kill', async () => {
    const first = await open({ directories: [a] });
    const previous = first.manager.getOrCreateLog(request('t'));
    for (let i = 0; i < 10; i++) previous.appendAsLeader(batch(), 0);
    previous.updateHighWatermark(10);
    previous.deleteRecordsBefore(8);
    await first.manager.tasks.checkpointOffsets();
    await first.manager.tasks.checkpointHighWatermarks();
    first.manager.deleteLog(previous);
    const log = first.manager.getOrCreateLog(request('t'));
    for (let i = 0; i < 3; i++) log.appendAsLeader(batch(), 0);
    const highWatermarks = join(a, 'replication-offset-checkpoint');
    await vi.waitFor(() => expect(fs.readFileSync(highWatermarks, 'utf8')).toBe('0\n1\nt 0 0\n'), 30_000);
    first.manager.abandon();

    const { manager } = await open({ directories: [a] });
    const again = manager.getLog('t', 0);
    expect([again?.logStartOffset, again?.highWatermark, again?.logEndOffset]).toEqual([0, 0, 3]);
    manager.abandon();
  });

  it('forgets the cleaner checkpoint of a deleted log, including one loaded at start-up', async () => {
    const cleaned = join(a, 'cleaner-offset-checkpoint');
    const first = await open({ directories: [a] });
    first.manager.getOrCreateLog(request('t')).appendAsLeader(batch(), 0);
    await first.manager.shutdown();
    fs.writeFileSync(cleaned, '0\n1\nt 0 1\n');
    const { manager } = await open({ directories: [a] });
    const log = manager.getLog('t', 0) as UnifiedLog;
    expect(log.cleaning.checkpoint).toBe(1);
    manager.deleteLog(log);
    await vi.waitFor(() => expect(fs.readFileSync(cleaned, 'utf8')).toBe('0\n0\n'), 30_000);
    await manager.shutdown();
  });

  it('removes what an earlier run had marked as deleted', async () => {
    fs.mkdirSync(join(a, `t-0.${'0'.repeat(32)}-delete`));
    const { manager, timers } = await open();
    timers.advance(60_000);
    await until(() => !fs.readdirSync(a).some((n) => n.endsWith('-delete')));
    manager.abandon();
  });

  it('marks logs as stray if they lack metadata, have another topic id, or are unassigned', async () => {
    const first = await open({ directories: [a] });
    for (const topic of ['t', 'u', 'v', 'w']) first.manager.getOrCreateLog(request(topic));
    await first.manager.shutdown();
    fs.rmSync(join(a, 't-0', 'partition.metadata'));
    const { manager } = await open({ directories: [a] });
    expect([...manager.logs()].map((log) => log.name).sort()).toEqual(['u-0', 'v-0', 'w-0']);
    manager.getOrCreateLog(request('u', 0, { topicId: 'zzzzzzzzzzzzzzzzzzzzzA' }));
    expect(manager.renameStrays((log) => (log.topic === 'v' ? null : log.directoryId))).toBe(1);
    const strays = fs.readdirSync(a).filter((n) => n.endsWith('-stray'));
    expect(strays.map((n) => n.slice(0, 3)).sort()).toEqual(['t-0', 'u-0', 'v-0']);
    manager.abandon();
  });

  it('takes a failed directory offline, continues with the other, and reports the last failure', async () => {
    const files = new FaultyFiles();
    const { manager, failures } = await open({ files });
    const bad = manager.getOrCreateLog(request('t', 0, { directoryId: DIR_A }));
    const alsoBad = manager.getOrCreateLog(request('t', 1, { directoryId: DIR_A }));
    const good = manager.getOrCreateLog(request('t', 2, { directoryId: DIR_B }));
    files.failWith({ operation: 'write', path: new RegExp(`${a}/.*log$`), code: 'EIO' });
    expect(() => bad.appendAsLeader(batch(), 0)).toThrow(/Error while appending records to t-0/);
    expect(failures).toMatchObject([{ path: a, id: DIR_A, last: false }]);
    expect(() => alsoBad.appendAsLeader(batch(), 0)).toThrow(/offline/);
    good.appendAsLeader(batch(), 0);
    expect(manager.getLog('t', 0)).toBeNull();
    const refused = () => manager.getOrCreateLog(request('t', 0));
    expect(refused).toThrow(expect.objectContaining({ code: ErrorCode.KAFKA_STORAGE_ERROR }));
    expect(manager.getOrCreateLog(request('t', 5)).directory).toBe(b);
    await manager.shutdown(7);
    expect(fs.existsSync(join(a, '.kafka_cleanshutdown'))).toBe(false);
    expect(fs.existsSync(join(b, '.kafka_cleanshutdown'))).toBe(true);
    const alone = await open({ files, directories: [a] });
    alone.manager.failDirectory(a, 'gone', new Error('EIO'));
    expect(alone.failures).toMatchObject([{ path: a, last: true }]);
    alone.manager.abandon();
  });

  it('creates a new log in another directory if its disk has failed unnoticed', async () => {
    const files = new FaultyFiles();
    const { manager, failures } = await open({ files });
    files.failWith({ operation: 'write', path: new RegExp(`${a}/.*partition.metadata$`), code: 'EROFS' });
    expect(manager.getOrCreateLog(request('t')).directory).toBe(b);
    expect(failures).toMatchObject([{ path: a, last: false }]);
    await manager.shutdown();
  });

  it('survives a full disk, and shuts down uncleanly if it is still full', async () => {
    const files = new FaultyFiles();
    const { manager, failures, logger } = await open({ files, directories: [a] });
    const log = manager.getOrCreateLog(request('t', 0, { config: logConfig({ segmentBytes: 150 }) }));
    for (let i = 0; i < 3; i++) log.appendAsLeader(batch(), i);
    files.failWith({ operation: 'replace', path: /checkpoint/, code: 'ENOSPC' });
    await manager.tasks.checkpointHighWatermarks();
    expect(await manager.tasks.checkpointOffsets()).toBe(false);
    await expect(log.flush()).rejects.toMatchObject({ code: ErrorCode.KAFKA_STORAGE_ERROR });
    expect(failures).toEqual([]);
    expect(log.appendAsLeader(batch(), 9).baseOffset).toBe(3);
    await manager.shutdown(1);
    expect(failures).toEqual([]);
    expect(logger.matching(/ERROR Disk error while writing to files of log directory/).length).toBeGreaterThan(0);
    expect(fs.existsSync(join(a, '.kafka_cleanshutdown'))).toBe(false);
    files.heal();
    const again = await open({ files, directories: [a] });
    expect(readAll(again.manager.getLog('t', 0) as UnifiedLog)).toHaveLength(4);
    expect(await again.manager.tasks.checkpointOffsets()).toBe(true);
    await again.manager.shutdown(2);
  });

  it('creates a log once there is space, after a full disk left a partial partition.metadata', async () => {
    const files = new FaultyFiles();
    const { manager, failures } = await open({ files, directories: [a] });
    const full = { operation: 'write', path: /partition\.metadata$/, code: 'ENOSPC', partialBytes: 12 } as const;
    files.failWith(full);
    const made = () => manager.getOrCreateLog(request('t'));
    expect(made).toThrow(expect.objectContaining({ code: ErrorCode.KAFKA_STORAGE_ERROR }));
    files.heal();
    expect(made().appendAsLeader(batch(), 0).baseOffset).toBe(0);
    expect(failures).toEqual([]);
    await manager.shutdown(1);
  });

  it.each([false, true])(
    'syncs the topic id of a log that a kill left empty (clean restart in between: %s)',
    async (restartsCleanly) => {
      const files = new FaultyFiles();
      const synced = vi.spyOn(files, 'noteSynced');
      const start = async () => (await open({ files, directories: [a] })).manager;
      const killed = await start();
      killed.getOrCreateLog(request('t'));
      for (const suffix of ['index', 'timeindex']) fs.writeFileSync(join(a, 't-0', `${'0'.repeat(20)}.${suffix}`), '');
      killed.abandon();
      if (restartsCleanly) await (await start()).shutdown(1);

      const restarted = await start();
      const log = restarted.getOrCreateLog(request('t'));
      log.appendAsLeader(batch(), 0);
      await log.flush();
      restarted.abandon();
      expect(synced.mock.calls.map(([path]) => path)).toContain(join(a, 't-0', 'partition.metadata'));
    },
  );

  it('writes no clean-shutdown marker when a flush fails', async () => {
    const files = new FaultyFiles();
    const { manager, failures } = await open({ files, directories: [a] });
    manager.getOrCreateLog(request('t')).appendAsLeader(batch(), 0);
    files.failWith({ operation: 'sync', path: /\.log$/, code: 'EIO' });
    await manager.shutdown(1);
    expect(failures).toMatchObject([{ path: a, last: true }]);
    expect(fs.existsSync(join(a, '.kafka_cleanshutdown'))).toBe(false);
  });

  it('creates no log during shutdown, which would invalidate the marker', async () => {
    const { manager } = await open({ directories: [a] });
    const log = manager.getOrCreateLog(request('t'));
    const down = manager.shutdown(1);
    expect(() => manager.getOrCreateLog(request('t', 1))).toThrow(/the logs are closed/);
    expect(manager.getOrCreateLog(request('t'))).toBe(log);
    await down;
    expect(fs.readdirSync(a).filter((name) => name.startsWith('t-'))).toEqual(['t-0']);
  });

  /** Simulates a power failure that loses the second of three records. */
  async function loseSecondSegment(): Promise<void> {
    const config = logConfig({ segmentBytes: batch().length });
    const first = await open({ directories: [a] });
    const log = first.manager.getOrCreateLog(request('t', 0, { config }));
    for (let i = 0; i < 3; i++) log.appendAsLeader(batch(), 0);
    first.manager.abandon();
    fs.truncateSync(join(a, 't-0', '00000000000000000001.log'), 0);
  }

  it('writes no clean-shutdown marker if a log may have a gap', async () => {
    await loseSecondSegment();
    for (const gapAt of [1, 1]) {
      const { manager } = await open({ directories: [a] });
      expect(manager.getLog('t', 0)?.gapAt).toBe(gapAt);
      await manager.shutdown(1);
    }
    const { manager } = await open({ directories: [a] });
    manager.getLog('t', 0)?.truncateTo(1);
    await manager.shutdown(1);
    expect(fs.existsSync(join(a, '.kafka_cleanshutdown'))).toBe(true);
  });

  it('has no gap once the log is restarted after it', async () => {
    await loseSecondSegment();
    const { manager } = await open({ directories: [a] });
    const torn = manager.getLog('t', 0);
    torn?.truncateFullyAndStartAt(2);
    expect([torn?.gapAt, torn?.logStartOffset, torn?.logEndOffset]).toEqual([null, 2, 2]);
  });

  it('expires producers before the initial task delay has passed', async () => {
    const { manager, timers } = await open({ directories: [a], intervals: { producerExpiryCheckMs: 500 } });
    const expire = vi.spyOn(manager.getOrCreateLog(request('t', 0)).producers, 'expire');
    manager.start();
    timers.advance(500);
    await until(() => expire.mock.calls.length > 0);
    await manager.shutdown(1);
  });

  it('writes checkpoints, applies retention and expires producers in the background', async () => {
    const { manager, timers, clock } = await open({ directories: [a] });
    manager.start();
    const config = logConfig({ segmentBytes: 150, retentionMs: 1000, fileDeleteDelayMs: 1 });
    const log = manager.getOrCreateLog(request('t', 0, { config }));
    for (let i = 0; i < 3; i++) {
      log.appendAsLeader(batch({ timestamp: clock.ms, producerId: 1, producerEpoch: 0, baseSequence: i }), 0);
    }
    log.updateHighWatermark(3);
    timers.advance(1);
    await until(() => fs.existsSync(join(a, 'replication-offset-checkpoint')));
    expect(fs.readFileSync(join(a, 'replication-offset-checkpoint'), 'utf8')).toBe('0\n1\nt 0 3\n');
    await until(() => {
      timers.advance(30_000);
      return log.logStartOffset === 3;
    });
    clock.ms += 90_000_000;
    await until(() => {
      timers.advance(600_000);
      return log.producers.size === 0;
    });
    await until(() => {
      timers.advance(600_000);
      return fs.existsSync(join(a, 'recovery-point-offset-checkpoint'));
    });
    await manager.shutdown();
  });

  it('applies a producer expiration time that changed at run time', async () => {
    const { manager, timers, clock } = await open({ directories: [a] });
    manager.start();
    const log = manager.getOrCreateLog(request('t', 0));
    log.appendAsLeader(batch({ timestamp: clock.ms, producerId: 1, producerEpoch: 0, baseSequence: 0 }), 0);
    clock.ms += 60_000;
    manager.producerSettings = { idExpirationMs: 50_000, verifiesTransactions: true };
    await until(() => {
      timers.advance(600_000);
      return log.producers.size === 0;
    });
    await manager.shutdown();
  });

  it('reports corrupt checkpoints and continues without them', async () => {
    const first = await open({ directories: [a] });
    first.manager.getOrCreateLog(request('t')).appendAsLeader(batch(), 0);
    await first.manager.shutdown();
    for (const name of ['recovery-point-offset-checkpoint', 'replication-offset-checkpoint']) {
      fs.writeFileSync(join(a, name), '0\n7\nnonsense\n');
    }
    const { manager, logger } = await open({ directories: [a] });
    expect(logger.matching(/ERROR .*recovery-point-offset-checkpoint/)).toHaveLength(1);
    expect(logger.matching(/ERROR .*replication-offset-checkpoint/)).toHaveLength(1);
    expect(manager.getLog('t', 0)?.logEndOffset).toBe(1);
    manager.abandon();
  });

  it('reports a partition that it cannot open and serves the others', async () => {
    const first = await open({ directories: [a] });
    for (const topic of ['t', 'u']) first.manager.getOrCreateLog(request(topic));
    await first.manager.shutdown();
    fs.writeFileSync(join(a, 't-0', 'partition.metadata'), 'garbage');
    const { manager, logger } = await open({ directories: [a] });
    expect(logger.matching(/ERROR The log in .*t-0 cannot be opened: Malformed partition metadata file/)).toHaveLength(
      1,
    );
    expect(manager.getLog('u', 0)).not.toBeNull();
    expect(() => manager.getOrCreateLog(request('t'))).toThrow(/offline/);
    manager.abandon();
  });

  it.each(['clean', 'killed'])(
    'preserves the state of a log that it could not open for the next attempt: %s',
    async (kind) => {
      const first = await open({ directories: [a] });
      const config = logConfig({ segmentBytes: 2 * batch().length });
      const log = first.manager.getOrCreateLog({ ...request('t'), config });
      for (let i = 0; i < 6; i++) log.appendAsLeader(batch(), 0);
      log.highWatermark = 6;
      log.deleteRecordsBefore(1);
      await first.manager.tasks.checkpointOffsets();
      if (kind === 'clean') await first.manager.shutdown();
      else first.manager.abandon();
      // A power failure has lost the end of a segment.
      if (kind === 'killed') fs.truncateSync(join(a, 't-0', '00000000000000000002.log'), batch().length);
      const metadata = join(a, 't-0', 'partition.metadata');
      const whole = fs.readFileSync(metadata);
      fs.writeFileSync(metadata, 'garbage');
      const second = await open({ directories: [a] });
      expect(second.manager.getLog('t', 0)).toBeNull();
      await second.manager.shutdown();
      // Apache Kafka skips recovery for all logs in a directory that has this file.
      expect(fs.existsSync(join(a, '.kafka_cleanshutdown'))).toBe(kind === 'clean');
      fs.writeFileSync(metadata, whole);
      const { manager } = await open({ directories: [a] });
      const again = manager.getLog('t', 0);
      expect([again?.logStartOffset, again?.logEndOffset, again?.gapAt]).toEqual([1, 6, kind === 'killed' ? 3 : null]);
      manager.abandon();
    },
  );

  it('marks an unopenable log as stray once its topic is recreated', async () => {
    const first = await open({ directories: [a] });
    first.manager.getOrCreateLog(request('t'));
    await first.manager.shutdown();
    fs.writeFileSync(join(a, 't-0', '00000000000000000000.log.swap'), Buffer.alloc(100, 7));
    const files = new FaultyFiles();
    const { manager } = await open({ directories: [a], files });
    expect(() => manager.getOrCreateLog(request('t'))).toThrow(/offline: The log in .*t-0 cannot be opened/);
    const next = { topicId: 'zzzzzzzzzzzzzzzzzzzzzA' };
    files.failWith({ operation: 'open', path: /t-0.*log$/, code: 'ENOSPC' });
    expect(() => manager.getOrCreateLog(request('t', 0, next))).toThrow('Error while creating log');
    files.heal();
    expect(manager.getOrCreateLog(request('t', 0, next)).appendAsLeader(batch(), 0).baseOffset).toBe(0);
    expect(fs.readdirSync(a).filter((name) => name.startsWith('t-0')).length).toBe(2);
    await manager.shutdown();
  });

  it('carries nothing over from a stray log to the next log with its name', async () => {
    const first = await open({ directories: [a] });
    const previous = first.manager.getOrCreateLog(request('t'));
    for (let i = 0; i < 3; i++) previous.appendAsLeader(batch(), 0);
    previous.highWatermark = 3;
    previous.deleteRecordsBefore(2);
    await first.manager.shutdown();
    fs.writeFileSync(join(a, 't-0', '00000000000000000000.log.swap'), Buffer.alloc(100, 7));
    const second = await open({ directories: [a] });
    const next = second.manager.getOrCreateLog(request('t', 0, { topicId: 'zzzzzzzzzzzzzzzzzzzzzA' }));
    await vi.waitFor(() => next.appendAsLeader(batch(), 0), 30_000);
    await second.manager.tasks.checkpointOffsets();
    await second.manager.tasks.checkpointHighWatermarks();
    second.manager.abandon();
    const { manager } = await open({ directories: [a] });
    expect(manager.getLog('t', 0)).toMatchObject({ logStartOffset: 0, logEndOffset: 1 });
    manager.abandon();
  });

  it('keeps the records of a new log even if the checkpoints listed one that an operator removed', async () => {
    const first = await open({ directories: [a] });
    const previous = first.manager.getOrCreateLog(request('t'));
    for (let i = 0; i < 6; i++) previous.appendAsLeader(batch(), 0);
    previous.highWatermark = 6;
    previous.deleteRecordsBefore(5);
    await first.manager.shutdown();
    fs.writeFileSync(join(a, 't-0', 'partition.metadata'), 'garbage');
    const second = await open({ directories: [a] });
    expect(second.manager.getLog('t', 0)).toBeNull();
    await second.manager.shutdown();
    fs.rmSync(join(a, 't-0'), { recursive: true });
    const third = await open({ directories: [a] });
    for (let i = 0; i < 3; i++) third.manager.getOrCreateLog(request('t')).appendAsLeader(batch(), 0);
    third.manager.abandon();
    const { manager } = await open({ directories: [a] });
    const again = manager.getLog('t', 0);
    expect([again?.logStartOffset, again?.logEndOffset]).toEqual([0, 3]);
    manager.abandon();
  });

  it('ignores the metadata log and unrelated directories', async () => {
    fs.mkdirSync(join(a, '__cluster_metadata-0'));
    fs.mkdirSync(join(a, 'lost+found'));
    const { manager, logger } = await open({ directories: [a] });
    expect([...manager.logs()]).toEqual([]);
    expect(logger.matching(/ERROR Found directory .*lost\+found/)).toHaveLength(1);
    manager.abandon();
  });

  it('retries after a disk error interrupted log creation, even if the topic was recreated since', async () => {
    const { manager } = await open();
    fs.mkdirSync(join(b, 't-0'));
    fs.writeFileSync(join(b, 't-0', 'partition.metadata'), encodePartitionMetadata('zzzzzzzzzzzzzzzzzzzzzA'));
    for (let i = 1; i < 4; i++) manager.getOrCreateLog(request('other', i));
    expect(manager.getOrCreateLog(request('t'))).toMatchObject({ directory: b, topicId: TOPIC_ID });
    expect(fs.readFileSync(join(b, 't-0', 'partition.metadata'), 'utf8')).toBe(encodePartitionMetadata(TOPIC_ID));
    manager.abandon();
  });

  it('preserves the state of a topic across restarts and two directories', async () => {
    const first = await open();
    for (let i = 0; i < 6; i++)
      first.manager.getOrCreateLog(request('t', i)).appendAsLeader(batch({ records: i + 1 }), 0);
    await first.manager.shutdown();
    const second = await open();
    for (let i = 0; i < 6; i++) {
      const log = second.manager.getOrCreateLog(request('t', i));
      expect(readAll(log)[0]?.recordCount).toBe(i + 1);
    }
    second.manager.abandon();
  });

  it('flushes after flush.ms even if the clock is set back', async () => {
    const { manager, clock } = await open();
    const log = manager.getOrCreateLog({ ...request('t'), config: logConfig({ flushMs: 1000 }) });
    log.appendAsLeader(batch(), 1);
    clock.skewMs = -3_600_000;
    clock.ms += 999;
    await manager.tasks.flushDirtyLogs();
    expect(log.recoveryPoint).toBe(0);
    clock.ms += 1;
    await manager.tasks.flushDirtyLogs();
    expect(log.recoveryPoint).toBe(1);
    await manager.shutdown();
  });
});

/** Waits for work that runs in the thread pool. */
async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((go) => setImmediate(go));
}
