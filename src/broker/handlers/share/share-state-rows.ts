/**
 * The APIs that brokers use to reach the share coordinator. A request lists partitions of one group. Each partition is
 * handled independently, so one failure does not delay the others.
 */
import type {
  SharePartitionKey,
  SharePartitionState,
  SharePersister,
  ShareStateChange,
  ShareStateSummary,
} from '../../../coordinator/share/persister.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import {
  deleteShareGroupStateRequest,
  deleteShareGroupStateResponse,
} from '../../../protocol/messages/delete-share-group-state.ts';
import {
  initializeShareGroupStateRequest,
  initializeShareGroupStateResponse,
} from '../../../protocol/messages/initialize-share-group-state.ts';
import {
  readShareGroupStateRequest,
  readShareGroupStateResponse,
} from '../../../protocol/messages/read-share-group-state.ts';
import {
  readShareGroupStateSummaryRequest,
  readShareGroupStateSummaryResponse,
} from '../../../protocol/messages/read-share-group-state-summary.ts';
import {
  writeShareGroupStateRequest,
  writeShareGroupStateResponse,
} from '../../../protocol/messages/write-share-group-state.ts';
import { Operation } from '../../../security/authorizer/acl.ts';
import type { Authorization } from '../../../security/authorizer/authorization.ts';
import { denialMessage } from '../../../security/authorizer/denial-messages.ts';

export interface ShareStateDeps {
  readonly coordinator: SharePersister;
  readonly authorization: Authorization;
}

/** Errors of the coordinator itself. All other errors concern one share partition and carry their own message. */
const COORDINATOR_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

interface ByTopic<Partition> {
  readonly topicId: string;
  readonly partitions: readonly Partition[];
}

interface StateRequest<Partition> {
  readonly groupId: string;
  readonly topics: readonly ByTopic<Partition>[];
}

interface Outcome {
  readonly partition: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

interface StateApi<Partition, Result> {
  readonly ask: (coordinator: SharePersister, key: SharePartitionKey, partition: Partition) => Promise<Result>;
  /** The response fields of a rejected partition. */
  readonly nothing: Result;
  /** Names the operation in messages for coordinator errors. */
  readonly purpose: string;
}

type OfLeader = { readonly partition: number; readonly leaderEpoch: number };
type Initial = { readonly partition: number } & Pick<SharePartitionState, 'stateEpoch' | 'startOffset'>;

const NO_STATE: SharePartitionState = { stateEpoch: 0, startOffset: 0, stateBatches: [] };
const NO_SUMMARY: ShareStateSummary = { stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: -1 };

export function shareStateRows(deps: ShareStateDeps): ApiRow[] {
  return [
    apiRow({
      request: initializeShareGroupStateRequest,
      response: initializeShareGroupStateResponse,
      ...stateHandlers(deps, {
        ask: (coordinator, key, initial: Initial) => coordinator.initialize(key, initial),
        nothing: undefined,
        purpose: 'initialize share group state',
      }),
    }),
    apiRow({
      request: readShareGroupStateRequest,
      response: readShareGroupStateResponse,
      ...stateHandlers(deps, {
        ask: (coordinator, key, { leaderEpoch }: OfLeader) => coordinator.read(key, leaderEpoch),
        nothing: NO_STATE,
        purpose: 'read share group state',
      }),
    }),
    apiRow({
      request: writeShareGroupStateRequest,
      response: writeShareGroupStateResponse,
      ...stateHandlers(deps, {
        ask: (coordinator, key, change: ShareStateChange & { readonly partition: number }) =>
          coordinator.write(key, change),
        nothing: undefined,
        purpose: 'write share group state',
      }),
    }),
    apiRow({
      request: deleteShareGroupStateRequest,
      response: deleteShareGroupStateResponse,
      ...stateHandlers(deps, {
        ask: (coordinator, key, _partition: { readonly partition: number }) => coordinator.delete(key),
        nothing: undefined,
        purpose: 'delete share group state',
      }),
    }),
    apiRow({
      request: readShareGroupStateSummaryRequest,
      response: readShareGroupStateSummaryResponse,
      ...stateHandlers(deps, {
        ask: (coordinator, key, { leaderEpoch }: OfLeader) => coordinator.summarize(key, leaderEpoch),
        nothing: NO_SUMMARY,
        purpose: 'read share group state summary',
      }),
    }),
  ];
}

function stateHandlers<Partition extends { readonly partition: number }, Result>(
  { coordinator, authorization }: ShareStateDeps,
  { ask, nothing, purpose }: StateApi<Partition, Result>,
) {
  const rejected = (partition: number, errorCode: number, errorMessage: string | null): Result & Outcome => {
    return { ...nothing, partition, errorCode, errorMessage };
  };
  const handlePartition = async (key: SharePartitionKey, of: Partition): Promise<Result & Outcome> => {
    const { partition } = of;
    try {
      return { ...(await ask(coordinator, key, of)), partition, errorCode: ErrorCode.NONE, errorMessage: null };
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      const isAboutState = !COORDINATOR_ERRORS.has(error.code);
      return rejected(partition, error.code, isAboutState ? error.message : `Unable to ${purpose}: ${error.message}`);
    }
  };
  return {
    handle: async (request: StateRequest<Partition>, context: RequestContext) => {
      authorization.authorizeCluster(context, Operation.CLUSTER_ACTION);
      const { groupId, topics } = request;
      // As in Kafka, a request with no group id, or with a topic that has no partitions, gets empty results.
      if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) return { results: [] };
      const results = topics.map(async ({ topicId, partitions }) => {
        const results = partitions.map((of) => handlePartition({ groupId, topicId, partition: of.partition }, of));
        return { topicId, partitions: await Promise.all(results) };
      });
      return { results: await Promise.all(results) };
    },
    errorResponse: ({ topics }: StateRequest<Partition>, errorCode: number, errorMessage: string | null) => ({
      results: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition }) =>
          rejected(partition, errorCode, denialMessage(errorCode) ?? errorMessage),
        ),
      })),
    }),
  };
}
