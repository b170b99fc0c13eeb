/** A transactional producer on in-memory brokers with the topic `t`. */
import { onTestFinished } from 'vitest';
import { Producer } from '../../../src/client/producer/producer.ts';
import type { ProducerSettings } from '../../../src/client/producer/settings.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import { FakeTransactions } from '../support/fake-transactions.ts';

export function start(level = 2, settings: Partial<ProducerSettings> = {}) {
  const cluster = new FakeCluster();
  cluster.topic('t', 2);
  const transactions = new FakeTransactions(cluster, level);
  const view = cluster.view();
  const producer = new Producer(view, { transactionalId: 'tx', lingerMs: 0, ...settings });
  onTestFinished(() => producer.abort(new Error('the test has ended')));
  return { cluster, transactions, view, producer };
}

export type Started = ReturnType<typeof start>;

export const outcome = <T>(promise: Promise<T>): Promise<T | Error> => promise.catch((error: Error) => error);

/** Runs a transaction with one record, and returns its outcome. */
export function write({ cluster, producer }: Started, value: string): Promise<unknown> {
  return cluster.until(outcome(producer.transaction((tx) => void tx.send({ topic: 't', value }))));
}
