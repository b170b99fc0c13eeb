/** Which offsets a consumer with manually assigned partitions commits, and when. */
import { afterEach, expect, it } from 'vitest';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster, type FakeTopic } from '../support/fake-cluster.ts';
import { coordinate } from '../support/fake-group.ts';

const open: Consumer[] = [];

afterEach(() => {
  for (const consumer of open.splice(0)) consumer.abort();
});

interface Committed {
  readonly topics: {
    name: string;
    topicId: string;
    partitions: { partitionIndex: number; committedOffset: number }[];
  }[];
}

/** The group's coordinator is the last broker. */
function start({ brokers = 1 } = {}) {
  const cluster = new FakeCluster({ brokers });
  for (const { log } of cluster.topic('t', 2).partitions) log.write(['a', 'b']);
  const where = { nodeId: brokers, host: `b${brokers}`, port: 9092 };
  const coordinator = { key: 'g', ...where, errorCode: 0, errorMessage: null };
  cluster.answers.set('FindCoordinator', () => ({ coordinators: [coordinator] }));
  cluster.answers.set('OffsetFetch', () => ({ groups: [{ groupId: 'g', topics: [], errorCode: 0 }] }));
  const commits: [partition: number, offset: number][][] = [];
  cluster.answers.set('OffsetCommit', ({ body }) => {
    const topics = (body as Committed).topics;
    commits.push(topics.flatMap(({ partitions }) => partitions.map((p) => [p.partitionIndex, p.committedOffset])));
    const codes = topics.map(({ name, topicId, partitions }) => {
      return { name, topicId, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0 })) };
    });
    return { topics: codes };
  });
  const { runtime, openLink } = cluster;
  const client = new ClusterClient({ runtime, openLink, isShared: true, settings: { bootstrapServers: 'b1:9092' } });
  const consumer = new Consumer(client, { groupId: 'g', offsetReset: 'earliest' });
  open.push(consumer);
  const poll = (ms = 1_000) => cluster.until(consumer.poll(ms));
  return { cluster, client, consumer, commits, poll };
}

it("commits a partition's consumed records when the assignment replaces it", async () => {
  const { cluster, consumer, commits, poll } = start();
  for (const partition of [0, 1]) {
    consumer.assign([{ topic: 't', partition }]);
    while ((await poll()).length > 0);
  }
  expect(commits).toEqual([[[0, 2]]]);
  await cluster.until(consumer.unsubscribe());
  expect(commits).toEqual([[[0, 2]], [[1, 2]]]);
  void consumer.unsubscribe();
  consumer.assign([{ topic: 't', partition: 0, offset: 1 }]);
  expect(await poll()).toHaveLength(1);
});

it('continues after the consumed records when a partition is unassigned and assigned again', async () => {
  const { cluster, consumer, commits, poll } = start();
  cluster.answers.set('OffsetFetch', () => {
    const partitions = (commits.at(-1) ?? []).map(([partitionIndex, committedOffset]) => {
      return { partitionIndex, committedOffset, committedLeaderEpoch: -1, metadata: '', errorCode: 0 };
    });
    return { groups: [{ groupId: 'g', topics: [{ name: 't', partitions }], errorCode: 0 }] };
  });
  const own = [{ topic: 't', partition: 0 }];
  consumer.assign(own);
  expect(await poll()).toHaveLength(2);
  expect(await poll(10)).toEqual([]);
  void consumer.unsubscribe();
  consumer.assign(own);
  expect(await poll()).toEqual([]);
  expect(commits).toEqual([[[0, 2]]]);
});

it("commits an idle partition's offset again before the brokers expire it", async () => {
  const { consumer, commits, poll } = start();
  consumer.assign([{ topic: 't', partition: 0 }]);
  await poll();
  await poll(200_000);
  expect(commits.length).toBeGreaterThanOrEqual(3);
  expect(commits.length).toBeLessThan(6);
  expect(commits.at(-1)).toEqual([[0, 2]]);
});

it('merges commits that are requested faster than the coordinator responds', async () => {
  const { cluster, consumer, commits, poll } = start();
  consumer.assign([{ topic: 't', partition: 0 }]);
  const [first, second] = await poll();
  let ended = 0;
  const commitOften = () => {
    for (let i = 0; i < 100; i++) consumer.commitAsync(undefined, () => void ended++);
  };
  consumer.done(first!);
  commitOften();
  await Promise.resolve();
  consumer.done(second!);
  commitOften();
  await cluster.run(100);
  expect(ended).toBe(200);
  expect(commits).toEqual([[[0, 1]], [[0, 2]]]);
});

