/** A client pushes its metrics to brokers that request them, without affecting the program (KIP-714). */
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import type { ClientSettings } from '../../../src/client/settings.ts';
import { clientInstanceId } from '../../../src/client/telemetry/client-instance-id.ts';
import { decodeMessage } from '../../../src/protocol/codec.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { decodeRequestHeader } from '../../../src/protocol/frames.ts';
import { pushTelemetryRequest } from '../../../src/protocol/messages/push-telemetry.ts';
import { pushedPoints } from '../../../src/protocol/otlp/reader.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const ID = 'p8IZ3nGdT7mq1g9zHkY6Vw';
const INTERVAL_MS = 10_000;
const FIRST_MS = 1_000;
/** The first push comes after 0.5 to 1.5 intervals. */
const SPREAD_MS = 1.5 * INTERVAL_MS;

const WANTED = {
  errorCode: 0,
  clientInstanceId: ID,
  subscriptionId: 7,
  acceptedCompressionTypes: [99, CODEC.gzip, CODEC.zstd],
  pushIntervalMs: INTERVAL_MS,
  telemetryMaxBytes: 1_000_000,
  deltaTemporality: false,
  requestedMetrics: ['*'],
};

const ends: (() => void)[] = [];

/** Preload the modules that the first push imports, because the manual clock does not wait for imports. */
beforeAll(async () => {
  await import('../../../src/client/telemetry/client-metric-set.ts');
  await import('../../../src/client/telemetry/metrics-pusher.ts');
});

afterEach(() => {
  for (const end of ends.splice(0)) end();
});

async function start(wanted: object = {}, settings: Partial<ClientSettings> = {}) {
  const cluster = new FakeCluster();
  cluster.topic('t');
  cluster.answers.set('GetTelemetrySubscriptions', () => ({ ...WANTED, ...wanted }));
  cluster.answers.set('PushTelemetry', () => ({ errorCode: 0 }));
  const view = cluster.view(settings);
  ends.push(() => view.close());
  const producer = new Producer(view, { idempotent: false });
  await cluster.until(producer.send({ topic: 't', value: 'v' }));
  const pushes = () => cluster.requests.filter(({ name }) => name === 'PushTelemetry').map(({ body }) => body);
  return { cluster, view, producer, pushes };
}

function valuesOf({ compressionType, metrics }: { compressionType: number; metrics: Buffer }) {
  const points = [...pushedPoints(compressionType, metrics)];
  return new Map(points.map(({ name, value }) => [name.replace('org.apache.kafka.', ''), value]));
}

describe('a client whose broker wants metrics', () => {
  it("pushes them at the interval, with the broker's preferred compression", async () => {
    const { cluster, producer, pushes } = await start();
    await cluster.run(FIRST_MS + SPREAD_MS, 100);
    expect(cluster.count('GetTelemetrySubscriptions')).toBe(1);
    const [first] = pushes();
    expect(first).toMatchObject({ clientInstanceId: ID, subscriptionId: 7, compressionType: CODEC.gzip });
    expect(valuesOf(first).get('producer.record.send.total')).toBe(1);
    await cluster.until(producer.sendAll('t', [{ value: 'a' }, { value: 'b' }]));
    await cluster.run(2 * INTERVAL_MS, 100);
    expect(pushes().length).toBeGreaterThanOrEqual(2);
    expect(valuesOf(pushes()[1]).get('producer.record.send.total')).toBe(3);
    expect(valuesOf(pushes()[1]).get('producer.record.send.rate')).toBeCloseTo(0.2, 1);
  });

  it('sends deltas if the broker asks for them, and only the requested metrics', async () => {
    const { cluster, pushes } = await start({
      deltaTemporality: true,
      requestedMetrics: ['org.apache.kafka.producer.record.s'],
    });
    await cluster.run(FIRST_MS + SPREAD_MS + 2 * INTERVAL_MS, 100);
    const told = pushes().map((push) => valuesOf(push));
    expect([...(told[0]?.keys() ?? [])]).toEqual(['producer.record.send.total', 'producer.record.send.rate']);
    expect(told.map((values) => values.get('producer.record.send.total')).slice(0, 2)).toEqual([1, 0]);
  });

  it('pushes once more on close, without waiting', async () => {
    const { cluster, view } = await start();
    await cluster.run(FIRST_MS + 100);
    view.close();
    view.close();
    expect(cluster.unanswered).toHaveLength(1);
    const frame = Buffer.from((cluster.unanswered[0] as Buffer).subarray(4));
    const last = decodeMessage(pushTelemetryRequest, 0, frame, decodeRequestHeader(frame).bodyStart);
    expect(last).toMatchObject({ terminating: true, subscriptionId: 7 });
    expect(valuesOf(last).get('producer.record.send.total')).toBe(1);
  });

  it('reports the lag and the group of its consumers', async () => {
    const { cluster, view, producer, pushes } = await start();
    const consumer = new Consumer(view, { groupId: 'g', autoCommit: false });
    consumer.assign([{ topic: 't', partition: 0, offset: 0 }]);
    await cluster.until(producer.sendAll('t', [{ value: 'a' }, { value: 'b' }]));
    await cluster.until(consumer.poll(1_000));
    consumer.seek('t', 0, 1);
    await cluster.run(FIRST_MS + SPREAD_MS, 100);
    const [first] = pushes();
    expect(valuesOf(first).get('consumer.fetch.manager.records.lag.max')).toBe(2);
    const points = [...pushedPoints(first.compressionType, first.metrics)];
    const lag = points.find(({ name }) => name.endsWith('records.lag'));
    expect(lag).toMatchObject({ value: 2, resource: [['group_id', 'g']] });
    expect(lag?.attributes).toEqual([
      ['topic', 't'],
      ['partition', '0'],
    ]);
    consumer.abort();
  });
});

