import { describe, expect, it } from 'vitest';
import type { AcknowledgedOffsets } from '../../../src/client/share-consumer/acknowledgements.ts';
import type { ShareRecord } from '../../../src/client/share-consumer/record.ts';
import type { ShareConsumerSettings } from '../../../src/client/share-consumer/settings.ts';
import { ShareConsumer } from '../../../src/client/share-consumer/share-consumer.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster, type FakeRequest, type FakeTopic } from '../support/fake-cluster.ts';
import { FakeShareGroup, refusedHeartbeat } from './fake-share-group.ts';

function start(records: readonly number[], settings: Partial<ShareConsumerSettings> = {}, brokers = 1) {
  const fake = new FakeCluster({ brokers });
  const group = new FakeShareGroup(fake, 'jobs', records);
  const outcomes: AcknowledgedOffsets[] = [];
  const consumer = new ShareConsumer(fake.view(), {
    groupId: 'g',
    onAcknowledged: (outcome) => outcomes.push(outcome),
    ...settings,
  });
  consumer.subscribe(['jobs']);
  const poll = async (timeoutMs = 5_000) => fake.until(consumer.poll(timeoutMs));
  return { fake, group, consumer, outcomes, poll };
}

const offsets = (records: readonly { readonly offset: number }[]) => records.map(({ offset }) => offset);

