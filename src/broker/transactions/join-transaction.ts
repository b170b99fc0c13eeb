/**
 * Runs before a request's transactional batches are appended: partitions that are new to the producer's transaction are
 * added to it, or verified, at its coordinator. Partitions where the transaction is already open need only a local
 * check.
 */
import type { VerificationGuard } from '../../protocol/batch/append-origin.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import type { BrokerServices } from '../services.ts';
import type { TransactionPartitions, TransactionSupport, TransactionVerifier } from './transaction-verifier.ts';

export interface FirstBatch {
  readonly topic: string;
  readonly partition: number;
  readonly baseSequence: number;
}

/** Whether a batch may be appended, and the verification guard that the append needs. */
export interface Admission {
  readonly errorCode: number;
  readonly guard: VerificationGuard | null;
}

export type Producer = Omit<TransactionPartitions, 'partitions'>;

export interface Joining {
  readonly verifier: Pick<TransactionVerifier, 'verifyOrAdd'>;
  readonly producer: Producer;
  readonly batches: readonly FirstBatch[];
  readonly support: TransactionSupport;
}

/** Returns one admission per batch, in order. Returns synchronously if the coordinator is not needed. */
export function joinTransaction(services: BrokerServices, joining: Joining): Admission[] | Promise<Admission[]> {
  const { batches, support } = joining;
  const isVerified = support.addsPartitions || services.config['transaction.partition.verification.enable'];
  if (!isVerified) return batches.map(() => ({ errorCode: ErrorCode.NONE, guard: null }));
  const admissions = batches.map((batch) => start(services, joining, batch));
  return admissions.some(({ guard }) => guard !== null) ? verifyWithRetries(services, joining, admissions) : admissions;
}

function start(services: BrokerServices, { producer, support }: Joining, batch: FirstBatch): Admission {
  const { topic, partition: index, baseSequence } = batch;
  const partition = services.replicas.get(topic, index);
  if (!partition) return { errorCode: services.absentPartitionError(topic, index), guard: null };
  try {
    const { producerId, producerEpoch } = producer;
    const { producers } = partition.log;
    const guard = producers.startVerification(producerId, baseSequence, producerEpoch, support.addsPartitions);
    return { errorCode: ErrorCode.NONE, guard };
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return { errorCode: error.code, guard: null };
  }
}

/**
 * The producer may start its next transaction while the previous one's markers are still being written. Retrying here
 * is faster than returning an error and waiting for the client's retry. Each attempt takes new guards, because a marker
 * written in the meantime invalidates the old ones.
 */
async function verifyWithRetries(
  services: BrokerServices,
  joining: Joining,
  admissions: readonly Admission[],
): Promise<Admission[]> {
  const { config, runtime } = services;
  const maxMs = Math.min(config['add.partitions.to.txn.retry.backoff.max.ms'], config['request.timeout.ms']);
  const pauseMs = config['add.partitions.to.txn.retry.backoff.ms'];
  const giveUpAtMs = runtime.clock.monotonicMs() + maxMs;
  for (let guarded = admissions; ; guarded = joining.batches.map((batch) => start(services, joining, batch))) {
    const results = await verifyOnce(joining, guarded);
    const isBusy = results.some(({ errorCode }) => errorCode === ErrorCode.CONCURRENT_TRANSACTIONS);
    if (!isBusy || !joining.support.addsPartitions || runtime.clock.monotonicMs() >= giveUpAtMs) return results;
    await pause(runtime, pauseMs);
  }
}

async function verifyOnce(
  { verifier, producer, batches, support }: Joining,
  admissions: readonly Admission[],
): Promise<Admission[]> {
  const requested = batches.filter((_, i) => admissions[i]?.guard !== null);
  if (requested.length === 0) return [...admissions];
  const partitions = new Map<string, Set<number>>();
  for (const { topic, partition } of requested) {
    partitions.set(topic, (partitions.get(topic) ?? new Set()).add(partition));
  }
  const errors = await verifier.verifyOrAdd({ ...producer, partitions }, support);
  return admissions.map(({ errorCode, guard }, i) => {
    const { topic, partition } = batches[i] as FirstBatch;
    return { errorCode: guard === null ? errorCode : errors(topic, partition), guard };
  });
}
