/**
 * Seeded random members of one group and its administrator send valid and invalid JoinGroup, SyncGroup, Heartbeat,
 * LeaveGroup, OffsetCommit, OffsetFetch, OffsetDelete and DeleteGroups requests. Some games add consumer protocol
 * members. Each request and its response become one line, to compare two coordinators.
 *
 * There are at most two classic members, because the leader after others leave depends on generated ids.
 */
import { Seeded } from '../../../support/sim/seeded.ts';

export const GAME_COUNT = 45;
const STEPS = 40;
const PARTITIONS = 4;
const TIMEOUT_MS = 600_000;
/** UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID and FENCED_MEMBER_EPOCH make the member rejoin. */
const FATAL = [25, 82, 110];
const MEMBER_ID_REQUIRED = 79;

export const API = {
  offsetCommit: 8,
  offsetFetch: 9,
  joinGroup: 11,
  heartbeat: 12,
  leaveGroup: 13,
  syncGroup: 14,
  describeGroups: 15,
  deleteGroups: 42,
  offsetDelete: 47,
  consumerHeartbeat: 68,
} as const;

// biome-ignore lint/suspicious/noExplicitAny: responses of any API, checked field by field
export type Answer = any;

export interface Target {
  /** Each client has its own connection. */
  ask(client: number, apiKey: number, version: number, body: object): Promise<Answer>;
  /** Whether the response arrives without any other event. */
  comes(answer: Promise<Answer>): Promise<boolean>;
  /** The id of the topic `t`. */
  readonly topicId: string;
}

interface Waiting {
  /** The group state in which the response may be delayed. */
  readonly state: string;
  readonly answer: Promise<Answer>;
  readonly take: (answer: Answer) => string;
}

class Player {
  readonly index: number;
  readonly isClassic: boolean;
  readonly instanceId: string | null;
  memberId = '';
  generation = -1;
  life = 0;
  protocolName: string | null = null;
  isLeader = false;
  members: readonly string[] = [];
  owned: Answer[] = [];
  waiting: Waiting | null = null;
  /** The response arrived immediately. */
  isAnswered = false;

  constructor(index: number, isClassic: boolean, instanceId: string | null) {
    this.index = index;
    this.isClassic = isClassic;
    this.instanceId = instanceId;
    this.restart();
  }

  restart(): void {
    Object.assign(this, { generation: this.isClassic ? -1 : 0, isLeader: false, members: [], owned: [] });
    this.memberId = this.isClassic ? '' : `m${this.index}-${this.life++}`;
  }
}

export class MemberGame {
  readonly #lines: string[] = [];
  /** The group has members of both protocols. Generated ids decide which partitions they get, but not how many. */
  readonly isMixed: boolean;
  readonly #target: Target;
  readonly groupId: string;
  readonly #random: Seeded;
  readonly #players: readonly Player[];
  readonly #names: string[] = [];

