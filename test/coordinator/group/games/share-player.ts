/** A share group member in a random game. */
import type { Seeded } from '../../../support/sim/seeded.ts';
import { type Answer, GROUP_ID, type GroupGame, type Player } from './group-game.ts';
import { API } from './messages.ts';

const NAMES = [['t'], ['t', 'u'], ['t', 'u'], ['t', 'u', 'v']];

export class SharePlayer implements Player {
  readonly clientId: string;
  readonly instanceId = null;
  isOver = false;
  readonly #memberId: string;
  #epoch = 0;

  constructor(clientId: string, memberId: string) {
    this.clientId = clientId;
    this.#memberId = memberId;
  }

  get identity() {
    return { memberId: this.#memberId, epoch: this.#epoch };
  }

  async act(game: GroupGame): Promise<void> {
    const body = {
      ...{ groupId: GROUP_ID, memberId: this.#memberId, memberEpoch: this.#epoch },
      ...{ rackId: null, subscribedTopicNames: null, ...this.#news(game.random) },
    };
    const isLeaving = body.memberEpoch < 0;
    await game.ask(this.clientId, API.shareHeartbeat, 1, body, ({ errorCode, memberEpoch }: Answer) => {
      if (errorCode !== 0 || isLeaving) this.isOver = true;
      else this.#epoch = memberEpoch;
    });
    // Only now does Kafka record that the partitions are initialized.
    await game.pass(1);
  }

  #news(random: Seeded): { subscribedTopicNames?: readonly string[]; memberEpoch?: number } {
    const kind = random.int(16);
    if (this.#epoch === 0 || kind < 2) return { subscribedTopicNames: random.pick(NAMES) };
    if (kind === 2) return { memberEpoch: -1 };
    return kind === 3 ? { memberEpoch: this.#epoch + 1 - random.int(3) } : {};
  }
}
