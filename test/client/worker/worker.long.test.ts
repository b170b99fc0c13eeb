import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { toKafkaError } from '../../../src/client/error-text.ts';
import { startBroker } from '../../../src/entry/broker.ts';
import { type ConsumerRecord, CorruptBatchError, connect, createWorker } from '../../../src/entry/client.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually, keyed, useTopics } from '../support/topics.ts';

const filled = useTopics();

/** A handler that records its calls, and holds the records with the key `s` until `release`. */
function slowKey() {
  const { promise, resolve: release } = Promise.withResolvers<void>();
  const started: number[] = [];
  const handler = async ({ key, offset }: ConsumerRecord) => {
    started.push(offset);
    if (`${key}` === 's') await promise;
  };
  return { handler, started, release };
}

describe('scheduling', () => {
  it('uses all handlers on one partition, and keeps each key in order', async () => {
    const { start, committed } = await filled(keyed('abcdefgh'.repeat(50)));
    const next = new Map([...'abcdefgh'].map((key, index) => [key, index]));
    let [running, most] = [0, 0];
    const handler = async ({ key, offset }: ConsumerRecord) => {
      expect(offset).toBe(next.get(`${key}`));
      most = Math.max(most, ++running);
      for (let turns = offset % 7; turns >= 0; turns--) await turn();
      running--;
      next.set(`${key}`, offset + 8);
    };
    start({ concurrency: 5, maxAttempts: 1, handler });
    await eventually(committed).toBe(400);
    expect(most).toBe(5);
  });

  it.each([
    ['key', [0, 1, 3, 4]],
    ['partition', [0, 1]],
    ['none', [0, 1, 2, 3, 4]],
  ] as const)('with ordering by %s, commits only below a slow record', async (ordering, expected) => {
    const { start, committed } = await filled(keyed('assbc'));
    const { handler, started, release } = slowKey();
    start({ concurrency: 5, ordering, handler });
    await eventually(committed).toBe(1);
    expect(started).toEqual(expected);
    release();
    await eventually(committed).toBe(5);
  });

  it('lets any number of records overtake a slow one without buffering them', async () => {
    const { start } = await filled(keyed(`s${'abc'.repeat(300)}`));
    const worker = start({ concurrency: 2, maxBufferedRecords: 8, handler: slowKey().handler });
    await eventually(() => worker.health()).toMatchObject({ processed: 900, running: 1, buffered: 1 });
  });

  it.each([{ maxBufferedRecords: 20 }, { maxBufferedBytes: 200_000 }])(
    'stops fetching a stuck partition at %j, and continues with the others',
    async (limit) => {
      const large = keyed('s'.repeat(300)).map((record) => ({ ...record, value: Buffer.alloc(10_000) }));
      const { start, client, topic, committed } = await filled(large, 2);
      const { handler, release } = slowKey();
      const worker = start({ ...limit, concurrency: 2, partitionMaxBytes: 65_536, handler });
      await eventually(() => worker.consumer.paused.length).toBe(1);
      await client.producer().sendAll(topic, keyed('ab'.repeat(50), 1));
      await eventually(() => worker.health()).toMatchObject({ processed: 100, buffered: 10 });
      expect(client.metrics.bytesRead).toBeLessThan(600_000);
      release();
      await eventually(committed).toBe(300);
      expect(worker.health().processed).toBe(400);
    },
  );

  it('keeps a share of the buffer for each partition', async () => {
    const stuck = Array.from({ length: 9 }, (_, index) => keyed('s'.repeat(120), index + 1)).flat();
    const { start, client, topic } = await filled(stuck, 10);
    const worker = start({ concurrency: 50, maxBufferedRecords: 200, handler: () => new Promise(() => {}) });
    await eventually(() => worker.health().running).toBe(9);
    await client.producer().sendAll(topic, keyed('abcdefghijklmnop'));
    await eventually(() => worker.health().running).toBe(19);
    expect(worker.health().buffered).toBeLessThanOrEqual(200);
  });

  it('starts no handler while it is paused, also in partitions that are assigned later', async () => {
    const { start, client, committed } = await filled(keyed('ab'));
    const worker = start({});
    worker.pause();
    await eventually(() => client.metrics.recordsRead).toBe(2);
    await worker.ready();
    expect(worker.health()).toMatchObject({ processed: 0, isReady: true });
    worker.resume();
    await eventually(committed).toBe(2);
  });

  it('commits its starting point, skips aborted records, and commits past markers', async () => {
    const { start, client, topic, committed } = await filled(keyed('ab'));
    const { handler, started } = slowKey();
    await start({ offsetReset: 'latest', handler }).ready();
    expect(await committed()).toBe(2);
    const producer = client.producer({ transactionalId: topic });
    const aborted = producer.transaction((tx) =>
      tx.sendAll(topic, keyed('c')).then(() => Promise.reject(new Error('no'))),
    );
    await expect(aborted).rejects.toThrow('no');
    await producer.transaction((tx) => tx.sendAll(topic, keyed('d')));
    await eventually(committed).toBe(6);
    expect(started).toEqual([4]);
  });

  it.each([false, true])('reads what has appeared while the group was down (regex: %s)', async (isRegex) => {
    const { start, client, topic, committed } = await filled(keyed('old'));
    const other = `${topic}-other`;
    const first = start({ offsetReset: 'latest', topics: isRegex ? new RegExp(`^${topic}\\b`) : [topic] });
    await first.ready();
    await first.close();
    await client.admin.createPartitions([{ name: topic, count: 2 }]);
    await client.producer().sendAll(topic, keyed('ab', 1));
    await client.producer().sendAll(other, keyed('abc'));
    // `offsetReset` still applies to a topic that is added to the list.
    const second = start({ offsetReset: 'latest', topics: isRegex ? new RegExp(`^${topic}\\b`) : [topic, other] });
    await eventually(() => Promise.all([committed(topic, 1), committed(other)])).toEqual([2, 3]);
    expect([first.health().processed, second.health().processed]).toEqual([0, isRegex ? 5 : 2]);
  });

  it.each([undefined, 'awaiting'])(
    'reads a listed topic that was created while the group was down (transactionalId: %s)',
    async (transactionalId) => {
      const { start, client, topic, committed } = await filled(keyed('old'));
      const late = `${topic}-late`;
      const options = { offsetReset: 'latest', allowAutoCreate: false, transactionalId } as const;
      for (const topics of [[topic], [topic, late]]) {
        await using worker = start({ ...options, topics });
        await worker.ready();
      }
      await client.producer().sendAll(late, keyed('ab'));
      const worker = start({ ...options, topics: [topic, late] });
      await eventually(() => committed(late)).toBe(2);
      expect(worker.health().processed).toBe(2);
    },
  );

  it('replays no history after another client has left a partition uncommitted, or after a regex is widened', async () => {
    const { start, client, topic, committed } = await filled([...keyed('old', 1), ...keyed('old')], 2);
    await client.producer().sendAll(`${topic}-other`, keyed('old'));
    await client.admin.alterGroupOffsets(topic, [{ topic, partition: 0, offset: 3 }]);
    const narrow = start({ offsetReset: 'latest', topics: new RegExp(`^${topic}$`) });
    await eventually(() => committed(topic, 1)).toBe(3);
    await narrow.close();
    const wide = start({ offsetReset: 'latest', topics: new RegExp(`^${topic}\\b`) });
    await eventually(() => committed(`${topic}-other`)).toBe(3);
    expect([narrow.health().processed, wide.health().processed]).toEqual([0, 0]);
  });

  it('reads a recreated topic from its start, after the records of the old one', async () => {
    const { start, client, topic, committed } = await filled(keyed('abcs'));
    const { handler, started, release } = slowKey();
    start({ concurrency: 2, handler, allowAutoCreate: false });
    await eventually(committed).toBe(3);
    await client.deleteTopics([topic]);
    await client.createTopics([{ name: topic, partitions: 1 }]);
    await client.producer().sendAll(topic, keyed('abcde'));
    await eventually(() => client.metrics.recordsRead).toBe(9);
    await eventually(committed).toBe(0);
    release();
    await eventually(committed).toBe(5);
    expect(started).toEqual([0, 1, 2, 3, 0, 1, 2, 3, 4]);
  });
});

