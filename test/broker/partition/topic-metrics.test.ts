import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { BrokerHarness, partitionChange, records, removeTopic, topicId } from '../harness.ts';

const PRODUCE = 0;
const FETCH = 1;

let broker: BrokerHarness;

beforeEach(async () => {
  broker = await BrokerHarness.start();
  broker.withTopics({
    t: { partitions: 2 },
    small: { configs: { 'max.message.bytes': '100' } },
    shared: { replicas: [1, 2, 3], isr: [1, 2] },
    zipped: { configs: { 'compression.type': 'gzip' } },
  });
});

afterEach(() => broker.remove());

const produce = (name: string, bytes: Buffer, index = 0) =>
  broker.ask(PRODUCE, 9, {
    transactionalId: null,
    acks: 1,
    timeoutMs: 1000,
    topicData: [{ name, partitionData: [{ index, records: bytes }] }],
  }).answer;

const fetch = (name: string, replicaId = -1) =>
  broker.ask(FETCH, 12, {
    replicaId,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1 << 20,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    rackId: '',
    topics: [{ topic: name, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }],
    forgottenTopicsData: [],
  }).answer;

const of = (topic: string) => broker.replicas.topicMetrics.of(topic);

describe('topic metrics', () => {
  it('count client writes and reads across all partitions', async () => {
    const batch = records({}, 'a', 'b');
    const { length } = batch;
    await produce('t', batch);
    await produce('t', records({}, 'a', 'b'), 1);
    await fetch('t');
    expect(of('t')).toMatchObject({ messagesIn: 4, bytesIn: 2 * length, produceRequests: 2 });
    expect(of('t')).toMatchObject({ fetchRequests: 1, bytesOut: length, replicationBytesOut: 0 });
  });

  it('separate follower reads from consumer reads', async () => {
    const batch = records({}, 'a');
    const { length } = batch;
    await produce('shared', batch);
    await fetch('shared', 2);
    expect(of('shared')).toMatchObject({ bytesOut: 0, replicationBytesOut: length });
  });

  it('separate oversized batches from failed requests, like Kafka', async () => {
    const large = records({}, 'x'.repeat(200));
    const { length } = large;
    await produce('small', large);
    expect(of('small')).toMatchObject({
      produceRequests: 1,
      bytesIn: 0,
      bytesRejected: length,
      failedProduceRequests: 0,
    });
  });

  it('count recompressed records', async () => {
    await produce('zipped', records({}, 'a', 'b', 'c'));
    await produce('t', records({}, 'a'));
    expect(of('zipped')).toMatchObject({ messagesIn: 3, produceConversions: 3 });
    expect(of('t')).toMatchObject({ messagesIn: 1, produceConversions: 0 });
  });

  it('are removed with the topic but stay in the totals', async () => {
    await produce('t', records({}, 'a', 'b', 'c'));
    broker.apply(removeTopic(topicId(0)));
    expect([...broker.replicas.topicMetrics.topics()].map(([name]) => name)).toEqual(['small', 'shared', 'zipped']);
    expect(broker.replicas.topicMetrics.total().messagesIn).toBe(3);
  });

  it('count each ISR change once, on the resulting leader', () => {
    const change = (more: object) => broker.apply(partitionChange(topicId(2), 0, more));
    expect(of('shared')).toMatchObject({ isrShrinks: 0, isrExpands: 0 });
    change({ isr: [1, 2, 3] });
    change({ isr: [1] });
    expect(of('shared')).toMatchObject({ isrShrinks: 1, isrExpands: 1 });
    change({ leader: 2, isr: [1, 2] });
    change({ isr: [2] });
    expect(of('shared')).toMatchObject({ isrShrinks: 1, isrExpands: 1 });
  });
});
