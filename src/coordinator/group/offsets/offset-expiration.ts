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
import type { OffsetsByTopic } from './offset-store.ts';

export function expireOffsets(context: GroupContext, groupIds: Iterable<string>): GroupResult {
  const records: GroupRecord[] = [];
  const startMs = context.clock.monotonicMs();
  for (const groupId of groupIds) {
    const group = context.groups.get(groupId);
    if (group === undefined) continue;
    for (const record of tombstonesOf(context, group, context.offsets.ofGroup(groupId, 'latest'))) records.push(record);
  }
  if (records.length > 0) {
    const tookMs = Math.round(context.clock.monotonicMs() - startMs);
    context.logger.info(
      `Generated ${records.length} tombstone records while cleaning up group metadata in ${tookMs} milliseconds.`,
    );
  }
  return { records, response: undefined, replay: true, isAtomic: false };
}

/** Returns the records that delete what has expired of a group with these offsets. */
export function tombstonesOf(context: GroupContext, group: Group, topics: OffsetsByTopic): GroupRecord[] {
  const records: GroupRecord[] = [];
  if (expireOffsetsOf(context, group, topics, records) && group.endsWithItsOffsets) records.push(...group.tombstones());
  return records;
}

/** Adds tombstones for expired offsets. Returns true if the group has no offsets left. */
function expireOffsetsOf(context: GroupContext, group: Group, topics: OffsetsByTopic, records: GroupRecord[]): boolean {
  const { offsets, config, clock } = context;
  const { groupId } = group;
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
