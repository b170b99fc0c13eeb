/** The producers of the archive. Transactions stay open across segments, and many are aborted. */
import { Producer } from '../../../src/client/producer/producer.ts';
import { clusterClient } from '../client.ts';
import { LibraryClient } from '../transactions/library-client.ts';
import { ARCHIVE, type TieredContext } from './context.ts';

const SETTINGS = { requestTimeoutMs: 1_500, deliveryTimeoutMs: 8_000, maxBlockMs: 8_000 };

export class Writers {
  readonly #context: TieredContext;
  #values = 0;

  constructor(context: TieredContext) {
    this.#context = context;
  }

  /** Timestamps are out of order by up to `jitterMs`. */
  async writePlain(jitterMs: number): Promise<void> {
    const { runtime, random, partitions, acknowledged, pause, isStopped } = this.#context;
    const cluster = clusterClient(this.#context, 'archiver');
    const create = () => new Producer<string, string>(cluster, SETTINGS);
    let producer = create();
    while (!isStopped()) {
      const partition = random.int(partitions);
      const send = async (): Promise<void> => {
        const [value, timestamp] = [this.#nextValue(), runtime.clock.nowMs() - random.int(jitterMs + 1)];
        const { offset } = await producer.send({ topic: ARCHIVE, partition, key: null, value, timestamp });
        acknowledged.set(value, offset);
      };
      const results = await Promise.allSettled(Array.from({ length: 1 + random.int(3) }, send));
      // An unclean election or a recreated topic may leave the producer unusable.
      if (results.some(({ status }) => status === 'rejected')) producer = create();
      await pause(random.chance(0.02) ? 2_000 : random.between(20, 200));
    }
  }

  async writeTransactions(transactionalId: string): Promise<void> {
    const { random, partitions, acknowledged, pause, isStopped, say } = this.#context;
    const newCluster = () => clusterClient(this.#context, transactionalId);
    const client = new LibraryClient({ newCluster, transactionalId, timeoutMs: 4_000 });
    while (!isStopped()) {
      try {
        await client.init();
        while (!isStopped()) {
          for (let sends = 1 + random.int(3); sends > 0; sends--) {
            const value = this.#nextValue();
            acknowledged.set(value, await client.send(ARCHIVE, random.int(partitions), [{ key: null, value }]));
            await pause(random.pick([20, 200, 700]));
          }
          await client.end(random.chance(0.5));
          await pause(random.between(0, 500));
        }
      } catch (error) {
        say(`${transactionalId}: ${String(error)}`);
        await pause(200);
      }
    }
  }

  #nextValue(): string {
    return `${this.#values++}:${'x'.repeat(this.#context.random.pick([0, 200, 400]))}`;
  }
}
