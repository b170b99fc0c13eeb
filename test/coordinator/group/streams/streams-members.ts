/** Streams group members for an in-memory coordinator. */
import type { StreamsHeartbeatResult } from '../../../../src/coordinator/group/streams/streams-heartbeat.ts';
import type { StreamsGroupHeartbeatRequest } from '../../../../src/protocol/messages/streams-group-heartbeat.ts';
import { type Harness, NEWEST } from '../harness.ts';

export type Heartbeat = Partial<StreamsGroupHeartbeatRequest>;

const NOTHING_NEW: StreamsGroupHeartbeatRequest = {
  ...{ groupId: 'g', memberId: 'm', memberEpoch: 0, endpointInformationEpoch: -1 },
  ...{ instanceId: null, rackId: null, rebalanceTimeoutMs: -1, topology: null },
  ...{ activeTasks: null, standbyTasks: null, warmupTasks: null },
  ...{ processId: null, userEndpoint: null, clientTags: null },
  ...{ taskOffsets: null, taskEndOffsets: null, shutdownApplication: false },
};

export function send({ coordinator }: Harness, request: Heartbeat): Promise<StreamsHeartbeatResult> {
  return coordinator.streams.heartbeat({ ...NEWEST, apiVersion: 1 }, { ...NOTHING_NEW, ...request });
}

type TaskIds = NonNullable<StreamsGroupHeartbeatRequest['activeTasks']>;
type Topology = NonNullable<StreamsGroupHeartbeatRequest['topology']>;

const topic = (name: string, partitions = 0) => ({ name, partitions, replicationFactor: 0, topicConfigs: [] });

/** One subtopology repartitions topic `t`, and the other counts the result. */
export const WORD_COUNT: Topology = {
  epoch: 0,
  subtopologies: [
    {
      ...{ subtopologyId: '0', sourceTopics: ['t'], sourceTopicRegex: [], repartitionSinkTopics: ['words'] },
      ...{ repartitionSourceTopics: [], stateChangelogTopics: [], copartitionGroups: [] },
    },
    {
      ...{ subtopologyId: '1', sourceTopics: [], sourceTopicRegex: [], repartitionSinkTopics: [] },
      ...{ repartitionSourceTopics: [topic('words')], stateChangelogTopics: [topic('counts')], copartitionGroups: [] },
    },
  ],
};

const NO_TASKS = { activeTasks: [] as TaskIds, standbyTasks: [] as TaskIds, warmupTasks: [] as TaskIds };

/** Behaves like Kafka's client: it revokes unassigned tasks and reports that in its next heartbeat. */
export class TestStream {
  readonly #harness: Harness;
  readonly #identity: Heartbeat;
  epoch = 0;
  owned = NO_TASKS;
  /** The heartbeat interval from the last response. */
  intervalMs = 0;

  constructor(harness: Harness, memberId: string, identity: Heartbeat = {}) {
    this.#harness = harness;
    this.#identity = { memberId, processId: memberId, ...identity };
  }

  get active(): string {
    return this.owned.activeTasks
      .flatMap(({ subtopologyId, partitions }) => partitions.map((partition) => `${subtopologyId}_${partition}`))
      .join(' ');
  }

  /** Returns the response's status codes. */
  async beat(news: Heartbeat = {}): Promise<number[]> {
    const { memberId, instanceId, processId, userEndpoint, topology = WORD_COUNT } = this.#identity;
    const first = { processId, userEndpoint, topology, rebalanceTimeoutMs: 60_000, clientTags: [] };
    const { response } = await send(this.#harness, {
      ...{ memberId, instanceId: instanceId ?? null, memberEpoch: this.epoch, ...this.owned },
      ...(this.epoch === 0 ? { ...first, userEndpoint: userEndpoint ?? null } : {}),
      ...news,
    });
    this.epoch = response.memberEpoch;
    this.intervalMs = response.heartbeatIntervalMs;
    const { activeTasks, standbyTasks, warmupTasks } = response;
    if (activeTasks !== null && standbyTasks !== null && warmupTasks !== null)
      this.owned = { activeTasks: [...activeTasks], standbyTasks: [...standbyTasks], warmupTasks: [...warmupTasks] };
    return (response.status ?? []).map(({ statusCode }) => statusCode);
  }
}
