import { describe, expect, it } from 'vitest';
import type { JoinResult } from '../../../../src/coordinator/group/classic/classic-member.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { assignmentOf, T, Topics } from '../consumer/consumers.ts';
import {
  type Harness,
  join,
  joinRequest,
  NEWEST,
  settled,
  startCoordinator,
  stateOf,
  subscription,
  sync,
} from '../harness.ts';

/** A stable group of static members `i0`, `i1` …, leader first. */
async function staticGroup(harness: Harness, size: number): Promise<{ joined: JoinResult; instance: string }[]> {
  const joins = Array.from({ length: size }, (_, i) => join(harness, { groupInstanceId: `i${i}` }));
  await harness.time.advance(10_000);
  const members = joins.map(({ value }, i) => ({ joined: value, instance: `i${i}` }));
  members.sort((a, b) => Number(b.joined.memberId === b.joined.leader) - Number(a.joined.memberId === a.joined.leader));
  const assignments = Object.fromEntries(members.map(({ joined, instance }) => [joined.memberId, `of ${instance}`]));
  const syncs = members.map(({ joined, instance }, i) =>
    sync(harness, joined, { groupInstanceId: instance, assignments: i === 0 ? assignments : {} }),
  );
  await Promise.all(syncs.map(({ done }) => done));
  return members;
}

