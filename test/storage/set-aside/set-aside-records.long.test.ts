import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { runTool } from '../../support/run-tool.ts';
import {
  batch,
  logConfig,
  removeDirectory,
  type TestContext,
  TOPIC_ID,
  temporaryDirectory,
  testContext,
} from '../support.ts';

let directory: string;
let context: TestContext;
let manager: LogManager;
let log: UnifiedLog;

async function restart(maxBytes = 1 << 30) {
  manager?.abandon();
  const config = logConfig({ segmentBytes: 300, retentionMs: -1 });
  manager = await LogManager.open({
    ...context,
    timers: nodeRuntime.timers,
    directories: [directory],
    configOf: () => config,
    onDirectoryFailure: () => {},
    setAsideLimits: { maxBytes, retentionMs: 1_000 },
  });
  log = manager.getOrCreateLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config });
}

function append(...batches: Buffer[]) {
  for (const bytes of batches) {
    bytes.writeBigInt64BE(BigInt(log.logEndOffset));
    bytes.writeInt32BE(0, 12);
    log.appendAsFollower(bytes);
  }
  log.highWatermark = log.logEndOffset;
}

const values = (text: string) => [...text].map((value) => batch({ value }));
const kept = () => readdirSync(log.path).filter((name) => name.startsWith('set-aside'));

async function truncate(offset: number) {
  await log.setAside(offset);
  expect(log.setAside(offset)).toBeNull();
  log.truncateTo(offset);
}

async function exported(path = directory, ...more: string[]) {
  const { stdout, ...run } = await runTool(['export', '--set-aside', path, ...more]);
  const lines = stdout.split('\n').filter(Boolean);
  return { ...run, values: lines.map((line) => JSON.parse(line).value).join('') };
}

beforeEach(async () => {
  directory = temporaryDirectory();
  context = testContext();
  await restart();
  append(...values('abcdefghij'));
});

afterEach(() => {
  manager.abandon();
  removeDirectory(directory);
});

describe('a truncation', () => {
  it('keeps the committed records of several segments, and says where', async () => {
    await truncate(2);
    const [, path] = /--set-aside (.*)/.exec(`${context.logger.matching(/^WARN Offsets 2 to 9 of t-0 include/)}`) ?? [];
    for (const one of [directory, log.path, `${path}`])
      expect(await exported(one)).toMatchObject({ values: 'cdefghij', exitCode: 0 });
  });

  it('keeps uncommitted records only if a restart has made the high watermark stale', async () => {
    log.highWatermark = 8;
    await truncate(8);
    expect(kept()).toEqual([]);
    await restart();
    expect(log.highWatermark).toBe(0);
    await truncate(5);
    expect((await exported()).values).toBe('fgh');
  });

  it('leaves one copy after a kill during or after the copying', async () => {
    mkdirSync(join(log.path, 'set-aside-0-3-epoch-0'));
    await log.setAside(7);
    await restart();
    await truncate(7);
    expect([kept().length, (await exported()).values]).toEqual([1, 'hij']);
  });

  it('reports the records that exceed the limit, which also counts earlier ones', async () => {
    await truncate(8);
    await restart(5 * batch({ value: 'a' }).length);
    await truncate(0);
    expect(context.logger.matching(/^ERROR Offsets 3 to 7 of t-0 .*kts.log.set.aside.bytes/)).toHaveLength(1);
    expect(await exported()).toMatchObject({ values: 'abcij', exitCode: 6, stderr: expect.stringContaining('3 to 7') });
  });

  it('proceeds with an error if nothing can be kept', async () => {
    await restart(0);
    await truncate(0);
    expect([kept(), context.logger.matching(/^ERROR Offsets 0 to 9/).length]).toEqual([[], 1]);
  });
});

describe('records that were set aside', () => {
  beforeEach(() => truncate(2));

  it('are deleted by offset, and entirely when the log is emptied', async () => {
    append(...values('XYZ'));
    log.deleteRecordsBefore(4);
    expect((await exported()).values).toBe('efghij');
    log.deleteRecordsBefore(5);
    expect((await exported()).exitCode).toBe(3);
    await expect.poll(kept, { timeout: 10_000 }).toEqual([]);
  });

  it("are found in an added broker's directory", async () => {
    cpSync(log.path, join(directory, 'node', 'broker.7010001', 't-0'), { recursive: true });
    expect((await exported(join(directory, 'node'))).values).toBe('cdefghij');
  });

  it('are deleted with their topic', async () => {
    manager.deleteLog(log);
    expect((await exported()).exitCode).toBe(3);
  });

  it('expire', async () => {
    await manager.tasks.deleteOldSegments();
    expect(kept()).toHaveLength(1);
    context.timers.advance(1_001);
    await manager.tasks.deleteOldSegments();
    await expect.poll(kept, { timeout: 10_000 }).toEqual([]);
  });

  it('may be removed by hand', async () => {
    rmSync(join(log.path, `${kept()}`), { recursive: true });
    await manager.tasks.deleteOldSegments();
    expect([manager.directories[0]?.context?.setAside?.sizes().size, context.logger.matching(/^ERROR/)]).toEqual([
      0,
      [],
    ]);
  });

  it('stay untouched if their format is unknown', async () => {
    writeFileSync(join(log.path, `${kept()}`, 'manifest.json'), '{"version":2}');
    await restart();
    expect(await exported()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('not a valid manifest') });
  });
});

describe('export --set-aside', () => {
  it('omits aborted transactions and reports open ones, across the steps of a truncation', async () => {
    const producer = { producerId: 7, producerEpoch: 0 };
    const data = (value: string, baseSequence: number) =>
      batch({ value, ...producer, baseSequence, isTransactional: true });
    const marker = (isCommit: boolean) =>
      encodeEndTxnMarker({ ...producer, coordinatorEpoch: 0, isCommit, timestampMs: 1 });
    append(data('A', 0), marker(false), data('C', 1), marker(true), data('O', 2));
    await truncate(13);
    await truncate(9);
    expect(await exported()).toMatchObject({
      values: 'jC',
      exitCode: 6,
      stderr: expect.stringContaining('had not ended'),
    });
  });

  it('reports a corrupt batch', async () => {
    await truncate(8);
    const path = join(log.path, `${kept()}`, '00000000000000000008.log');
    writeFileSync(path, readFileSync(path).subarray(0, -1));
    expect(await exported()).toMatchObject({ values: 'i', exitCode: 6, stderr: expect.stringContaining('corrupt') });
  });

  it('writes a file', async () => {
    await truncate(8);
    expect((await exported(directory, '--file', join(directory, 'out.json'))).stderr).toContain('wrote 2 records of t');
  });

  it.each([['t'], ['--from', '1h']])('rejects %s instead of ignoring it', async (...more) => {
    expect((await exported(directory, ...more)).exitCode).toBe(2);
  });
});
