/** Both engines take turns on one directory with transactions, and each serves what the other wrote. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/entry/client.ts';
import { type Engine, type Home, makeHome, startNode } from './support/node.ts';
import { KAFKA_JARS, kafkaOk } from './support/tools.ts';

const TURNS: readonly Engine[] = ['kts', 'kafka', 'kts'];

describe.skipIf(KAFKA_JARS === undefined)('transactions in a directory', () => {
  let home: Home;
  /** The values of all committed transactions so far. */
  const committed: string[] = [];
  let all = 0;

  beforeAll(async () => {
    home = await makeHome();
  });

  afterAll(() => home?.remove());

  async function write(engine: Engine, turn: number): Promise<void> {
    const client = connect({ bootstrapServers: home.bootstrap });
    const producer = client.producer({ transactionalId: `writer-${turn % 2}` });
    for (let i = 0; i < 6; i++) {
      const values = [`${engine}-${turn}-${i}-a`, `${engine}-${turn}-${i}-b`];
      const isAborted = i % 3 === 1;
      const ending = producer.transaction(async (tx) => {
        for (const value of values) await tx.send({ topic: 'shared', value });
        if (isAborted) throw new RangeError('taken back');
      });
      if (isAborted) await expect(ending).rejects.toThrow('taken back');
      else await ending.then(() => committed.push(...values));
      all += values.length;
    }
    await client.close();
  }

  async function read(isolation: string, count: number): Promise<string[]> {
    const text = await kafkaOk('console-consumer', [
      ...['--bootstrap-server', home.bootstrap, '--topic', 'shared', '--partition', '0', '--offset', 'earliest'],
      ...['--isolation-level', isolation, '--max-messages', String(count), '--timeout-ms', '30000'],
    ]);
    return text.trim().split('\n');
  }

  it.each(TURNS.map((engine, turn) => [engine, turn] as const))(
    '%s serves and continues them (turn %i)',
    async (engine, turn) => {
      const node = await startNode(home, engine);
      try {
        if (turn === 0) {
          await kafkaOk('topics', ['--bootstrap-server', home.bootstrap, '--create', '--topic', 'shared']);
        } else {
          expect(await read('read_committed', committed.length)).toEqual(committed);
        }
        await write(engine, turn);
        expect(await read('read_committed', committed.length)).toEqual(committed);
        expect(await read('read_uncommitted', all)).toHaveLength(all);
      } finally {
        await node.stop();
      }
    },
  );
});
