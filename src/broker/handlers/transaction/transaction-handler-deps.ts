/** Dependencies of the transaction API handlers. */

import type { ProducerIdSource } from '../../../coordinator/transaction/marker-sender.ts';
import type { TransactionCoordinator } from '../../../coordinator/transaction/transaction-coordinator.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import type { RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import type { Authorization } from '../../../security/authorizer/authorization.ts';
import type { StatePool } from '../../state-pool/state-pool.ts';

export interface TransactionHandlerDeps {
  readonly authorization: Authorization;
  readonly coordinator: TransactionCoordinator;
  /** Omitted if transactional ids are not limited. */
  readonly statePool?: StatePool | undefined;
  readonly producerIds: ProducerIdSource;
  /** Returns the current committed metadata. */
  readonly image: () => MetadataImage;
  /** Returns a group's partition of `__consumer_offsets`. */
  readonly groupPartitionOf: (groupId: string) => number;
}

/** Throws TRANSACTIONAL_ID_AUTHORIZATION_FAILED unless the client may use the transactional id. */
export function authorizeTransactionalId(
  { authorization }: Pick<TransactionHandlerDeps, 'authorization'>,
  context: RequestContext,
  transactionalId: string,
  operation: 'WRITE' | 'TWO_PHASE_COMMIT' = 'WRITE',
): void {
  const { TRANSACTIONAL_ID } = ResourceType;
  if (authorization.authorize(context, Operation[operation], TRANSACTIONAL_ID, transactionalId)) return;
  throw new KafkaError(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 'Transactional Id authorization failed.');
}

/** Replaces PRODUCER_FENCED with the older INVALID_PRODUCER_EPOCH for versions before `knownFrom`. */
export function fencedError(errorCode: number, apiVersion: number, knownFrom: number): number {
  const isUnknown = errorCode === ErrorCode.PRODUCER_FENCED && apiVersion < knownFrom;
  return isUnknown ? ErrorCode.INVALID_PRODUCER_EPOCH : errorCode;
}
