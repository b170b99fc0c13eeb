/** The functions that start each internal topic's coordinator. */
import type { BrokerConfig } from '../config/broker-config.ts';
import type { StartCoordinator } from './coordinator.ts';
import { groupCoordinatorConfig } from './group/group-config.ts';
import { GroupCoordinator } from './group/group-coordinator.ts';
import { ShareCoordinator } from './share/share-coordinator.ts';
import { shareCoordinatorConfig } from './share/share-coordinator-config.ts';
import { transactionCoordinatorConfig } from './transaction/transaction-config.ts';
import { TransactionCoordinator } from './transaction/transaction-coordinator.ts';

export const startGroupCoordinator: StartCoordinator<GroupCoordinator> = (options, config) =>
  new GroupCoordinator({ ...options, config: derived(config, groupCoordinatorConfig) });

export const startTransactionCoordinator: StartCoordinator<TransactionCoordinator> = (options, config) =>
  new TransactionCoordinator({ ...options, config: derived(config, transactionCoordinatorConfig) });

export const startShareCoordinator: StartCoordinator<ShareCoordinator> = (options, config) =>
  new ShareCoordinator({ ...options, config: derived(config, shareCoordinatorConfig) });

/** Derives a value from the configuration, and recomputes it only when the configuration changes. */
function derived<T>(config: () => BrokerConfig, derive: (config: BrokerConfig) => T): () => T {
  let from = config();
  let value = derive(from);
  return () => {
    const current = config();
    if (current !== from) {
      from = current;
      value = derive(current);
    }
    return value;
  };
}
