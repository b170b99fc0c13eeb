/** Transactions against in-memory brokers: commits, aborts, and the error that the program sees in each case. */
import v8 from 'node:v8';
import vm from 'node:vm';
import { afterEach, describe, expect, it } from 'vitest';
import { KtsError } from '../../../src/base/kts-error.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { Data } from '../../../src/client/producer/record.ts';
import type { Transaction } from '../../../src/client/producer/transaction/transaction.ts';
import { classifyErrorCode, TransactionError } from '../../../src/client/producer/transaction/transaction-error.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { outcome, type Started, start, write } from './transactional-producer.ts';

v8.setFlagsFromString('--expose-gc');
const collectGarbage = vm.runInNewContext('gc') as () => void;

const open: { abort(error: Error): void }[] = [];

afterEach(() => {
  for (const one of open.splice(0)) one.abort(new Error('the test is over'));
});

describe.each([0, 1, 2])('with transaction.version %i', (level) => {
  it('a transaction is visible after its commit, and never after an abort', async () => {
    const started = start(level);
    const { cluster, producer, transactions } = started;
    const committed = producer.transaction(async (tx) => {
      for (const partition of [0, 1]) await tx.send({ topic: 't', partition, value: `a${partition}` });
      expect(transactions.visible('t')).toEqual([]);
      return 'the result';
    });
    expect(await cluster.until(committed)).toBe('the result');
    expect(transactions.visible('t')).toEqual(['a0', 'a1']);
    const thrown = new Error('of the program');
    const aborted = producer.transaction(async (tx) => {
      await tx.send({ topic: 't', partition: 0, value: 'never' });
      throw thrown;
    });
    expect(await cluster.until(outcome(aborted))).toBe(thrown);
    await write(started, 'b');
    expect(transactions.visible('t').toSorted()).toEqual(['a0', 'a1', 'b']);
  });

  it('a batch that fails permanently aborts the transaction, and the next one starts cleanly', async () => {
    const started = start(level);
    const { cluster, transactions } = started;
    await write(started, 'a');
    const fates = [{ code: ErrorCode.INVALID_RECORD }];
    cluster.fate = ({ name }) => (name === 'Produce' ? (fates.shift() ?? 'answer') : 'answer');
    const error = await write(started, 'refused');
    expect(error).toBeInstanceOf(TransactionError);
    expect(error).toMatchObject({ code: ErrorCode.INVALID_RECORD, outcome: 'aborted' });
    expect(String(error)).toContain('The transaction was aborted and may be run again.');
    expect(await write(started, 'b')).toBeUndefined();
    expect(transactions.visible('t').toSorted()).toEqual(['a', 'b']);
  });

  it('requests whose responses were lost are retried', async () => {
    const started = start(level);
    const { cluster, transactions } = started;
    const lost = new Set<string>();
    cluster.fate = ({ name }) => {
      if (lost.has(name) || name === 'Metadata') return 'answer';
      lost.add(name);
      return 'loseAnswer';
    };
    for (const value of ['a', 'b', 'c']) expect(await write(started, value)).toBeUndefined();
    expect(transactions.visible('t').toSorted()).toEqual(['a', 'b', 'c']);
  });

  it("a consumer's offsets are committed with the records, and rewound with them", async () => {
    const { cluster, producer, transactions, view } = start(level);
    cluster.topic('in').partitions[0]?.log.write(['1', '2', '3']);
    const consumer = new Consumer(view, { groupId: 'g', autoCommit: false });
    open.push(consumer);
    consumer.assign([{ topic: 'in', partition: 0, offset: 0 }]);
    const copy = async (fails: boolean) => {
      const records = await consumer.poll(1_000);
      return producer.transaction(async (tx) => {
        void tx.sendOffsets(consumer);
        for (const { value } of records) void tx.send({ topic: 't', value: `${value}!` });
        if (fails) throw new Error('of the program');
        return records.length;
      });
    };
    await cluster.until(outcome(copy(true)));
    expect(transactions.offsets.size).toBe(0);
    expect(await cluster.until(copy(false))).toBe(3);
    expect(transactions.offsets.get('in-0')).toBe(3);
    expect(transactions.visible('t').toSorted()).toEqual(['1!', '2!', '3!']);
  });
});

