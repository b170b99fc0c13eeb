/** Partitions and their leaders: AlterPartition, AssignReplicasToDirs, ElectLeaders, reassignments. */
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { alterPartitionRequest, alterPartitionResponse } from '../../protocol/messages/alter-partition.ts';
import {
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
} from '../../protocol/messages/alter-partition-reassignments.ts';
import {
  assignReplicasToDirsRequest,
  assignReplicasToDirsResponse,
} from '../../protocol/messages/assign-replicas-to-dirs.ts';
import { ELECT_LEADERS, LIST_PARTITION_REASSIGNMENTS } from '../../shared-handlers/controller-apis.ts';
import { alterPartition } from '../partitions/alter-partition.ts';
import { assignReplicasToDirs } from '../partitions/assign-directories.ts';
import { electLeaders } from '../partitions/elections.ts';
import { alterPartitionReassignments, listPartitionReassignments } from '../partitions/reassignments.ts';
import type { ControllerDeps } from './deps.ts';

const OK = { throttleTimeMs: 0, errorCode: ErrorCode.NONE } as const;

function electLeadersRow({ controller }: ControllerDeps): ApiRow {
  return apiRow({
    ...ELECT_LEADERS,
    handle: async (request) => ({
      ...OK,
      replicaElectionResults: await controller.submit('electLeaders', (context) => electLeaders(context, request)),
    }),
  });
}

function alterReassignmentsRow({ controller }: ControllerDeps): ApiRow {
  return apiRow({
    request: alterPartitionReassignmentsRequest,
    response: alterPartitionReassignmentsResponse,
    handle: async (request) => ({
      ...OK,
      errorMessage: null,
      allowReplicationFactorChange: request.allowReplicationFactorChange,
      responses: await controller.submit('alterPartitionReassignments', (context) =>
        alterPartitionReassignments(context, request),
      ),
    }),
    errorResponse: (request, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      errorCode,
      errorMessage,
      responses: request.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, errorMessage })),
      })),
    }),
  });
}

function listReassignmentsRow({ controller }: ControllerDeps): ApiRow {
  return apiRow({
    ...LIST_PARTITION_REASSIGNMENTS,
    handle: async (request) => ({
      ...OK,
      errorMessage: null,
      topics: await controller.submit('listPartitionReassignments', ({ image }) => ({
        records: [],
        response: listPartitionReassignments(image, request),
      })),
    }),
  });
}

function alterPartitionRow({ controller }: ControllerDeps): ApiRow {
  return apiRow({
    request: alterPartitionRequest,
    response: alterPartitionResponse,
    handle: async (request, { apiVersion }) => ({
      ...OK,
      topics: await controller.submit('alterPartition', (context) => alterPartition(context, request, apiVersion)),
    }),
    errorResponse: (_request, errorCode) => ({ throttleTimeMs: 0, errorCode, topics: [] }),
  });
}

function assignDirectoriesRow({ controller }: ControllerDeps): ApiRow {
  return apiRow({
    request: assignReplicasToDirsRequest,
    response: assignReplicasToDirsResponse,
    handle: async (request) => ({
      ...OK,
      directories: await controller.submit('assignReplicasToDirs', (context) => assignReplicasToDirs(context, request)),
    }),
    errorResponse: (_request, errorCode) => ({ throttleTimeMs: 0, errorCode, directories: [] }),
  });
}

export function partitionRows(deps: ControllerDeps): ApiRow[] {
  return [
    electLeadersRow(deps),
    alterReassignmentsRow(deps),
    listReassignmentsRow(deps),
    alterPartitionRow(deps),
    assignDirectoriesRow(deps),
  ];
}
