/** AddOffsetsToTxn: adds a group's partition of `__consumer_offsets` to a transaction. */
import { CONSUMER_OFFSETS } from '../../../coordinator/internal-topics.ts';
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { addOffsetsToTxnRequest, addOffsetsToTxnResponse } from '../../../protocol/messages/add-offsets-to-txn.ts';
import { authorizeGroup } from '../group/group-handler-deps.ts';
import { authorizeTransactionalId, fencedError, type TransactionHandlerDeps } from './transaction-handler-deps.ts';

/** The first version that supports PRODUCER_FENCED. */
const PRODUCER_FENCED_FROM = 2;

export function addOffsetsToTxnRow(deps: TransactionHandlerDeps): ApiRow {
  const { coordinator, groupPartitionOf } = deps;
  return apiRow({
    request: addOffsetsToTxnRequest,
    response: addOffsetsToTxnResponse,
    handle: async ({ transactionalId, producerId, producerEpoch, groupId }, context) => {
      const { apiVersion } = context;
      authorizeTransactionalId(deps, context, transactionalId);
      authorizeGroup(deps, context, 'READ', groupId);
      const partitions = new Map([[CONSUMER_OFFSETS.name, new Set([groupPartitionOf(groupId)])]]);
      const request = { transactionalId, producerId, producerEpoch, partitions, connection: context };
      const code = await coordinator.addPartitions(request, 0);
      return { throttleTimeMs: 0, errorCode: fencedError(code, apiVersion, PRODUCER_FENCED_FROM) };
    },
    errorResponse: (_request, errorCode) => ({ throttleTimeMs: 0, errorCode }),
  });
}
