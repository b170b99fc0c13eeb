/** A share group member in a random scenario. */
import type { Seeded } from '../../../../src/base/seeded.ts';
import { type AnyResponse, type Client, GROUP_ID, type GroupScenario } from './group-scenario.ts';
import { API } from './messages.ts';

const NAMES = [['t'], ['t', 'u'], ['t', 'u'], ['t', 'u', 'v']];

export class ShareClient implements Client {
  readonly clientId: string;
  readonly instanceId = null;
  hasLeft = false;
  readonly #memberId: string;
  #epoch = 0;

  constructor(clientId: string, memberId: string) {
    this.clientId = clientId;
    this.#memberId = memberId;
  }

  get identity() {
    return { memberId: this.#memberId, epoch: this.#epoch };
  }

  async act(scenario: GroupScenario): Promise<void> {
    const body = {
      ...{ groupId: GROUP_ID, memberId: this.#memberId, memberEpoch: this.#epoch },
      ...{ rackId: null, subscribedTopicNames: null, ...this.#changes(scenario.random) },
    };
    const isLeaving = body.memberEpoch < 0;
    await scenario.send(this.clientId, API.shareHeartbeat, 1, body, ({ errorCode, memberEpoch }: AnyResponse) => {
      if (errorCode !== 0 || isLeaving) this.hasLeft = true;
      else this.#epoch = memberEpoch;
    });
    // Only now does Kafka record that the partitions are initialized.
    await scenario.advance(1);
  }

  #changes(random: Seeded): { subscribedTopicNames?: readonly string[]; memberEpoch?: number } {
    const kind = random.int(16);
    if (this.#epoch === 0 || kind < 2) return { subscribedTopicNames: random.pick(NAMES) };
    if (kind === 2) return { memberEpoch: -1 };
    return kind === 3 ? { memberEpoch: this.#epoch + 1 - random.int(3) } : {};
  }
}
