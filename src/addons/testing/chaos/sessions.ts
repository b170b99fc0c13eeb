/** Does at once what the timeouts of an application's sessions and transactions would do. */
import { listGroups } from '../../../client/admin/groups.ts';
import { type GroupView, viewGroup } from '../assertions/group-view.ts';
import { removeMember } from '../events/groups.ts';
import { isKitTransaction } from '../events/topics.ts';
import { abortAsTimedOut, openTransactions } from '../events/transactions.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';

export type Group = GroupView & { readonly id: string };

export function activeGroups(nodes: TestNodes): Promise<Group[]> {
  return nodes.untilClient('the list of groups', async (client) => {
    const ids = (await listGroups(client)).map(({ id }) => id).sort();
    const views = await Promise.all(ids.map(async (id) => ({ id, ...(await viewGroup(client, id)) })));
    return views.filter((view): view is Group => (view.members?.length ?? 0) > 0);
  });
}

/** `spared` has the member ids and transactional ids that stay. */
export async function expireSessions(nodes: TestNodes, spared?: { has(id: string): boolean }): Promise<void> {
  for (const { id, type, members } of await activeGroups(nodes)) {
    for (const { memberId } of members) if (!spared?.has(memberId)) await removeMember(nodes, id, type, memberId);
  }
  for (const id of await openTransactions(nodes))
    if (!isKitTransaction(id) && !spared?.has(id)) await abortAsTimedOut(nodes, id);
}
