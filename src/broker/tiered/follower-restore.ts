/**
 * Finds the state at which a follower continues when its leader has the records that it needs only in remote storage:
 * the end of a remote segment, with that segment's leader epochs and producer snapshot.
 */

import { causeText } from '../../base/logger.ts';
import { isMissingOrCorrupt } from '../../object-store/object-store.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { decodeEpochCheckpoint } from '../../storage/directories/checkpoint-file.ts';
import type { RemoteStart } from '../../storage/log/open-log-options.ts';
import { encodeDeletedBatches } from '../../storage/producers/deleted-batches.ts';
import { decodeProducerSnapshot } from '../../storage/producers/producer-snapshot.ts';
import { addRemoteBatches } from '../../storage/remote/remote-producers.ts';
import { epochAt, type RemoteSegment } from '../../storage/remote/remote-segments.ts';
import { INDEXES_OBJECT, objectKey, readIndex, readManifest } from '../../storage/remote/segment-objects.ts';
import {
  EARLIEST,
  EARLIEST_LOCAL,
  LATEST_TIERED,
  type LedPartition,
  leaderEndOfEpoch,
  listLeaderOffset,
} from './leader-requests.ts';
import { ClusterError } from './problems.ts';
import type { TieredLog } from './tiered-log.ts';

/** Resolves to null if the leader no longer has records only in remote storage. */
export async function findRemoteStart(tiered: TieredLog): Promise<RemoteStart | null> {
  const { context, log, owner } = tiered;
  const { topic, id, leader, leaderEpoch } = tiered.partition;
  const led: LedPartition = { topic, id, leader, leaderEpoch };
  const skipsCopied = context.services.config['follower.fetch.last.tiered.offset.enable'] && log.sizeInBytes === 0;
  const [logStartOffset, localStartOffset, lastTiered] = await Promise.all([
    listLeaderOffset(context, led, EARLIEST),
    listLeaderOffset(context, led, EARLIEST_LOCAL),
    skipsCopied ? listLeaderOffset(context, led, LATEST_TIERED) : -1,
  ]);
  if (localStartOffset <= logStartOffset) return null;
  await context.metadata.sync(owner);
  const offset = Math.max(localStartOffset - 1, lastTiered);
  let failure: unknown = new ClusterError(ErrorCode.OFFSET_NOT_AVAILABLE, `no remote segment has offset ${offset}`);
  // After an unclean election, or if an object is lost, only the copy of the leader's first local segment may serve.
  const candidates = new Set(
    [offset, localStartOffset].flatMap((boundary) => [...tiered.segments.containing(boundary)]),
  );
  for (const segment of candidates) {
    // The segment is part of the leader's log if its last record is.
    const epoch = epochAt(segment, segment.endOffset);
    const end = await leaderEndOfEpoch(context, led, epoch);
    if (end.leaderEpoch !== epoch || end.endOffset <= segment.endOffset) continue;
    try {
      return { logStartOffset, ...(await stateAfter(tiered, segment)) };
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

export async function stateAfter(
  { context, partition, segments }: TieredLog,
  segment: RemoteSegment,
): Promise<Omit<RemoteStart, 'logStartOffset'>> {
  const { store } = context;
  const { indexes } = await readManifest(store, segment);
  const [snapshot, checkpoint] = await Promise.all([
    readIndex(store, segment, indexes.producerSnapshot),
    readIndex(store, segment, indexes.leaderEpoch),
  ]);
  const key = objectKey(segment, INDEXES_OBJECT);
  // The log would silently drop a corrupt snapshot.
  const producers = decodeProducerSnapshot(snapshot, key)
    .filter(({ batches }) => batches.mayHaveOlder)
    .toArray();
  const earlier = decodeEpochCheckpoint(checkpoint.toString(), key).filter(
    ({ startOffset }) => startOffset < segment.startOffset,
  );
  const start = { localStartOffset: segment.endOffset + 1, epochs: [...earlier, ...segment.epochs] };
  const warn = (message: string): void => context.logger.warn(`${partition.name}: ${message}`);
  try {
    await addRemoteBatches(context.files, segments, start, producers);
  } catch (error) {
    // A lost segment must not keep the replica out of the ISR.
    if (!isMissingOrCorrupt(error)) throw error;
    warn(`a retry of a batch before offset ${start.localStartOffset} may be written again: ${causeText(error)}`);
  }
  const extended = producers.filter(({ batches }) => batches.length > 1);
  return { ...start, snapshot, recentBatches: encodeDeletedBatches(extended, start.localStartOffset, warn) };
}
