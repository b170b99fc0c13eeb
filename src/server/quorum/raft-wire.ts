/** Translates raft's messages to and from Kafka's requests and responses, each of which concerns a single partition. */
import { METADATA_TOPIC_ID, ZERO_UUID } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { AddRaftVoterRequest, AddRaftVoterResponse } from '../../protocol/messages/add-raft-voter.ts';
import type { BeginQuorumEpochRequest, BeginQuorumEpochResponse } from '../../protocol/messages/begin-quorum-epoch.ts';
import type { EndQuorumEpochRequest } from '../../protocol/messages/end-quorum-epoch.ts';
import type { FetchRequest, FetchResponse } from '../../protocol/messages/fetch.ts';
import type { FetchSnapshotRequest, FetchSnapshotResponse } from '../../protocol/messages/fetch-snapshot.ts';
import type { RemoveRaftVoterRequest } from '../../protocol/messages/remove-raft-voter.ts';
import type { UpdateRaftVoterRequest, UpdateRaftVoterResponse } from '../../protocol/messages/update-raft-voter.ts';
import type { VoteRequest, VoteResponse } from '../../protocol/messages/vote.ts';
import type { OffsetAndEpoch } from '../../raft/log/raft-log.ts';
import type * as raft from '../../raft/messages.ts';
import { METADATA_TOPIC } from './metadata-log.ts';

const NO_BYTES = new Uint8Array(0);

/** Returns the metadata partition of a message, or null if the message names another partition or several. */
function only<P>(
  topics: readonly { readonly partitions: readonly P[] }[],
  isMetadata: (topic: never, partition: never) => boolean,
): P | null {
  const [topic, ...otherTopics] = topics;
  const [partition, ...others] = topic?.partitions ?? [];
  if (topic === undefined || partition === undefined || otherTopics.length > 0 || others.length > 0) return null;
  return isMetadata(topic as never, partition as never) ? partition : null;
}

const byTopicName = (topic: { topicName: string }, partition: { partitionIndex: number }): boolean =>
  topic.topicName === METADATA_TOPIC && partition.partitionIndex === 0;

/** Returns the result for a response that is not about the metadata log. */
function unreadable(errorCode: number): raft.RaftResponse {
  const code = errorCode === ErrorCode.NONE ? ErrorCode.UNKNOWN_SERVER_ERROR : errorCode;
  return { errorCode: code, errorMessage: null, leaderId: -1, epoch: -1, nodes: [] };
}

interface ElectionResponse {
  readonly errorCode: number;
  readonly topics: readonly {
    readonly topicName: string;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly errorCode: number;
      readonly leaderId: number;
      readonly leaderEpoch: number;
    }[];
  }[];
  readonly nodeEndpoints: readonly { readonly nodeId: number; readonly host: string; readonly port: number }[];
}

function nodesOf(endpoints: ElectionResponse['nodeEndpoints']): raft.RaftResponse['nodes'] {
  return endpoints.map(({ nodeId: id, host, port }) => ({ id, host, port }));
}

function parseElectionResponse(response: ElectionResponse): raft.RaftResponse {
  const partition = only(response.topics, byTopicName);
  if (response.errorCode !== ErrorCode.NONE || partition === null) return unreadable(response.errorCode);
  const { errorCode, leaderId, leaderEpoch: epoch } = partition;
  return { errorCode, errorMessage: null, leaderId, epoch, nodes: nodesOf(response.nodeEndpoints) };
}

function nodeEndpoints(reply: raft.RaftResponse) {
  return reply.nodes.map(({ id: nodeId, host, port }) => ({ nodeId, host, port }));
}

/** Reports whether the error applies to the whole request rather than to its partition. */
function topLevelError(code: number): boolean {
  return code === ErrorCode.INCONSISTENT_CLUSTER_ID || code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}

// Vote.

export function voteRequestOf(message: raft.VoteRequest) {
  const partition = {
    partitionIndex: 0,
    replicaEpoch: message.epoch,
    replicaId: message.candidate.id,
    replicaDirectoryId: message.candidate.directoryId,
    voterDirectoryId: message.voter.directoryId,
    lastOffsetEpoch: message.lastEpoch,
    lastOffset: message.endOffset,
    preVote: message.preVote,
  };
  return {
    clusterId: message.clusterId,
    voterId: message.voter.id,
    topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
  };
}

export function voteMessageOf(request: VoteRequest): raft.VoteRequest | null {
  const partition = only(request.topics, byTopicName);
  if (partition === null) return null;
  return {
    kind: 'vote',
    clusterId: request.clusterId,
    voter: { id: request.voterId, directoryId: partition.voterDirectoryId },
    epoch: partition.replicaEpoch,
    candidate: { id: partition.replicaId, directoryId: partition.replicaDirectoryId },
    lastEpoch: partition.lastOffsetEpoch,
    endOffset: partition.lastOffset,
    preVote: partition.preVote,
  };
}

