/** Consumer protocol groups: joining, reconciliation, leaving and fencing. */

import { beforeEach, describe, expect, it, vi } from 'vitest';
import { randomUuid } from '../../../../src/base/uuid.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { elect, type Harness, loaded, SimulatedTime, seededRandom, startCoordinator } from '../harness.ts';
import { send, settle, T, TestConsumer, Topics, U } from './consumers.ts';

let harness: Harness;
let topics: Topics;

beforeEach(async () => {
  harness = await startCoordinator();
  topics = new Topics(harness);
  topics.grow('t', T, 0, 4);
});

const described = () => harness.coordinator.consumers.describe(['g'])[0];

/** Moves the group to a coordinator whose clock is an hour behind. */
async function moveToClockBehind(): Promise<void> {
  const time = new SimulatedTime();
  time.now = harness.time.now - 3_600_000;
  harness.coordinator.shutdown();
  harness = await startCoordinator({}, { time, logs: harness.logs });
  topics = new Topics(harness);
  topics.grow('t', T, 0, 4);
}

describe('a consumer group', () => {
  it('writes a large assignment in a later turn', async () => {
    topics.grow('t', T, 4, 2_000);
    const joining = new TestConsumer(harness, 'a').beat();
    expect(harness.logs.records('g')).toEqual([]);
    await joining;
    expect(described()?.members).toHaveLength(1);
  });

  it('assigns many topics from one image, and then notices a change that arrived meanwhile', async () => {
    const random = seededRandom(1);
    const names = Array.from({ length: 200 }, (_, i) => `wide-${i}`);
    for (const name of names) topics.grow(name, randomUuid(random.bytes), 0, 1);
    const a = new TestConsumer(harness, 'a', { topics: [...names, 't'] });
    const joining = a.beat();
    expect(harness.logs.records('g')).toEqual([]);
    topics.grow('t', T, 4, 6);
    await joining;
    expect([a.owned.size, a.owned.get(T)?.length]).toEqual([201, 4]);
    await settle(harness, a);
    expect(a.owned.get(T)).toHaveLength(6);
  });

  it('assigns all partitions to the first member in its first heartbeat', async () => {
    const a = new TestConsumer(harness, 'a');
    await a.beat();
    expect([a.epoch, a.partitions]).toEqual([2, 't0 t1 t2 t3']);
    expect(described()).toMatchObject({
      ...{ errorCode: 0, groupState: 'Stable', groupEpoch: 2, assignmentEpoch: 2, assignorName: 'uniform' },
      members: [{ memberId: 'a', memberEpoch: 2, subscribedTopicNames: ['t'], memberType: 1 }],
    });
    expect(harness.logs.records('g').map(({ kind }) => kind)).toEqual([
      'consumer-member',
      'consumer-epoch',
      'consumer-target',
      'consumer-target-epoch',
      'consumer-assignment',
    ]);
  });

  it('generates an id for members that join without one, as in version 0', async () => {
    const first = { memberId: '', subscribedTopicNames: ['t'], rebalanceTimeoutMs: 60_000, topicPartitions: [] };
    const a = await send(harness, first, 0);
    const b = await send(harness, first, 0);
    const members = described()?.members.map(({ memberId }) => memberId);
    expect(new Set(members)).toEqual(new Set([a.memberId, b.memberId]));
    expect(a.memberId).not.toBe(b.memberId);
    const { memberId, memberEpoch } = await send(harness, { memberId: `${b.memberId}`, memberEpoch: b.memberEpoch }, 0);
    expect([memberId, memberEpoch]).toEqual([b.memberId, b.memberEpoch]);
  });

  it('reassigns partitions only after their owner has revoked them', async () => {
    const [a, b] = [new TestConsumer(harness, 'a'), new TestConsumer(harness, 'b')];
    await a.beat();
    await harness.time.advance(1_000);
    await b.beat();
    expect([b.epoch, b.partitions]).toEqual([3, '']);
    await a.beat();
    expect([a.epoch, a.partitions]).toEqual([2, 't0 t1']);
    await b.beat();
    expect(b.partitions).toBe('');
    expect(described()?.groupState).toBe('Reconciling');
    await a.beat();
    await b.beat();
    expect([a.epoch, b.epoch, a.partitions, b.partitions]).toEqual([3, 3, 't0 t1', 't2 t3']);
    expect(described()?.groupState).toBe('Stable');
  });

  it.each([
    { names: ['a', 'b'], moved: { a: [0], b: [3] } },
    { names: ['o', 'p'], moved: { p: [2, 3] } },
  ])('assigns the same partitions as Kafka when $names share a hash bucket', async ({ names, moved }) => {
    const [first = '', second = ''] = names;
    const ids = { [first]: 'GJ9q84s8KEqrRwBzYyEWMQ', [second]: 'Oi33i7prZm6bZsvqu7Yl5w' };
    topics.grow(first, ids[first] as string, 0, 1);
    topics.grow(second, ids[second] as string, 0, 4);
    const [m0, m1] = ['m0', 'm1'].map((id) => new TestConsumer(harness, id, { topics: names })) as TestConsumer[];
    await m1?.beat();
    await harness.time.advance(1_000);
    await settle(harness, m0 as TestConsumer, m1 as TestConsumer);
    const expected = Object.entries(moved).map(([name, partitions]) => [ids[name], partitions]);
    expect(m0?.owned).toEqual(new Map(expected as [string, number[]][]));
  });

  it('spaces out assignments, so that many joins need few of them', async () => {
    const members = ['a', 'b', 'c', 'd'].map((memberId) => new TestConsumer(harness, memberId));
    for (const member of members) await member.beat();
    expect(described()).toMatchObject({ groupState: 'Assigning', groupEpoch: 5, assignmentEpoch: 2 });
    await harness.time.advance(1_000);
    await settle(harness, ...members);
    expect(members.map(({ epoch, partitions }) => [epoch, partitions.length])).toEqual(Array(4).fill([5, 2]));
    expect(described()).toMatchObject({ groupState: 'Stable', groupEpoch: 5, assignmentEpoch: 5 });
  });

  it('picks up new partitions, new topics and deleted topics', async () => {
    const a = new TestConsumer(harness, 'a', { topics: ['t', 'u'] });
    await a.beat();
    topics.grow('t', T, 4, 6);
    await settle(harness, a);
    expect(a.partitions).toBe('t0 t1 t2 t3 t4 t5');
    topics.grow('u', U, 0, 1);
    await settle(harness, a);
    expect(a.partitions).toBe('t0 t1 t2 t3 t4 t5 u0');
    topics.remove(T);
    await settle(harness, a);
    expect([a.epoch, a.partitions]).toEqual([5, 'u0']);
    await send(harness, { memberId: 'a', memberEpoch: 5, subscribedTopicNames: ['v'] });
    a.owned.clear();
    topics.grow('v', T, 0, 1);
    await settle(harness, a);
    expect(a.partitions).toBe('t0');
  });

  it('reassigns the partitions of members that leave or expire', async () => {
    const [a, b, c] = ['a', 'b', 'c'].map((memberId) => new TestConsumer(harness, memberId)) as [
      TestConsumer,
      TestConsumer,
      TestConsumer,
    ];
    await settle(harness, a, b, c);
    await c.leave();
    await settle(harness, a, b);
    expect([a.partitions.length, b.partitions.length]).toEqual([5, 5]);
    for (let i = 0; i < 10; i++) {
      await harness.time.advance(5_000);
      await a.beat();
    }
    await settle(harness, a);
    expect(a.partitions).toBe('t0 t1 t2 t3');
    await expect(b.beat()).rejects.toMatchObject({ code: ErrorCode.UNKNOWN_MEMBER_ID });
    await a.leave();
    expect(described()).toMatchObject({ groupState: 'Empty', members: [] });
    expect(await harness.coordinator.deleteGroups(['g'])).toEqual(new Map([['g', 0]]));
    expect(described()).toMatchObject({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND });
  });

  it('removes dead members even if the first write failed', async () => {
    const [a, b, c] = ['a', 'b', 'c'].map((memberId) => new TestConsumer(harness, memberId)) as [
      TestConsumer,
      TestConsumer,
      TestConsumer,
    ];
    await settle(harness, a, b);
    harness.logs.refusal = ErrorCode.NOT_ENOUGH_REPLICAS;
    await expect(a.leave()).rejects.toMatchObject({ code: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    await harness.time.advance(60_000);
    harness.logs.refusal = null;
    await harness.time.advance(5_000);
    await settle(harness, c);
    expect([described()?.members.length, c.partitions]).toEqual([1, 't0 t1 t2 t3']);
  });

  it('fences a member that does not revoke its partitions in time', async () => {
    const [a, b] = [new TestConsumer(harness, 'a'), new TestConsumer(harness, 'b')];
    await a.beat();
    await harness.time.advance(1_000);
    await b.beat();
    for (let i = 0; i < 13; i++) {
      await send(harness, { memberId: 'a', memberEpoch: a.epoch }).catch(() => undefined);
      await b.beat();
      await harness.time.advance(5_000);
    }
    await settle(harness, b);
    expect(b.partitions).toBe('t0 t1 t2 t3');
  });

  it('keeps the assignment of a static member that returns with a new member id', async () => {
    const a = new TestConsumer(harness, 'a', { instanceId: 'one' });
    const b = new TestConsumer(harness, 'b', { instanceId: 'two' });
    await settle(harness, a, b);
    const { partitions } = a;
    const again = new TestConsumer(harness, 'again', { instanceId: 'one' });
    await expect(again.beat()).rejects.toMatchObject({ code: ErrorCode.UNRELEASED_INSTANCE_ID });
    await a.leave(-2);
    await settle(harness, b);
    await again.beat();
    expect([again.epoch, again.partitions]).toEqual([b.epoch, partitions]);
    await expect(send(harness, { memberId: 'a', memberEpoch: 3, instanceId: 'one' })).rejects.toMatchObject({
      code: ErrorCode.FENCED_INSTANCE_ID,
    });
  });

  it('lets a static member rejoin after a lost response or after being fenced', async () => {
    const a = new TestConsumer(harness, 'a', { instanceId: 'one' });
    const first = { subscribedTopicNames: ['t'], rebalanceTimeoutMs: 60_000, topicPartitions: [] };
    const lost = await send(harness, { memberId: 'a', instanceId: 'one', ...first });
    await a.beat();
    expect([a.epoch, a.partitions]).toEqual([lost.memberEpoch, 't0 t1 t2 t3']);
    const late = send(harness, { memberId: 'a', instanceId: 'one', memberEpoch: a.epoch + 1 });
    await expect(late).rejects.toMatchObject({ code: ErrorCode.FENCED_MEMBER_EPOCH });
    a.epoch = 0;
    await a.beat();
    expect([a.epoch, a.partitions]).toEqual([lost.memberEpoch, 't0 t1 t2 t3']);
  });

  it('accepts the previous epoch only from a member that may have missed the current one', async () => {
    const a = new TestConsumer(harness, 'a');
    await a.beat();
    topics.grow('t', T, 4, 5);
    await harness.time.advance(1_000);
    const owned = [{ topicId: T, partitions: [0, 1, 2, 3] }];
    expect(await send(harness, { memberId: 'a', memberEpoch: 2 })).toMatchObject({ memberEpoch: 3 });
    expect(await send(harness, { memberId: 'a', memberEpoch: 2, topicPartitions: owned })).toMatchObject({
      memberEpoch: 3,
    });
    for (const memberEpoch of [2, 4]) {
      await expect(send(harness, { memberId: 'a', memberEpoch })).rejects.toMatchObject({
        code: ErrorCode.FENCED_MEMBER_EPOCH,
      });
    }
  });

  it('applies per-group configs', async () => {
    topics.configure('g', 'consumer.heartbeat.interval.ms', '7000');
    topics.configure('g', 'consumer.session.timeout.ms', '1');
    const first = { memberId: 'a', rebalanceTimeoutMs: 60_000, subscribedTopicNames: ['t'], topicPartitions: [] };
    expect(await send(harness, first)).toMatchObject({ heartbeatIntervalMs: 7_000 });
    // The broker's bounds also apply to a session timeout that was set earlier.
    await harness.time.advance(44_000);
    expect(described()?.members).toHaveLength(1);
    await harness.time.advance(2_000);
    expect(described()?.members).toHaveLength(0);
  });

  it('is loaded from the log with all members and assignments', async () => {
    const [a, b] = [new TestConsumer(harness, 'a'), new TestConsumer(harness, 'b')];
    await settle(harness, a, b);
    const before = described();
    for (let partition = 0; partition < 50; partition++) harness.coordinator.onResigned(partition);
    elect(harness, 1);
    await loaded(harness);
    expect(described()).toEqual(before);
    await settle(harness, a, b);
    expect(described()).toEqual(before);
  });

  it('continues immediately on a new coordinator whose clock is an hour behind', async () => {
    const [a, b] = [new TestConsumer(harness, 'a'), new TestConsumer(harness, 'b')];
    await settle(harness, a, b);
    await moveToClockBehind();
    const next = new TestConsumer(harness, 'a');
    Object.assign(next, { epoch: a.epoch, owned: a.owned });
    await send(harness, { memberId: 'b', memberEpoch: -1 });
    await next.beat();
    expect(next.partitions).toBe('t0 t1 t2 t3');
  });

  it('accepts commits in the current epoch, or in an older one for partitions held since then', async () => {
    const a = new TestConsumer(harness, 'a');
    await a.beat();
    topics.grow('t', T, 4, 5);
    await harness.time.advance(1_000);
    await a.beat();
    const commit = (memberId: string, generationId: number, partitionIndex: number, apiVersion = 10) =>
      harness.coordinator
        .commitOffsets(apiVersion, {
          ...{ groupId: 'g', memberId, generationId, groupInstanceId: null, retentionTimeMs: -1 },
          topics: [
            {
              ...{ name: 't', topicId: T },
              partitions: [{ partitionIndex, committedOffset: 1, committedLeaderEpoch: 0, committedMetadata: '' }],
            },
          ],
        })
        .then(
          () => 0,
          ({ code }) => code,
        );
    expect(await commit('a', 3, 0)).toBe(0);
    expect(await commit('a', 2, 0)).toBe(0);
    expect(await commit('a', 2, 4)).toBe(ErrorCode.STALE_MEMBER_EPOCH);
    expect(await commit('a', 4, 0)).toBe(ErrorCode.STALE_MEMBER_EPOCH);
    expect(await commit('a', 3, 0, 8)).toBe(ErrorCode.UNSUPPORTED_VERSION);
    expect(await commit('b', 3, 0)).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(await commit('', -1, 0)).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });
});

describe('a regular expression', () => {
  const joining = { memberId: 'a', rebalanceTimeoutMs: 60_000, topicPartitions: [], subscribedTopicRegex: 't|new.*' };
  const beat = async (memberEpoch: number, request = {}) => send(harness, { memberId: 'a', memberEpoch, ...request });
  const resolved = () => vi.waitFor(() => expect(described()?.groupState).toBe('Assigning'), 30_000);

  it('is resolved by the broker, refreshed for new topics and removed with its last member', async () => {
    const first = await send(harness, joining);
    expect(first).toMatchObject({ memberEpoch: 1, assignment: { topicPartitions: [] }, heartbeatIntervalMs: 500 });
    // Without topics there is nothing to assign.
    expect(harness.logs.records('g').map(({ kind }) => kind)).not.toContain('consumer-target-epoch');
    await resolved();
    await harness.time.advance(1_000);
    expect(await beat(1)).toMatchObject({ memberEpoch: 2, heartbeatIntervalMs: 5_000 });
    expect(described()?.members[0]).toMatchObject({
      subscribedTopicRegex: 't|new.*',
      assignment: { topicPartitions: [{ topicName: 't', partitions: [0, 1, 2, 3] }] },
    });
    topics.grow('newer', U, 0, 1);
    await harness.time.advance(10_000);
    await beat(2);
    await resolved();
    const { assignment } = await beat(2);
    expect(assignment?.topicPartitions.map(({ topicId }) => topicId).sort()).toEqual([T, U].sort());
    await beat(-1);
    expect(harness.logs.records('g').findLast(({ kind }) => kind === 'consumer-regex')).toMatchObject({ value: null });
  });

  it('finds new topics immediately on a new coordinator whose clock is an hour behind', async () => {
    await send(harness, joining);
    await resolved();
    await harness.time.advance(1_000);
    await beat(1);
    await moveToClockBehind();
    topics.grow('newer', U, 0, 1);
    await beat(2);
    await resolved();
    const { assignment } = await beat(2);
    expect(assignment?.topicPartitions.map(({ topicId }) => topicId).sort()).toEqual([T, U].sort());
  });

  it('is rejected if RE2 cannot parse it, and does not block if it would backtrack', async () => {
    await expect(send(harness, { ...joining, subscribedTopicRegex: '(t' })).rejects.toMatchObject({
      code: ErrorCode.INVALID_REGULAR_EXPRESSION,
      message: 'SubscribedTopicRegex `(t` is not a valid regular expression: missing closing ).',
    });
    topics.grow('a'.repeat(200), U, 0, 1);
    await send(harness, { ...joining, subscribedTopicRegex: '(a*)*(a*)*b|t' });
    await resolved();
  });
});

it('offsets of idle partitions are retained from when the last member left, across coordinators', async () => {
  const day = 86_400_000;
  const a = new TestConsumer(harness, 'a');
  await a.beat();
  const offset = { partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: null };
  const partitions = [offset];
  const commit = { groupId: 'g', memberId: 'a', groupInstanceId: null, generationId: a.epoch, retentionTimeMs: -1 };
  await harness.coordinator.commitOffsets(9, { ...commit, topics: [{ name: 't', topicId: T, partitions }] });
  const isKept = async () => (await harness.coordinator.fetchOffsets('g', null, false)).length > 0;
  harness.time.now += 30 * day;
  await send(harness, { memberId: 'a', memberEpoch: -1 });
  await harness.time.advance(6 * day);
  expect(await isKept()).toBe(true);
  harness.coordinator.shutdown();
  harness = await startCoordinator({}, { time: harness.time, logs: harness.logs });
  await harness.time.advance(day / 2);
  expect(await isKept()).toBe(true);
  await harness.time.advance(day);
  expect(await isKept()).toBe(false);
});
