/**
 * Seeded random requests for one transactional id, from current, stale and invalid producers. Each request and its
 * response become one line, to compare two coordinators.
 */
import { Seeded } from '../../../../src/base/seeded.ts';

const INIT_PRODUCER_ID = 22;
const ADD_PARTITIONS = 24;
const ADD_OFFSETS = 25;
const END_TXN = 26;
const DESCRIBE = 65;
const CONCURRENT_TRANSACTIONS = 51;
const CLIENT_VERSIONS = { add: 3, offsets: 4, describe: 0 };
const BROKER_VERSION = 5;

// biome-ignore lint/suspicious/noExplicitAny: responses of any API, checked field by field
export type AnyResponse = any;

export interface Target {
  send(apiKey: number, version: number, body: object): Promise<AnyResponse>;
  /** Lets pending work finish. */
  pause(): Promise<void>;
}

export interface Scenario {
  readonly name: string;
  readonly transactionalId: string;
  readonly seed: string;
  readonly steps: number;
  /** The level of `transaction.version`. Below 2 the scenario avoids level 2 requests, because Kafka fails on them. */
  readonly level: number;
}

interface Identity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export async function runScenario(
  target: Target,
  { transactionalId, seed, steps, level }: Scenario,
): Promise<string[]> {
  const client = new Client(target, transactionalId, level, seed);
  for (let step = 0; step < steps; step++) await client.step();
  return client.lines;
}

class Client {
  readonly lines: string[] = [];
  readonly #target: Target;
  readonly #id: string;
  readonly #level: number;
  readonly #random: Seeded;
  /** Oldest first. */
  readonly #identities: Identity[] = [];
  readonly #producerIds: number[] = [];

  constructor(target: Target, transactionalId: string, level: number, seed: string) {
    this.#level = level;
    this.#target = target;
    this.#id = transactionalId;
    this.#random = new Seeded(seed);
  }

  async step(): Promise<void> {
    const kind = this.#random.int(10);
    if (kind < 2) await this.#init();
    else if (kind < 5) await this.#add();
    else if (kind < 6) await this.#verify();
    else if (kind < 7) await this.#offsets();
    else await this.#end();
    await this.#describe();
  }

  async #init(): Promise<void> {
    const expected = this.#random.int(2) === 0 ? null : this.#identity();
    const version = 4 + this.#random.int(2);
    const response = await this.#send(INIT_PRODUCER_ID, version, ({ errorCode }) => errorCode, {
      transactionalId: this.#id,
      transactionTimeoutMs: 60_000,
      ...(expected ?? { producerId: -1, producerEpoch: -1 }),
    });
    this.#learn(response);
    this.#say(`init ${expected === null ? 'anew' : this.#name(expected)}`, response);
  }

  async #add(): Promise<void> {
    const identity = this.#identity();
    const partition = this.#random.int(3);
    const codeOf = (response: AnyResponse) =>
      response.resultsByTopicV3AndBelow[0].resultsByPartition[0].partitionErrorCode;
    const response = await this.#send(ADD_PARTITIONS, CLIENT_VERSIONS.add, codeOf, {
      v3AndBelowTransactionalId: this.#id,
      v3AndBelowProducerId: identity.producerId,
      v3AndBelowProducerEpoch: identity.producerEpoch,
      v3AndBelowTopics: [{ name: 't', partitions: [partition] }],
    });
    this.lines.push(`add t-${partition} by ${this.#name(identity)}: ${codeOf(response)}`);
  }

  async #verify(): Promise<void> {
    const identity = this.#identity();
    const partition = this.#random.int(3);
    const verifyOnly = this.#level < 2 || this.#random.int(2) === 0;
    const codeOf = (response: AnyResponse) =>
      response.resultsByTransaction[0].topicResults[0].resultsByPartition[0].partitionErrorCode;
    const topics = [{ name: 't', partitions: [partition] }];
    const response = await this.#send(ADD_PARTITIONS, BROKER_VERSION, codeOf, {
      transactions: [{ transactionalId: this.#id, ...identity, verifyOnly, topics }],
    });
    const verb = verifyOnly ? 'verify' : 'add for a broker';
    this.lines.push(`${verb} t-${partition} by ${this.#name(identity)}: ${codeOf(response)}`);
  }

  async #offsets(): Promise<void> {
    const identity = this.#identity();
    const response = await this.#send(ADD_OFFSETS, CLIENT_VERSIONS.offsets, ({ errorCode }) => errorCode, {
      transactionalId: this.#id,
      ...identity,
      groupId: 'g',
    });
    this.lines.push(`add offsets by ${this.#name(identity)}: ${response.errorCode}`);
  }

  async #end(): Promise<void> {
    const identity = this.#identity();
    const version = this.#level < 2 ? 4 : 4 + this.#random.int(2);
    const committed = this.#random.int(2) === 0;
    const response = await this.#send(END_TXN, version, ({ errorCode }) => errorCode, {
      transactionalId: this.#id,
      ...identity,
      committed,
    });
    if (version >= 5) this.#learn(response);
    this.#say(`${committed ? 'commit' : 'abort'} v${version} by ${this.#name(identity)}`, response);
  }

  /** Describes the id once its markers are written. */
  async #describe(): Promise<void> {
    for (;;) {
      const { transactionStates } = await this.#target.send(DESCRIBE, 0, { transactionalIds: [this.#id] });
      const [state] = transactionStates;
      if (state.transactionState.startsWith('Prepare')) {
        await this.#target.pause();
        continue;
      }
      const partitions = state.topics.flatMap(({ topic, partitions: indexes }: AnyResponse) =>
        indexes.map((index: number) => (topic === 't' ? `t-${index}` : 'offsets')),
      );
      const who = state.errorCode === 0 ? this.#name(state) : state.errorCode;
      this.lines.push(`  ${state.transactionState} ${who} ${partitions.sort().join(' ')}`.trimEnd());
      return;
    }
  }

  async #send(
    apiKey: number,
    version: number,
    codeOf: (response: AnyResponse) => number,
    body: object,
  ): Promise<AnyResponse> {
    for (;;) {
      const response = await this.#target.send(apiKey, version, body);
      if (codeOf(response) !== CONCURRENT_TRANSACTIONS) return response;
      await this.#target.pause();
    }
  }

  #learn({ producerId, producerEpoch }: Identity): void {
    if (producerId >= 0) this.#identities.push({ producerId, producerEpoch });
  }

  /** Usually the newest one. */
  #identity(): Identity {
    const newest = this.#identities.at(-1) ?? { producerId: 4_000_000, producerEpoch: 0 };
    const kind = this.#random.int(8);
    const previous = this.#identities[this.#random.int(Math.max(1, this.#identities.length))] ?? newest;
    if (kind === 0) return previous;
    if (kind === 1) return { ...newest, producerEpoch: newest.producerEpoch + 1 };
    if (kind === 2) return { ...newest, producerEpoch: Math.max(0, newest.producerEpoch - 1) };
    return newest;
  }

  #say(what: string, response: AnyResponse): void {
    const identity = response.producerId >= 0 ? ` ${this.#name(response)}` : '';
    this.lines.push(`${what}: ${response.errorCode}${identity}`);
  }

  /** Names producer ids in order of appearance. */
  #name({ producerId, producerEpoch }: Identity): string {
    if (!this.#producerIds.includes(producerId)) this.#producerIds.push(producerId);
    return `P${this.#producerIds.indexOf(producerId)}/${producerEpoch}`;
  }
}
