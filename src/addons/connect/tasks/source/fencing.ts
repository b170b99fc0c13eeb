/** The transactional ids of exactly-once source tasks, which are Java's, so that each worker can fence the other's tasks. */
import { mapConcurrently } from '../../../../base/map-concurrently.ts';
import { producerSettings } from '../../../../client/config/producer-config.ts';
import { Producer } from '../../../../client/producer/producer.ts';
import { getString } from '../../plugin/config.ts';
import type { Properties } from '../../plugin/plugin.ts';
import { connectorClient, openCluster } from '../config/clients.ts';
import { Secrets } from '../config/secrets.ts';
import type { TaskHost } from '../task.ts';

export function usesExactlyOnce(worker: Properties): boolean {
  return worker['exactly.once.source.support']?.trim().toLowerCase() === 'enabled';
}

/** A standalone worker cannot store offsets in a transaction. */
export function isExactlyOnce({ worker, offsets }: TaskHost): boolean {
  return usesExactlyOnce(worker) && offsets.topic !== undefined;
}

export function transactionalIdOf(worker: Properties, connector: string, task: number): string {
  return `${getString(worker, 'group.id').trim()}-${connector}-${task}`;
}

/** Aborts the open transactions of a connector's previous tasks, and prevents those tasks from writing again. */
export async function fenceSourceTasks(
  host: TaskHost,
  connector: string,
  stored: Properties,
  taskCount: number,
): Promise<void> {
  const values = connectorClient(host.worker, new Secrets(host).resolve(stored), 'producer');
  const cluster = openCluster(host, values, `connector-producer-${connector}`);
  try {
    const tasks = Array.from({ length: taskCount }, (_, task) => task);
    await mapConcurrently(tasks, async (task) => {
      const transactionalId = transactionalIdOf(host.worker, connector, task);
      const producer = new Producer(cluster, { ...producerSettings(values), transactionalId });
      await producer.initTransactions().finally(() => producer.close({ timeoutMs: 0 }));
    });
  } finally {
    cluster.close();
  }
}
