/** The leader's side of FetchSnapshot: returns raw chunks of a snapshot file from the requested position. */
import { ErrorCode } from '../protocol/error-codes.ts';
import type { FetchSnapshotRequest, SnapshotSlice } from './messages.ts';
import { BOOTSTRAP_SNAPSHOT, compareSnapshotIds, type SnapshotFiles } from './snapshot-files.ts';

/** The maximum chunk size of one response, even if the request allows more. */
const MAX_SLICE_BYTES = 8 << 20;

export function serveSnapshot(
  snapshots: SnapshotFiles,
  request: FetchSnapshotRequest,
): { readonly errorCode: number; readonly slice: SnapshotSlice | null } {
  const isBootstrap = compareSnapshotIds(request.id, BOOTSTRAP_SNAPSHOT) === 0;
  if (isBootstrap || !snapshots.has(request.id)) return { errorCode: ErrorCode.SNAPSHOT_NOT_FOUND, slice: null };
  const size = snapshots.sizeInBytes(request.id);
  if (request.position < 0 || request.position >= size)
    return { errorCode: ErrorCode.POSITION_OUT_OF_RANGE, slice: null };
  const bytes = snapshots.slice(request.id, request.position, Math.max(1, Math.min(request.maxBytes, MAX_SLICE_BYTES)));
  return { errorCode: ErrorCode.NONE, slice: { id: request.id, size, position: request.position, bytes } };
}
