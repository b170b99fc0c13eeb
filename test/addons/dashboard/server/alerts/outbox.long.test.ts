import { expect, it, onTestFinished, vi } from 'vitest';
import { MAX_QUEUED, Outbox } from '../../../../../src/addons/dashboard/server/alerts/outbox.ts';
import { channelSchema } from '../../../../../src/addons/dashboard/server/alerts/schemas.ts';
import { AlertStore } from '../../../../../src/addons/dashboard/server/alerts/store.ts';
import { Database } from '../../../../../src/addons/dashboard/server/database.ts';
import { ManualTime } from '../../../../support/manual-time.ts';
import { startMailServer, startReceiver } from './receiver.ts';

const HOUR_MS = 3_600_000;
const RULE = { id: 1, name: 'Slow', kind: 'lag-records', threshold: 1 } as const;

function notification(status: 'firing' | 'resolved', atMs = 0) {
  return { status, atMs, cluster: 'c', rule: RULE, alerts: [{ subject: 'g', value: 2, sinceMs: 0 }] };
}

function setUp(settings: object, before = (_: Database): unknown => undefined) {
  const [time, database] = [new ManualTime(), new Database()];
  const store = new AlertStore(database);
  const id = store.saveChannel(channelSchema.parse({ name: 'ops', ...settings }));
  before(database);
  const outbox = new Outbox({ clock: time, timers: time }, database, store, () => {});
  onTestFinished(() => outbox.close());
  return {
    outbox,
    add: (status: 'firing' | 'resolved') => outbox.add(id, notification(status, status === 'firing' ? 1 : 2)),
    /** Lets the time pass, and waits for the attempt that it may start. */
    async advance(ms: number): Promise<void> {
      time.advance(ms);
      await vi.waitUntil(() => time.timerCount === 1 || outbox.queued(id) === 0, { timeout: 20_000, interval: 2 });
    },
    undelivered: (cluster = 'c') =>
      outbox.deliveries
        .undelivered(cluster, 1_000)
        .map(({ state, notification: { status }, reason }) => `${status} ${state}: ${reason}`),
  };
}

it('retries only a deferred recipient, in order, and does not delay the others', async () => {
  const replies: Record<string, string> = { 'late@example.com': '451 later', 'gone@example.com': '550 unknown' };
  const { port, delivered } = await startMailServer((address) => replies[address] ?? '250 ok');
  const to = ['team@example.com', 'late@EXAMPLE.com', 'gone@example.com'];
  const server = { host: '127.0.0.1', port, security: 'none' };
  const { outbox, add, advance, undelivered } = setUp({ type: 'email', ...server, from: 'kts@example.com', to });
  const received = () => delivered.map((line) => line.replace(/@.*\] (\w+).*/, ' $1'));
  add('firing');
  await advance(0);
  add('resolved');
  await advance(3_100);
  expect(received()).toEqual(['team FIRING', 'team RESOLVED']);
  await advance(HOUR_MS);
  expect(undelivered().toSorted()).toEqual([
    'firing failed: the server rejected gone@example.com with status 550',
    'firing retrying: the server deferred late@EXAMPLE.com with status 451',
    'resolved failed: the server rejected gone@example.com with status 550',
    'resolved waiting: null',
  ]);
  delete replies['late@example.com'];
  while (outbox.queued(1) > 0) await advance(HOUR_MS);
  expect(received()).toEqual(['team FIRING', 'team RESOLVED', 'late FIRING', 'late RESOLVED']);
  expect(undelivered()).toHaveLength(2);
});

it('lists a notification whose retries are used up, until it is cleared', async () => {
  const { url, requests } = await startReceiver([200, '{"errcode":123456}']);
  const { outbox, add, advance, undelivered } = setUp({ type: 'dingtalk', url });
  add('firing');
  expect(undelivered()).toEqual([]);
  while (outbox.queued(1) > 0) await advance(HOUR_MS);
  expect([requests.length, undelivered()]).toEqual([9, [expect.stringMatching(/^firing failed: error 123456/)]]);
  expect([undelivered('other'), outbox.deliveries.clearFailed('other')]).toEqual([[], 0]);
  expect([outbox.deliveries.clearFailed('c'), undelivered()]).toEqual([1, []]);
});

it('waits out a rate limit, unless the channel is known to work', async () => {
  const { url, requests } = await startReceiver([400, '{"code":9499}'], [200, '{"code":0}']);
  const { outbox, add, advance, undelivered } = setUp({ type: 'feishu', url });
  add('firing');
  await advance(0);
  add('resolved');
  await advance(30_000);
  expect(requests).toHaveLength(1);
  outbox.retryNow(1);
  await advance(0);
  expect([requests.length, undelivered()]).toEqual([2, []]);
});

it('lists a notification that is dropped from a full queue', () => {
  const { add, undelivered } = setUp({ type: 'webhook', url: 'http://127.0.0.1/never-called' });
  for (let count = 0; count <= MAX_QUEUED; count++) add('firing');
  expect(undelivered()).toEqual([expect.stringContaining('failed: dropped')]);
});

it('delivers a notification that the first release has queued', async () => {
  const { url, json } = await startReceiver([200]);
  const { outbox, advance } = setUp({ type: 'webhook', url }, (database) =>
    database.run('INSERT INTO alert_outbox VALUES (NULL, 1, ?, 2)', JSON.stringify(notification('firing'))),
  );
  outbox.start();
  await advance(0);
  expect(json()).toMatchObject({ status: 'firing' });
});
