/** The timeline explains what outside clients and faults cause, in order, and with the requests behind each event. */
import { afterAll, beforeEach, expect, it, vi } from 'vitest';
import { EventList, MAX_EVENTS } from '../../../../src/addons/lab/timeline/event-list.ts';
import type { EventKind } from '../../../../src/addons/lab/timeline/event-types.ts';
import { Timeline } from '../../../../src/addons/lab/timeline/timeline.ts';
import { connect } from '../../../../src/entry/client.ts';
import { inspectedCluster } from '../../testing/support/inspected-cluster.ts';
import { eventually, TIMEOUT_MS } from '../../testing/support/shared-cluster.ts';

vi.setConfig({ testTimeout: TIMEOUT_MS });
const { cluster, nodes, views, producer, consumer } = await inspectedCluster(3);
const timeline = new Timeline(views);
beforeEach(() => timeline.clear());
afterAll(() => timeline.close());

/** Returns the sentences, oldest first, each followed by the APIs of its requests. */
const story = (...kinds: EventKind[]) =>
  timeline
    .events(MAX_EVENTS)
    .filter(({ kind }) => kinds.includes(kind))
    .reverse()
    .map(({ text, requests }) => [text.en, ...requests.map(({ api }) => api)].join(' '));
const like = (...patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));

it('follows a record from its append to its acknowledgement', async () => {
  await cluster.createTopics({ orders: {} });
  await (await producer()).send({ topic: 'orders', messages: [{ value: 'A' }] });
  const leader = await cluster.leaderOf('orders');
  expect(story('topic', 'append', 'high-watermark')).toEqual([
    'The controller created 1 partition for topic orders. CreateTopics',
    `Broker ${leader} appended “A” to orders-0 at offset 0. Produce`,
    'The high watermark of orders-0 moved to 1, because every in-sync replica has offset 0. Fetch Fetch',
    `Broker ${leader} acknowledged offset 0 of orders-0 to app (acks=all). Produce`,
  ]);
});

it.each([true, false])('reports a retry as recognized only with idempotence (%s)', async (idempotent) => {
  const topic = `retried-${idempotent}`;
  await cluster.createTopics({ [topic]: {} });
  await cluster.addFault({ api: 'Produce', loseResponse: true, times: 1 });
  await (await producer({ idempotent })).send({ topic, messages: [{ value: 'A' }] });
  const retry = idempotent ? [/recognized a retry.*offset 0/] : [/appended.*offset 1/, /acknowledged offset 1/];
  expect(story('append', 'rejected', 'duplicate')).toEqual(like(/appended/, /connection closed/, ...retry));
});

it('reports a truncation although the log grows again at once', async () => {
  await cluster.createTopics({
    lost: { configs: { 'unclean.leader.election.enable': 'true' }, records: [{ value: 'A' }] },
  });
  const old = await cluster.leaderOf('lost');
  const followers = nodes.brokers.filter(({ id }) => id !== old);
  for (const node of followers) await cluster.killBroker(node.id);
  await (await producer()).send({ topic: 'lost', acks: 1, messages: [{ value: 'B' }] });
  await cluster.killBroker(old);
  for (const node of followers) await cluster.restartBroker(node.id);
  await cluster.produce('lost', [{ value: 'C' }, { value: 'D' }]);
  await cluster.restartBroker(old);
  expect(story('truncation')).toEqual([
    `Broker ${old} truncated lost-0 to match the leader's log, which removed offset 1. Fetch`,
  ]);
  expect(story('leader').filter((line) => line.includes('lost-0'))).toEqual(like(/no leader/, /may lack committed/));
});

it('reports rolls and compactions', async () => {
  const records = [...'aa'].map((key) => ({ key, value: key }));
  await cluster.createTopics({ latest: { replicationFactor: 1, configs: { 'cleanup.policy': 'compact' }, records } });
  await cluster.runCompaction('latest');
  expect(story('segment', 'compaction', 'retention')).toEqual(like(/new one at offset 2/, /compacted/));
});

it('reports every phase of classic rebalances', async () => {
  await cluster.createTopics({ classic: { partitions: 2 } });
  await consumer('one', 'classic');
  await consumer('two', 'classic');
  expect(story('member', 'rebalance')).toEqual([
    ...like(/one joined/, /preparing/, /generation 1.* JoinGroup$/, /stable with 1.* SyncGroup$/),
    ...like(/two joined/, /preparing.*\. JoinGroup$/, /generation 2.* JoinGroup JoinGroup$/, /stable with 2/),
  ]);
});

it('reports a revocation before the new assignment under the consumer protocol', async () => {
  await cluster.createTopics({ modern: { partitions: 2 } });
  await using client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
  const members = [1, 2].map(() => client.consumer({ groupId: 'modern', groupProtocol: 'consumer' }));
  const polls = [];
  for (const member of members) {
    member.subscribe(['modern']);
    polls.push(Array.fromAsync(member));
    await cluster.waitForAssignment('modern', { members: polls.length });
  }
  expect(story('assignment')).toEqual(like(/has modern-0, modern-1\./, /has modern-\d\./, /has modern-\d\./));
  await Promise.all([...members.map((member) => member.close()), ...polls]);
});

it('reports the votes of a controller election', async () => {
  const old = nodes.controller;
  await old.kill();
  await eventually(() => views.quorum().leader).not.toBeNull();
  const { leader, epoch, records } = views.quorum();
  expect(leader).not.toBe(old.id);
  expect(records).toContainEqual(expect.objectContaining({ type: 'LeaderChangeMessage', epoch }));
  expect(
    story('vote', 'quorum')
      .filter((line) => line.includes(`epoch ${epoch}.`) && line.includes(`${leader}`))
      .slice(0, 3),
  ).toEqual(like(/voted for itself/, /voted for controller.* Vote$/, new RegExp(`${leader} won.* Vote$`)));
});

it('removes the sentence of an impossible action', () => {
  timeline.note({ en: 'possible', zh: '' });
  timeline.note({ en: 'impossible', zh: '' })();
  expect(story('action')).toEqual(['possible']);
});

it('merges a burst, so that it displaces no other event, and keeps a bounded list', () => {
  const list = new EventList({ nowMs: () => 0, monotonicMs: () => 0 });
  list.add({ kind: 'vote', en: 'vote', zh: '' }, []);
  for (let at = 1; at <= 1000; at++) list.add({ kind: 'append', subject: 'orders', en: `${at}`, zh: '' }, []);
  expect(list.newest(100).map(({ text }) => text.en)).toEqual(['1000', '5', '4', '3', '2', '1', 'vote']);
  expect(list.newest(1)).toMatchObject([{ count: 995 }]);
  for (let at = 0; at < 1000; at++) list.add({ kind: 'vote', en: '', zh: '' }, []);
  expect(list.newest(1000)).toHaveLength(MAX_EVENTS);
});
