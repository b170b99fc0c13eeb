/**
 * The consumer's side of a transaction: the records delivered since the last committed transaction, the offsets to
 * commit for them, and the rewind after an abort.
 */
import { KtsError } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MemberIdentity } from '../admin/committed-offsets.ts';
import { toKafkaError } from '../error-text.ts';
import { partitionKey } from '../offsets.ts';
import type { DeliveredRecords } from './delivered-records.ts';
import type { Fetcher } from './fetch/fetcher.ts';
import type { OffsetToCommit } from './record.ts';
import type { ConsumerSettings } from './settings.ts';
import type { TopicPartitionState } from './topic-partition-state.ts';

/**
 * A group id, with the identity of the committing member if there is one. Corresponds to Java's ConsumerGroupMetadata.
 */
export interface GroupMetadata extends Partial<MemberIdentity> {
  readonly groupId: string;
}

export interface TakenOffsets {
  readonly offsets: readonly OffsetToCommit[];
  /** Called when the transaction with these offsets has been committed. */
  readonly committed: () => void;
}

export interface ConsumerInTransactionOptions {
  readonly settings: ConsumerSettings;
  readonly fetcher: Fetcher;
  readonly delivered: DeliveredRecords;
  readonly identity: () => MemberIdentity | undefined;
  readonly withNote: (offset: OffsetToCommit) => OffsetToCommit;
}

const CONSUMERS = new WeakMap<object, ConsumerInTransaction>();

export class ConsumerInTransaction {
  readonly #options: ConsumerInTransactionOptions;

  constructor(options: ConsumerInTransactionOptions) {
    this.#options = options;
  }

  /** Returns the transactional state of a consumer, or undefined if the object is not a consumer. */
  static of(consumer: object): ConsumerInTransaction | undefined {
    return CONSUMERS.get(consumer);
  }

  belongTo(consumer: object): void {
    CONSUMERS.set(consumer, this);
  }

  get group(): GroupMetadata {
    const { groupId } = this.#options.settings;
    if (groupId === undefined) {
      throw new KtsError('cannot commit offsets without a group', { hint: 'set groupId' });
    }
    return { groupId, ...this.#options.identity() };
  }

  get isClosed(): boolean {
    return this.#options.fetcher.isClosed;
  }

  /** Keeps a closing consumer in its group until `release`, so that the transaction can still commit its offsets. */
  retain(): void {
    this.#options.delivered.retain();
  }

  release(): void {
    this.#options.delivered.release();
  }

  /** Throws if the consumer has `autoCommit` on, which would commit outside the transaction, or is read by a stream. */
  checkManual(): void {
    if (this.#options.delivered.isStreamed) {
      throw new KtsError('the transaction would also commit the records that a stream has only buffered', {
        hint: 'pass the offsets as the second argument of sendOffsets',
      });
    }
    if (!this.#options.settings.autoCommit) return;
    throw new KtsError('the consumer auto-commits its offsets outside the transaction', {
      hint: 'create it with autoCommit: false',
    });
  }

  /** Returns the offsets after all records delivered since the last committed transaction. */
  take(): TakenOffsets {
    const { delivered } = this.#options;
    const taken: { state: TopicPartitionState; offset: OffsetToCommit }[] = [];
    for (const state of [...(delivered.lost === undefined ? [] : [delivered.lost]), ...delivered.unsettled.keys()]) {
      const { topic, partition, position } = state;
      if (!this.#isAssigned(state)) {
        const text = `The group gave ${topic}-${partition} to another member, but its records are part of the transaction.`;
        throw toKafkaError(ErrorCode.ILLEGAL_GENERATION, text, { topic, partition });
      }
      if (position !== undefined) taken.push({ state, offset: { topic, partition, ...position } });
    }
    return {
      offsets: taken.map(({ offset }) => this.#options.withNote(offset)),
      committed: () => {
        for (const { state, offset } of taken) {
          state.committedOffset = offset.offset;
          delivered.settle(state, offset.offset);
        }
      },
    };
  }

  /** Rewinds, so that all records since the last committed transaction are delivered again. */
  rewind(): void {
    const { delivered, fetcher } = this.#options;
    for (const [state, offset] of delivered.unsettled) {
      delivered.forget(state);
      if (this.#isAssigned(state)) fetcher.seek(state, { offset, leaderEpoch: -1 });
    }
    delivered.unsettled.clear();
    delivered.lost = undefined;
  }

  #isAssigned(state: TopicPartitionState): boolean {
    return this.#options.fetcher.states.get(partitionKey(state.topic, state.partition)) === state;
  }
}

/** Returns a consumer's group id and member identity, for `sendOffsetsToTransaction`. */
export function groupMetadata(consumer: object): GroupMetadata {
  const found = ConsumerInTransaction.of(consumer);
  if (found === undefined) throw new TypeError('groupMetadata expects a consumer from kts/client');
  return found.group;
}