it("does not let sends that wait for replicas block the same client's commits", async () => {
  const { cluster, client, consumer, commits, poll } = start();
  consumer.assign([{ topic: 't', partition: 0 }]);
  const [first] = await poll();
  const producer = new Producer(client);
  cluster.fate = ({ name }) => (name === 'Produce' ? 'hang' : 'answer');
  producer.send({ topic: 't', value: 'slow' }).catch(() => undefined);
  await cluster.run(100);
  expect(cluster.count('Produce')).toBe(1);
  consumer.done(first!);
  await cluster.until(consumer.commit(), 1_000);
  expect(commits).toEqual([[[0, 1]]]);
  producer.abort(new Error('the test is over'));
});

it.each([
  ['has', 0],
  ['had', 2],
])('omits from a queued commit a partition that another member %s by now', async (_, partitionsBack) => {
  const { cluster, client, commits } = start({ brokers: 2 });
  const own = [...cluster.answers];
  coordinate(cluster);
  for (const [name, answer] of own) cluster.answers.set(name, answer);
  const consumer = new Consumer(client, { groupId: 'g', offsetReset: 'earliest', autoCommit: false });
  open.push(consumer);
  consumer.subscribe(['t']);
  const [first, second] = (await cluster.until(consumer.poll(10_000))).filter(({ partition }) => partition === 0);
  const outcomes: (number | undefined)[] = [];
  const callback = (error: Error | null) => void outcomes.push((error as { code?: number } | null)?.code);
  cluster.fate = ({ name }) => (name === 'OffsetCommit' ? 'hang' : 'answer');
  consumer.done(first!);
  consumer.commitAsync(undefined, callback);
  await cluster.run(100);
  consumer.done(second!);
  consumer.commitAsync(undefined, callback);
  const [join, sync] = [cluster.answers.get('JoinGroup')!, cluster.answers.get('SyncGroup')!];
  cluster.answers.set('JoinGroup', (request) => ({ ...join(request), generationId: 2 }));
  cluster.answers.set('SyncGroup', () => ({ errorCode: 0, assignment: Buffer.alloc(0) }));
  consumer.enforceRebalance();
  await cluster.until(consumer.poll(1_000));
  expect(consumer.assignment).toEqual([]);
  expect(cluster.count('SyncGroup')).toBe(2);
  if (partitionsBack > 0) {
    const partition = { committedOffset: 9, committedLeaderEpoch: -1, metadata: '', errorCode: 0 };
    const partitions = [0, 1].map((partitionIndex) => ({ ...partition, partitionIndex }));
    const answer = { groups: [{ groupId: 'g', errorCode: 0, topics: [{ name: 't', partitions }] }] };
    cluster.answers.set('OffsetFetch', () => answer);
    cluster.answers.set('JoinGroup', (request) => ({ ...join(request), generationId: 3 }));
    cluster.answers.set('SyncGroup', sync);
    consumer.enforceRebalance();
    await cluster.until(consumer.poll(1_000));
  }
  expect(consumer.assignment).toHaveLength(partitionsBack);
  cluster.fate = () => 'answer';
  await cluster.run(40_000, 100);
  expect(outcomes).toEqual([undefined, ErrorCode.REBALANCE_IN_PROGRESS]);
  expect(commits).toEqual([]);
});

