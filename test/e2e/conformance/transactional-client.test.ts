/**
 * The library's transactions against the node, at both versions of the protocol. KTS_TEST_TARGET=kafka runs the same
 * against Apache Kafka.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { listTransactions } from '../../../src/client/admin/transactions.ts';
import { type Client, connect, type Producer, type TransactionError } from '../../../src/entry/client.ts';
import { type Home, makeHome, type RunningNode, startNode } from './support/node.ts';

let home: Home;
let node: RunningNode;
let client: Client;

beforeAll(async () => {
  home = await makeHome({ 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' });
  node = await startNode(home);
  client = connect({ bootstrapServers: home.bootstrap, logger: null });
});

afterAll(async () => {
  await client?.close();
  await node?.stop();
  home?.remove();
});

const outcomeOf = (transaction: Promise<unknown>) =>
  transaction.then(
    () => 'committed',
    (error: TransactionError) => error.outcome ?? error.message,
  );

/** Newer first, since a level can be lowered while the node runs. */
describe.each([2, 1])('with transaction.version %i', (level) => {
  const topic = `written-${level}`;
  const write = (producer: Producer, value: string, meanwhile?: () => Promise<unknown>) =>
    producer.transaction(async (tx) => {
      await tx.send({ topic, value });
      await meanwhile?.();
    });

  beforeAll(async () => {
    const lowered = { name: 'transaction.version', level, kind: 'safe downgrade' } as const;
    if (level < 2) await client.admin.updateFeatures([lowered]);
    await client.createTopics([{ name: topic, partitions: 1 }]);
  });

  it('a new producer fences the previous one, also in the middle of a transaction', async () => {
    const transactionalId = `fenced-${level}`;
    const former = client.producer({ transactionalId });
    expect(await outcomeOf(write(former, 'a'))).toBe('committed');
    const next = client.producer({ transactionalId });
    const taken = write(former, 'never', () => write(next, 'b'));
    expect(await outcomeOf(taken)).toBe('over');
    expect(await outcomeOf(write(former, 'never'))).toBe('over');
    expect(await outcomeOf(write(next, 'c'))).toBe('committed');
  });

  it('a transaction that takes too long is aborted by the broker', async () => {
    const slow = client.producer({ transactionalId: `slow-${level}`, transactionTimeoutMs: 500 });
    const isAborted = async () => {
      const listed = await listTransactions(client.admin.cluster);
      return listed.some(
        ({ transactionalId, state }) => transactionalId === `slow-${level}` && state === 'CompleteAbort',
      );
    };
    const late = write(slow, 'never', () => expect.poll(isAborted, { timeout: 15_000 }).toBe(true));
    // From version 2 on the coordinator still knows the producer by then.
    expect(await outcomeOf(late)).toBe(level === 2 ? 'aborted' : 'over');
    // On a busy machine the next one may take too long as well.
    let outcome = 'aborted';
    while (outcome === 'aborted') outcome = await outcomeOf(write(slow, 'd'));
    expect(outcome).toBe(level === 2 ? 'committed' : 'over');
  });

  it('read_committed consumers see exactly the committed records', async () => {
    const reader = client.consumer({ readCommitted: true });
    reader.assign([{ topic, partition: 0, offset: 0 }]);
    const wanted = level === 2 ? ['a', 'b', 'c', 'd'] : ['a', 'b', 'c'];
    const found: string[] = [];
    const deadline = Date.now() + 20_000;
    while (found.length < wanted.length && Date.now() < deadline)
      found.push(...(await reader.poll(500)).map(({ value }) => `${value}`));
    found.push(...(await reader.poll(500)).map(({ value }) => `${value}`));
    expect(found).toEqual(wanted);
    await reader.close();
  });
});
