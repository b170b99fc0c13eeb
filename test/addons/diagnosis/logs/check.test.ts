/** The thresholds of the checks of retention and compaction. real-node.long.test.ts has their lookups. */
import { expect, it } from 'vitest';
import { type Housekeeping, housekeepingOf, type LogConfigs } from '../../../../src/addons/diagnosis/logs/lookups.ts';
import { exact } from '../../../../src/admin/completeness/measured.ts';
import { always, HOUR_MS, reader, setUp, topicOf } from '../support.ts';

const DAY_MS = 24 * HOUR_MS;
const MB = 2 ** 20;
const DEFAULTS: LogConfigs = {
  ...{ deletes: true, compacts: false, retentionMs: 7 * DAY_MS, retentionBytes: -1 },
  ...{ segmentMs: 7 * DAY_MS, segmentBytes: 1024 * MB, minLagMs: 0, maxLagMs: 2 ** 63, dirtyRatio: 0.5 },
};
const TABLE = { deletes: false, compacts: true };

interface Case extends Partial<LogConfigs> {
  readonly name?: string;
  /** The ages of the first and the newest record, or null for an empty log. NaN fails the lookup. */
  readonly ages?: readonly [number, number] | null;
  readonly duplicateAgeMs?: number;
  readonly sizeBytes?: number;
  readonly isWritten?: boolean;
  readonly broker?: Partial<Housekeeping>;
}

function causesOf({ name = 't', ages = [0, 0], duplicateAgeMs, sizeBytes = 1, isWritten, broker, ...configs }: Case) {
  const log = { ...DEFAULTS, ...configs };
  const record = (offset: number, ageMs: number) => ({ offset, ageMs, timestamp: 2e12 - ageMs });
  const { causes, skipMs } = setUp({
    topicLimits: always({ minIsr: 2, retentionMs: -1, retentionBytes: -1, log }),
    housekeeping: async (ids) => ids.map((id) => ({ ...housekeepingOf(new Map()), ...(id === 1 && broker) })),
    records: async (queries) =>
      queries.map(({ at }) => {
        if (ages === null) return null;
        if (at === 0) return Number.isNaN(ages[0]) ? new Error('corrupt') : record(0, ages[0]);
        return at === 'newest' || ages[1] <= log.retentionMs ? record(isWritten ? 105 : 99, ages[1]) : null;
      }),
    duplicate: always(duplicateAgeMs === undefined ? null : record(1, duplicateAgeMs)),
  });
  skipMs(2e12);
  return causes(7, (step) => {
    const highWatermark = isWritten ? 100 + step : 100;
    const topics = [topicOf(name, { sizeBytes, highWatermark, startOffset: ages === null ? highWatermark : 0 })];
    return { topics, groups: [{ ...reader('app', 100, { members: 0 }), partitions: [] }] };
  });
}

it.each<[string, Case]>([
  ['a segment that spans the default retention', { ages: [13 * DAY_MS, 0] }],
  ['an idle log that has just expired', { retentionMs: HOUR_MS, ages: [DAY_MS, HOUR_MS + 60_000] }],
  ['a late record among current ones', { ages: [100 * DAY_MS, 0] }],
  ['a clock that is a few minutes ahead', { ages: [0, -300_000] }],
  ['a backfill into an archive', { retentionMs: -1, ages: [900 * DAY_MS, 800 * DAY_MS], isWritten: true }],
  ['a repartition topic that is purged', { retentionMs: -1, ages: null, isWritten: true }],
  [
    'a busy log between two retention checks',
    { retentionBytes: MB, segmentBytes: MB, sizeBytes: 9 * MB, isWritten: true },
  ],
  ['duplicates in the active segment', { ...TABLE, ages: [90 * DAY_MS, 89 * DAY_MS], duplicateAgeMs: 90 * DAY_MS }],
  [
    'duplicates within the minimum lag',
    { ...TABLE, minLagMs: DAY_MS, segmentBytes: MB, sizeBytes: 9 * MB, ages: [9 * DAY_MS, 0], duplicateAgeMs: HOUR_MS },
  ],
  ['a disabled cleaner without compacted topics', { broker: { isCleanerEnabled: false } }],
  ['a name that resembles a state topic', { name: 'disconnect-status' }],
  ["an application's topic with the name of a status topic", { name: 'device-connect-status' }],
  ['the changelog of a join', { name: 'app-KSTREAM-JOINTHIS-0000000004-store-changelog' }],
  ['a changelog without an application', { name: 'product-price-changelog' }],
])('accepts %s', async (_, given) => {
  expect(await causesOf(given)).toEqual([]);
});

