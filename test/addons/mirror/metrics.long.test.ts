/** The metric by which an operator learns that a mirror cannot write to its target. */
import { expect, it } from 'vitest';
import { Mirror } from '../../../src/addons/mirror/mirror.ts';
import { EVERYTHING } from '../../../src/addons/mirror/settings.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { mirrorExposition } from '../../../src/commands/shared/mirror-metrics.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { eventually } from '../testing/support/shared-cluster.ts';
import { twoClusters } from './support/two-clusters.ts';

const { source, target } = await twoClusters({});

it('is connected only while the target has accepted a write within 15 seconds', async () => {
  let skippedMs = 0;
  const clock = { ...nodeRuntime.clock, monotonicMs: () => nodeRuntime.clock.monotonicMs() + skippedMs };
  const settings = { bootstrapServers: target.cluster.bootstrapServers };
  const client = new ClusterClient({ runtime: { ...nodeRuntime, clock }, settings });
  const mirror = new Mirror({
    ...{ name: 'default', source: source.connect(), target: client, selection: EVERYTHING, report: () => {} },
    intervals: { commitMs: 10, syncMs: 50, refreshMs: 100 },
  });
  const exposition = mirrorExposition(() => [{ mirror, flow: '' }], nodeRuntime, expect.fail);
  const connected = async () =>
    /^kts_mirror_connected (.*)$/m.exec((await Array.fromAsync(exposition.text())).join(''))?.[1];
  expect(await connected()).toBe('0');
  const done = mirror.run();
  try {
    await eventually(connected).toBe('1');
    await target.cluster.freezeBroker(1);
    // A response that was already in flight renews the time once more.
    await eventually(() => {
      skippedMs += 15_000;
      return connected();
    }).toBe('0');
    await target.cluster.unfreezeBroker(1);
    await eventually(connected).toBe('1');
  } finally {
    mirror.isStopping = true;
    await done.finally(() => client.close());
  }
  expect(await connected()).toBe('0');
});
