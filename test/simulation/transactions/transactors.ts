/**
 * One process of transactional clients. Writers span partitions and topics, and copiers consume, produce and commit
 * offsets. The next process uses the same transactional ids and fences this one, whether or not it is dead.
 */
import { Admin } from '../../../src/client/admin/admin.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { ConsumerRecord } from '../../../src/client/consumer/record.ts';
import { type InputOffset, type TransactionalClient, TransactionClient } from '../../support/transaction-client.ts';
import { clusterClient } from '../client.ts';
import type { Write } from './latest-ledger.ts';
import { LibraryClient } from './library-client.ts';
import { type ClientContext, COPIERS, COPIES, LATEST, partitionsOf, TRANSFERS } from './shared-state.ts';

const KEYS = 6;
const WRITERS = 2;
const COPIER_COUNT = 2;
const MOST_QUESTIONS = 50;

/** What is read at once, and so the most that one transaction copies. */
const COPIED_AT_ONCE = 20;
/** The possible maximum pauses after a copy. Without them, most of a run would repeat the same small transaction. */
const COPIER_PAUSES_MS = [0, 200, 400];

interface KeptWrite {
  readonly write: Write;
  offset: number;
}

export class Transactors {
  readonly #options: ClientContext;
  /** Set when another process has taken over. A fenced client then exits. */
  isReplaced = false;
  /** Writers that have not ended. */
  writing = WRITERS;

  constructor(options: ClientContext) {
    this.#options = options;
  }

