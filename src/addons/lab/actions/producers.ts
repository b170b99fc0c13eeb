/** The lab's producers. A record's failure is an outcome to show, so it does not fail the action. */
import { excerpt } from '../../../base/excerpt.ts';
import { Producer } from '../../../client/producer/producer.ts';
import type { ProducerSettings } from '../../../client/producer/settings.ts';
import { CODEC } from '../../../protocol/compression/compression.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Deadline } from '../../../runtime/scheduling/deadline.ts';
import { stateError } from '../../testing/errors.ts';
import type { ActionOf, Fate, LabRecord, ProducerState, SendAction, SentRecord } from '../action-types.ts';
import { followRecord } from './fate.ts';
import { NEVER_MS, type Stage } from './stage.ts';

export const MAX_SHOWN_RECORDS = 100;
export const DEFAULT_VALUE_BYTES = 10;
const CLIENT_ID = 'lab-producer';
const TRANSACTIONAL_ID = 'lab-transaction';
const CHUNK_BYTES = 64 * 1024;
/** A record may wait for as long as the learner thinks. */
const PATIENT = { deliveryTimeoutMs: NEVER_MS, requestTimeoutMs: NEVER_MS, transactionTimeoutMs: NEVER_MS };

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

export class Producers {
  readonly #stage: Stage;
  readonly #records: SentRecord[] = [];
  readonly #pending = new Map<SentRecord, Producer>();
  readonly #fates = new WeakMap<SentRecord, () => Fate>();
  readonly #open = new Set<Producer>();
  /** Reused while the settings stay the same, so that its producer id and its sequence numbers continue. */
  #latest: { readonly key: string; readonly producer: Producer } | null = null;
  #transactional: Producer | null = null;
  #nextId = 1;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get state(): ProducerState {
    const records = this.#records.map((record) => ({ ...record, fate: this.#fates.get(record)?.() ?? null }));
    return { records, isInTransaction: this.#transactional !== null };
  }

  async send(action: SendAction): Promise<void> {
    const stage = this.#stage;
    const { topic, records } = action;
    for (const { partition = 0 } of records) stage.nodes.partition(topic, partition);
    if (this.#pending.size >= MAX_SHOWN_RECORDS) {
      throw stateError(`${this.#pending.size} records are waiting for a response; start or resume the brokers first`);
    }
    if (action.transactional) this.#requireIdleTransaction();
    const { faults } = stage.cluster;
    const rule = { api: 'Produce', clientId: CLIENT_ID, loseResponse: true, times: 1, optional: true } as const;
    const fault = action.loseResponse ? faults.add(rule) : null;
    const deadline = stage.deadline();
    try {
      for (const batch of action.batched ? [records] : records.map((record) => [record])) {
        await this.#sendTogether(action, batch, deadline);
      }
    } finally {
      if (fault !== null) faults.remove(fault);
    }
  }

  /** The values are the records' numbers, padded with dots. */
  async sendMany({ topic, count, valueBytes = DEFAULT_VALUE_BYTES }: ActionOf<'sendMany'>): Promise<void> {
    this.#stage.nodes.topic(topic);
    const producer = this.#create({ retries: 0, lingerMs: 0 });
    const step = Math.ceil(CHUNK_BYTES / (valueBytes + DEFAULT_VALUE_BYTES));
    try {
      for (let first = 0; first < count; first += step) {
        const records = Array.from({ length: Math.min(step, count - first) }, (_, index) => ({
          value: String(first + index)
            .padEnd(valueBytes, '.')
            .slice(-valueBytes),
        }));
        await this.#stage.inTime('acknowledge the records', producer.sendAll(topic, records));
      }
    } finally {
      this.#close(producer);
    }
  }

