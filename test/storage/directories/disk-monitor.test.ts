import { expect, it } from 'vitest';
import { DiskMonitor } from '../../../src/storage/directories/disk-monitor.ts';
import { FakeClock, LineLogger } from '../support.ts';

function monitored() {
  const clock = new FakeClock();
  const logger = new LineLogger();
  const disk = new DiskMonitor(clock, '/data', logger);
  const write = (tookMs: number, afterMs = 0) => {
    clock.ms += afterMs + tookMs;
    disk.recordWrite(tookMs);
    return disk.isSlow;
  };
  return { clock, disk, logger, write };
}

it('ignores fast writes and occasional slow ones', () => {
  const { disk, write } = monitored();
  for (let i = 0; i < 1000; i++) write(2);
  for (let i = 0; i < 10; i++) write(100, 2000);
  expect(disk.isSlow).toBe(false);
});

it('detects many short pauses, and logs each change of state once', () => {
  const { logger, write } = monitored();
  expect([write(90), write(90), write(90), write(90), write(1), write(1, 2000)]).toEqual([
    false,
    false,
    true,
    true,
    true,
    false,
  ]);
  expect(logger.lines).toEqual([
    expect.stringMatching(/^WARN The disk of \/data is slow: writes blocked the node for 270 ms/),
    'INFO The disk of /data is no longer slow',
  ]);
});

it('waits longer before it trusts a disk that has relapsed', () => {
  const { write } = monitored();
  expect([write(300), write(1, 2000)]).toEqual([true, false]);
  expect([write(300), write(1, 2000), write(1, 2000)]).toEqual([true, true, false]);
});

it('reuses the memory of released copies only while the disk is slow', () => {
  const { disk, write } = monitored();
  const cycle = () => {
    const copy = disk.queueCopy(Buffer.alloc(50_000));
    expect(disk.queuedBytes).toBe(50_000);
    disk.release([copy]);
    return copy.buffer;
  };
  write(300);
  const whileSlow = [cycle(), cycle()];
  write(1, 2000);
  expect([new Set(whileSlow).size, new Set([...whileSlow, cycle(), cycle()]).size]).toEqual([1, 3]);
});

it('does not recover while a write hangs', () => {
  const { disk, write } = monitored();
  const hanging = {};
  write(300);
  disk.threadedWriteStarted(hanging);
  expect(write(1, 60_000)).toBe(true);
  disk.threadedWriteEnded(hanging);
  expect(write(1)).toBe(false);
});

it('does not count a long queue as a stall while its writes keep ending', () => {
  const { clock, disk } = monitored();
  const queue = Array.from({ length: 100 }, () => ({}));
  for (const write of queue) disk.threadedWriteStarted(write);
  for (const write of queue.slice(0, -1)) {
    clock.ms += 150;
    expect(disk.writeStallMs).toBe(150);
    disk.threadedWriteEnded(write);
  }
  clock.ms += 10_000;
  expect(disk.writeStallMs).toBe(10_000);
});

it('reports how long the disk has been slow, across a relapse, until it is idle', () => {
  const { clock, disk, write } = monitored();
  write(300);
  expect(disk.slowForMs).toBe(0);
  write(100, 900);
  expect(disk.slowForMs).toBe(1000);
  write(1, 2999);
  expect(disk.slowForMs).toBe(0);
  write(300, 700);
  expect(disk.slowForMs).toBe(5000);
  clock.ms += 11_000;
  expect([disk.isSlow, disk.slowForMs]).toEqual([true, 0]);
});
