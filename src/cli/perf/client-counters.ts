/** The output of --print-metrics: the client's counters under Kafka's metric names, formatted as by Kafka's tools. */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { Counts } from '../../client/events/metrics.ts';

const COMMON_METRICS: readonly (readonly [string, keyof Counts])[] = [
  ['connection-count', 'connections'],
  ['request-total', 'requests'],
];
const NAMES: Readonly<Record<'producer' | 'consumer', readonly (readonly [string, keyof Counts])[]>> = {
  producer: [
    ['outgoing-byte-total', 'bytesSent'],
    ['record-error-total', 'sendErrors'],
    ['record-retry-total', 'sendRetries'],
    ['record-send-total', 'recordsSent'],
    ...COMMON_METRICS,
  ],
  consumer: [['incoming-byte-total', 'bytesRead'], ['records-consumed-total', 'recordsRead'], ...COMMON_METRICS],
};

export function clientCounters(cluster: ClusterClient, kind: 'producer' | 'consumer', clientId: string): string {
  const { counts } = cluster.reporter;
  const rows = [...NAMES[kind]]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, count]) => [`${kind}-metrics:${name}:{client-id=${clientId}}`, counts[count].toFixed(3)] as const);
  const width = Math.max(...rows.map(([name]) => name.length));
  const head = `${'Metric Name'.padEnd(width)}   Value`;
  return ['', head, ...rows.map(([name, value]) => `${name.padEnd(width)} : ${value}`)].join('\n');
}
