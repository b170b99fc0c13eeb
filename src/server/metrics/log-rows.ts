/** The logs on the disks of this node: those of its broker's replicas, and the metadata log. */
import type { LogManager } from '../../storage/directories/log-manager.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { QuorumNode } from '../quorum/quorum-node.ts';
import { type Metric, metricsOf } from './metric.ts';

export interface MeasuredLogs {
  readonly quorum: QuorumNode;
  /** Null on a node that is only a controller. */
  readonly manager: LogManager | null;
}

const { gauge, summary } = metricsOf<MeasuredLogs>();

function* all({ quorum, manager }: MeasuredLogs): Generator<UnifiedLog> {
  yield quorum.metadataLog;
  if (manager !== null) yield* manager.logs();
}

const perLog = (name: string, help: string, value: (log: UnifiedLog) => number): Metric<MeasuredLogs> =>
  gauge(`kafka.log:type=Log,name=${name},topic=*,partition=*`, help, function* (logs) {
    for (const log of all(logs)) yield [value(log), log.topic, log.partition];
  });

export const LOG_ROWS: readonly Metric<MeasuredLogs>[] = [
  perLog('Size', 'Bytes of records.', (log) => log.sizeInBytes),
  perLog('LogStartOffset', 'The first offset that can be read.', (log) => log.logStartOffset),
  perLog('LogEndOffset', 'The offset of the next record.', (log) => log.logEndOffset),
  perLog('NumLogSegments', 'Segments.', (log) => log.segments.length),
  gauge('kafka.log:type=LogManager,name=OfflineLogDirectoryCount', 'Log directories that have failed.', (logs) => {
    return logs.manager?.directories.filter(({ offline }) => offline).length ?? null;
  }),
  gauge(
    'kafka.log:type=LogManager,name=LogDirectoryOffline,logDirectory=*',
    '1 for a log directory that has failed.',
    ({ manager }) => manager?.directories.map(({ offline, path }) => [Number(offline), path] as const) ?? null,
  ),
  gauge(
    'kafka.log:type=LogManager,name=CordonedLogDirectoryCount',
    'Log directories that get no new replicas.',
    (logs) => logs.manager?.directories.filter(({ isCordoned }) => isCordoned).length ?? null,
  ),
  gauge(
    'kafka.log:type=LogManager,name=LogDirectoryCordoned,logDirectory=*',
    '1 for a log directory that gets no new replicas.',
    ({ manager }) => manager?.directories.map(({ isCordoned, path }) => [Number(isCordoned), path] as const) ?? null,
  ),
  summary(
    'kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs',
    'How long the flushes of logs to the disk take, in milliseconds.',
    ({ quorum }) => quorum.flushTimes,
  ),
];
