/**
 * Members act in random order while locks expire, connections close, leaders change and the share coordinator fails. No
 * record may be held by two members, exceed the delivery limit or be lost.
 */
import { afterEach, describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SeededRandom } from '../../storage/support.ts';
import { type BrokerHarness, partitionChange, records, topicId } from '../harness.ts';
import { loadGroup, startShareHarness } from './share-harness.ts';
import { ShareMember } from './share-member.ts';

const SEED = Number(process.env['KTS_TEST_SEED'] ?? 1);
const RUNS = Number(process.env['KTS_TEST_RUNS'] ?? 3);
const STEPS = 300;
const LIMIT = 5;
const LOCK_MS = 30_000;
const ACCEPT = 1;
const REJECT = 3;
const RENEW = 4;

interface Held {
  readonly memberId: string;
  untilMs: number;
}

/** Tracks what the members have seen, to detect broker errors. */
class Ledger {
  readonly held = new Map<number, Held>();
  readonly deliveries = new Map<number, number>();
  readonly finished = new Set<number>();

  delivered(memberId: string, offset: number, deliveryCount: number, nowMs: number): void {
    const holder = this.held.get(offset);
    if (holder !== undefined && holder.untilMs > nowMs) throw new Error(`${offset} belongs to ${holder.memberId}`);
    if (this.finished.has(offset)) throw new Error(`${offset} is finished`);
    if (deliveryCount > LIMIT) throw new Error(`${offset} is delivered for the ${deliveryCount}th time`);
    this.held.set(offset, { memberId, untilMs: nowMs + LOCK_MS });
    this.deliveries.set(offset, (this.deliveries.get(offset) ?? 0) + 1);
  }

  said(offset: number, type: number, nowMs: number): void {
    if (type === RENEW) this.held.set(offset, { ...(this.held.get(offset) as Held), untilMs: nowMs + LOCK_MS });
    else this.held.delete(offset);
    if (type === ACCEPT || type === REJECT) this.finished.add(offset);
  }

  left(memberId: string): void {
    for (const [offset, holder] of this.held) if (holder.memberId === memberId) this.held.delete(offset);
  }

  heldBy(memberId: string, nowMs: number): number[] {
    return [...this.held]
      .filter(([, one]) => one.memberId === memberId && one.untilMs > nowMs)
      .map(([offset]) => offset);
  }
}

class Scenario {
  readonly #harness: BrokerHarness;
  readonly #random: SeededRandom;
  readonly #ledger = new Ledger();
  readonly #members: ShareMember[];
  #end = 0;

  constructor(harness: BrokerHarness, seed: number) {
    this.#harness = harness;
    this.#random = new SeededRandom(seed);
    this.#members = ['a', 'b', 'c'].map((memberId) => new ShareMember(harness, memberId));
  }

  async run(): Promise<void> {
    for (let step = 0; step < STEPS; step++) await this.#step();
    // Finally stop the faults and let one member consume the rest.
    this.#harness.persister.failNext = ErrorCode.NONE;
    this.#harness.time.advance(LOCK_MS);
    for (const member of this.#members) if (member.epoch > 0) await this.#leave(member);
    const last = new ShareMember(this.#harness, 'last');
    await loadGroup(this.#harness);
    while ((await this.#fetch(last)) > 0) {
      while (this.#ledger.heldBy('last', this.#nowMs).length > 0) await this.#say(last, ACCEPT);
    }
    const lost = Array.from({ length: this.#end }, (_, offset) => offset).filter(
      (offset) => !this.#ledger.finished.has(offset) && (this.#ledger.deliveries.get(offset) ?? 0) < LIMIT,
    );
    expect(lost).toEqual([]);
  }

  async #step(): Promise<void> {
    const member = this.#members[this.#random.int(3)] as ShareMember;
    const drawn = this.#random.int(100);
    if (drawn < 15) this.#produce();
    else if (drawn < 45) await this.#fetch(member);
    else if (drawn < 80) await this.#say(member, 1 + this.#random.int(4));
    else if (drawn < 90) this.#harness.time.advance(this.#random.int(LOCK_MS));
    else if (drawn < 93) await this.#leave(member);
    else if (drawn < 97) this.#harness.persister.failNext = ErrorCode.NOT_COORDINATOR;
    else this.#changeLeader();
  }

  #produce(): void {
    const values = Array.from({ length: 1 + this.#random.int(20) }, () => 'v');
    this.#harness.partition('t').append(records({}, ...values), false);
    this.#end += values.length;
  }

  async #fetch(member: ShareMember): Promise<number> {
    const isStrict = this.#random.int(2);
    const asked = member.ask({ maxRecords: 1 + this.#random.int(30), shareAcquireMode: isStrict });
    const { errorCode, responses } = await asked.answer;
    if (errorCode !== ErrorCode.NONE) member.epoch = 0;
    let count = 0;
    for (const { firstOffset, lastOffset, deliveryCount } of responses[0]?.partitions[0].acquiredRecords ?? []) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        this.#ledger.delivered(member.memberId, offset, deliveryCount, this.#nowMs);
        count++;
      }
    }
    return count;
  }

  /** Acknowledges a range of held records with one type. */
  async #say(member: ShareMember, type: number): Promise<void> {
    const held = this.#ledger.heldBy(member.memberId, this.#nowMs).sort((one, other) => one - other);
    if (held.length === 0 || member.epoch === 0) return;
    const from = member.memberId === 'last' ? 0 : this.#random.int(held.length);
    let to = from + 1;
    while (to < held.length && held[to] === (held[to - 1] as number) + 1 && this.#random.int(10) > 0) to++;
    const logged = held.slice(from, to);
    const errorCode = await member.acknowledge(logged[0] as number, logged.at(-1) as number, type);
    if (errorCode === ErrorCode.NONE) for (const offset of logged) this.#ledger.said(offset, type, this.#nowMs);
  }

  async #leave(member: ShareMember): Promise<void> {
    if (member.epoch === 0) return;
    if (this.#random.int(2) === 0) await member.leave();
    else member.vanish();
    await new Promise((resolve) => setImmediate(resolve));
    this.#ledger.left(member.memberId);
  }

  #changeLeader(): void {
    const change = { leader: 1, isr: [1] };
    this.#harness.apply(partitionChange(topicId(0), 0, change));
    this.#ledger.held.clear();
  }

  get #nowMs(): number {
    return this.#harness.time.monotonicMs();
  }
}

describe('the records of a share group', () => {
  let harness: BrokerHarness | undefined;
  afterEach(() => harness?.remove());

  it(`are held by one member at a time, respect the delivery limit and are never lost (KTS_TEST_SEED=${SEED})`, async () => {
    for (let seed = SEED; seed < SEED + RUNS; seed++) {
      harness = await startShareHarness();
      try {
        await new Scenario(harness, seed).run();
      } catch (error) {
        throw new Error(`KTS_TEST_SEED=${seed} KTS_TEST_RUNS=1`, { cause: error });
      }
      harness.remove();
    }
  });
});