describe('an error', () => {
  it.each([
    ['InitProducerId', ErrorCode.CONCURRENT_TRANSACTIONS, null],
    ['InitProducerId', ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, null],
    [
      'InitProducerId',
      ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
      'over',
      /needs the WRITE and DESCRIBE permissions/,
    ],
    ['InitProducerId', ErrorCode.INVALID_TRANSACTION_TIMEOUT, 'over', /choose a shorter transactionTimeoutMs/],
    ['AddPartitionsToTxn', ErrorCode.CONCURRENT_TRANSACTIONS, null],
    ['AddPartitionsToTxn', ErrorCode.NOT_COORDINATOR, null],
    ['AddPartitionsToTxn', ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'aborted', /may be run again/],
    ['AddPartitionsToTxn', ErrorCode.PRODUCER_FENCED, 'over', /Another producer has taken over .* tx/],
    ['TxnOffsetCommit', ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, null],
    ['TxnOffsetCommit', ErrorCode.ILLEGAL_GENERATION, 'aborted', /may be run again/],
    ['TxnOffsetCommit', ErrorCode.FENCED_INSTANCE_ID, 'aborted', /may be run again/],
    ['EndTxn', ErrorCode.CONCURRENT_TRANSACTIONS, null],
    ['EndTxn', ErrorCode.TRANSACTION_ABORTABLE, 'aborted', /may be run again/],
    // The coordinator has aborted the transaction after a timeout, but still knows the producer.
    ['EndTxn', ErrorCode.PRODUCER_FENCED, 'aborted', /open for more than 60000 ms/],
  ] as const)('from %s with code %i leads to %s', async (name, code, expected, text = /^/) => {
    const started = start(1);
    const { cluster, producer, transactions } = started;
    transactions.refusals.set(name, [code]);
    const transaction = producer.transaction(async (tx) => {
      void tx.send({ topic: 't', value: 'a' });
      await tx.sendOffsets({ groupId: 'g' }, [{ topic: 't', partition: 0, offset: 1 }]);
    });
    const error = await cluster.until(outcome(transaction));
    expect(error instanceof TransactionError ? error.outcome : error).toBe(expected ?? undefined);
    if (expected !== null) expect((error as Error).message).toMatch(text);
    const next = await write(started, 'b');
    if (expected === 'over') expect(next).toBe(error);
    else expect(next).toBeUndefined();
  });

  it.each([
    [ErrorCode.NOT_ENOUGH_REPLICAS, undefined],
    [ErrorCode.CONCURRENT_TRANSACTIONS, undefined],
    [ErrorCode.INVALID_TXN_STATE, 'aborted'],
    [ErrorCode.TRANSACTION_ABORTABLE, 'aborted'],
    [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, 'aborted'],
    [ErrorCode.INVALID_PRODUCER_EPOCH, 'aborted'],
    [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 'over'],
  ])('from Produce with code %i leads to %s', async (code, expected) => {
    const started = start();
    const fates = [{ code }];
    started.cluster.fate = ({ name }) => (name === 'Produce' ? (fates.shift() ?? 'answer') : 'answer');
    expect(((await write(started, 'a')) as TransactionError | undefined)?.outcome).toBe(expected);
    expect(started.transactions.visible('t')).toEqual(expected === undefined ? ['a'] : []);
  });

  it('with any code leads to a retry, an abort or a close', () => {
    const byVerdict = Object.groupBy(Object.entries(ErrorCode), ([, code]) => classifyErrorCode(code));
    expect(byVerdict.close?.map(([name]) => name).toSorted()).toMatchInlineSnapshot(`
      [
        "CLUSTER_AUTHORIZATION_FAILED",
        "INVALID_PRODUCER_EPOCH",
        "INVALID_REQUEST",
        "INVALID_TRANSACTION_TIMEOUT",
        "INVALID_TXN_STATE",
        "PRODUCER_FENCED",
        "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
        "UNSUPPORTED_FOR_MESSAGE_FORMAT",
        "UNSUPPORTED_VERSION",
      ]
    `);
    expect(byVerdict.retry?.map(([name]) => name)).toContain('CONCURRENT_TRANSACTIONS');
    expect(byVerdict.abort?.map(([name]) => name)).toContain('TRANSACTION_ABORTABLE');
  });

  it('from the coordinator immediately fails the records that wait for their partition, without further requests', async () => {
    const { cluster, producer, transactions } = start(1);
    const fenced = Array.from({ length: 20 }, () => ErrorCode.PRODUCER_FENCED);
    transactions.refusals.set('AddPartitionsToTxn', fenced);
    const sent: unknown[] = [];
    const transaction = producer.transaction(async (tx) => {
      sent.push(await outcome(tx.send({ topic: 't', value: 'a' })));
      sent.push(await outcome(tx.send({ topic: 't', value: 'b' })));
    });
    const error = await cluster.until(outcome(transaction));
    expect(error).toMatchObject({ outcome: 'over', code: ErrorCode.PRODUCER_FENCED });
    expect(sent).toEqual([error, error]);
    expect(cluster.count('AddPartitionsToTxn')).toBe(1);
  });

  it('is permanent when another producer has taken over the id', async () => {
    const started = start();
    await write(started, 'a');
    started.transactions.isFenced = true;
    started.transactions.refusals.set('EndTxn', [ErrorCode.PRODUCER_FENCED, ErrorCode.PRODUCER_FENCED]);
    const error = await write(started, 'b');
    expect(error).toMatchObject({ outcome: 'over', code: ErrorCode.PRODUCER_FENCED });
    expect(String(error)).toMatch(/Close this producer/);
    expect(await write(started, 'c')).toBe(error);
  });
});