describe('ShareConsumer', () => {
  it("accepts the previous poll's records with each poll", async () => {
    const { fake, group, consumer, poll } = start([5]);
    const first = await poll();
    expect(first.map(({ value, deliveryCount }) => [value?.toString(), deliveryCount])).toEqual([
      ['v0', 1],
      ['v1', 1],
      ['v2', 1],
    ]);
    expect(offsets(await poll())).toEqual([3, 4]);
    expect(group.partitions[0]?.states).toEqual([1, 1, 1, 'acquired', 'acquired']);
    await fake.until(consumer.close());
    // The last records were never confirmed as processed.
    expect(group.partitions[0]?.states).toEqual([1, 1, 1, 'free', 'free']);
    expect(group.members.size).toBe(0);
  });

  it('sends explicit acknowledgements, and requires them before the next poll', async () => {
    const { fake, group, consumer, outcomes, poll } = start([3], { acknowledgement: 'explicit' });
    const [a, b, c] = (await poll()) as unknown as [ShareRecord, ShareRecord, ShareRecord];
    await expect(consumer.poll(0)).rejects.toThrow('not acknowledged');
    consumer.acknowledge(a);
    consumer.acknowledge(b, 'reject');
    consumer.acknowledge(c, 'release');
    expect(await fake.until(consumer.commit())).toEqual(new Map([['jobs-0', null]]));
    expect(group.partitions[0]?.states).toEqual([1, 3, 'free']);
    expect(outcomes).toEqual([{ topic: 'jobs', partition: 0, offsets: [0, 1, 2], error: null }]);
    expect(() => consumer.acknowledge(a)).toThrow('cannot be acknowledged');
    expect((await poll())[0]).toMatchObject({ offset: 2, deliveryCount: 2 });
  });

  it('lets the application acknowledge and commit the current records while it closes', async () => {
    const { fake, group, consumer, poll } = start([2], { acknowledgement: 'explicit' });
    const records = await poll();
    const closed = consumer.close({ timeoutMs: 60_000 });
    expect(consumer.isClosed).toBe(true);
    for (const record of records) {
      await fake.run(5_000);
      consumer.acknowledge(record);
    }
    await Promise.resolve();
    const [outcomes, next] = await fake.until(Promise.all([consumer.commit(), consumer.poll(1_000), closed]), 1_000);
    expect([outcomes, next]).toEqual([new Map([['jobs-0', null]]), []]);
    expect(group.partitions[0]?.states).toEqual([1, 1]);
    expect(group.members.size).toBe(0);
    await expect(consumer.poll(0)).rejects.toThrow('the consumer is closed');
  });

  it.each([{ timeoutMs: 1_000 }, {}, { timeoutMs: 60_000, drain: false }])(
    'releases a record that outlasts close(%j), and ignores its late acknowledgement',
    async (options) => {
      const { fake, group, consumer, poll } = start([2], { acknowledgement: 'explicit' });
      const [first, second] = await poll();
      consumer.acknowledge(first!);
      await fake.until(consumer.close(options), 1_000);
      consumer.acknowledge(second!);
      await expect(consumer.commit()).rejects.toThrow('the consumer is closed');
      expect(group.partitions[0]?.states).toEqual([1, 'free']);
    },
  );

  it('returns renewed records again', async () => {
    const { group, consumer, poll } = start([2], { acknowledgement: 'explicit' });
    for (const record of await poll()) consumer.acknowledge(record, record.offset === 0 ? 'renew' : 'accept');
    const again = await poll();
    expect(offsets(again)).toEqual([0]);
    expect(again[0]?.deliveryCount).toBe(1);
    consumer.acknowledge(again[0] as never);
    expect(await poll(100)).toEqual([]);
    expect(group.partitions[0]?.states).toEqual([1, 1]);
  });

  it('acknowledges offsets without a record as gaps', async () => {
    const { fake, group, consumer, poll } = start([3]);
    (group.partitions[0] as { states: unknown[] }).states[1] = 'gap';
    expect(offsets(await poll())).toEqual([0, 2]);
    await fake.until(consumer.commit());
    expect(group.partitions[0]?.states).toEqual([1, 0, 1]);
  });

  it('opens a new session when a broker has lost it, and reports the lost acknowledgements', async () => {
    const { group, outcomes, poll } = start([6]);
    await poll();
    group.sessions.clear();
    expect(offsets(await poll())).toEqual([3, 4, 5]);
    expect(outcomes).toEqual([
      { topic: 'jobs', partition: 0, offsets: [0, 1, 2], error: expect.objectContaining({ code: 122 }) },
    ]);
  });

  it('reads from all leaders, and rejoins when the coordinator has evicted it', async () => {
    const { fake, group, consumer, poll } = start([3, 3], {}, 2);
    const seen = new Set<string>();
    while (seen.size < 6) for (const { partition, offset } of await poll()) seen.add(`${partition}:${offset}`);
    group.members.clear();
    await fake.run(3_000);
    expect(group.members.size).toBe(1);
    expect(consumer.assignment).toHaveLength(2);
  });

  it('leaves a group when it is not polled, and joins again with the next poll', async () => {
    const { fake, group, poll } = start([1], { maxPollIntervalMs: 2_000 });
    await poll();
    await fake.run(5_000);
    expect(group.members.size).toBe(0);
    await poll(2_000);
    expect(group.members.size).toBe(1);
  });

  it('joins again when it is polled while it leaves', async () => {
    const { fake, group, poll } = start([1], { maxPollIntervalMs: 2_000 });
    await poll();
    const heartbeat = fake.answers.get('ShareGroupHeartbeat') as (request: FakeRequest) => object;
    fake.answers.set('ShareGroupHeartbeat', (request) => {
      return { ...heartbeat(request), waitMs: request.body.memberEpoch < 0 ? 500 : 0 };
    });
    while (group.members.size > 0) await fake.run(10);
    await poll(2_000);
    expect(group.members.size).toBe(1);
  });

  it('releases unacknowledged records on unsubscribe, and can subscribe again', async () => {
    const { fake, group, consumer, poll } = start([3], { acknowledgement: 'explicit' });
    expect(consumer.acquisitionLockTimeoutMs).toBeUndefined();
    const [first] = await poll();
    expect(consumer.acquisitionLockTimeoutMs).toBe(30_000);
    consumer.acknowledge(first as ShareRecord);
    await fake.until(consumer.unsubscribe());
    expect(group.partitions[0]?.states).toEqual([1, 'free', 'free']);
    expect(group.members.size).toBe(0);
    expect(await poll(2_000)).toEqual([]);
    expect([consumer.subscription, consumer.assignment, group.members.size]).toEqual([[], [], 0]);
    consumer.subscribe(['jobs']);
    expect(offsets(await poll())).toEqual([1, 2]);
  });

  it('leaves its group although a leader is unresponsive', async () => {
    const { fake, group, consumer, poll } = start([1, 1], {}, 2);
    await poll();
    fake.fate = ({ broker }) => (broker === 2 ? 'hang' : 'answer');
    await fake.run(1_000);
    expect(group.members.size).toBe(1);
    await fake.until(consumer.close(), 40_000, 100);
    expect(group.members.size).toBe(0);
  });

  it('sends acknowledgements with a poll that returns records buffered from another broker', async () => {
    const { fake, group, poll } = start([3, 3], {}, 2);
    const fetch = fake.answers.get('ShareFetch') as (request: FakeRequest) => object;
    fake.answers.set('ShareFetch', (request) => ({ ...fetch(request), waitMs: request.broker === 2 ? 50 : 0 }));
    expect((await poll()).map(({ partition }) => partition)).toEqual([0, 0, 0]);
    await fake.run(100);
    expect((await poll()).map(({ partition }) => partition)).toEqual([1, 1, 1]);
    await fake.run(100);
    expect(group.partitions[0]?.states).toEqual([1, 1, 1]);
  });

  it('backs off before fetching again from a recreated topic', async () => {
    const { fake, group, poll } = start([1]);
    await poll();
    group.heartbeatIntervalMs = 60_000;
    const { id: topicId } = fake.topics.get('jobs') as FakeTopic;
    fake.topics.set('jobs', { ...(fake.topics.get('jobs') as FakeTopic), id: 'Tanother'.padEnd(22, 'A') });
    const currentLeader = { leaderId: -1, leaderEpoch: -1 };
    const error = { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, acknowledgeErrorCode: 0, currentLeader };
    const responses = [
      { topicId, partitions: [{ partitionIndex: 0, ...error, records: Buffer.alloc(0), acquiredRecords: [] }] },
    ];
    fake.answers.set('ShareFetch', () => {
      return { errorCode: 0, acquisitionLockTimeoutMs: 30_000, responses, nodeEndpoints: [] };
    });
    const before = fake.count('ShareFetch');
    expect(await poll(1_000)).toEqual([]);
    expect(fake.count('ShareFetch') - before).toBeLessThan(20);
  });

  it('reads with a poll timeout of 0', async () => {
    const { fake, poll } = start([2]);
    const seen: number[] = [];
    for (let i = 0; i < 20 && seen.length < 2; i++) {
      seen.push(...offsets(await poll(0)));
      await fake.run(100);
    }
    expect(seen).toEqual([0, 1]);
  });

  it('gets the partitions of a topic that is too new for the first broker', async () => {
    const { fake, poll } = start([2]);
    const topic = fake.topics.get('jobs');
    fake.topics.delete('jobs');
    expect(await poll(2_000)).toEqual([]);
    if (topic !== undefined) fake.topics.set('jobs', topic);
    expect(offsets(await poll())).toEqual([0, 1]);
  });

  it('retries with the next poll after an error', async () => {
    const { fake, poll } = start([2]);
    const heartbeat = fake.answers.get('ShareGroupHeartbeat') as (request: FakeRequest) => object;
    fake.answers.set('ShareGroupHeartbeat', () => refusedHeartbeat(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    await expect(poll()).rejects.toMatchObject({ code: ErrorCode.GROUP_AUTHORIZATION_FAILED });
    fake.answers.set('ShareGroupHeartbeat', heartbeat);
    expect(offsets(await poll())).toEqual([0, 1]);
  });

  it('requests its assignment again after a failed heartbeat', async () => {
    const { fake, poll } = start([2]);
    await poll();
    const heartbeat = fake.answers.get('ShareGroupHeartbeat') as (request: FakeRequest) => object;
    const told: unknown[] = [];
    fake.answers.set('ShareGroupHeartbeat', (request) => {
      told.push(request.body.subscribedTopicNames);
      return told.length === 1 ? refusedHeartbeat(ErrorCode.COORDINATOR_NOT_AVAILABLE) : heartbeat(request);
    });
    await poll(5_000);
    expect(told.slice(0, 2)).toEqual([null, ['jobs']]);
  });

  it('fails immediately if the brokers do not support share groups', async () => {
    const { fake, poll } = start([1]);
    fake.answers.set('ShareGroupHeartbeat', () => refusedHeartbeat(ErrorCode.UNSUPPORTED_VERSION));
    await expect(poll()).rejects.toMatchObject({
      code: ErrorCode.UNSUPPORTED_VERSION,
      message: expect.stringContaining('share.version'),
    });
    fake.newest.set('ShareFetch', -1);
    await expect(poll()).rejects.toThrow('share groups need brokers of Apache Kafka 4.1 or later');
  });
});