export function voteResponseOf(reply: raft.RaftResponse): Parameters<typeof parseVoteResponse>[0] {
  if (topLevelError(reply.errorCode)) return { errorCode: reply.errorCode, topics: [], nodeEndpoints: [] };
  const { errorCode, leaderId, epoch: leaderEpoch, granted = false } = reply;
  const partition = { partitionIndex: 0, errorCode, leaderId, leaderEpoch, voteGranted: granted };
  return {
    errorCode: ErrorCode.NONE,
    topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
    nodeEndpoints: nodeEndpoints(reply),
  };
}

export function parseVoteResponse(response: VoteResponse): raft.RaftResponse {
  const granted = response.topics[0]?.partitions[0]?.voteGranted ?? false;
  return { ...parseElectionResponse(response), granted };
}

// BeginQuorumEpoch and EndQuorumEpoch.

export function beginRequestOf(message: raft.BeginQuorumEpochRequest) {
  const { voter, leaderId, epoch: leaderEpoch, endpoints: leaderEndpoints } = message;
  const partition = { partitionIndex: 0, voterDirectoryId: voter.directoryId, leaderId, leaderEpoch };
  return {
    clusterId: message.clusterId,
    voterId: voter.id,
    topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
    leaderEndpoints,
  };
}

export function beginMessageOf(request: BeginQuorumEpochRequest): raft.BeginQuorumEpochRequest | null {
  const partition = only(request.topics, byTopicName);
  if (partition === null) return null;
  return {
    kind: 'begin',
    clusterId: request.clusterId,
    voter: { id: request.voterId, directoryId: partition.voterDirectoryId },
    leaderId: partition.leaderId,
    epoch: partition.leaderEpoch,
    endpoints: request.leaderEndpoints,
  };
}

export function endRequestOf(message: raft.EndQuorumEpochRequest) {
  const partition = {
    partitionIndex: 0,
    leaderId: message.leaderId,
    leaderEpoch: message.epoch,
    preferredSuccessors: message.candidates.map(({ id }) => id),
    preferredCandidates: message.candidates.map(({ id, directoryId }) => ({
      candidateId: id,
      candidateDirectoryId: directoryId,
    })),
  };
  return {
    clusterId: message.clusterId,
    topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
    leaderEndpoints: [],
  };
}

export function endMessageOf(request: EndQuorumEpochRequest): raft.EndQuorumEpochRequest | null {
  const partition = only(request.topics, byTopicName);
  if (partition === null) return null;
  const byId = partition.preferredSuccessors.map((id) => ({ id, directoryId: ZERO_UUID }));
  const byKey = partition.preferredCandidates.map(({ candidateId: id, candidateDirectoryId: directoryId }) => ({
    id,
    directoryId,
  }));
  return {
    kind: 'end',
    clusterId: request.clusterId,
    leaderId: partition.leaderId,
    epoch: partition.leaderEpoch,
    candidates: byKey.length > 0 ? byKey : byId,
  };
}

/** Builds the response to BeginQuorumEpoch or EndQuorumEpoch, which have the same shape. */
export function epochResponseOf(reply: raft.RaftResponse): BeginQuorumEpochResponse {
  if (topLevelError(reply.errorCode)) return { errorCode: reply.errorCode, topics: [], nodeEndpoints: [] };
  const { errorCode, leaderId, epoch: leaderEpoch } = reply;
  return {
    errorCode: ErrorCode.NONE,
    topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0, errorCode, leaderId, leaderEpoch }] }],
    nodeEndpoints: nodeEndpoints(reply),
  };
}

export const parseEpochResponse: (response: BeginQuorumEpochResponse) => raft.RaftResponse = parseElectionResponse;

// Fetch.

const REPLICA_STATE_SINCE = 15;

export function fetchRequestOf(message: raft.FetchRequest, version: number) {
  const { id: replicaId } = message.replica;
  const partition = {
    partition: 0,
    currentLeaderEpoch: message.epoch,
    fetchOffset: message.offset,
    lastFetchedEpoch: message.lastEpoch,
    logStartOffset: -1,
    partitionMaxBytes: 0,
    replicaDirectoryId: message.replica.directoryId,
    ...(message.highWatermark === null ? {} : { highWatermark: BigInt(message.highWatermark) }),
  };
  return {
    clusterId: message.clusterId,
    ...(version < REPLICA_STATE_SINCE ? { replicaId } : { replicaState: { replicaId, replicaEpoch: -1 } }),
    maxWaitMs: message.maxWaitMs,
    minBytes: 0,
    maxBytes: message.maxBytes,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions: [partition] }],
    forgottenTopicsData: [],
  };
}

