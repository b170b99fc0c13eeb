/** Formats the state of running mirrors in Prometheus' text format. An unknown lag has no sample. */

import type { Mirror } from '../addons/mirror/mirror.ts';
import { PROBLEM_KINDS } from '../addons/mirror/problems.ts';
import { metricFamily, metricLabels } from './serve-metrics.ts';

type Labels = Readonly<Record<string, string>>;
type Sample = readonly [Labels, number];

function lagsOf({ session }: Mirror): Sample[] {
  return [...(session?.copier.topics.values() ?? [])].flatMap(({ name: topic, partitions }) => {
    const lag = partitions.reduce((sum, copy) => sum + (session?.copier.lagOf(copy) ?? Number.NaN), 0);
    return Number.isNaN(lag) ? [] : [[{ topic }, lag] as const];
  });
}

function problemsOf({ session, problems }: Mirror): Sample[] {
  const all = session?.problems() ?? problems.all;
  return PROBLEM_KINDS.map((kind) => [{ kind }, all.filter((one) => one.kind === kind).length]);
}

const FAMILIES: readonly (readonly [name: string, help: string, (mirror: Mirror) => Sample[]])[] = [
  [
    'kts_mirror_connected',
    '1 if the target has accepted a write within 15 seconds.',
    ({ session }) => [[{}, Number(session?.isConnected === true)]],
  ],
  [
    'kts_mirror_exactly_once',
    '1 if records are copied in transactions.',
    ({ session }) => (session ? [[{}, Number(session.isTransactional)]] : []),
  ],
  ['kts_mirror_records_total', 'Records that this process has committed.', ({ totals }) => [[{}, totals.records]]],
  ['kts_mirror_lag', "Offsets of a topic that are not copied yet, as of the source's last response.", lagsOf],
  ['kts_mirror_problems', 'Current problems, which kts mirror status lists.', problemsOf],
];

/** Each mirror comes with the labels that distinguish it from the others. */
export function metricsText(mirrors: readonly (readonly [Labels, Mirror])[]): string {
  const textOf = (labels: Labels): string => (Object.keys(labels).length === 0 ? '' : metricLabels(labels));
  return FAMILIES.map(([name, help, samplesOf]) => {
    const samples = mirrors.flatMap(([own, mirror]) =>
      samplesOf(mirror).map(([labels, value]) => [textOf({ ...own, ...labels }), value] as const),
    );
    return metricFamily(name, help, samples);
  }).join('');
}
