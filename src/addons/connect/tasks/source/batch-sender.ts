/** Transforms, converts and sends the records of a polled batch. */
import { asError } from '../../../../base/as-error.ts';
import { excerpt } from '../../../../base/excerpt.ts';
import { KtsError } from '../../../../base/kts-error.ts';
import type { ClusterClient } from '../../../../client/cluster/cluster-client.ts';
import { isUnknownTopic, pollTopics } from '../../../../client/cluster/wait-for-topics.ts';
import type { Waiter } from '../../../../client/producer/accumulator.ts';
import type { Producer } from '../../../../client/producer/producer.ts';
import { isTopicName } from '../../../../client/topic-name.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { KafkaError } from '../../../../protocol/kafka-error.ts';
import { fieldIndex } from '../../data/fields.ts';
import type { SourceRecord } from '../../data/record.ts';
import { Struct } from '../../data/value.ts';
import { connectorCommand } from '../../plugin/connector-command.ts';
import { RetriableError } from '../../plugin/plugin.ts';
import { type TaskPlan, unlessAborted } from '../attempt.ts';
import { connectorClient } from '../config/clients.ts';
import { ErrorPolicy } from '../error-policy.ts';
import { positionText } from '../offsets/offset-json.ts';
import type { EncodedRecord, Step } from '../pipeline.ts';
import { ensureTopic, planTopic } from '../topic-creation.ts';
import type { PendingBatch } from './pending-batches.ts';
import { retentionWarning } from './snapshot-retention.ts';

const PRODUCE: Step = { stage: 'KAFKA_PRODUCE', className: 'org.apache.kafka.clients.producer.KafkaProducer' };
const RECORD_OVERHEAD_BYTES = 32;
const AUTO_CREATE_TIMEOUT_MS = 10_000;
/** The errors that a record itself causes. Any other error of the producer would affect the next record too. */
const BAD_RECORD_CODES: readonly number[] = [
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
];

function describe({ sourcePartition, sourceOffset }: Pick<SourceRecord, 'sourcePartition' | 'sourceOffset'>): string {
  return `the record at ${positionText(sourceOffset)} of ${positionText(sourcePartition)}`;
}

function isSnapshotRow({ value }: SourceRecord): boolean {
  return value instanceof Struct && value.values[fieldIndex(value.schema, 'op')] === 'r';
}

function sizeOf({ key, value, headers = [] }: EncodedRecord): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0);
  return bytes;
}

export class BatchSender {
  readonly #plan: TaskPlan;
  readonly #producer: Producer;
  readonly #errors: ErrorPolicy;
  /** A record that the producer rejects fails its transaction, so it can be skipped only without transactions. */
  readonly #skipsRejected: boolean;
  readonly #hasSnapshots: boolean;
  readonly #readyTopics = new Set<string>();
  #admin: ClusterClient | undefined;
  #hasWarnedOfRetention = false;

  constructor(plan: TaskPlan, producer: Producer, hasSnapshots: boolean) {
    const snapshot = `run ${connectorCommand('snapshot', plan.attempt.context.connector)}`;
    this.#plan = plan;
    this.#producer = producer;
    this.#hasSnapshots = hasSnapshots;
    this.#errors = new ErrorPolicy(plan.attempt, plan.config, hasSnapshots ? snapshot : 'send the data again');
    this.#skipsRejected = this.#errors.isTolerant && producer.settings.transactionalId === undefined;
  }

  async send(records: readonly SourceRecord[], batch: PendingBatch): Promise<void> {
    const { attempt, pipeline } = this.#plan;
    let topic: string | undefined;
    for (const record of records) {
      let encoded: EncodedRecord | null;
      try {
        const result = pipeline.encode(record);
        encoded = result instanceof Promise ? await unlessAborted(result, attempt.signal) : result;
      } catch (error) {
        encoded = await this.#recover(record, error);
      }
      if (encoded === null) continue;
      if (encoded.topic !== topic) {
        if (!this.#readyTopics.has(encoded.topic) && !(await this.#prepareTopic(encoded.topic, record))) continue;
        topic = encoded.topic;
        attempt.control.noteTopic(topic);
      }
      batch.outstanding++;
      batch.records++;
      batch.bytes += sizeOf(encoded);
      this.#producer.submit(topic, [encoded], this.#skipsRejected ? this.#skippingWaiter(record, batch) : batch);
      // Records that follow a rejected one would be out of order after the restart.
      if (attempt.failure !== undefined) throw attempt.failure;
    }
  }

  async #recover(record: SourceRecord, error: unknown): Promise<EncodedRecord | null> {
    const { attempt, pipeline } = this.#plan;
    attempt.signal.throwIfAborted();
    const outcome = await this.#errors.retry(error, () => pipeline.encode(record));
    if ('result' in outcome) return outcome.result;
    this.#errors.tolerate({ step: pipeline.step, error: outcome.error, where: describe(record) });
    return null;
  }

  #skippingWaiter({ sourcePartition, sourceOffset }: SourceRecord, batch: PendingBatch): Waiter {
    return {
      isIndependent: true,
      ended: (error) => {
        if (!(error instanceof KafkaError && BAD_RECORD_CODES.includes(error.code))) return batch.ended(error);
        try {
          this.#errors.tolerate({ step: PRODUCE, error, where: describe({ sourcePartition, sourceOffset }) });
        } catch (invalidOffset) {
          // An exception must not reach the producer's sender.
          return batch.ended(asError(invalidOffset));
        }
        batch.records--;
        batch.ended(null);
      },
    };
  }

  /** Returns false if the record is skipped. */
  async #prepareTopic(topic: string, record: SourceRecord): Promise<boolean> {
    if (!isTopicName(topic)) {
      const error = new KtsError(`'${excerpt(String(topic))}' is not a valid topic name`);
      this.#errors.tolerate({ step: PRODUCE, error, where: describe(record) });
      return false;
    }
    await unlessAborted(this.#createTopic(topic), this.#plan.attempt.signal);
    this.#readyTopics.add(topic);
    if (this.#hasSnapshots && !this.#hasWarnedOfRetention && isSnapshotRow(record)) void this.#checkRetention(topic);
    return true;
  }

  /**
   * The warning is only logged, because a consumer that keeps up misses nothing, and only once, because a connector can have
   * thousands of topics. No record waits for the check.
   */
  async #checkRetention(topic: string): Promise<void> {
    const warning = await retentionWarning(this.#producer.cluster, topic);
    if (warning === undefined || this.#hasWarnedOfRetention) return;
    this.#hasWarnedOfRetention = true;
    this.#plan.attempt.context.logger.warn(warning);
  }

  async #createTopic(topic: string): Promise<void> {
    const { attempt, config } = this.#plan;
    const { worker } = attempt.host;
    const planned = planTopic(worker, config, topic);
    if (planned !== undefined) {
      this.#admin ??= attempt.cluster(connectorClient(worker, config, 'admin'), 'adminclient');
      await ensureTopic(this.#admin, planned, 'topic.creation.*');
    }
    const options = { timeoutMs: AUTO_CREATE_TIMEOUT_MS, create: true };
    if (!(await pollTopics(this.#producer.cluster, [topic], isUnknownTopic, options))) {
      throw new RetriableError(
        `the topic ${topic} does not exist, and was not created automatically within ${AUTO_CREATE_TIMEOUT_MS / 1000} s; create it, or set topic.creation.default.partitions and topic.creation.default.replication.factor`,
      );
    }
    await this.#producer.partitionsOf(topic);
  }
}