const byTopicId = (topic: { topic: string; topicId: string }, partition: object): boolean => {
  const index =
    'partition' in partition ? partition.partition : (partition as { partitionIndex?: number }).partitionIndex;
  return (topic.topicId === METADATA_TOPIC_ID || topic.topic === METADATA_TOPIC) && index === 0;
};

export function fetchMessageOf(request: FetchRequest): raft.FetchRequest | null {
  const partition = only(request.topics, byTopicId);
  if (partition === null) return null;
  const { highWatermark } = partition;
  const id = request.replicaState.replicaId >= 0 ? request.replicaState.replicaId : request.replicaId;
  return {
    kind: 'fetch',
    clusterId: request.clusterId,
    replica: { id, directoryId: partition.replicaDirectoryId },
    epoch: partition.currentLeaderEpoch,
    offset: partition.fetchOffset,
    lastEpoch: partition.lastFetchedEpoch,
    highWatermark: highWatermark > BigInt(Number.MAX_SAFE_INTEGER) ? null : Number(highWatermark),
    maxBytes: request.maxBytes,
    maxWaitMs: request.maxWaitMs,
  };
}

const toTag = (end: OffsetAndEpoch | null) => ({ epoch: end?.epoch ?? -1, endOffset: end?.offset ?? -1 });

export function fetchResponseOf(reply: raft.RaftResponse) {
  const head = { throttleTimeMs: 0, sessionId: 0 };
  if (topLevelError(reply.errorCode)) {
    return { ...head, errorCode: reply.errorCode, responses: [], nodeEndpoints: [] };
  }
  const { fetched } = reply;
  const partition = {
    partitionIndex: 0,
    errorCode: reply.errorCode,
    highWatermark: fetched?.highWatermark ?? -1,
    lastStableOffset: -1,
    logStartOffset: fetched?.logStartOffset ?? -1,
    divergingEpoch: toTag(fetched?.diverging ?? null),
    currentLeader: { leaderId: reply.leaderId, leaderEpoch: reply.epoch },
    snapshotId: fetched?.snapshotId ?? { endOffset: -1, epoch: -1 },
    abortedTransactions: [],
    preferredReadReplica: -1,
    records: fetched?.records ?? NO_BYTES,
  };
  return {
    ...head,
    errorCode: ErrorCode.NONE,
    responses: [{ topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions: [partition] }],
    nodeEndpoints: nodeEndpoints(reply).map((node) => ({ ...node, rack: null })),
  };
}

export function parseFetchResponse(response: FetchResponse): raft.RaftResponse {
  const partition = only(response.responses, byTopicId);
  if (response.errorCode !== ErrorCode.NONE || partition === null) return unreadable(response.errorCode);
  const { divergingEpoch, snapshotId, currentLeader } = partition;
  return {
    errorCode: partition.errorCode,
    errorMessage: null,
    leaderId: currentLeader.leaderId,
    epoch: currentLeader.leaderEpoch,
    nodes: nodesOf(response.nodeEndpoints),
    fetched: {
      highWatermark: partition.highWatermark,
      logStartOffset: partition.logStartOffset,
      diverging: divergingEpoch.epoch < 0 ? null : { epoch: divergingEpoch.epoch, offset: divergingEpoch.endOffset },
      snapshotId: snapshotId.endOffset < 0 || snapshotId.epoch < 0 ? null : snapshotId,
      records: (partition.records as Uint8Array | null) ?? NO_BYTES,
    },
  };
}

// FetchSnapshot.

export function snapshotRequestOf(message: raft.FetchSnapshotRequest) {
  const partition = {
    partition: 0,
    currentLeaderEpoch: message.epoch,
    snapshotId: message.id,
    position: message.position,
    replicaDirectoryId: message.replica.directoryId,
  };
  return {
    clusterId: message.clusterId,
    replicaId: message.replica.id,
    maxBytes: message.maxBytes,
    topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
  };
}

const byName = (topic: { name: string }, partition: object): boolean => {
  const index = 'partition' in partition ? partition.partition : (partition as { index?: number }).index;
  return topic.name === METADATA_TOPIC && index === 0;
};

export function snapshotMessageOf(request: FetchSnapshotRequest): raft.FetchSnapshotRequest | null {
  const partition = only(request.topics, byName);
  if (partition === null) return null;
  return {
    kind: 'snapshot',
    clusterId: request.clusterId,
    replica: { id: request.replicaId, directoryId: partition.replicaDirectoryId },
    epoch: partition.currentLeaderEpoch,
    id: partition.snapshotId,
    position: partition.position,
    maxBytes: request.maxBytes,
  };
}

