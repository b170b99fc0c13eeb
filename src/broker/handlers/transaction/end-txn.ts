/**
 * EndTxn: commits or aborts a transaction. From version 5 on, the response has the next producer id and epoch
 * (KIP-890).
 */
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { endTxnRequest, endTxnResponse } from '../../../protocol/messages/end-txn.ts';
import { authorizeTransactionalId, fencedError, type TransactionHandlerDeps } from './transaction-handler-deps.ts';

const BUMPS_EPOCH_FROM = 5;
/** The first version that supports PRODUCER_FENCED. */
const PRODUCER_FENCED_FROM = 2;

export function endTxnRow(deps: TransactionHandlerDeps): ApiRow {
  return apiRow({
    request: endTxnRequest,
    response: endTxnResponse,
    handle: async ({ transactionalId, producerId, producerEpoch, committed }, context) => {
      const { apiVersion } = context;
      authorizeTransactionalId(deps, context, transactionalId);
      const result = await deps.coordinator.endTransaction({
        transactionalId,
        producerId,
        producerEpoch,
        isCommit: committed,
        ...(apiVersion >= BUMPS_EPOCH_FROM
          ? { clientTransactionVersion: 2 }
          : { clientTransactionVersion: 0, connection: context }),
      });
      return {
        throttleTimeMs: 0,
        ...result,
        errorCode: fencedError(result.errorCode, apiVersion, PRODUCER_FENCED_FROM),
      };
    },
    errorResponse: (_request, errorCode) => ({ throttleTimeMs: 0, errorCode }),
  });
}
