/** What a worker does with records that fail: retries, retry topics, dead letters and deadlines. */
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { configsOf } from '../../../src/client/worker/failure-configs.ts';
import { type ConsumerRecord, type HandlerFailure, RecordFailedError, serdes } from '../../../src/entry/client.ts';
import { eventually, headersOf, keyed, useTopics } from '../support/topics.ts';

const filled = useTopics();

class PaymentError extends Error {}

function failOnX({ key }: ConsumerRecord<Buffer, unknown>): void {
  if (`${key}` === 'x') throw new PaymentError('declined', { cause: new RangeError('limit') });
}

function actions() {
  const seen: string[] = [];
  return { seen, onFailure: ({ attempt, action }: HandlerFailure) => void seen.push(`${attempt} ${action}`) };
}

describe('retries in place', () => {
  it('hold back the same key, but no handler', async () => {
    const { start } = await filled(keyed('xxab'));
    const worker = start({ backoffMs: 600_000, handler: failOnX });
    await eventually(() => worker.health()).toMatchObject({ processed: 2, retried: 1, running: 0, buffered: 2 });
  });

  it('end by stopping at the record if there is no dead-letter topic', async () => {
    const { start, topic, committed, client } = await filled(keyed('axb'));
    const { seen, onFailure } = actions();
    const worker = start({ handler: failOnX, onFailure });
    const error = await worker.done.catch((thrown) => thrown);
    expect(error).toBeInstanceOf(RecordFailedError);
    expect(error).toMatchObject({ topic, partition: 0, offset: 1, cause: expect.any(PaymentError) });
    expect([seen, await committed()]).toEqual([['1 retry', '2 retry', '3 stop'], 1]);
    expect(worker.health()).toMatchObject({ isLive: false, state: 'failed', problems: [error.message] });
    expect((await client.admin.describeGroup(topic)).members).toEqual([]);
  });

  it('continue if a callback throws', async () => {
    const { start, committed, log } = await filled(keyed('x'));
    const throws = () => JSON.parse('');
    start({ handler: failOnX, deadLetterTopic: true, onFailure: throws, isRetriable: throws });
    await eventually(committed).toBe(1);
    expect(log.filter((line) => line.includes('the callback of'))).toHaveLength(6);
  });
});

