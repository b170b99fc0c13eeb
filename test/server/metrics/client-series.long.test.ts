/** Client telemetry is exposed within bounds, whatever clients push. */
import { expect, it } from 'vitest';
import type { ClientInstance } from '../../../src/broker/telemetry/client-instance.ts';
import type { ClientMetricsManager } from '../../../src/broker/telemetry/client-metrics-manager.ts';
import { CODEC, compress } from '../../../src/protocol/compression/compression.ts';
import { TimeSlicer } from '../../../src/runtime/scheduling/time-slicer.ts';
import { ClientSeries } from '../../../src/server/metrics/client-series.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { metricsData } from '../../support/otlp.ts';

async function shown(pushes: readonly Buffer[]) {
  const pushed = pushes.map((metrics, i) => ({
    client: { clientId: 'c', instanceId: String(i) },
    push: { atMs: 0, compressionType: CODEC.zstd, metrics: compress(CODEC.zstd, undefined, metrics) },
  }));
  const manager = { pushed: () => pushed as unknown as ClientInstance[] } as ClientMetricsManager;
  const time = new ManualTime();
  const series = await ClientSeries.read(manager, new TimeSlicer({ clock: time, timers: time }));
  return { series, metrics: [...series.metrics()] };
}

it('bounds the decoding work, however well the metrics were compressed', async () => {
  const { series } = await shown(
    Array.from({ length: 20 }, () => metricsData([{ name: 'x'.repeat(4_000_000), value: 1 }])),
  );
  expect([series.clients.length, series.leftOut]).toEqual([17, 3]);
});

it('bounds the labels per metric and always identifies the client', async () => {
  const names = Array.from({ length: 100 }, (_, i) => ({ name: 'a', value: i, attributes: { [`label${i}`]: 'x' } }));
  const { metrics } = await shown([metricsData(names)]);
  expect(metrics[0]?.labels).toHaveLength(32);
  expect(metrics[0]?.labels).toEqual(expect.arrayContaining(['client_id', 'client_instance_id', 'label0']));
});

it('does not use label names that Prometheus reserves', async () => {
  const { metrics } = await shown([
    metricsData([{ name: 'a', value: 1, attributes: { __name__: 'x', 'client.id': 'y' } }]),
  ]);
  expect(metrics[0]?.labels).toEqual(['_name__', 'client_id', 'client_instance_id']);
});