describe('a commit without a response', () => {
  /** Copies the records of a poll. The first commit gets no response, and `whenBack` decides its outcome. */
  async function copyWithLostCommit(whenBack: (started: Started) => void) {
    const started = start(2, { maxBlockMs: 5_000 });
    const { cluster, producer, transactions, view } = started;
    const { log } = cluster.topic('in').partitions[0] as { log: { write(values: readonly string[]): void } };
    log.write(['1', '2']);
    const consumer = new Consumer(view, { groupId: 'g', autoCommit: false });
    open.push(consumer);
    consumer.assign([{ topic: 'in', partition: 0, offset: 0 }]);
    const copy = async (fails = false) => {
      const records = await consumer.poll(1_000);
      return producer.transaction((tx) => {
        void tx.sendOffsets(consumer);
        for (const { value } of records) void tx.send({ topic: 't', partition: 0, value: `${value}!` });
        if (fails) throw new Error('of the program');
      });
    };
    await cluster.until(producer.initTransactions());
    cluster.fate = ({ name }) => (name === 'EndTxn' ? 'lose' : 'answer');
    expect(await cluster.until(outcome(copy()))).toMatchObject({ outcome: 'unknown' });
    cluster.fate = () => 'answer';
    whenBack(started);
    log.write(['3']);
    const outcomes: unknown[] = [];
    for (const fails of [true, false, false]) outcomes.push(await cluster.until(outcome(copy(fails))));
    expect(transactions.offsets.get('in-0')).toBe(3);
    return { seen: transactions.visible('t'), outcomes };
  }

  it('that succeeds later does not copy its records again, even when the next transaction is aborted', async () => {
    const { seen } = await copyWithLostCommit(() => {});
    expect(seen).toEqual(['1!', '2!', '3!']);
  });

  it('that turns out to have failed redelivers its records, and those of the next transaction', async () => {
    const { seen, outcomes } = await copyWithLostCommit(({ transactions }) => {
      transactions.refusals.set('EndTxn', [ErrorCode.PRODUCER_FENCED]);
    });
    expect(outcomes[0]).toMatchObject({ outcome: 'aborted' });
    expect(seen).toEqual(['1!', '2!', '3!']);
  });

  it('is finished by the next transaction', async () => {
    const started = start(2, { maxBlockMs: 5_000 });
    const { cluster, transactions } = started;
    await write(started, 'a');
    cluster.fate = ({ name }) => (name === 'EndTxn' ? 'lose' : 'answer');
    const error = await write(started, 'b');
    expect(error).toMatchObject({ outcome: 'unknown', code: ErrorCode.REQUEST_TIMED_OUT });
    expect(transactions.visible('t')).toEqual(['a']);
    cluster.fate = () => 'answer';
    expect(await write(started, 'c')).toBeUndefined();
    expect(transactions.visible('t').toSorted()).toEqual(['a', 'b', 'c']);
  });
});