describe('dead letters', () => {
  it("keep the record's bytes and partition, with Spring's headers", async () => {
    const headers = ['own', 'kafka_dlt-exception-message'].map((key) => ({ key, value: 'earlier' }));
    const { start, topic, read } = await filled([{ key: 'x', value: null, partition: 1, timestamp: 258, headers }], 2);
    start({ handler: failOnX, deadLetterTopic: true });
    const [letter] = (await read(`${topic}-dlt`, 1, 1)) as [ConsumerRecord];
    expect([`${letter.key}`, letter.value]).toEqual(['x', null]);
    expect(letter.headers.map(({ key, value }) => [key.replace('kafka_dlt-', ''), `${value}`])).toEqual([
      ['own', 'earlier'],
      ['original-topic', topic],
      ['original-partition', '\0\0\0\x01'],
      ['original-offset', '\0'.repeat(8)],
      ['original-timestamp', '\0\0\0\0\0\0\x01\x02'],
      ['original-timestamp-type', 'CreateTime'],
      ['original-consumer-group', topic],
      ['exception-fqcn', 'PaymentError'],
      ['exception-cause-fqcn', 'RangeError'],
      ['exception-message', 'declined'],
      ['exception-stacktrace', expect.stringMatching(/failOnX.*Caused by: RangeError: limit/s)],
      ['kts_failed-attempts', '3'],
    ]);
  });

  it('take unreadable records and errors that are not retriable at once', async () => {
    const { start, topic, read } = await filled([{ value: '{' }, ...keyed('x')]);
    const { seen, onFailure } = actions();
    const isRetriable = (error: Error) => !(error instanceof PaymentError);
    start({
      handler: failOnX,
      valueDeserializer: serdes.json.deserialize,
      retryTopicDelaysMs: [1],
      isRetriable,
      onFailure,
    });
    const letters = await read(`${topic}-dlt`, 2);
    expect(letters.map((one) => `${one.value} ${headersOf(one)['kafka_dlt-exception-fqcn']}`)).toEqual([
      '{ RecordDeserializationError',
      '0 PaymentError',
    ]);
    expect(seen).toEqual(['1 dead-letter', '1 dead-letter']);
  });

  it.each([
    [{ message: 'bad request', status: 400 }, 'bad request'],
    [Object.create(null), '[Object: null prototype] {}'],
    [undefined, 'undefined'],
  ])('describe a thrown %j, and ignore assignments to the record', async (thrown, message) => {
    const { start, topic, read } = await filled(keyed('x'));
    start({
      deadLetterTopic: true,
      handler: (record) => Object.assign(record, { value: {} }) && Promise.reject(thrown),
    });
    const [letter] = (await read(`${topic}-dlt`, 1)) as [ConsumerRecord];
    expect(`${letter.value} ${headersOf(letter)['kafka_dlt-exception-message']}`).toBe(`0 ${message}`);
  });

  it('fit even if the record had the largest size', async () => {
    const { start, committed } = await filled([{ value: Buffer.alloc(1_048_400) }]);
    start({ handler: () => Promise.reject('€'.repeat(1e6)), retryTopicDelaysMs: [1], isRetriable: () => false });
    await eventually(committed).toBe(1);
  });

  it('stop the worker if their topic rejects them', async () => {
    const { start, client, committed } = await filled(keyed('ax'));
    await client.createTopics([{ name: 'tiny', configs: { 'max.message.bytes': '100' } }]);
    await expect(start({ handler: failOnX, deadLetterTopic: 'tiny' }).done).rejects.toThrow('can be written to tiny');
    expect(await committed()).toBe(1);
  });

  it('are not read by the regex that matches their source', async () => {
    const { start, client, topic, committed } = await filled(keyed('x'));
    await client.createTopics([{ name: `${topic}-dlt` }]);
    const worker = start({ topics: new RegExp(`^${topic}\\b`), handler: failOnX, deadLetterTopic: true });
    await eventually(committed).toBe(1);
    expect(worker.assignment).toEqual([{ topic, partition: 0 }]);
  });
});

