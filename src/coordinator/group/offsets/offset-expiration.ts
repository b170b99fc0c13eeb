/**
 * Finds offsets older than offsets.retention.minutes (KIP-211), and the groups that are deleted with them:
 * - In an empty group, retention starts when it became empty (or at each commit, if that is unknown).
 * - In a stable consumer group, only unsubscribed topics expire, and retention starts at their commit.
 * - In a group that never had members, retention starts at each commit.
 *
 * An offset committed with its own retention time expires at that time instead.
 */
import { expiryTimeMs } from '../../../runtime/scheduling/expiry-time.ts';
import type { Group } from '../group.ts';
import type { GroupContext, GroupResult } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';

export function expireOffsets(context: GroupContext): GroupResult {
  const records: GroupRecord[] = [];
  const startMs = context.clock.monotonicMs();
  for (const group of context.groups.all()) {
    if (context.groups.get(group.groupId) !== group) continue;
    if (expireOffsetsOf(context, group, records) && group.endsWithItsOffsets) records.push(...group.tombstones());
  }
  if (records.length > 0) {
    const tookMs = Math.round(context.clock.monotonicMs() - startMs);
    context.logger.info(
      `Generated ${records.length} tombstone records while cleaning up group metadata in ${tookMs} milliseconds.`,
    );
  }
  return { records, response: undefined, replay: true, isAtomic: false };
}

/** Adds tombstones for expired offsets. Returns true if the group has no offsets left. */
function expireOffsetsOf(context: GroupContext, group: Group, records: GroupRecord[]): boolean {
  const { offsets, config, clock } = context;
  const { groupId } = group;
  const topics = offsets.ofGroup(groupId, 'latest');
  const hasOpenTransaction = offsets.transactional.isGroupOpen(groupId);
  if (topics.size === 0) return !hasOpenTransaction;
  const startOf = group.retentionStart();
  if (startOf === null) return false;
  const nowMs = expiryTimeMs(clock);
  let allExpired = true;
  for (const [topic, partitions] of topics) {
    if (group.isSubscribedTo(topic)) {
      allExpired = false;
      continue;
    }
    for (const [partition, offset] of partitions) {
      const key = { group: groupId, topic, partition };
      const isExpired =
        offset.expireTimestampMs === -1
          ? nowMs - startOf(offset) >= config.offsetsRetentionMs
          : nowMs >= offset.expireTimestampMs;
      if (isExpired && !offsets.transactional.isOpen(key)) records.push({ kind: 'offset-commit', ...key, value: null });
      else allExpired = false;
    }
  }
  return allExpired && !hasOpenTransaction;
}
