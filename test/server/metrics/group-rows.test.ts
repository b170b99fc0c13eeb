import { expect, it } from 'vitest';
import { finishSteps } from '../../../src/base/steps.ts';
import { GROUP_ROWS } from '../../../src/server/metrics/group-rows.ts';
import type { MeasuredGroups } from '../../../src/server/metrics/measured-groups.ts';
import { stableGroup, startCoordinator } from '../../coordinator/group/harness.ts';
import { TestStream } from '../../coordinator/group/streams/streams-members.ts';

it('counts the members of every group type', async () => {
  const harness = await startCoordinator();
  const { coordinator } = harness;
  await stableGroup(harness, 1, 'readers');
  for (const id of ['a', 'b']) await new TestStream(harness, id).beat();
  const listed = finishSteps(coordinator.listGroups({ states: new Set(), types: new Set() }));
  const members = GROUP_ROWS.find(({ names }) => names.includes('kafka_consumergroup_members'));
  const samples = members?.read({ coordinator, listed } as unknown as MeasuredGroups) as Iterable<unknown>;
  expect([...samples].sort()).toEqual([
    [1, 'readers'],
    [2, 'g'],
  ]);
});

it('omits the total lag of a topic while the lag of a partition is unknown', async () => {
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, committedOffset: 0 }));
  const groups = {
    offsets: () => [['g', ['healthy', 'degraded'].map((name) => ({ name, partitions }))]],
    lag: (topic: string, partition: number) => (topic === 'degraded' && partition === 1 ? null : 5),
  };
  const sum = GROUP_ROWS.find(({ names }) => names.includes('kafka_consumergroup_lag_sum'));
  const blocks = sum?.read(groups as unknown as MeasuredGroups) as AsyncIterable<unknown>;
  expect(await Array.fromAsync(blocks)).toEqual([[[10, 'g', 'healthy']]]);
});