  constructor(target: Target, game: number, groupId: string) {
    this.#target = target;
    this.groupId = groupId;
    this.#random = new Seeded(`members ${game}`);
    this.isMixed = game % 3 === 2;
    this.#players = [0, 1].map((i) => {
      const instanceId = this.#random.int(3) === 0 ? `i${i}` : null;
      return new Player(i, !this.isMixed || i === 0, instanceId);
    });
  }

  get lines(): string[] {
    return this.#lines.map((line) => line.trimEnd());
  }

  async play(): Promise<void> {
    for (let step = 0; step < STEPS; step++) {
      const free = this.#players.filter(({ waiting }) => waiting === null);
      const player = free[this.#random.int(free.length)];
      if (player === undefined || this.#random.int(5) === 0) await this.#administer();
      else if (player.isClassic) await this.#classic(player);
      else await this.#beat(player);
      await this.#settle();
    }
  }

  /** Names generated ids in order of appearance. */
  nameOf(memberId: string): string {
    if (memberId === '') return '-';
    if (!this.#names.includes(memberId)) this.#names.push(memberId);
    return `M${this.#names.indexOf(memberId)}`;
  }

  async #settle(): Promise<void> {
    const { groups } = await this.#target.ask(-1, API.describeGroups, 5, { groups: [this.groupId] });
    const [{ groupState, protocolType, protocolData, members }] = groups;
    const named = members.map(({ memberId }: Answer) => this.nameOf(memberId)).sort();
    this.#lines.push(`  ${[groupState, protocolType, protocolData, ...named].join(' ').trimEnd()}`);
    for (const player of this.#players) {
      const { waiting } = player;
      if (waiting === null) continue;
      if (waiting.state === groupState && !player.isAnswered) continue;
      player.waiting = null;
      this.#lines.push(`  ${waiting.take(await waiting.answer)}`);
    }
  }

  // The classic protocol.

  #classic(player: Player): Promise<void> {
    const kind = this.#random.int(12);
    if (player.generation < 0 || kind < 3) return this.#join(player);
    if (kind < 7) return this.#sync(player);
    if (kind < 8) return this.#classicHeartbeat(player);
    if (kind < 9) return this.#leave(player);
    return this.#commit(player);
  }

  async #join(player: Player): Promise<void> {
    const { memberId, instanceId, index } = player;
    const version = instanceId === null && this.#random.int(4) === 0 ? 3 : 9;
    const protocols = this.#random.pick([['range'], ['range'], ['range', 'sticky'], ['sticky', 'range'], ['sticky']]);
    const answer = this.#target.ask(index, API.joinGroup, version, {
      groupId: this.groupId,
      sessionTimeoutMs: TIMEOUT_MS,
      rebalanceTimeoutMs: TIMEOUT_MS,
      memberId,
      groupInstanceId: instanceId,
      protocolType: 'consumer',
      protocols: protocols.map((name) => ({ name, metadata: subscription('t') })),
    });
    const what = `p${index} joins v${version} as ${this.nameOf(memberId)} with ${protocols}`;
    const take = (joined: Answer) => this.#joined(player, joined);
    await this.#waitFor(player, what, { state: 'PreparingRebalance', answer, take });
  }

  #joined(player: Player, joined: Answer): string {
    const { errorCode, generationId, protocolName, leader, memberId, members, skipAssignment } = joined;
    if (FATAL.includes(errorCode)) player.restart();
    else if (errorCode === 0 || errorCode === MEMBER_ID_REQUIRED) player.memberId = memberId;
    if (errorCode === 0) {
      player.generation = generationId;
      player.protocolName = protocolName;
      player.isLeader = leader === memberId;
      // They arrive in hash table order.
      player.members = members
        .map((member: Answer) => member.memberId)
        .sort((a: string, b: string) => this.nameOf(a).localeCompare(this.nameOf(b)));
    }
    const others = members.map((member: Answer) => this.nameOf(member.memberId)).sort();
    const who = errorCode === 0 ? ` is ${this.nameOf(memberId)} under ${this.nameOf(leader)} of [${others}]` : '';
    return `p${player.index} joined: ${errorCode} ${generationId} ${protocolName}${who}${skipAssignment ? ' keeps' : ''}`;
  }

  async #sync(player: Player): Promise<void> {
    const { index, memberId, instanceId, members, isLeader } = player;
    const assignments = members.map((id, i) => ({ memberId: id, assignment: assignment('t', i, members.length) }));
    const generationId = player.generation - (this.#random.int(8) === 0 ? 1 : 0);
    const answer = this.#target.ask(index, API.syncGroup, 5, {
      groupId: this.groupId,
      ...{ generationId, memberId, groupInstanceId: instanceId, assignments: isLeader ? assignments : [] },
      ...{ protocolType: 'consumer', protocolName: player.protocolName },
    });
    const take = ({ errorCode, protocolName, assignment: given }: Answer) => {
      if (FATAL.includes(errorCode)) player.restart();
      return `p${index} synced: ${errorCode} ${protocolName} ${this.isMixed ? given.length : Buffer.from(given).toString('hex')}`;
    };
    await this.#waitFor(player, `p${index} syncs in ${generationId}`, { state: 'CompletingRebalance', answer, take });
  }

  async #waitFor(player: Player, what: string, waiting: Waiting): Promise<void> {
    this.#lines.push(what);
    player.isAnswered = await this.#target.comes(waiting.answer);
    player.waiting = waiting;
  }

  async #classicHeartbeat(player: Player): Promise<void> {
    const { index, memberId, instanceId, generation } = player;
    const generationId = generation + (this.#random.int(5) === 0 ? 1 : 0);
    const request = { groupId: this.groupId, generationId, memberId, groupInstanceId: instanceId };
    const { errorCode } = await this.#target.ask(index, API.heartbeat, 4, request);
    if (FATAL.includes(errorCode)) player.restart();
    this.#lines.push(`p${index} beats in ${generationId}: ${errorCode}`);
  }

  async #leave(player: Player): Promise<void> {
    const { index, memberId, instanceId } = player;
    const isNamed = instanceId === null || this.#random.int(2) === 0;
    const members = [{ memberId: isNamed ? memberId : '', groupInstanceId: instanceId }];
    const answer = await this.#target.ask(index, API.leaveGroup, 5, { groupId: this.groupId, members });
    const codes = answer.members.map((member: Answer) => `${this.nameOf(member.memberId)} ${member.errorCode}`);
    this.#lines.push(`p${index} leaves${isNamed ? '' : ' by its instance'}: ${answer.errorCode} [${codes}]`);
    player.restart();
  }

  // The consumer protocol.

  async #beat(player: Player): Promise<void> {
    const { index, memberId, instanceId, generation } = player;
    const kind = this.#random.int(8);
    if (generation > 0 && kind === 0) return this.#commit(player);
    const leaves = generation > 0 && kind === 1;
    const first = { rebalanceTimeoutMs: TIMEOUT_MS, subscribedTopicNames: ['t'], topicPartitions: [] };
    const news = generation === 0 ? first : { topicPartitions: player.owned };
    const {
      errorCode,
      memberEpoch,
      assignment: given,
    } = await this.#target.ask(index, API.consumerHeartbeat, 1, {
      ...{ groupId: this.groupId, memberId, instanceId, memberEpoch: leaves ? -1 : generation },
      ...(leaves ? {} : news),
    });
    if (given !== null) player.owned = given.topicPartitions;
    if (errorCode === 0) player.generation = memberEpoch;
    const partitions = given?.topicPartitions.map((topic: Answer) => topic.partitions.length) ?? '-';
    this.#lines.push(
      `p${index} ${leaves ? 'leaves' : 'beats'} in ${generation}: ${errorCode} ${memberEpoch} [${partitions}]`,
    );
    if (leaves || FATAL.includes(errorCode)) player.restart();
  }

  // Offsets and the administrator.

  async #commit({ index, memberId, instanceId, generation }: Player): Promise<void> {
    const epoch = generation - this.#random.pick([0, 0, 0, 1, -1]);
    const member = { memberId, groupInstanceId: instanceId, generationIdOrMemberEpoch: epoch };
    await this.#commitAs(`p${index}`, index, member);
  }

  async #commitAs(
    who: string,
    client: number,
    member: { readonly memberId: string; readonly generationIdOrMemberEpoch: number },
  ): Promise<void> {
    const version = this.#random.pick([8, 9]);
    const [partitionIndex, committedOffset] = [this.#random.int(PARTITIONS), this.#random.int(100)];
    const partitions = [{ partitionIndex, committedOffset, committedMetadata: '' }];
    const request = { groupId: this.groupId, ...member, topics: [{ name: 't', partitions }] };
    const { topics } = await this.#target.ask(client, API.offsetCommit, version, request);
    const { errorCode } = topics[0].partitions[0];
    const what = `t-${partitionIndex} at ${committedOffset} in ${member.generationIdOrMemberEpoch}`;
    this.#lines.push(`${who} commits v${version} ${what}: ${errorCode}`);
  }

  async #administer(): Promise<void> {
    const kind = this.#random.int(6);
    const groupId = this.groupId;
    if (kind < 2) return this.#fetchOffsets();
    if (kind < 3) return this.#commitAs('somebody', -1, { memberId: '', generationIdOrMemberEpoch: -1 });
    if (kind < 5) {
      const partitions = [{ partitionIndex: this.#random.int(PARTITIONS) }];
      const request = { groupId, topics: [{ name: 't', partitions }] };
      const { errorCode, topics } = await this.#target.ask(-1, API.offsetDelete, 0, request);
      const codes = topics.map((topic: Answer) => topic.partitions.map((one: Answer) => one.errorCode));
      this.#lines.push(`offset of t-${partitions[0]?.partitionIndex} deleted: ${errorCode} [${codes}]`);
      return;
    }
    const { results } = await this.#target.ask(-1, API.deleteGroups, 2, { groupsNames: [groupId] });
    this.#lines.push(`group deleted: ${results[0].errorCode}`);
  }

  async #fetchOffsets(): Promise<void> {
    const player = this.#random.pick(this.#players);
    const asMember = this.#random.int(2) === 0 ? { memberId: player.memberId, memberEpoch: player.generation } : {};
    const requireStable = this.#random.int(2) === 0;
    const request = { groups: [{ groupId: this.groupId, topics: null, ...asMember }], requireStable };
    const { groups } = await this.#target.ask(-1, API.offsetFetch, 9, request);
    const [{ errorCode, topics }] = groups;
    const offsets = topics
      .flatMap((topic: Answer) => topic.partitions)
      .map((one: Answer) => `${one.partitionIndex}:${one.committedOffset}/${one.errorCode}`)
      .sort();
    const who = 'memberId' in asMember ? `p${player.index} in ${player.generation}` : 'anyone';
    this.#lines.push(`offsets for ${who}: ${errorCode} [${offsets}]`);
  }
}

/** ConsumerProtocolSubscription, version 0. */
function subscription(topic: string): Buffer {
  return Buffer.concat([Buffer.from([0, 0, 0, 0, 0, 1, 0, topic.length]), Buffer.from(topic), Buffer.alloc(4, 0xff)]);
}

/** ConsumerProtocolAssignment, version 0, with every nth partition. */
function assignment(topic: string, from: number, step: number): Buffer {
  const partitions = Array.from({ length: PARTITIONS }, (_, i) => i).filter((i) => i % step === from);
  const numbers = partitions.flatMap((partition) => [0, 0, 0, partition]);
  const head = Buffer.from([0, 0, 0, 0, 0, 1, 0, topic.length]);
  const list = Buffer.from([0, 0, 0, partitions.length, ...numbers]);
  return Buffer.concat([head, Buffer.from(topic), list, Buffer.alloc(4, 0xff)]);
}
