/** A lag alert of a real dashboard, while the partition that has the lag goes offline and returns. */
import { expect, it, onTestFinished } from 'vitest';
import { startDashboard } from '../../../src/addons/dashboard/server/dashboard.ts';
import { connect } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { startDegraded, until } from './states.ts';

it('keeps firing while the lag is unknown, and resolves when the group has caught up', async () => {
  const { cluster, bootstrap: bootstrapServers, close } = await startDegraded('healthy');
  onTestFinished(close);
  const clusters = [{ name: 'c', settings: { bootstrapServers } }];
  const dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters });
  onTestFinished(() => dashboard.close());
  const api = `http://127.0.0.1:${dashboard.port}/api/clusters/c`;
  const rule = { name: 'lag', kind: 'lag-records', threshold: 10, forSeconds: 0, channelIds: [] };
  const headers = { 'content-type': 'application/json' };
  await fetch(`${api}/alerts/rules`, { method: 'POST', headers, body: JSON.stringify(rule) });
  const expectState = (alerts: object[], events: string[]) =>
    expect
      .poll(
        async () => {
          // Reading the groups makes the dashboard take a sample.
          await (await fetch(`${api}/groups`)).text();
          const found = (await (await fetch(`${api}/alerts`)).json()) as { events: { status: string }[] };
          return { ...found, events: found.events.map(({ status }) => status) };
        },
        { timeout: 60_000, interval: 200 },
      )
      .toMatchObject({ alerts, events });
  // Broker 2 leads the partition with the lag of all three groups, and is also the coordinator of one of them.
  const all = (alert: object) => Array<object>(3).fill({ value: 15, isFiring: true, ...alert });
  const fired = Array<string>(3).fill('firing');
  await expectState(all({ isUnknown: false }), fired);

  await cluster.node(2).stop();
  await expectState(all({ isUnknown: true }), fired);

  await cluster.startAll();
  await expectState(all({ isUnknown: false }), fired);

  await using client = connect({ bootstrapServers, logger: null });
  await until(async () => {
    await client.admin.alterGroupOffsets('shipping', [{ topic: 'orders', partition: 1, offset: 20 }]);
    return true;
  });
  await expectState(all({}).slice(1), ['resolved', ...fired]);
}, 300_000);
