import { describe, expect, it } from 'vitest';
import { Consumer } from '../../../../src/client/consumer/consumer.ts';
import { groupMetadata } from '../../../../src/client/consumer/transactional-offsets.ts';
import type { TopicPartition } from '../../../../src/client/offsets.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { FakeCluster, type FakeRequest } from '../../support/fake-cluster.ts';

/** A coordinator with one member, which assigns the partitions that the test specifies. */
function start() {
  const fake = new FakeCluster();
  const { id: topicId } = fake.topic('t', 3);
  const coordinator = { key: 'g', nodeId: 1, host: 'b1', port: 9092, errorCode: 0, errorMessage: null };
  const group = {
    epoch: 0,
    assigned: [0, 1] as number[],
    isNews: true,
    heard: [] as FakeRequest['body'][],
    refusal: ErrorCode.FENCED_MEMBER_EPOCH as number,
  };
  fake.answers.set('FindCoordinator', () => ({ coordinators: [coordinator] }));
  fake.answers.set('OffsetFetch', ({ body }) => ({
    groups: body.groups.map(({ groupId }: { groupId: string }) => ({ groupId, topics: [], errorCode: 0 })),
  }));
  fake.answers.set('ConsumerGroupHeartbeat', ({ body }) => {
    group.heard.push(body);
    const answer = { errorCode: 0, errorMessage: null, memberId: body.memberId, heartbeatIntervalMs: 1_000 };
    if (body.memberEpoch > 0 && group.epoch === 0) {
      return { ...answer, errorCode: group.refusal, memberEpoch: 0, assignment: null };
    }
    if (group.isNews || body.memberEpoch === 0) group.epoch++;
    const isNews = group.isNews || body.memberEpoch === 0 || body.subscribedTopicNames !== null;
    group.isNews = false;
    const assignment = isNews ? { topicPartitions: [{ topicId, partitions: group.assigned }] } : null;
    return { ...answer, memberEpoch: group.epoch, assignment };
  });
  const cluster = fake.view();
  const consumer = new Consumer(cluster, { groupId: 'g', groupProtocol: 'consumer', autoCommit: false });
  const events: string[] = [];
  const told = (what: string) => (partitions: readonly TopicPartition[]) => {
    events.push(`${what} ${partitions.map(({ partition }) => partition).join()}`);
  };
  consumer.subscribe(['t'], { onAssigned: told('assigned'), onRevoked: told('revoked'), onLost: told('lost') });
  return { fake, group, consumer, events, poll: (ms = 500) => fake.until(consumer.poll(ms)) };
}

const ownedIn = (body: FakeRequest['body']) => body.topicPartitions?.[0]?.partitions ?? null;

