import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RandomNumbers } from '../../../src/cli/perf/random-numbers.ts';
import type { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { Producer } from '../../../src/client/producer/producer.ts';
import { RoundTrips } from '../../../src/commands/e2e-latency/round-trips.ts';
import { connect } from '../../../src/entry/client.ts';
import { Home } from '../../server/node-harness.ts';

const home = new Home();
const SHAPE = { value: 20, key: 4, headers: 2, headerKey: 3, headerValue: -1 };
let client: ReturnType<typeof connect>;

beforeAll(async () => {
  const { node } = await home.start();
  const port = node.listeners.find(({ name }) => name === 'PLAINTEXT')?.port;
  client = connect({ bootstrapServers: `127.0.0.1:${port}` });
});

afterAll(async () => {
  await client.close();
  await home.remove();
});

async function tripsOn(topic: string, timeoutMs = 10_000) {
  const producer = client.producer({ lingerMs: 0 });
  const consumer = client.consumer({ autoCommit: false });
  const options = { topic, shape: SHAPE, random: new RandomNumbers(0), timeoutMs };
  const trips = new RoundTrips(producer as unknown as Producer, consumer as unknown as Consumer, options);
  await trips.start();
  return { trips, producer, consumer };
}

describe('RoundTrips', () => {
  it('sends records with keys and headers, and receives each one', async () => {
    const { trips, consumer } = await tripsOn('there-and-back');
    for (let i = 0; i < 20; i++) expect(await trips.once()).toBeGreaterThan(0);
    expect(await consumer.position('there-and-back', 0)).toBe(20);
  });

  it('fails when the record does not arrive', async () => {
    const { trips, consumer } = await tripsOn('never-back', 50);
    consumer.pause(consumer.assignment);
    const strictText = 'poll() timed out before finding a result (timeout:[50ms])';
    await expect(trips.once()).rejects.toMatchObject({ strictText });
  });

  it('reports a record from another producer', async () => {
    const { trips, producer } = await tripsOn('two-producers');
    await producer.send({ topic: 'two-producers', value: 'mine' });
    await expect(trips.once()).rejects.toThrow('The message value read [mine] did not match the message value sent [');
  });
});
