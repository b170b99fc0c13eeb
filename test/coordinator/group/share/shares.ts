/** Share group members for an in-memory coordinator. */
import type { ShareHeartbeatResponse } from '../../../../src/coordinator/group/share/share-heartbeat.ts';
import type { ShareGroupHeartbeatRequest } from '../../../../src/protocol/messages/share-group-heartbeat.ts';
import { type Harness, NEWEST } from '../harness.ts';

export type Heartbeat = Partial<ShareGroupHeartbeatRequest>;

const NOTHING_NEW: ShareGroupHeartbeatRequest = {
  groupId: 'g',
  memberId: 'm',
  memberEpoch: 0,
  rackId: null,
  subscribedTopicNames: null,
};

export function send({ coordinator }: Harness, request: Heartbeat): Promise<ShareHeartbeatResponse> {
  return coordinator.shares.heartbeat({ ...NEWEST, apiVersion: 1, clientId: 'raw' }, { ...NOTHING_NEW, ...request });
}

export class ShareMember {
  readonly #harness: Harness;
  readonly #identity: Heartbeat;
  topics: string[];
  epoch = 0;
  intervalMs = 0;
  assigned: readonly { readonly topicId: string; readonly partitions: readonly number[] }[] = [];

  constructor(harness: Harness, memberId: string, options: Heartbeat & { topics?: string[] } = {}) {
    const { topics = ['t'], ...identity } = options;
    this.#harness = harness;
    this.#identity = { memberId, ...identity };
    this.topics = topics;
  }

  get partitions(): string {
    return this.assigned
      .flatMap(({ partitions }) => partitions)
      .sort((a, b) => a - b)
      .join(' ');
  }

  async beat(): Promise<void> {
    const subscribedTopicNames = this.epoch === 0 ? this.topics : null;
    const response = await send(this.#harness, { ...this.#identity, memberEpoch: this.epoch, subscribedTopicNames });
    this.epoch = response.memberEpoch;
    this.intervalMs = response.heartbeatIntervalMs;
    if (response.assignment !== null) this.assigned = response.assignment.topicPartitions;
  }

  async leave(): Promise<void> {
    await send(this.#harness, { ...this.#identity, memberEpoch: -1 });
    this.epoch = 0;
    this.assigned = [];
  }
}

/** Sends heartbeats for all members until nothing changes. */
export async function settle(harness: Harness, ...members: ShareMember[]): Promise<void> {
  for (let round = 0; round < 4; round++) {
    for (const member of members) await member.beat();
    await harness.time.advance(1_000);
  }
}
