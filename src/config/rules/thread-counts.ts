/**
 * Kafka lets a thread pool be resized to between half and twice its current size. kts needs no such limits but applies
 * them, because an Apache Kafka node may read these configs later.
 */
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { BrokerConfig } from '../broker-config.ts';

const INVALID_REQUEST = 42;

const POOLS = [
  'num.io.threads',
  'num.replica.fetchers',
  'num.recovery.threads.per.data.dir',
  'background.threads',
  'num.network.threads',
  'remote.log.reader.threads',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
] as const;
const CLEANERS = 'log.cleaner.threads';

export function checkThreadCounts(before: BrokerConfig, after: BrokerConfig): void {
  const current = before[CLEANERS];
  const cleaners = after[CLEANERS];
  if (cleaners < Math.trunc(current / 2)) {
    rejectReconfiguration(`Log cleaner threads cannot be reduced to less than half the current value ${current}`);
  }
  if (cleaners > current * 2) {
    rejectReconfiguration(`Log cleaner threads cannot be increased to more than double the current value ${current}`);
  }
  for (const name of POOLS) checkPool(name, before[name], after[name]);
}

function checkPool(name: string, current: number, count: number): void {
  const failed = `Dynamic thread count update validation failed for ${name}=${count}`;
  if (count < Math.trunc(current / 2))
    rejectReconfiguration(`${failed}, value should be at least half the current value ${current}`);
  if (count > current * 2) {
    rejectReconfiguration(`${failed}, value should not be greater than double the current value ${current}`);
  }
}

/**
 * Rejects a change that a running node cannot apply. As in Kafka, the message has the exception where the value would
 * be.
 */
export function rejectReconfiguration(message: string): never {
  throw new KafkaError(
    INVALID_REQUEST,
    `Invalid value org.apache.kafka.common.config.ConfigException: ${message} for configuration Invalid dynamic configuration`,
  );
}
