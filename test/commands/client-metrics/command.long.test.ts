/** Metrics that clients push to a node are available to Prometheus and to `client-metrics --clients`. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { clientInstanceId, connect } from '../../../src/entry/client.ts';
import { CODEC, compress } from '../../../src/protocol/compression/compression.ts';
import {
  getTelemetrySubscriptionsRequest,
  getTelemetrySubscriptionsResponse,
} from '../../../src/protocol/messages/get-telemetry-subscriptions.ts';
import { pushTelemetryRequest, pushTelemetryResponse } from '../../../src/protocol/messages/push-telemetry.ts';
import { scrape } from '../../server/metrics/scrape.ts';
import { Home, type TestNode } from '../../server/node-harness.ts';
import { metricsData } from '../../support/otlp.ts';
import { runTool } from '../../support/run-tool.ts';

const KAFKA = 'org.apache.kafka.';
const METRICS = metricsData(
  [
    { name: `${KAFKA}producer.record.send.total`, value: 1234, sum: 'total' },
    { name: `${KAFKA}producer.record.queue.time.avg`, value: 12.5 },
    { name: `${KAFKA}producer.produce.throttle.time.avg`, value: 3 },
    { name: `${KAFKA}producer.node.request.latency.avg`, value: 7.25, attributes: { node_id: 'node-1' } },
    { name: `${KAFKA}producer.node.request.latency.avg`, value: 250, attributes: { node_id: 'node-2' } },
    { name: 'process_cpu_seconds_total', value: 1e9, attributes: { 'client.id': 'other', Töpic: 'a"b\nc\u001b' } },
  ],
  { group_id: 'g' },
);

let home: Home;
let node: TestNode;
let instanceId: string;

const kts = (line: string) => runTool(line.split(' '), { env: { KTS_BOOTSTRAP_SERVER: `127.0.0.1:${node.port}` } });

beforeAll(async () => {
  home = new Home({ properties: { 'kts.client.metrics': 'true', 'kts.metrics.port': '0' } });
  node = await home.start();
  expect((await kts('client-metrics --clients')).stdout).toBe('');
  await kts(`client-metrics --alter all --metrics ${KAFKA}producer. --interval 100`);
  const request = { clientInstanceId: ZERO_UUID };
  const wanted = await node.call(getTelemetrySubscriptionsRequest, getTelemetrySubscriptionsResponse, 0, request);
  expect(wanted.requestedMetrics).toEqual([`${KAFKA}producer.`]);
  instanceId = wanted.clientInstanceId;
  const push = {
    clientInstanceId: instanceId,
    subscriptionId: wanted.subscriptionId,
    terminating: false,
    compressionType: CODEC.zstd,
    metrics: compress(CODEC.zstd, undefined, METRICS),
  };
  expect((await node.call(pushTelemetryRequest, pushTelemetryResponse, 0, push)).errorCode).toBe(0);
});

afterAll(() => home.remove());

describe('client metrics', () => {
  it("are exported with the node's metrics, and cannot overwrite them", async () => {
    const series = await scrape(node.lines);
    const ids = `client_id="raw",client_instance_id="${instanceId}"`;
    expect(series.get(`org_apache_kafka_producer_record_send_total{${ids}}`)).toBe(1234);
    expect(series.get(`org_apache_kafka_producer_node_request_latency_avg{${ids},node_id="node-2"}`)).toBe(250);
    expect(series.get('process_cpu_seconds_total')).toBeLessThan(1e6);
    const foreign = `kafka_client_own_process_cpu_seconds_total{${ids},t_pic="a\\"b\\nc\u001b"}`;
    expect(series.get(foreign)).toBe(1e9);
    expect(series.get('kafka_server_client_metrics_instance_count')).toBe(1);
  });

  it('are summarized in one row per client', async () => {
    const { stdout } = await kts('client-metrics --clients');
    const [heads, ...rows] = stdout.split('\n').map((line) => line.trim().split(/ {2,}/));
    expect(rows).toHaveLength(2);
    const row = Object.fromEntries((heads ?? []).map((head, i) => [head, rows[0]?.[i]]));
    const figures = { 'REQUEST MS': '250', 'QUEUE MS': '13', 'THROTTLED MS': '3.0', LAG: '-', IDLE: '-' };
    expect(row).toMatchObject({ CLIENT: 'raw', KIND: 'producer', ...figures });
  });

  it('are listed in full for a named client, and can be filtered by prefix', async () => {
    const all = (await kts('client-metrics --clients raw')).stdout;
    expect(all).toMatch(/^producer\.node\.request\.latency\.avg +node_id=node-1 +7\.25$/m);
    expect(all).toContain('Töpic=a"b\\nc\\x1b');
    const some = (await kts(`client-metrics --clients ${instanceId} --metrics producer.record`)).stdout;
    expect(some.match(/^producer\.\S+/gm)).toEqual(['producer.record.queue.time.avg', 'producer.record.send.total']);
  });

  it('are available as JSON', async () => {
    const [client] = JSON.parse((await kts('client-metrics --clients --output json')).stdout);
    expect(client).toMatchObject({ clientId: 'raw', clientInstanceId: instanceId, says: { group_id: 'g' } });
    expect(client.metrics[0]).toEqual({
      name: `${KAFKA}producer.record.send.total`,
      kind: 'counter',
      value: 1234,
      attributes: {},
    });
  });

  it('are pushed by kts clients, including a final push on close', async () => {
    const client = connect({ bootstrapServers: `127.0.0.1:${node.port}`, clientId: 'own', logger: null });
    await client.producer().send({ topic: 't', value: 'v' });
    const id = await clientInstanceId(client);
    await client.close();
    const shown = async () => (await kts('client-metrics --clients --output json')).stdout;
    await expect.poll(shown, { timeout: 30_000 }).toContain(id);
    const own = JSON.parse(await shown()).find((one: { clientInstanceId: string }) => one.clientInstanceId === id);
    expect(own).toMatchObject({ clientId: 'own', softwareName: 'kts', terminating: true });
    const sent = own.metrics.find(({ name }: { name: string }) => name === `${KAFKA}producer.record.send.total`);
    expect(sent).toMatchObject({ kind: 'counter', value: 1 });
  });

  it('fail with exit code 3 for an unknown client', async () => {
    const { stderr, exitCode } = await kts('client-metrics --clients nobody');
    expect(stderr).toContain("no metrics found for client 'nobody'");
    expect(exitCode).toBe(3);
  });
});

it('explains how to enable client metrics on a node that does not store them', async () => {
  const other = new Home();
  try {
    const { port } = await other.start();
    const env = { KTS_BOOTSTRAP_SERVER: `127.0.0.1:${port}` };
    const { stderr, exitCode } = await runTool(['client-metrics', '--clients'], { env });
    expect(stderr).toContain('set kts.client.metrics=true');
    expect(exitCode).toBe(4);
  } finally {
    await other.remove();
  }
});