it('a client keeps only the final figures of closed consumers', async () => {
  const { cluster, view, producer } = await start();
  const { participants } = view.reporter;
  await cluster.until(new Producer(view).close());
  expect(participants.latest('producer')).toHaveLength(1);
  await cluster.until(producer.close());
  expect(participants.latest('producer')).toHaveLength(1);
  let looks = 0;
  const lags = () => [{ topic: 't', partition: 0, lag: ++looks }];
  view.telemetry.opened({ kind: 'consumer', labels: {}, lags, takeIdleRatio: () => 0.5 })();
  const told = participants.latest('consumer').map((one) => [one.lags?.(), one.lags?.()]);
  expect(told).toEqual([[[{ topic: 't', partition: 0, lag: 1 }], [{ topic: 't', partition: 0, lag: 1 }]]]);
  expect([participants.takeIdleRatio('consumer'), participants.takeIdleRatio('consumer')]).toEqual([0.5, 0]);
});

it('an admin client reports its connections', async () => {
  const { cluster, view, pushes } = await start({ requestedMetrics: ['org.apache.kafka.admin.'] });
  view.telemetry.opened({ kind: 'admin.client', labels: {} });
  await cluster.run(FIRST_MS + SPREAD_MS, 100);
  expect([...valuesOf(pushes()[0]).keys()]).toEqual([]);
  const alone = cluster.view();
  ends.push(() => alone.close());
  alone.telemetry.opened({ kind: 'admin.client', labels: {} });
  await cluster.until(alone.refresh([]));
  await cluster.run(FIRST_MS + SPREAD_MS, 100);
  const told = pushes().map((push) => valuesOf(push).get('admin.client.connection.count'));
  expect(told).toContain(1);
});

describe('the pushing of metrics', () => {
  it.each([
    ['UNKNOWN_SUBSCRIPTION_ID', 2],
    ['TELEMETRY_TOO_LARGE', 2],
    ['INVALID_RECORD', 1],
  ] as const)('handles the response %s', async (name, questions) => {
    const { cluster, pushes } = await start();
    cluster.answers.set('PushTelemetry', () => ({ errorCode: pushes().length === 1 ? ErrorCode[name] : 0 }));
    await cluster.run(FIRST_MS + SPREAD_MS + 3 * INTERVAL_MS, 100);
    expect(cluster.count('GetTelemetrySubscriptions')).toBe(questions);
    expect(pushes().length > 1).toBe(questions > 1);
  });

  it('continues on another connection when one is lost', async () => {
    const { cluster, producer, pushes } = await start();
    await cluster.run(FIRST_MS + SPREAD_MS, 100);
    cluster.kill(1);
    cluster.restart(1);
    await cluster.until(producer.send({ topic: 't', value: 'v' }));
    const before = pushes().length;
    await cluster.run(2 * INTERVAL_MS, 100);
    expect(pushes().length).toBeGreaterThan(before);
  });

  it.each([
    ['the broker does not receive metrics', {}, true],
    ['the program does not want it', { metricsPush: false }, false],
  ])('sends no request when %s', async (_why, settings, isRemoved) => {
    const { cluster, view } = await start({}, settings);
    if (isRemoved) for (const name of ['GetTelemetrySubscriptions', 'PushTelemetry']) cluster.answers.delete(name);
    await cluster.run(60_000, 1_000);
    view.close();
    expect(cluster.count('GetTelemetrySubscriptions') + cluster.count('PushTelemetry')).toBe(0);
    expect(cluster.unanswered).toEqual([]);
  });

  it('sends no request for a short-lived client', async () => {
    const { cluster, view } = await start();
    view.close();
    await cluster.run(60_000, 1_000);
    expect(cluster.count('GetTelemetrySubscriptions')).toBe(0);
    expect(cluster.unanswered).toEqual([]);
  });
});

describe('the id of a client', () => {
  it('is the one used for pushes, and is requested once', async () => {
    const { cluster, producer, pushes } = await start();
    expect(await cluster.until(clientInstanceId(producer))).toBe(ID);
    expect(await cluster.until(clientInstanceId({ admin: producer }))).toBe(ID);
    await cluster.run(FIRST_MS + SPREAD_MS, 100);
    expect(cluster.count('GetTelemetrySubscriptions')).toBe(1);
    expect(pushes()[0]).toMatchObject({ clientInstanceId: ID });
  });

  it('is rejected if metrics push is disabled', async () => {
    const silent = await start({}, { metricsPush: false });
    await expect(clientInstanceId(silent.producer)).rejects.toThrow('metrics push is disabled for this client');
    const { cluster, producer } = await start();
    cluster.newest.set('GetTelemetrySubscriptions', -1);
    const refused = cluster.until(clientInstanceId(producer));
    await expect(refused).rejects.toThrow('The node does not support GET_TELEMETRY_SUBSCRIPTIONS');
  });
});
