/** Writes the input of a chaos run at a steady rate. Its producer is idempotent, so the input has each record once. */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Producer } from '../../client/producer/producer.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import type { ChaosOptions } from '../api/chaos-types.ts';
import { stateError } from '../errors.ts';
import { produce } from '../events/topics.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';
import type { Ledger } from './ledger.ts';

const DEFAULT_VALUE = '{"id":"{{id}}","key":"{{key}}","seq":{{seq}}}';
const DEFAULT_RATE = 100;
const KEYS = 16;
const TICK_MS = 20;
/** A frozen leader delays the input for this long. */
const REQUEST_TIMEOUT_MS = 1_000;
const DELIVERY_TIMEOUT_MS = 120_000;

export class Feeder {
  readonly #nodes: TestNodes;
  readonly #ledger: Ledger;
  readonly #options: ChaosOptions;
  readonly #elapsedMs: () => number;
  #isStopping = false;

  constructor(nodes: TestNodes, ledger: Ledger, options: ChaosOptions, elapsedMs: () => number) {
    this.#nodes = nodes;
    this.#ledger = ledger;
    this.#options = options;
    this.#elapsedMs = elapsedMs;
  }

  /** Resolves after `stop`, when every record is acknowledged. */
  async run(client: ClusterClient): Promise<void> {
    const { input: topic, rate = DEFAULT_RATE } = this.#options;
    const timeouts = { requestTimeoutMs: REQUEST_TIMEOUT_MS, deliveryTimeoutMs: DELIVERY_TIMEOUT_MS };
    const producer = new Producer(client, { ...timeouts, maxBlockMs: DELIVERY_TIMEOUT_MS, lingerMs: 0 });
    let failure: Error | undefined;
    const fail = (error: Error): void => {
      failure ??= error;
    };
    try {
      for (let sent = 0; !this.#isStopping && failure === undefined; await pause(this.#nodes.runtime, TICK_MS)) {
        for (const due = (rate * this.#elapsedMs()) / 1000; sent <= due; sent++) {
          const { written, ...record } = this.#next(false);
          producer.send({ topic, ...record }).then(written, fail);
        }
      }
      await producer.flush();
      if (failure !== undefined) throw stateError(`cannot write the input to '${topic}': ${failure.message}`, failure);
    } finally {
      producer.abort(new Error('the chaos run has ended'));
    }
  }

  stop(): void {
    this.#isStopping = true;
  }

  /** Writes one record for each key in a transaction, and aborts it. */
  async writeAborted(): Promise<void> {
    const all = Array.from({ length: KEYS }, () => this.#next(true));
    const records = all.map(({ key, value }) => ({ key, value }));
    const positions = await produce(this.#nodes, this.#options.input, records, { transaction: 'abort' });
    for (const [index, position] of positions.entries()) all[index]?.written(position);
  }

  #next(isAborted: boolean) {
    const n = this.#ledger.nextNumber;
    const key = `key-${n % KEYS}`;
    const { id, written } = this.#ledger.add(key, this.#elapsedMs(), isAborted);
    const template = this.#options.value ?? DEFAULT_VALUE;
    const value = template.replaceAll('{{id}}', id).replaceAll('{{key}}', key).replaceAll('{{seq}}', String(n));
    return { key, value, written };
  }
}
