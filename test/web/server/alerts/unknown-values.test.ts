/** An alert resolves only on a complete measurement, and a lower bound can fire one. */
import { expect, it } from 'vitest';
import type { Gap } from '../../../../src/admin/completeness/gap.ts';
import { ruleSchema } from '../../../../src/web/server/alerts/schemas.ts';
import { Database } from '../../../../src/web/server/database.ts';
import { Storage } from '../../../../src/web/server/storage.ts';
import { ManualTime } from '../../../support/manual-time.ts';
import { broker, type Contents, group, snapshot, topic } from '../samples.ts';

/** Evaluates samples that are a minute apart, and returns the events, oldest first. */
function eventsOf(kind: string, samples: readonly Contents[]): string[] {
  const time = new ManualTime();
  const { alerts, monitor } = new Storage({ clock: time, timers: time }, new Database(), () => {});
  alerts.saveRule('c', ruleSchema.parse({ name: 'rule', kind, threshold: 10, forSeconds: 0, channelIds: [] }));
  for (const contents of samples) {
    time.sleep(60_000);
    monitor.evaluate('c', snapshot(time.nowMs(), contents), time.nowMs());
  }
  return monitor
    .events('c', 10)
    .map(({ status, value }) => `${status} ${value}`)
    .reverse();
}

const lag = (records: number, isUncertain = false): Contents => ({ groups: [group('g', records, isUncertain)] });
const isr = (ids: number[], isUncertain = false): Contents => ({ topics: [topic('t', { isUncertain }, { isr: ids })] });
const quorum = (reason: Gap['reason']): Contents => ({ quorum: { what: 'quorum', reason } });
const deniedDisks: Contents = {
  brokers: [{ ...broker(1, true), directories: [], gaps: [{ what: 'size', reason: 'denied', broker: 1 }] }],
};

it.each<[string, string, Contents, Contents, Contents]>([
  ['lag-records', 'a partition is offline', lag(20), lag(5, true), lag(5)],
  ['lag-seconds', 'a partition is offline', lag(20), lag(0, true), lag(5)],
  ['lag-records', 'the group is denied', lag(20), { inaccessible: { topics: [], groups: ['g'] } }, lag(5)],
  [
    'lag-records',
    'its coordinator is offline',
    lag(20),
    { groupGaps: [{ what: 'groups', reason: 'no-leader' }] },
    lag(5),
  ],
  ['under-replicated', 'the topic is denied', isr([1]), { inaccessible: { topics: ['t'], groups: [] } }, isr([1, 2])],
  ['under-replicated', 'the quorum is lost', isr([1]), isr([1, 2], true), isr([1, 2])],
  ['disk-usage', 'the directories are denied', {}, deniedDisks, { brokers: [broker(1, true, 95)] }],
  ['controller-missing', 'the quorum is denied', quorum('no-controller'), quorum('denied'), {}],
])('keeps a %s alert firing while %s', (kind, _, breached, unknown, recovered) => {
  const outage = [breached, ...Array<Contents>(10).fill(unknown)];
  expect(eventsOf(kind, outage)).toEqual([expect.stringMatching(/^firing/)]);
  expect(eventsOf(kind, [...outage, recovered])[1]).toMatch(/^resolved \d/);
  expect(eventsOf(kind, outage.slice(1))).toEqual([]);
});

it('fires when the known part of the lag exceeds the threshold', () => {
  expect(eventsOf('lag-records', [lag(20, true)])).toEqual(['firing 20']);
});

it('does not take an outage for a change of the lag', () => {
  expect(eventsOf('lag-growing', [lag(500), lag(500), lag(0, true), lag(500), lag(500)])).toEqual([]);
});

it('fires a lag-unknown rule for as long as a part of the lag is unknown', () => {
  expect(eventsOf('lag-unknown', [lag(5), lag(5, true), lag(0, true), lag(5)])).toEqual(['firing 1', 'resolved 0']);
});