it.each([
  [
    'one that the coordinator has not heard of yet',
    [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.REQUEST_TIMED_OUT],
    0,
  ],
  [
    'one that is gone',
    Array<number>(99).fill(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ],
])('retries a commit briefly for an unknown topic: %s', async (_, codes, outcome) => {
  const { cluster, consumer, poll } = start();
  coordinate(cluster, codes);
  consumer.assign([{ topic: 't', partition: 0 }]);
  const [first] = await poll();
  consumer.done(first!);
  const committed = consumer.commit().then(
    () => 0,
    ({ code }) => code,
  );
  expect(await cluster.until(committed, 3_000)).toBe(outcome);
});

it('omits reassigned partitions from a retried commit', async () => {
  const { cluster, client } = start();
  const codes = Array<number>(20).fill(ErrorCode.REQUEST_TIMED_OUT);
  coordinate(cluster, codes);
  const consumer = new Consumer(client, { groupId: 'g', offsetReset: 'earliest', autoCommit: false });
  open.push(consumer);
  consumer.subscribe(['t']);
  const [first] = await cluster.until(consumer.poll(10_000));
  consumer.done(first!);
  const committed = consumer.commit().then(
    () => 0,
    ({ code }) => code,
  );
  await cluster.run(100);
  const join = cluster.answers.get('JoinGroup')!;
  cluster.answers.set('JoinGroup', (request) => ({ ...join(request), generationId: 2 }));
  cluster.answers.set('SyncGroup', () => ({ errorCode: 0, assignment: Buffer.alloc(0) }));
  consumer.enforceRebalance();
  await cluster.until(consumer.poll(1_000));
  expect(consumer.assignment).toEqual([]);
  codes.length = 0;
  expect(await cluster.until(committed)).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
});

it('commits the rewound position of a partition that a rebalance retained', async () => {
  const { cluster, client } = start();
  const codes: number[] = [];
  coordinate(cluster, codes);
  const settings = {
    groupId: 'g',
    offsetReset: 'earliest',
    autoCommit: false,
    assignors: ['cooperative-sticky'],
  } as const;
  const consumer = new Consumer(client, settings);
  open.push(consumer);
  consumer.subscribe(['t']);
  expect(await cluster.until(consumer.poll(10_000))).toHaveLength(4);
  await cluster.until(consumer.commit([{ topic: 't', partition: 0, offset: 2 }]));
  consumer.seek('t', 0, 0);
  codes.push(...Array<number>(20).fill(ErrorCode.REQUEST_TIMED_OUT));
  const committed = consumer.commit([{ topic: 't', partition: 0, offset: 1 }]);
  await cluster.run(100);
  const join = cluster.answers.get('JoinGroup')!;
  cluster.answers.set('JoinGroup', (request) => ({ ...join(request), generationId: 2 }));
  consumer.enforceRebalance();
  await cluster.until(consumer.poll(1_000));
  codes.length = 0;
  await cluster.until(committed);
  expect(cluster.requests.findLast(({ name }) => name === 'OffsetCommit')?.body).toMatchObject({
    generationIdOrMemberEpoch: 2,
    topics: [{ partitions: [{ partitionIndex: 0, committedOffset: 1 }] }],
  });
});

it('commits offsets for the topic that was read, not for a recreated one', async () => {
  const { cluster, consumer, poll } = start();
  const { id } = cluster.topics.get('t') as { readonly id: string };
  consumer.assign([{ topic: 't', partition: 0 }]);
  expect(await poll()).toHaveLength(2);
  cluster.topics.set('t', { ...cluster.topic('again', 2), name: 't' });
  const refused = { partitionIndex: 0, errorCode: ErrorCode.UNKNOWN_TOPIC_ID };
  cluster.answers.set('OffsetCommit', () => ({ topics: [{ topicId: id, partitions: [refused] }] }));
  const commit = consumer.commit([{ topic: 't', partition: 0, offset: 2 }]).catch((error: unknown) => error);
  expect(await cluster.until(commit)).toMatchObject({ code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
  const { version, body } = cluster.requests.find(({ name }) => name === 'OffsetCommit') ?? {};
  expect([version, body.topics[0].topicId]).toEqual([10, id]);
});

it("does not commit an old topic's offsets when other partitions already read the recreated topic", async () => {
  const { cluster, client, consumer, poll } = start();
  const former = cluster.topics.get('t') as FakeTopic;
  const own = [0, 1].map((partition) => ({ topic: 't', partition }));
  consumer.assign(own);
  expect(await poll()).toHaveLength(4);
  former.partitions[0]?.log.write(['c']);
  await cluster.run(1_000);
  consumer.pause(own.slice(0, 1));
  const next = { ...cluster.topic('next', 2), name: 't' };
  next.partitions[1]?.log.write(['d']);
  cluster.topics.set('t', next);
  await cluster.until(client.refresh(['t']));
  expect(await poll(5_000)).toMatchObject([{ partition: 1, offset: 0 }]);
  consumer.resume(own);
  expect(await poll()).toMatchObject([{ partition: 0, offset: 2 }]);
  await cluster.until(consumer.commit(own.map((one, i) => ({ ...one, offset: i === 0 ? 3 : 1 }))));
  expect(cluster.requests.findLast(({ name }) => name === 'OffsetCommit')?.body.topics).toMatchObject([
    { topicId: former.id, partitions: [{ partitionIndex: 0, committedOffset: 3 }] },
    { topicId: next.id, partitions: [{ partitionIndex: 1, committedOffset: 1 }] },
  ]);
});
