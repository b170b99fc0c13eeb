/** Opens a broker's log directories according to its configuration. */

import type { AssertionFailure } from '../../base/assert.ts';
import type { Logger } from '../../base/logger.ts';
import { isSamePath } from '../../base/same-path.ts';
import { UNASSIGNED_DIR, type Uuid } from '../../base/uuid.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { SET_ASIDE_BYTES, SET_ASIDE_MS, ZERO_COPY } from '../../config/keys/kts-keys.ts';
import type { MemoryShares } from '../../config/memory-budget.ts';
import { topicConfig } from '../../config/topic-config.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { CleanerSettings } from '../../storage/cleaner/cleaner-settings.ts';
import { LogManager } from '../../storage/directories/log-manager.ts';
import type { DirectoryFailure, ProducerSettings } from '../../storage/directories/log-manager-options.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';

export interface BrokerLogsOptions {
  readonly config: BrokerConfig;
  readonly memory: MemoryShares;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly onDirectoryFailure: (failure: DirectoryFailure) => void;
  readonly onBug: (failure: AssertionFailure) => void;
}

export function cleanerSettings(config: BrokerConfig, memory: MemoryShares): CleanerSettings {
  return {
    isEnabled: config['log.cleaner.enable'],
    threads: config['log.cleaner.threads'],
    ioMaxBytesPerSecond: config['log.cleaner.io.max.bytes.per.second'],
    dedupeBufferBytes: memory.compactionBytes,
    ioBufferBytes: config['log.cleaner.io.buffer.size'],
    loadFactor: config['log.cleaner.io.buffer.load.factor'],
    backoffMs: config['log.cleaner.backoff.ms'],
  };
}

/** Applies `cordoned.log.dirs`. Returns true if anything changed. */
export function cordonDirectories({ directories }: LogManager, config: BrokerConfig): boolean {
  const cordoned = config['cordoned.log.dirs'] ?? [];
  let hasChanged = false;
  for (const directory of directories) {
    const isCordoned = cordoned.some((entry) => entry === '*' || isSamePath(entry, directory.path));
    if (isCordoned !== directory.isCordoned) hasChanged = true;
    directory.isCordoned = isCordoned;
  }
  return hasChanged;
}

/** Locks the directories, recovers the logs that need it and removes the clean-shutdown markers. */
export async function openBrokerLogs({
  config,
  memory,
  runtime,
  logger,
  onDirectoryFailure,
  onBug,
}: BrokerLogsOptions): Promise<LogManager> {
  // Until its topic's configuration is known, any log may be tiered, and must keep its start offset and leader epochs.
  const defaults = { ...topicConfig(config), isTiered: config.hasRemoteStorage };
  const logs = await LogManager.open({
    directories: config.logDirs,
    ...runtime,
    logger,
    // Each log gets its topic's own configuration as soon as the metadata is known.
    configOf: () => defaults,
    defersLogs: true,
    asksPageCache: config[ZERO_COPY],
    setAsideLimits:
      config[SET_ASIDE_BYTES] === 0
        ? undefined
        : { maxBytes: config[SET_ASIDE_BYTES], retentionMs: config[SET_ASIDE_MS] },
    stallTimeoutMs: config.stallTimeoutMs,
    onDirectoryFailure,
    onBug,
    intervals: {
      initialTaskDelayMs: config['log.initial.task.delay.ms'],
      retentionCheckMs: config['log.retention.check.interval.ms'],
      flushSchedulerMs: config['log.flush.scheduler.interval.ms'],
      offsetCheckpointMs: config['log.flush.offset.checkpoint.interval.ms'],
      highWatermarkCheckpointMs: config['replica.high.watermark.checkpoint.interval.ms'],
      producerExpiryCheckMs: config['producer.id.expiration.check.interval.ms'],
    },
    producerSettings: producerSettings(config),
    pendingWriteBytes: memory.pendingWriteBytes,
    cleaner: cleanerSettings(config, memory),
  });
  cordonDirectories(logs, config);
  return logs;
}

export function producerSettings(config: BrokerConfig): ProducerSettings {
  return {
    idExpirationMs: config['producer.id.expiration.ms'],
    verifiesTransactions: config['transaction.partition.verification.enable'],
  };
}

/** The directory that the metadata assigns to a log, or null if this broker has no such replica. */
export function assignedDirectory(image: MetadataImage, nodeId: number, log: UnifiedLog): Uuid | null {
  const topic = image.topics.byName(log.topic);
  const state = topic?.id === log.topicId ? topic.partitions[log.partition] : undefined;
  return state?.replicas.includes(nodeId)
    ? (state.directories[state.replicas.indexOf(nodeId)] ?? UNASSIGNED_DIR)
    : null;
}
