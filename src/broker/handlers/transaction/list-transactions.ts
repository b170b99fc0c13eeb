/** ListTransactions (KIP-664): lists the transactional ids that this broker coordinates and that match the filters. */

import { TRANSACTION_STATES } from '../../../coordinator/transaction/transaction-metadata.ts';
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { listInParts } from '../../../network/server/request-parts.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { listTransactionsRequest, listTransactionsResponse } from '../../../protocol/messages/list-transactions.ts';
import { compileLinearRegex } from '../../../runtime/linear-regex.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import type { TransactionHandlerDeps } from './transaction-handler-deps.ts';

const STATES: ReadonlySet<string> = new Set(TRANSACTION_STATES);

export function listTransactionsRow({ authorization, coordinator }: TransactionHandlerDeps): ApiRow {
  return apiRow({
    request: listTransactionsRequest,
    response: listTransactionsResponse,
    handle: ({ stateFilters, producerIdFilters, durationFilter, transactionalIdPattern }, context) => {
      const isListed = (id: string) =>
        authorization.authorize(context, Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id);
      const filter = {
        states: new Set(stateFilters),
        producerIds: new Set(producerIdFilters),
        durationMs: durationFilter,
        matchesId: matcher(transactionalIdPattern),
      };
      const unknownStateFilters = stateFilters.filter((state) => !STATES.has(state));
      const list = () => coordinator.list(filter);
      return listInParts(list, 'transactionStates', (part) => ({
        throttleTimeMs: 0,
        errorCode: ErrorCode.NONE,
        unknownStateFilters,
        transactionStates: part
          .filter(({ transactionalId }) => isListed(transactionalId))
          .map(({ state, ...rest }) => ({ ...rest, transactionState: state })),
      }));
    },
    errorResponse: (_request, errorCode) => ({
      throttleTimeMs: 0,
      errorCode,
      unknownStateFilters: [],
      transactionStates: [],
    }),
  });
}

/** The pattern has to match the whole id, as in Kafka. */
function matcher(pattern: string | null): (transactionalId: string) => boolean {
  if (pattern === null || pattern === '') return () => true;
  try {
    return compileLinearRegex(pattern);
  } catch (cause) {
    const message = `Transaction ID pattern \`${pattern}\` is not a valid regular expression.`;
    throw new KafkaError(ErrorCode.INVALID_REGULAR_EXPRESSION, message, { cause });
  }
}
