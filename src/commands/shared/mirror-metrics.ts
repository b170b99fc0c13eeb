/** The metrics of running mirrors, under kts's names and MirrorMaker's. An unknown value has no sample. */

import type { Mirror } from '../../addons/mirror/mirror.ts';
import { PROBLEM_KINDS, type Problem } from '../../addons/mirror/problems.ts';
import type { PartitionTraffic } from '../../addons/mirror/run/partition-traffic.ts';
import type { Statistic } from '../../base/recent-values.ts';
import { Exposition } from '../../http/metrics/exposition.ts';
import { type Metric, type MetricGroup, metricGroup, metricsOf, type Sample } from '../../http/metrics/metric.ts';
import type { Runtime } from '../../runtime/runtime.ts';

export interface MeasuredMirror {
  readonly mirror: Mirror;
  /** `SOURCE->TARGET` for a flow of MirrorMaker's file, and otherwise empty. */
  readonly flow: string;
}

type Mirrors = readonly MeasuredMirror[];
type Read = (mirrors: Mirrors) => Sample[];

const { counter, gauge, rate } = metricsOf<Mirrors>();

const WORKER = 'kafka.connect:type=connect-worker-metrics';
const SOURCE = 'kafka.connect.mirror:type=MirrorSourceConnector,source=*,target=*,topic=*,partition=*';
const CHECKPOINT = 'kafka.connect.mirror:type=MirrorCheckpointConnector,source=*,target=*,group=*,topic=*,partition=*';

function problemsOf({ session, problems }: Mirror): readonly Problem[] {
  return session?.problems() ?? problems.all;
}

function lagsOf({ session }: Mirror): Sample[] {
  return [...(session?.copier.topics.values() ?? [])].flatMap(({ name, partitions }) => {
    const lag = partitions.reduce((sum, copy) => sum + (session?.copier.lagOf(copy) ?? Number.NaN), 0);
    return Number.isNaN(lag) ? [] : [[lag, name] as const];
  });
}

/** Adds the flow as the first label. */
function perFlow(read: (mirror: Mirror) => Sample[]): Read {
  return (mirrors) =>
    mirrors.flatMap(({ mirror, flow }) => read(mirror).map(([value, ...labels]): Sample => [value, flow, ...labels]));
}

/** Adds the aliases of the source and the target as the first labels. */
function perClusterPair(read: (mirror: Mirror) => Sample[]): Read {
  return (mirrors) =>
    perFlow(read)(mirrors).map(([value, flow, ...labels]) => {
      const [source = '', target = ''] = String(flow).split('->');
      return [value, source, target, ...labels];
    });
}

/** As in MirrorMaker, the label is the topic's name in the target. */
function perPartition(read: (traffic: PartitionTraffic, nowMs: number) => number | null): Read {
  return perClusterPair(({ session, options }) =>
    (session?.copier.partitions ?? []).flatMap(({ traffic, stored: { target } }) => {
      const value = read(traffic, options.target.runtime.clock.monotonicMs());
      return value === null ? [] : [[value, target.topic, target.partition] as const];
    }),
  );
}

function durationRows(attribute: string, help: string, field: 'ageMs' | 'latencyMs'): Metric<Mirrors>[] {
  const row = (suffix: string, statistic: Statistic, description: string) =>
    gauge(
      `${SOURCE} ${attribute}${suffix}`,
      `${help}: ${description}.`,
      perPartition((traffic, nowMs) => traffic[field].read(statistic, nowMs)),
    );
  return [
    row('', 'last', 'the last value'),
    row('-avg', 'avg', 'the recent average'),
    row('-min', 'min', 'the recent minimum'),
    row('-max', 'max', 'the recent maximum'),
  ];
}

function checkpointLatencies({ session }: Mirror): Sample[] {
  const { checkpoints = [], latencyMs = 0 } = session?.flowRecords?.lastWrite ?? {};
  return checkpoints.map(({ group, topic, partition }) => [latencyMs, group, topic, partition]);
}

const ROWS: readonly Metric<Mirrors>[] = [
  gauge(
    'kts_mirror_connected{flow}',
    '1 if the target has accepted a write within 15 seconds.',
    perFlow(({ session }) => [[Number(session?.isConnected === true)]]),
  ),
  gauge(
    'kts_mirror_exactly_once{flow}',
    '1 if records are copied in transactions.',
    perFlow(({ session }) => (session ? [[Number(session.isTransactional)]] : [])),
  ),
  counter(
    'kts_mirror_records_total{flow}',
    'Records that this process has committed.',
    perFlow(({ totals }) => [[totals.records]]),
  ),
  gauge(
    'kts_mirror_lag{flow,topic}',
    "Offsets of a topic that are not copied yet, as of the source's last response.",
    perFlow(lagsOf),
  ),
  gauge(
    'kts_mirror_problems{flow,kind}',
    'Current problems, which kts mirror status lists.',
    perFlow((mirror) => {
      const problems = problemsOf(mirror);
      return PROBLEM_KINDS.map((kind) => [problems.filter((problem) => problem.kind === kind).length, kind]);
    }),
  ),

  gauge(`${WORKER} connector-count`, 'Mirrors in this process.', (mirrors) => mirrors.length),
  gauge(
    `${WORKER} task-count`,
    'Mirrors in this process, each of which counts as one task.',
    (mirrors) => mirrors.length,
  ),
  gauge(
    `${WORKER},connector=* connector-failed-task-count`,
    '1 if the mirror has a problem of the kind blocked.',
    (mirrors) =>
      mirrors.map(
        ({ mirror, flow }): Sample => [
          Number(problemsOf(mirror).some(({ kind }) => kind === 'blocked')),
          `${flow || mirror.options.name}.MirrorSourceConnector`,
        ],
      ),
  ),
  gauge(
    `${SOURCE} record-count`,
    'Records committed in the target.',
    perPartition(({ records }) => records),
  ),
  rate(
    `${SOURCE} record-rate`,
    'Records committed per second.',
    perPartition(({ records }) => records),
  ),
  gauge(
    `${SOURCE} byte-count`,
    'Bytes of the committed batches, as the source stores them.',
    perPartition(({ bytes }) => bytes),
  ),
  rate(
    `${SOURCE} byte-rate`,
    'Bytes committed per second.',
    perPartition(({ bytes }) => bytes),
  ),
  ...durationRows('record-age-ms', 'Age of a batch when it is read', 'ageMs'),
  ...durationRows('replication-latency-ms', 'Age of a batch when it is committed in the target', 'latencyMs'),
  gauge(
    `${CHECKPOINT} checkpoint-latency-ms`,
    'Time that the last write of checkpoints took.',
    perClusterPair(checkpointLatencies),
  ),
];

export const MIRROR_METRICS: readonly MetricGroup<Mirrors, unknown>[] = [
  metricGroup({ title: 'Mirrors', source: (mirrors: Mirrors) => mirrors, metrics: ROWS }),
];

export function mirrorExposition(
  mirrors: () => Mirrors,
  { clock, timers }: Runtime,
  warn: (line: string) => void,
): Exposition<Mirrors> {
  return new Exposition({ node: mirrors, groups: MIRROR_METRICS, clock, timers, logger: { warn } });
}