describe('static members', () => {
  it('join in one step and get ids prefixed with the instance id', async () => {
    const harness = await startCoordinator();
    const [only] = await staticGroup(harness, 1);
    expect(only?.joined.memberId).toMatch(/^i0-/);
    expect(only?.joined.members).toMatchObject([{ groupInstanceId: 'i0' }]);
  });

  it('replace and fence their old member id on restart, without a rebalance', async () => {
    const harness = await startCoordinator();
    const [leader, follower] = await staticGroup(harness, 2);
    if (!leader || !follower) throw new Error('two members');
    const back = await join(harness, { groupInstanceId: follower.instance }).done;
    expect(back).toMatchObject({
      errorCode: 0,
      generationId: 1,
      skipAssignment: false,
      leader: leader.joined.memberId,
    });
    expect(back.memberId).not.toBe(follower.joined.memberId);
    expect(back.members).toEqual([]);
    expect(stateOf(harness)).toBe('Stable');
    const synced = await sync(harness, back, { groupInstanceId: follower.instance }).done;
    expect(Buffer.from(synced.assignment).toString()).toBe(`of ${follower.instance}`);
    const { generationId } = back;
    const previous = {
      groupId: 'g',
      generationId,
      memberId: follower.joined.memberId,
      groupInstanceId: follower.instance,
    };
    expect(await harness.coordinator.heartbeat(previous)).toBe(ErrorCode.FENCED_INSTANCE_ID);
    const fenced = await harness.coordinator.joinGroup(NEWEST, joinRequest({ ...previous }));
    expect(fenced.errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
    const record = harness.logs.records('g').at(-1);
    expect(record).toMatchObject({ kind: 'group-metadata', value: { generation: 1 } });
    expect(JSON.stringify(record)).toContain(back.memberId);
  });

  it('cause no later rebalance when they restart before syncing', async () => {
    const harness = await startCoordinator();
    const times = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 20_000 };
    const joins = ['i0', 'i1'].map((groupInstanceId) => join(harness, { ...times, groupInstanceId }));
    await harness.time.advance(10_000);
    const [first, second] = joins.map(({ value }, i) => ({ joined: value, groupInstanceId: `i${i}` }));
    if (!first || !second) throw new Error('two members');
    const [leader, follower] = first.joined.memberId === first.joined.leader ? [first, second] : [second, first];
    await sync(harness, leader.joined, { ...leader, assignments: {} }).done;
    const { groupInstanceId } = follower;
    const back = await join(harness, { ...times, groupInstanceId }).done;
    await sync(harness, back, { groupInstanceId }).done;
    await harness.time.advance(25_000);
    expect(stateOf(harness)).toBe('Stable');
  });

  it('keep their id in the next generation, even if the record of their restart commits too late', async () => {
    const harness = await startCoordinator();
    const [leader, follower] = await staticGroup(harness, 2);
    if (!leader || !follower) throw new Error('two members');
    const { logs, time } = harness;
    logs.isHolding = true;
    const back = join(harness, { groupInstanceId: follower.instance });
    const third = join(harness, { groupInstanceId: 'i2' });
    const { memberId } = leader.joined;
    const led = await join(harness, { memberId, groupInstanceId: leader.instance }).done;
    expect(led).toMatchObject({ errorCode: 0, generationId: 2, leader: memberId });
    expect([(await back.done).generationId, (await third.done).generationId]).toEqual([2, 2]);
    await time.advance(6_000);
    logs.isHolding = false;
    await logs.release();
    const synced = sync(harness, back.value, { groupInstanceId: follower.instance });
    const assignments = { [back.value.memberId]: 'of the follower' };
    await sync(harness, led, { groupInstanceId: leader.instance, assignments }).done;
    const { errorCode, assignment } = await synced.done;
    expect([errorCode, Buffer.from(assignment).toString()]).toEqual([0, 'of the follower']);
  });

  it('with no rebalance timeout are awaited until their next heartbeat', async () => {
    const harness = await startCoordinator();
    const instances = (await staticGroup(harness, 2)).map(({ instance }) => instance);
    const back = instances.map((groupInstanceId) => join(harness, { groupInstanceId, rebalanceTimeoutMs: 0 }));
    const [, second] = await Promise.all(back.map(({ done }) => done));
    if (!second) throw new Error('two members');
    const groupInstanceId = instances[1] as string;
    const { memberId, generationId } = second;
    const beat = () => harness.coordinator.heartbeat({ groupId: 'g', memberId, generationId, groupInstanceId });
    await harness.time.advance(5_000);
    expect(await beat()).toBe(ErrorCode.NONE);
    const { time } = harness;
    let calls = 0;
    time.monotonicMs = () => {
      if (++calls > 10_000) throw new Error('the group runs in a loop');
      return time.now;
    };
    // The first member's session expires meanwhile.
    await time.advance(8_000);
    expect(calls).toBeLessThan(1_000);
    expect(await beat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    const rejoined = join(harness, { memberId, groupInstanceId });
    await time.advance(1_000);
    expect(rejoined.value).toMatchObject({ errorCode: 0, generationId: generationId + 1 });
  });

  it('that restart as the leader skip the assignment, or are treated as followers on old clients', async () => {
    for (const apiVersion of [9, 8]) {
      const harness = await startCoordinator();
      const [leader] = await staticGroup(harness, 2);
      if (!leader) throw new Error('a leader');
      const back = await join(harness, { groupInstanceId: leader.instance }, { ...NEWEST, apiVersion }).done;
      expect(back.errorCode).toBe(0);
      if (apiVersion === 9) {
        expect(back).toMatchObject({ skipAssignment: true, leader: back.memberId });
        expect(back.members).toHaveLength(2);
      } else {
        expect(back).toMatchObject({ skipAssignment: false, leader: leader.joined.memberId, members: [] });
      }
      expect(stateOf(harness)).toBe('Stable');
    }
  });

  it('that restart as the leader trigger a rebalance if there are unassigned partitions', async () => {
    const harness = await startCoordinator();
    const topics = new Topics(harness);
    topics.grow('t', T, 0, 2);
    const joined = join(harness, { groupInstanceId: 'i' });
    await harness.time.advance(10_000);
    const { memberId, generationId } = joined.value;
    const assignments = new Map([[memberId, assignmentOf('t', [0, 1])]]);
    const member = { groupId: 'g', memberId, groupInstanceId: 'i', generationId };
    await harness.coordinator.syncGroup({ ...member, protocolType: null, protocolName: null, assignments });
    const back = await join(harness, { groupInstanceId: 'i' }).done;
    expect(back).toMatchObject({ generationId: 1, skipAssignment: true });
    topics.grow('t', T, 2, 3);
    const again = await join(harness, { groupInstanceId: 'i' }).done;
    expect(again).toMatchObject({ generationId: 2, skipAssignment: false, leader: again.memberId });
  });

  it('trigger a rebalance when a restart changes the selected protocol', async () => {
    const harness = await startCoordinator();
    const joined = join(harness, {
      groupInstanceId: 'i',
      protocols: [
        { name: 'range', metadata: subscription('t') },
        { name: 'sticky', metadata: subscription('t') },
      ],
    });
    await harness.time.advance(10_000);
    await sync(harness, joined.value, { groupInstanceId: 'i', assignments: {} }).done;
    const back = await join(harness, {
      groupInstanceId: 'i',
      protocols: [{ name: 'sticky', metadata: subscription('t') }],
    }).done;
    expect(back).toMatchObject({ generationId: 2, protocolName: 'sticky' });
  });

  it('that restart during sync trigger a rebalance and fence the pending sync', async () => {
    const harness = await startCoordinator();
    const joins = [join(harness, { groupInstanceId: 'i0' }), join(harness, { groupInstanceId: 'i1' })];
    await harness.time.advance(10_000);
    const [one, two] = joins.map(({ value }) => value);
    if (!one || !two) throw new Error('two members');
    const isFirstLeader = one.leader === one.memberId;
    const [follower, instance] = isFirstLeader ? [two, 'i1'] : [one, 'i0'];
    const waiting = sync(harness, follower, { groupInstanceId: instance });
    await settled();
    const back = join(harness, { groupInstanceId: instance });
    expect((await waiting.done).errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
    expect(stateOf(harness)).toBe('PreparingRebalance');
    const leader = isFirstLeader ? one : two;
    const other = join(harness, { memberId: leader.memberId, groupInstanceId: isFirstLeader ? 'i0' : 'i1' });
    expect((await back.done).generationId).toBe(2);
    expect((await other.done).generationId).toBe(2);
  });

  it('that restart during a join fence the old request and wait under the new id', async () => {
    const harness = await startCoordinator();
    const first = join(harness, { groupInstanceId: 'i' });
    await settled();
    const second = join(harness, { groupInstanceId: 'i' });
    expect((await first.done).errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
    await harness.time.advance(10_000);
    expect(second.value).toMatchObject({ errorCode: 0, generationId: 1 });
    expect(second.value.members).toHaveLength(1);
  });

  it('stay in the group without rejoining until their session expires', async () => {
    const harness = await startCoordinator();
    const [leader, follower] = await staticGroup(harness, 2);
    if (!leader || !follower) throw new Error('two members');
    const again = join(harness, {
      memberId: leader.joined.memberId,
      groupInstanceId: leader.instance,
      sessionTimeoutMs: 300_000,
    });
    const { memberId } = follower.joined;
    for (let i = 0; i < 12; i++) {
      await harness.time.advance(5_000);
      await harness.coordinator.heartbeat({
        groupId: 'g',
        generationId: 1,
        memberId,
        groupInstanceId: follower.instance,
      });
    }
    expect(again.value).toMatchObject({ errorCode: 0, generationId: 2 });
    expect(again.value.members).toHaveLength(2);
  });

  it('revert to their old id when the new one cannot be written', async () => {
    const harness = await startCoordinator();
    const [leader] = await staticGroup(harness, 1);
    if (!leader) throw new Error('a leader');
    harness.logs.refusal = ErrorCode.NOT_ENOUGH_REPLICAS;
    const rejected = await join(harness, { groupInstanceId: leader.instance }).done;
    expect(rejected).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, memberId: '' });
    harness.logs.refusal = null;
    const { memberId, generationId } = leader.joined;
    const alive = { groupId: 'g', generationId, memberId, groupInstanceId: leader.instance };
    expect(await harness.coordinator.heartbeat(alive)).toBe(0);
    const described = harness.coordinator.describeGroups(6, ['g'])[0];
    expect(described?.members).toMatchObject([{ memberId, groupInstanceId: leader.instance }]);
  });
});

describe('leaving', () => {
  it('returns a result per member: by id, by instance, unknown, fenced and pending', async () => {
    const harness = await startCoordinator();
    const members = await staticGroup(harness, 3);
    const told = await harness.coordinator.joinGroup(NEWEST, joinRequest());
    const id = (instance: string) => members.find((member) => member.instance === instance)?.joined.memberId ?? '';
    const left = await harness.coordinator.leaveGroup('g', [
      { memberId: '', groupInstanceId: 'i0', reason: 'by the administrator' },
      { memberId: id('i1'), groupInstanceId: 'i1', reason: null },
      { memberId: id('i1'), groupInstanceId: 'i2', reason: null },
      { memberId: 'x', groupInstanceId: null, reason: null },
      { memberId: '', groupInstanceId: null, reason: null },
      { memberId: '', groupInstanceId: 'i9', reason: null },
      { memberId: told.memberId, groupInstanceId: null, reason: null },
    ]);
    expect(left.errorCode).toBe(0);
    expect(left.members.map(({ errorCode }) => errorCode)).toEqual([
      0,
      0,
      ErrorCode.FENCED_INSTANCE_ID,
      ErrorCode.UNKNOWN_MEMBER_ID,
      ErrorCode.UNKNOWN_MEMBER_ID,
      ErrorCode.UNKNOWN_MEMBER_ID,
      0,
    ]);
    expect(left.members.map(({ groupInstanceId }) => groupInstanceId)).toEqual([
      'i0',
      'i1',
      'i2',
      null,
      null,
      'i9',
      null,
    ]);
    expect(stateOf(harness)).toBe('PreparingRebalance');
  });

  it('an unknown group reports each member as unknown', async () => {
    const harness = await startCoordinator();
    const left = await harness.coordinator.leaveGroup('x', [{ memberId: 'm', groupInstanceId: null, reason: null }]);
    expect(left).toEqual({
      errorCode: 0,
      members: [{ memberId: 'm', groupInstanceId: null, errorCode: ErrorCode.UNKNOWN_MEMBER_ID }],
    });
    expect((await harness.coordinator.leaveGroup('', [])).errorCode).toBe(ErrorCode.INVALID_GROUP_ID);
  });

  it('as the last member empties the group immediately and completes pending requests', async () => {
    const harness = await startCoordinator();
    const [only] = await staticGroup(harness, 1);
    if (!only) throw new Error('a member');
    const { memberId } = only.joined;
    const left = harness.coordinator.leaveGroup('g', [{ memberId, groupInstanceId: null, reason: null }]);
    expect((await left).errorCode).toBe(0);
    expect(stateOf(harness)).toBe('Empty');
    expect(harness.logs.records('g').at(-1)).toMatchObject({ value: { generation: 2, members: [] } });
  });

  it('does not shorten the initial rebalance delay', async () => {
    const harness = await startCoordinator();
    const first = join(harness);
    const second = join(harness);
    await settled();
    const memberId = harness.coordinator.describeGroups(6, ['g'])[0]?.members[0]?.memberId ?? '';
    await harness.coordinator.leaveGroup('g', [{ memberId, groupInstanceId: null, reason: null }]);
    const [gone, stays] = first.isWaiting ? [second, first] : [first, second];
    expect(gone.value.errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    await harness.time.advance(2_000);
    expect(stays.isWaiting).toBe(true);
    await harness.time.advance(10_000);
    expect(stays.value).toMatchObject({ generationId: 1 });
  });
});