it("reports an abort when the group has rebalanced, and rethrows the function's own errors", async () => {
  const { cluster, producer, view } = start();
  cluster.topic('in').partitions[0]?.log.write(['1']);
  const consumer = new Consumer(view, { groupId: 'g', autoCommit: false });
  open.push(consumer);
  consumer.assign([{ topic: 'in', partition: 0, offset: 0 }]);
  await cluster.until(consumer.poll(1_000));
  const moved = producer.transaction((tx) => {
    void tx.sendOffsets(consumer);
    consumer.assign([]);
  });
  expect(await cluster.until(outcome(moved))).toMatchObject({ outcome: 'aborted', code: ErrorCode.ILLEGAL_GENERATION });
  const own = new KafkaError(ErrorCode.TOPIC_ALREADY_EXISTS, 'of another call');
  expect(await cluster.until(outcome(producer.transaction(() => Promise.reject(own))))).toBe(own);
});

describe('a locally rejected call', () => {
  const large = Buffer.alloc(2_000_000);

  it.each([
    [
      'a record that is too large',
      { topic: 't', value: large },
      { outcome: 'aborted', code: ErrorCode.MESSAGE_TOO_LARGE },
    ],
    ['a value of a wrong type', { topic: 't', value: {} as string }, expect.any(TypeError)],
    ['a record without a topic', { value: 'x' } as never, expect.any(TypeError)],
    ['a partition that does not come', { topic: 't', partition: 5, value: 'x' }, { outcome: 'aborted' }],
  ])('aborts the transaction although it is not awaited: %s', async (_, record, expected) => {
    const started = start(2, { maxBlockMs: 2_000 });
    await write(started, 'a');
    const { cluster, producer, transactions } = started;
    const transaction = producer.transaction((tx) => {
      void tx.send({ topic: 't', value: 'never' });
      void tx.sendOffsets({ groupId: 'g' }, [{ topic: 't', partition: 0, offset: 1 }]);
      void tx.send(record);
    });
    expect(await cluster.until(outcome(transaction))).toEqual(
      expected instanceof Object && 'outcome' in expected ? expect.objectContaining(expected) : expected,
    );
    expect(transactions.offsets.size).toBe(0);
    expect(await write(started, 'b')).toBeUndefined();
    expect(transactions.visible('t').toSorted()).toEqual(['a', 'b']);
  });

  it.each([
    ['no record', (tx: Transaction<Data, Data>) => tx.send(undefined as never)],
    [
      'a list with a hole',
      (tx: Transaction<Data, Data>) => tx.sendAll('t', [{ value: 'x' }, undefined as never, { value: 'y' }]),
    ],
    ['no list', (tx: Transaction<Data, Data>) => tx.sendAll('t', 'x' as never)],
  ])('aborts the transaction although it is not awaited: %s', async (_, send) => {
    const started = start();
    const { cluster, producer, transactions } = started;
    const transaction = producer.transaction((tx) => {
      void tx.send({ topic: 't', value: 'never' });
      void send(tx);
    });
    expect(await cluster.until(outcome(transaction))).toBeInstanceOf(TypeError);
    expect(await write(started, 'b')).toBeUndefined();
    expect(transactions.visible('t')).toEqual(['b']);
  });

  it.each([
    ['a record', (tx: Transaction<Data, Data>) => tx.send({ topic: 't', value: 'late' })],
    ['offsets', (tx: Transaction<Data, Data>, consumer: Consumer) => tx.sendOffsets(consumer)],
  ])('aborts the transaction if it is made during the commit: %s', async (_, send) => {
    const started = start(2, { lingerMs: 50 });
    const { cluster, producer, transactions, view } = started;
    const consumer = new Consumer(view, { groupId: 'g', autoCommit: false });
    open.push(consumer);
    const late: Promise<unknown>[] = [];
    const transaction = producer.transaction((tx) => {
      late.push(outcome(tx.send({ topic: 't', value: 'never' }).then((): Promise<unknown> => send(tx, consumer))));
    });
    expect(await cluster.until(outcome(transaction))).toMatchObject({ message: 'the transaction is being committed' });
    expect(await cluster.until(Promise.all(late))).toEqual([expect.any(KtsError)]);
    expect(await write(started, 'b')).toBeUndefined();
    expect(transactions.visible('t')).toEqual(['b']);
  });

  it('is also reported for offsets', async () => {
    const started = start(2, { maxBlockMs: 2_000 });
    const { cluster, producer, transactions, view } = started;
    const consumer = new Consumer(view, { groupId: 'g' });
    open.push(consumer);
    const transaction = producer.transaction((tx) => {
      void tx.sendOffsets(consumer);
      void tx.send({ topic: 't', value: 'never' });
    });
    expect(await cluster.until(outcome(transaction))).toMatchObject({ hint: 'create it with autoCommit: false' });
    transactions.refusals.set('TxnOffsetCommit', [ErrorCode.GROUP_AUTHORIZATION_FAILED]);
    const offsets = [{ topic: 't', partition: 0, offset: 1 }];
    const refused = producer.transaction((tx) => void tx.sendOffsets({ groupId: 'g' }, offsets));
    expect(await cluster.until(outcome(refused))).toMatchObject({ outcome: 'aborted' });
    expect(await write(started, 'b')).toBeUndefined();
    expect(transactions.visible('t')).toEqual(['b']);
  });

  it('does not affect the next transaction if the function aborted its own', async () => {
    const started = start();
    const { cluster, producer } = started;
    const transaction = producer.transaction(async (tx) => {
      void tx.send({ topic: 't', value: 'never' });
      await producer.abortTransaction();
    });
    expect(await cluster.until(outcome(transaction))).toMatchObject({ message: 'no transaction is open' });
    expect(await write(started, 'b')).toBeUndefined();
  });

  it('prevents a commit without the records that close discarded', async () => {
    const started = start();
    await write(started, 'a');
    const { cluster, producer, transactions } = started;
    const transaction = producer.transaction(async (tx) => {
      void tx.send({ topic: 't', value: 'never' });
      void tx.sendOffsets({ groupId: 'g' }, [{ topic: 't', partition: 0, offset: 1 }]);
      await producer.close({ timeoutMs: 0 });
    });
    expect(await cluster.until(outcome(transaction))).toBeInstanceOf(Error);
    expect(transactions.offsets.size).toBe(0);
  });

  it('causes no unhandled rejection during the abort', async () => {
    const started = start();
    const { cluster, producer } = started;
    const failure = new Error('no answer');
    const transaction = producer.transaction(async (tx) => {
      await Promise.all([
        Promise.reject(failure),
        (async () => {
          for (let i = 0; i < 5; i++) await null;
          void tx.send({ topic: 't', value: 'late' });
        })(),
      ]);
    });
    expect(await cluster.until(outcome(transaction))).toBe(failure);
  });

  it('outside a transaction does not affect the next one', async () => {
    const started = start();
    await write(started, 'a');
    await outcome(started.producer.send({ topic: 't', value: large }));
    expect(await write(started, 'b')).toBeUndefined();
  });
});

