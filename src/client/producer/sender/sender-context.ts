/** The state that the parts of the sender share. */
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import type { ProducerSettings } from '../settings.ts';
import type { TransactionManager } from '../transaction/transaction-manager.ts';
import type { IncompleteBatches } from './incomplete-batches.ts';
import type { IdentitySource } from './producer-ids.ts';

export interface SenderContext {
  readonly cluster: ClusterClient;
  readonly settings: ProducerSettings;
  /** Undefined for a non-transactional producer, which requests its own producer id. */
  readonly transaction: TransactionManager | undefined;
  readonly identities: IdentitySource;
  readonly incomplete: IncompleteBatches;
}

export function ageMs({ runtime }: ClusterClient, createdAtMs: number): number {
  return runtime.clock.monotonicMs() - createdAtMs;
}
