/**
 * Compares a log with several transactional producers, under random operations, with a model that scans a list of all
 * batches. The log itself uses its state, snapshots and indexes.
 */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { patchBaseOffset } from '../../../src/protocol/batch/batch.ts';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import {
  batch,
  logConfig,
  openLog,
  removeDirectory,
  SeededRandom,
  type TestContext,
  temporaryDirectory,
  testContext,
} from '../support.ts';
import { transactionsOf, type Written } from './transaction-model.ts';

const SEEDS = Number(process.env['KTS_TEST_RUNS'] ?? 25);
const FIRST_SEED = Number(process.env['KTS_TEST_SEED'] ?? 1);
const STEPS = 120;
const config = logConfig({ segmentBytes: 700, indexIntervalBytes: 100, retentionMs: -1 });

class Scenario {
  written: Written[] = [];
  log: UnifiedLog;
  readonly #random: SeededRandom;
  readonly #context: TestContext;
  readonly #directory: string;

  constructor(context: TestContext, directory: string, seed: number) {
    this.#random = new SeededRandom(seed);
    this.#context = context;
    this.#directory = directory;
    this.log = openLog(context, directory, { config });
  }

  get #end(): number {
    return (this.written.at(-1)?.last ?? -1) + 1;
  }

  async step(): Promise<void> {
    const { log } = this;
    const chance = this.#random.int(100);
    if (chance < 35) this.#append('data', this.#random.int(4));
    else if (chance < 45) this.#append('data', -1);
    else if (chance < 57) this.#append('commit', this.#random.int(4));
    else if (chance < 73) this.#append('abort', this.#random.int(4));
    else if (chance < 84) log.updateHighWatermark(log.highWatermark + this.#random.int(5));
    else if (chance < 87) log.roll();
    else if (chance < 90) await log.flush();
    else if (chance < 94) this.#truncate(Math.max(0, this.#end - this.#random.int(12)));
    else await this.#restart(chance < 97);
  }

  check(): void {
    const { log } = this;
    const { highWatermark } = log;
    expect(log.logEndOffset).toBe(this.#end);
    const all = transactionsOf(this.written);
    const unstable = all.filter(({ marker }) => marker >= highWatermark).map(({ first }) => first);
    expect(log.lastStableOffset).toBe(Math.min(highWatermark, ...unstable));
    const from = this.#random.int(this.#end + 1);
    const upTo = from + this.#random.int(this.#end + 1 - from);
    const aborted = all.filter((one) => one.isAborted && one.marker >= from && one.first < upTo);
    expect(log.abortedTransactions(from, upTo)).toEqual(
      aborted.map(({ producerId, first }) => ({ producerId, firstOffset: first })),
    );
  }

  #append(kind: Written['kind'], producerId: number): void {
    const records = kind === 'data' ? 1 + this.#random.int(3) : 1;
    const base = this.#end;
    const isTransactional = producerId >= 0;
    const bytes =
      kind === 'data'
        ? batch({ records, isTransactional, ...(isTransactional && { producerId, producerEpoch: 0, baseSequence: 0 }) })
        : encodeEndTxnMarker({
            producerId,
            producerEpoch: 0,
            coordinatorEpoch: 0,
            isCommit: kind === 'commit',
            timestampMs: this.#context.clock.nowMs(),
          });
    patchBaseOffset(bytes, 0, base);
    this.log.appendAsFollower(bytes);
    this.written.push({ base, last: base + records - 1, producerId, kind });
  }

  #truncate(offset: number): void {
    this.written = this.written.filter(({ last }) => last < offset);
    this.log.truncateTo(offset);
    const index = this.log.segments.at(-1)?.pathOf('.txnindex') as string;
    expect(this.#context.files.statSync(index)?.size, 'an empty index counts as corrupt').not.toBe(0);
  }

  async #restart(clean: boolean): Promise<void> {
    const { log } = this;
    log.updateHighWatermark(log.logEndOffset);
    const { recoveryPoint, highWatermark } = log;
    if (clean) await log.close();
    else log.abandon();
    this.log = openLog(this.#context, this.#directory, {
      config,
      clean,
      recoveryPoint: clean ? log.recoveryPoint : recoveryPoint,
      highWatermark,
    });
  }
}

describe('transactions in a log', () => {
  let directory: string;

  beforeEach(() => {
    directory = temporaryDirectory();
  });

  afterEach(() => removeDirectory(directory));

  it.each(Array.from({ length: SEEDS }, (_, i) => FIRST_SEED + i))('agree with the model (seed %i)', async (seed) => {
    const context = testContext();
    const scenario = new Scenario(context, directory, seed);
    for (let step = 0; step < STEPS; step++) {
      await scenario.step();
      scenario.check();
    }
    scenario.log.abandon();
    expect([context.bugs, context.failures]).toEqual([[], []]);
  });
});
