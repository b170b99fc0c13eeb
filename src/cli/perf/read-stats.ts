/** Consumer statistics: the amount read in a time span, and the time spent rebalancing. */
import { javaDate } from './java-date.ts';

const MB = 1_048_576;

export interface ReadSpan {
  readonly startMs: number;
  readonly endMs: number;
  readonly bytes: number;
  readonly records: number;
  /** The part of the span during which no partitions were assigned. */
  readonly rebalanceMs: number;
}

/** Computes the rates as Kafka's tool does: over the whole span, and over the span minus rebalances. */
export function ratesOf({ startMs, endMs, bytes, records, rebalanceMs }: ReadSpan) {
  const elapsedMs = Math.max(endMs - startMs, 1);
  const fetchMs = Math.max(elapsedMs - rebalanceMs, 1);
  const megabytes = bytes / MB;
  return {
    megabytes,
    megabytesPerSecond: (megabytes * 1000) / elapsedMs,
    recordsPerSecond: (records * 1000) / elapsedMs,
    fetchMs,
    fetchMegabytesPerSecond: (megabytes * 1000) / fetchMs,
    fetchRecordsPerSecond: (records * 1000) / fetchMs,
  };
}

const COLUMNS =
  'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec';

export function readHeader(isDetailed: boolean): string {
  return isDetailed ? `time, threadId, ${COLUMNS}` : `start.time, end.time, ${COLUMNS}`;
}

/** The line shows the rates of `span` and the cumulative amounts of `total`. */
export function readLine(
  span: ReadSpan,
  { pattern, total }: { readonly pattern: string; readonly total?: Pick<ReadSpan, 'bytes' | 'records'> },
): string {
  const rates = ratesOf(span);
  const { bytes, records } = total ?? span;
  const end = javaDate(span.endMs, pattern);
  return [
    ...(total === undefined ? [javaDate(span.startMs, pattern), end] : [end, '0']),
    (bytes / MB).toFixed(4),
    rates.megabytesPerSecond.toFixed(4),
    records,
    rates.recordsPerSecond.toFixed(4),
    Math.round(span.rebalanceMs),
    Math.round(rates.fetchMs),
    rates.fetchMegabytesPerSecond.toFixed(4),
    rates.fetchRecordsPerSecond.toFixed(4),
  ].join(', ');
}
