/** A scripted share group member that maintains its session against a harness. */
import { type Asked, type BrokerHarness, topicId } from '../harness.ts';

export const SHARE_FETCH = 78;
export const SHARE_ACKNOWLEDGE = 79;

export interface Acknowledged {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly acknowledgeTypes: readonly number[];
}

export interface FetchOptions {
  readonly acknowledgements?: readonly Acknowledged[];
  readonly [field: string]: unknown;
}

const EAGER = { maxWaitMs: 0, minBytes: 1, maxBytes: 50_000_000, maxRecords: 500, batchSize: 500, shareAcquireMode: 0 };

export class ShareMember {
  readonly memberId: string;
  readonly groupId: string;
  epoch = 0;
  /** The request that opened the session, which ends with that request's connection. */
  #first: Asked | null = null;
  readonly #harness: BrokerHarness;

  constructor(harness: BrokerHarness, memberId: string, groupId = 'g') {
    this.#harness = harness;
    this.memberId = memberId;
    this.groupId = groupId;
  }

  /** Fetches partition 0 of the first topic. */
  ask({ acknowledgements = [], ...fields }: FetchOptions = {}): Asked {
    const { memberId, groupId } = this;
    const topics = [
      { topicId: topicId(0), partitions: [{ partitionIndex: 0, acknowledgementBatches: acknowledgements }] },
    ];
    const request = {
      ...EAGER,
      groupId,
      memberId,
      shareSessionEpoch: this.epoch,
      topics,
      forgottenTopicsData: [],
      ...fields,
    };
    const asked = this.#harness.ask(SHARE_FETCH, 2, request);
    if (this.epoch === 0) this.#first = asked;
    this.epoch++;
    return asked;
  }

  /** Returns the acquired ranges as `first-last xdeliveries`. */
  async fetch(options: FetchOptions = {}): Promise<string[]> {
    const response = await this.ask(options).answer;
    return response.responses.flatMap(({ partitions }: { partitions: PartitionResponse[] }) =>
      partitions.flatMap(({ acquiredRecords }) =>
        acquiredRecords.map(
          ({ firstOffset, lastOffset, deliveryCount }) => `${firstOffset}-${lastOffset} x${deliveryCount}`,
        ),
      ),
    );
  }

  /** Returns the partition's error code. */
  async acknowledge(firstOffset: number, lastOffset: number, ...acknowledgeTypes: number[]): Promise<number> {
    const response = await this.say([{ firstOffset, lastOffset, acknowledgeTypes }]).answer;
    return response.errorCode === 0 ? response.responses[0].partitions[0].errorCode : response.errorCode;
  }

  say(acknowledgementBatches: readonly Acknowledged[], shareSessionEpoch = this.epoch++): Asked {
    const { memberId, groupId } = this;
    const isRenewAck = acknowledgementBatches.some(({ acknowledgeTypes }) => acknowledgeTypes.includes(4));
    const topics = [{ topicId: topicId(0), partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
    return this.#harness.ask(SHARE_ACKNOWLEDGE, 2, { groupId, memberId, shareSessionEpoch, isRenewAck, topics });
  }

  async leave(): Promise<void> {
    await this.say([], -1).answer;
    this.epoch = 0;
  }

  /** Closes the connection without leaving the group. */
  vanish(): void {
    this.#first?.closeConnection();
    this.epoch = 0;
  }
}

interface PartitionResponse {
  readonly acquiredRecords: readonly {
    readonly firstOffset: number;
    readonly lastOffset: number;
    readonly deliveryCount: number;
  }[];
}
