/**
 * Runs a function within a transaction: it commits when the function ends, and aborts when it throws or when something of
 * the transaction has failed. The records that a consumer has handed out for an aborted transaction come again.
 */
import { asError } from '../../../base/as-error.ts';
import { KtsError } from '../../../base/kts-error.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { OffsetToCommit } from '../../consumer/record.ts';
import { ConsumerInTransaction, type GroupMetadata, type TakenOffsets } from '../../consumer/transactional-offsets.ts';
import { ignoreRejection } from '../../ignore-rejection.ts';
import { isUnreachable } from '../../unreachable-error.ts';
import type { ProducerRecord, RecordMetadata, StoredRange, TopicRecord } from '../record.ts';
import { TransactionError } from './transaction-error.ts';
import type { TransactionManager } from './transaction-manager.ts';

/** A consumer of kts/client. */
export interface OffsetSource {
  readonly assignment: readonly unknown[];
}

/** What a transaction's function works with. It is of no use afterwards. */
export interface Transaction<K, V> {
  /** Like the producer's `send`. It need not be awaited: the transaction commits only when all records have arrived. */
  send(record: ProducerRecord<K, V>): Promise<RecordMetadata>;
  sendAll(topic: string, records: readonly TopicRecord<K, V>[]): Promise<StoredRange[]>;
  /**
   * Makes a consumer's progress a part of the transaction: everything that it has handed out by the end of the function,
   * or the given offsets. Best called first, so that the consumer also goes back when the function throws. In place of a
   * consumer a group may be named, with offsets.
   */
  sendOffsets(from: OffsetSource | GroupMetadata, offsets?: readonly OffsetToCommit[]): Promise<void>;
}

/** Makes a consumer part of the running transaction. */
type Retain = (consumer: ConsumerInTransaction) => void;

interface Sends<K, V> {
  send(record: ProducerRecord<K, V>): Promise<RecordMetadata>;
  sendAll(topic: string, records: readonly TopicRecord<K, V>[]): Promise<StoredRange[]>;
}

/** The transactions of one producer, one after the other. */
export class TransactionRunner<K, V> {
  readonly #manager: TransactionManager;
  readonly #producer: Sends<K, V>;
  /** The open consumers that were part of a transaction, since the next one may fail before it names its consumer. */
  readonly #consumers = new Set<ConsumerInTransaction>();
  /** The offsets in a commit to which there was no answer. */
  #unanswered: readonly TakenOffsets[] = [];
  #finished: Promise<void> | undefined;

  constructor(manager: TransactionManager, producer: Sends<K, V>) {
    this.#manager = manager;
    this.#producer = producer;
  }

  async run<T>(work: (transaction: Transaction<K, V>) => Promise<T> | T): Promise<T> {
    if (this.#finished !== undefined)
      throw new KtsError('a transaction is open', { hint: 'a producer has one at a time' });
    const finished = Promise.withResolvers<void>();
    this.#finished = finished.promise;
    const retained = new Set<ConsumerInTransaction>();
    const retain = (consumer: ConsumerInTransaction) => {
      this.#consumers.add(consumer);
      if (!retained.has(consumer)) consumer.retain();
      retained.add(consumer);
    };
    try {
      return await this.#run(work, retain);
    } finally {
      this.#finished = undefined;
      for (const consumer of retained) consumer.release();
      finished.resolve();
    }
  }

  /** Resolves when the running transaction has been committed or aborted; undefined if none is running. */
  get finished(): Promise<void> | undefined {
    return this.#finished;
  }

  async #run<T>(work: (transaction: Transaction<K, V>) => Promise<T> | T, retain: Retain): Promise<T> {
    const manager = this.#manager;
    for (const consumer of this.#consumers) if (consumer.isClosed) this.#consumers.delete(consumer);
    // One of them may be closed before the function has called `sendOffsets`.
    for (const consumer of this.#consumers) retain(consumer);
    if (manager.isNew) await manager.initialize();
    await this.#finishFormer();
    manager.begin();
    const running = new RunningTransaction(manager, this.#producer, retain);
    try {
      const result = await work(running);
      running.isCommitting = true;
      await this.#commit(running);
      return result;
    } catch (error) {
      running.isCommitting = false;
      throw await this.#takeBack(asError(error));
    } finally {
      running.isOver = true;
    }
  }

  /**
   * The former commit may have had no answer. If it turns out that it was refused, the records of its consumers come
   * again, and those that were read since with them: the transaction that was about to begin would write them twice.
   */
  async #finishFormer(): Promise<void> {
    const unanswered = this.#unanswered;
    try {
      await this.#manager.settle();
    } catch (error) {
      if (!isUnknown(error)) this.#rewind();
      throw error;
    }
    this.#unanswered = [];
    for (const { committed } of unanswered) committed();
  }

  async #commit(running: RunningTransaction<K, V>): Promise<void> {
    const manager = this.#manager;
    const taken: TakenOffsets[] = [];
    try {
      for (const consumer of running.followed) {
        const offsets = consumer.take();
        taken.push(offsets);
        // The commit tells of a failure, with what has to be done.
        manager.sendOffsets(consumer.group, offsets.offsets).catch(() => undefined);
      }
      await manager.commit();
    } catch (error) {
      if (isUnknown(error)) this.#unanswered = taken;
      else if (!(error instanceof TransactionError)) manager.refused(asError(error));
      throw error;
    }
    for (const { committed } of taken) committed();
  }

  /** Returns what the program is told. */
  async #takeBack(error: Error): Promise<Error> {
    if (isUnknown(error)) return error;
    const { failure } = this.#manager;
    try {
      await this.#manager.abort();
    } catch (unfinished) {
      // The next transaction ends this one first. An error that ends the producer matters more than the first one.
      if (!isUnknown(unfinished)) return asError(unfinished);
    }
    this.#rewind();
    if (failure === undefined || !(error instanceof KafkaError)) return error;
    // What was wrong in the program's own call would be wrong again: it hears what the call would have told it.
    const isOfProgram = !(failure instanceof KafkaError || isUnreachable(failure));
    return isOfProgram ? failure : this.#manager.describe('aborted', failure);
  }

