/** What the transactional clients of one run share: the topics, the ledgers, and whether more is written. */
import type { ClientOptions } from '../client.ts';
import type { LatestLedger } from './latest-ledger.ts';
import type { TransactionLedger } from './ledger.ts';

/** Transactions write to these; the first gets the copies of the input. */
export const COPIES = 'copies';
export const TRANSFERS = 'transfers';
/** Compacted, and written to within transactions and without. */
export const LATEST = 'latest';
export const COPIERS = 'copiers';

export interface SharedState {
  readonly ledger: TransactionLedger;
  readonly latest: LatestLedger;
  /** The topic to copy from. */
  readonly input: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** The protocol that the cluster allows: 2 since KIP-890. */
  readonly protocol: 1 | 2;
  /** Added to the configs of the topics that are not compacted. */
  readonly topicConfigs?: Readonly<Record<string, string>>;
  readonly fail: (reason: string) => void;
  /** Writers start no new transactions. */
  isStopped: boolean;
  /** Everything was copied, and copiers end too. */
  isFinished: boolean;
}

export interface ClientContext extends ClientOptions {
  readonly shared: SharedState;
  readonly pause: (ms: number) => Promise<void>;
  readonly say: (text: () => string) => void;
}

export function partitionsOf(topic: string, { partitions }: SharedState): { topic: string; partition: number }[] {
  return Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
}
