/** The output order and layout of the group tools match Kafka's. */
import { expect, it } from 'vitest';
import { resetOffsets, resetText } from '../../../src/cli/groups/reset.ts';
import { parseJoptsimple } from '../../../src/cli/parser/joptsimple.ts';
import { listText } from '../../../src/commands/consumer-groups/list.ts';
import { consumerGroupsTable } from '../../../src/commands/consumer-groups/options.ts';
import { AdminCluster } from '../../admin/support/admin-cluster.ts';
import { commandContext } from '../../support/run-tool.ts';

const WORDS = ['--reset-offsets', '--group', 'g', '--group', 'gx', '--all-topics', '--to-current', '--export'];

it.each([
  ['default', 'g,tt,0,5\ng,tt,1,6\ngx,tt,0,7\n\n'],
  ['strict', 'gx,tt,0,7\ng,tt,1,6\ng,tt,0,5\n\n'],
] as const)("uses the order of Java's hash sets only in strict mode (%s)", async (mode, text) => {
  const cluster = new AdminCluster();
  cluster.place('tt', [{ replicas: [1] }, { replicas: [1] }]);
  for (const { log } of cluster.topics.get('tt')?.partitions ?? []) log.write(Array.from({ length: 9 }, () => 'x'));
  const committed = [['tt', 0, 5] as const, ['tt', 1, 6] as const];
  cluster.groups.set('g', { state: 'Empty', committed });
  cluster.groups.set('gx', { state: 'Empty', committed: [['tt', 0, 7]] });
  const context = commandContext({ mode });
  const options = parseJoptsimple(consumerGroupsTable.options, WORDS);
  const reset = await cluster.until(resetOffsets(cluster.admin, context, options, ['g', 'gx']));
  expect(resetText(reset)).toBe(text);
});

it('makes the first column ten characters wider than the longest group id', () => {
  const group = { id: 'a-group-with-a-long-name', state: 'Empty', type: 'Classic', protocolType: 'consumer' } as const;
  const text = listText({ groups: [group], gaps: [], showState: true, showType: false });
  expect(text).toBe(`GROUP${' '.repeat(30)}STATE               \n${group.id}${' '.repeat(11)}Empty               \n`);
});
