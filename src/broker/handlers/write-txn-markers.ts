/** WriteTxnMarkers: a transaction coordinator completes transactions in partitions that this broker leads. */
import { getOrCreate } from '../../base/maps.ts';
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import {
  type WriteTxnMarkersRequest,
  writeTxnMarkersRequest,
  writeTxnMarkersResponse,
} from '../../protocol/messages/write-txn-markers.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../security/authorizer/acl.ts';
import type { BrokerServices } from '../services.ts';
import { type MarkerResult, type TxnMarkers, writeTxnMarkers } from '../transactions/txn-markers.ts';

type Response = Encodable<typeof writeTxnMarkersResponse>;
type RequestedMarker = WriteTxnMarkersRequest['markers'][number];

export function writeTxnMarkersRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: writeTxnMarkersRequest,
    response: writeTxnMarkersResponse,
    handle: async (request, context) => {
      const { authorization } = services;
      const { ALTER, CLUSTER_ACTION } = Operation;
      if (!authorization.authorize(context, ALTER, ResourceType.CLUSTER, CLUSTER_NAME, { logIfDenied: false })) {
        authorization.authorizeCluster(context, CLUSTER_ACTION);
      }
      const results = await writeTxnMarkers(services, request.markers.map(markersOf));
      return buildResponse(request, results);
    },
    errorResponse: (request, errorCode) =>
      buildResponse(
        request,
        request.markers.map((marker) => partitionsOf(marker).map((each) => ({ ...each, errorCode }))),
      ),
  });
}

function markersOf(marker: RequestedMarker): TxnMarkers {
  const { producerId, producerEpoch, coordinatorEpoch, transactionResult: isCommit, transactionVersion } = marker;
  const partitions = partitionsOf(marker);
  return { producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion, partitions };
}

function partitionsOf({ topics }: RequestedMarker): Omit<MarkerResult, 'errorCode'>[] {
  return topics.flatMap(({ name, partitionIndexes }) =>
    partitionIndexes.map((partition) => ({ topic: name, partition })),
  );
}

/** A request may repeat a producer or a topic. As in Kafka, the response lists each only once. */
function buildResponse(request: WriteTxnMarkersRequest, results: readonly (readonly MarkerResult[])[]): Response {
  const byProducer = new Map<number, Map<string, Map<number, number>>>();
  for (const [i, { producerId }] of request.markers.entries()) {
    const topics = getOrCreate(byProducer, producerId, () => new Map());
    for (const { topic, partition, errorCode } of results[i] ?? []) {
      getOrCreate(topics, topic, () => new Map()).set(partition, errorCode);
    }
  }
  return {
    markers: [...byProducer].map(([producerId, topics]) => ({
      producerId,
      topics: [...topics].map(([name, partitions]) => ({
        name,
        partitions: [...partitions].map(([partitionIndex, errorCode]) => ({ partitionIndex, errorCode })),
      })),
    })),
  };
}
