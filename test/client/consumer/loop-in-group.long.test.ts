/** Group membership and commits of programs that read record by record, against a real broker. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type Client, type ConsumerOptions, connect } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';

let broker: Broker;
let client: Client;
let topics = 0;

beforeAll(async () => {
  broker = await startBroker({
    properties: { 'group.initial.rebalance.delay.ms': '0', 'group.min.session.timeout.ms': '100' },
  });
  client = connect({ bootstrapServers: broker.bootstrapServers });
});

afterAll(async () => {
  await client.close();
  await broker.stop();
});

async function newTopic(records: number, partitions = 1): Promise<string> {
  const name = `loop${topics++}`;
  await client.createTopics([{ name, partitions }]);
  const list = Array.from({ length: records }, (_, i) => ({ partition: i % partitions, value: `${i}` }));
  await client.producer().sendAll(name, list);
  return name;
}

function member(topic: string, options: ConsumerOptions = {}): Consumer {
  return client.consumer({ groupId: topic, offsetReset: 'earliest', heartbeatIntervalMs: 30, ...options });
}

const committed = async (topic: string) => (await client.admin.groupOffsets(topic)).get(`${topic}-0`)?.offset;

/** Simulates the time that a handler needs for a record. */
const work = (ms: number) => new Promise<void>((resolve) => nodeRuntime.timers.after(ms, resolve));

