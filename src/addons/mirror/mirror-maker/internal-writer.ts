/**
 * Writes one of MirrorMaker's compacted topics. It uses no transaction, because the readers of these topics also see aborted
 * records by default.
 */
import { ensureStateTopic, type StateTopic } from '../../../admin/state-topic/prepare.ts';
import { KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Producer } from '../../../client/producer/producer.ts';
import type { InternalRecord } from './records.ts';

const SETTINGS = { allowAutoCreate: false, lingerMs: 0, requestTimeoutMs: 15_000, deliveryTimeoutMs: 20_000 };

const textOf = (bytes: InternalRecord['value']): string | null => bytes?.toString('latin1') ?? null;

export class InternalWriter {
  readonly #cluster: ClusterClient;
  readonly #topic: StateTopic;
  #producer: Producer | undefined;
  /** The values of the previous call, by key. */
  #written = new Map<string | null, string | null>();
  #isClosed = false;

  constructor(cluster: ClusterClient, topic: StateTopic) {
    this.#cluster = cluster;
    this.#topic = topic;
  }

  /** Writes the records that differ from those of the previous call. `confirm` is awaited first, if there are any. */
  async write(records: readonly InternalRecord[], confirm?: () => Promise<void>): Promise<void> {
    const changed = records.filter(({ key, value }) => this.#written.get(textOf(key)) !== textOf(value));
    if (changed.length === 0) return;
    try {
      if (this.#producer === undefined) await ensureStateTopic(this.#cluster, this.#topic);
      await confirm?.();
      if (this.#isClosed) return;
      this.#producer ??= new Producer(this.#cluster, SETTINGS);
      await this.#producer.sendAll(this.#topic.name, changed);
      this.#written = new Map(records.map(({ key, value }) => [textOf(key), textOf(value)]));
    } catch (error) {
      this.#reset();
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#reset();
  }

  /** The topic may have been deleted, so the next call starts over. */
  #reset(): void {
    this.#producer?.abort(new KtsError(`the writer of ${this.#topic.name} was closed`));
    this.#producer = undefined;
    this.#written.clear();
  }
}
