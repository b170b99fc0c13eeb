/** Online migration between the classic and consumer protocols. */
import { beforeEach, expect, it } from 'vitest';
import { finishSteps } from '../../../../src/base/steps.ts';
import { decodeMessage } from '../../../../src/protocol/codec.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { consumerProtocolAssignment } from '../../../../src/protocol/messages/consumer-protocol.ts';
import { DEFAULT_CONSUMER_GROUP_CONFIG } from '../default-configs.ts';
import { type Harness, join, startCoordinator, subscription } from '../harness.ts';
import { assignmentOf, settle, T, TestConsumer, Topics } from './consumers.ts';

let harness: Harness;
let topics: Topics;

beforeEach(async () => {
  harness = await startCoordinator({ initialRebalanceDelayMs: 0 });
  topics = new Topics(harness);
  topics.grow('t', T, 0, 4);
});

/** A classic consumer that revokes all partitions whenever it joins. */
class ClassicConsumer {
  memberId = '';
  generationId = -1;
  partitions: readonly number[] = [];

  async join(lead: number[] = [], userData: Buffer | null = null): Promise<void> {
    const joining = join(harness, {
      memberId: this.memberId,
      protocols: [{ name: 'range', metadata: subscription('t') }],
    });
    await harness.time.advance(1);
    const joined = await joining.done;
    expect(joined.errorCode).toBe(0);
    this.memberId = joined.memberId;
    this.generationId = joined.generationId;
    const isLeader = joined.leader === joined.memberId;
    const bytes = assignmentOf('t', lead, userData);
    const synced = await harness.coordinator.syncGroup({
      ...{ groupId: 'g', groupInstanceId: null, protocolType: 'consumer', protocolName: 'range' },
      ...{ memberId: this.memberId, generationId: this.generationId },
      assignments: new Map(isLeader ? [[this.memberId, bytes]] : []),
    });
    if (synced.errorCode !== 0) return;
    const { assignedPartitions } = decodeMessage(consumerProtocolAssignment, 1, synced.assignment, 2);
    this.partitions = assignedPartitions.flatMap(({ partitions }) => partitions);
  }

  beat(): Promise<number> {
    const { memberId, generationId } = this;
    return harness.coordinator.heartbeat({ groupId: 'g', memberId, generationId, groupInstanceId: null });
  }

  async follow(): Promise<void> {
    if ((await this.beat()) !== 0) await this.join([0, 1, 2, 3]);
  }
}

const typeOf = () => finishSteps(harness.coordinator.listGroups({ states: new Set(), types: new Set() }))[0]?.groupType;

async function settled(classic: ClassicConsumer, ...members: TestConsumer[]): Promise<void> {
  for (let round = 0; round < 5; round++) {
    await settle(harness, ...members);
    await classic.follow();
  }
}

