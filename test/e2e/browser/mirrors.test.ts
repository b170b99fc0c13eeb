/** The pages of a mirror, in a browser and with a real mirror between two clusters. */
import { expect, it } from 'vitest';
import { startSite } from '../../addons/dashboard/server/access/support.ts';
import { twoClusters } from '../../addons/mirror/support/two-clusters.ts';
import { expectAccessible, openDashboard } from './support.ts';

const { source, target, start } = await twoClusters({});

it('leads from the overview to a blocked mirror, and shows its problem as text and its lag', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] } });
  await source.commit('<b>billing</b>', 1);
  await target.cluster.addFault({ api: 'OffsetCommit', error: 'GROUP_AUTHORIZATION_FAILED' });
  const mirror = start();
  const clusters = Object.entries({ new: target, old: source }).map(([name, { cluster }]) => ({
    name,
    settings: { bootstrapServers: cluster.bootstrapServers },
  }));
  await using site = await startSite({ clusters });
  await using dashboard = await openDashboard(site.url);
  const main = dashboard.page.getByRole('main');
  const shown = (text: string) => main.getByText(text).first().waitFor();

  await main.getByRole('link', { name: 'Mirror blocked · default' }).click();
  await shown('cannot mirror group <b>billing</b>');
  await main.getByRole('row', { name: 'orders-0 1 Up to date 0' }).waitFor();
  await shown(`--to-bootstrap-server ${target.cluster.bootstrapServers}`);
  await expectAccessible(dashboard.page);

  await mirror.stop();
  await source.cluster.produce('orders', [{ value: 'b', timestamp: Date.now() - 7_200_000 }]);
  await shown('copies nothing until it is started again');
  await main.getByRole('row', { name: /^orders-0 1 2 h.* 1$/ }).waitFor();
  await main.getByRole('link', { name: 'Mirrors' }).click();
  await main.getByRole('row', { name: /^default Stopped Blocked: 1 old Exactly once 0 Unknown/ }).waitFor();
  await expectAccessible(dashboard.page);
  expect(dashboard.errors).toEqual([]);
});
