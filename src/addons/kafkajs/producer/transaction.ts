/** The object that `producer.transaction()` returns. */

import type { OffsetToCommit } from '../../../client/consumer/record.ts';
import type { Producer } from '../../../client/producer/producer.ts';
import { TransactionError } from '../../../client/producer/transaction/transaction-error.ts';
import type { Operation } from '../../../client/tracing/operation.ts';
import type { Connection } from '../connection/connection.ts';
import { ensure, type RetriedCodes, UNKNOWN_TOPIC } from '../convert-error.ts';
import { flattenOffsets } from '../offset-text.ts';
import { tracedSend } from '../tracing.ts';
import type { ProducerBatch, TopicMessages, Transaction } from '../types/producer.ts';
import { checkMessages } from './records.ts';
import type { ProducerSession } from './session.ts';

/** Receives the offsets of a committed transaction. */
export type OffsetListener = (groupId: string, offsets: readonly OffsetToCommit[]) => void;

export interface TransactionOptions {
  readonly connection: Connection;
  readonly session: ProducerSession;
  readonly producer: Producer;
  readonly checkAcks: (acks: unknown) => void;
  readonly onOffsets: OffsetListener;
  readonly span: Operation | undefined;
}

export function beginTransaction({
  connection,
  session,
  producer,
  checkAcks,
  onOffsets,
  span,
}: TransactionOptions): Transaction {
  producer.beginTransaction();
  const { tracing } = connection;
  const sentOffsets: Parameters<OffsetListener>[] = [];
  let isActive = true;
  /** Set once a failed commit has ended the transaction in the client. The program still has to call `abort`. */
  let commitFailure: Error | undefined;

  const guarded = async <T>(call: () => Promise<T>, retried?: RetriedCodes): Promise<T> => {
    ensure(isActive, 'Cannot continue to use transaction once ended');
    try {
      return await call();
    } catch (error) {
      throw connection.convert(error, retried);
    }
  };
  const sendBatch = (batch: ProducerBatch) =>
    guarded(() => {
      const { topicMessages = [], acks, compression = 0 } = batch;
      checkMessages(topicMessages);
      checkAcks(acks);
      const send = (sets: readonly TopicMessages[]) => session.dispatcher.send(producer, sets, compression);
      return tracing ? tracedSend(tracing, topicMessages, send, span?.context) : send(topicMessages);
    }, 'retriable');

  return {
    sendBatch,
    send: (record) => sendBatch({ ...record, topicMessages: [record] }),
    isActive: () => isActive,
    sendOffsets: (given) =>
      guarded(async () => {
        const offsets = flattenOffsets(given.topics);
        await producer.sendOffsetsToTransaction(offsets, { groupId: given.consumerGroupId });
        sentOffsets.push([given.consumerGroupId, offsets]);
      }, UNKNOWN_TOPIC),
    commit: () =>
      guarded(async () => {
        if (commitFailure !== undefined) throw commitFailure;
        await session.dispatcher.idle();
        await producer.commitTransaction().catch((error: Error) => {
          if (error instanceof TransactionError && error.outcome === 'aborted') commitFailure = error;
          span?.end(error);
          throw error;
        });
        isActive = false;
        span?.end();
        for (const sent of sentOffsets) onOffsets(...sent);
      }),
    abort: () =>
      guarded(async () => {
        try {
          await session.dispatcher.idle();
          await producer.abortTransaction();
        } catch (error) {
          span?.end(error as Error);
          // A fenced producer must stay fenced. After any other failure, a new producer can continue.
          if (!(error instanceof TransactionError && error.outcome === 'over'))
            session.discardTransactional(error as Error);
          throw error;
        } finally {
          span?.end();
          isActive = false;
        }
      }),
  };
}
