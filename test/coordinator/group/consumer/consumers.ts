/** Consumer group members and their topics, for an in-memory coordinator. */
import type { ConsumerHeartbeatResponse } from '../../../../src/coordinator/group/consumer/consumer-heartbeat.ts';
import { MetadataDelta } from '../../../../src/metadata/delta.ts';
import { EMPTY_IMAGE, type MetadataImage } from '../../../../src/metadata/image.ts';
import { metadataRecord } from '../../../../src/metadata/records.ts';
import { encodeMessage } from '../../../../src/protocol/codec.ts';
import type { ConsumerGroupHeartbeatRequest } from '../../../../src/protocol/messages/consumer-group-heartbeat.ts';
import { consumerProtocolAssignment } from '../../../../src/protocol/messages/consumer-protocol.ts';
import { type Harness, NEWEST } from '../harness.ts';

export const T = '70GhYGlKSs-8W0IMJkO5EQ';
export const U = 'mNYvtbRNSW2dHVhmfjS3Vg';

const PARTITION = {
  ...{ replicas: [1], isr: [1], removingReplicas: [], addingReplicas: [], leader: 1, leaderRecoveryState: 0 },
  ...{ leaderEpoch: 0, partitionEpoch: 0, directories: [] },
};

export class Topics {
  readonly #harness: Harness;
  #image: MetadataImage = EMPTY_IMAGE;

  constructor(harness: Harness) {
    this.#harness = harness;
  }

  /** Creates the topic, or adds partitions to it. */
  grow(name: string, topicId: string, from: number, to: number): void {
    this.#change((delta) => {
      if (from === 0) delta.replay(metadataRecord('topic', 0, { name, topicId }), 0);
      for (let partitionId = from; partitionId < to; partitionId++)
        delta.replay(metadataRecord('partition', 1, { ...PARTITION, partitionId, topicId } as never), 0);
    });
  }

  remove(topicId: string): void {
    this.#change((delta) => delta.replay(metadataRecord('removeTopic', 0, { topicId }), 0));
  }

  configure(groupId: string, name: string, value: string): void {
    this.#change((delta) =>
      delta.replay(metadataRecord('config', 0, { resourceType: 32, resourceName: groupId, name, value }), 0),
    );
  }

  #change(change: (delta: MetadataDelta) => void): void {
    const delta = new MetadataDelta(this.#image);
    change(delta);
    this.#image = delta.apply({ offset: this.#image.offset + 1, epoch: 1, timestampMs: 1 });
    this.#harness.coordinator.onMetadataUpdate(delta, this.#image);
  }
}

/** An assignment as a classic group's leader sends it. */
export function assignmentOf(topic: string, partitions: number[], userData: Buffer | null = null): Buffer {
  const assignment = { assignedPartitions: [{ topic, partitions }], userData };
  return Buffer.concat([Buffer.from([0, 1]), encodeMessage(consumerProtocolAssignment, 1, assignment)]);
}

export type Heartbeat = Partial<ConsumerGroupHeartbeatRequest>;

const NOTHING_NEW: ConsumerGroupHeartbeatRequest = {
  groupId: 'g',
  memberId: 'm',
  memberEpoch: 0,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: -1,
  subscribedTopicNames: null,
  subscribedTopicRegex: null,
  serverAssignor: null,
  topicPartitions: null,
};

export function send({ coordinator }: Harness, request: Heartbeat, apiVersion = 1): Promise<ConsumerHeartbeatResponse> {
  return coordinator.consumers.heartbeat({ ...NEWEST, apiVersion }, { ...NOTHING_NEW, ...request });
}

/** Behaves like Kafka's consumer: it revokes unassigned partitions and reports that in its next heartbeat. */
export class TestConsumer {
  readonly #harness: Harness;
  readonly #identity: Heartbeat;
  readonly topics: string[];
  epoch = 0;
  owned = new Map<string, readonly number[]>();

  constructor(harness: Harness, memberId: string, options: Heartbeat & { topics?: string[] } = {}) {
    const { topics = ['t'], ...identity } = options;
    this.#harness = harness;
    this.#identity = { memberId, ...identity };
    this.topics = topics;
  }

  get partitions(): string {
    return [...this.owned]
      .flatMap(([topicId, partitions]) => partitions.map((partition) => `${topicId === T ? 't' : 'u'}${partition}`))
      .sort()
      .join(' ');
  }

  async beat(): Promise<void> {
    const first = { subscribedTopicNames: this.topics, rebalanceTimeoutMs: 60_000, topicPartitions: [] };
    const response = await send(this.#harness, {
      ...this.#identity,
      memberEpoch: this.epoch,
      ...(this.epoch === 0 ? first : { topicPartitions: this.#told() }),
    });
    this.epoch = response.memberEpoch;
    if (response.assignment !== null)
      this.owned = new Map(response.assignment.topicPartitions.map(({ topicId, partitions }) => [topicId, partitions]));
  }

  async leave(memberEpoch = -1): Promise<void> {
    await send(this.#harness, { ...this.#identity, memberEpoch });
    this.epoch = 0;
    this.owned = new Map();
  }

  #told() {
    return Array.from(this.owned, ([topicId, partitions]) => ({ topicId, partitions: [...partitions] }));
  }
}

/** Sends heartbeats for all members until nothing changes. */
export async function settle(harness: Harness, ...members: TestConsumer[]): Promise<void> {
  for (let round = 0; round < 5; round++) {
    for (const member of members) await member.beat();
    await harness.time.advance(1_000);
  }
}
