/** Group lag when some partitions do not report their log end offsets. */
import { expect, it } from 'vitest';
import { GroupDelays } from '../../src/admin/group-delays.ts';
import { AdminCluster } from './support/admin-cluster.ts';

it('marks the lag as uncertain for a leaderless partition, but not for a deleted topic', async () => {
  const cluster = new AdminCluster({ brokers: 1 });
  cluster.place('led', [{ replicas: [1] }]);
  cluster.place('orphaned', [{ replicas: [1], leader: -1 }]);
  const groups = ['led', 'orphaned', 'gone'];
  for (const topic of groups) cluster.groups.set(topic, { state: 'Empty', committed: [[topic, 0, 0]] });
  const listed = groups.map((groupId) => ({ groupId, protocolType: '', groupState: 'Empty', groupType: 'classic' }));
  cluster.answers.set('ListGroups', () => ({ errorCode: 0, groups: listed }));
  // The sample must not wait for the full API timeout while a broker is down.
  const delays = await cluster.until(new GroupDelays().sample(cluster.admin.cluster), 5_000);
  expect(delays.map(({ group, isUncertain }) => [group, isUncertain]).sort()).toEqual([
    ['gone', false],
    ['led', false],
    ['orphaned', true],
  ]);
});

it('returns the offsets of the other brokers when one broker does not respond', async () => {
  const cluster = new AdminCluster({ brokers: 2 });
  cluster.place('near', [{ replicas: [1] }]);
  cluster.place('far', [{ replicas: [2] }]);
  cluster.groups.set('billing', {
    state: 'Empty',
    committed: [
      ['near', 0, 0],
      ['far', 0, 0],
    ],
  });
  const listed = { groupId: 'billing', protocolType: '', groupState: 'Empty', groupType: 'classic' };
  cluster.answers.set('ListGroups', () => ({ errorCode: 0, groups: [listed] }));
  cluster.fate = ({ broker }) => (broker === 2 ? 'hang' : 'answer');
  const silent: number[] = [];
  const leaveOut = (node: number) => silent.push(node);
  const pending = new GroupDelays().sample(cluster.admin.cluster, { leaveOut, waitsForFailover: true });
  const [group] = await cluster.until(pending, 40_000);
  expect(silent).toEqual([2]);
  expect(group).toMatchObject({ group: 'billing', isUncertain: true });
  expect(group?.partitions.map(({ topic, end }) => [topic, end])).toEqual([
    ['near', 0],
    ['far', undefined],
  ]);
});