describe('a loop in a group', () => {
  it('polls with each record: a slow handler keeps its partitions, and its commits are made', async () => {
    const topic = await newTopic(40);
    // From the first record on, only the work advances the clock, so a busy machine cannot exceed the poll interval.
    let nowMs: number | undefined;
    const monotonicMs = () => nowMs ?? nodeRuntime.clock.monotonicMs();
    const runtime = { ...nodeRuntime, clock: { ...nodeRuntime.clock, monotonicMs } };
    const cluster = new ClusterClient({ runtime, settings: { bootstrapServers: broker.bootstrapServers } });
    onTestFinished(() => cluster.close());
    const intervals = { heartbeatIntervalMs: 30, maxPollIntervalMs: 300, autoCommitIntervalMs: 50 };
    const consumer = new Consumer(cluster, { groupId: topic, offsetReset: 'earliest', ...intervals });
    const lost: number[] = [];
    consumer.subscribe([topic], { onRevoked: (partitions) => void lost.push(partitions.length) });
    const seen: number[] = [];
    let early: number | undefined;
    for await (const { offset } of consumer) {
      seen.push(offset);
      if (offset === 39) {
        early = await committed(topic);
        break;
      }
      nowMs = monotonicMs() + 15;
      await work(15);
    }
    expect(seen).toEqual(Array.from({ length: 40 }, (_, i) => i));
    expect(lost).toEqual([]);
    expect(early).toBeGreaterThan(0);
    await consumer.close();
    expect(await committed(topic)).toBe(39);
  });

  it('lets other members join between two records', async () => {
    const topic = await newTopic(400, 2);
    const [one, other] = [member(topic), member(topic)];
    one.subscribe([topic]);
    const joined = Promise.withResolvers<void>();
    const join = async () => {
      other.subscribe([topic]);
      for await (const _ of other) break;
      joined.resolve();
    };
    let handled = 0;
    let isJoined = false;
    void joined.promise.then(() => {
      isJoined = true;
    });
    for await (const _ of one) {
      if (handled++ === 0) void join();
      if (isJoined) break;
      await work(5);
    }
    expect(handled).toBeLessThan(200);
    await Promise.all([one.close(), other.close()]);
  });

  it.each(['range', 'cooperative-sticky'])(
    'revokes each partition once if it is closed during a revocation (%s)',
    async (name) => {
      const topic = await newTopic(2, 2);
      const [one, other] = [member(topic, { assignors: [name] }), member(topic, { assignors: [name] })];
      const revoked: number[] = [];
      const begun = Promise.withResolvers<void>();
      const onRevoked = async (partitions: readonly { readonly partition: number }[]) => {
        revoked.push(...partitions.map(({ partition }) => partition));
        begun.resolve();
        await work(100);
        await one.commit();
      };
      one.subscribe([topic], { onRevoked });
      while (one.assignment.length < 2) await one.poll(100);
      const read = async (consumer: Consumer) => {
        for await (const _ of consumer);
      };
      other.subscribe([topic]);
      const loops = [read(one), read(other)];
      await begun.promise;
      await one.close();
      expect(revoked.toSorted()).toEqual([0, 1]);
      await other.close();
      await Promise.all(loops);
    },
  );

  it('does not commit a record after a seek back to it', async () => {
    const topic = await newTopic(10);
    const consumer = member(topic);
    consumer.subscribe([topic]);
    for await (const { offset } of consumer) {
      if (offset !== 3) continue;
      consumer.seek(topic, 0, 3);
      break;
    }
    await consumer.close();
    expect(await committed(topic)).toBe(3);
  });

  it('finishes the current record when it is closed from outside, and gets no more', async () => {
    const topic = await newTopic(100);
    const consumer = member(topic);
    consumer.subscribe([topic]);
    let [handled, handedBehind] = [0, 0];
    let closing: Promise<void> | undefined;
    let isClosed = false;
    for await (const { offset } of consumer) {
      if (isClosed) handedBehind++;
      if (offset === 5) {
        nodeRuntime.timers.soon(() => {
          closing = consumer.close().then(() => {
            isClosed = true;
          });
        });
      }
      await work(20);
      handled++;
    }
    await closing;
    expect(handedBehind).toBe(0);
    expect(handled).toBe(6);
    expect(await committed(topic)).toBe(6);
  });

  it('gives a slow record the close timeout, even the first record', async () => {
    const topic = await newTopic(10);
    const consumer = member(topic);
    consumer.subscribe([topic]);
    let closing: Promise<void> | undefined;
    for await (const _ of consumer) {
      closing = consumer.close({ timeoutMs: 20_000 });
      await work(700);
    }
    await closing;
    expect(await committed(topic)).toBe(1);
  });

  it('gives a slow record the same time when the whole client is closed', async () => {
    const topic = await newTopic(10);
    const own = connect({ bootstrapServers: broker.bootstrapServers });
    const consumer = own.consumer({ groupId: topic, offsetReset: 'earliest' });
    consumer.subscribe([topic]);
    let closing: Promise<void> | undefined;
    for await (const _ of consumer) {
      closing = own.close({ timeoutMs: 20_000 });
      await work(700);
    }
    await closing;
    expect(await committed(topic)).toBe(1);
  });

  it('can still produce for the current record when the whole client is closed', async () => {
    const topic = await newTopic(10);
    const own = connect({ bootstrapServers: broker.bootstrapServers });
    const [consumer, producer] = [own.consumer({ groupId: topic, offsetReset: 'earliest' }), own.producer()];
    consumer.subscribe([topic]);
    let closing: Promise<void> | undefined;
    const sent: number[] = [];
    for await (const { offset, value } of consumer) {
      if (offset === 2) closing = own.close();
      await work(5);
      sent.push((await producer.send({ topic, value })).offset);
    }
    await closing;
    expect(sent).toEqual([10, 11, 12]);
    expect(await committed(topic)).toBe(3);
  });

  it('redelivers a record whose handler threw or closed the consumer', async () => {
    const topic = await newTopic(10);
    const fail = async () => {
      await using consumer = member(topic);
      consumer.subscribe([topic]);
      for await (const { offset } of consumer) if (offset === 4) throw new Error('no');
    };
    await expect(fail()).rejects.toThrow('no');
    expect(await committed(topic)).toBe(4);
    const consumer = member(topic);
    consumer.subscribe([topic]);
    for await (const { offset } of consumer) if (offset === 6) await consumer.close();
    expect(await committed(topic)).toBe(6);
  });

  it('lets heartbeats and commits run although its handler never awaits I/O', async () => {
    const topic = await newTopic(100);
    const consumer = member(topic, { autoCommitIntervalMs: 20 });
    consumer.subscribe([topic]);
    let turns = 0;
    const turn = () => {
      turns++;
      nodeRuntime.timers.after(1, turn, { unref: true });
    };
    for await (const { offset } of consumer) {
      if (offset === 0) turn();
      if (offset === 99) break;
      const until = performance.now() + 2;
      while (performance.now() < until);
    }
    expect(turns).toBeGreaterThan(5);
    await consumer.close();
  });

  it('commits nothing with autoCommit off, not even on close', async () => {
    const topic = await newTopic(10);
    const consumer = member(topic, { autoCommit: false });
    consumer.subscribe([topic]);
    for await (const record of consumer) {
      if (record.offset === 2) {
        consumer.done(record);
        await consumer.commit();
      }
      if (record.offset === 8) break;
    }
    await consumer.close();
    expect(await committed(topic)).toBe(3);
  });

  it('commits manually during a cooperative rebalance', async () => {
    const topic = await newTopic(600, 4);
    const members: Consumer[] = [];
    const reading: Promise<void>[] = [];
    const handled = new Set<string>();
    const everything = Promise.withResolvers<void>();
    const join = () => {
      const consumer = member(topic, { autoCommit: false, assignors: ['cooperative-sticky'] });
      members.push(consumer);
      consumer.subscribe([topic]);
      const read = async () => {
        for await (const record of consumer) {
          handled.add(`${record.value}`);
          consumer.done(record);
          await consumer.commit();
          if (handled.size > 50 * members.length && members.length < 4) join();
          if (handled.size === 600) everything.resolve();
        }
      };
      reading.push(read());
    };
    join();
    await Promise.race([everything.promise, ...reading]);
    await Promise.all(members.map((consumer) => consumer.close()));
    await Promise.all(reading);
    expect(members).toHaveLength(4);
    expect(handled.size).toBe(600);
  });
});

