/** Formats the results of the performance tools as tables and data. */
import type { Shown } from '../show/shown.ts';
import type { Latencies } from './latencies.ts';
import { type ReadSpan, ratesOf } from './read-stats.ts';
import type { Summary } from './send-stats.ts';

const round = (value: number, digits: number): number => Number(value.toFixed(digits));

function summaryData({ records, recordsPerSecond, megabytesPerSecond, averageMs, maxMs, quantilesMs }: Summary) {
  const [p50 = 0, p95 = 0, p99 = 0, p999 = 0] = quantilesMs;
  return {
    records,
    recordsPerSecond: round(recordsPerSecond, 1),
    megabytesPerSecond: round(megabytesPerSecond, 3),
    latencyMs: { average: round(averageMs, 2), p50, p95, p99, p999, max: round(maxMs, 2) },
  };
}

interface Sent {
  readonly total: Summary;
  readonly steady: Summary | undefined;
  readonly failed: number;
}

export function sendSheet({ total, steady, failed }: Sent): Shown {
  const whole = summaryData(total);
  const parts = [
    { part: 'all', ...whole },
    ...(steady === undefined ? [] : [{ part: 'steady', ...summaryData(steady) }]),
  ];
  const columns = [
    ...(steady === undefined ? [] : [{ head: 'PART', key: 'part' }]),
    { head: 'RECORDS', key: 'records', right: true },
    { head: 'RECORDS/S', key: 'records_per_second', right: true },
    { head: 'MB/S', key: 'megabytes_per_second', right: true },
    ...['average', 'p50', 'p95', 'p99', 'p999', 'max'].map((key) => {
      const head = { average: 'AVG MS', p50: '50%', p95: '95%', p99: '99%', p999: '99.9%', max: 'MAX' }[key] as string;
      return { head, key: `${key}_ms`, right: true };
    }),
  ];
  const rows = parts.map(({ part, records, recordsPerSecond, megabytesPerSecond, latencyMs }) => [
    ...(steady === undefined ? [] : [part]),
    ...[records, Math.round(recordsPerSecond), round(megabytesPerSecond, 2), ...Object.values(latencyMs)],
  ]);
  const data = { ...whole, ...(steady === undefined ? {} : { steadyState: summaryData(steady) }), failed };
  return { data, sheets: [{ columns, rows }] };
}

export function readSheet(span: ReadSpan): Shown {
  const rates = ratesOf(span);
  const data = {
    records: span.records,
    bytes: span.bytes,
    seconds: round((span.endMs - span.startMs) / 1000, 3),
    recordsPerSecond: round(rates.recordsPerSecond, 1),
    megabytesPerSecond: round(rates.megabytesPerSecond, 3),
    rebalanceMs: round(span.rebalanceMs, 1),
    fetchRecordsPerSecond: round(rates.fetchRecordsPerSecond, 1),
    fetchMegabytesPerSecond: round(rates.fetchMegabytesPerSecond, 3),
  };
  const columns = [
    { head: 'RECORDS', key: 'records', right: true },
    { head: 'SECONDS', key: 'seconds', right: true },
    { head: 'RECORDS/S', key: 'records_per_second', right: true },
    { head: 'MB/S', key: 'megabytes_per_second', right: true },
    { head: 'REBALANCE MS', key: 'rebalance_ms', right: true },
    { head: 'FETCH RECORDS/S', key: 'fetch_records_per_second', right: true },
  ];
  const { recordsPerSecond, fetchRecordsPerSecond } = data;
  const rate = [Math.round(recordsPerSecond), round(data.megabytesPerSecond, 2), Math.round(data.rebalanceMs)];
  return {
    data,
    sheets: [{ columns, rows: [[data.records, data.seconds, ...rate, Math.round(fetchRecordsPerSecond)]] }],
  };
}

export function roundTripSheet(latencies: Latencies): Shown {
  const [p50 = 0, p95 = 0, p99 = 0, p999 = 0] = latencies.quantiles([0.5, 0.95, 0.99, 0.999]);
  const { count, maxMs } = latencies;
  const average = count === 0 ? 0 : round(latencies.averageMs, 2);
  const latencyMs = { average, p50, p95, p99, p999, max: round(maxMs, 2) };
  const columns = [
    { head: 'RECORDS', key: 'records', right: true },
    ...['AVG MS', '50%', '95%', '99%', '99.9%', 'MAX'].map((head, i) => {
      return { head, key: `${Object.keys(latencyMs)[i]}_ms`, right: true };
    }),
  ];
  return { data: { records: count, latencyMs }, sheets: [{ columns, rows: [[count, ...Object.values(latencyMs)]] }] };
}

/** Shows one row for the group, followed by one per member if there are several. */
export function sharedSheet(total: ReadSpan, members: readonly ReadSpan[]): Shown {
  const data = (span: ReadSpan) => {
    const { recordsPerSecond, megabytesPerSecond } = ratesOf(span);
    return {
      records: span.records,
      bytes: span.bytes,
      seconds: round((span.endMs - span.startMs) / 1000, 3),
      recordsPerSecond: round(recordsPerSecond, 1),
      megabytesPerSecond: round(megabytesPerSecond, 3),
    };
  };
  const columns = [
    { head: 'MEMBER', key: 'member' },
    { head: 'RECORDS', key: 'records', right: true },
    { head: 'SECONDS', key: 'seconds', right: true },
    { head: 'RECORDS/S', key: 'records_per_second', right: true },
    { head: 'MB/S', key: 'megabytes_per_second', right: true },
  ];
  const row = (name: string, span: ReadSpan) => {
    const { records, seconds, recordsPerSecond, megabytesPerSecond } = data(span);
    return [name, records, seconds, Math.round(recordsPerSecond), round(megabytesPerSecond, 2)];
  };
  const single = members.length < 2 ? [] : members.map((span, i) => row(String(i + 1), span));
  return {
    data: { ...data(total), members: members.map(data) },
    sheets: [{ columns, rows: [row('all', total), ...single] }],
  };
}
