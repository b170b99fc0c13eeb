/** The broker settings that transactions depend on. They are read on each use, so that dynamic changes take effect. */
import type { BrokerConfig } from '../../config/broker-config.ts';

export interface TransactionCoordinatorConfig {
  /** transaction.max.timeout.ms */
  readonly maxTimeoutMs: number;
  /** transactional.id.expiration.ms */
  readonly idExpirationMs: number;
  /** transaction.abort.timed.out.transaction.cleanup.interval.ms */
  readonly abortIntervalMs: number;
  /** transaction.remove.expired.transaction.cleanup.interval.ms */
  readonly expirationIntervalMs: number;
  /** transaction.two.phase.commit.enable */
  readonly isTwoPhaseCommitEnabled: boolean;
  /** request.timeout.ms: how long a response waits for its record to be committed. */
  readonly commitTimeoutMs: number;
}

export function transactionCoordinatorConfig(config: BrokerConfig): TransactionCoordinatorConfig {
  return {
    maxTimeoutMs: config['transaction.max.timeout.ms'],
    idExpirationMs: config['transactional.id.expiration.ms'],
    abortIntervalMs: config['transaction.abort.timed.out.transaction.cleanup.interval.ms'],
    expirationIntervalMs: config['transaction.remove.expired.transaction.cleanup.interval.ms'],
    isTwoPhaseCommitEnabled: config['transaction.two.phase.commit.enable'],
    commitTimeoutMs: config['request.timeout.ms'],
  };
}
