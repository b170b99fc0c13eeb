/** Idle partitions in a fetch session, through the Fetch handler. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { waitingFetches } from '../../../src/broker/fetch/delayed-fetch.ts';
import { Partition } from '../../../src/broker/partition/partition.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import {
  BrokerHarness,
  brokerRecord,
  partitionChange,
  records,
  removeTopic,
  topicId,
  turn,
  unfence,
} from '../harness.ts';

const FETCH = 1;
const CONSUMER = -1;
const MAX_LAG_MS = 30_000;
/** The requests in which a client gets the first record of partition 0, acknowledges it and becomes idle. */
const CATCH_UP: Record<number, number>[] = [{}, { 0: 1 }, {}];

let broker: BrokerHarness;
const authorizer = {
  version: 0,
  allows: true,
  authorize: () => authorizer.allows,
  authorizeByResourceType: () => true,
};

beforeEach(async () => {
  authorizer.allows = true;
  broker = await BrokerHarness.start({ authorizer });
  broker.withTopics({ t: { partitions: 50, replicas: [1, 2] } });
  broker.apply(brokerRecord(2), unfence(2));
});

afterEach(() => {
  vi.restoreAllMocks();
  return broker.remove();
});

/** `offsets` are the fetch offsets by partition. */
function request(replicaId: number, offsets: Record<number, number>, more: object = {}) {
  const partitions = Object.entries(offsets).map(([partition, fetchOffset]) => ({
    partition: Number(partition),
    fetchOffset,
    logStartOffset: 0,
    partitionMaxBytes: 1 << 20,
  }));
  return broker.ask(FETCH, 17, {
    replicaState: { replicaId, replicaEpoch: replicaId < 0 ? -1 : 5 },
    ...{ maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20, sessionId: 0, sessionEpoch: -1 },
    topics: partitions.length === 0 ? [] : [{ topicId: topicId(0), partitions }],
    ...more,
  });
}

/** Opens a session for all partitions, and returns the function that sends its next request. */
async function idleSession(replicaId: number) {
  const all = Object.fromEntries(Array.from({ length: 50 }, (_, partition) => [partition, 0]));
  const { sessionId } = await request(replicaId, all, { sessionEpoch: 0 }).answer;
  let sessionEpoch = 1;
  const next = (offsets: Record<number, number> = {}, more: object = {}) =>
    request(replicaId, offsets, { sessionId, sessionEpoch: sessionEpoch++, ...more });
  await next().answer;
  return Object.assign(next, { sessionId });
}

const partitionsOf = async ({ answer }: ReturnType<typeof request>) =>
  (await answer).responses.flatMap(({ partitions }: { partitions: object[] }) => partitions);

async function commit(value: string): Promise<void> {
  broker.append('t', value);
  await request(2, { 0: broker.partition('t').log.logEndOffset }).answer;
}

