/** Group descriptions use the same order as Kafka's tool. */
import { describe, expect, it } from 'vitest';
import { describeGroups, describeGroupsText } from '../../../src/cli/groups/describe.ts';
import { resetOffsets } from '../../../src/cli/groups/reset.ts';
import { parseJoptsimple } from '../../../src/cli/parser/joptsimple.ts';
import { ParsedOptions } from '../../../src/cli/parser/parsed-options.ts';
import { consumerGroupsTable } from '../../../src/commands/consumer-groups/options.ts';
import { AdminCluster } from '../../admin/support/admin-cluster.ts';
import { commandContext } from '../../support/run-tool.ts';

it('sorts groups by name', async () => {
  const cluster = new AdminCluster();
  cluster.place('a', [{ replicas: [1] }]);
  const names = ['b', 'a10', 'a2', 'B'];
  for (const name of names) cluster.groups.set(name, { state: 'Empty', committed: [['a', 0, 0]] });
  const { groups } = await cluster.until(describeGroups(cluster.admin, names, new ParsedOptions([], new Map(), [])));
  expect(groups.map(({ group }) => group.id)).toEqual(['B', 'a10', 'a2', 'b']);
});

it('lists the partitions of the busiest member first, and unassigned partitions last', () => {
  const member = (memberId: string, partitions: readonly number[]) => {
    const assignment = partitions.map((partition) => ({ topic: 'a', partition }));
    return { memberId, instanceId: null, clientId: 'c', host: '/h', assignment, epoch: undefined };
  };
  const members = [member('one', [2]), member('two', [1, 3])].map((one) => ({ ...one, targetAssignment: undefined }));
  const partitions = [0, 1, 2, 3].map((partition) => {
    const reader = members.find(({ assignment }) => assignment.some((one) => one.partition === partition));
    return { topic: 'a', partition, currentOffset: 5, logEndOffset: 5, lag: 0, leaderEpoch: 0, member: reader };
  });
  const epochs = { groupEpoch: undefined, targetEpoch: undefined };
  const group = { id: 'g', type: 'Classic', state: 'Stable', protocolType: 'consumer', assignor: 'range' } as const;
  const described = { group: { ...group, ...epochs, coordinator: 1, members }, coordinator: 'h:1  (1)', partitions };
  const [text] = describeGroupsText({ what: 'offsets', verbose: false, groups: [described] });
  expect(text?.out.match(/(?<=^g +a +)\d/gm)).toEqual(['1', '3', '2', '0']);
});

/** A Kafka Connect assignment (version 2) with no error and the leader `worker`. */
const assignmentOfConnect = Buffer.from('\0\x02\0\0\0\x06worker', 'latin1');

describe('a Kafka Connect group', () => {
  const cluster = new AdminCluster();
  const worker = { memberId: 'w', clientId: 'c', clientHost: '/h', memberMetadata: Buffer.alloc(0) };
  const members = [{ ...worker, memberAssignment: assignmentOfConnect }];
  cluster.groups.set('g', { state: 'Stable', committed: [], protocolType: 'connect', members });
  cluster.groups.set('stopped', { state: 'Empty', committed: [], protocolType: 'connect' });
  const rejection = (group: string) => ({
    message: `'${group}' is not a consumer group: its protocol is connect`,
    strictText: expect.stringMatching(
      `^(java.util.concurrent.ExecutionException: )?java.lang.IllegalArgumentException: GroupId ${group} is not a consumer group \\(connect\\).$`,
    ),
  });

  it('has members without partitions', async () => {
    const described = await cluster.until(cluster.admin.describeGroup('g'));
    expect(described).toMatchObject({ protocolType: 'connect', members: [{ memberId: 'w', assignment: [] }] });
  });

  it.each(['offsets', 'members', 'state'])('is rejected by --describe --%s', async (what) => {
    const options = new ParsedOptions([], new Map([[what, []]]), []);
    await expect(cluster.until(describeGroups(cluster.admin, ['g'], options))).rejects.toMatchObject(rejection('g'));
  });

  it.each(['g', 'stopped'])('is rejected by --reset-offsets: %s', async (group) => {
    const options = parseJoptsimple(consumerGroupsTable.options, ['--to-earliest', '--topic', 'a']);
    const reset = resetOffsets(cluster.admin, commandContext(), options, [group]);
    await expect(cluster.until(reset)).rejects.toMatchObject(rejection(group));
  });
});
