import { beforeEach, expect, it } from 'vitest';
import { createLogger } from '../../src/base/logger.ts';
import { ClusterTime } from '../../src/controller/brokers/cluster-time.ts';
import { GuardedClock, SETTLE_MS } from '../../src/server/guarded-clock.ts';

const START_MS = 1_750_000_000_000;
const MONTH_MS = 30 * 86_400_000;

let elapsedMs: number;
let skewMs: number;
let lines: string[];
const wall = { nowMs: () => START_MS + elapsedMs + skewMs, monotonicMs: () => elapsedMs };
const trueMs = () => START_MS + elapsedMs;
const warnings = () => lines.filter((line) => line.includes('WARN'));
const startClock = () =>
  new GuardedClock(wall, createLogger({ name: 'x', nowMs: trueMs, write: (line) => lines.push(line) }));

beforeEach(() => {
  [elapsedMs, skewMs, lines] = [0, 0, []];
});

it('follows small corrections silently', () => {
  const clock = startClock();
  for (skewMs of [30_000, 60_000, 90_000, -3_600_000]) expect(clock.expiryMs()).toBe(wall.nowMs());
  expect(lines).toEqual([]);
});

it('ignores a jump that is corrected, and warns once', () => {
  const clock = startClock();
  skewMs = MONTH_MS;
  for (elapsedMs of [1_000, 8_000]) expect(clock.expiryMs()).toBe(trueMs());
  expect(warnings()).toEqual([expect.stringContaining("This node's clock has jumped 30 d ahead")]);
  skewMs = 0;
  expect(clock.expiryMs()).toBe(trueMs());
  expect(lines.at(-1)).toContain("follows this node's clock again");
});

it('follows a jump that lasts, as after a sleep', () => {
  const clock = startClock();
  skewMs = MONTH_MS;
  clock.setClusterTime(wall.nowMs());
  elapsedMs = SETTLE_MS - 1;
  expect(clock.expiryMs()).toBe(trueMs());
  elapsedMs = SETTLE_MS;
  expect(clock.expiryMs()).toBe(wall.nowMs());
});

it('gives a second jump its own time to settle', () => {
  const clock = startClock();
  skewMs = 3_600_000;
  clock.expiryMs();
  [elapsedMs, skewMs] = [SETTLE_MS, MONTH_MS];
  expect(clock.expiryMs()).toBe(trueMs());
});

it("uses the cluster's time for as long as a clock that started wrong is ahead of it", () => {
  skewMs = MONTH_MS;
  const clock = startClock();
  for (elapsedMs of [0, 3 * SETTLE_MS]) {
    clock.setClusterTime(trueMs());
    expect(clock.expiryMs()).toBe(trueMs());
  }
  expect(warnings()).toEqual([expect.stringContaining("is 30 d ahead of the cluster's")]);
  // As the new controller, the node has heard only from itself.
  clock.setClusterTime(wall.nowMs());
  expect(clock.expiryMs()).toBe(trueMs());
});

it("keeps its own time if the cluster's is later or unknown", () => {
  const clock = startClock();
  for (const clusterMs of [trueMs() + MONTH_MS, -1]) {
    clock.setClusterTime(clusterMs);
    expect(clock.expiryMs()).toBe(trueMs());
  }
});

it("takes the cluster's time from the majority of the nodes that still report", () => {
  skewMs = MONTH_MS;
  const time = new ClusterTime(wall, 1);
  expect(time.report(1, wall.nowMs())).toBe(wall.nowMs());
  expect(time.report(2, trueMs())).toBe(trueMs());
  elapsedMs = 2_000;
  expect(time.report(3, 0)).toBe(trueMs());
  expect(time.report(4, -1)).toBe(trueMs());
  elapsedMs = SETTLE_MS;
  expect(time.report(1, wall.nowMs())).toBe(wall.nowMs());
});
