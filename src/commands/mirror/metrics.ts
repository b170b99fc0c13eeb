/** Formats the state of a running mirror in Prometheus' text format. An unknown lag has no sample. */

import type { Mirror } from '../../mirror/mirror.ts';
import { PROBLEM_KINDS } from '../../mirror/problems.ts';
import { metricFamily, metricLabels } from '../serve-metrics.ts';

export function metricsText({ session, problems, totals }: Mirror): string {
  const all = session?.problems() ?? problems.all;
  const lags = [...(session?.copier.topics.values() ?? [])].flatMap(({ name: topic, partitions }) => {
    const lag = partitions.reduce((sum, copy) => sum + (session?.copier.lagOf(copy) ?? Number.NaN), 0);
    return Number.isNaN(lag) ? [] : [[metricLabels({ topic }), lag] as const];
  });
  const counts = PROBLEM_KINDS.map(
    (kind) => [metricLabels({ kind }), all.filter((one) => one.kind === kind).length] as const,
  );
  return [
    metricFamily('kts_mirror_connected', '1 if the target has accepted a write within 15 seconds.', [
      ['', Number(session?.isConnected === true)],
    ]),
    metricFamily(
      'kts_mirror_exactly_once',
      '1 if records are copied in transactions.',
      session ? [['', Number(session.isTransactional)]] : [],
    ),
    metricFamily('kts_mirror_records_total', 'Records that this process has committed.', [['', totals.records]]),
    metricFamily(
      'kts_mirror_lag',
      "Offsets of a topic that are not copied yet, as of the source's last response.",
      lags,
    ),
    metricFamily('kts_mirror_problems', 'Current problems, which kts mirror status lists.', counts),
  ].join('');
}