describe('giving up partitions', () => {
  it('finishes overtaken records on close, and starts no later ones', async () => {
    const { start, committed } = await filled(keyed('ssass'));
    const { handler, started, release } = slowKey();
    const worker = start({ concurrency: 2, drainTimeoutMs: 60_000, handler });
    await eventually(() => started).toEqual([0, 2]);
    const closed = worker.close();
    expect(worker.health()).toMatchObject({ isLive: true, isReady: false, state: 'stopping' });
    release();
    await Promise.all([closed, worker.done]);
    expect([started, await committed()]).toEqual([[0, 2, 1], 3]);
  });

  it.each([undefined, 'clean'])(
    'warns of nothing if all is committed (transactionalId: %s)',
    async (transactionalId) => {
      const { start, log } = await filled(keyed('ab'), 2);
      const worker = start({ transactionalId, handler: () => void worker.close() });
      await worker.done;
      expect(log.join()).not.toContain('not committed');
    },
  );

  it('aborts a handler at the close timeout, and does not commit its record', async () => {
    const { start, committed, log, topic } = await filled(keyed('ab'));
    const reasons: string[] = [];
    const worker = start({
      handler: async ({ offset }, { signal }) =>
        offset === 1 && (await once(signal, 'abort')) && reasons.push(signal.reason.message),
    });
    await eventually(committed).toBe(1);
    await worker.close({ timeoutMs: 50 });
    expect([reasons, await committed()]).toEqual([['the worker is closing'], 1]);
    expect(log.join()).toContain(`records of ${topic}-0 were started but not committed`);
  });

  it.each(['cooperative-sticky', 'range'])('repeats no record in a rebalance with %s', async (assignor) => {
    const { start, client, topic, committed } = await filled([...keyed('ssas', 0), ...keyed('ssas', 1)], 2);
    const { handler, started, release } = slowKey();
    const options = { concurrency: 4, drainTimeoutMs: 60_000, assignors: [assignor], handler };
    start(options);
    await eventually(() => started.length).toBe(4);
    const second = start(options);
    await eventually(async () => (await client.admin.describeGroup(topic)).members.length).toBe(2);
    for (const until = client.metrics.requests + 20; client.metrics.requests < until;) await turn();
    release();
    await eventually(() => second.assignment.length).toBe(1);
    await eventually(() => Promise.all([committed(), committed(topic, 1)])).toEqual([4, 4]);
    expect(started.toSorted()).toEqual([0, 0, 1, 1, 2, 2, 3, 3]);
  });

  it('stops before a corrupt batch, even with a dead-letter topic', async () => {
    const { start, broker, client, topic, committed } = await filled(keyed('ab'));
    await client.producer().send({ topic, value: 'intact' });
    const [segment = ''] = fs.globSync(path.join(broker.dataDirectory, '**', `${topic}-0`, '*.log'));
    fs.writeFileSync(segment, fs.readFileSync(segment, 'latin1').replace('intact', 'broken'), {
      flag: 'r+',
      encoding: 'latin1',
    });
    await expect(start({ deadLetterTopic: true }).done).rejects.toThrow(CorruptBatchError);
    expect(await committed()).toBe(2);
  });
});

