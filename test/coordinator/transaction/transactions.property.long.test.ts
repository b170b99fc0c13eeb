/**
 * Producers compete for a transactional id while the coordinator's log loses and rejects records, partitions reject
 * markers and the coordinator moves. Each transaction must end once, the same way in all partitions, and as reported to
 * its producer.
 */
import { expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { settled } from '../group/harness.ts';
import { add, end, type Harness, ID, init, restart, startCoordinator, states, topic } from './harness.ts';

const SEED = process.env['KTS_TEST_SEED'] ?? '1';
const STEPS = 400;
const RETRIED = new Set<number>([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.REQUEST_TIMED_OUT,
]);
const MARKER_REFUSALS = [
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NETWORK_EXCEPTION,
];

interface Told {
  readonly producerId: number;
  /** The epoch of the transaction's records. Its markers use the next one. */
  readonly producerEpoch: number;
  readonly partitions: readonly number[];
  readonly isCommit: boolean;
}

class Storm {
  readonly told: Told[] = [];
  readonly random: Seeded;
  harness: Harness;

  constructor(harness: Harness, seed: string) {
    this.harness = harness;
    this.random = new Seeded(seed);
  }

  /**
   * Runs one transaction, retrying each request until it gets a final response. Ends early if another producer takes
   * over.
   */
  async transaction(): Promise<void> {
    const producer = await this.#patiently(
      () => init(this.harness),
      (response) => response.errorCode,
    );
    if (producer.errorCode !== 0) return;
    const { producerId, producerEpoch } = producer;
    const partitions = [0, 1, 2].filter(() => this.random.int(2) === 0);
    for (const partition of partitions) {
      const code = await this.#patiently(() => add(this.harness, producer, topic('t', partition)), Number);
      if (code !== 0) return;
    }
    if (partitions.length === 0) return;
    const isCommit = this.random.int(3) > 0;
    const ended = await this.#patiently(
      () => end(this.harness, producer, isCommit),
      (response) => response.errorCode,
    );
    if (ended.errorCode === 0) this.told.push({ producerId, producerEpoch, partitions, isCommit });
  }

  async #patiently<Answer>(request: () => Promise<Answer>, codeOf: (response: Answer) => number): Promise<Answer> {
    for (;;) {
      const response = await request();
      if (!RETRIED.has(codeOf(response))) return response;
      await new Promise<void>((resolve) => this.harness.time.after(30, resolve));
    }
  }

  async disturb(): Promise<void> {
    const { logs, partitions } = this.harness;
    const kind = this.random.int(12);
    if (kind === 0) logs.isHolding = true;
    if (kind === 1) logs.refusal = ErrorCode.NOT_ENOUGH_REPLICAS;
    if (kind === 2) {
      const rejection = MARKER_REFUSALS[this.random.int(MARKER_REFUSALS.length)] as number;
      partitions.refusals.set(`t-${this.random.int(3)}`, rejection);
    }
    if (kind === 3) await logs.lose(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    if (kind === 4) {
      await logs.lose(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      this.harness = await restart(this.harness);
    }
    if (kind > 6) await this.calm();
  }

  async calm(): Promise<void> {
    const { logs, partitions } = this.harness;
    logs.refusal = null;
    partitions.refusals.clear();
    logs.isHolding = false;
    await logs.release();
  }
}

it.each(Array.from({ length: 20 }, (_, n) => `${SEED}.${n}`))(
  'a transaction ends once and atomically (seed %s)',
  async (seed) => {
    const storm = new Storm(await startCoordinator(), seed);
    let isOver = false;
    const producer = async () => {
      while (!isOver) {
        await storm.transaction();
        await new Promise<void>((resolve) => storm.harness.time.after(storm.random.int(50), resolve));
      }
    };
    const producers = [producer(), producer()];
    for (let step = 0; step < STEPS; step++) {
      await storm.disturb();
      await storm.harness.time.advance(storm.random.int(40));
    }
    await storm.calm();
    isOver = true;
    await storm.harness.time.advance(120_000);
    await Promise.all(producers);
    await settled();

    const ends = new Map<string, boolean>();
    for (const { producerId, producerEpoch, partition, isCommit } of storm.harness.partitions.written) {
      const name = `${producerId}/${producerEpoch}`;
      expect(ends.get(name) ?? isCommit, `the end of ${name}`).toBe(isCommit);
      ends.set(name, isCommit);
      ends.set(`${name} in ${partition}`, isCommit);
    }
    expect(storm.told.length).toBeGreaterThan(5);
    for (const { producerId, producerEpoch, partitions, isCommit } of storm.told) {
      for (const partition of partitions) {
        expect(ends.get(`${producerId}/${producerEpoch + 1} in t-${partition}`)).toBe(isCommit);
      }
    }
    expect(states(storm.harness, ID).at(-1)).toMatch(/^(Empty|Complete.*)$/);
  },
);
