/** The live view for a user who lacks permissions. */
import { expect, it } from 'vitest';
import { startCluster } from '../../../src/entry/testing.ts';
import { withUserProfiles } from '../../support/user-profiles.ts';
import { ASKED, ENTER, ESC, LiveView } from './support/live-view.ts';

const cluster = await startCluster({
  sasl: 'plain',
  users: ['viewer'],
  acls: [{ user: 'viewer', topic: 'orders', operations: ['Describe'] }],
  topics: { orders: { partitions: 1, records: ['tea'] } },
});
const { home, kts } = withUserProfiles(cluster);

it('shows a missing permission in its place, and recovers when it is granted', async () => {
  await using view = new LiveView({ XDG_CONFIG_HOME: home }, '--profile', 'viewer');
  expect(await view.do(/BROKER/, 't', /> orders/)).toMatch(/unknown/);
  await view.do('D', ASKED, 'orders', ENTER, /Not done.*Delete/s, ESC, ENTER, /Read/);
  await kts('acls --add --allow-principal User:viewer --operation Read --topic orders');
  expect(await view.do(/0:0 .*tea/)).not.toMatch(/authorized|denied/);
});