describe('output', () => {
  it.each([undefined, 'once'])(
    'is written only for successful attempts (transactionalId: %s)',
    async (transactionalId) => {
      const { start, topic, read, committed } = await filled(keyed('aaa'));
      start({
        transactionalId,
        handler: ({ value }, { send, attempt }) => {
          send({ topic: `${topic}-out`, value: `${value}/${attempt}` });
          if (attempt === 1) throw new Error('not yet');
        },
      });
      await eventually(committed).toBe(3);
      expect((await read(`${topic}-out`, 3)).map(({ value }) => `${value}`)).toEqual(['0/2', '1/2', '2/2']);
    },
  );

  it('waits for earlier records in a transactional worker', async () => {
    const { start, topic, read } = await filled(keyed('asbc'));
    const { handler, release } = slowKey();
    const out = `${topic}-out`;
    const worker = start({
      transactionalId: topic,
      concurrency: 3,
      handler: (record, { send }) => handler(record).then(() => send({ topic: out, value: record.key })),
    });
    await eventually(() => worker.health()).toMatchObject({ processed: 3, buffered: 3 });
    expect(await read(out, 1)).toHaveLength(1);
    release();
    expect((await read(out, 4)).map(({ value }) => value).join('')).toBe('asbc');
  });

  it('counts against the buffer, and is divided between transactions', async () => {
    const { start, topic, read, committed } = await filled(keyed(`s${'a'.repeat(39)}`));
    const { handler, release } = slowKey();
    const [out, scratch] = [`${topic}-out`, Buffer.alloc(100_000)];
    const worker = start({
      transactionalId: topic,
      concurrency: 3,
      maxBufferedBytes: 2_000_000,
      handler: (record, { send }) =>
        handler(record).then(() => send({ topic: out, value: scratch.fill(record.offset) })),
    });
    await eventually(() => worker.health()).toMatchObject({ processed: 10, running: 1 });
    release();
    await eventually(committed).toBe(40);
    const records = await read(out, 40);
    expect(records.map(({ value }) => value?.[0])).toEqual([...records.keys()]);
    // A marker follows the first three records.
    expect(records[3]?.offset).toBe(4);
  });

  it.each([undefined, 'missing'])(
    'fails its attempt if its target is missing (transactionalId: %s)',
    async (transactionalId) => {
      const { start, topic, committed } = await filled(keyed('aa'));
      const errors: string[] = [];
      start({
        ...{
          transactionalId,
          maxAttempts: 1,
          deadLetterTopic: true,
          producer: { allowAutoCreate: false, maxBlockMs: 300 },
        },
        handler: ({ offset }, { send }) => send({ topic: offset === 0 ? 'nowhere' : topic, partition: 7, value: '' }),
        onFailure: ({ error }) => errors.push(error.message),
      });
      await eventually(committed).toBe(2);
      expect(errors).toEqual(['topic nowhere does not exist; create it', `topic ${topic} has no partition 7`]);
    },
  );

  it('stops a worker whose transactional id another one has taken', async () => {
    const { start, client, topic } = await filled([]);
    const worker = start({ transactionalId: topic });
    await worker.ready();
    await client.producer({ transactionalId: topic }).initTransactions();
    void client.producer().sendAll(topic, keyed('a'));
    await expect(worker.done).rejects.toThrow(`Another producer has taken over the transactional id ${topic}`);
  });

  it.each([
    [{ topic: 'a b', value: '' }, 'must be a topic name'],
    [{ topic: 'a', value: { id: 1 } }, 'must be a string, bytes or null'],
    [{ topic: 'a', value: {}, valueSerializer: {} }, 'must be a function such as serdes.json.serialize'],
    [{ topic: 'a', value: {}, valueSerializer: JSON.stringify }, 'is called with the topic and then the data'],
    [{ topic: 'a', value: '', keySerializer: async () => '' }, 'serializers must be synchronous'],
    [{ topic: 'a', value: '', partition: -1 }, 'must be an integer'],
    [{ topic: 'a', value: 'x'.repeat(2_000_000) }, 'producer.maxRequestBytes allows'],
  ])('fails its own attempt if it is invalid (%#)', async (output, text) => {
    const { start } = await filled(keyed('a'));
    await expect(start({ handler: (_, { send }) => send(output as never) }).done).rejects.toThrow(text);
  });
});