it('a closed producer reports that it is closed', async () => {
  const started = start();
  const { cluster, producer } = started;
  const within = producer.transaction(async (tx) => {
    void tx.send({ topic: 't', value: 'never' });
    await producer.close();
  });
  expect(await cluster.until(outcome(within))).toBeInstanceOf(Error);
  await expect(producer.transaction(() => {})).rejects.toThrow('the producer is closed');
});

describe('the Java-style methods', () => {
  it('run a transaction step by step', async () => {
    const { cluster, producer, transactions } = start();
    await cluster.until(producer.initTransactions());
    producer.beginTransaction();
    void producer.send({ topic: 't', value: 'a' });
    await cluster.until(producer.sendOffsetsToTransaction([{ topic: 't', partition: 1, offset: 7 }], { groupId: 'g' }));
    await cluster.until(producer.commitTransaction());
    producer.beginTransaction();
    const never = outcome(producer.send({ topic: 't', value: 'never' }));
    await cluster.until(producer.abortTransaction());
    expect(String(await never)).toContain('the transaction was aborted before the record was delivered');
    expect(transactions.visible('t')).toEqual(['a']);
    expect(transactions.offsets).toEqual(new Map([['t-1', 7]]));
  });

  it('reject calls in the wrong state', async () => {
    const { cluster, producer } = start();
    expect(() => producer.beginTransaction()).toThrow('the producer is not ready for transactions');
    await cluster.until(producer.initTransactions());
    expect(await outcome(producer.send({ topic: 't', value: 'a' }))).toMatchObject({
      message: 'no transaction is open',
    });
    await expect(producer.commitTransaction()).rejects.toThrow('no transaction is open');
    producer.beginTransaction();
    expect(() => producer.beginTransaction()).toThrow('a transaction is open');
    await expect(producer.transaction(() => {})).rejects.toThrow('a transaction is open');
  });

  it('abort after a failed commit, as Java’s programs do', async () => {
    const { cluster, producer, transactions } = start();
    await cluster.until(producer.initTransactions());
    producer.beginTransaction();
    cluster.fate = ({ name }) => (name === 'Produce' ? { code: ErrorCode.INVALID_RECORD } : 'answer');
    void producer.send({ topic: 't', value: 'a' });
    expect(await cluster.until(outcome(producer.commitTransaction()))).toMatchObject({ outcome: 'mustAbort' });
    cluster.fate = () => 'answer';
    await cluster.until(producer.abortTransaction());
    producer.beginTransaction();
    void producer.send({ topic: 't', value: 'b' });
    await cluster.until(producer.commitTransaction());
    expect(transactions.visible('t')).toEqual(['b']);
  });

  it('do not abort a transaction that may be committed', async () => {
    const { cluster, producer, transactions } = start(2, { maxBlockMs: 5_000 });
    await cluster.until(producer.initTransactions());
    producer.beginTransaction();
    void producer.send({ topic: 't', value: 'a' });
    cluster.fate = ({ name }) => (name === 'EndTxn' ? 'loseAnswer' : 'answer');
    expect(await cluster.until(outcome(producer.commitTransaction()))).toMatchObject({ outcome: 'unknown' });
    cluster.fate = () => 'answer';
    await expect(producer.abortTransaction()).rejects.toThrow('may be committed already');
    await cluster.until(producer.commitTransaction());
    expect(transactions.visible('t')).toEqual(['a']);
  });

  it('need a transactional id', async () => {
    const { producer } = start(2, { transactionalId: undefined });
    expect(() => producer.beginTransaction()).toThrow('the producer is not transactional');
    await expect(producer.transaction(() => {})).rejects.toThrow('the producer is not transactional');
  });
});

