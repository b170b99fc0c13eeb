/** Client telemetry is bounded by evicting the least recently active client. */
import { expect, it } from 'vitest';
import { uuidFromBytes } from '../../../src/base/uuid.ts';
import { ClientMetricsManager } from '../../../src/broker/telemetry/client-metrics-manager.ts';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { ConfigResourceType, EMPTY_IMAGE } from '../../../src/metadata/image.ts';
import type { RequestContext } from '../../../src/network/server/handler.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SeededRandom } from '../../storage/support.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { metricsData } from '../../support/otlp.ts';
import { configRecord } from '../harness.ts';

const context = {
  clientId: 'c',
  clientSoftwareName: 's',
  clientSoftwareVersion: '1',
  clientAddress: '10.0.0.1',
  connectionId: '10.0.0.2:9092-10.0.0.1:4711-3',
  principal: { type: 'User', name: 'u' },
} as RequestContext;

const idOf = (i: number) =>
  uuidFromBytes(Buffer.from([1, ...Buffer.alloc(11), ...Buffer.from(Uint32Array.of(i).buffer)]));

function manager(configs: Readonly<Record<string, string>>) {
  const delta = new MetadataDelta(EMPTY_IMAGE);
  for (const [key, value] of Object.entries(configs)) {
    delta.replay(configRecord(ConfigResourceType.CLIENT_METRICS, 'all', key, value), 0);
  }
  const image = delta.apply({ offset: 1, epoch: 1, timestampMs: 1 });
  const time = new ManualTime();
  const options = { image: () => image, clock: time, random: new SeededRandom(1), maxPushBytes: 1 << 20 };
  return { time, clients: new ClientMetricsManager(options) };
}

it('bounds the total bytes of all pushes', () => {
  const { clients } = manager({ metrics: '*' });
  const metrics = metricsData([{ name: 'x'.repeat(1_000_000), value: 1 }]);
  for (let i = 0; i < 50; i++) {
    const subscriptionId = clients.subscribe(idOf(i), context)?.subscriptionId as number;
    const push = { clientInstanceId: idOf(i), subscriptionId, terminating: false, compressionType: 0, metrics };
    expect(clients.push(push, context)).toBe(ErrorCode.NONE);
  }
  const kept = clients.pushed().map(({ client }) => client.instanceId);
  expect(kept).toEqual(Array.from({ length: 33 }, (_, i) => idOf(49 - i)));
});

it('bounds the bytes of client-supplied names', () => {
  const { clients } = manager({ metrics: '*' });
  for (let i = 0; i < 2000; i++) clients.subscribe(idOf(i), { ...context, clientId: 'x'.repeat(32_000) });
  expect(clients.instanceCount).toBe(1048);
});

it('bounds the number of clients and expires inactive ones', () => {
  const { clients, time } = manager({ metrics: '*', 'interval.ms': '1000' });
  for (let i = 0; i < 20_000; i++) clients.subscribe(idOf(i), context);
  expect(clients.instanceCount).toBe(16_384);
  time.sleep(60_001);
  clients.subscribe(idOf(20_000), context);
  expect(clients.instanceCount).toBe(1);
});

it('matches subscriptions against all client attributes', () => {
  const wanted = (match: string) =>
    manager({ metrics: 'a.', match }).clients.subscribe(idOf(1), context)?.wanted.metrics;
  expect(wanted('client_source_port=47..,client_source_address=10\\.0\\.0\\.1,client_software_version=1')).toEqual([
    'a.',
  ]);
  expect(wanted('client_source_port=471')).toEqual([]);
  expect(wanted(`client_instance_id=${idOf(1)}`)).toEqual(['a.']);
  // Only patterns that match in linear time are run.
  expect(wanted('client_id=(?=c)c')).toEqual([]);
});
