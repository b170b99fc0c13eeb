/** A classic protocol member in a random scenario. */

import type { Seeded } from '../../../../src/base/seeded.ts';
import { decodePrefix, encodeMessage } from '../../../../src/protocol/codec.ts';
import {
  type ConsumerProtocolAssignment,
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../../src/protocol/messages/consumer-protocol.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import { type AnyResponse, type Client, GROUP_ID, type GroupScenario } from './group-scenario.ts';
import { API } from './messages.ts';

const STRATEGIES = [['range'], ['range', 'sticky'], ['sticky', 'range'], ['range', 'sticky'], ['sticky']];
const MEMBER_ID_REQUIRED = 79;
const REBALANCE_IN_PROGRESS = 27;

type Owned = ConsumerProtocolAssignment['assignedPartitions'];

export class ClassicClient implements Client {
  readonly clientId: string;
  readonly instanceId: string | null;
  hasLeft = false;
  #next: 'join' | 'sync' | 'heartbeat' = 'join';
  #isWaiting = false;
  #memberId = '';
  #generation = -1;
  #protocolName = 'range';
  /** The members that this one must assign partitions to as leader. */
  #led: readonly string[] = [];
  #owned: Owned = [];
  #topics: readonly string[];
  #strategies: readonly string[];
  readonly #version: number;
  readonly #timeouts: { readonly sessionTimeoutMs: number; readonly rebalanceTimeoutMs: number };
  readonly #rackId: string | null;

  constructor(clientId: string, instanceId: string | null, random: Seeded) {
    this.clientId = clientId;
    this.instanceId = instanceId;
    this.#version = random.int(4);
    this.#topics = random.pick([['t'], ['t', 'u'], ['u', 'v']]);
    this.#strategies = random.pick(STRATEGIES);
    this.#timeouts = {
      // Sessions that expired at the same time would expire in hash table order.
      sessionTimeoutMs: random.pick([6_000, 10_000, 44_000]) + random.int(900),
      rebalanceTimeoutMs: random.pick([5_000, 60_000, 300_000]),
    };
    this.#rackId = random.pick([null, 'r1', 'r2']);
  }

  get identity() {
    return { memberId: this.#memberId, epoch: this.#generation };
  }

  async act(scenario: GroupScenario): Promise<void> {
    const { random } = scenario;
    const isMisbehaving = random.int(5) === 0;
    if (this.#isWaiting && !isMisbehaving) return scenario.fetchOffsets();
    const next = isMisbehaving ? random.pick(['join', 'sync', 'heartbeat', 'leave', 'commit'] as const) : this.#next;
    if (next === 'join') return this.#join(scenario);
    if (next === 'sync') return this.#sync(scenario);
    if (next === 'leave') return this.#leave(scenario);
    if (next === 'commit' || random.int(3) === 0)
      return scenario.commit(this.clientId, this.instanceId, this.#near(random));
    return this.#heartbeat(scenario);
  }

  /** Usually the member's real identity. */
  #near(random: Seeded): Client['identity'] {
    const epoch = this.#generation + random.pick([0, 0, 0, 0, 1, -1]);
    return { memberId: this.#memberId, epoch };
  }

  async #join(scenario: GroupScenario): Promise<void> {
    const { random } = scenario;
    if (random.int(6) === 0) this.#topics = random.pick([['t'], ['t', 'u'], ['v']]);
    if (random.int(8) === 0) this.#strategies = random.pick(STRATEGIES);
    const version = this.instanceId === null ? random.pick([3, 5, 9, 9, 9]) : random.pick([5, 8, 9, 9]);
    this.#isWaiting = true;
    const body = {
      ...{ groupId: GROUP_ID, ...this.#timeouts, memberId: this.#memberId, groupInstanceId: this.instanceId },
      protocolType: 'consumer',
      protocols: this.#strategies.map((name) => ({ name, metadata: this.#subscription() })),
    };
    await scenario.send(this.clientId, API.joinGroup, version, body, (response) => this.#joined(response));
  }

  #subscription(): Buffer {
    return versioned(consumerProtocolSubscription, this.#version, {
      ...{ topics: this.#topics, userData: null, ownedPartitions: this.#owned },
      ...{ generationId: this.#generation, rackId: this.#rackId },
    });
  }

  #joined({ errorCode, memberId, generationId, protocolName, leader, members, skipAssignment }: AnyResponse): void {
    this.#isWaiting = false;
    this.#next = 'join';
    if (errorCode === MEMBER_ID_REQUIRED) this.#memberId = memberId;
    else if (errorCode !== 0) this.#lose(errorCode);
    else {
      this.#memberId = memberId;
      this.#generation = generationId;
      this.#protocolName = protocolName ?? 'range';
      this.#next = 'sync';
      this.#led =
        leader === memberId && !skipAssignment ? members.map((member: AnyResponse) => member.memberId).sort() : [];
    }
  }

  async #sync(scenario: GroupScenario): Promise<void> {
    const { random } = scenario;
    const shift = random.int(4);
    const assignments = this.#led.map((memberId, i) => ({
      memberId,
      assignment: versioned(consumerProtocolAssignment, this.#version, {
        assignedPartitions: this.#share(scenario, i + shift),
        userData: null,
      }),
    }));
    this.#isWaiting = true;
    await scenario.send(
      this.clientId,
      API.syncGroup,
      5,
      {
        ...{ groupId: GROUP_ID, generationId: this.#near(random).epoch, memberId: this.#memberId },
        ...{
          groupInstanceId: this.instanceId,
          protocolType: 'consumer',
          protocolName: this.#protocolName,
          assignments,
        },
      },
      (response) => this.#synced(response),
    );
  }

  /** Every nth partition of each topic. */
  #share({ metadata }: GroupScenario, from: number): Owned {
    const step = this.#led.length;
    return Array.from(metadata.topics, ([topic, { partitions }]) => ({
      topic,
      partitions: Array.from({ length: partitions }, (_, i) => i).filter((i) => i % step === from % step),
    })).filter(({ partitions }) => partitions.length > 0);
  }

  #synced({ errorCode, assignment }: AnyResponse): void {
    this.#isWaiting = false;
    this.#lose(errorCode);
    if (errorCode !== 0) return;
    this.#next = 'heartbeat';
    const version = assignment.length === 0 ? 0 : assignment.readInt16BE();
    this.#owned =
      assignment.length === 0
        ? []
        : decodePrefix(consumerProtocolAssignment, version, assignment, 2).value.assignedPartitions;
  }

  async #heartbeat(scenario: GroupScenario): Promise<void> {
    const { memberId, epoch: generationId } = this.#near(scenario.random);
    const body = { groupId: GROUP_ID, generationId, memberId, groupInstanceId: this.instanceId };
    await scenario.send(this.clientId, API.heartbeat, 4, body, ({ errorCode }) => this.#lose(errorCode));
  }

  async #leave(scenario: GroupScenario): Promise<void> {
    const isNamed = this.instanceId === null || scenario.random.int(2) === 0;
    const members = [{ memberId: isNamed ? this.#memberId : '', groupInstanceId: this.instanceId }];
    this.hasLeft = true;
    await scenario.send(this.clientId, API.leaveGroup, 5, { groupId: GROUP_ID, members });
  }

  /** The member rejoins after a rebalance starts, and starts over after any other error. */
  #lose(errorCode: number): void {
    if (errorCode === REBALANCE_IN_PROGRESS) this.#next = 'join';
    else if (errorCode !== 0) this.hasLeft = true;
  }
}

function versioned(message: Message, version: number, value: object): Buffer {
  const head = Buffer.alloc(2);
  head.writeInt16BE(version);
  return Buffer.concat([head, encodeMessage(message, version, value as never)]);
}
