import { afterEach, beforeEach, expect, it } from 'vitest';
import { BrokerHarness } from '../harness.ts';

let broker: BrokerHarness;

beforeEach(async () => {
  broker = await BrokerHarness.start();
  broker.withTopics({ t: { partitions: 1 } });
  for (let i = 0; i < 10; i++) broker.append('t', 'x'.repeat(1000));
});

afterEach(() => broker.remove());

const limit = (value: number | null) =>
  broker.clientQuotas.update([
    { entity: [{ entityType: 'client-id', entityName: 'cid' }], key: 'consumer_byte_rate', value },
  ]);

const fetchFrom = (fetchOffset: number, session: { readonly id: number; readonly epoch: number }, replicaId = -1) =>
  broker.ask(1, 12, {
    replicaId,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1 << 20,
    isolationLevel: 0,
    sessionId: session.id,
    sessionEpoch: session.epoch,
    topics: [
      {
        topic: 't',
        partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20, currentLeaderEpoch: -1 }],
      },
    ],
    forgottenTopicsData: [],
  }).answer;

const sizeOf = (response: { responses: { partitions: { records: Buffer }[] }[] }) =>
  response.responses[0]?.partitions[0]?.records.length ?? 0;

it('a consumer gets data up to its quota, then an empty throttled response, then the rest', async () => {
  limit(500);
  const first = await fetchFrom(0, { id: 0, epoch: 0 });
  expect(sizeOf(first)).toBeGreaterThan(3000);
  expect(sizeOf(first)).toBeLessThanOrEqual(5000);
  const session = { id: first.sessionId, epoch: 1 };
  const second = await fetchFrom(4, session);
  expect(second).toMatchObject({ errorCode: 0, sessionId: session.id, responses: [] });
  expect(second.throttleTimeMs).toBeGreaterThan(1000);
  broker.time.advance(11_000);
  const third = await fetchFrom(4, { ...session, epoch: 2 });
  expect(sizeOf(third)).toBeGreaterThan(3000);
  // From here on the quota sets the pace.
  expect(third.throttleTimeMs).toBeGreaterThan(6000);
});

it('a consumer throttled on its first fetch restarts its session', async () => {
  limit(500);
  await fetchFrom(0, { id: 0, epoch: -1 });
  const sessions = broker.services.fetchSessions.size;
  expect(await fetchFrom(4, { id: 0, epoch: 0 })).toMatchObject({ sessionId: 0, responses: [] });
  expect(broker.services.fetchSessions.size).toBe(sessions);
});

it('a batch larger than the quota of all windows is still delivered', async () => {
  limit(10);
  expect(sizeOf(await fetchFrom(0, { id: 0, epoch: -1 }))).toBeGreaterThan(1000);
  expect(sizeOf(await fetchFrom(1, { id: 0, epoch: -1 }))).toBe(0);
  broker.time.advance(120_000);
  expect(sizeOf(await fetchFrom(1, { id: 0, epoch: -1 }))).toBeGreaterThan(1000);
});

it('followers are exempt from client quotas', async () => {
  limit(10);
  await fetchFrom(0, { id: 0, epoch: -1 });
  const response = await fetchFrom(0, { id: 0, epoch: -1 }, 2);
  expect(response.throttleTimeMs).toBe(0);
});