describe('retry topics', () => {
  it('keep records for longer than their delay', async () => {
    const { start, topic } = await filled([]);
    const worker = start({ retryTopicDelaysMs: [1_000_000_000] });
    await worker.ready();
    expect(await configsOf(worker.consumer.cluster, `${topic}-retry`)).toMatchObject({ 'retention.ms': '1604800000' });
  });

  it('are checked for their retention if they exist', async () => {
    const { start, client, topic, log } = await filled([]);
    await client.createTopics([
      { name: `${topic}-retry`, configs: { 'retention.ms': '5000', 'cleanup.policy': 'compact,delete' } },
    ]);
    await expect(start({ retryTopicDelaysMs: [5_000] }).done).rejects.toThrow(
      'has retention.ms=5000, but its retries wait',
    );
    await start({ retryTopicDelaysMs: [1] }).ready();
    expect(log.join()).toContain('may delete retries before they are handled; set its cleanup.policy to delete');
  });

  it('take their settings from a source that is created after the start', async () => {
    const { start, client, read } = await filled([]);
    const worker = start({ topics: ['late'], allowAutoCreate: false, retryTopicDelaysMs: [1], handler: failOnX });
    await worker.ready();
    await client.createTopics([{ name: 'late', partitions: 3 }]);
    await client.producer().send({ topic: 'late', partition: 2, key: 'x', value: Buffer.alloc(1_048_200) });
    await eventually(() => worker.health().deadLettered).toBe(1);
    expect(await read('late-dlt', 1, 2)).toHaveLength(1);
  });

  it('deliver the original record after each delay, and then give up', async () => {
    const { start, topic, read } = await filled(keyed('ax'));
    const calls: { text: string; atMs: number }[] = [];
    start({
      retryTopicDelaysMs: [20, 100, 100],
      handler: (record, { attempt, retryTopic }) => {
        calls.push({ text: `${record.topic}@${record.offset} ${attempt} ${retryTopic}`, atMs: Date.now() });
        failOnX(record);
      },
    });
    const [letter] = (await read(`${topic}-dlt`, 1)) as [ConsumerRecord];
    expect(calls.slice(1).map(({ text }) => text.replaceAll(topic, 't'))).toEqual([
      't@1 1 undefined',
      't@1 2 t-retry-20',
      't@1 3 t-retry-100',
      't@1 4 t-retry-100',
    ]);
    expect(calls[4]!.atMs - calls[1]!.atMs).toBeGreaterThanOrEqual(210);
    expect(headersOf(letter)['kafka_dlt-original-offset']?.readBigInt64BE()).toBe(1n);
    expect(new Set(letter.headers.map(({ key }) => key)).size).toBe(letter.headers.length);
  });

  it('block neither the partition nor the close, and buffer only the first waiting record', async () => {
    const { start, client, topic, committed } = await filled(keyed('xxxa'));
    const worker = start({ retryTopicDelaysMs: [600_000], drainTimeoutMs: 600_000, handler: failOnX });
    await eventually(committed).toBe(4);
    await eventually(() => [client.metrics.recordsRead, worker.health().buffered]).toEqual([7, 1]);
    await worker.close({ timeoutMs: 6_000_000 });
    expect(await committed(`${topic}-retry`)).toBe(0);
  });

  it("skip another group's retries, and accept records with invalid headers", async () => {
    const { start, client, topic, committed } = await filled([]);
    await client.producer().sendAll(`${topic}-retry`, [
      { value: 'theirs', headers: [{ key: 'kafka_original-consumer-group', value: 'other' }] },
      { value: 'late', headers: [{ key: 'retry_topic-backoff-timestamp', value: Buffer.alloc(6, 0x7f) }] },
      { value: 'odd', headers: [{ key: 'retry_topic-attempts', value: 'not a number' }] },
    ]);
    const values: string[] = [];
    start({ retryTopicDelaysMs: [1], offsetReset: 'latest', handler: ({ value }) => values.push(`${value}`) });
    await eventually(() => committed(`${topic}-retry`)).toBe(3);
    expect(values).toEqual(['late', 'odd']);
  });
});

describe('the deadline', () => {
  it('aborts the signal, and fails the attempt even if the handler then returns', async () => {
    const { start } = await filled(keyed('a'));
    const { seen, onFailure } = actions();
    const worker = start({ handlerTimeoutMs: 10, handler: (_, { signal }) => once(signal, 'abort'), onFailure });
    await expect(worker.done).rejects.toThrow('the handler did not finish within 10 ms (handlerTimeoutMs);');
    expect(seen).toHaveLength(3);
  });

  it('gives up a hung handler without a retry, and is not live until it returns', async () => {
    const { start, topic, committed } = await filled(keyed('aa'));
    const { seen, onFailure } = actions();
    const hang = Promise.withResolvers<void>();
    const handler = ({ offset }: ConsumerRecord) => offset === 0 && hang.promise;
    const worker = start({ handlerTimeoutMs: 10, abortTimeoutMs: 10, deadLetterTopic: true, handler, onFailure });
    await eventually(committed).toBe(2);
    expect(seen).toEqual(['1 dead-letter']);
    expect(worker.health()).toMatchObject({
      isLive: false,
      problems: [`the handler for ${topic}-0 at offset 0 is hung`],
    });
    hang.reject(new Error('late'));
    await eventually(() => worker.health()).toMatchObject({ isLive: true, processed: 1, deadLettered: 1 });
  });

  it("hands a hung handler's partition to another member if there is no dead-letter topic", async () => {
    const { start, committed } = await filled(keyed('a'));
    const worker = start({ handlerTimeoutMs: 10, abortTimeoutMs: 10, handler: () => new Promise(() => {}) });
    await expect(worker.done).rejects.toThrow('has ignored its abort signal');
    start({});
    await eventually(committed).toBe(1);
  });
});
