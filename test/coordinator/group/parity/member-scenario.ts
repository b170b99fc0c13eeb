/**
 * Seeded random members of one group and its administrator send valid and invalid JoinGroup, SyncGroup, Heartbeat,
 * LeaveGroup, OffsetCommit, OffsetFetch, OffsetDelete and DeleteGroups requests. Some scenarios add consumer protocol
 * members. Each request and its response become one line, to compare two coordinators.
 *
 * There are at most two classic members, because the leader after others leave depends on generated ids.
 */
import { Seeded } from '../../../../src/base/seeded.ts';

export const SCENARIO_COUNT = 45;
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
export type AnyResponse = any;

export interface Target {
  /** Each client has its own connection. */
  send(client: number, apiKey: number, version: number, body: object): Promise<AnyResponse>;
  /** Whether the response arrives without any other event. */
  isAvailable(response: Promise<AnyResponse>): Promise<boolean>;
  /** The id of the topic `t`. */
  readonly topicId: string;
}

interface Waiting {
  /** The group state in which the response may be delayed. */
  readonly state: string;
  readonly response: Promise<AnyResponse>;
  readonly format: (response: AnyResponse) => string;
}

class Client {
  readonly index: number;
  readonly isClassic: boolean;
  readonly instanceId: string | null;
  memberId = '';
  generation = -1;
  life = 0;
  protocolName: string | null = null;
  isLeader = false;
  members: readonly string[] = [];
  owned: AnyResponse[] = [];
  waiting: Waiting | null = null;
  /** The response arrived immediately. */
  hasResponse = false;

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

export class MemberScenario {
  readonly #lines: string[] = [];
  /** The group has members of both protocols. Generated ids decide which partitions they get, but not how many. */
  readonly isMixed: boolean;
  readonly #target: Target;
  readonly groupId: string;
  readonly #random: Seeded;
  readonly #clients: readonly Client[];
  readonly #names: string[] = [];

