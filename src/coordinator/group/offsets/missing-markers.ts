/**
 * Handles transactional offsets whose end marker is missing from the log. Compaction removes a marker only after all of
 * its transaction's records, so these offsets were aborted or have been overwritten, and must never take effect.
 */
import type { GroupContext } from '../group-context.ts';

/** Drops the pending offsets of a transaction that is known to have ended. */
export function dropEndedOffsets({ offsets, logger }: GroupContext, producerId: number): void {
  const dropped = offsets.transactional.end(producerId);
  for (const groupId of new Set(dropped.map(([{ group }]) => group))) {
    logger.warn(
      `[GroupId ${groupId}] Dropped pending offsets of producer ${producerId}, because the log lacks their transaction marker.`,
    );
  }
}

/**
 * Warns about offsets that have been pending for longer than a transaction may last. Age alone does not justify an
 * abort: the transaction may use two-phase commit, or its coordinator may be offline with a decided commit.
 */
export function reportHangingOffsets({ offsets, logger, clock, config, partition }: GroupContext): void {
  const overdueBeforeMs = clock.nowMs() - config.transactionMaxTimeoutMs;
  const groupIds = new Set<string>();
  for (const [{ group }, { commitTimestampMs }] of offsets.transactional.all()) {
    if (commitTimestampMs < overdueBeforeMs) groupIds.add(group);
  }
  for (const groupId of groupIds) {
    logger.warn(
      `[GroupId ${groupId}] Offsets have been pending for longer than transaction.max.timeout.ms, which blocks the ` +
        "group's consumers. The log may lack a transaction marker: run `kts transactions find-hanging --topic " +
        `__consumer_offsets --partition ${partition}\`, and then \`kts transactions abort\` for each result.`,
    );
  }
}