it('a transaction ends once, whatever is called while it ends', async () => {
  const { cluster, producer, transactions } = start();
  const others: Promise<unknown>[] = [];
  let ends = 0;
  cluster.fate = ({ name }) => {
    if (name === 'EndTxn' && ++ends === 1) others.push(outcome(producer.transaction(() => {})), producer.close());
    return 'answer';
  };
  await cluster.until(producer.transaction((tx) => void tx.send({ topic: 't', value: 'a' })));
  expect(String((await cluster.until(Promise.all(others)))[0])).toContain('a transaction is open');
  expect(ends).toBe(1);
  expect(transactions.visible('t')).toEqual(['a']);
});

it('a batch with an unknown outcome at the abort does not affect the next transaction', async () => {
  const { cluster, producer, transactions } = start(1);
  await cluster.until(producer.transaction((tx) => void tx.send({ topic: 't', partition: 0, value: 'a' })));
  cluster.latencyMs = 50;
  cluster.fate = ({ name }) => (name === 'Produce' ? 'lose' : 'answer');
  const thrown = new Error('of the program');
  const aborted = producer.transaction(async (tx) => {
    void tx.send({ topic: 't', partition: 0, value: 'lost' });
    // By then its request is in flight.
    await new Promise<void>((resolve) => cluster.time.after(80, resolve));
    throw thrown;
  });
  expect(await cluster.until(outcome(aborted))).toBe(thrown);
  cluster.fate = () => 'answer';
  const next = producer.transaction((tx) => void tx.send({ topic: 't', partition: 0, value: 'b' }));
  expect(await cluster.until(outcome(next))).toBeUndefined();
  expect(transactions.visible('t').toSorted()).toEqual(['a', 'b']);
});