describe('a consumer whose partitions the coordinator assigns', () => {
  it('joins with its topics, and acknowledges its assignment', async () => {
    const { group, consumer, events, poll } = start();
    await poll();
    expect(consumer.assignment.map(({ partition }) => partition)).toEqual([0, 1]);
    expect(events).toEqual(['assigned 0,1']);
    expect(group.heard[0]).toMatchObject({ memberEpoch: 0, subscribedTopicNames: ['t'], topicPartitions: [] });
    await poll();
    expect(group.heard[1]).toMatchObject({ memberEpoch: 1, subscribedTopicNames: null });
    expect(ownedIn(group.heard[1])).toEqual([0, 1]);
  });

  it('revokes a partition before it reports the revocation', async () => {
    const { group, events, poll } = start();
    await poll();
    await poll();
    Object.assign(group, { assigned: [1, 2], isNews: true });
    await poll(2_000);
    await poll();
    expect(events).toEqual(['assigned 0,1', 'revoked 0', 'assigned 2']);
    expect(group.heard.map(ownedIn)).toContainEqual([1, 2]);
  });

  it.each([
    ['has dropped it', ErrorCode.FENCED_MEMBER_EPOCH],
    ['has gone on without it as with a classic group', ErrorCode.GROUP_ID_NOT_FOUND],
  ])('joins again when the coordinator %s', async (_, refusal) => {
    const { group, events, poll } = start();
    await poll();
    await poll();
    Object.assign(group, { epoch: 0, refusal });
    await poll(3_000);
    await poll();
    expect(events).toEqual(['assigned 0,1', 'lost 0,1', 'assigned 0,1']);
  });

  it('does not rejoin while it holds lost partitions, and keeps its old identity in transactions', async () => {
    const { fake, group, consumer, events, poll } = start();
    await poll();
    await poll();
    const member = groupMetadata(consumer);
    expect(member).toMatchObject({ groupId: 'g', generation: 1 });
    Object.assign(group, { epoch: 0, refusal: ErrorCode.UNKNOWN_MEMBER_ID });
    await fake.run(5_000);
    expect(groupMetadata(consumer)).toEqual(member);
    const commit = consumer.commit([{ topic: 't', partition: 0, offset: 1 }]);
    await expect(fake.until(commit)).rejects.toMatchObject({ code: ErrorCode.UNKNOWN_MEMBER_ID });
    await poll();
    expect(events.slice(1)).toEqual(['lost 0,1', 'assigned 0,1']);
  });

  it('gets the partitions of a topic that is too new for the first broker', async () => {
    const { fake, consumer, poll } = start();
    const topic = fake.topics.get('t');
    fake.topics.delete('t');
    await poll(2_000);
    expect(consumer.assignment).toEqual([]);
    if (topic !== undefined) fake.topics.set('t', topic);
    await poll(5_000);
    await poll(1_000);
    expect(consumer.assignment).toHaveLength(2);
  });

  it('receives its assignment even if the heartbeat that first carried it failed', async () => {
    const { fake, group, consumer, poll } = start();
    await poll();
    await poll();
    const heartbeat = fake.answers.get('ConsumerGroupHeartbeat') as (request: FakeRequest) => object;
    Object.assign(group, { assigned: [0, 1, 2], isNews: true });
    fake.answers.set('ConsumerGroupHeartbeat', (request) => {
      fake.answers.set('ConsumerGroupHeartbeat', heartbeat);
      return { ...heartbeat(request), errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, assignment: null };
    });
    await poll(3_000);
    await poll();
    expect(consumer.assignment).toHaveLength(3);
  });

  it('does not call listeners when the coordinator repeats the assignment', async () => {
    const { fake, group, events, poll } = start();
    await poll();
    await poll();
    const heartbeat = fake.answers.get('ConsumerGroupHeartbeat') as (request: FakeRequest) => object;
    fake.answers.set('ConsumerGroupHeartbeat', (request) => {
      fake.answers.set('ConsumerGroupHeartbeat', heartbeat);
      return { ...heartbeat(request), errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, assignment: null };
    });
    await poll(3_000);
    await poll();
    expect(group.heard.filter(({ subscribedTopicNames }) => subscribedTopicNames !== null)).toHaveLength(2);
    expect(events).toEqual(['assigned 0,1']);
  });

  it('retries with the next poll after an error', async () => {
    const { fake, consumer, poll } = start();
    const heartbeat = fake.answers.get('ConsumerGroupHeartbeat') as (request: FakeRequest) => object;
    fake.answers.set('ConsumerGroupHeartbeat', () => {
      const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
      return { errorCode, errorMessage: null, memberId: '', memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null };
    });
    await expect(poll()).rejects.toMatchObject({ code: ErrorCode.GROUP_AUTHORIZATION_FAILED });
    fake.answers.set('ConsumerGroupHeartbeat', heartbeat);
    await poll();
    expect(consumer.assignment).toHaveLength(2);
  });

  it('leaves the group on close', async () => {
    const { fake, group, consumer, poll } = start();
    await poll();
    await fake.until(consumer.close());
    expect(group.heard.at(-1)).toMatchObject({ memberEpoch: -1 });
  });
});
