/**
 * A request that a producer has repeated on a new connection never affects a later transaction, and a producer with
 * several connections is never locked out.
 */
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { type ClientConnection, LateRequests } from '../../../src/coordinator/transaction/late-requests.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SimulatedTime } from '../group/harness.ts';
import { type Harness, ID, init, restart, startCoordinator, topic } from './harness.ts';

const SEEDS = [1, 2, 3, 4].map((run) => `${process.env['KTS_TEST_SEED'] ?? 1}/${run}`);
const { NONE, CONCURRENT_TRANSACTIONS } = ErrorCode;
type Request = 'add' | 'commit' | 'abort';

/** A producer that uses the request versions from before KIP-890. */
class Client {
  harness: Harness;

  constructor(harness: Harness) {
    this.harness = harness;
  }

  async connect(): Promise<ClientConnection> {
    await this.harness.time.advance(1);
    const connectedAtMs = this.harness.time.monotonicMs();
    return { connectionId: `connection-${connectedAtMs}`, connectedAtMs };
  }

  async send(request: Request, connection: ClientConnection): Promise<number> {
    const { coordinator, time } = this.harness;
    const producer = { transactionalId: ID, producerId: 1000, producerEpoch: 0, connection };
    await time.advance(1);
    if (request === 'add') return coordinator.addPartitions({ ...producer, partitions: topic('t', 0) }, 0);
    const isCommit = request === 'commit';
    return (await coordinator.endTransaction({ ...producer, isCommit, clientTransactionVersion: 0 })).errorCode;
  }

  async sendAll(...requests: [Request, ClientConnection][]): Promise<void> {
    for (const request of requests) expect(await this.send(...request)).toBe(NONE);
  }

  async outcomes(): Promise<Request[]> {
    await this.harness.time.advance(1);
    return this.harness.partitions.written.map(({ isCommit }) => (isCommit ? 'commit' : 'abort'));
  }
}

async function start(level = 2): Promise<Client> {
  const harness = await startCoordinator({ level });
  await init(harness);
  return new Client(harness);
}

const randomEnds = (random: Seeded) => Array.from({ length: 30 }, () => random.pick(['commit', 'abort'] as const));

describe.each(SEEDS)('with seed %s', (seed) => {
  it('delayed requests neither begin nor end a later transaction', async () => {
    const random = new Seeded(seed);
    const client = await start(random.int(3));
    const ends = randomEnds(random);
    const delayed: [Request, ClientConnection][] = [];
    let connection = await client.connect();
    for (const request of ends.flatMap((end): Request[] => ['add', 'add', end])) {
      while (random.chance(0.3)) {
        delayed.push([request, connection]);
        connection = await client.connect();
      }
      await client.sendAll([request, connection]);
      for (const late of delayed.splice(random.int(delayed.length + 2), 1)) {
        // The client may have repeated the request before it reconnected.
        for (let copy = random.int(2); copy < 2; copy++) await client.send(...late);
        expect(client.harness.coordinator.describe(ID).state === 'Ongoing').toBe(request === 'add');
      }
    }
    expect(await client.outcomes()).toEqual(ends);
  });

  it('a growing connection pool needs at most one retry for a request', async () => {
    const random = new Seeded(seed);
    const client = await start();
    const ends = randomEnds(random);
    const pool = [await client.connect()];
    for (const request of ends.flatMap((end): Request[] => ['add', end])) {
      if (random.chance(0.2)) pool.push(await client.connect());
      const connection = random.pick(pool);
      if ((await client.send(request, connection)) !== CONCURRENT_TRANSACTIONS) continue;
      await client.harness.time.advance(20);
      await client.sendAll([request, connection]);
    }
    expect(await client.outcomes()).toEqual(ends);
  });
});

it('accepts connections that are used side by side', async () => {
  const client = await start();
  const [a, b] = [await client.connect(), await client.connect()];
  await client.sendAll(['add', a], ['commit', b], ['add', b], ['abort', a], ['add', a], ['commit', a]);
});

it('accepts a commit that another process resumes, on an older or a newer connection', async () => {
  const client = await start();
  const [older, writer] = [await client.connect(), await client.connect()];
  await client.sendAll(['add', writer], ['commit', older], ['add', writer]);
  await client.sendAll(['commit', await client.connect()], ['commit', older]);
});

it('rejects a delayed commit whose retry was served by another coordinator', async () => {
  const client = await start();
  const [abandoned, other] = [await client.connect(), await client.connect()];
  await client.sendAll(['add', abandoned], ['commit', other]);
  client.harness = await restart(client.harness);
  await client.sendAll(['add', await client.connect()]);
  expect(await client.send('commit', abandoned)).toBe(CONCURRENT_TRANSACTIONS);
});

it('forgets the producers that have been idle for an hour', () => {
  const time = new SimulatedTime();
  const lateRequests = new LateRequests(time, SILENT_LOGGER);
  const request = (producerId: number, connectedAtMs: number) => {
    const connection = { connectionId: `connection-${connectedAtMs}`, connectedAtMs };
    return { transactionalId: ID, producerId, producerEpoch: 0, connection };
  };
  for (const producerId of [1, 2, 1, 3]) {
    time.now += 40 * 60_000;
    lateRequests.accepted('end a transaction', request(producerId, 1));
  }
  expect([1, 2, 3].filter((id) => lateRequests.rejects('end a transaction', request(id, 0)))).toEqual([1, 3]);
});
