/**
 * InitProducerId with a transactional id (KIP-98, KIP-360): the caller becomes the id's only producer. An open
 * transaction is aborted first, and the caller retries once that is done.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type Decision,
  type DecisionContext,
  type KnownTransaction,
  NEEDS_PRODUCER_ID,
  producerResponse,
  rejected,
} from './decision.ts';
import { decideFence } from './end-transaction.ts';
import type { ClientConnection } from './late-requests.ts';
import {
  type Initialization,
  initialized,
  isEpochExhausted,
  NO_PRODUCER_EPOCH,
  newTransactionalId,
  type TransactionMetadata,
} from './transaction-metadata.ts';

export interface InitProducerIdRequest {
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /** The id and epoch of a producer that is recovering from an error, or null for a new producer. */
  readonly expected: { readonly producerId: number; readonly producerEpoch: number } | null;
  readonly enableTwoPhaseCommit: boolean;
  readonly keepPreparedTransaction: boolean;
  readonly connection?: ClientConnection;
}

export function decideInit(
  { metadata, isPending }: KnownTransaction,
  request: Pick<InitProducerIdRequest, 'timeoutMs' | 'expected'>,
  context: DecisionContext & { readonly serverVersion: number },
): Decision | typeof NEEDS_PRODUCER_ID {
  if (isPending) return rejected(ErrorCode.CONCURRENT_TRANSACTIONS);
  const { freshProducerId } = context;
  if (metadata === undefined && freshProducerId === null) return NEEDS_PRODUCER_ID;
  const current = metadata ?? newTransactionalId(freshProducerId as number);
  if (request.expected !== null && !isExpected(current, request.expected)) return rejected(ErrorCode.PRODUCER_FENCED);
  if (current.state === 'Ongoing') {
    const fence = decideFence(current, context);
    return fence === NEEDS_PRODUCER_ID ? fence : { ...rejected(ErrorCode.CONCURRENT_TRANSACTIONS), next: fence };
  }
  const expectedEpoch = request.expected?.producerEpoch ?? null;
  const identity = nextIdentity(current, expectedEpoch, freshProducerId);
  if (identity === NEEDS_PRODUCER_ID) return identity;
  if (identity === null) return rejected(ErrorCode.PRODUCER_FENCED);
  const next = initialized(current, { ...identity, timeoutMs: request.timeoutMs, nowMs: context.nowMs });
  return { next, response: producerResponse(next) };
}

/**
 * The producer id must be the current one, or the previous one if its epochs were exhausted, which indicates a retry
 * after a lost response. A new transactional id has no epoch yet and accepts any producer.
 */
function isExpected(
  current: TransactionMetadata,
  { producerId, producerEpoch }: NonNullable<InitProducerIdRequest['expected']>,
): boolean {
  if (current.producerEpoch === NO_PRODUCER_EPOCH || producerId === current.producerId) return true;
  return producerId === current.previousProducerId && isEpochExhausted(producerEpoch);
}

type Identity = Pick<Initialization, 'producerId' | 'producerEpoch' | 'lastProducerEpoch'>;

/** Returns null if the expected epoch is neither the current nor the previous one. */
function nextIdentity(
  current: TransactionMetadata,
  expectedEpoch: number | null,
  freshProducerId: number | null,
): Identity | typeof NEEDS_PRODUCER_ID | null {
  const { producerId, producerEpoch, lastProducerEpoch } = current;
  const continues = expectedEpoch === null || expectedEpoch === producerEpoch || producerEpoch === NO_PRODUCER_EPOCH;
  if (continues) {
    const remembered = expectedEpoch === null ? NO_PRODUCER_EPOCH : producerEpoch;
    if (!isEpochExhausted(producerEpoch)) {
      return { producerId, producerEpoch: producerEpoch + 1, lastProducerEpoch: remembered };
    }
    if (freshProducerId === null) return NEEDS_PRODUCER_ID;
    return { producerId: freshProducerId, producerEpoch: 0, lastProducerEpoch: remembered };
  }
  // This is a retry of the call that bumped the epoch. A new producer would have cleared the last epoch.
  return expectedEpoch === lastProducerEpoch ? { producerId, producerEpoch, lastProducerEpoch } : null;
}
