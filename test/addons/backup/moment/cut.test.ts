/** The choice of a moment, for interleaved producers, several stages and both transaction protocols. */
import { expect, it } from 'vitest';
import { isTimedBoundary, showsSkew } from '../../../../src/addons/backup/moment/boundaries.ts';
import { Cut } from '../../../../src/addons/backup/moment/cut.ts';
import type { Commit, JournalEvent, Part } from '../../../../src/addons/backup/moment/events.ts';
import { offsetKey, Timeline } from '../../../../src/addons/backup/moment/timeline.ts';
import type { Clocks } from '../../../../src/addons/backup/store/manifest.ts';

const OFFSETS = '__consumer_offsets-0';

function part(log: string, first: number, atMs: number, more: Partial<Part> = {}): Part {
  return {
    kind: 'part',
    log,
    first,
    last: first,
    at: first + 1,
    atMs,
    producer: 1,
    epoch: 0,
    writtenMs: 0,
    hasOwnEpoch: false,
    ...more,
  };
}

function commit(at: number, atMs: number, offset: number, more: Partial<Commit> = {}): Commit {
  const position = { group: 'g', topic: 'a', partition: 0, offset, metadata: '' };
  return { kind: 'commit', log: OFFSETS, at, atMs, producer: 2, lastHole: -1, ...position, ...more };
}

function cutAt(untilMs: number, events: JournalEvent[], settledMs = -1, clocks: Clocks = 'single'): Cut {
  const timeline = new Timeline(({ atMs }) => (atMs <= settledMs ? 'settled' : atMs <= untilMs ? 'early' : 'late'));
  for (const event of events) timeline.add(event);
  return new Cut(timeline, [], new Map(), { clocks });
}

const TWO = [part('a-0', 0, 100), part('b-0', 0, 103), part('a-0', 2, 200), part('b-0', 2, 203)];
const KEY = offsetKey('g', 'a', 0);

it('withholds a transaction whose markers surround the moment, and only the records after its marker', () => {
  const split = [part('a-0', 2, 200, { at: 5 }), part('b-0', 2, 203)];
  const others = [part('a-0', 3, 199, { producer: 3 }), part('a-0', 6, 201, { producer: 4 })];
  const cut = cutAt(201, [...TWO.slice(0, 2), ...split, ...others]);
  expect([Object.fromEntries(cut.withheldIn('a-0')), cut.unprovenTopics]).toEqual([{ 1: 2, 4: 6, '-1': 5 }, []]);
});

it('does not mistake a delayed marker for the next transaction', () => {
  const events = [part('a-0', 0, 100), part('b-0', 0, 5_000), part('a-0', 2, 5_010), part('b-0', 2, 5_011)];
  expect(cutAt(3_000, events).firstWithheld('a-0')).toBe(0);
  expect(cutAt(3_000, events, 100).unprovenTopics).toEqual(['a', 'b']);
});

it("does not take a delayed marker for a boundary if the coordinator's clock is slightly behind", () => {
  const first = [part(OFFSETS, 0, 1000), part('a-0', 0, 1000), part('b-0', 0, 1500)];
  const second = [part(OFFSETS, 2, 1510, { writtenMs: 1498 }), part('a-0', 2, 1512), part('b-0', 2, 1515)];
  expect(isTimedBoundary([...first, ...second], 2)).toBe(false);
});

it('finds a boundary after two quick transactions from the time of the next offset commit', () => {
  const quick = [part('a-0', 0, 100), part(OFFSETS, 0, 100), part('a-0', 2, 190), part(OFFSETS, 2, 190)];
  const cutWith = (writtenMs: number) =>
    cutAt(500, [...quick, part('b-0', 0, 900), part(OFFSETS, 4, 901, { writtenMs })], 200);
  expect([cutWith(897).firstWithheld('b-0'), cutWith(897).unprovenTopics]).toEqual([0, []]);
  // The marker in b-0 precedes this commit, so it may be a delayed marker of the previous transaction.
  expect(cutWith(901).unprovenTopics).toEqual(['a', 'b']);
});

it('withholds the next stage if it has consumed withheld records', () => {
  const stage = (epoch: number) => ({ producer: 2, epoch, hasOwnEpoch: true });
  const cut = cutAt(202, [
    ...TWO,
    ...[commit(0, 110, 2), part(OFFSETS, 0, 111, stage(0)), part('c-0', 0, 111, stage(0))],
    ...[commit(2, 201, 4), part(OFFSETS, 2, 202, stage(1)), part('c-0', 2, 202, stage(1))],
  ]);
  expect([cut.firstWithheld('c-0'), cut.commitOf(KEY)]).toMatchObject([2, { commit: { offset: 2 }, isExact: true }]);
});

