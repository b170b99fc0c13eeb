/**
 * Writes the input of a chaos run. Its producer is idempotent, so the input has each record once. It waits for an application
 * that falls behind, because a growing backlog would only prolong the run.
 */
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Producer } from '../../../client/producer/producer.ts';
import type { ChaosOptions } from '../api/chaos-types.ts';
import { stateError } from '../errors.ts';
import { produce } from '../events/topics.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';
import { type Entry, KEYS, type Ledger } from './ledger.ts';

const DEFAULT_VALUE = '{"id":"{{id}}","key":"{{key}}","seq":{{seq}}}';
const DEFAULT_RATE = 100;
const ABORTED_RECORDS = 16;
/** Three records for each key give every partition work in progress. A low rate means that the application cannot take that many. */
const HANDFUL = { records: 3 * KEYS, maxSeconds: 4 };
const INTERVAL_MS = 100;
/** An application that is silent for this long may be filling a batch, so it gets a part of the rate. */
const SILENCE_MS = 1_000;
const TRICKLE = 0.2;
/** A frozen leader delays the input for `requestTimeoutMs`. */
const SETTINGS = { requestTimeoutMs: 1_000, deliveryTimeoutMs: 120_000, maxBlockMs: 120_000, lingerMs: 0 };

export class Feeder {
  isPaused = true;
  readonly #nodes: TestNodes;
  readonly #ledger: Ledger;
  readonly #options: ChaosOptions;
  readonly #producer: Producer;
  #nowMs = 0;
  #due = 0;
  #unacknowledged = 0;
  #progress = { delivered: 0, atMs: 0 };
  /** The backlog at which the first output came, which may be the application's batch size. */
  #firstBacklog = 0;
  #failure: Error | undefined;

  constructor(nodes: TestNodes, client: ClusterClient, ledger: Ledger, options: ChaosOptions) {
    this.#nodes = nodes;
    this.#ledger = ledger;
    this.#options = options;
    this.#producer = new Producer(client, SETTINGS);
  }

  get isFlushed(): boolean {
    return this.#unacknowledged === 0;
  }

  /** The number of records that arrive with a fault. */
  get handful(): number {
    return Math.min(HANDFUL.records, HANDFUL.maxSeconds * (this.#options.rate ?? DEFAULT_RATE));
  }

  /** Writes the records that are due. Throws if an earlier write has failed. */
  tick(nowMs: number): void {
    const { input, rate = DEFAULT_RATE } = this.#options;
    if (this.#failure !== undefined)
      throw stateError(`cannot write the input to '${input}': ${this.#failure.message}`, this.#failure);
    const passedMs = Math.min(nowMs - this.#nowMs, SILENCE_MS);
    if (passedMs < INTERVAL_MS) return;
    this.#nowMs = nowMs;
    if (this.isPaused) return;
    this.#due += (this.#shareOf(rate) * rate * passedMs) / 1000;
    this.burst(Math.floor(this.#due));
    this.#due %= 1;
  }

  burst(count: number = this.handful): void {
    for (let sent = 0; sent < count; sent++) this.send(this.#ledger.add(this.#nowMs, false));
  }

  send(entry: Entry): void {
    this.#unacknowledged++;
    this.#producer.send({ topic: this.#options.input, ...this.#recordOf(entry) }).then(
      () => this.#unacknowledged--,
      (error: Error) => {
        this.#failure ??= error;
      },
    );
  }

  /** Writes records in a transaction, and aborts it. */
  async writeAborted(): Promise<void> {
    const topic = this.#options.input;
    const entries = Array.from({ length: ABORTED_RECORDS }, () => this.#ledger.add(this.#nowMs, true));
    const positions = await produce(
      this.#nodes,
      topic,
      entries.map((entry) => this.#recordOf(entry)),
      { transaction: 'abort' },
    );
    for (const [index, position] of positions.entries()) (entries[index] as Entry).position = { topic, ...position };
  }

  close(): void {
    this.#producer.abort(new Error('the chaos run has ended'));
  }

  #shareOf(rate: number): number {
    const ledger = this.#ledger;
    const { delivered } = ledger;
    const backlog = ledger.withFate('unprocessed').filter((entry) => !ledger.isOvertaken(entry)).length;
    if (delivered === 0) this.#firstBacklog = backlog;
    if (delivered !== this.#progress.delivered) this.#progress = { delivered, atMs: this.#nowMs };
    if (backlog <= Math.max(rate / 2, this.#firstBacklog)) return 1;
    return this.#nowMs - this.#progress.atMs >= SILENCE_MS ? TRICKLE : 0;
  }

  #recordOf({ id, key, number }: Entry): { key: string; value: string } {
    const template = this.#options.value ?? DEFAULT_VALUE;
    return {
      key,
      value: template.replaceAll('{{id}}', id).replaceAll('{{key}}', key).replaceAll('{{seq}}', String(number)),
    };
  }
}
