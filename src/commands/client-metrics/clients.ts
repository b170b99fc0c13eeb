/**
 * `client-metrics --clients`: shows the metrics that clients have pushed. By default one table lists all clients, with
 * the figures that reveal a slow one. A client that is given by name is shown with all its metrics.
 */
import type { AdminClient } from '../../admin/admin-client.ts';
import { type PushingClient, pushedMetrics } from '../../admin/cluster/pushed-metrics.ts';
import { spanText } from '../../base/duration.ts';
import { EXIT } from '../../base/kts-error.ts';
import { countText } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import { compareNames } from '../../base/sorted.ts';
import { CommandError } from '../../cli/command-error.ts';
import { fitTable } from '../../cli/show/fit-table.ts';
import type { Cell, Column, Mark, Sheet, Shown } from '../../cli/show/shown.ts';
import type { MetricPoint } from '../../protocol/otlp/reader.ts';

const KAFKA = 'org.apache.kafka.';

interface Figure extends Column {
  /** Metric names without the prefix `org.apache.kafka.`. The first one that the client reports is used. */
  readonly names: readonly string[];
  readonly text: (value: number) => string;
}

const milliseconds = (value: number): string => value.toFixed(value < 10 ? 1 : 0);
const percent = (value: number): string => `${Math.round(value * 100)}%`;
const markNonZero = (cell: Cell): Mark | undefined => (/[1-9]/.test(String(cell)) ? 'bad' : undefined);

/** If a metric has values for several brokers or partitions, the largest one is shown. */
const FIGURES: readonly Figure[] = [
  {
    head: 'RECORDS/S',
    key: 'recordsPerSecond',
    names: [
      'producer.record.send.rate',
      'consumer.fetch.manager.records.consumed.rate',
      'consumer.share.fetch.manager.records.consumed.rate',
    ],
    text: countText,
  },
  {
    // Only commit latency is meaningful for a consumer, because its fetch requests wait for records.
    head: 'REQUEST MS',
    key: 'requestMs',
    names: [
      'producer.request.latency.avg',
      'producer.node.request.latency.avg',
      'consumer.coordinator.commit.latency.avg',
    ],
    text: milliseconds,
  },
  { head: 'QUEUE MS', key: 'queueMs', names: ['producer.record.queue.time.avg'], text: milliseconds },
  {
    head: 'THROTTLED MS',
    key: 'throttledMs',
    names: [
      'producer.produce.throttle.time.avg',
      'consumer.fetch.manager.fetch.throttle.time.avg',
      'consumer.share.fetch.manager.fetch.throttle.time.avg',
    ],
    text: milliseconds,
    mark: markNonZero,
  },
  {
    head: 'LAG',
    key: 'lag',
    names: ['consumer.fetch.manager.records.lag', 'consumer.fetch.manager.records.lag.max'],
    text: countText,
  },
  {
    head: 'IDLE',
    key: 'idle',
    names: ['consumer.poll.idle.ratio.avg', 'consumer.share.poll.idle.ratio.avg'],
    text: percent,
  },
];

const NONE = 'no client has pushed metrics recently; kts client-metrics --describe shows the subscriptions';

export async function showClients(
  admin: AdminClient,
  name: string | undefined,
  prefixes: readonly string[],
): Promise<{ readonly lines: readonly string[]; readonly shown: Shown }> {
  const clients = await pushedMetrics(admin, name === undefined ? [] : [name]);
  if (clients === null) {
    throw new CommandError('these brokers do not store client metrics', {
      stage: 'run',
      exitCode: EXIT.refused,
      hint: 'set kts.client.metrics=true on each node; Apache Kafka needs a plugin',
    });
  }
  if (name !== undefined && clients.length === 0) {
    throw new CommandError(`no metrics found for client '${name}'`, {
      stage: 'run',
      exitCode: EXIT.notFound,
      hint: 'kts client-metrics --clients lists the clients that have pushed metrics',
    });
  }
  const wanted = prefixes.flatMap((prefix) => prefix.split(','));
  const isWanted = ({ name: metric }: MetricPoint) =>
    wanted.length === 0 || wanted.some((start) => metric.startsWith(start) || metric.startsWith(KAFKA + start));
  const shown = clients.map((client) => ({ ...client, points: client.points.filter(isWanted) }));
  const sheets = name === undefined && wanted.length === 0 ? [clientsSheet(clients)] : shown.map(metricsSheet);
  return { lines: linesOf(sheets), shown: { data: shown.map(dataOf), sheets, csv: csvSheet(shown), empty: NONE } };
}

