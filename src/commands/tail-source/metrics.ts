/** Serves a collector's status in Prometheus' text format. */
import { causeText } from '../../base/logger.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { startMetricsServer } from '../../http/metrics-server.ts';
import type { ListenerHandle } from '../../runtime/runtime.ts';
import type { CollectorStatus } from '../../sources/tail/options.ts';

/** Only the files with the largest lag get their own series. */
export const MAX_FILE_SERIES = 100;

function lagBytes({ files }: CollectorStatus): number {
  return files.reduce((sum, { size, position }) => sum + size - position, 0);
}

const ROWS: readonly (readonly [string, string, (status: CollectorStatus) => number | boolean])[] = [
  ['lines_total', 'Lines that were committed.', ({ lines }) => lines],
  ['records_total', 'Records that were committed.', ({ records }) => records],
  ['bytes_total', 'Bytes of the files that were committed.', ({ bytes }) => bytes],
  ['long_lines_total', 'Lines that exceeded the size limit.', ({ longLines }) => longLines],
  ['rotations_total', 'Files that were rotated, truncated or deleted.', ({ rotations }) => rotations],
  ['retries_total', 'Transactions and connection attempts that failed.', ({ retries }) => retries],
  ['lost_bytes_total', 'Bytes that were gone before they could be sent.', ({ lostBytes }) => lostBytes],
  ['files', 'Files that have a position.', ({ files }) => files.length],
  ['unreadable_files', 'Files and directories that cannot be read.', ({ unreadable }) => unreadable.length],
  ['lag_bytes', 'Bytes of all files that are not committed yet.', lagBytes],
  ['connected', '1 if the cluster accepts records.', ({ isConnected }) => isConnected],
  ['exactly_once', '1 if lines are sent in transactions.', ({ delivery }) => delivery === 'exactly-once'],
];

function family(name: string, help: string, samples: readonly (readonly [string, number])[]): string {
  const type = name.endsWith('_total') ? 'counter' : 'gauge';
  const lines = samples.map(([labels, value]) => `kts_tail_${name}${labels} ${value}\n`);
  return `# HELP kts_tail_${name} ${help}\n# TYPE kts_tail_${name} ${type}\n${lines.join('')}`;
}

export function metricsText(status: CollectorStatus): string {
  const lags = new Map<string, number>();
  for (const { path, size, position } of status.files) lags.set(path, (lags.get(path) ?? 0) + size - position);
  const largest = [...lags].sort((a, b) => b[1] - a[1]).slice(0, MAX_FILE_SERIES);
  const label = (path: string) => `{path="${path.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')}"}`;
  const samples = largest.map(([path, lag]) => [label(path), lag] as const);
  const totals = ROWS.map(([name, help, value]) => family(name, help, [['', Number(value(status))]]));
  return totals.join('') + family('file_lag_bytes', 'Bytes of a file that are not committed yet.', samples);
}

export async function serveMetrics(
  address: string,
  status: () => CollectorStatus | undefined,
): Promise<ListenerHandle> {
  const [, host = 'localhost', port] = /^(?:\[?(.*?)\]?:)?(\d{1,5})$/.exec(address) ?? [];
  if (port === undefined || Number(port) > 65_535) {
    throw usageError(`invalid address '${address}' for --metrics`, 'use PORT or HOST:PORT, such as 0.0.0.0:9405');
  }
  const contentType = 'text/plain; version=0.0.4; charset=utf-8';
  try {
    return await startMetricsServer({ host, port: Number(port) }, (path) => {
      const current = path === '/metrics' ? status() : undefined;
      if (current === undefined) return { status: 404, contentType, body: 'the metrics are at /metrics\n' };
      return { status: 200, contentType, body: metricsText(current) };
    });
  } catch (cause) {
    const hint = 'choose another address for --metrics';
    throw new CommandError(`cannot serve metrics at ${address}: ${causeText(cause)}`, { stage: 'start', hint, cause });
  }
}
