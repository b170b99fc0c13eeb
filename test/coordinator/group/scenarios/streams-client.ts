/** A streams group member in a random scenario. Each partition of two topics is a task. */
import type { Seeded } from '../../../../src/base/seeded.ts';
import { type AnyResponse, type Client, GROUP_ID, type GroupScenario } from './group-scenario.ts';
import { API } from './messages.ts';

const NOTHING = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
const UNCHANGED = {
  ...{ instanceId: null, rackId: null, rebalanceTimeoutMs: -1, topology: null, endpointInformationEpoch: -1 },
  ...{ activeTasks: null, standbyTasks: null, warmupTasks: null, processId: null, userEndpoint: null },
  ...{ clientTags: null, taskOffsets: null, taskEndOffsets: null, shutdownApplication: false },
};
const TOPOLOGY = {
  epoch: 0,
  subtopologies: ['t', 'u'].map((topic, i) => ({
    ...{ subtopologyId: String(i), sourceTopics: [topic], sourceTopicRegex: [], repartitionSinkTopics: [] },
    ...{ repartitionSourceTopics: [], stateChangelogTopics: [], copartitionGroups: [] },
  })),
};

export class StreamsClient implements Client {
  readonly clientId: string;
  readonly instanceId = null;
  hasLeft = false;
  readonly #memberId: string;
  readonly #processId: string;
  #epoch = 0;
  #owned: object = NOTHING;

  constructor(clientId: string, memberId: string, random: Seeded) {
    this.clientId = clientId;
    this.#memberId = memberId;
    this.#processId = `p${random.int(4)}`;
  }

  get identity() {
    return { memberId: this.#memberId, epoch: this.#epoch };
  }

  async act(scenario: GroupScenario): Promise<void> {
    const identity = { groupId: GROUP_ID, memberId: this.#memberId, memberEpoch: this.#epoch };
    const body = { ...UNCHANGED, ...identity, ...this.#changes(scenario.random) };
    const isLeaving = body.memberEpoch < 0;
    await scenario.send(this.clientId, API.streamsHeartbeat, 1, body, (response: AnyResponse) => {
      if (response.errorCode !== 0 || isLeaving) {
        this.hasLeft = true;
        return;
      }
      this.#epoch = response.memberEpoch;
      const { activeTasks, standbyTasks, warmupTasks } = response;
      if (activeTasks !== null) this.#owned = { activeTasks, standbyTasks, warmupTasks };
    });
  }

  #changes(random: Seeded): object & { memberEpoch?: number } {
    const kind = random.int(16);
    const first = {
      ...NOTHING,
      rebalanceTimeoutMs: 60_000,
      topology: TOPOLOGY,
      processId: this.#processId,
      clientTags: [],
    };
    if (this.#epoch === 0) return first;
    if (kind === 0) return { memberEpoch: -1 };
    return kind === 1 ? { ...this.#owned, memberEpoch: this.#epoch + 1 - random.int(3) } : this.#owned;
  }
}
