/**
 * A small disk fills up under a producer that tracks acknowledgements. The producer gets errors, the node and consumers
 * keep running, and all acknowledged records exist once and in order after space is freed. Apache Kafka takes a full
 * directory offline instead.
 */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { type Home, kts, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';
import { RawProducer } from './support/raw-producer.ts';
import { createTopic, readNumbers, upTo } from './support/raw-reader.ts';

const SIZE_MB = 64;
const VALUE = 'x'.repeat(1000);

/** Mounts a small disk. Returns null on success, or the reason why it is not possible. */
function mountSmallDisk(at: string): string | null {
  if (process.platform !== 'linux') return 'a tmpfs of a given size needs Linux';
  if (process.getuid?.() !== 0) return 'mounting a tmpfs needs root';
  try {
    execFileSync('/bin/mount', ['-t', 'tmpfs', '-o', `size=${SIZE_MB}m`, 'tmpfs', at], { stdio: 'pipe' });
    return null;
  } catch (error) {
    return `mount failed: ${String((error as { stderr?: Buffer }).stderr ?? error).trim()}`;
  }
}

const disk = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-small-disk-'));
const reason = TARGET === 'kafka' ? 'Kafka stops when its disk is full' : mountSmallDisk(disk);
if (reason !== null) console.log(`left out: a full disk (${reason})`);

describe.skipIf(reason !== null)('a disk that fills', () => {
  let home: Home;
  let node: RunningNode;
  let producer: RawProducer;
  let producing: Promise<void>;

  beforeAll(async () => {
    home = await makeHome({
      'log.dirs': path.join(disk, 'data'),
      'log.segment.bytes': String(4 * 1024 * 1024),
      'log.segment.delete.delay.ms': '100',
      'log.flush.offset.checkpoint.interval.ms': '500',
      'replica.high.watermark.checkpoint.interval.ms': '500',
    });
    node = await startNode(home);
    for (const topic of ['ballast', 'kept']) await createTopic(home.bootstrap, topic);
    producer = await fill('ballast', 20);
    await producing;
  });

  afterAll(async () => {
    producer?.abandon();
    await node?.kill();
    home?.remove();
    execFileSync('/bin/umount', ['-l', disk]);
    fs.rmdirSync(disk);
  });

  const admin = (...args: readonly string[]) => kts(['topics', '--bootstrap-server', home.bootstrap, ...args]);

  async function fill(topic: string, megabytes: number): Promise<RawProducer> {
    const raw = new RawProducer({
      bootstrap: home.bootstrap,
      topic,
      batchSize: () => 40,
      value: (record) => Buffer.from(`${record} ${VALUE}`),
    });
    producing = raw.run();
    producing.catch(() => {});
    if (megabytes === Number.POSITIVE_INFINITY) return raw;
    await vi.waitUntil(() => raw.acknowledged > megabytes * 1000, { timeout: 60_000 });
    raw.stop();
    return raw;
  }

  it('gives producers a retriable storage error', async () => {
    producer = await fill('kept', Number.POSITIVE_INFINITY);
    await expect
      .poll(() => producer.refusals.get(ErrorCode.KAFKA_STORAGE_ERROR) ?? 0, { timeout: 60_000 })
      .toBeGreaterThan(5);
    expect([...producer.refusals.keys()]).toEqual([ErrorCode.KAFKA_STORAGE_ERROR]);
    expect(node.child.exitCode).toBeNull();
  });

  it('can be filled completely by other programs', async () => {
    const hog = fs.openSync(path.join(disk, 'hog'), 'w');
    const fillUp = () => {
      for (const size of [1 << 20, 1 << 12]) {
        try {
          for (;;) fs.writeSync(hog, Buffer.alloc(size, 1));
        } catch (error) {
          expect((error as { code?: string }).code).toBe('ENOSPC');
        }
      }
    };
    // A failed write of the node releases the space that it had taken.
    const waits = () => {
      fillUp();
      return node.output().includes('Metadata changes are paused until space is available');
    };
    await expect.poll(waits, { timeout: 90_000, interval: 500 }).toBe(true);
    fs.closeSync(hog);
  });

  it('does not stop consumers or metadata requests', async () => {
    const acknowledged = producer.acknowledged;
    expect((await readNumbers(home.bootstrap, 'kept')).slice(0, acknowledged)).toEqual(upTo(acknowledged));
    await new Promise((resolve) => setTimeout(resolve, 12_000));
    expect((await admin('--list')).stdout.split('\n').sort()).toContain('ballast');
    expect((await admin('--describe', '--topic', 'kept')).stdout).toMatch(/Leader: 1/);
    expect(node.child.exitCode, node.output().slice(-3000)).toBeNull();
    expect(producer.acknowledged).toBe(acknowledged);
    fs.rmSync(path.join(disk, 'hog'));
  });

  it('recovers when a topic is deleted, and the producer continues', async () => {
    const before = producer.acknowledged;
    const goesOn = () => producer.acknowledged > before + 5000;
    // The space is used up again soon, perhaps before the command has ended.
    const stopped = vi.waitUntil(goesOn, { timeout: 60_000, interval: 5 }).then(() => producer.stop());
    const [deleted] = await Promise.all([admin('--delete', '--topic', 'ballast'), stopped]);
    expect(deleted, node.output().slice(-3000)).toMatchObject({ code: 0 });
    await producing;
    expect(producer.acknowledged).toBe(producer.sent);
    expect(await readNumbers(home.bootstrap, 'kept')).toEqual(upTo(producer.sent));
  });

  it('leaves a directory that starts again with every record', async () => {
    expect(await node.stop()).toBe(143);
    node = await startNode(home);
    expect(await readNumbers(home.bootstrap, 'kept')).toEqual(upTo(producer.sent));
  });
});
