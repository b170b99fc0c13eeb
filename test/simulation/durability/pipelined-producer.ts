/**
 * An idempotent producer with up to five batches in flight, which recovers as librdkafka does. It reads responses late, so a
 * crash loses those of batches that are stored. After an error it waits for the other responses, and sends all unacknowledged
 * batches again. OUT_OF_ORDER_SEQUENCE_NUMBER is fatal for the oldest of them. For a later one, the producer bumps its epoch and
 * renumbers them all, so that a batch which is already stored is stored twice.
 */
import { boundOf, readRange } from '../../../src/addons/mirror/read-range.ts';
import type { Seeded } from '../../../src/base/seeded.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode, errorName } from '../../../src/protocol/error-codes.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { pause, unlessLate } from '../../../src/runtime/scheduling/deadline.ts';
import { INIT_PRODUCER_ID, PRODUCE } from '../../e2e/cluster/support/apis.ts';
import { BareConnection } from '../bare-connection.ts';

export const PIPELINED = { topic: 'pipelined', partition: 0 };
const MAX_IN_FLIGHT = 5;
const TIMEOUT_MS = 3_000;
const BACKOFF_MS = 50;
const RETRIABLE: readonly number[] = [
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.KAFKA_STORAGE_ERROR,
];

export interface PipelinedOptions {
  readonly runtime: Runtime;
  readonly random: Seeded;
  /** The host of the partition's current or last leader. */
  readonly leader: () => string;
  readonly isPaused: () => boolean;
  readonly fail: (reason: string) => void;
}

/** Each batch has one record, whose value is the batch's number. */
export class PipelinedProducer {
  readonly counts = { retries: 0, epochBumps: 0 };
  readonly #options: PipelinedOptions;
  readonly #readDelayMs: number;
  #producerId = -1;
  /** The number of the batch that has sequence number 0 in this epoch. */
  #epochStart = 0;
  #created = 0;
  #acknowledged = 0;
  #state: 'sending' | 'draining' | 'drainingForBump' = 'sending';

  constructor(options: PipelinedOptions) {
    this.#options = options;
    this.#readDelayMs = options.random.pick([200, 400, 800]);
  }

  get isIdle(): boolean {
    return this.#acknowledged === this.#created;
  }

  async run(): Promise<never> {
    const { runtime, leader } = this.#options;
    for (;;) {
      const connection = await BareConnection.open(runtime, leader(), 'pipelined', 1_000).catch(() => null);
      if (connection !== null && this.#producerId < 0) await this.#initialize(connection);
      else if (connection !== null) await this.#sendUntilError(connection);
      connection?.socket.destroy();
      await pause(runtime, BACKOFF_MS);
    }
  }

  /** Throws unless the leader has each record once, in order. The producer must be idle. */
  async verify(client: ClusterClient): Promise<void> {
    const end = await boundOf(client, PIPELINED, 'end');
    const stored = (await Array.fromAsync(readRange(client, PIPELINED, 0, end)))
      .flat()
      .map(({ value }) => Number(`${value}`));
    for (let batch = 0; batch < Math.max(stored.length, this.#acknowledged); batch++) {
      const found = stored[batch] ?? Number.POSITIVE_INFINITY;
      if (found < batch) throw new Error(`record ${found} of the pipelined producer is stored twice`);
      if (found > batch) throw new Error(`the acknowledged record at offset ${batch} is lost from ${PIPELINED.topic}`);
    }
  }

  async #initialize(connection: BareConnection): Promise<void> {
    const call = connection.call(INIT_PRODUCER_ID, { transactionalId: null, transactionTimeoutMs: 60_000 });
    const response = await unlessLate(this.#options.runtime, TIMEOUT_MS, call, null).catch(() => null);
    if (response?.errorCode === ErrorCode.NONE) this.#producerId = response.producerId;
  }

  async #sendUntilError(connection: BareConnection): Promise<void> {
    const { runtime, random, isPaused } = this.#options;
    let responses = Promise.resolve();
    let next = this.#acknowledged;
    this.#state = 'sending';
    while (this.#state === 'sending') {
      const isRetry = next < this.#created;
      // Until the leader knows the producer, it accepts any sequence number, so a later batch could overtake the first.
      const maxInFlight = this.#acknowledged === 0 ? 1 : MAX_IN_FLIGHT;
      if (isRetry || (!isPaused() && next - this.#acknowledged < maxInFlight)) {
        const batch = next++;
        if (isRetry) this.counts.retries++;
        else this.#created++;
        const outcomes = Promise.all([this.#send(connection, batch), responses]);
        responses = outcomes.then(([errorCode]) => this.#onResponse(batch, errorCode));
      }
      await pause(runtime, random.between(1, isRetry ? this.#readDelayMs / 2 : this.#readDelayMs));
    }
    await responses;
    if (this.#state !== 'drainingForBump') return;
    this.counts.epochBumps++;
    this.#epochStart = this.#acknowledged;
  }

  async #send(connection: BareConnection, batch: number): Promise<number> {
    const { runtime } = this.#options;
    const records = buildBatch([{ value: Buffer.from(String(batch)), timestamp: runtime.clock.nowMs() }], {
      producerId: this.#producerId,
      producerEpoch: this.counts.epochBumps,
      baseSequence: batch - this.#epochStart,
    });
    const topicData = [{ name: PIPELINED.topic, partitionData: [{ index: PIPELINED.partition, records }] }];
    const call = connection.call(PRODUCE, { transactionalId: null, acks: -1, timeoutMs: TIMEOUT_MS / 2, topicData });
    const response = await unlessLate(runtime, TIMEOUT_MS, call, null).catch(() => null);
    if (response === null) connection.socket.destroy();
    else await pause(runtime, this.#readDelayMs);
    const result = connection.isClosed ? undefined : response?.responses[0]?.partitionResponses[0];
    return result?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
  }

  #onResponse(batch: number, errorCode: number): void {
    // A success also acknowledges the earlier batches, because the leader has checked the sequence.
    if (errorCode === ErrorCode.NONE) this.#acknowledged = batch + 1;
    else if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && batch > this.#acknowledged)
      this.#state = 'drainingForBump';
    else if (!RETRIABLE.includes(errorCode))
      this.#options.fail(`batch ${batch} of the pipelined producer failed with ${errorName(errorCode)}`);
    else if (this.#state === 'sending') this.#state = 'draining';
  }
}
