/**
 * A random game in which members, an administrator, topics and time act on one group. A member usually does what a real
 * client would do next, so that the group makes progress, and otherwise acts randomly. Each step runs against the kts
 * coordinator, whose responses drive the game, and is saved for Kafka's.
 */
import { javaHashCode } from '../../../../src/base/java/order.ts';
import { decodeMessage, encodeMessage } from '../../../../src/protocol/codec.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import { Seeded } from '../../../support/sim/seeded.ts';
import { ClassicPlayer } from './classic-player.ts';
import { ConsumerPlayer } from './consumer-player.ts';
import { DrawnMetadata } from './drawn-metadata.ts';
import { API, MESSAGES } from './messages.ts';
import { OwnCoordinator } from './own-coordinator.ts';
import { SharePlayer } from './share-player.ts';
import type { Ask, Outcome, Step } from './steps.ts';
import { StreamsPlayer } from './streams-player.ts';

const STEPS = 60;
const WAITS = [1, 100, 600, 1_000, 3_000, 5_001, 10_001, 30_000, 45_001, 60_001, 300_001];
export const GROUP_ID = 'g';

// biome-ignore lint/suspicious/noExplicitAny: responses of any API, checked field by field
export type Answer = any;
export type Take = (reply: Answer) => void;

export interface Player {
  readonly clientId: string;
  readonly instanceId: string | null;
  act(game: GroupGame): Promise<void>;
  /** The member id and epoch used to fetch and commit offsets. */
  readonly identity: { readonly memberId: string; readonly epoch: number };
  /** The client has lost its membership and returns with either protocol. */
  readonly isOver: boolean;
}

export class GroupGame {
  readonly random: Seeded;
  readonly metadata: DrawnMetadata;
  readonly properties: ReadonlyMap<string, string>;
  readonly steps: Step[] = [];
  readonly outcomes: Outcome[] = [];
  readonly #own: OwnCoordinator;
  readonly #players: Player[] = [];
  readonly #waiting = new Map<number, { readonly ask: Ask; readonly take: Take }>();
  readonly #protocols: readonly boolean[];
  /** The player class for share and streams groups. */
  readonly #others: typeof SharePlayer | typeof StreamsPlayer | null;
  #lives = 0;

  constructor(seed: number) {
    this.random = new Seeded(`group ${seed}`);
    this.metadata = new DrawnMetadata(this.random);
    this.#protocols = [[true], [false], [true, false], [true, false]][seed % 4] as boolean[];
    this.#others = seed % 10 === 4 ? SharePlayer : seed % 10 === 9 ? StreamsPlayer : null;
    this.properties = propertiesOf(this.random);
    this.#own = new OwnCoordinator(this.properties);
  }

  async play(): Promise<void> {
    await this.#own.loaded();
    await this.#do({ kind: 'metadata', records: this.metadata.first() });
    const count = 1 + this.random.int(this.#others === null ? 4 : 8);
    for (let i = 0; i < count; i++) this.#players.push(this.#newPlayer(`c${i}`));
    while (this.steps.length < STEPS) await this.#step();
  }

  async #step(): Promise<void> {
    const kind = this.random.int(100);
    if (kind < 70) {
      const at = this.random.int(this.#players.length);
      const player = this.#players[at] as Player;
      if (player.isOver) this.#players[at] = this.#newPlayer(player.clientId, player.instanceId);
      await (this.#players[at] as Player).act(this);
    } else if (kind < 83) await this.pass(this.random.pick(WAITS));
    else if (kind < 87) await this.#do({ kind: 'metadata', records: this.metadata.change() });
    else if (kind < 88) await this.#configure();
    else if (kind < 90) await this.#do({ kind: 'move' });
    else await this.#administer();
  }

  /** Resolves when the response arrives or the coordinator is idle. */
  async ask(clientId: string, apiKey: number, apiVersion: number, body: object, take: Take = () => {}): Promise<void> {
    const [request] = MESSAGES.get(apiKey) as readonly [Message, Message];
    const id = this.steps.length;
    const bytes = encodeMessage(request, apiVersion, body as never);
    const ask: Ask = { kind: 'ask', id, apiKey, apiVersion, clientId, body: bytes };
    this.#waiting.set(id, { ask, take });
    await this.#do(ask);
  }

  pass(ms: number): Promise<void> {
    return this.#do({ kind: 'pass', ms });
  }

  async #do(step: Step): Promise<void> {
    this.steps.push(step);
    const outcome = await this.#own.play(step);
    this.outcomes.push(outcome);
    for (const [id, bytes] of outcome.answers) {
      const { ask, take } = this.#waiting.get(id) as { ask: Ask; take: Take };
      this.#waiting.delete(id);
      const [, response] = MESSAGES.get(ask.apiKey) as readonly [Message, Message];
      take(decodeMessage(response, ask.apiVersion, bytes));
    }
  }

  #newPlayer(clientId: string, previousInstance?: string | null): Player {
    if (this.#others !== null) return new this.#others(clientId, this.#newMemberId(), this.random);
    const isClassic = this.random.pick(this.#protocols);
    const drawn = this.random.int(3) === 0 ? `i${this.random.int(3)}` : null;
    const instanceId = previousInstance !== undefined && this.random.int(4) > 0 ? previousInstance : drawn;
    return isClassic
      ? new ClassicPlayer(clientId, instanceId, this.random)
      : new ConsumerPlayer(clientId, instanceId, this.#newMemberId(), this.random);
  }

  /** All ids fall into two Java hash buckets, where member order depends on insertion order. */
  #newMemberId(): string {
    for (;;) {
      const memberId = `m${Math.imul(++this.#lives, 0x9e3779b1) >>> 0}`;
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
      return this.ask('admin', API.consumerDescribe, 1, { groupIds: [GROUP_ID], includeAuthorizedOperations: false });
    if (kind < 8) return this.ask('admin', API.describeGroups, 6, { groups: [GROUP_ID] });
    if (kind < 9) return this.ask('admin', API.listGroups, 5, { statesFilter: [], typesFilter: [] });
    if (kind < 11) {
      if (this.metadata.topics.size === 0) return;
      const [name, topic] = random.pick([...this.metadata.topics]);
      const topics = [{ name, partitions: [{ partitionIndex: random.int(topic.partitions) }] }];
      return this.ask('admin', API.offsetDelete, 0, { groupId: GROUP_ID, topics });
    }
    return this.ask('admin', API.deleteGroups, 2, { groupsNames: [GROUP_ID] });
  }

  fetchOffsets(): Promise<void> {
    const { memberId, epoch: memberEpoch } = this.random.pick(this.#players).identity;
    const asMember = this.random.int(2) === 0 ? { memberId, memberEpoch } : {};
    const groups = [{ groupId: GROUP_ID, topics: null, ...asMember }];
    return this.ask('admin', API.offsetFetch, 9, { groups, requireStable: this.random.int(2) === 0 });
  }

  /** Commits an offset for an existing topic with this epoch. */
  async commit(clientId: string, groupInstanceId: string | null, member: Player['identity']): Promise<void> {
    const { random } = this;
    if (this.metadata.topics.size === 0) return;
    const [name, { id: topicId, partitions: count }] = random.pick([...this.metadata.topics]);
    const apiVersion = random.pick([8, 9, 10]);
    const partitions = [{ partitionIndex: random.int(count), committedOffset: random.int(100), committedMetadata: '' }];
    const topic = apiVersion === 10 ? { topicId, partitions } : { name, partitions };
    await this.ask(clientId, API.offsetCommit, apiVersion, {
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