it.each<[string, Case]>([
  ['warning past-timestamps', { ages: [30 * DAY_MS, 30 * DAY_MS], isWritten: true }],
  ['warning records-deleted-early', { ages: null, isWritten: true }],
  ['warning retention-too-short', { retentionMs: 168 }],
  ['warning retention-too-short', { retentionMs: 604_800 }],
  ['notice future-timestamps', { ages: [0, -8 * HOUR_MS] }],
  ['warning future-timestamps', { ...TABLE, minLagMs: 1, ages: [0, -365 * DAY_MS] }],
  ['notice segment-not-rolling', { retentionMs: DAY_MS, ages: [5 * DAY_MS, 0] }],
  ['warning segment-not-rolling', { retentionBytes: MB, sizeBytes: 9 * MB }],
  ['warning retention-overdue', { ages: [30 * DAY_MS, 20 * DAY_MS] }],
  ['warning retention-overdue', { ages: [30 * DAY_MS, 0], segmentBytes: MB, sizeBytes: 9 * MB }],
  [
    'warning retention-overdue',
    { retentionBytes: MB, segmentBytes: MB, sizeBytes: 9 * MB, broker: { checkIntervalMs: DAY_MS } },
  ],
  ['notice retention-ignored', { ...TABLE, retentionMs: HOUR_MS, ages: [DAY_MS, 0] }],
  ['warning cleaner-stopped', { ...TABLE, broker: { isCleanerEnabled: false } }],
  ['warning cleaner-stopped', { ...TABLE, broker: { cleaner: { isDead: true, uncleanable: [] } } }],
  ['warning compaction-overdue', { ...TABLE, ages: [90 * DAY_MS, 0], duplicateAgeMs: 90 * DAY_MS }],
  ['warning compaction-overdue', { ...TABLE, maxLagMs: HOUR_MS, ages: [DAY_MS, DAY_MS], duplicateAgeMs: DAY_MS }],
  [
    'warning compaction-overdue',
    { ...TABLE, segmentBytes: MB, sizeBytes: 9 * MB, ages: [Number.NaN, 0], duplicateAgeMs: DAY_MS },
  ],
  ['warning state-topic-expiring', { name: 'docker-connect-offsets', compacts: true }],
  ['warning state-topic-expiring', { name: 'app-totals-changelog' }],
])('reports %s for %j', async (expected, given) => {
  expect(await causesOf(given)).toEqual([expected]);
});

const limits = (configs: Partial<LogConfigs>) => ({
  topicLimits: always({ minIsr: 2, retentionMs: -1, retentionBytes: -1, log: { ...DEFAULTS, ...configs } }),
});
const aged = (ageMs: number) => ({ offset: 0, ageMs, timestamp: 2e12 });

it('accepts an idle log that has expired since its newest record was looked up', async () => {
  const { causes, skipMs } = setUp({
    ...limits({ retentionMs: DAY_MS }),
    records: async (queries) =>
      queries.map(({ at }) => (at === 0 ? aged(5 * DAY_MS) : at === 'newest' ? aged(DAY_MS - 1) : null)),
  });
  skipMs(2e12);
  expect(await causes(7, {})).toEqual([]);
});

it.each([
  ['tiered-deletion', {}, { ...topicOf('t', {}), remoteBytes: exact(1) }],
  ['unsampled-compaction', TABLE, topicOf('t', ...Array(21).fill({}))],
])('says that it does not cover %s', async (check, configs, topic) => {
  const { diagnoseAfter } = setUp({ ...limits(configs), records: always(aged(90 * DAY_MS)) });
  expect(await diagnoseAfter(7, { topics: [topic] })).toMatchObject({
    coverage: 'limited',
    skipped: [{ check, reason: 'not-covered' }],
  });
});
