/**
 * Handles a fetch offset that is out of range on the leader. A follower ahead of the leader's log end offset, after an
 * unclean election, truncates to it. A follower behind the leader's log start offset restarts its log there.
 */
import { causeText, type Logger } from '../../base/logger.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { contiguousEnd } from '../../storage/log/unified-log.ts';
import { truncateFollower } from '../partition/partition-follower.ts';
import type { FollowedPartition } from './followed-partition.ts';
import type { LeaderEndpoint } from './leader-endpoint.ts';

const LATEST = -1n;
const EARLIEST = -2n;

export interface OutOfRange {
  readonly leader: LeaderEndpoint;
  readonly followed: readonly FollowedPartition[];
  /** Whether the partition still follows this leader. Checked after every wait. */
  readonly isCurrent: (followed: FollowedPartition) => boolean;
  readonly logger: Logger;
}

/** Returns the partitions for which the leader returned no offset, or whose logs could not be truncated yet. */
export async function resetOutOfRange(range: OutOfRange): Promise<FollowedPartition[]> {
  const rejected: FollowedPartition[] = [];
  const behind: FollowedPartition[] = [];
  await listLeaderOffsets(range, { followed: range.followed, timestamp: LATEST, rejected }, (one, leaderEnd) => {
    if (leaderEnd >= one.log.logEndOffset) behind.push(one);
    else if (one.log.setAside(leaderEnd) === null) truncateToLeader(one, leaderEnd, range.logger);
    else rejected.push(one);
  });
  await listLeaderOffsets(range, { followed: behind, timestamp: EARLIEST, rejected }, (one, leaderStart) => {
    // Records that the leader has also deleted are not missing, so the records after the gap are kept.
    if (leaderStart <= contiguousEnd(one.log) || one.log.gaps.close(leaderStart)) return;
    startAtLeader(one, leaderStart, range.logger);
  });
  return rejected;
}

function truncateToLeader(one: FollowedPartition, leaderEnd: number, logger: Logger): void {
  const { log } = one;
  logger.warn(
    `Reset fetch offset for partition ${one.name} from ${log.logEndOffset} to current leader's latest offset ${leaderEnd}`,
  );
  truncateFollower(log, leaderEnd, { logger });
}

function startAtLeader(one: FollowedPartition, leaderStart: number, logger: Logger): void {
  const { log } = one;
  logger.warn(
    `Reset fetch offset for partition ${one.name} from ${log.logEndOffset} to current leader's start offset ${leaderStart}`,
  );
  log.truncateFullyAndStartAt(leaderStart);
}

interface OffsetLookup {
  readonly followed: readonly FollowedPartition[];
  readonly timestamp: bigint;
  readonly rejected: FollowedPartition[];
}

async function listLeaderOffsets(
  { leader, isCurrent, logger }: OutOfRange,
  { followed, timestamp, rejected }: OffsetLookup,
  take: (one: FollowedPartition, offset: number) => void,
): Promise<void> {
  if (followed.length === 0) return;
  const requested = new Map(followed.map((one) => [one, one.leaderEpoch]));
  const byTopic = Map.groupBy(followed, (one) => one.topic);
  const response = await leader.listOffsets(
    [...byTopic].map(([name, partitions]) => ({
      name,
      partitions: partitions.map((one) => ({
        partitionIndex: one.id,
        currentLeaderEpoch: one.leaderEpoch,
        timestamp,
      })),
    })),
  );
  const byName = new Map(response.topics.map(({ name, partitions }) => [name, partitions]));
  for (const [one, epoch] of requested) {
    if (!isCurrent(one) || one.leaderEpoch !== epoch) continue;
    const found = byName.get(one.topic)?.find(({ partitionIndex }) => partitionIndex === one.id);
    const code = found?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (found === undefined || code !== ErrorCode.NONE) {
      if (one.shouldLog(`offsets ${code}`)) {
        logger.info(`The leader of ${one.name} did not return its offsets: ${errorName(code)}`);
      }
      rejected.push(one);
      continue;
    }
    try {
      take(one, found.offset);
    } catch (error) {
      if (one.shouldLog(causeText(error))) logger.error(`${one.name} could not be truncated`, error);
      rejected.push(one);
    }
  }
}