it('upgrade with the first consumer member and downgrade when the last leaves', async () => {
  const classic = new ClassicConsumer();
  await classic.join([0, 1, 2, 3]);
  expect([typeOf(), classic.partitions]).toEqual(['classic', [0, 1, 2, 3]]);

  const consumer = new TestConsumer(harness, 'new');
  await consumer.beat();
  // The classic member keeps its partitions until it revokes them.
  expect([typeOf(), consumer.partitions]).toEqual(['consumer', '']);
  expect(await classic.beat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  await settled(classic, consumer);
  expect([classic.partitions.length, consumer.partitions.length]).toEqual([2, 5]);
  const { groupState, members } = harness.coordinator.consumers.describe(['g'])[0] ?? {};
  expect([groupState, members?.map(({ memberType }) => memberType).sort()]).toEqual(['Stable', [0, 1]]);

  await consumer.leave();
  expect(typeOf()).toBe('classic');
  await settled(classic);
  expect(classic.partitions).toEqual([0, 1, 2, 3]);
});

it('rebalance once if the coordinator changes right after a downgrade', async () => {
  const [classic, consumer] = await mixed();
  await consumer.leave();
  harness = await startCoordinator({}, { logs: harness.logs });
  expect(classic.partitions).toHaveLength(2);
  await settled(classic);
  expect(classic.partitions).toEqual([0, 1, 2, 3]);
  harness = await startCoordinator({}, { logs: harness.logs });
  expect(await classic.beat()).toBe(ErrorCode.NONE);
});

it('accept final commits from members that are unaware of the downgrade', async () => {
  const [classic, consumer] = await mixed();
  const { memberId, generationId } = classic;
  const commit = async () => {
    const partition = { partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: '' };
    const topic = { name: 't', topicId: T, partitions: [partition] };
    const member = { groupId: 'g', memberId, groupInstanceId: null, generationId };
    const [response] = await harness.coordinator.commitOffsets(9, { ...member, retentionTimeMs: -1, topics: [topic] });
    return response?.partitions[0]?.errorCode;
  };
  // The group gets a new assignment and is downgraded before this member rejoins.
  topics.grow('t', T, 4, 6);
  await consumer.beat();
  await consumer.leave();
  expect(typeOf()).toBe('classic');
  expect(await commit()).toBe(ErrorCode.NONE);
  expect(await classic.beat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  await classic.join([0, 1, 2, 3]);
  expect(classic.generationId).toBeGreaterThan(generationId);
  expect(await classic.beat()).toBe(ErrorCode.NONE);
  await expect(commit()).rejects.toMatchObject({ code: ErrorCode.ILLEGAL_GENERATION });
});

it('remove a classic member that does not return after a failed join', async () => {
  const consumer = new TestConsumer(harness, 'new');
  await consumer.beat();
  await harness.time.advance(1_000);
  harness.logs.isHolding = true;
  const joining = join(harness);
  await harness.time.advance(6_000);
  expect((await joining.done).errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  harness.logs.isHolding = false;
  await harness.logs.release();
  const size = () => harness.coordinator.consumers.describe(['g'])[0]?.members.length;
  expect(size()).toBe(2);
  for (let round = 0; round < 4; round++) await settle(harness, consumer);
  expect([size(), consumer.partitions]).toEqual([1, 't0 t1 t2 t3']);
});

it('let classic members join and leave a consumer group', async () => {
  const consumer = new TestConsumer(harness, 'new');
  await consumer.beat();
  await harness.time.advance(1_000);
  const classic = new ClassicConsumer();
  await classic.join();
  await settled(classic, consumer);
  expect([classic.partitions.length, consumer.partitions.length]).toEqual([2, 5]);
  const { memberId } = classic;
  const leaving = [{ memberId, groupInstanceId: null, reason: null }];
  expect(await harness.coordinator.leaveGroup('g', leaving)).toMatchObject({ members: [{ errorCode: 0 }] });
  await settle(harness, consumer);
  expect(consumer.partitions).toBe('t0 t1 t2 t3');
  expect(await classic.beat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

it('assign to classic members when only they remain and downgrade is disabled', async () => {
  harness.config = { ...harness.config, consumer: { ...DEFAULT_CONSUMER_GROUP_CONFIG, canDowngrade: false } };
  const consumer = new TestConsumer(harness, 'new');
  await consumer.beat();
  await harness.time.advance(1_000);
  const classic = new ClassicConsumer();
  await classic.join();
  await settled(classic, consumer);
  expect(classic.partitions).toHaveLength(2);
  await consumer.leave();
  await settled(classic);
  expect([typeOf(), classic.partitions]).toEqual(['consumer', [0, 1, 2, 3]]);
  topics.grow('t', T, 4, 5);
  await settled(classic);
  expect(classic.partitions).toEqual([0, 1, 2, 3, 4]);
  expect(await classic.beat()).toBe(ErrorCode.NONE);
});

it('keep their protocol when migration is disabled', async () => {
  harness.config = {
    ...harness.config,
    consumer: { ...DEFAULT_CONSUMER_GROUP_CONFIG, canUpgrade: false, canDowngrade: false },
  };
  await new ClassicConsumer().join([0]);
  await expect(new TestConsumer(harness, 'new').beat()).rejects.toMatchObject({ code: ErrorCode.GROUP_ID_NOT_FOUND });
  const other = new TestConsumer(harness, 'new', { groupId: 'h' });
  await other.beat();
  expect((await join(harness, { groupId: 'h' }).done).errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  // The group size limit is irrelevant in this case.
  harness.config = { ...harness.config, consumer: { ...harness.config.consumer, maxSize: 1 } };
  expect((await join(harness, { groupId: 'h' }).done).errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
});

it('stay classic when a member does not use the consumer embedded protocol', async () => {
  const joining = join(harness, { protocols: [{ name: 'range', metadata: Buffer.of(0, 0, 0) }] });
  await harness.time.advance(1);
  await joining.done;
  await expect(new TestConsumer(harness, 'new').beat()).rejects.toMatchObject({
    code: ErrorCode.GROUP_ID_NOT_FOUND,
    message: 'Cannot upgrade classic group g to consumer group because the embedded consumer protocol is malformed.',
  });
  expect(typeOf()).toBe('classic');
});

it('preserve all protocols of a classic member across upgrade and downgrade', async () => {
  const protocols = ['range', 'sticky'].map((name) => ({ name, metadata: subscription('t') }));
  const first = join(harness, { protocols });
  await harness.time.advance(1);
  const { memberId } = await first.done;
  const consumer = new TestConsumer(harness, 'new');
  await consumer.beat();
  await consumer.leave();
  expect(typeOf()).toBe('classic');
  await consumer.beat();
  expect(typeOf()).toBe('consumer');
  // The member changes its protocols only now, and all members still support both.
  expect((await join(harness, { memberId, protocols: protocols.slice(1) }).done).errorCode).toBe(ErrorCode.NONE);
});

it('downgrade without a rebalance when the last consumer returns with the classic protocol', async () => {
  const consumer = new TestConsumer(harness, 'new', { instanceId: 'i' });
  await consumer.beat();
  await harness.time.advance(1_000);
  const joined = await join(harness, {
    groupInstanceId: 'i',
    protocols: [{ name: 'range', metadata: subscription('t') }],
  }).done;
  expect([typeOf(), joined.generationId]).toEqual(['classic', 2]);
  const { memberId, generationId } = joined;
  const member = { groupId: 'g', groupInstanceId: 'i', memberId, generationId };
  expect(await harness.coordinator.heartbeat(member)).toBe(ErrorCode.NONE);
  const synced = { ...member, protocolType: 'consumer', protocolName: 'range', assignments: new Map() };
  const { assignment: bytes } = await harness.coordinator.syncGroup(synced);
  expect(decodeMessage(consumerProtocolAssignment, 0, bytes, 2).assignedPartitions).toEqual([
    { topic: 't', partitions: [0, 1, 2, 3] },
  ]);
});

it("downgrade with a rebalance while a member is waiting for the last consumer's partitions", async () => {
  const consumer = new TestConsumer(harness, 'new', { instanceId: 'i' });
  await settle(harness, consumer);
  const classic = new ClassicConsumer();
  await classic.join();
  await harness.time.advance(1_000);
  // The consumer must revoke two partitions, but leaves before doing so.
  await consumer.beat();
  await classic.follow();
  expect([classic.partitions, consumer.partitions.length]).toEqual([[], 5]);
  const protocols = [{ name: 'range', metadata: subscription('t') }];
  expect((await join(harness, { groupInstanceId: 'i', protocols }).done).errorCode).toBe(ErrorCode.NONE);
  expect([typeOf(), await classic.beat()]).toEqual(['classic', ErrorCode.REBALANCE_IN_PROGRESS]);
});

it('let an administrator remove a static member of either protocol by instance id', async () => {
  await new TestConsumer(harness, 'new', { instanceId: 'i' }).beat();
  const member = { groupId: 'g', memberId: '', groupInstanceId: 'i', generationId: -1 };
  expect(await harness.coordinator.heartbeat(member)).toBe(ErrorCode.FENCED_INSTANCE_ID);
  const leaving = [{ memberId: '', groupInstanceId: 'i', reason: null }];
  expect(await harness.coordinator.leaveGroup('g', leaving)).toMatchObject({ members: [{ errorCode: 0 }] });
  expect(harness.coordinator.consumers.describe(['g'])[0]?.members).toEqual([]);
});

/** A member of each protocol in one consumer group. */
async function mixed(): Promise<[ClassicConsumer, TestConsumer]> {
  const consumer = new TestConsumer(harness, 'new');
  await consumer.beat();
  await harness.time.advance(1_000);
  const classic = new ClassicConsumer();
  await classic.join();
  await settled(classic, consumer);
  return [classic, consumer];
}

it('generate classic member ids without the client id, like Kafka', async () => {
  const [{ memberId }] = await mixed();
  expect(memberId).toMatch(/^[\w-]{22}$/);
});

it('do not disturb classic members while a consumer can trigger the next assignment', async () => {
  const [classic, consumer] = await mixed();
  topics.grow('t', T, 4, 6);
  expect(await classic.beat()).toBe(ErrorCode.NONE);
  await consumer.beat();
  expect(await classic.beat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
});

it('make a classic member trigger the next assignment while the only consumer is away', async () => {
  const consumer = new TestConsumer(harness, 'new', { instanceId: 'i' });
  await settle(harness, consumer);
  const classic = new ClassicConsumer();
  await classic.join();
  await settled(classic, consumer);
  await consumer.leave(-2);
  topics.grow('t', T, 4, 6);
  expect(await classic.beat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
});

it("give classic members the group's session timeout to find a new coordinator", async () => {
  const [classic, consumer] = await mixed();
  harness.coordinator.shutdown();
  harness = await startCoordinator({}, { time: harness.time, logs: harness.logs });
  topics = new Topics(harness);
  topics.grow('t', T, 0, 4);
  const again = new TestConsumer(harness, 'new');
  again.epoch = consumer.epoch;
  // Their own session would expire after 10 seconds.
  await harness.time.advance(44_000);
  await again.beat();
  expect(harness.coordinator.consumers.describe(['g'])[0]?.members).toHaveLength(2);
  await harness.time.advance(1_000);
  expect(await classic.beat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

it('stay classic and stable when an assignment has user data', async () => {
  const classic = new ClassicConsumer();
  await classic.join([0, 1, 2, 3], Buffer.of(1));
  await expect(new TestConsumer(harness, 'new').beat()).rejects.toMatchObject({
    code: ErrorCode.GROUP_ID_NOT_FOUND,
    message: expect.stringContaining('an unsupported custom assignor is in use'),
  });
  expect([typeOf(), await classic.beat()]).toEqual(['classic', ErrorCode.NONE]);
});

it('upgrade when the user data of the assignments is empty', async () => {
  await new ClassicConsumer().join([0, 1, 2, 3], Buffer.of());
  await new TestConsumer(harness, 'new').beat();
  expect(typeOf()).toBe('consumer');
});

it('let an administrator remove a member that uses the consumer protocol', async () => {
  const [removed, remaining] = [new TestConsumer(harness, 'removed'), new TestConsumer(harness, 'remaining')];
  await settle(harness, removed, remaining);
  const leaving = ['removed', 'unknown'].map((memberId) => ({ memberId, groupInstanceId: null, reason: null }));
  const { members } = await harness.coordinator.leaveGroup('g', leaving);
  expect(members.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID]);
  await settle(harness, remaining);
  expect(remaining.partitions).toBe('t0 t1 t2 t3');
});