describe('health', () => {
  it('is live but not ready while the broker is down, and recovers', async () => {
    const [port, dataDirectory] = [await freePort(), fs.mkdtempSync(path.join(os.tmpdir(), 'kts-worker-'))];
    onTestFinished(() => fs.rmSync(dataDirectory, { recursive: true }));
    const client = connect({ bootstrapServers: `127.0.0.1:${port}`, logger: null, reconnectBackoffMaxMs: 50 });
    onTestFinished(() => client.close({ timeoutMs: 0 }));
    const worker = client.worker({ groupId: 'g', topics: ['t'], heartbeatIntervalMs: 20, handler: () => {} });
    expect(worker.health()).toMatchObject({ isLive: true, isReady: false, state: 'starting' });
    await eventually(() => worker.health().problems.join()).toContain(`127.0.0.1:${port} cannot be reached`);
    for (let round = 0; round < 2; round++) {
      const broker = await startBroker({ port, dataDirectory });
      await eventually(() => worker.health()).toMatchObject({ isReady: true, problems: [] });
      await broker.stop();
      const problems = expect.arrayContaining([expect.stringContaining('the coordinator of group g is not available')]);
      await eventually(() => worker.health()).toMatchObject({ isLive: true, isReady: false, problems });
    }
  });

  it.each([undefined, 'stuck'])('names a write that does not finish (transactionalId: %s)', async (transactionalId) => {
    const { start, client, topic, committed, broker } = await filled(keyed('a'));
    const output = `${topic}-output`;
    await client.createTopics([{ name: output, partitions: 1 }]);
    const worker = start({
      transactionalId,
      producer: { allowAutoCreate: false },
      handler: (_, { send }) => send({ topic: output, value: '' }),
    });
    await eventually(committed).toBe(1);
    const { clock } = worker.consumer.cluster.runtime;
    const problemsLater = () => {
      const laterMs = clock.monotonicMs() + 5_000;
      using _ = vi.spyOn(clock, 'monotonicMs').mockReturnValue(laterMs);
      return worker.health().problems.join();
    };
    await eventually(problemsLater).toBe('');
    await using other = connect({ bootstrapServers: broker.bootstrapServers });
    await other.admin.deleteTopics([output]);
    await other.producer().sendAll(topic, keyed('a'));
    await eventually(problemsLater).toContain(`a write to ${output} has not finished`);
  });

  it('is not ready while commits fail, and recovers', async () => {
    const { start, client, topic } = await filled([]);
    const worker = start({});
    await worker.ready();
    const commit = vi.spyOn(worker.consumer, 'commit').mockRejectedValue(toKafkaError(ErrorCode.REQUEST_TIMED_OUT));
    await client.producer().sendAll(topic, keyed('a'));
    const { clock } = worker.consumer.cluster.runtime;
    const problemsLater = () => {
      const laterMs = clock.monotonicMs() + 10_000;
      using _ = vi.spyOn(clock, 'monotonicMs').mockReturnValue(laterMs);
      return worker.health().problems.join();
    };
    await eventually(problemsLater).toMatch(/no commit has succeeded for \d+ s: .*timed out/);
    commit.mockRestore();
    await eventually(problemsLater).toBe('');
  });

  it('names a topic that does not exist', async () => {
    const { start } = await filled([]);
    const worker = start({ topics: ['typo'], allowAutoCreate: false });
    await worker.ready();
    expect(worker.health().problems).toEqual(['topic typo is not available: UNKNOWN_TOPIC_OR_PARTITION']);
  });
});

