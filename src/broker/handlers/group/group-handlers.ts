/** The API table rows for the group APIs. */
import type { ApiRow } from '../../../network/server/handler.ts';
import { consumerGroupDescribeRow, consumerGroupHeartbeatRow } from './consumer-groups.ts';
import { deleteGroupsRow } from './delete-groups.ts';
import { describeGroupsRow } from './describe-groups.ts';
import { findCoordinatorRow } from './find-coordinator.ts';
import type { GroupHandlerDeps } from './group-handler-deps.ts';
import { heartbeatRow } from './heartbeat.ts';
import { joinGroupRow } from './join-group.ts';
import { leaveGroupRow } from './leave-group.ts';
import { listGroupsRow } from './list-groups.ts';
import { offsetCommitRow } from './offset-commit.ts';
import { offsetDeleteRow } from './offset-delete.ts';
import { offsetFetchRow } from './offset-fetch.ts';
import {
  alterShareGroupOffsetsRow,
  deleteShareGroupOffsetsRow,
  describeShareGroupOffsetsRow,
} from './share-group-offsets.ts';
import { shareGroupDescribeRow, shareGroupHeartbeatRow } from './share-groups.ts';
import { streamsGroupRows } from './streams-groups.ts';
import { syncGroupRow } from './sync-group.ts';
import { txnOffsetCommitRow } from './txn-offset-commit.ts';

export function groupHandlers(deps: GroupHandlerDeps): ApiRow[] {
  return [
    findCoordinatorRow(deps),
    joinGroupRow(deps),
    syncGroupRow(deps),
    heartbeatRow(deps),
    leaveGroupRow(deps),
    offsetCommitRow(deps),
    txnOffsetCommitRow(deps),
    offsetFetchRow(deps),
    offsetDeleteRow(deps),
    listGroupsRow(deps),
    describeGroupsRow(deps),
    deleteGroupsRow(deps),
    consumerGroupHeartbeatRow(deps),
    consumerGroupDescribeRow(deps),
    ...streamsGroupRows(deps),
    shareGroupHeartbeatRow(deps),
    shareGroupDescribeRow(deps),
    describeShareGroupOffsetsRow(deps),
    alterShareGroupOffsetsRow(deps),
    deleteShareGroupOffsetsRow(deps),
  ];
}
