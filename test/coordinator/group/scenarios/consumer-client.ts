/** A consumer protocol member in a random scenario. */

import type { Seeded } from '../../../../src/base/seeded.ts';
import type { Uuid } from '../../../../src/base/uuid.ts';
import { type AnyResponse, type Client, GROUP_ID, type GroupScenario } from './group-scenario.ts';
import { API } from './messages.ts';

const NAMES = [['t'], ['t', 'u'], ['u'], ['u', 'v']];
const EXPRESSIONS = ['t', '[tu]', '.*', 'v+'];

interface Topic {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export class ConsumerClient implements Client {
  readonly clientId: string;
  readonly instanceId: string | null;
  hasLeft = false;
  readonly #memberId: string;
  #epoch = 0;
  /** Owned and assigned partitions differ, because revoking takes time. */
  #owned: readonly Topic[] = [];
  #given: readonly Topic[] = [];
  readonly #rackId: string | null;
  readonly #rebalanceTimeoutMs: number;
  readonly #hasExpressions: boolean;

  constructor(clientId: string, instanceId: string | null, memberId: string, random: Seeded) {
    this.clientId = clientId;
    this.instanceId = instanceId;
    this.#memberId = memberId;
    this.#rackId = random.pick([null, 'r1', 'r2']);
    this.#rebalanceTimeoutMs = random.pick([5_000, 60_000, 300_000]);
    this.#hasExpressions = random.int(4) === 0;
  }

  get identity() {
    return { memberId: this.#memberId, epoch: this.#epoch };
  }

  async act(scenario: GroupScenario): Promise<void> {
    const { random } = scenario;
    const kind = random.int(20);
    if (this.#epoch > 0 && kind < 3) {
      const epoch = this.#epoch - random.pick([0, 0, 0, 1, 1, 2, -1]);
      return scenario.commit(this.clientId, this.instanceId, { memberId: this.#memberId, epoch });
    }
    if (random.int(4) > 0) this.#owned = this.#given;
    const changes = this.#epoch === 0 ? this.#first(random) : this.#changes(random, kind);
    const { instanceId } = this;
    const body = { groupId: GROUP_ID, memberId: this.#memberId, memberEpoch: this.#epoch, instanceId, ...changes };
    const isLeaving = body.memberEpoch < 0;
    await scenario.send(this.clientId, API.consumerHeartbeat, 1, body, (response) =>
      this.#onResponse(response, isLeaving),
    );
  }

  #first(random: Seeded) {
    return {
      ...{ rackId: this.#rackId, rebalanceTimeoutMs: this.#rebalanceTimeoutMs, topicPartitions: [] },
      ...this.#subscription(random),
    };
  }

  #subscription(random: Seeded) {
    const subscribedTopicNames = random.pick(NAMES);
    return this.#hasExpressions
      ? {
          subscribedTopicNames: random.pick([[], [], subscribedTopicNames]),
          subscribedTopicRegex: random.pick(EXPRESSIONS),
        }
      : { subscribedTopicNames };
  }

  #changes(random: Seeded, kind: number): object {
    const topicPartitions = this.#owned;
    if (kind < 13) return { topicPartitions };
    if (kind === 13) return { memberEpoch: -1 };
    if (kind === 14 && this.instanceId !== null) return { memberEpoch: -2 };
    if (kind === 15) return { memberEpoch: this.#epoch + 1 - random.int(3), topicPartitions };
    if (kind === 16) return { topicPartitions, ...this.#subscription(random) };
    // Only one member votes, because on a tie Kafka bumps the epoch with every heartbeat.
    if (kind === 17 && this.clientId === 'c0') return { serverAssignor: random.pick(['range', 'uniform']) };
    if (kind === 18) return { ...this.#first(random), topicPartitions };
    return {};
  }

  #onResponse({ errorCode, memberEpoch, assignment }: AnyResponse, isLeaving: boolean): void {
    if (errorCode !== 0 || isLeaving) {
      this.hasLeft = true;
      return;
    }
    this.#epoch = memberEpoch;
    if (assignment !== null) this.#given = assignment.topicPartitions;
  }
}