describe('an idle partition', () => {
  it.each([CONSUMER, 2])('is not read while another one changes (replica %i)', async (replicaId) => {
    const next = await idleSession(replicaId);
    const reads = vi.spyOn(Partition.prototype, 'checkReplica');
    const waiting = next({}, { maxWaitMs: 500 });
    await commit('a');
    const partitions = await partitionsOf(waiting);
    expect(partitions).toMatchObject([{ partitionIndex: 0 }]);
    expect(partitions[0].records.length).toBeGreaterThan(0);
    expect(new Set(reads.mock.contexts.map((partition) => (partition as Partition).id))).toEqual(new Set([0]));
  });

  it('is reported when its log start offset moves, as by retention', async () => {
    const next = await idleSession(CONSUMER);
    await commit('a');
    for (const offsets of CATCH_UP) await next(offsets).answer;
    broker.partition('t').log.start.advanceTo(1);
    expect(await partitionsOf(next())).toMatchObject([{ partitionIndex: 0, logStartOffset: 1 }]);
  });

  it('ends a waiting fetch when its topic is deleted', async () => {
    const waiting = (await idleSession(CONSUMER))({}, { maxWaitMs: 500 });
    broker.apply(removeTopic(topicId(0)));
    const errors = (await partitionsOf(waiting)).map(({ errorCode }: { errorCode: number }) => errorCode);
    expect(errors).toEqual(Array(50).fill(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
  });

  it('is denied in the next response after its ACL is removed', async () => {
    const next = await idleSession(CONSUMER);
    Object.assign(authorizer, { allows: false, version: authorizer.version + 1 });
    const errors = (await partitionsOf(next())).map(({ errorCode }: { errorCode: number }) => errorCode);
    expect(errors).toEqual(Array(50).fill(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
  });

  it('is authorized when it wakes, because another client may have taken over the session', async () => {
    const next = await idleSession(CONSUMER);
    const waiting = next({}, { maxWaitMs: 500 });
    const committed = commit('secret');
    authorizer.allows = false;
    await committed;
    const [partition] = await partitionsOf(waiting);
    expect(partition.errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    expect(partition.records).toHaveLength(0);
  });

  it('counts in the metrics like any other', async () => {
    const next = await idleSession(CONSUMER);
    await next().answer;
    expect(waitingFetches(broker.partition('t'))).toBe(0);
    next({}, { maxWaitMs: 500 });
    expect(waitingFetches(broker.partition('t'))).toBe(1);
    broker.services.fetchSessions.recordSkippedRequests();
    expect(broker.partition('t').metrics.fetchRequests).toBe(4 * 50);
  });

  it('is released when its session is closed', async () => {
    const { sessionId } = await idleSession(2);
    await request(2, {}, { sessionId }).answer;
    const { waiters, appended } = broker.partition('t');
    expect([...waiters, ...appended.waiters]).toEqual([]);
  });
});

describe('a follower of idle partitions', () => {
  const proposedIsrs = () => broker.proposals.map(({ isr }) => isr.map(({ brokerId }) => brokerId));

  it('is caught up until its last fetch, and leaves the ISR on time after that', async () => {
    const next = await idleSession(2);
    broker.time.advance(10 * MAX_LAG_MS);
    await next().answer;
    broker.time.advance(MAX_LAG_MS);
    broker.append('t', 'a');
    broker.partition('t').maybeShrinkIsr();
    expect(proposedIsrs()).toEqual([]);
    broker.time.advance(1);
    broker.partition('t').maybeShrinkIsr();
    expect(proposedIsrs()).toEqual([[1]]);
  });

  it('is not caught up in a partition that it has stopped fetching', async () => {
    const next = await idleSession(2);
    await next({}, { forgottenTopicsData: [{ topicId: topicId(0), partitions: [0] }] }).answer;
    broker.time.advance(MAX_LAG_MS + 1);
    await next().answer;
    broker.append('t', 'a');
    broker.partition('t').maybeShrinkIsr();
    expect(proposedIsrs()).toEqual([[1]]);
  });

  it('stays in the ISR if its lag is checked before the write of a batch is reported', async () => {
    const next = await idleSession(2);
    broker.time.advance(10 * MAX_LAG_MS);
    await next().answer;
    const partition = broker.partition('t');
    partition.append(records({}, 'a'), false, undefined, 'held');
    partition.log.writePending();
    partition.maybeShrinkIsr();
    expect(proposedIsrs()).toEqual([]);
  });

  it('is not kept caught up by an unauthorized client that continues its session', async () => {
    const next = await idleSession(2);
    broker.time.advance(MAX_LAG_MS + 1);
    authorizer.allows = false;
    await next().answer;
    broker.append('t', 'a');
    broker.partition('t').maybeShrinkIsr();
    expect(proposedIsrs()).toEqual([[1]]);
  });

  it('rejoins the ISR if it has caught up while its removal was being committed', async () => {
    const next = await idleSession(2);
    broker.append('t', 'a');
    broker.time.advance(MAX_LAG_MS + 1);
    broker.partition('t').maybeShrinkIsr();
    for (const offsets of CATCH_UP) await next(offsets).answer;
    const shrunk = { errorCode: 0, leaderId: 1, leaderEpoch: 0, isr: [1], leaderRecoveryState: 0, partitionEpoch: 1 };
    broker.proposals[0]?.onResult(shrunk);
    await next().answer;
    expect(proposedIsrs()).toEqual([[1], [1, 2]]);
  });

  it('rejoins an ISR from which the controller has removed it', async () => {
    const next = await idleSession(2);
    broker.apply(partitionChange(topicId(0), 7, { isr: [1] }));
    await next().answer;
    expect(broker.proposals).toMatchObject([{ partition: 7 }]);
    expect(proposedIsrs()).toEqual([[1, 2]]);
  });

  it('corrects its position after a request from an abandoned connection', async () => {
    const next = await idleSession(2);
    broker.append('t', 'a');
    for (const offsets of CATCH_UP) await next(offsets).answer;
    await request(2, { 0: 0 }).answer;
    await next().answer;
    expect(broker.partition('t').followers).toMatchObject([{ logEndOffset: 1 }]);
  });

  it('learns of a new high watermark with its next response, without ending its wait', async () => {
    broker.apply(brokerRecord(3), unfence(3), partitionChange(topicId(0), 0, { replicas: [1, 2, 3], isr: [1, 2, 3] }));
    const next = await idleSession(2);
    broker.append('t', 'a');
    await next().answer;
    const waiting = next({ 0: 1 }, { maxWaitMs: 500 });
    await request(3, { 0: 1 }).answer;
    await turn();
    expect(waiting.settled()).toBeUndefined();
    broker.time.advance(500);
    expect(await partitionsOf(waiting)).toMatchObject([{ partitionIndex: 0, highWatermark: 1 }]);
  });
});
