/** Client telemetry. Checks and responses match Kafka's ClientMetricsManager. */
import { afterEach, describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { ConfigResourceType } from '../../../src/metadata/image.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';
import { CODEC, compress } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Operation } from '../../../src/security/authorizer/acl.ts';
import { metricsData } from '../../support/otlp.ts';
import { type Asking, BrokerHarness, configRecord } from '../harness.ts';

const CLIENT = 'p8IZ3nGdT7mq1g9zHkY6Vw';
const INTERVAL_MS = 10_000;

let broker: BrokerHarness;

afterEach(() => broker.remove());

async function start(properties: Readonly<Record<string, string>> = {}): Promise<void> {
  broker = await BrokerHarness.start({ properties: { 'kts.client.metrics': 'true', ...properties } });
}

function subscribe(name: string, configs: Readonly<Record<string, string>>): void {
  const records = Object.entries(configs).map(([key, value]) => {
    return configRecord(ConfigResourceType.CLIENT_METRICS, name, key, value);
  });
  broker.apply(...records);
}

const get = (clientInstanceId = CLIENT, asking: Asking = {}) =>
  broker.ask(ApiKey.GetTelemetrySubscriptions, 0, { clientInstanceId }, asking).answer;

const METRICS = metricsData([{ name: 'org.apache.kafka.producer.x', value: 1 }]);

async function push(subscriptionId: number, more: object = {}): Promise<number> {
  const request = {
    clientInstanceId: CLIENT,
    subscriptionId,
    terminating: false,
    compressionType: CODEC.zstd,
    metrics: compress(CODEC.zstd, undefined, METRICS),
    ...more,
  };
  return (await broker.ask(ApiKey.PushTelemetry, 0, request).answer).errorCode;
}

const described = async (...clients: string[]) =>
  (await broker.ask(ApiKey.DescribeClientMetrics, 0, { clients }).answer).clients;

