/** A classic protocol member in a random game. */
import { decodePrefix, encodeMessage } from '../../../../src/protocol/codec.ts';
import {
  type ConsumerProtocolAssignment,
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../../src/protocol/messages/consumer-protocol.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import type { Seeded } from '../../../support/sim/seeded.ts';
import { type Answer, GROUP_ID, type GroupGame, type Player } from './group-game.ts';
import { API } from './messages.ts';

const STRATEGIES = [['range'], ['range', 'sticky'], ['sticky', 'range'], ['range', 'sticky'], ['sticky']];
const MEMBER_ID_REQUIRED = 79;
const REBALANCE_IN_PROGRESS = 27;

type Owned = ConsumerProtocolAssignment['assignedPartitions'];

export class ClassicPlayer implements Player {
  readonly clientId: string;
  readonly instanceId: string | null;
  isOver = false;
  #next: 'join' | 'sync' | 'beat' = 'join';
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

  async act(game: GroupGame): Promise<void> {
    const { random } = game;
    const isStraying = random.int(5) === 0;
    if (this.#isWaiting && !isStraying) return game.fetchOffsets();
    const next = isStraying ? random.pick(['join', 'sync', 'beat', 'leave', 'commit'] as const) : this.#next;
    if (next === 'join') return this.#join(game);
    if (next === 'sync') return this.#sync(game);
    if (next === 'leave') return this.#leave(game);
    if (next === 'commit' || random.int(3) === 0)
      return game.commit(this.clientId, this.instanceId, this.#near(random));
    return this.#beat(game);
  }

  /** Usually the member's real identity. */
  #near(random: Seeded): Player['identity'] {
    const epoch = this.#generation + random.pick([0, 0, 0, 0, 1, -1]);
    return { memberId: this.#memberId, epoch };
  }

  async #join(game: GroupGame): Promise<void> {
    const { random } = game;
    if (random.int(6) === 0) this.#topics = random.pick([['t'], ['t', 'u'], ['v']]);
    if (random.int(8) === 0) this.#strategies = random.pick(STRATEGIES);
    const version = this.instanceId === null ? random.pick([3, 5, 9, 9, 9]) : random.pick([5, 8, 9, 9]);
    this.#isWaiting = true;
    const body = {
      ...{ groupId: GROUP_ID, ...this.#timeouts, memberId: this.#memberId, groupInstanceId: this.instanceId },
      protocolType: 'consumer',
      protocols: this.#strategies.map((name) => ({ name, metadata: this.#subscription() })),
    };
    await game.ask(this.clientId, API.joinGroup, version, body, (response) => this.#joined(response));
  }

  #subscription(): Buffer {
    return versioned(consumerProtocolSubscription, this.#version, {
      ...{ topics: this.#topics, userData: null, ownedPartitions: this.#owned },
      ...{ generationId: this.#generation, rackId: this.#rackId },
    });
  }

  #joined({ errorCode, memberId, generationId, protocolName, leader, members, skipAssignment }: Answer): void {
    this.#isWaiting = false;
    this.#next = 'join';
    if (errorCode === MEMBER_ID_REQUIRED) this.#memberId = memberId;
    else if (errorCode !== 0) this.#lose(errorCode);
    else {
      this.#memberId = memberId;
      this.#generation = generationId;
      this.#protocolName = protocolName ?? 'range';
      this.#next = 'sync';
      this.#led = leader === memberId && !skipAssignment ? members.map((member: Answer) => member.memberId).sort() : [];
    }
  }

  async #sync(game: GroupGame): Promise<void> {
    const { random } = game;
    const shift = random.int(4);
    const assignments = this.#led.map((memberId, i) => ({
      memberId,
      assignment: versioned(consumerProtocolAssignment, this.#version, {
        assignedPartitions: this.#share(game, i + shift),
        userData: null,
      }),
    }));
    this.#isWaiting = true;
    await game.ask(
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
  #share({ metadata }: GroupGame, from: number): Owned {
    const step = this.#led.length;
    return Array.from(metadata.topics, ([topic, { partitions }]) => ({
      topic,
      partitions: Array.from({ length: partitions }, (_, i) => i).filter((i) => i % step === from % step),
    })).filter(({ partitions }) => partitions.length > 0);
  }

  #synced({ errorCode, assignment }: Answer): void {
    this.#isWaiting = false;
    this.#lose(errorCode);
    if (errorCode !== 0) return;
    this.#next = 'beat';
    const version = assignment.length === 0 ? 0 : assignment.readInt16BE();
    this.#owned =
      assignment.length === 0
        ? []
        : decodePrefix(consumerProtocolAssignment, version, assignment, 2).value.assignedPartitions;
  }

  async #beat(game: GroupGame): Promise<void> {
    const { memberId, epoch: generationId } = this.#near(game.random);
    const body = { groupId: GROUP_ID, generationId, memberId, groupInstanceId: this.instanceId };
    await game.ask(this.clientId, API.heartbeat, 4, body, ({ errorCode }) => this.#lose(errorCode));
  }

  async #leave(game: GroupGame): Promise<void> {
    const isNamed = this.instanceId === null || game.random.int(2) === 0;
    const members = [{ memberId: isNamed ? this.#memberId : '', groupInstanceId: this.instanceId }];
    this.isOver = true;
    await game.ask(this.clientId, API.leaveGroup, 5, { groupId: GROUP_ID, members });
  }

  /** The member rejoins after a rebalance starts, and starts over after any other error. */
  #lose(errorCode: number): void {
    if (errorCode === REBALANCE_IN_PROGRESS) this.#next = 'join';
    else if (errorCode !== 0) this.isOver = true;
  }
}

function versioned(message: Message, version: number, value: object): Buffer {
  const head = Buffer.alloc(2);
  head.writeInt16BE(version);
  return Buffer.concat([head, encodeMessage(message, version, value as never)]);
}