it('is inexact if compaction may have removed the commit of that time', () => {
  const cut = cutAt(150, [commit(0, 100, 1, { producer: -1 }), commit(5, 200, 9, { producer: -1, lastHole: 4 })]);
  expect(cut.commitOf(KEY)).toMatchObject({ commit: { offset: 1 }, isExact: false });
});

const SKEWS_MS = [0, 20, -20, 90, -150, 1_000, -5_000];
const PERIODS_MS = [20, 100, 1_000];

/** Transaction N has the offset 2N in both logs. The leader of `b-0` has the skewed clock. */
function history(periodMs: number, skewMs: number): Part[] {
  return Array.from({ length: 40 }, (_, index) => [
    part('a-0', 2 * index, 10_000 + index * periodMs),
    part('b-0', 2 * index, 10_001 + index * periodMs + skewMs),
  ]).flat();
}

const isTorn = (cut: Cut) => cut.firstWithheld('a-0') !== cut.firstWithheld('b-0');

it.each(SKEWS_MS)('never splits a transaction silently at a past time with a skew of %i ms', (skewMs) => {
  for (const parts of PERIODS_MS.map((periodMs) => history(periodMs, skewMs))) {
    for (const { atMs } of parts) {
      const cut = cutAt(atMs, parts, -1, 'several');
      if (skewMs === 0) expect([isTorn(cut), cut.unprovenTopics]).toEqual([false, []]);
      if (isTorn(cut)) expect(cut.timedTopics.sort()).toEqual(['a', 'b']);
      expect(isTorn(cutAt(atMs, parts, -1, 'skewed'))).toBe(false);
    }
  }
});

it.each(SKEWS_MS)("cuts at a backup's moment by offsets with a skew of %i ms", (skewMs) => {
  const followsMoment = ({ last }: Part) => last >= 40;
  for (const periodMs of PERIODS_MS) {
    const timeline = new Timeline(({ at }) => (at < 10 ? 'settled' : at < 40 ? 'early' : 'late'));
    const parts = history(periodMs, skewMs);
    for (const one of parts) timeline.add(one);
    const cut = new Cut(timeline, [], new Map(), { clocks: 'several', followsMoment });
    expect([cut.firstWithheld('a-0'), isTorn(cut), cut.timedTopics, cut.unprovenTopics]).toEqual([40, false, [], []]);
    expect(showsSkew(parts.slice(0, 40), parts.slice(40))).toBe(Math.abs(skewMs) > periodMs);
  }
});

it('does not warn of clocks with one broker, one log or a new epoch', () => {
  const epochs = TWO.map((one) => ({ ...one, epoch: one.first }));
  const oneLog = TWO.filter(({ log }) => log === 'a-0');
  const cuts = [cutAt(150, TWO), cutAt(150, oneLog, -1, 'several'), cutAt(150, epochs, -1, 'several')];
  expect(cuts.flatMap(({ timedTopics }) => timedTopics)).toEqual([]);
});

it('is unproven if the clocks are skewed, or if the times in a log contradict its offsets', () => {
  expect(cutAt(150, TWO, 110, 'skewed').unprovenTopics).toEqual(['a', 'b']);
  expect(cutAt(150, [...TWO, part('a-0', 4, 50), part('b-0', 4, 300)]).unprovenTopics).toEqual(['a', 'b']);
});

it.each([
  ['single', 5, []],
  ['several', 5, ['g']],
  ['skewed', 1, ['g']],
] as const)('compares an offset commit with a withheld marker if the clocks are %s', (clocks, offset, groups) => {
  const withheld = part('b-0', 0, 900);
  const plain = [commit(0, 10, 1, { producer: -1 }), commit(1, 100, 5, { producer: -1 })];
  const cut = cutAt(500, [withheld, ...plain], 50, clocks);
  expect([cut.commitOf(KEY).commit?.offset, cut.timedGroups]).toEqual([offset, groups]);

  const topic = 'g-repartition';
  const timeline = new Timeline(({ atMs }) => (atMs <= 50 ? 'settled' : atMs <= 500 ? 'early' : 'late'));
  const markers = [part(OFFSETS, 0, 11, { producer: 2 }), part(OFFSETS, 2, 101, { producer: 2 })];
  for (const event of [withheld, commit(0, 10, 1, { topic }), commit(2, 100, 5, { topic }), ...markers])
    timeline.add(event);
  const purged = new Cut(timeline, [], new Map([[`${topic}-0`, 5]]), { clocks });
  expect([purged.commitOf(offsetKey('g', topic, 0)).commit?.offset, purged.timedGroups]).toEqual([offset, groups]);
});