function linesOf(sheets: readonly Sheet[]): string[] {
  return sheets.flatMap((sheet) => [
    ...[sheet.title, sheet.detail].filter((line) => line !== undefined),
    ...(sheet.rows.length === 0 ? [] : fitTable(sheet, Number.MAX_SAFE_INTEGER, (_mark, text) => text)),
  ]);
}

function figureOf({ points }: PushingClient, names: readonly string[]): number | null {
  for (const name of names) {
    const values = points.flatMap((point) => (point.name === KAFKA + name ? [point.value] : []));
    if (values.length > 0) return values.reduce((most, value) => Math.max(most, value));
  }
  return null;
}

function clientsSheet(clients: readonly PushingClient[]): Sheet {
  const columns: Column[] = [
    { head: 'CLIENT', key: 'client', mark: () => 'name' },
    { head: 'KIND', key: 'kind' },
    ...FIGURES.map((figure) => ({ ...figure, right: true })),
    { head: 'SENT', key: 'sent' },
    { head: 'ADDRESS', key: 'address' },
  ];
  const rows = clients.map((client) => [
    client.clientId,
    kindOf(client),
    ...FIGURES.map(({ names, text }) => {
      const value = figureOf(client, names);
      return value === null ? null : text(value);
    }),
    ageText(client),
    client.address,
  ]);
  return { columns, rows };
}

/** Derives the client type from the prefix of its metric names. A kts client can be both a producer and a consumer. */
function kindOf({ points }: PushingClient): string | null {
  const kinds = new Set(
    points.flatMap(({ name }) => /^org\.apache\.kafka\.(producer|consumer|admin|share|stream)/.exec(name)?.[1] ?? []),
  );
  if (kinds.has('producer') && kinds.has('consumer')) return 'both';
  const [kind = null] = kinds;
  return kind;
}

function ageText({ ageMs, terminating }: PushingClient): string {
  return `${spanText(ageMs)} ago${terminating ? ', ended' : ''}`;
}

const METRIC_COLUMNS: readonly Column[] = [
  { head: 'METRIC', key: 'metric' },
  { head: 'ATTRIBUTES', key: 'attributes' },
  { head: 'VALUE', key: 'value', right: true },
];

function metricsSheet(client: PushingClient): Sheet {
  const { clientId, softwareName, softwareVersion, address, principal, clientInstanceId } = client;
  const resource = resourceOf(client).map(([key, value]) => `${key}=${value}`);
  const about = [
    `${softwareName} ${softwareVersion}`,
    address,
    principal,
    clientInstanceId,
    ...resource,
    ageText(client),
  ];
  const rows = client.points.map(({ name, attributes, value }) => [
    name.startsWith(KAFKA) ? name.slice(KAFKA.length) : name,
    attributes.map(([key, text]) => `${key}=${text}`).join(' ') || null,
    Number.isInteger(value) ? value : Number(value.toPrecision(6)),
  ]);
  rows.sort((a, b) => compareNames(String(a[0]), String(b[0])) || compareNames(String(a[1]), String(b[1])));
  return { title: printable(clientId), detail: printable(about.join(', ')), columns: METRIC_COLUMNS, rows };
}

function resourceOf({ points }: PushingClient): MetricPoint['resource'] {
  return points[0]?.resource ?? [];
}

function csvSheet(clients: readonly PushingClient[]): Sheet {
  const columns = [{ head: 'CLIENT', key: 'client' }, { head: 'INSTANCE', key: 'instance' }, ...METRIC_COLUMNS];
  const rows = clients.flatMap((client) =>
    client.points.map(({ name, attributes, value }) => {
      const labels = attributes.map(([key, text]) => `${key}=${text}`).join(' ');
      return [client.clientId, client.clientInstanceId, name, labels || null, value];
    }),
  );
  return { columns, rows };
}

function dataOf(client: PushingClient) {
  const { points, ...about } = client;
  const metrics = points.map(({ name, kind, value, attributes }) => {
    return { name, kind, value, attributes: Object.fromEntries(attributes) };
  });
  return { ...about, says: Object.fromEntries(resourceOf(client)), metrics };
}
