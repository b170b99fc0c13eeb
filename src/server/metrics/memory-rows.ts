/** The memory budget, and the applications that strain it. Only culprits get a label, which keeps the series few. */
import { clientPressure } from '../../broker/clients/client-status.ts';
import type { ClientWatch } from '../../broker/clients/client-watch.ts';
import type { ClientIdentity, ClientPressure } from '../../config/status-keys.ts';
import { type Metric, metricsOf, type Sample } from '../../http/metrics/metric.ts';

interface MeasuredMemory extends ClientPressure {
  readonly waitingCount: number;
}

export function measureMemory(watch: ClientWatch): MeasuredMemory {
  const { requests, arriving } = watch.listeners.requestMemory;
  return { ...clientPressure(watch, true), waitingCount: requests.waitingCount + arriving.waitingCount };
}

function* culprits({ memory, waiting, heaviestWriter, stalls = [], leaks = [] }: MeasuredMemory): Generator<Sample> {
  const sample = (reason: string, { user, clientId, address }: ClientIdentity): Sample => [
    1,
    reason,
    user,
    clientId,
    address,
  ];
  const isShort = waiting !== undefined || memory.some(({ use, isTight }) => use === 'process' && isTight);
  if (isShort && heaviestWriter !== undefined) yield sample('writes', heaviestWriter.client);
  for (const { client } of stalls) yield sample('stalls', client);
  for (const { kind, client } of leaks) yield sample(kind, client);
}

const { gauge } = metricsOf<MeasuredMemory>();

export const MEMORY_ROWS: readonly Metric<MeasuredMemory>[] = [
  gauge(
    'kts_memory_used_bytes{use}',
    'Memory in use by producers, groups or transactionalIds, by their pool (state), and by the whole process with its sockets if a key or a limit sets its budget.',
    ({ memory }) => memory.map(({ use, usedBytes }) => [usedBytes, use]),
  ),
  gauge(
    'kts_memory_limit_bytes{use}',
    'The limit of each use of memory. The three kinds of state share that of their pool.',
    ({ memory }) => memory.filter(({ limitBytes }) => limitBytes > 0).map(({ use, limitBytes }) => [limitBytes, use]),
  ),
  gauge(
    'kts_memory_waiting_connections',
    'Connections that wait for request memory.',
    ({ waitingCount }) => waitingCount,
  ),
  gauge(
    'kts_memory_culprit{reason,user,client_id,address}',
    '1 for an application that writes the most while memory is short (writes), stalls within requests (stalls), or leaks producers, groups or transactionalIds.',
    culprits,
  ),
];