describe('the callback of a commit', () => {
  const thrown = () => {
    throw new Error('no');
  };

  it.each([
    ['throws', thrown],
    ['rejects', async () => thrown()],
  ])('that %s is logged, and the consumer continues', async (_, callback) => {
    const topic = await newTopic(10);
    const line = Promise.withResolvers<string>();
    const ignore = () => undefined;
    const logger = { debug: ignore, info: ignore, warn: ignore, error: line.resolve };
    await using own = connect({ bootstrapServers: broker.bootstrapServers, logger });
    const consumer = own.consumer({ groupId: topic, offsetReset: 'earliest' });
    consumer.subscribe([topic]);
    for await (const record of consumer) {
      if (record.offset === 3) consumer.commitAsync(undefined, callback);
      if (record.offset === 9) break;
    }
    expect(await line.promise).toContain('kts client kts: the callback of commitAsync threw: Error: no');
    await consumer.close();
    expect(await committed(topic)).toBe(9);
  });
});

describe('polled records', () => {
  it('are not committed by close unless they were marked as done', async () => {
    const topic = await newTopic(10);
    const consumer = member(topic);
    consumer.subscribe([topic]);
    let records = await consumer.poll(5_000);
    while (records.length === 0) records = await consumer.poll(5_000);
    consumer.done(records[3]!);
    await consumer.close();
    expect(await committed(topic)).toBe(4);
  });

  it('are committed as far as `done` was called, in any order', async () => {
    const topic = await newTopic(10);
    const consumer = member(topic, { autoCommit: false });
    consumer.subscribe([topic]);
    let records = await consumer.poll(5_000);
    while (records.length === 0) records = await consumer.poll(5_000);
    consumer.done(records[4]!);
    consumer.done(records[1]!);
    await consumer.commit();
    expect(await committed(topic)).toBe(5);
    // Records after a backward seek are delivered again, so a handler that finishes later must not mark them as done.
    consumer.seek(topic, 0, 3);
    consumer.done(records[8]!);
    await consumer.close();
    expect(await committed(topic)).toBe(5);
  });

  it('can be committed by the revocation listener', async () => {
    const topic = await newTopic(10);
    const consumer = member(topic, { autoCommit: false });
    consumer.subscribe([topic], { onRevoked: () => consumer.commit() });
    for await (const { offset } of consumer) if (offset === 7) break;
    await consumer.close();
    expect(await committed(topic)).toBe(7);
  });
});

it("delivers the producers' records when a client closes and its consumer fails", async () => {
  const topic = await newTopic(1);
  const other = connect({ bootstrapServers: broker.bootstrapServers });
  const producer = other.producer({ lingerMs: 100 });
  await producer.partitionsOf(topic);
  const consumer = other.consumer({ groupId: topic, offsetReset: 'earliest' });
  const onRevoked = () => {
    throw new Error('not now');
  };
  consumer.subscribe([topic], { onRevoked });
  while ((await consumer.poll(5_000)).length === 0);
  const sent = producer.send({ topic, value: 'last' });
  await expect(other.close()).rejects.toThrow('not now');
  expect((await sent).offset).toBe(1);
});

it('does not commit the current record of another loop', async () => {
  const topic = await newTopic(10);
  const consumer = member(topic, { autoCommit: false });
  consumer.subscribe([topic]);
  const commits: (number | undefined)[] = [];
  const commit = async () => {
    await consumer.commit();
    commits.push(await committed(topic));
  };
  for await (const { offset } of consumer) {
    if (offset === 2) {
      for await (const { offset: further } of consumer) if (further === 5) break;
      await commit();
    }
    if (offset === 6) break;
  }
  await commit();
  expect(commits).toEqual([2, 6]);
  await consumer.close();
});