export function snapshotResponseOf(message: raft.FetchSnapshotRequest, reply: raft.RaftResponse) {
  if (topLevelError(reply.errorCode)) {
    return { throttleTimeMs: 0, errorCode: reply.errorCode, topics: [], nodeEndpoints: [] };
  }
  const { slice } = reply;
  const partition = {
    index: 0,
    errorCode: reply.errorCode,
    snapshotId: message.id,
    currentLeader: { leaderId: reply.leaderId, leaderEpoch: reply.epoch },
    size: slice?.size ?? 0,
    position: slice?.position ?? 0,
    unalignedRecords: slice?.bytes ?? NO_BYTES,
  };
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
    nodeEndpoints: nodeEndpoints(reply),
  };
}

export function parseSnapshotResponse(response: FetchSnapshotResponse): raft.RaftResponse {
  const partition = only(response.topics, byName);
  if (response.errorCode !== ErrorCode.NONE || partition === null) return unreadable(response.errorCode);
  const { errorCode, snapshotId: id, currentLeader, size, position } = partition;
  const bytes = (partition.unalignedRecords as Uint8Array | null) ?? NO_BYTES;
  return {
    errorCode,
    errorMessage: null,
    leaderId: currentLeader.leaderId,
    epoch: currentLeader.leaderEpoch,
    nodes: nodesOf(response.nodeEndpoints),
    slice: { id, size, position, bytes },
  };
}

// Membership.

export function addVoterMessageOf(request: AddRaftVoterRequest): raft.AddVoterRequest {
  return {
    kind: 'addVoter',
    clusterId: request.clusterId,
    voter: { id: request.voterId, directoryId: request.voterDirectoryId },
    endpoints: request.listeners,
    timeoutMs: request.timeoutMs,
    ackWhenCommitted: request.ackWhenCommitted,
  };
}

export function addVoterRequestOf(message: raft.AddVoterRequest) {
  return {
    clusterId: message.clusterId,
    timeoutMs: message.timeoutMs,
    voterId: message.voter.id,
    voterDirectoryId: message.voter.directoryId,
    listeners: message.endpoints,
    ackWhenCommitted: message.ackWhenCommitted,
  };
}

export function removeVoterMessageOf(request: RemoveRaftVoterRequest): raft.RemoveVoterRequest {
  const voter = { id: request.voterId, directoryId: request.voterDirectoryId };
  return { kind: 'removeVoter', clusterId: request.clusterId, voter };
}

export function removeVoterRequestOf(message: raft.RemoveVoterRequest) {
  return { clusterId: message.clusterId, voterId: message.voter.id, voterDirectoryId: message.voter.directoryId };
}

/** These responses do not include the leader. */
export function parseVoterResponse({ errorCode, errorMessage }: AddRaftVoterResponse): raft.RaftResponse {
  return { errorCode, errorMessage, leaderId: -1, epoch: -1, nodes: [] };
}

/** The responses to voter changes all have the same shape. */
export function voterResponseOf(reply: raft.RaftResponse) {
  return { throttleTimeMs: 0, errorCode: reply.errorCode, errorMessage: reply.errorMessage };
}

export function updateVoterMessageOf(request: UpdateRaftVoterRequest): raft.UpdateVoterRequest {
  const { minSupportedVersion: min, maxSupportedVersion: max } = request.kRaftVersionFeature;
  return {
    kind: 'updateVoter',
    clusterId: request.clusterId,
    epoch: request.currentLeaderEpoch,
    voter: { id: request.voterId, directoryId: request.voterDirectoryId },
    endpoints: request.listeners,
    kraftVersion: { min, max },
  };
}

export function updateVoterRequestOf(message: raft.UpdateVoterRequest) {
  return {
    clusterId: message.clusterId,
    currentLeaderEpoch: message.epoch,
    voterId: message.voter.id,
    voterDirectoryId: message.voter.directoryId,
    listeners: message.endpoints,
    kRaftVersionFeature: {
      minSupportedVersion: message.kraftVersion.min,
      maxSupportedVersion: message.kraftVersion.max,
    },
  };
}

export function updateVoterResponseOf(reply: raft.RaftResponse) {
  const leader = reply.nodes[0];
  const currentLeader = {
    leaderId: reply.leaderId,
    leaderEpoch: reply.epoch,
    host: leader?.host ?? '',
    port: leader?.port ?? 0,
  };
  return { throttleTimeMs: 0, errorCode: reply.errorCode, currentLeader };
}

export function parseUpdateVoterResponse({ errorCode, currentLeader }: UpdateRaftVoterResponse): raft.RaftResponse {
  const { leaderId, leaderEpoch: epoch, host, port } = currentLeader;
  return { errorCode, errorMessage: null, leaderId, epoch, nodes: [{ id: leaderId, host, port }] };
}
