/**
 * Three share group members send seeded random fetches and acknowledgements, valid and invalid. The same scenario runs
 * against Apache Kafka (record.ts) and kts, and the responses must match.
 */
import { SeededRandom } from '../../../storage/support.ts';

export const LOCK_MS = 4_000;
export const DELIVERY_LIMIT = 3;
const SHARE_FETCH = 78;
const SHARE_ACKNOWLEDGE = 79;
const STEPS = 40;
const RECORD_LIMIT = 1;
const RENEW = 4;

// biome-ignore lint/suspicious/noExplicitAny: responses of two APIs, checked field by field
type AnyResponse = any;

export interface Target {
  readonly groupId: string;
  readonly topicId: string;
  /** Produces the records in one batch. */
  produce(count: number): Promise<void>;
  send(memberId: string, apiKey: number, body: object): Promise<AnyResponse>;
  pause(ms: number): Promise<void>;
}

interface Range {
  readonly firstOffset: number;
  readonly lastOffset: number;
}

interface Member {
  readonly id: string;
  epoch: number;
  held: number[];
}

export async function runScenario(target: Target, seed: number): Promise<string[]> {
  const scenario = new Scenario(target, seed);
  const lines: string[] = [];
  for (let step = 0; step < STEPS; step++) lines.push(await scenario.step());
  return lines;
}

class Scenario {
  readonly #target: Target;
  readonly #random: SeededRandom;
  readonly #members: readonly Member[] = ['a', 'b', 'c'].map((id) => ({ id, epoch: 0, held: [] }));
  #end = 0;

  constructor(target: Target, seed: number) {
    this.#target = target;
    this.#random = new SeededRandom(seed);
  }

  async step(): Promise<string> {
    const member = this.#members[this.#random.int(3)] as Member;
    const drawn = this.#random.int(100);
    if (drawn < 15 || this.#end === 0) return this.#produce();
    if (drawn < 50 || member.epoch === 0) return this.#fetch(member);
    if (drawn < 90) return this.#acknowledge(member);
    if (drawn < 95) return this.#leave(member);
    return this.#expire();
  }

  async #produce(): Promise<string> {
    const count = 1 + this.#random.int(10);
    await this.#target.produce(count);
    this.#end += count;
    return `produce ${count}`;
  }

  async #fetch(member: Member): Promise<string> {
    const [maxRecords, batchSize] = [1 + this.#random.int(12), 1 + this.#random.int(12)];
    const shareAcquireMode = this.#random.int(2);
    const limits = { maxRecords, batchSize, shareAcquireMode, maxWaitMs: 0, minBytes: 1, maxBytes: 1_000_000 };
    const response = await this.#send(member, SHARE_FETCH, { ...limits, forgottenTopicsData: [] }, []);
    const acquired: (Range & { deliveryCount: number })[] = response.responses[0]?.partitions[0]?.acquiredRecords ?? [];
    for (const { firstOffset, lastOffset } of acquired) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) member.held.push(offset);
    }
    const mode = shareAcquireMode === RECORD_LIMIT ? 'at most' : 'about';
    return `${member.id} fetches ${mode} ${maxRecords} by ${batchSize}: ${response.errorCode} ${rangesText(acquired)}`;
  }

  async #acknowledge(member: Member): Promise<string> {
    const range = this.#random.int(6) === 0 ? this.#anyRange() : this.#heldRange(member);
    const count = range.lastOffset - range.firstOffset + 1;
    const types = Array.from({ length: this.#random.int(2) === 0 ? 1 : count }, () => this.#random.int(5));
    const isRenewAck = types.includes(RENEW);
    const response = await this.#send(member, SHARE_ACKNOWLEDGE, { isRenewAck }, [
      { ...range, acknowledgeTypes: types },
    ]);
    const { errorCode } = response.responses[0]?.partitions[0] ?? response;
    return `${member.id} says ${types.join('')} of ${range.firstOffset}-${range.lastOffset}: ${errorCode}`;
  }

  async #leave(member: Member): Promise<string> {
    member.epoch = -1;
    const { errorCode } = await this.#send(member, SHARE_ACKNOWLEDGE, {}, []);
    Object.assign(member, { epoch: 0, held: [] });
    await this.#target.pause(300);
    return `${member.id} leaves: ${errorCode}`;
  }

  async #expire(): Promise<string> {
    await this.#target.pause(LOCK_MS + 300);
    return 'all locks end';
  }

  #anyRange(): Range {
    const firstOffset = this.#random.int(this.#end + 3);
    return { firstOffset, lastOffset: firstOffset + this.#random.int(5) };
  }

  /** A range of offsets that the member acquired at some point, whether or not it still holds them. */
  #heldRange({ held }: Member): Range {
    if (held.length === 0) return this.#anyRange();
    const from = this.#random.int(held.length);
    let to = from;
    while (held[to + 1] === (held[to] as number) + 1 && this.#random.int(6) > 0) to++;
    return { firstOffset: held[from] as number, lastOffset: held[to] as number };
  }

  #send(member: Member, apiKey: number, body: object, acknowledgementBatches: readonly object[]): Promise<AnyResponse> {
    const { groupId, topicId } = this.#target;
    const shareSessionEpoch = member.epoch++;
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
    return this.#target.send(member.id, apiKey, { groupId, memberId: member.id, shareSessionEpoch, topics, ...body });
  }
}

/** Merges adjacent ranges with the same delivery count, however the response splits them. */
function rangesText(acquired: readonly (Range & { readonly deliveryCount: number })[]): string {
  const ranges: { firstOffset: number; lastOffset: number; deliveryCount: number }[] = [];
  for (const range of acquired) {
    const before = ranges.at(-1);
    const continues = before?.lastOffset === range.firstOffset - 1 && before.deliveryCount === range.deliveryCount;
    if (before !== undefined && continues) before.lastOffset = range.lastOffset;
    else ranges.push({ ...range });
  }
  return ranges.map((one) => `${one.firstOffset}-${one.lastOffset}x${one.deliveryCount}`).join(' ') || 'nothing';
}
