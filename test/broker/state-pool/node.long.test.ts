/** A node with a small pool makes the application that has filled it wait, serves the others, and restarts. */
import { randomBytes } from 'node:crypto';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../../src/protocol/messages/incremental-alter-configs.ts';
import type { Encodable, Message } from '../../../src/protocol/schema.ts';
import { FIND_COORDINATOR, INIT_PRODUCER_ID, OFFSET_COMMIT, PRODUCE } from '../../e2e/cluster/support/apis.ts';
import { Home, type TestNode } from '../../server/node-harness.ts';
import { RawConnection } from '../../support/raw-connection.ts';

const PARTITIONS = Array.from({ length: 100 }, (_, index) => index);
const NO_ROOM_FOR_PRODUCER = ErrorCode.NOT_ENOUGH_REPLICAS;
const NO_ROOM = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

let home: Home;
let node: TestNode;

beforeEach(async () => {
  home = new Home({
    properties: {
      'kts.memory.state.bytes': String(2 ** 20),
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
    },
  });
  onTestFinished(() => home.remove());
  node = await home.start();
  await node.createTopic('events', {}, PARTITIONS.length);
});

async function connect(clientId: string): Promise<RawConnection> {
  const connection = await RawConnection.open(`127.0.0.1:${node.port}`, clientId);
  onTestFinished(() => connection.close());
  return connection;
}

function send<Req extends Message, Res extends Message>(
  connection: RawConnection,
  api: { readonly request: Req; readonly response: Res; readonly version: number },
  body: Encodable<Req>,
) {
  return connection.send(api.request, api.response, api.version, body);
}

async function append(connection: RawConnection, producerId: number, baseSequence = 0) {
  const records = buildBatch([{ value: null, timestamp: Date.now() }], { producerId, producerEpoch: 0, baseSequence });
  const topicData = [{ name: 'events', partitionData: PARTITIONS.map((index) => ({ index, records })) }];
  const { responses } = await send(connection, PRODUCE, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData,
  });
  return responses[0]?.partitionResponses[0];
}

async function produce(...batch: Parameters<typeof append>): Promise<number | undefined> {
  return (await append(...batch))?.errorCode;
}

async function commit(connection: RawConnection, groupId: string, committedMetadata = ''): Promise<number | undefined> {
  const partitions = PARTITIONS.map((partitionIndex) => ({ partitionIndex, committedOffset: 1, committedMetadata }));
  const { topics } = await send(connection, OFFSET_COMMIT, {
    groupId,
    memberId: '',
    topics: [{ name: 'events', partitions }],
  });
  return topics[0]?.partitions[0]?.errorCode;
}

async function initialize(connection: RawConnection, transactionalId: string): Promise<number> {
  return (await send(connection, INIT_PRODUCER_ID, { transactionalId, transactionTimeoutMs: 60_000 })).errorCode;
}

/** Returns the number of the first request that is rejected. */
async function leak(create: (index: number) => Promise<number | undefined>): Promise<number> {
  for (let index = 0; index < 100_000; index++) if ((await create(index)) !== ErrorCode.NONE) return index;
  throw new Error('nothing was rejected');
}

it('rejects the new producers of an application that leaks them, without letting a later batch overtake', async () => {
  const leaking = await connect('job');
  const count = await leak((index) => produce(leaking, index));
  expect(count).toBeGreaterThan(120);
  await leaking.closed;
  const retrying = await connect('job');
  const [first, second] = await Promise.allSettled([produce(retrying, count), produce(retrying, count, 1)]);
  expect([first, second?.status]).toEqual([{ status: 'fulfilled', value: NO_ROOM_FOR_PRODUCER }, 'rejected']);
  expect(await produce(await connect('job'), 0, 1)).toBe(ErrorCode.NONE);
  // kafkajs and Sarama send the sequence number 0 without a producer id.
  expect(await produce(await connect('job'), -1)).toBe(ErrorCode.NONE);
  expect(await produce(await connect('orders'), 1_000_000)).toBe(ErrorCode.NONE);

  // After a crash, the retry of a packed producer is still recognized.
  const crashed = home.crashed();
  onTestFinished(() => crashed.remove());
  node = await crashed.start();
  const restarted = await connect('job');
  await vi.waitUntil(async () => (await produce(restarted, 50)) === ErrorCode.NONE, 30_000);
  expect((await append(restarted, 50))?.baseOffset).toBe(50);
}, 120_000);

it('rejects the new groups and the growing metadata of an application that leaks them, but not its commits', async () => {
  const leaking = await connect('job');
  await send(leaking, FIND_COORDINATOR, { key: 'any', keyType: 0 });
  await vi.waitUntil(async () => (await commit(leaking, 'first')) === ErrorCode.NONE, 30_000);
  expect(await leak((index) => commit(leaking, `random-${index}`))).toBeGreaterThan(500);
  expect(await commit(leaking, 'first', 'ordinary')).toBe(ErrorCode.NONE);
  const enlarge = (index: number) => commit(leaking, `random-${index}`, randomBytes(2000).toString('hex'));
  expect(await leak(enlarge)).toBeLessThan(3);
  expect(await commit(await connect('orders'), 'orders')).toBe(ErrorCode.NONE);
}, 120_000);

it('rejects the new transactional ids of an application that leaks them, until the limit is removed', async () => {
  const leaking = await connect('job');
  await send(leaking, FIND_COORDINATOR, { key: 'any', keyType: 1 });
  await vi.waitUntil(async () => (await initialize(leaking, 'first')) === ErrorCode.NONE, 30_000);
  expect(await leak((index) => initialize(leaking, `random-${index}`))).toBeGreaterThan(20_000);
  expect(await initialize(leaking, 'another')).toBe(NO_ROOM);
  expect(await initialize(leaking, 'first')).toBe(ErrorCode.NONE);
  expect(await initialize(await connect('orders'), 'orders')).toBe(ErrorCode.NONE);
  expect(await initialize(await connect('rdkafka'), 'default')).toBe(ErrorCode.NONE);

  const configs = [{ name: 'kts.memory.state.bytes', configOperation: 0, value: '-1' }];
  const resources = [{ resourceType: 4, resourceName: '', configs }];
  const { responses } = await leaking.send(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, {
    resources,
    validateOnly: false,
  });
  expect(responses[0]?.errorCode).toBe(ErrorCode.NONE);
  await vi.waitUntil(async () => (await initialize(leaking, 'one-more')) === ErrorCode.NONE, 30_000);
  // Packing alone makes room for a few more.
  const more = await Promise.all(Array.from({ length: 20_000 }, (_, index) => initialize(leaking, `more-${index}`)));
  expect(new Set(more)).toEqual(new Set([ErrorCode.NONE]));
}, 120_000);
