/** DescribeTransactions (KIP-664): returns the state of transactional ids that this broker coordinates. */

import { type DescribedTransaction, notDescribed } from '../../../coordinator/transaction/transaction-queries.ts';
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { respondInParts } from '../../../network/server/request-parts.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  describeTransactionsRequest,
  describeTransactionsResponse,
} from '../../../protocol/messages/describe-transactions.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import { allowedTopics } from '../../../security/authorizer/allowed-topics.ts';
import type { AuthorizedNames } from '../../../security/authorizer/authorization.ts';
import type { TransactionHandlerDeps } from './transaction-handler-deps.ts';

export function describeTransactionsRow({ authorization, coordinator }: TransactionHandlerDeps): ApiRow {
  return apiRow({
    request: describeTransactionsRequest,
    response: describeTransactionsResponse,
    handle: ({ transactionalIds }, context) => {
      const describe = (id: string) => {
        if (!authorization.authorize(context, Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)) {
          return notDescribed(id, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        }
        return withTopics(coordinator.describe(id), (topics) =>
          allowedTopics(authorization, context, 'DESCRIBE', topics),
        );
      };
      return respondInParts(transactionalIds, 'transactionStates', (ids) => ({
        throttleTimeMs: 0,
        transactionStates: ids.map((id) => described(describe(id))),
      }));
    },
    errorResponse: ({ transactionalIds }, errorCode) => ({
      throttleTimeMs: 0,
      transactionStates: transactionalIds.map((id) => described(notDescribed(id, errorCode))),
    }),
  });
}

/** Leaves out the topics that the client may not describe. */
function withTopics(
  transaction: DescribedTransaction,
  allowed: (topics: readonly { readonly name: string }[]) => AuthorizedNames,
): DescribedTransaction {
  const names = allowed(Array.from(transaction.partitions, ([name]) => ({ name })));
  return { ...transaction, partitions: new Map([...transaction.partitions].filter(([name]) => names.has(name))) };
}

function described({ state, timeoutMs, startTimestampMs, partitions, ...rest }: DescribedTransaction) {
  return {
    ...rest,
    transactionState: state,
    transactionTimeoutMs: timeoutMs,
    transactionStartTimeMs: startTimestampMs,
    topics: Array.from(partitions, ([topic, indexes]) => ({ topic, partitions: [...indexes] })),
  };
}
