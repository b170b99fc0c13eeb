/** The group requests that random scenarios send, by API key. */
import {
  consumerGroupDescribeRequest,
  consumerGroupDescribeResponse,
} from '../../../../src/protocol/messages/consumer-group-describe.ts';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../../../src/protocol/messages/consumer-group-heartbeat.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../../../../src/protocol/messages/delete-groups.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../../../../src/protocol/messages/describe-groups.ts';
import { heartbeatRequest, heartbeatResponse } from '../../../../src/protocol/messages/heartbeat.ts';
import { joinGroupRequest, joinGroupResponse } from '../../../../src/protocol/messages/join-group.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../../../../src/protocol/messages/leave-group.ts';
import { listGroupsRequest, listGroupsResponse } from '../../../../src/protocol/messages/list-groups.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../../../src/protocol/messages/offset-commit.ts';
import { offsetDeleteRequest, offsetDeleteResponse } from '../../../../src/protocol/messages/offset-delete.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../../../src/protocol/messages/offset-fetch.ts';
import {
  shareGroupHeartbeatRequest,
  shareGroupHeartbeatResponse,
} from '../../../../src/protocol/messages/share-group-heartbeat.ts';
import {
  streamsGroupHeartbeatRequest,
  streamsGroupHeartbeatResponse,
} from '../../../../src/protocol/messages/streams-group-heartbeat.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../../src/protocol/messages/sync-group.ts';
import type { Message } from '../../../../src/protocol/schema.ts';

export const API = {
  offsetCommit: 8,
  offsetFetch: 9,
  joinGroup: 11,
  heartbeat: 12,
  leaveGroup: 13,
  syncGroup: 14,
  describeGroups: 15,
  listGroups: 16,
  deleteGroups: 42,
  offsetDelete: 47,
  consumerHeartbeat: 68,
  consumerDescribe: 69,
  shareHeartbeat: 76,
  streamsHeartbeat: 88,
} as const;

export const MESSAGES: ReadonlyMap<number, readonly [Message, Message]> = new Map([
  [API.offsetCommit, [offsetCommitRequest, offsetCommitResponse]],
  [API.offsetFetch, [offsetFetchRequest, offsetFetchResponse]],
  [API.joinGroup, [joinGroupRequest, joinGroupResponse]],
  [API.heartbeat, [heartbeatRequest, heartbeatResponse]],
  [API.leaveGroup, [leaveGroupRequest, leaveGroupResponse]],
  [API.syncGroup, [syncGroupRequest, syncGroupResponse]],
  [API.describeGroups, [describeGroupsRequest, describeGroupsResponse]],
  [API.listGroups, [listGroupsRequest, listGroupsResponse]],
  [API.deleteGroups, [deleteGroupsRequest, deleteGroupsResponse]],
  [API.offsetDelete, [offsetDeleteRequest, offsetDeleteResponse]],
  [API.consumerHeartbeat, [consumerGroupHeartbeatRequest, consumerGroupHeartbeatResponse]],
  [API.consumerDescribe, [consumerGroupDescribeRequest, consumerGroupDescribeResponse]],
  [API.shareHeartbeat, [shareGroupHeartbeatRequest, shareGroupHeartbeatResponse]],
  [API.streamsHeartbeat, [streamsGroupHeartbeatRequest, streamsGroupHeartbeatResponse]],
] as const as never);
