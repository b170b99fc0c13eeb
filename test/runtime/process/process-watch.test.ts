import { expect, it } from 'vitest';
import { ProcessWatch } from '../../../src/runtime/process/process-watch.ts';

it("reports the process's resource usage since it started", () => {
  const watch = new ProcessWatch();
  try {
    const before = watch.figures();
    const end = before.cpuUserSeconds + before.cpuSystemSeconds + 0.02;
    let after = before;
    while (after.cpuUserSeconds + after.cpuSystemSeconds < end) after = watch.figures();
    expect(after.startedSeconds).toBe(before.startedSeconds);
    expect(after.idleSeconds).toBeGreaterThanOrEqual(before.idleSeconds);
    expect(after.residentBytes).toBeGreaterThan(after.heapUsedBytes);
    expect(after.heapLimitBytes).toBeGreaterThan(after.heapTotalBytes);
  } finally {
    watch.stop();
  }
});

it.runIf(process.platform === 'linux')('counts open files and sockets where the system exposes them', () => {
  const watch = new ProcessWatch();
  watch.stop();
  const { openFiles, maxOpenFiles, threads } = watch.figures();
  expect(openFiles).toBeGreaterThan(2);
  expect(maxOpenFiles).toBeGreaterThan(openFiles ?? 0);
  expect(threads).toBeGreaterThan(1);
});
