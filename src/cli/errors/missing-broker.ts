/** Words the error for a broker id that is not online, which may belong to a stopped broker or to none. */
import type { AdminClient } from '../../admin/admin-client.ts';
import { offlineBrokerIds } from '../../admin/reassignment/cluster-state.ts';

export async function missingBrokerText(client: AdminClient, id: number | string): Promise<string> {
  const offline = await offlineBrokerIds(client).catch((): number[] => []);
  return offline.includes(Number(id)) ? `broker ${id} is offline` : `there is no broker ${id}`;
}
