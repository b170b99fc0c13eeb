/**
 * Checks the transactional batches of a Produce request before they are appended: which are admitted, with which
 * verification guard, and which error the others get. As in Kafka, the error depends on the request version: older
 * clients get one that they retry without looking for a new leader.
 */
import type { RequestContext } from '../../network/server/handler.ts';
import {
  BATCH_HEADER_BYTES,
  baseSequenceAt,
  isTransactionalAt,
  NO_PRODUCER_ID,
  producerEpochAt,
  producerIdAt,
} from '../../protocol/batch/batch.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { ProduceRequest } from '../../protocol/messages/produce.ts';
import type { BrokerServices } from '../services.ts';
import { type Admission, type FirstBatch, joinTransaction } from '../transactions/join-transaction.ts';
import type { TransactionSupport } from '../transactions/transaction-verifier.ts';

export type PartitionData = ProduceRequest['topicData'][number]['partitionData'][number];

export interface ProduceAdmission extends Admission {
  readonly message: string | null;
}

/** Keyed by the request's partition data. Non-transactional batches have no entry. */
export type ProduceAdmissions = ReadonlyMap<PartitionData, ProduceAdmission>;

const ABORTABLE_KNOWN_FROM = 11;
/** From this version on the broker adds partitions to transactions (KIP-890). */
const ADDED_BY_BROKER_FROM = 12;

/** Verifies the request's transactional batches. `nameOf` returns null for an unknown topic id. */
export function admitTransactional(
  services: BrokerServices,
  request: ProduceRequest,
  { apiVersion }: RequestContext,
  nameOf: (topic: ProduceRequest['topicData'][number]) => string | null,
): ProduceAdmissions | Promise<ProduceAdmissions> {
  const data: PartitionData[] = [];
  const batches: FirstBatch[] = [];
  for (const topic of request.topicData) {
    const name = nameOf(topic);
    for (const partition of name === null ? [] : topic.partitionData) {
      if (!isTransactional(partition.records)) continue;
      data.push(partition);
      batches.push({
        topic: name as string,
        partition: partition.index,
        baseSequence: baseSequenceAt(partition.records, 0),
      });
    }
  }
  if (data.length === 0) return new Map();
  const support = {
    addsPartitions: apiVersion >= ADDED_BY_BROKER_FROM,
    knowsAbortable: apiVersion >= ABORTABLE_KNOWN_FROM,
  };
  const producer = { transactionalId: request.transactionalId ?? '', ...producerOf(data) };
  const admissions = joinTransaction(services, {
    verifier: services.transactions,
    producer,
    batches,
    support,
  });
  const report = (all: readonly Admission[]) =>
    new Map(all.map((admission, i) => [data[i] as PartitionData, forClient(admission, support)]));
  return admissions instanceof Promise ? admissions.then(report) : report(admissions);
}

function isTransactional(records: Buffer | null): records is Buffer {
  if (records === null || records.length < BATCH_HEADER_BYTES) return false;
  return isTransactionalAt(records, 0) && producerIdAt(records, 0) !== NO_PRODUCER_ID;
}

function producerOf(data: readonly PartitionData[]): { producerId: number; producerEpoch: number } {
  const [first, ...others] = data.map(({ records }) => ({
    producerId: producerIdAt(records as Buffer, 0),
    producerEpoch: producerEpochAt(records as Buffer, 0),
  }));
  const { producerId, producerEpoch } = first as { producerId: number; producerEpoch: number };
  if (others.every((other) => other.producerId === producerId && other.producerEpoch === producerEpoch)) {
    return { producerId, producerEpoch };
  }
  throw new KafkaError(
    ErrorCode.INVALID_PRODUCER_ID_MAPPING,
    'Transactional records contained more than one producer ID',
  );
}

/** Errors meaning that the coordinator could not decide yet. Older clients do not expect them in a Produce response. */
const UNDECIDED: ReadonlySet<number> = new Set([
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);

function forClient({ errorCode, guard }: Admission, { addsPartitions }: TransactionSupport): ProduceAdmission {
  if (errorCode === ErrorCode.INVALID_TXN_STATE) {
    return { errorCode, guard, message: 'Partition was not added to the transaction' };
  }
  const isUndecided = UNDECIDED.has(errorCode) || (errorCode === ErrorCode.CONCURRENT_TRANSACTIONS && !addsPartitions);
  if (!isUndecided) return { errorCode, guard, message: null };
  const message = `Unable to verify the partition has been added to the transaction. Underlying error: ${errorName(errorCode)}`;
  return { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS, guard, message };
}