it('rejected offsets need no new epoch, which brokers before Kafka 2.5 cannot provide', async () => {
  const started = start(0);
  started.cluster.newest.set('InitProducerId', 2);
  started.transactions.refusals.set('TxnOffsetCommit', [ErrorCode.GROUP_AUTHORIZATION_FAILED]);
  const refused = started.producer.transaction((tx) =>
    tx.sendOffsets({ groupId: 'g' }, [{ topic: 't', partition: 0, offset: 1 }]),
  );
  expect(await started.cluster.until(outcome(refused))).toMatchObject({ outcome: 'aborted' });
  expect(await write(started, 'b')).toBeUndefined();
});

it('closing aborts an open transaction', async () => {
  const { cluster, producer, transactions } = start();
  await cluster.until(producer.initTransactions());
  producer.beginTransaction();
  await cluster.until(producer.send({ topic: 't', value: 'never' }));
  await cluster.until(producer.close());
  expect(cluster.requests.at(-1)).toMatchObject({ name: 'EndTxn', body: { committed: false } });
  expect(transactions.visible('t')).toEqual([]);
});

it('a consumer with autoCommit is rejected', async () => {
  const { cluster, producer, view } = start();
  const consumer = new Consumer(view, { groupId: 'g' });
  open.push(consumer);
  const transaction = producer.transaction((tx) => tx.sendOffsets(consumer));
  expect(await cluster.until(outcome(transaction))).toMatchObject({ hint: 'create it with autoCommit: false' });
});

it('releases a closed consumer and its records for garbage collection', async () => {
  const started = start();
  const { cluster, producer, view } = started;
  const copy = async () => {
    const consumer = new Consumer(view, { groupId: 'g', autoCommit: false });
    await cluster.until(producer.transaction((tx) => void tx.sendOffsets(consumer)));
    await cluster.until(consumer.close());
    return new WeakRef(consumer);
  };
  const closed = await copy();
  await write(started, 'a');
  await cluster.settle();
  collectGarbage();
  expect(closed.deref()).toBeUndefined();
});
