/**
 * What has to happen before the transactional batches of a request are appended: partitions that are new to the producer's
 * transaction are added to it, or verified, at its coordinator. Partitions in which the transaction is open already cost
 * nothing more than a look at the log.
 */
import { CONSUMER_OFFSETS } from '../../coordinator/internal-topics.ts';
import type { VerificationGuard } from '../../protocol/batch/append-origin.ts';
import { NO_SEQUENCE } from '../../protocol/batch/batch.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { BrokerServices } from '../services.ts';
import type { TransactionPartitions, TransactionSupport, TransactionVerifier } from './transaction-verifier.ts';

export interface FirstBatch {
  readonly topic: string;
  readonly partition: number;
  readonly baseSequence: number;
}

/** Whether a batch may be appended, and the guard that it needs for it. */
export interface Admission {
  readonly errorCode: number;
  readonly guard: VerificationGuard | null;
}

type Producer = Omit<TransactionPartitions, 'partitions'>;

export interface Joining {
  readonly verifier: Pick<TransactionVerifier, 'verifyOrAdd'>;
  readonly producer: Producer;
  readonly batches: readonly FirstBatch[];
  readonly support: TransactionSupport;
}

/** One admission for each of the batches, in their order. Answers at once when the coordinator need not be asked. */
export function joinTransaction(services: BrokerServices, joining: Joining): Admission[] | Promise<Admission[]> {
  const { batches, support } = joining;
  const isVerified = support.addsPartitions || services.config['transaction.partition.verification.enable'];
  if (!isVerified) return batches.map(() => ({ errorCode: ErrorCode.NONE, guard: null }));
  const admissions = batches.map((batch) => start(services, joining, batch));
  return admissions.some(({ guard }) => guard !== null) ? askCoordinator(services, joining, admissions) : admissions;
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
 * The producer may begin its next transaction while the markers of the former one are still being written. Asking again
 * here is quicker than a refusal that the client answers with another request. Each time the guards are new: a marker that
 * was written meanwhile has ended those before it.
 */
async function askCoordinator(
  services: BrokerServices,
  joining: Joining,
  admissions: readonly Admission[],
): Promise<Admission[]> {
  const { config, runtime } = services;
  const maxMs = Math.min(config['add.partitions.to.txn.retry.backoff.max.ms'], config['request.timeout.ms']);
  const pauseMs = config['add.partitions.to.txn.retry.backoff.ms'];
  const giveUpAtMs = runtime.clock.monotonicMs() + maxMs;
  for (let guarded = admissions; ; guarded = joining.batches.map((batch) => start(services, joining, batch))) {
    const answered = await askOnce(joining, guarded);
    const isBusy = answered.some(({ errorCode }) => errorCode === ErrorCode.CONCURRENT_TRANSACTIONS);
    if (!isBusy || !joining.support.addsPartitions || runtime.clock.monotonicMs() >= giveUpAtMs) return answered;
    await new Promise<void>((resolve) => runtime.timers.after(pauseMs, resolve));
  }
}

async function askOnce(
  { verifier, producer, batches, support }: Joining,
  admissions: readonly Admission[],
): Promise<Admission[]> {
  const asked = batches.filter((_, i) => admissions[i]?.guard !== null);
  if (asked.length === 0) return [...admissions];
  const partitions = new Map<string, Set<number>>();
  for (const { topic, partition } of asked) {
    partitions.set(topic, (partitions.get(topic) ?? new Set()).add(partition));
  }
  const errors = await verifier.verifyOrAdd({ ...producer, partitions }, support);
  return admissions.map(({ errorCode, guard }, i) => {
    const { topic, partition } = batches[i] as FirstBatch;
    return { errorCode: guard === null ? errorCode : errors(topic, partition), guard };
  });
}

/** TxnOffsetCommit from this version on leaves it to the broker to add the group's partition (KIP-890). */
const OFFSETS_ADDED_BY_BROKER_FROM = 5;
const ABORTABLE_KNOWN_FROM = 4;

/**
 * The same for offsets that a group commits in a transaction: resolves with the guard for the batch in that partition of
 * `__consumer_offsets`. Rejects with a KafkaError.
 */
export async function joinWithOffsets(
  services: BrokerServices,
  producer: Producer,
  partition: number,
  apiVersion: number,
): Promise<VerificationGuard | null> {
  const [admission] = await joinTransaction(services, {
    verifier: services.transactions,
    producer,
    batches: [{ topic: CONSUMER_OFFSETS.name, partition, baseSequence: NO_SEQUENCE }],
    support: {
      addsPartitions: apiVersion >= OFFSETS_ADDED_BY_BROKER_FROM,
      knowsAbortable: apiVersion >= ABORTABLE_KNOWN_FROM,
    },
  });
  const { errorCode, guard } = admission as Admission;
  if (errorCode === ErrorCode.NONE) return guard;
  throw new KafkaError(errorCode, `the offsets cannot be a part of the transaction: ${errorName(errorCode)}`);
}
