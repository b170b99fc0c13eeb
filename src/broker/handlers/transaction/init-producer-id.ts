/** InitProducerId: assigns a producer id and epoch to an idempotent producer or to a transactional id. */
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type InitProducerIdRequest,
  initProducerIdRequest,
  initProducerIdResponse,
} from '../../../protocol/messages/init-producer-id.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import { authorizeTransactionalId, fencedError, type TransactionHandlerDeps } from './transaction-handler-deps.ts';

/** The first version that supports PRODUCER_FENCED. */
const PRODUCER_FENCED_FROM = 4;

export function initProducerIdRow(deps: TransactionHandlerDeps): ApiRow {
  return apiRow({
    request: initProducerIdRequest,
    response: initProducerIdResponse,
    handle: async (request, context) => {
      const { apiVersion } = context;
      const { transactionalId } = request;
      if (transactionalId !== null) {
        authorizeTransactionalId(deps, context, transactionalId);
        if (request.enable2Pc) authorizeTransactionalId(deps, context, transactionalId, 'TWO_PHASE_COMMIT');
      } else if (!mayProduce(deps, context)) return rejection(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const isKnown = request.producerId !== -1;
      if (isKnown !== (request.producerEpoch !== -1)) return rejection(ErrorCode.INVALID_REQUEST);
      if (request.transactionalId === null) {
        const producerId = await deps.producerIds.next();
        if (context.account && !isKnown) context.account.counts.producers.total++;
        return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 };
      }
      const growth = deps.coordinator.growthOf(request.transactionalId);
      const held = growth && deps.statePool?.admit(context, 'transactionalIds', growth);
      if (held) return held;
      if (growth && context.account) context.account.counts.transactionalIds.total++;
      const result = await deps.coordinator.initProducerId({
        ...requested(request, request.transactionalId),
        connection: context,
      });
      return {
        throttleTimeMs: 0,
        ...result,
        errorCode: fencedError(result.errorCode, apiVersion, PRODUCER_FENCED_FROM),
      };
    },
    errorResponse: (_request, code) => rejection(code),
  });
}

/** Idempotence needs no separate permission (KIP-679): permission to write to any topic is enough. */
function mayProduce({ authorization }: TransactionHandlerDeps, context: RequestContext): boolean {
  const { IDEMPOTENT_WRITE, WRITE } = Operation;
  const quietly = { logIfDenied: false };
  return (
    authorization.authorize(context, IDEMPOTENT_WRITE, ResourceType.CLUSTER, CLUSTER_NAME, quietly) ||
    authorization.authorizeByResourceType(context, WRITE, ResourceType.TOPIC)
  );
}

function requested(request: InitProducerIdRequest, transactionalId: string) {
  const { producerId, producerEpoch } = request;
  return {
    transactionalId,
    timeoutMs: request.transactionTimeoutMs,
    expected: producerId === -1 ? null : { producerId, producerEpoch },
    enableTwoPhaseCommit: request.enable2Pc,
    keepPreparedTransaction: request.keepPreparedTxn,
  };
}

function rejection(errorCode: number) {
  return { throttleTimeMs: 0, errorCode, producerId: -1, producerEpoch: -1 };
}
