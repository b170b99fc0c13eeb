/** The rates of groups and brokers in the history, and what limited roles see of them. */
import { expect, it } from 'vitest';
import { Access } from '../../../../src/addons/dashboard/server/access.ts';
import { Database } from '../../../../src/addons/dashboard/server/database.ts';
import { History } from '../../../../src/addons/dashboard/server/history.ts';
import { ALL_TOPICS } from '../../../../src/addons/dashboard/server/history-series.ts';
import { clusterOutgoing } from '../../../../src/addons/dashboard/server/rates.ts';
import { MAX_RATE_SERIES, StoredHistory } from '../../../../src/addons/dashboard/server/stored-history.ts';
import { type Contents, snapshot, topic } from './samples.ts';
import { reader } from './traffic-samples.ts';

const HOUR = 3_600_000;

/** Records two samples, ten seconds apart. */
function record(contentsAt: (step: number) => Contents) {
  const database = new Database();
  const [history, stored] = [new History(), new StoredHistory(database)];
  for (const step of [0, 1]) {
    const sample = snapshot(HOUR + step * 10_000, contentsAt(step));
    history.add(sample);
    stored.add('c', sample, history.trafficFigures);
  }
  stored.flush();
  return { database, history, stored };
}

const shop = (step: number) => ({
  topics: ['own', 'other'].map((name) => topic(name, {}, { highWatermark: step * 500 })),
  groups: [
    reader('own', { own: [step * 10, step * 500], other: [step * 20, step * 500] }),
    reader('other', { own: [step * 40, step * 500] }),
  ],
});

it('stores the rates in the tables of the released format', () => {
  const { database, stored } = record(shop);
  const series = [
    ['messagesOut', ALL_TOPICS],
    ['messagesOut', 'own'],
    ['consumed', 'own'],
    ['produced', 'own'],
    ['brokerMessages', '1'],
    ['leaders', '1'],
  ] as const;
  expect(series.map(([metric, name]) => stored.series('c', metric, name, 2 * HOUR, 2 * HOUR)[0]?.[1])).toEqual([
    7, 5, 3, 100, 100, 2,
  ]);
  expect(database.all('SELECT * FROM migrations')).toEqual([{ feature: 'history', version: 1 }]);
});

it('stores a bounded number of rates, including those of a stalled group on a busy topic', () => {
  const { database, stored } = record((step) => {
    const names = Array.from({ length: 300 }, (_, i) => `n${i}`);
    const groups = names.map((name, i) => reader(name, { [name]: [step * i, step * (i || 9_000)] }));
    return { topics: names.map((name) => topic(name)), groups };
  });
  const count = (kind: string) => database.all('SELECT 1 FROM history_series WHERE kind = ?', kind).length;
  expect([count('topic-out'), count('group-rates')]).toEqual([MAX_RATE_SERIES + 1, MAX_RATE_SERIES]);
  expect(['n0', 'n1'].map((name) => stored.series('c', 'consumed', name, 2 * HOUR, 2 * HOUR)[0]?.[1])).toEqual([
    0,
    null,
  ]);
});

it.each([
  ['*', '*', 7, 7],
  ['own', '*', 5, 5],
  ['*', 'own', 3, undefined],
  ['own', 'own', 1, undefined],
])('counts only topics %s and groups %s for a role', (topics, groups, perSecond, charted) => {
  const { history, stored } = record(shop);
  const role = { name: 'r', permissions: ['view' as const], clusters: ['*'], topics: [topics], groups: [groups] };
  const access = new Access({ user: 'u', method: 'password', roles: [role] }, 'c');
  const services = { storage: { history: stored }, runtime: { clock: { nowMs: () => HOUR + 10_000 } } };
  const request = { ...services, access, cluster: { name: 'c', history }, input: { range: '1h' } };
  const visible = snapshot(0, { topics: shop(1).topics.filter(({ name }) => access.can('view', { topic: name })) });
  const outgoing = clusterOutgoing(request as unknown as Parameters<typeof clusterOutgoing>[0], visible);
  expect([outgoing.perSecond, outgoing.history?.values.at(-1)?.[1]]).toEqual([perSecond, charted]);
});
