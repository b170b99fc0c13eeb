/**
 * The identity of an idempotent producer: a producer id from the brokers, and an epoch. A new epoch, incremented
 * locally as in Java's producer, restarts the sequence numbers and makes brokers reject in-flight batches of the old
 * epoch.
 */

import { api } from '../../../network/api.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../../protocol/messages/init-producer-id.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import { toKafkaError } from '../../error-text.ts';
import { isRetriable } from '../../unreachable-error.ts';

const INIT_PRODUCER_ID = api(initProducerIdRequest, initProducerIdResponse);
const MAX_EPOCH = 0x7fff;
const NO_TIMEOUT_MS = 0x7fff_ffff;

export interface ProducerIdentity {
  readonly id: number;
  readonly epoch: number;
}

/**
 * Provides the identity for the next batches. The sender calls `bump` or `forget` when sequence numbers must restart.
 */
export interface IdentitySource {
  readonly current: ProducerIdentity | undefined;
  bump(from: ProducerIdentity | undefined): void;
  forget(from: ProducerIdentity | undefined): void;
}

export class ProducerIds implements IdentitySource {
  readonly #cluster: ClusterClient;
  #current: ProducerIdentity | undefined;
  #pendingRequest: Promise<void> | undefined;

  constructor(cluster: ClusterClient) {
    this.#cluster = cluster;
  }

  /** Undefined until `request` has resolved. */
  get current(): ProducerIdentity | undefined {
    return this.#current;
  }

  /** Starts the next epoch, unless the identity `from` was already replaced. */
  bump(from: ProducerIdentity | undefined): void {
    const current = this.#current;
    if (current === undefined || current !== from) return;
    this.#current = current.epoch >= MAX_EPOCH ? undefined : { id: current.id, epoch: current.epoch + 1 };
  }

  /** Discards the producer id, unless the identity `from` was already replaced. */
  forget(from: ProducerIdentity | undefined): void {
    if (this.#current === from) this.#current = undefined;
  }

  /**
   * Requests a producer id. Retries while brokers are unreachable or not ready, until `isNeeded` returns false. Rejects
   * on other errors.
   */
  request(isNeeded: () => boolean): Promise<void> {
    this.#pendingRequest ??= this.#request(isNeeded).finally(() => {
      this.#pendingRequest = undefined;
    });
    return this.#pendingRequest;
  }

  async #request(isNeeded: () => boolean): Promise<void> {
    for (let attempt = 0; isNeeded(); attempt++) {
      const deadline = this.#cluster.deadline(this.#cluster.settings.requestTimeoutMs);
      try {
        const response = await this.#cluster.call(
          INIT_PRODUCER_ID,
          { transactionalId: null, transactionTimeoutMs: NO_TIMEOUT_MS },
          { deadline, operation: 'initProducerId' },
        );
        if (response.errorCode !== 0) throw toKafkaError(response.errorCode);
        this.#current = { id: response.producerId, epoch: response.producerEpoch };
        return;
      } catch (error) {
        if (!isRetriable(error) || this.#cluster.isClosed) throw error;
      }
      await this.#cluster.pause(attempt, deadline);
    }
  }
}
