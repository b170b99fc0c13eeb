/** A partition's log with the configs that apply to it, as the checks of retention and compaction need it. */
import { numberOf } from '../../../admin/completeness/gap.ts';
import { partitionKey, type TopicPartition } from '../../../client/offsets.ts';
import type { Examination } from '../examination.ts';
import type { Check } from '../finding.ts';
import type { FoundRecord, RecordQuery } from './log-lookups.ts';
import { type Housekeeping, housekeepingOf, type LogConfigs } from './lookups.ts';

/** Kafka's defaults, for a broker whose configs cannot be read. */
const DEFAULTS = housekeepingOf(new Map());

export interface Log extends TopicPartition {
  readonly topicId: string;
  readonly leader: number;
  readonly start: number;
  readonly end: number;
  /** 0 if it is unknown. */
  readonly sizeBytes: number;
  /** The log at least a grace period ago. */
  readonly before: { readonly agoMs: number; readonly end: number; readonly sizeBytes: number } | undefined;
  readonly configs: LogConfigs;
  readonly broker: Housekeeping;
}

/** Leaves out the logs that are unavailable or were never written, and tiered logs, in which a search downloads segments. */
export function writtenLogs(
  { snapshot, trends: { baseline } }: Examination,
  topics: ReadonlyMap<string, LogConfigs>,
  brokers: ReadonlyMap<number, Housekeeping>,
): Log[] {
  const logs: Log[] = [];
  const agoMs = snapshot.atMs - (baseline?.atMs ?? 0);
  for (const { name: topic, id: topicId, partitions, remoteBytes } of snapshot.topics.values()) {
    const configs = topics.get(topic);
    if (configs === undefined || remoteBytes !== undefined) continue;
    const earlier = baseline?.topics.get(topic);
    for (const { partition, leader, startOffset: start, highWatermark: end, sizeBytes } of partitions) {
      if (typeof start !== 'number' || typeof end !== 'number' || end === 0) continue;
      const old = earlier?.id === topicId ? earlier.partitions[partition] : undefined;
      const before =
        typeof old?.highWatermark === 'number'
          ? { agoMs, end: old.highWatermark, sizeBytes: numberOf(old.sizeBytes) ?? 0 }
          : undefined;
      const broker = brokers.get(leader) ?? DEFAULTS;
      logs.push({
        topic,
        topicId,
        partition,
        leader,
        start,
        end,
        sizeBytes: numberOf(sizeBytes) ?? 0,
        before,
        configs,
        broker,
      });
    }
  }
  return logs;
}

export function logKey({ topic, topicId, partition }: Pick<Log, 'topic' | 'topicId' | 'partition'>): string {
  return `${topicId} ${partitionKey(topic, partition)}`;
}

/** Takes a log that was looked up, and not a copy. Returns null if it has no such record, and undefined if that is unknown. */
export type RecordOf = (log: Log) => FoundRecord | null | undefined;

/** Looks up one record in each log. `retained` is the first record that has not expired. */
export async function lookUpRecords(
  exam: Examination,
  check: Check,
  logs: readonly Log[],
  which: 'first' | 'retained' | 'newest',
): Promise<RecordOf> {
  const atOf = ({ retentionMs }: LogConfigs): RecordQuery['at'] =>
    which === 'first' ? 0 : which === 'retained' ? Math.max(0, exam.snapshot.atMs - retentionMs) : which;
  const queries = logs.map((log) => {
    const { topic, topicId, partition, configs } = log;
    return { topic, topicId, partition, at: atOf(configs), log, key: `${which} ${logKey(log)}` };
  });
  const found = await exam.lookUp('records', check, queries, ({ key }) => key);
  const byLog = new Map(queries.map(({ log, key }) => [log, found.get(key)]));
  return (log) => byLog.get(log);
}