  start(): void {
    for (let i = 0; i < WRITERS; i++) {
      this.#keep(`w${i}`, (client) => this.#write(`w${i}`, client)).then(() => {
        this.writing--;
      });
    }
    for (let i = 0; i < COPIER_COUNT; i++) void this.#keep(`c${i}`, (client) => this.#copy(i, client));
  }

  /** Restarts the client after every error, as long as this process owns the transactional id. */
  async #keep(transactionalId: string, run: (client: TransactionalClient) => Promise<void>): Promise<void> {
    const { random, say, pause } = this.#options;
    const client = this.#clientOf(transactionalId);
    for (;;) {
      try {
        await client.init();
        await run(client);
        return;
      } catch (error) {
        say(() => `${transactionalId} begins again: ${String(error)}`);
        if (this.isReplaced) return;
        await pause(random.between(20, 300));
      }
    }
  }

  /** Returns either the real producer or the minimal test client. */
  #clientOf(transactionalId: string): TransactionalClient {
    const { random, shared } = this.#options;
    const newCluster = () => clusterClient(this.#options, transactionalId);
    const timeoutMs = random.pick([3_000, 10_000, 60_000]);
    if (random.chance(0.5)) return new LibraryClient({ newCluster, transactionalId, timeoutMs });
    const protocol = random.chance(0.8) ? shared.protocol : 1;
    return new TransactionClient({ cluster: newCluster(), transactionalId, timeoutMs, protocol });
  }

  async #write(transactionalId: string, client: TransactionalClient): Promise<void> {
    const { random, shared, pause } = this.#options;
    while (!shared.isStopped) {
      const kept: KeptWrite[] = [];
      const isCommitted = random.chance(0.8);
      let isAsked = false;
      try {
        const transaction = shared.ledger.begin(transactionalId);
        await inTurnOrTogether(this.#writesOf(client, transaction, kept), random.chance(0.5));
        if (random.chance(0.3)) await pause(random.pick([10, 500, 4_000]));
        isAsked = isCommitted;
        await this.#end(client, transaction, isCommitted);
        if (isCommitted) for (const { write, offset } of kept) shared.latest.acknowledged(write, offset);
      } finally {
        // A transaction whose commit was never requested can never become visible.
        if (!isAsked) for (const { write } of kept) shared.latest.dropped(write);
      }
      await pause(random.between(20, 500));
    }
  }

  #writesOf(client: TransactionalClient, transaction: string, kept: KeptWrite[]): (() => Promise<void>)[] {
    const { random, shared } = this.#options;
    const some = partitionsOf(TRANSFERS, shared).filter(({ partition }) => partition === 0 || random.chance(0.7));
    const writes = some.map(
      ({ partition }) =>
        () =>
          this.#transfer(client, transaction, partition),
    );
    if (random.chance(0.5)) writes.push(() => this.#keepLatest(client, transaction, kept));
    return writes;
  }

  async #transfer(client: TransactionalClient, transaction: string, partition: number): Promise<void> {
    const { random, shared } = this.#options;
    const records = Array.from({ length: 1 + random.int(3) }, () => {
      return { key: null, value: shared.ledger.nextValue(transaction) };
    });
    await client.send(TRANSFERS, partition, records);
  }

  async #keepLatest(client: TransactionalClient, transaction: string, kept: KeptWrite[]): Promise<void> {
    const { random, shared } = this.#options;
    const write = {
      partition: random.int(shared.partitions),
      key: `k${random.int(KEYS)}`,
      value: random.chance(0.1) ? null : `${transaction}*`,
    };
    shared.latest.sending(write);
    const one: KeptWrite = { write, offset: -1 };
    kept.push(one);
    one.offset = await client.send(LATEST, write.partition, [write]);
  }

  async #end(client: TransactionalClient, transaction: string, isCommitted: boolean): Promise<void> {
    const { ledger } = this.#options.shared;
    if (isCommitted) ledger.committing(transaction);
    await client.end(isCommitted);
    if (isCommitted) ledger.acknowledged(transaction);
  }

  async #copy(index: number, client: TransactionalClient): Promise<void> {
    const { shared, random, pause } = this.#options;
    const mine = partitionsOf(shared.input, shared).filter(({ partition }) => partition % COPIER_COUNT === index);
    if (mine.length === 0) return;
    const cluster = clusterClient(this.#options, `copier${index}`);
    const consumer = new Consumer(cluster, {
      autoCommit: false,
      offsetReset: 'earliest',
      readCommitted: true,
      maxPollRecords: COPIED_AT_ONCE,
      fetchMaxWaitMs: random.pick([50, 500]),
    });
    try {
      const committed = await this.#committedOffsets(new Admin(cluster), mine);
      // Without the leader epoch, a deposed leader could reject the offset and cause a reset, as in Kafka.
      consumer.assign(
        mine.map((one) => {
          const { offset = 0, leaderEpoch = -1 } = committed.get(`${one.topic}-${one.partition}`) ?? {};
          return { ...one, offset, leaderEpoch };
        }),
      );
      const pauseMs = random.pick(COPIER_PAUSES_MS);
      while (!shared.isFinished) {
        const records = await consumer.poll(200);
        if (records.length === 0) continue;
        if (!(await this.#copyAll(`c${index}`, client, records))) return await this.#copy(index, client);
        if (records.length < COPIED_AT_ONCE) await pause(random.float() * pauseMs);
      }
    } finally {
      await consumer.close({ timeoutMs: 1_000 });
      cluster.close();
    }
  }

  /**
   * An isolated coordinator returns stale offsets until it learns that it was replaced, as in Kafka. The copier
   * therefore retries if it has committed more, but only for a while, since the offsets may really be lost.
   */
  async #committedOffsets(admin: Admin, mine: readonly { readonly topic: string; readonly partition: number }[]) {
    const { shared, pause } = this.#options;
    for (let question = 1; ; question++) {
      const committed = await admin.groupOffsets(COPIERS, { requireStable: true });
      const isBehind = mine.some(({ topic, partition }) => {
        return (committed.get(`${topic}-${partition}`)?.offset ?? -1) < shared.ledger.acknowledgedOffset(partition);
      });
      if (!isBehind || question === MOST_QUESTIONS) return committed;
      await pause(100);
    }
  }

  /** Returns false if the transaction was aborted, in which case its records must be read again. */
  async #copyAll(transactionalId: string, client: TransactionalClient, records: readonly ConsumerRecord[]) {
    const { random, shared } = this.#options;
    const { ledger } = shared;
    const transaction = ledger.begin(transactionalId);
    const partitions = [...new Set(records.map(({ partition }) => partition))];
    const offsets: InputOffset[] = [];
    const writes = partitions.map((partition) => {
      const read = records.filter((record) => record.partition === partition);
      const last = read.at(-1) as ConsumerRecord;
      offsets.push({ topic: shared.input, partition, offset: last.offset + 1, leaderEpoch: last.leaderEpoch });
      const copies = read.map(({ offset }) => {
        return { key: null, value: ledger.nextValue(transaction, `${partition}:${offset}`) };
      });
      return async () => {
        await client.send(COPIES, partition, copies);
      };
    });
    ledger.claim(transaction, offsets);
    await inTurnOrTogether([...writes, () => client.commitOffsets(COPIERS, offsets)], random.chance(0.3));
    const isCommitted = random.chance(0.9);
    await this.#end(client, transaction, isCommitted);
    return isCommitted;
  }
}

/** Runs the writes sequentially or concurrently. None is in flight when this returns or throws. */
async function inTurnOrTogether(writes: readonly (() => Promise<void>)[], together: boolean): Promise<void> {
  if (!together) {
    for (const write of writes) await write();
    return;
  }
  const results = await Promise.allSettled(writes.map((write) => write()));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}