  async endTransaction(outcome: 'commit' | 'abort'): Promise<void> {
    const stage = this.#stage;
    const producer = this.#transactional;
    if (producer === null) throw stateError('no transaction is open; send a record in a transaction first');
    this.#requireIdleTransaction();
    const ending = outcome === 'commit' ? producer.commitTransaction() : producer.abortTransaction();
    // After a failed commit, the learner can still abort. After a failed abort, the next producer fences this one.
    if (outcome === 'abort') this.#transactional = null;
    const ended = ending.then(() => {
      if (this.#transactional === producer) this.#transactional = null;
    });
    await stage.inTime(`${outcome} the transaction`, ended);
    await stage.expect(() =>
      stage.liveBrokers.every(
        ({ broker }) => !broker.transactions.describe(TRANSACTIONAL_ID).state.startsWith('Prepare'),
      ),
    );
  }

  /** Waits for the responses that no fault holds back, and closes the producers that are no longer needed. */
  async settle(): Promise<void> {
    const stage = this.#stage;
    const isHeld = ({ topic }: SentRecord) =>
      !stage.hasQuorum ||
      stage.leaders(topic).length !== stage.nodes.image.topics.byName(topic)?.partitions.length ||
      stage.leaders(topic).some((leader) => stage.isStalled(leader) && leader.waitingCounts.produce > 0);
    const blocked = () =>
      new Set([...this.#pending].flatMap(([record, producer]) => (isHeld(record) ? [producer] : [])));
    await stage.expect(() => blocked().size === new Set(this.#pending.values()).size);
    for (const producer of this.#open) {
      const isCurrent = producer === this.#latest?.producer || producer === this.#transactional;
      if (!isCurrent && !this.#isWaiting(producer)) this.#close(producer);
    }
  }

  close(): void {
    for (const producer of this.#open) this.#close(producer);
  }

  /** Resolves when each record has its response, or is in the log of a leader that cannot respond yet. */
  async #sendTogether(action: SendAction, records: readonly LabRecord[], deadline: Deadline): Promise<void> {
    const stage = this.#stage;
    const { topic, acks = 'all' } = action;
    const producer = action.transactional ? await this.#inTransaction() : this.#plain(action);
    await stage.inTime(
      'describe the topic',
      producer.cluster.update(topic).then(() => producer.partitionsOf(topic)),
    );
    const silent = stage.leaders(topic).filter((leader) => acks === 0 || (acks === 'all' && stage.isStalled(leader)));
    const appended = () => sum(silent.map(({ log }) => log.logEndOffset));
    const before = appended();
    const sent = records.map((record) => this.#sendOne(producer, action, record));
    const unanswered = () => sent.filter(({ status }) => status === 'pending' || status === 'sent').length;
    await stage.expect(() => unanswered() <= appended() - before, deadline);
  }

  #sendOne(
    producer: Producer,
    { topic, acks = 'all', transactional = false }: SendAction,
    record: LabRecord,
  ): SentRecord {
    const { key = null, value, partition = null } = record;
    const texts = { key: key && excerpt(key), value: value && excerpt(value) };
    const sent: SentRecord = {
      id: this.#nextId++,
      topic,
      ...texts,
      acks,
      status: 'pending',
      partition,
      offset: null,
      fate: null,
      isTransactional: transactional,
      error: null,
    };
    if (this.#records.push(sent) > MAX_SHOWN_RECORDS) this.#records.shift();
    this.#pending.set(sent, producer);
    const finish = (outcome: Partial<SentRecord>) => this.#pending.delete(Object.assign(sent, outcome));
    producer.send({ topic, ...record }).then(
      ({ partition, offset }) => {
        if (acks !== 0) this.#fates.set(sent, followRecord(this.#stage.nodes, { topic, partition }, offset));
        finish(acks === 0 ? { status: 'sent', partition } : { status: 'acknowledged', partition, offset });
      },
      (error: Error) =>
        finish({ status: 'failed', error: error instanceof KafkaError ? error.errorName : error.message }),
    );
    return sent;
  }

  /** Retries would hide an error such as NOT_ENOUGH_REPLICAS behind a timeout, so only a lost response is retried. */
  #plain({ acks = 'all', idempotent = acks === 'all', compression = 'none', loseResponse }: SendAction): Producer {
    const settings = {
      acks: acks === 'all' ? -1 : acks,
      idempotent,
      compression: CODEC[compression],
      retries: loseResponse ? 1 : 0,
    } as const;
    const key = JSON.stringify(settings);
    // Responses come in order, so a request that waits would hold back the later ones on its connection.
    if (this.#latest?.key !== key || this.#isWaiting(this.#latest.producer)) {
      this.#latest = { key, producer: this.#create(settings) };
    }
    return this.#latest.producer;
  }

  async #inTransaction(): Promise<Producer> {
    if (this.#transactional !== null) return this.#transactional;
    const producer = this.#create({ transactionalId: TRANSACTIONAL_ID, retries: 5 });
    await this.#stage.inTime('begin a transaction', producer.initTransactions());
    producer.beginTransaction();
    this.#transactional = producer;
    return producer;
  }

  /** A transaction has one producer, whose later requests would wait behind the one that has no response. */
  #requireIdleTransaction(): void {
    if (this.#transactional === null || !this.#isWaiting(this.#transactional)) return;
    throw stateError("the transaction's records are waiting for a response; start or resume the brokers first");
  }

  #isWaiting(producer: Producer): boolean {
    return [...this.#pending.values()].includes(producer);
  }

  #create(settings: Partial<ProducerSettings>): Producer {
    const producer = new Producer(this.#stage.connect(CLIENT_ID), { ...PATIENT, allowAutoCreate: false, ...settings });
    this.#open.add(producer);
    return producer;
  }

  #close(producer: Producer): void {
    this.#open.delete(producer);
    producer.abort(new Error('the producer was closed'));
    producer.cluster.close();
  }
}