describe('client metrics', () => {
  it('are not requested unless telemetry is enabled', async () => {
    broker = await BrokerHarness.start();
    expect(broker.table.has(ApiKey.GetTelemetrySubscriptions)).toBe(false);
    expect(broker.table.has(ApiKey.PushTelemetry)).toBe(false);
  });

  it('are requested according to the matching subscriptions, at the shortest interval', async () => {
    await start({ 'telemetry.max.bytes': '5000' });
    subscribe('one', { metrics: 'b.,a.', 'interval.ms': '20000' });
    subscribe('two', { metrics: 'c.', 'interval.ms': '30000', match: 'client_id=ci.,client_software_name=test' });
    subscribe('other', { metrics: '*', 'interval.ms': '100', match: 'client_id=i' });
    const response = await get(ZERO_UUID);
    expect(response).toMatchObject({
      errorCode: 0,
      acceptedCompressionTypes: [4, 3, 1, 2],
      pushIntervalMs: 20_000,
      telemetryMaxBytes: 5000,
      requestedMetrics: ['a.', 'b.', 'c.'],
    });
    expect(response.clientInstanceId).not.toBe(ZERO_UUID);
    subscribe('all', { metrics: '*' });
    expect(await get(response.clientInstanceId)).toMatchObject({ requestedMetrics: ['*'], pushIntervalMs: 20_000 });
  });

  it('are not requested without a subscription', async () => {
    await start();
    expect(await get()).toMatchObject({ errorCode: 0, requestedMetrics: [], pushIntervalMs: 300_000 });
  });

  it('keep the values of the latest push', async () => {
    await start();
    subscribe('all', { metrics: '*', 'interval.ms': String(INTERVAL_MS) });
    const { subscriptionId } = await get();
    expect(await described()).toEqual([]);
    expect(await push(subscriptionId)).toBe(ErrorCode.NONE);
    broker.time.sleep(INTERVAL_MS);
    expect(await push(subscriptionId, { compressionType: CODEC.none, metrics: METRICS })).toBe(ErrorCode.NONE);
    broker.time.sleep(500);
    const client = { clientInstanceId: CLIENT, clientId: 'cid', principal: 'User:ANONYMOUS', softwareName: 'test' };
    const [found, ...others] = await described();
    expect(found).toMatchObject({ ...client, ageMs: 500, pushIntervalMs: INTERVAL_MS, terminating: false });
    expect(found.metrics.equals(METRICS)).toBe(true);
    expect(others).toEqual([]);
    expect([await described('cid'), await described(CLIENT), await described('x')].map(({ length }) => length)).toEqual(
      [1, 1, 0],
    );
    broker.time.sleep(60_000);
    expect(await described()).toEqual([]);
  });

  it('are visible to principals that may describe the cluster', async () => {
    const asked: unknown[] = [];
    const authorize = (_context: unknown, action: unknown) => asked.push(action) < 0;
    const authorizer = { authorize, authorizeByResourceType: () => false };
    broker = await BrokerHarness.start({ properties: { 'kts.client.metrics': 'true' }, authorizer });
    const response = await broker.ask(ApiKey.DescribeClientMetrics, 0, { clients: [] }).answer;
    expect(response).toMatchObject({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, clients: [] });
    expect(asked).toMatchObject([{ operation: Operation.DESCRIBE }]);
    expect(await get()).toMatchObject({ errorCode: ErrorCode.NONE });
  });

  it('are accepted once per interval, except for the terminating push', async () => {
    await start();
    subscribe('all', { metrics: '*', 'interval.ms': String(INTERVAL_MS) });
    const { subscriptionId } = await get();
    expect(await get()).toMatchObject({ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED });
    expect(await push(subscriptionId)).toBe(ErrorCode.NONE);
    broker.time.sleep(INTERVAL_MS - 1);
    expect(await push(subscriptionId)).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    expect(await push(subscriptionId, { terminating: true })).toBe(ErrorCode.NONE);
    expect(await push(subscriptionId, { terminating: true })).toBe(ErrorCode.INVALID_REQUEST);
    expect(await described()).toMatchObject([{ terminating: true }]);
  });

  it('are rejected for a stale subscription, and the client may immediately get the new one', async () => {
    await start();
    subscribe('all', { metrics: 'a.', 'interval.ms': String(INTERVAL_MS) });
    const { subscriptionId } = await get();
    expect(await push(subscriptionId)).toBe(ErrorCode.NONE);
    broker.apply(configRecord(ConfigResourceType.TOPIC, 't', 'retention.ms', '1'));
    expect(await push(subscriptionId)).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    subscribe('all', { metrics: 'b.' });
    expect(await push(subscriptionId)).toBe(ErrorCode.UNKNOWN_SUBSCRIPTION_ID);
    const next = await get();
    expect(next).toMatchObject({ errorCode: 0, requestedMetrics: ['b.'] });
    expect(await get()).toMatchObject({ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED });
    expect(await push(next.subscriptionId)).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    broker.time.sleep(INTERVAL_MS);
    expect(await push(next.subscriptionId)).toBe(ErrorCode.NONE);
  });

  it.each([
    ['an invalid id', { clientInstanceId: ZERO_UUID }, ErrorCode.INVALID_REQUEST],
    ['another subscription', { subscriptionId: 1 }, ErrorCode.UNKNOWN_SUBSCRIPTION_ID],
    ['a codec that does not exist', { compressionType: 5 }, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE],
    ['more than allowed', { metrics: Buffer.alloc(2001) }, ErrorCode.TELEMETRY_TOO_LARGE],
    ['a mismatched compression type', { metrics: METRICS }, ErrorCode.INVALID_RECORD],
    ['no metrics at all', { compressionType: 0, metrics: Buffer.from('hello') }, ErrorCode.INVALID_RECORD],
    [
      'what becomes too large',
      { metrics: compress(CODEC.zstd, undefined, Buffer.alloc(17 * 1024 * 1024)) },
      ErrorCode.TELEMETRY_TOO_LARGE,
    ],
  ])('are rejected with %s', async (_what, more, code) => {
    await start({ 'telemetry.max.bytes': '2000' });
    subscribe('all', { metrics: '*' });
    const { subscriptionId } = await get();
    expect(await push(subscriptionId, more)).toBe(code);
    expect(await described()).toEqual([]);
  });
});