describe('a missing permission', () => {
  it.each([
    ['GROUP', 'g', 'READ', 'group g; grant the worker Read'],
    ['GROUP', 'first', 'ALL', "group first, which writes this worker's input; grant this worker Describe"],
    ['TOPIC', 't', 'READ', 'topic t; grant the worker Read'],
    ['TOPIC', 't', 'ALL', 'topic t; grant the worker Read'],
    ['TOPIC', 't-dlt', 'ALL', 'topic t-dlt; grant the worker Write'],
  ] as const)('is named: %s %s %s', async (type, name, operation, text) => {
    const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
    const broker = await startBroker({
      properties: { 'authorizer.class.name': authorizer, 'allow.everyone.if.no.acl.found': true },
    });
    onTestFinished(() => broker.stop());
    await using client = connect({ bootstrapServers: broker.bootstrapServers });
    await client.createTopics([{ name: 't', partitions: 1 }]);
    const resource = { type, name, pattern: 'LITERAL' } as const;
    const everyone = { principal: 'User:*', host: '*' };
    await client.admin.createAcls([
      { resource, entry: { ...everyone, operation: 'ALL', permission: 'ALLOW' } },
      { resource, entry: { ...everyone, operation, permission: 'DENY' } },
    ]);
    await eventually(() => client.admin.describeAcls()).toHaveLength(2);
    const upstreamGroups = name === 'first' ? [name] : [];
    const worker = client.worker({
      groupId: 'g',
      topics: ['t'],
      upstreamGroups,
      deadLetterTopic: true,
      handler: () => {},
    });
    await expect(worker.done).rejects.toThrow(text);
    if (name !== 't') return;
    // The worker's first commit races with its first fetch, so both errors must name the topic.
    const outcomes = await client.admin.alterGroupOffsets('other', [{ topic: 't', partition: 0, offset: 0 }]);
    expect(outcomes.get('t-0')?.error).toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED', topic: 't' });
  });
});

