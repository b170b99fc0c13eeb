/** Every slice of a request counts against `request_percentage` exactly once, and the time between slices does not. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { RequestThrottle } from '../../../src/network/quotas/request-throttle.ts';
import { type ApiRow, handlerTable } from '../../../src/network/server/handler.ts';
import { RequestServer } from '../../../src/network/server/request-server.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';
import { encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { type MemoryClient, MemorySockets } from '../../support/memory-sockets.ts';
import { type BrokerHarness, records, topicId, topicRecords, turn } from '../harness.ts';
import { startShareHarness } from '../share/share-harness.ts';

const PORT = 9092;
const ALL = Array.from({ length: 40 }, (_, index) => index);
const WIDE = topicId(1);

let broker: BrokerHarness;
let client: MemoryClient;
let workMs: number;
let chargedMs: number;

beforeEach(async () => {
  broker = await startShareHarness();
  broker.apply(...topicRecords('wide', { id: WIDE, partitions: ALL.length }));
  const { time, logger, clientQuotas, table } = broker;
  const entity = [{ entityType: 'client-id', entityName: 'c' }];
  clientQuotas.update([{ entity, key: 'request_percentage', value: 100 }]);
  workMs = 0;
  chargedMs = 0;
  vi.spyOn(clientQuotas, 'busy').mockImplementation((_client, busyMs) => {
    chargedMs += busyMs;
    return 0;
  });
  // Other clients use a millisecond of each turn.
  time.soon = (run) =>
    void setImmediate(() => {
      time.sleep(1);
      run();
    });
  const sockets = new MemorySockets();
  const server = new RequestServer({
    runtime: { clock: time, timers: time, sockets },
    logger,
    socketRequestMaxBytes: 1_000_000,
    features: () => ({ supported: [], finalizedEpoch: 0, finalized: [] }),
    throttle: new RequestThrottle(clientQuotas, time),
    onBug: (failure) => {
      throw failure;
    },
  });
  await server.listen({ name: 'PLAINTEXT', host: '', port: PORT, table: handlerTable([...table.values()]) });
  client = sockets.dial(PORT);
});
afterEach(() => broker.remove());

/** Makes each call of a method take a millisecond. */
function slowDown<Name extends string>(
  owners: Record<NoInfer<Name>, (...args: never[]) => unknown>[],
  name: Name,
): void {
  for (const owner of owners) {
    const method = owner[name].bind(owner);
    owner[name] = (...args) => {
      broker.time.sleep(1);
      workMs++;
      return method(...args);
    };
  }
}

const partitions = () => ALL.map((index) => broker.partition('wide', index));
const logs = () => partitions().map(({ log }) => log);
const topicsWith = (fields: object) => [
  { name: 'wide', topicId: WIDE, partitions: ALL.map((id) => ({ partition: id, partitionIndex: id, ...fields })) },
];

function appendToAll(): void {
  for (const partition of partitions()) partition.append(records({}, 'a'), false);
}

function send(apiKey: number, version: number, body: object): void {
  const { request } = broker.table.get(apiKey) as ApiRow;
  client.send(encodeRequestFrame(request, version, { correlationId: 1, clientId: 'c' }, body as never));
}

const LIMITS = { maxWaitMs: 5000, minBytes: 1, maxBytes: 1_000_000 };
const FETCH = { ...LIMITS, topics: topicsWith({ fetchOffset: 0, partitionMaxBytes: 1000 }) };

const START = {
  Produce() {
    slowDown(partitions(), 'append');
    const partitionData = ALL.map((index) => ({ index, records: records({}, 'a') }));
    send(ApiKey.Produce, 9, { acks: 1, timeoutMs: 1000, topicData: [{ name: 'wide', partitionData }] });
  },
  Fetch() {
    appendToAll();
    slowDown(logs(), 'read');
    send(ApiKey.Fetch, 13, FETCH);
  },
  'a Fetch that has waited'() {
    send(ApiKey.Fetch, 13, FETCH);
    slowDown(logs(), 'read');
    appendToAll();
  },
  ShareFetch() {
    appendToAll();
    slowDown([broker.services.shares], 'open');
    slowDown(logs(), 'read');
    const member = { groupId: 'g', memberId: 'm', shareSessionEpoch: 0, maxRecords: 500, batchSize: 500 };
    const topics = topicsWith({ acknowledgementBatches: [] });
    send(ApiKey.ShareFetch, 1, { ...LIMITS, ...member, topics, forgottenTopicsData: [] });
  },
  ListOffsets() {
    appendToAll();
    slowDown(logs(), 'offsetForTimestamp');
    send(ApiKey.ListOffsets, 7, { replicaId: -1, topics: topicsWith({ timestamp: 1n }) });
  },
  DeleteRecords() {
    appendToAll();
    slowDown(partitions(), 'deleteRecordsBefore');
    send(ApiKey.DeleteRecords, 2, { timeoutMs: 1000, topics: topicsWith({ offset: 1 }) });
  },
};

it.each(Object.entries(START))('charges all slices of %s', async (_name, start) => {
  start();
  expect(workMs).toBeLessThan(ALL.length);
  while (client.frames().length === 0) await turn();
  expect(workMs).toBeGreaterThanOrEqual(ALL.length);
  expect(chargedMs).toBe(workMs);
});

it.each(['Fetch', 'ListOffsets'] as const)('charges the later slices of %s before the response', async (name) => {
  START[name]();
  const [firstWorkMs, firstChargedMs] = [workMs, chargedMs];
  while (workMs < ALL.length / 2) await turn();
  expect(client.frames()).toEqual([]);
  expect(chargedMs - firstChargedMs).toBe(workMs - firstWorkMs);
  while (client.frames().length === 0) await turn();
});

it('does not charge a waiting Fetch for appends that leave it below minBytes', async () => {
  send(ApiKey.Fetch, 13, { ...FETCH, minBytes: 100_000 });
  slowDown(logs(), 'read');
  appendToAll();
  while (workMs === 0) await turn();
  expect([client.frames(), chargedMs]).toEqual([[], 0]);
  workMs = 0;
  broker.time.advance(LIMITS.maxWaitMs);
  while (client.frames().length === 0) await turn();
  expect(workMs).toBeGreaterThan(0);
  expect(chargedMs).toBe(workMs);
});
