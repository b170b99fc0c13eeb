/** Share group members, from the first heartbeat to session expiry. */
import { describe, expect, it } from 'vitest';
import { partitionFor } from '../../../../src/base/java/partition-for.ts';
import type { RecordBytes } from '../../../../src/coordinator/coordinator-shard.ts';
import { buildRecordBatch } from '../../../../src/coordinator/record-batches.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { T, Topics } from '../consumer/consumers.ts';
import { type Harness, MemoryLogs, PARTITIONS, SimulatedTime, startCoordinator } from '../harness.ts';
import { ShareMember, send, settle } from './shares.ts';

async function withTopic(partitions = 4, from?: Parameters<typeof startCoordinator>[1]) {
  const harness = await startCoordinator({}, from);
  const topics = new Topics(harness);
  topics.grow('t', T, 0, partitions);
  return { harness, topics };
}

const describeGroup = ({ coordinator }: Harness) => coordinator.shares.describe(['g'])[0];

describe('a share group', () => {
  it('assigns partitions once the share coordinator has initialized them', async () => {
    const { harness } = await withTopic();
    const member = new ShareMember(harness, 'm');
    await member.beat();
    expect(member).toMatchObject({ epoch: 2, partitions: '', intervalMs: 100 });
    expect([...harness.persister.states.keys()]).toEqual([0, 1, 2, 3].map((partition) => `g ${T} ${partition}`));
    await harness.time.advance(100);
    await member.beat();
    expect(member).toMatchObject({ epoch: 3, partitions: '0 1 2 3', intervalMs: 5_000 });
  });

  it('lists assigned partitions in ascending order', async () => {
    const { harness } = await withTopic(40);
    await settle(harness, new ShareMember(harness, 'm'));
    const [topic] = describeGroup(harness)?.members[0]?.assignment.topicPartitions ?? [];
    expect(topic?.partitions).toEqual(Array.from({ length: 40 }, (_, partition) => partition));
  });

  it('shares partitions evenly among members', async () => {
    const { harness } = await withTopic(2);
    const members = ['a', 'b', 'c', 'd', 'e'].map((name) => new ShareMember(harness, name));
    await settle(harness, ...members);
    expect(members.map(({ partitions }) => partitions.length)).toEqual([3, 1, 1, 1, 1]);
    expect(describeGroup(harness)).toMatchObject({ groupState: 'Stable', assignorName: 'simple', errorCode: 0 });
  });

  it('assigns partitions in the hash set order of topic names, like Kafka', async () => {
    const { harness, topics } = await withTopic(1);
    topics.grow('s', '70GhYGlKSs-8W0IMJkO5FQ', 0, 5);
    const [a, b] = ['a', 'b'].map((name) => new ShareMember(harness, name, { topics: ['s', 't'] })) as [
      ShareMember,
      ShareMember,
    ];
    await a.beat();
    await b.beat();
    await settle(harness, a, b);
    expect([a.partitions, b.partitions]).toEqual(['0 1 3', '0 2 4']);
  });

  it('reassigns partitions when a member leaves or expires', async () => {
    const { harness } = await withTopic(2);
    const [a, b] = [new ShareMember(harness, 'a'), new ShareMember(harness, 'b')];
    await settle(harness, a, b);
    expect([a.partitions, b.partitions].sort()).toEqual(['0', '1']);
    await b.leave();
    await settle(harness, a);
    expect(a.partitions).toBe('0 1');
    await harness.time.advance(46_000);
    expect(describeGroup(harness)).toMatchObject({ groupState: 'Empty', members: [] });
    await expect(a.beat()).rejects.toMatchObject({ code: ErrorCode.UNKNOWN_MEMBER_ID });
  });

  it('continues immediately on a new coordinator whose clock is an hour behind', async () => {
    const { harness: previous } = await withTopic(2);
    const [a, b] = [new ShareMember(previous, 'a'), new ShareMember(previous, 'b')];
    await settle(previous, a, b);
    const time = new SimulatedTime();
    time.now = previous.time.now - 3_600_000;
    previous.coordinator.shutdown();
    const { harness } = await withTopic(2, { time, logs: previous.logs, persister: previous.persister });
    const next = new ShareMember(harness, 'a');
    Object.assign(next, { epoch: a.epoch, assigned: a.assigned });
    await send(harness, { memberId: 'b', memberEpoch: -1 });
    await next.beat();
    expect(next.partitions).toBe('0 1');
  });

  it('retries the share coordinator after a failure', async () => {
    const { harness } = await withTopic(1);
    harness.persister.failNext = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const member = new ShareMember(harness, 'm');
    await settle(harness, member);
    expect(member).toMatchObject({ partitions: '', intervalMs: 5_000 });
    await harness.time.advance(5_000);
    await settle(harness, member);
    expect(member.partitions).toBe('0');
  });

  it('assigns partitions even if the first assignment failed to write', async () => {
    const { harness } = await withTopic(1);
    const member = new ShareMember(harness, 'm');
    await member.beat();
    await harness.time.advance(100);
    harness.logs.refusal = ErrorCode.NOT_ENOUGH_REPLICAS;
    await expect(member.beat()).rejects.toMatchObject({ code: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    harness.logs.refusal = null;
    await settle(harness, member);
    expect(member.partitions).toBe('0');
  });

  it('assigns added partitions and drops those of a deleted topic', async () => {
    const { harness, topics } = await withTopic(1);
    const member = new ShareMember(harness, 'm');
    await settle(harness, member);
    topics.grow('t', T, 1, 3);
    await settle(harness, member);
    expect(member.partitions).toBe('0 1 2');
    topics.remove(T);
    await settle(harness, member);
    expect(member.partitions).toBe('');
    expect(harness.logs.records('g').findLast(({ kind }) => kind === 'share-partitions')).toMatchObject({
      value: { initializingTopics: [], initializedTopics: [], deletingTopics: [] },
    });
  });

  it('is restored by the next coordinator, which gives members a full session to return', async () => {
    const { harness } = await withTopic(2);
    const member = new ShareMember(harness, 'm');
    await settle(harness, member);
    const before = describeGroup(harness);
    harness.coordinator.shutdown();
    const next = await withTopic(2, { logs: harness.logs, time: harness.time });
    expect(describeGroup(next.harness)).toEqual(before);
    await harness.time.advance(44_000);
    expect(await send(next.harness, { memberEpoch: member.epoch })).toMatchObject({ memberEpoch: member.epoch });
  });

  it('is initialized again by the next coordinator if the previous one left before the share coordinator responded', async () => {
    const { harness } = await withTopic(1);
    const member = new ShareMember(harness, 'm');
    harness.persister.initialize = () => new Promise(() => {});
    await member.beat();
    harness.coordinator.shutdown();
    const next = await withTopic(1, { logs: harness.logs, time: harness.time });
    const again = await send(next.harness, { memberEpoch: member.epoch });
    expect(again).toMatchObject({ memberEpoch: 2, heartbeatIntervalMs: 100 });
    await next.harness.time.advance(100);
    const { assignment } = await send(next.harness, { memberEpoch: 2 });
    expect(assignment?.topicPartitions).toEqual([{ topicId: T, partitions: [0] }]);
  });

  it('has its own timeouts', async () => {
    const { harness, topics } = await withTopic(1);
    topics.configure('g', 'share.heartbeat.interval.ms', '7000');
    topics.configure('g', 'share.session.timeout.ms', '50000');
    const member = new ShareMember(harness, 'm');
    await settle(harness, member);
    expect(member.intervalMs).toBe(7_000);
    await harness.time.advance(48_000);
    await member.beat();
    await harness.time.advance(51_000);
    expect(describeGroup(harness)).toMatchObject({ groupState: 'Empty' });
  });

  it('is unchanged after log compaction', async () => {
    const { harness } = await withTopic(3);
    const members = ['a', 'b', 'c'].map((name) => new ShareMember(harness, name));
    await settle(harness, ...members);
    await members[1]?.leave();
    await settle(harness, members[0] as ShareMember, members[2] as ShareMember);
    for (const keepsTombstones of [true, false]) {
      const logs = new MemoryLogs();
      const partition = partitionFor('g', PARTITIONS);
      const latest = new Map<string, RecordBytes>();
      for (const record of harness.logs.raw(partition)) {
        latest.delete(record.key.toString('latin1'));
        if (keepsTombstones || record.value !== null) latest.set(record.key.toString('latin1'), record);
      }
      const options = { baseSequence: 0, compression: 0, partitionLeaderEpoch: 0 };
      logs.append(partition, buildRecordBatch([...latest.values()], 1, options), 0);
      const next = await withTopic(3, { logs });
      expect(describeGroup(next.harness)).toEqual(describeGroup(harness));
      expect(next.harness.coordinator.shares.partitionsOf('g')).toEqual(new Map([[T, new Set([0, 1, 2])]]));
    }
  });

  it('rejects invalid requests', async () => {
    const { harness } = await withTopic();
    harness.config = { ...harness.config, share: { ...harness.config.share, maxSize: 1 } };
    await expect(send(harness, {})).rejects.toMatchObject({ code: ErrorCode.INVALID_REQUEST });
    await expect(send(harness, { memberEpoch: 3 })).rejects.toMatchObject({ code: ErrorCode.GROUP_ID_NOT_FOUND });
    const member = new ShareMember(harness, 'm');
    await settle(harness, member);
    const greater = send(harness, { memberEpoch: member.epoch + 1 });
    await expect(greater).rejects.toMatchObject({ code: ErrorCode.FENCED_MEMBER_EPOCH });
    const other = send(harness, { memberId: 'other', subscribedTopicNames: ['t'] });
    await expect(other).rejects.toMatchObject({ code: ErrorCode.GROUP_MAX_SIZE_REACHED });
  });
});
