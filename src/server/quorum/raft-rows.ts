/** The requests that quorum nodes send to each other on the controller listener. */
import { type ApiRow, apiRow, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { addRaftVoterRequest, addRaftVoterResponse } from '../../protocol/messages/add-raft-voter.ts';
import { beginQuorumEpochRequest, beginQuorumEpochResponse } from '../../protocol/messages/begin-quorum-epoch.ts';
import { endQuorumEpochRequest, endQuorumEpochResponse } from '../../protocol/messages/end-quorum-epoch.ts';
import { fetchRequest, fetchResponse } from '../../protocol/messages/fetch.ts';
import { fetchSnapshotRequest, fetchSnapshotResponse } from '../../protocol/messages/fetch-snapshot.ts';
import { removeRaftVoterRequest, removeRaftVoterResponse } from '../../protocol/messages/remove-raft-voter.ts';
import { updateRaftVoterRequest, updateRaftVoterResponse } from '../../protocol/messages/update-raft-voter.ts';
import { voteRequest, voteResponse } from '../../protocol/messages/vote.ts';
import type { RaftRequest, RaftResponse } from '../../raft/messages.ts';
import {
  addVoterMessageOf,
  beginMessageOf,
  endMessageOf,
  epochResponseOf,
  fetchMessageOf,
  fetchResponseOf,
  removeVoterMessageOf,
  snapshotMessageOf,
  snapshotResponseOf,
  updateVoterMessageOf,
  updateVoterResponseOf,
  voteMessageOf,
  voteResponseOf,
  voterResponseOf,
} from './raft-wire.ts';

export interface RaftRowsOptions {
  handle(message: RaftRequest): RaftResponse | Promise<RaftResponse>;
}

function failure(errorCode: number, errorMessage: string | null = null): RaftResponse {
  return { errorCode, errorMessage, leaderId: -1, epoch: -1, nodes: [] };
}

const emptyElection = (errorCode: number) => ({ errorCode, topics: [], nodeEndpoints: [] });
const emptyFetch = (errorCode: number) => ({
  throttleTimeMs: 0,
  errorCode,
  sessionId: 0,
  responses: [],
  nodeEndpoints: [],
});
const emptySnapshot = (errorCode: number) => ({ throttleTimeMs: 0, errorCode, topics: [], nodeEndpoints: [] });

/** The leader's address was added in a later version of each response. Kafka before 3.9 requests earlier versions. */
function inVersion<Reply extends { readonly nodeEndpoints: readonly unknown[] }>(
  { apiVersion }: RequestContext,
  reply: Reply,
  addressesSince = 1,
): Reply {
  return apiVersion < addressesSince ? { ...reply, nodeEndpoints: [] } : reply;
}

function electionRows(raft: RaftRowsOptions): ApiRow[] {
  return [
    apiRow({
      request: voteRequest,
      response: voteResponse,
      handle: async (request, context) => {
        const message = voteMessageOf(request);
        return message === null
          ? emptyElection(ErrorCode.INVALID_REQUEST)
          : inVersion(context, voteResponseOf(await raft.handle(message)));
      },
      errorResponse: (_request, errorCode) => emptyElection(errorCode),
    }),
    apiRow({
      request: beginQuorumEpochRequest,
      response: beginQuorumEpochResponse,
      handle: async (request, context) => {
        const message = beginMessageOf(request);
        return message === null
          ? emptyElection(ErrorCode.INVALID_REQUEST)
          : inVersion(context, epochResponseOf(await raft.handle(message)));
      },
      errorResponse: (_request, errorCode) => emptyElection(errorCode),
    }),
    apiRow({
      request: endQuorumEpochRequest,
      response: endQuorumEpochResponse,
      handle: async (request, context) => {
        const message = endMessageOf(request);
        return message === null
          ? emptyElection(ErrorCode.INVALID_REQUEST)
          : inVersion(context, epochResponseOf(await raft.handle(message)));
      },
      errorResponse: (_request, errorCode) => emptyElection(errorCode),
    }),
  ];
}

function replicationRows(raft: RaftRowsOptions): ApiRow[] {
  return [
    apiRow({
      request: fetchRequest,
      response: fetchResponse,
      handle: async (request, context) => {
        const message = fetchMessageOf(request);
        return message === null
          ? emptyFetch(ErrorCode.INVALID_REQUEST)
          : inVersion(context, fetchResponseOf(await raft.handle(message)), 16);
      },
      errorResponse: (_request, errorCode) => emptyFetch(errorCode),
    }),
    apiRow({
      request: fetchSnapshotRequest,
      response: fetchSnapshotResponse,
      handle: async (request, context) => {
        const message = snapshotMessageOf(request);
        return message === null
          ? emptySnapshot(ErrorCode.INVALID_REQUEST)
          : inVersion(context, snapshotResponseOf(message, await raft.handle(message)));
      },
      errorResponse: (_request, errorCode) => emptySnapshot(errorCode),
    }),
  ];
}

function membershipRows(raft: RaftRowsOptions): ApiRow[] {
  return [
    apiRow({
      request: addRaftVoterRequest,
      response: addRaftVoterResponse,
      handle: async (request) => voterResponseOf(await raft.handle(addVoterMessageOf(request))),
      errorResponse: (_request, errorCode, message) => voterResponseOf(failure(errorCode, message)),
    }),
    apiRow({
      request: removeRaftVoterRequest,
      response: removeRaftVoterResponse,
      handle: async (request) => voterResponseOf(await raft.handle(removeVoterMessageOf(request))),
      errorResponse: (_request, errorCode, message) => voterResponseOf(failure(errorCode, message)),
    }),
    apiRow({
      request: updateRaftVoterRequest,
      response: updateRaftVoterResponse,
      handle: async (request) => updateVoterResponseOf(await raft.handle(updateVoterMessageOf(request))),
      errorResponse: (_request, errorCode) => updateVoterResponseOf(failure(errorCode)),
    }),
  ];
}

export function raftRows(raft: RaftRowsOptions): ApiRow[] {
  return [...electionRows(raft), ...replicationRows(raft), ...membershipRows(raft)];
}