describe('options', () => {
  it("can come from Java's configuration", async () => {
    const { broker, topic, committed } = await filled(keyed('ab'));
    const properties = `bootstrap.servers=${broker.bootstrapServers}\ngroup.id=${topic}\nauto.offset.reset=earliest`;
    const worker = createWorker(properties, {
      topics: [topic],
      handler: ({ offset }) => offset === 1 && void worker.close(),
    });
    await worker.done;
    expect(await committed()).toBe(2);
  });

  it.each([
    [{ groupId: undefined }, 'a worker needs the option groupId'],
    [{ topics: 'orders' }, 'topics must be a list of topic names or typed topics, or a regex'],
    [{ batchHandler: () => {} }, 'cannot be combined with batchHandler'],
    [{ circuitBreaker: { check: () => true, failures: 2 } }, 'no effect on a circuitBreaker with a check'],
    [{ batchSize: 5 }, 'use batchHandler'],
    [{ circuitBreaker: { threshold: 2 } }, 'failures'],
    [{ handler: undefined, batchHandler() {}, deadLetterTopic: true }, 'from an outage; set circuitBreaker'],
    [{ concurency: 2 }, 'did you mean concurrency?'],
    [{ deadLetterTopic: 'true' }, 'must be a boolean'],
    [{ isRetriable: async () => false }, 'must not be an async function'],
    [{ autoCommit: false }, 'autoCommit is not an option of a worker'],
    [{ producer: { acks: 0 } }, "acks is not an option of a worker's producer"],
    [{ retryTopicDelaysMs: [2, 1] }, 'in ascending order'],
    [{ retryTopicDelaysMs: [1], topics: /a/ }, 'cannot be combined with a regex'],
    [{ deadLetterTopic: 'a' }, 'the worker writes failed records to a; remove it from topics'],
    [{ transactionalId: 't', readCommitted: false }, 'requires reading only committed records'],
    [{ concurrency: 9, maxBufferedRecords: 8 }, 'raise maxBufferedRecords'],
  ])('rejects %j', async (options, text) => {
    await using client = connect();
    expect(() => client.worker({ groupId: 'g', topics: ['a'], handler: () => {}, ...(options as object) })).toThrow(
      text,
    );
  });
});
