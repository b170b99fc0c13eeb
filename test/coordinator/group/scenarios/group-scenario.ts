/**
 * A random scenario in which members, an administrator, topics and time act on one group. A member usually does what a real
 * client would do next, so that the group makes progress, and otherwise acts randomly. Each step runs against the kts
 * coordinator, whose responses drive the scenario, and is saved for Kafka's.
 */
import { javaHashCode } from '../../../../src/base/java/order.ts';
import { Seeded } from '../../../../src/base/seeded.ts';
import { decodeMessage, encodeMessage } from '../../../../src/protocol/codec.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import { ClassicClient } from './classic-client.ts';
import { ConsumerClient } from './consumer-client.ts';
import { KtsCoordinator } from './kts-coordinator.ts';
import { API, MESSAGES } from './messages.ts';
import { RandomMetadata } from './random-metadata.ts';
import { ShareClient } from './share-client.ts';
import type { Outcome, RequestStep, Step } from './steps.ts';
import { StreamsClient } from './streams-client.ts';

const STEPS = 60;
const WAITS = [1, 100, 600, 1_000, 3_000, 5_001, 10_001, 30_000, 45_001, 60_001, 300_001];
export const GROUP_ID = 'g';

// biome-ignore lint/suspicious/noExplicitAny: responses of any API, checked field by field
export type AnyResponse = any;
export type OnResponse = (reply: AnyResponse) => void;

export interface Client {
  readonly clientId: string;
  readonly instanceId: string | null;
  act(scenario: GroupScenario): Promise<void>;
  /** The member id and epoch used to fetch and commit offsets. */
  readonly identity: { readonly memberId: string; readonly epoch: number };
  /** The client has lost its membership and returns with either protocol. */
  readonly hasLeft: boolean;
}

export class GroupScenario {
  readonly random: Seeded;
  readonly metadata: RandomMetadata;
  readonly properties: ReadonlyMap<string, string>;
  readonly steps: Step[] = [];
  readonly outcomes: Outcome[] = [];
  readonly kts: KtsCoordinator;
  readonly #clients: Client[] = [];
  readonly #waiting = new Map<number, { readonly step: RequestStep; readonly onResponse: OnResponse }>();
  readonly #protocols: readonly boolean[];
  /** The client class for share and streams groups. */
  readonly #others: typeof ShareClient | typeof StreamsClient | null;
  #memberCount = 0;

  constructor(seed: number) {
    this.random = new Seeded(`group ${seed}`);
    this.metadata = new RandomMetadata(this.random);
    this.#protocols = [[true], [false], [true, false], [true, false]][seed % 4] as boolean[];
    this.#others = seed % 10 === 4 ? ShareClient : seed % 10 === 9 ? StreamsClient : null;
    this.properties = propertiesOf(this.random);
    this.kts = new KtsCoordinator(this.properties);
  }