  #rewind(): void {
    this.#unanswered = [];
    for (const consumer of this.#consumers) consumer.rewind();
  }
}

function isUnknown(error: unknown): boolean {
  return error instanceof TransactionError && error.outcome === 'unknown';
}

class RunningTransaction<K, V> implements Transaction<K, V> {
  readonly #manager: TransactionManager;
  readonly #producer: Sends<K, V>;
  readonly #retain: Retain;
  /** The consumers whose progress is committed at the end. */
  readonly followed = new Set<ConsumerInTransaction>();
  isOver = false;
  /** The commit may succeed: it does not tell of what is refused now. */
  isCommitting = false;

  constructor(manager: TransactionManager, producer: Sends<K, V>, retain: Retain) {
    this.#manager = manager;
    this.#producer = producer;
    this.#retain = retain;
  }

  send(record: ProducerRecord<K, V>): Promise<RecordMetadata> {
    this.#check();
    return this.#told(this.#producer.send(record));
  }

  sendAll(topic: string, records: readonly TopicRecord<K, V>[]): Promise<StoredRange[]> {
    this.#check();
    return this.#told(this.#producer.sendAll(topic, records));
  }

  /** Before the commit, and while all is taken back, the end of the transaction tells of every failure. */
  #told<T>(sent: Promise<T>): Promise<T> {
    if (!this.isCommitting) ignoreRejection(sent);
    return sent;
  }

  sendOffsets(from: OffsetSource | GroupMetadata, offsets?: readonly OffsetToCommit[]): Promise<void> {
    const sent = this.#sendOffsets(from, offsets);
    // It need not be awaited: the commit tells of the failure.
    if (!this.isOver && (!this.isCommitting || this.#manager.isOpen)) {
      sent.catch((error) => this.#manager.refusedByProducer(asError(error)));
    }
    return sent;
  }

  async #sendOffsets(from: OffsetSource | GroupMetadata, offsets?: readonly OffsetToCommit[]): Promise<void> {
    this.#check();
    const consumer = ConsumerInTransaction.of(from);
    if (consumer !== undefined) this.#retain(consumer);
    if (offsets !== undefined) {
      await this.#manager.sendOffsets(consumer?.group ?? groupOf(from), offsets);
      return;
    }
    if (consumer === undefined) throw new TypeError('sendOffsets takes a consumer, or a group with a list of offsets');
    consumer.checkManual();
    this.#manager.checkOpen();
    this.followed.add(consumer);
  }

  #check(): void {
    if (this.isOver)
      throw new KtsError('the transaction is over', { hint: 'await in its function what belongs to it' });
  }
}

export function groupOf(from: object): GroupMetadata {
  if (typeof (from as Partial<GroupMetadata>).groupId === 'string') return from as GroupMetadata;
  throw new TypeError('offsets are committed for a consumer, or for a group: { groupId }');
}