  constructor(target: Target, scenario: number, groupId: string) {
    this.#target = target;
    this.groupId = groupId;
    this.#random = new Seeded(`members ${scenario}`);
    this.isMixed = scenario % 3 === 2;
    this.#clients = [0, 1].map((i) => {
      const instanceId = this.#random.int(3) === 0 ? `i${i}` : null;
      return new Client(i, !this.isMixed || i === 0, instanceId);
    });
  }

  get lines(): string[] {
    return this.#lines.map((line) => line.trimEnd());
  }

  async run(): Promise<void> {
    for (let step = 0; step < STEPS; step++) {
      const free = this.#clients.filter(({ waiting }) => waiting === null);
      const client = free[this.#random.int(free.length)];
      if (client === undefined || this.#random.int(5) === 0) await this.#administer();
      else if (client.isClassic) await this.#classic(client);
      else await this.#beat(client);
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
    const { groups } = await this.#target.send(-1, API.describeGroups, 5, { groups: [this.groupId] });
    const [{ groupState, protocolType, protocolData, members }] = groups;
    const named = members.map(({ memberId }: AnyResponse) => this.nameOf(memberId)).sort();
    this.#lines.push(`  ${[groupState, protocolType, protocolData, ...named].join(' ').trimEnd()}`);
    for (const client of this.#clients) {
      const { waiting } = client;
      if (waiting === null) continue;
      if (waiting.state === groupState && !client.hasResponse) continue;
      client.waiting = null;
      this.#lines.push(`  ${waiting.format(await waiting.response)}`);
    }
  }

  // The classic protocol.

  #classic(client: Client): Promise<void> {
    const kind = this.#random.int(12);
    if (client.generation < 0 || kind < 3) return this.#join(client);
    if (kind < 7) return this.#sync(client);
    if (kind < 8) return this.#classicHeartbeat(client);
    if (kind < 9) return this.#leave(client);
    return this.#commit(client);
  }

  async #join(client: Client): Promise<void> {
    const { memberId, instanceId, index } = client;
    const version = instanceId === null && this.#random.int(4) === 0 ? 3 : 9;
    const protocols = this.#random.pick([['range'], ['range'], ['range', 'sticky'], ['sticky', 'range'], ['sticky']]);
    const response = this.#target.send(index, API.joinGroup, version, {
      groupId: this.groupId,
      sessionTimeoutMs: TIMEOUT_MS,
      rebalanceTimeoutMs: TIMEOUT_MS,
      memberId,
      groupInstanceId: instanceId,
      protocolType: 'consumer',
      protocols: protocols.map((name) => ({ name, metadata: subscription('t') })),
    });
    const what = `p${index} joins v${version} as ${this.nameOf(memberId)} with ${protocols}`;
    const format = (joined: AnyResponse) => this.#joined(client, joined);
    await this.#waitFor(client, what, { state: 'PreparingRebalance', response, format });
  }

  #joined(client: Client, joined: AnyResponse): string {
    const { errorCode, generationId, protocolName, leader, memberId, members, skipAssignment } = joined;
    if (FATAL.includes(errorCode)) client.restart();
    else if (errorCode === 0 || errorCode === MEMBER_ID_REQUIRED) client.memberId = memberId;
    if (errorCode === 0) {
      client.generation = generationId;
      client.protocolName = protocolName;
      client.isLeader = leader === memberId;
      // They arrive in hash table order.
      client.members = members
        .map((member: AnyResponse) => member.memberId)
        .sort((a: string, b: string) => this.nameOf(a).localeCompare(this.nameOf(b)));
    }
    const others = members.map((member: AnyResponse) => this.nameOf(member.memberId)).sort();
    const who = errorCode === 0 ? ` is ${this.nameOf(memberId)} under ${this.nameOf(leader)} of [${others}]` : '';
    return `p${client.index} joined: ${errorCode} ${generationId} ${protocolName}${who}${skipAssignment ? ' keeps' : ''}`;
  }

  async #sync(client: Client): Promise<void> {
    const { index, memberId, instanceId, members, isLeader } = client;
    const assignments = members.map((id, i) => ({ memberId: id, assignment: assignment('t', i, members.length) }));
    const generationId = client.generation - (this.#random.int(8) === 0 ? 1 : 0);
    const response = this.#target.send(index, API.syncGroup, 5, {
      groupId: this.groupId,
      ...{ generationId, memberId, groupInstanceId: instanceId, assignments: isLeader ? assignments : [] },
      ...{ protocolType: 'consumer', protocolName: client.protocolName },
    });
    const format = ({ errorCode, protocolName, assignment: given }: AnyResponse) => {
      if (FATAL.includes(errorCode)) client.restart();
      return `p${index} synced: ${errorCode} ${protocolName} ${this.isMixed ? given.length : Buffer.from(given).toString('hex')}`;
    };
    await this.#waitFor(client, `p${index} syncs in ${generationId}`, {
      state: 'CompletingRebalance',
      response,
      format,
    });
  }

  async #waitFor(client: Client, what: string, waiting: Waiting): Promise<void> {
    this.#lines.push(what);
    client.hasResponse = await this.#target.isAvailable(waiting.response);
    client.waiting = waiting;
  }

  async #classicHeartbeat(client: Client): Promise<void> {
    const { index, memberId, instanceId, generation } = client;
    const generationId = generation + (this.#random.int(5) === 0 ? 1 : 0);
    const request = { groupId: this.groupId, generationId, memberId, groupInstanceId: instanceId };
    const { errorCode } = await this.#target.send(index, API.heartbeat, 4, request);
    if (FATAL.includes(errorCode)) client.restart();
    this.#lines.push(`p${index} beats in ${generationId}: ${errorCode}`);
  }

  async #leave(client: Client): Promise<void> {
    const { index, memberId, instanceId } = client;
    const isNamed = instanceId === null || this.#random.int(2) === 0;
    const members = [{ memberId: isNamed ? memberId : '', groupInstanceId: instanceId }];
    const response = await this.#target.send(index, API.leaveGroup, 5, { groupId: this.groupId, members });
    const codes = response.members.map((member: AnyResponse) => `${this.nameOf(member.memberId)} ${member.errorCode}`);
    this.#lines.push(`p${index} leaves${isNamed ? '' : ' by its instance'}: ${response.errorCode} [${codes}]`);
    client.restart();
  }

  // The consumer protocol.

  async #beat(client: Client): Promise<void> {
    const { index, memberId, instanceId, generation } = client;
    const kind = this.#random.int(8);
    if (generation > 0 && kind === 0) return this.#commit(client);
    const leaves = generation > 0 && kind === 1;
    const first = { rebalanceTimeoutMs: TIMEOUT_MS, subscribedTopicNames: ['t'], topicPartitions: [] };
    const changes = generation === 0 ? first : { topicPartitions: client.owned };
    const {
      errorCode,
      memberEpoch,
      assignment: given,
    } = await this.#target.send(index, API.consumerHeartbeat, 1, {
      ...{ groupId: this.groupId, memberId, instanceId, memberEpoch: leaves ? -1 : generation },
      ...(leaves ? {} : changes),
    });
    if (given !== null) client.owned = given.topicPartitions;
    if (errorCode === 0) client.generation = memberEpoch;
    const partitions = given?.topicPartitions.map((topic: AnyResponse) => topic.partitions.length) ?? '-';
    this.#lines.push(
      `p${index} ${leaves ? 'leaves' : 'beats'} in ${generation}: ${errorCode} ${memberEpoch} [${partitions}]`,
    );
    if (leaves || FATAL.includes(errorCode)) client.restart();
  }

  // Offsets and the administrator.

  async #commit({ index, memberId, instanceId, generation }: Client): Promise<void> {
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
    const { topics } = await this.#target.send(client, API.offsetCommit, version, request);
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
      const { errorCode, topics } = await this.#target.send(-1, API.offsetDelete, 0, request);
      const codes = topics.map((topic: AnyResponse) => topic.partitions.map((one: AnyResponse) => one.errorCode));
      this.#lines.push(`offset of t-${partitions[0]?.partitionIndex} deleted: ${errorCode} [${codes}]`);
      return;
    }
    const { results } = await this.#target.send(-1, API.deleteGroups, 2, { groupsNames: [groupId] });
    this.#lines.push(`group deleted: ${results[0].errorCode}`);
  }

  async #fetchOffsets(): Promise<void> {
    const client = this.#random.pick(this.#clients);
    const asMember = this.#random.int(2) === 0 ? { memberId: client.memberId, memberEpoch: client.generation } : {};
    const requireStable = this.#random.int(2) === 0;
    const request = { groups: [{ groupId: this.groupId, topics: null, ...asMember }], requireStable };
    const { groups } = await this.#target.send(-1, API.offsetFetch, 9, request);
    const [{ errorCode, topics }] = groups;
    const offsets = topics
      .flatMap((topic: AnyResponse) => topic.partitions)
      .map((one: AnyResponse) => `${one.partitionIndex}:${one.committedOffset}/${one.errorCode}`)
      .sort();
    const who = 'memberId' in asMember ? `p${client.index} in ${client.generation}` : 'anyone';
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
