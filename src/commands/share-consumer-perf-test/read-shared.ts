/** Members of a share group read together and count their records. */
import type { ShareConsumer } from '../../client/share-consumer/share-consumer.ts';
import { javaDate } from '../../console/perf/java-date.ts';
import { type ReadSpan, ratesOf } from '../../console/perf/read-stats.ts';
import type { StopRequest } from '../../console/perf/stop-request.ts';

const WAIT_MS = 100;

export const SHARED_HEADER =
  'start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms';

export interface SharedPlan {
  readonly topic: string;
  readonly records: number;
  readonly timeoutMs: number;
  readonly reportMs: number;
  /** Gets what a member has read since the last call, and in all. */
  readonly report: (member: number, span: ReadSpan, total: ReadSpan) => void;
}

export interface SharedRead {
  readonly total: ReadSpan;
  readonly members: readonly ReadSpan[];
}

/** Resolves when the members have read enough together, when none came for too long, or when the command is to stop. */
export async function readShared(
  consumers: readonly ShareConsumer[],
  plan: SharedPlan,
  stop: StopRequest,
): Promise<SharedRead> {
  const { clock } = (consumers[0] as ShareConsumer).cluster.runtime;
  const startMs = clock.nowMs();
  const members = consumers.map(() => ({ startMs, endMs: startMs, bytes: 0, records: 0, rebalanceMs: 0 }));
  const read = { records: 0, lastMs: startMs };
  const isOver = () => read.records >= plan.records || stop.isMade || clock.nowMs() - read.lastMs > plan.timeoutMs;
  const readOn = async (consumer: ShareConsumer, index: number): Promise<void> => {
    const own = members[index] as (typeof members)[number];
    let reported: ReadSpan = { ...own };
    while (!isOver()) {
      const records = await consumer.poll(WAIT_MS);
      for (const { key, value } of records) own.bytes += (key?.length ?? 0) + (value?.length ?? 0);
      own.records += records.length;
      read.records += records.length;
      const nowMs = clock.nowMs();
      if (records.length > 0) read.lastMs = nowMs;
      if (nowMs - reported.endMs < plan.reportMs) continue;
      const total = { ...own, endMs: nowMs };
      const { bytes, endMs } = reported;
      plan.report(
        index + 1,
        { ...total, startMs: endMs, bytes: own.bytes - bytes, records: own.records - reported.records },
        total,
      );
      reported = total;
    }
  };
  for (const consumer of consumers) consumer.subscribe([plan.topic]);
  await Promise.all(consumers.map(readOn));
  // The silence after the last record is no part of the measurement.
  const endMs = Math.max(startMs + 1, read.records === 0 ? clock.nowMs() : read.lastMs);
  const bytes = members.reduce((sum, one) => sum + one.bytes, 0);
  return {
    total: { startMs, endMs, bytes, records: read.records, rebalanceMs: 0 },
    members: members.map((one) => ({ ...one, endMs })),
  };
}

/** `total`: what all spans until now have read, which the line names beside the rates of this one. */
export function sharedLine(span: ReadSpan, pattern: string, total: ReadSpan = span): string {
  const rates = ratesOf(span);
  return [
    javaDate(span.startMs, pattern),
    javaDate(span.endMs, pattern),
    ratesOf(total).megabytes.toFixed(4),
    rates.megabytesPerSecond.toFixed(4),
    rates.recordsPerSecond.toFixed(4),
    total.records,
    Math.round(span.endMs - span.startMs),
  ].join(', ');
}
