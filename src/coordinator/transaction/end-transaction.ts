/**
 * EndTxn, and aborts initiated by the coordinator. Since KIP-890 (version 2), every end bumps the epoch, and a request
 * with the previous epoch is a retry.
 */
import { NO_PRODUCER_ID } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type Decision,
  type DecisionContext,
  errorResponse,
  type KnownTransaction,
  NEEDS_PRODUCER_ID,
  producerResponse,
  rejected,
} from './decision.ts';
import type { ProducerRequest } from './late-requests.ts';
import {
  EPOCH_BUMP_VERSION,
  fenced,
  isEpochExhausted,
  prepared,
  successor,
  type TransactionMetadata,
} from './transaction-metadata.ts';

export interface EndTransactionRequest extends ProducerRequest {
  readonly isCommit: boolean;
  /** The client's `transaction.version`: 2 from EndTxn version 5 on, otherwise 0. */
  readonly clientTransactionVersion: number;
}

export function decideEnd(
  known: KnownTransaction,
  request: EndTransactionRequest,
  context: DecisionContext,
): Decision | typeof NEEDS_PRODUCER_ID {
  const { metadata, isPending } = known;
  if (metadata === undefined) return rejected(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  return request.clientTransactionVersion >= EPOCH_BUMP_VERSION
    ? decideBumpingEnd({ metadata, isPending }, request, context)
    : decidePlainEnd({ metadata, isPending }, request, context);
}

type Existing = KnownTransaction & { readonly metadata: TransactionMetadata };

function decidePlainEnd({ metadata, isPending }: Existing, request: EndTransactionRequest, { nowMs }: DecisionContext) {
  const { producerId, producerEpoch, isCommit } = request;
  if (metadata.producerId !== producerId) return rejected(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  if (metadata.producerEpoch !== producerEpoch) return rejected(ErrorCode.PRODUCER_FENCED);
  if (isPending) return rejected(ErrorCode.CONCURRENT_TRANSACTIONS);
  if (metadata.state === 'Ongoing') {
    const ending = { isCommit, clientTransactionVersion: 0, nextProducerId: NO_PRODUCER_ID, nowMs };
    return { next: prepared(metadata, ending), response: errorResponse(ErrorCode.NONE) };
  }
  // A retry of the same request gets the same response.
  if (metadata.state === outcome(isCommit)) return { next: null, response: producerResponse(metadata) };
  return rejected(ErrorCode.INVALID_TXN_STATE);
}

function decideBumpingEnd({ metadata, isPending }: Existing, request: EndTransactionRequest, context: DecisionContext) {
  const { producerId, producerEpoch, isCommit } = request;
  const { state } = metadata;
  // When an id's epochs are exhausted, the client learns the next id before it becomes current. The transition must
  // therefore finish before ids and epochs can be compared.
  if (isPending) return rejected(ErrorCode.CONCURRENT_TRANSACTIONS);
  const isRetryOfRotation =
    metadata.previousProducerId === producerId && isEpochExhausted(producerEpoch) && metadata.producerEpoch === 0;
  if (metadata.producerId !== producerId && !isRetryOfRotation) return rejected(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  const isComplete = state === 'CompleteCommit' || state === 'CompleteAbort';
  const isRetry = isComplete && (isRetryOfRotation || metadata.producerEpoch === producerEpoch + 1);
  if (!isRetry && metadata.producerEpoch !== producerEpoch) return rejected(ErrorCode.PRODUCER_FENCED);
  if (isRetry) {
    const isSame = state === outcome(isCommit);
    return isSame ? { next: null, response: producerResponse(metadata) } : rejected(ErrorCode.INVALID_TXN_STATE);
  }
  // A client that has sent nothing may still abort, which bumps the epoch.
  if (state !== 'Ongoing' && isCommit) return rejected(ErrorCode.INVALID_TXN_STATE);
  return end(metadata, request, context);
}

function outcome(isCommit: boolean): string {
  return isCommit ? 'CompleteCommit' : 'CompleteAbort';
}

function end(
  metadata: TransactionMetadata,
  { isCommit, clientTransactionVersion }: EndTransactionRequest,
  { nowMs, freshProducerId }: DecisionContext,
): Decision | typeof NEEDS_PRODUCER_ID {
  const isExhausted = isEpochExhausted(metadata.producerEpoch);
  if (isExhausted && freshProducerId === null) return NEEDS_PRODUCER_ID;
  const nextProducerId = isExhausted ? (freshProducerId as number) : NO_PRODUCER_ID;
  const next = prepared(metadata, { isCommit, clientTransactionVersion, nextProducerId, nowMs });
  return { next, response: producerResponse(successor(next)) };
}

/**
 * Aborts an open transaction without its producer's request, because another producer is taking over or it has timed
 * out. The returned state has a higher epoch than the producer's.
 */
export function decideFence(
  metadata: TransactionMetadata,
  { nowMs, freshProducerId, serverVersion }: DecisionContext & { readonly serverVersion: number },
): TransactionMetadata | typeof NEEDS_PRODUCER_ID {
  const rotates = serverVersion >= EPOCH_BUMP_VERSION && isEpochExhausted(metadata.producerEpoch);
  if (rotates && freshProducerId === null) return NEEDS_PRODUCER_ID;
  return fenced(metadata, {
    clientTransactionVersion: serverVersion >= EPOCH_BUMP_VERSION ? serverVersion : 0,
    nextProducerId: rotates ? (freshProducerId as number) : NO_PRODUCER_ID,
    nowMs,
  });
}