  async run(): Promise<void> {
    await this.kts.loaded();
    await this.#do({ kind: 'metadata', records: this.metadata.first() });
    const count = 1 + this.random.int(this.#others === null ? 4 : 8);
    for (let i = 0; i < count; i++) this.#clients.push(this.#newClient(`c${i}`));
    await this.runUntil(STEPS);
  }

  async runUntil(stepCount: number): Promise<void> {
    while (this.steps.length < stepCount) await this.#step();
  }

  failOver(): Promise<void> {
    return this.#do({ kind: 'failover' });
  }

  async #step(): Promise<void> {
    const kind = this.random.int(100);
    if (kind < 70) {
      const at = this.random.int(this.#clients.length);
      const client = this.#clients[at] as Client;
      if (client.hasLeft) this.#clients[at] = this.#newClient(client.clientId, client.instanceId);
      await (this.#clients[at] as Client).act(this);
    } else if (kind < 83) await this.advance(this.random.pick(WAITS));
    else if (kind < 87) await this.#do({ kind: 'metadata', records: this.metadata.change() });
    else if (kind < 88) await this.#configure();
    else if (kind < 90) await this.failOver();
    else await this.#administer();
  }

  /** Resolves when the response arrives or the coordinator is idle. */
  async send(
    clientId: string,
    apiKey: number,
    apiVersion: number,
    body: object,
    onResponse: OnResponse = () => {},
  ): Promise<void> {
    const [request] = MESSAGES.get(apiKey) as readonly [Message, Message];
    const id = this.steps.length;
    const bytes = encodeMessage(request, apiVersion, body as never);
    const step: RequestStep = { kind: 'request', id, apiKey, apiVersion, clientId, body: bytes };
    this.#waiting.set(id, { step, onResponse });
    await this.#do(step);
  }

  advance(ms: number): Promise<void> {
    return this.#do({ kind: 'advance', ms });
  }

  async #do(step: Step): Promise<void> {
    this.steps.push(step);
    const outcome = await this.kts.run(step);
    this.outcomes.push(outcome);
    for (const [id, bytes] of outcome.responses) {
      const { step: sent, onResponse } = this.#waiting.get(id) as { step: RequestStep; onResponse: OnResponse };
      this.#waiting.delete(id);
      const [, response] = MESSAGES.get(sent.apiKey) as readonly [Message, Message];
      onResponse(decodeMessage(response, sent.apiVersion, bytes));
    }
  }

  #newClient(clientId: string, previousInstance?: string | null): Client {
    if (this.#others !== null) return new this.#others(clientId, this.#newMemberId(), this.random);
    const isClassic = this.random.pick(this.#protocols);
    const drawn = this.random.int(3) === 0 ? `i${this.random.int(3)}` : null;
    const instanceId = previousInstance !== undefined && this.random.int(4) > 0 ? previousInstance : drawn;
    return isClassic
      ? new ClassicClient(clientId, instanceId, this.random)
      : new ConsumerClient(clientId, instanceId, this.#newMemberId(), this.random);
  }

  /** All ids fall into two Java hash buckets, where member order depends on insertion order. */
  #newMemberId(): string {
    for (;;) {
      const memberId = `m${Math.imul(++this.#memberCount, 0x9e3779b1) >>> 0}`;
      const hash = javaHashCode(memberId);
      if (((hash ^ (hash >>> 16)) & 15) < 2) return memberId;
    }
  }

  async #configure(): Promise<void> {
    const [name, values] = this.random.pick([
      ['consumer.session.timeout.ms', ['45000', '50000', null]],
      ['consumer.heartbeat.interval.ms', ['5000', '6000', null]],
      ['consumer.assignment.interval.ms', ['0', '2000', null]],
    ] as const);
    await this.#do({ kind: 'metadata', records: this.metadata.configure(GROUP_ID, name, this.random.pick(values)) });
  }

  async #administer(): Promise<void> {
    const { random } = this;
    const kind = random.int(12);
    if (kind < 3) return this.fetchOffsets();
    if (kind < 4) return this.commit('admin', null, { memberId: '', epoch: -1 });
    if (kind < 6)
      return this.send('admin', API.consumerDescribe, 1, { groupIds: [GROUP_ID], includeAuthorizedOperations: false });
    if (kind < 8) return this.send('admin', API.describeGroups, 6, { groups: [GROUP_ID] });
    if (kind < 9) return this.send('admin', API.listGroups, 5, { statesFilter: [], typesFilter: [] });
    if (kind < 11) {
      if (this.metadata.topics.size === 0) return;
      const [name, topic] = random.pick([...this.metadata.topics]);
      const topics = [{ name, partitions: [{ partitionIndex: random.int(topic.partitions) }] }];
      return this.send('admin', API.offsetDelete, 0, { groupId: GROUP_ID, topics });
    }
    return this.send('admin', API.deleteGroups, 2, { groupsNames: [GROUP_ID] });
  }

  fetchOffsets(): Promise<void> {
    const { memberId, epoch: memberEpoch } = this.random.pick(this.#clients).identity;
    const asMember = this.random.int(2) === 0 ? { memberId, memberEpoch } : {};
    const groups = [{ groupId: GROUP_ID, topics: null, ...asMember }];
    return this.send('admin', API.offsetFetch, 9, { groups, requireStable: this.random.int(2) === 0 });
  }

  /** Commits an offset for an existing topic with this epoch. */
  async commit(clientId: string, groupInstanceId: string | null, member: Client['identity']): Promise<void> {
    const { random } = this;
    if (this.metadata.topics.size === 0) return;
    const [name, { id: topicId, partitions: count }] = random.pick([...this.metadata.topics]);
    const apiVersion = random.pick([8, 9, 10]);
    const partitions = [{ partitionIndex: random.int(count), committedOffset: random.int(100), committedMetadata: '' }];
    const topic = apiVersion === 10 ? { topicId, partitions } : { name, partitions };
    await this.send(clientId, API.offsetCommit, apiVersion, {
      ...{ groupId: GROUP_ID, memberId: member.memberId, generationIdOrMemberEpoch: member.epoch, groupInstanceId },
      topics: [topic],
    });
  }
}

function propertiesOf(random: Seeded): ReadonlyMap<string, string> {
  return new Map([
    ['group.initial.rebalance.delay.ms', random.pick(['0', '0', '3000'])],
    ['group.max.size', random.pick(['2147483647', '2147483647', '3'])],
    ['group.consumer.max.size', random.pick(['2147483647', '2147483647', '3'])],
    ['group.share.assignment.interval.ms', '0'],
    ['group.streams.assignment.interval.ms', '0'],
    ['group.streams.initial.rebalance.delay.ms', '0'],
    ['group.consumer.assignment.interval.ms', random.pick(['0', '0', '1000'])],
    [
      'group.consumer.migration.policy',
      random.pick(['bidirectional', 'bidirectional', 'bidirectional', 'upgrade', 'downgrade', 'disabled']),
    ],
  ]);
}
