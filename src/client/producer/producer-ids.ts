/**
 * The identity of an idempotent producer: an id from the brokers, and an epoch. A new epoch (incremented here, as in
 * Java's producer) restarts the sequences, and makes brokers refuse batches of the former epoch that are still under
 * way.
 */

import { api } from '../../network/api.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../protocol/messages/init-producer-id.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { toKafkaError } from '../error-text.ts';
import { mayPass } from '../unreachable-error.ts';

const INIT_PRODUCER_ID = api(initProducerIdRequest, initProducerIdResponse);
const MAX_EPOCH = 0x7fff;
const NO_TIMEOUT_MS = 0x7fff_ffff;

export interface ProducerIdentity {
  readonly id: number;
  readonly epoch: number;
}

/** The identity of the next batches, and what the sender reports when their sequences have to begin anew. */
export interface IdentitySource {
  readonly current: ProducerIdentity | undefined;
  bump(from: ProducerIdentity | undefined): void;
  forget(from: ProducerIdentity | undefined): void;
}

export class Identities implements IdentitySource {
  readonly #cluster: ClusterClient;
  #current: ProducerIdentity | undefined;
  #asking: Promise<void> | undefined;

  constructor(cluster: ClusterClient) {
    this.#cluster = cluster;
  }

  /** Undefined until `ask` has resolved. */
  get current(): ProducerIdentity | undefined {
    return this.#current;
  }

  /** Begins the next epoch, unless the identity `from` was replaced already. */
  bump(from: ProducerIdentity | undefined): void {
    const current = this.#current;
    if (current === undefined || current !== from) return;
    this.#current = current.epoch >= MAX_EPOCH ? undefined : { id: current.id, epoch: current.epoch + 1 };
  }

  /** Requires a new id, unless the identity `from` was replaced already. */
  forget(from: ProducerIdentity | undefined): void {
    if (this.#current === from) this.#current = undefined;
  }

  /**
   * Requests an id. While brokers are away or not ready it is repeated, until `isNeeded` returns false. Rejects when
   * they refuse.
   */
  ask(isNeeded: () => boolean): Promise<void> {
    this.#asking ??= this.#ask(isNeeded).finally(() => {
      this.#asking = undefined;
    });
    return this.#asking;
  }

  async #ask(isNeeded: () => boolean): Promise<void> {
    for (let attempt = 0; isNeeded(); attempt++) {
      const deadline = this.#cluster.deadline(this.#cluster.settings.requestTimeoutMs);
      try {
        const response = await this.#cluster.call(
          INIT_PRODUCER_ID,
          { transactionalId: null, transactionTimeoutMs: NO_TIMEOUT_MS },
          { deadline, doing: 'initProducerId' },
        );
        if (response.errorCode !== 0) throw toKafkaError(response.errorCode);
        this.#current = { id: response.producerId, epoch: response.producerEpoch };
        return;
      } catch (error) {
        if (!mayPass(error) || this.#cluster.isClosed) throw error;
      }
      await this.#cluster.pause(attempt, deadline);
    }
  }
}
