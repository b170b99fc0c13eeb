/** The object that `kafka.producer()` returns. Its methods do not use `this`, so programs may detach and wrap them. */

import type { Operation } from '../../../client/tracing/operation.ts';
import { Connection } from '../connection/connection.ts';
import { ensure } from '../convert-error.ts';
import { KafkaJSError } from '../errors.ts';
import { Emitter, PRODUCER_EVENTS } from '../events.ts';
import { TRACER_HOOKS, type WithTracerHooks } from '../tracer-hooks.ts';
import { tracedSend } from '../tracing.ts';
import type { KafkaConfig, Logger } from '../types/config.ts';
import type { Producer, ProducerBatch, ProducerConfig, TopicMessages, Transaction } from '../types/producer.ts';
import { Partitioners } from './partitioners.ts';
import { checkMessages } from './records.ts';
import { ProducerSession } from './session.ts';
import { beginTransaction, type OffsetListener } from './transaction.ts';

const ONGOING =
  'There is already an ongoing transaction for this producer. Please end the transaction before beginning another.';
const NEEDS_RETRIES = 'Idempotent producer must allow retries to protect against transient errors';

function acksChecker(isIdempotent: boolean): (acks: unknown) => void {
  return (given) => {
    const acks = Number(given ?? -1);
    if (acks === -1) return;
    ensure(!isIdempotent, "Not requiring ack for all messages invalidates the idempotent producer's EoS guarantees");
    ensure(acks === 0 || acks === 1, `Invalid acks ${given}, expected -1, 0 or 1`);
  };
}

export function createProducer(
  client: KafkaConfig,
  config: ProducerConfig,
  rootLogger: Logger,
  onOffsets: OffsetListener,
): WithTracerHooks<Producer> {
  const { idempotent = false, transactionalId } = config;
  const logger = rootLogger.namespace('Producer');
  const emitter = new Emitter('producer', PRODUCER_EVENTS, logger);
  const connection = new Connection(client, config, emitter, rootLogger);
  ensure(!idempotent || connection.retry.retries >= 1, NEEDS_RETRIES);
  const partitioner = (config.createPartitioner ?? Partitioners.DefaultPartitioner)();
  const checkAcks = acksChecker(idempotent);
  let session: ProducerSession | undefined;
  let closing: Promise<void> | undefined;
  let transaction: Pick<Transaction, 'isActive'> | undefined;
  /** The span of the latest transaction. Ending it again has no effect. */
  let span: Operation | undefined;

  const connected = (): ProducerSession => {
    if (closing !== undefined)
      throw new KafkaJSError('The producer is disconnecting; therefore, it can not safely accept messages anymore');
    if (session === undefined) throw new KafkaJSError('The producer is disconnected');
    return session;
  };
  const open = async () => {
    await closing;
    const cluster = await connection.open();
    session ??= new ProducerSession(connection, cluster, config, partitioner);
    return session;
  };
  const close = async () => {
    await session?.close();
    span?.end(new KafkaJSError('The producer disconnected before the transaction ended'));
    connection.close();
    session = undefined;
    transaction = undefined;
    closing = undefined;
    emitter.emit('DISCONNECT');
  };
  const send = (sets: readonly TopicMessages[], batch: ProducerBatch) =>
    connected()
      .send(sets, batch)
      .catch((error: unknown) => Promise.reject(connection.convert(error, 'retriable')));
  const sendBatch = async (batch: ProducerBatch) => {
    const { topicMessages = [] } = batch;
    checkMessages(topicMessages);
    checkAcks(batch.acks);
    const { tracing } = connection;
    return tracing ? tracedSend(tracing, topicMessages, (sets) => send(sets, batch)) : send(topicMessages, batch);
  };

  return {
    [TRACER_HOOKS]: connection.tracerHooks,
    events: PRODUCER_EVENTS,
    on: emitter.on,
    logger: () => logger,
    isIdempotent: () => idempotent,
    connect: async () => {
      await open();
      emitter.emit('CONNECT');
    },
    disconnect: () => (closing ??= close()),
    sendBatch,
    send: async (record) => sendBatch({ ...record, topicMessages: [record] }),
    transaction: async () => {
      ensure(transactionalId, 'Must provide transactional id for transactional producer');
      ensure(!transaction?.isActive(), ONGOING);
      transaction = { isActive: () => true };
      try {
        const current = await open();
        const producer = await current.transactional();
        span = connection.tracing?.producer.transaction();
        const begun = beginTransaction({ connection, session: current, producer, checkAcks, onOffsets, span });
        transaction = begun;
        return begun;
      } catch (error) {
        span?.end(error as Error);
        transaction = undefined;
        throw connection.convert(error, 'retriable');
      }
    },
  };
}
