/** The API table rows for the transaction APIs. */
import type { ApiRow } from '../../../network/server/handler.ts';
import { addOffsetsToTxnRow } from './add-offsets-to-txn.ts';
import { addPartitionsToTxnRow } from './add-partitions-to-txn.ts';
import { describeTransactionsRow } from './describe-transactions.ts';
import { endTxnRow } from './end-txn.ts';
import { initProducerIdRow } from './init-producer-id.ts';
import { listTransactionsRow } from './list-transactions.ts';
import type { TransactionHandlerDeps } from './transaction-handler-deps.ts';

export function transactionHandlers(deps: TransactionHandlerDeps): ApiRow[] {
  return [
    initProducerIdRow(deps),
    addPartitionsToTxnRow(deps),
    addOffsetsToTxnRow(deps),
    endTxnRow(deps),
    describeTransactionsRow(deps),
    listTransactionsRow(deps),
  ];
}
