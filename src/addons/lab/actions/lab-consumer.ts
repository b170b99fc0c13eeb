/** A real group member that takes part in rebalances by itself, but reads and commits only when the learner says so. */
import { asError } from '../../../base/as-error.ts';
import { excerpt } from '../../../base/excerpt.ts';
import { serially } from '../../../base/serially.ts';
import { Consumer } from '../../../client/consumer/consumer.ts';
import type { TopicPartition } from '../../../client/offsets.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import type { AddConsumerAction, ConsumedRecord, ConsumerState } from '../action-types.ts';
import { MAX_SHOWN_RECORDS } from './producers.ts';
import type { Stage } from './stage.ts';

const POLL_MS = 50;
const SHOWN_BYTES = 400;

const textOf = (bytes: Buffer | null): string | null => bytes && excerpt(bytes.toString('utf8', 0, SHOWN_BYTES));
const ascending = (numbers: Iterable<number>): number[] => [...numbers].sort((a, b) => a - b);

export class LabConsumer {
  readonly settings: Pick<ConsumerState, 'name' | 'group' | 'topic' | 'protocol' | 'strategy' | 'isolation'>;
  readonly client: Consumer;
  readonly revoked: Set<number> = new Set();
  readonly #stage: Stage;
  readonly #records: ConsumedRecord[] = [];
  readonly #inTurn = serially();
  #readCount = 0;
  #error: string | null = null;

  constructor(stage: Stage, name: string, action: AddConsumerAction) {
    const { group, topic, protocol = 'classic', strategy = 'range', isolation = 'read_uncommitted' } = action;
    this.#stage = stage;
    this.settings = { name, group, topic, protocol, strategy: protocol === 'classic' ? strategy : null, isolation };
    this.client = new Consumer(stage.connect(name), {
      groupId: group,
      groupProtocol: protocol,
      assignors: [strategy],
      readCommitted: isolation === 'read_committed',
      offsetReset: 'earliest',
      autoCommit: false,
      allowAutoCreate: false,
      maxPollRecords: 1,
      heartbeatIntervalMs: 200,
      fetchMaxWaitMs: POLL_MS,
      partitionMaxBytes: 16 * 1024,
    });
    this.client.subscribe([topic], {
      onAssigned: (partitions) => {
        this.#error = null;
        this.client.pause(partitions);
      },
      onRevoked: (partitions) => {
        for (const { partition } of partitions) this.revoked.add(partition);
      },
    });
    void this.#stayInGroup();
  }

  get state(): ConsumerState {
    return {
      ...this.settings,
      partitions: ascending(this.client.assignment.map(({ partition }) => partition)),
      revoked: ascending(this.revoked),
      records: [...this.#records],
      readCount: this.#readCount,
      hasCrashed: false,
      error: this.#error,
    };
  }

  /** Reads the partitions in order. The leader's offsets show when to stop, so an empty poll needs no timeout. */
  poll(max: number): Promise<void> {
    const { topic, isolation } = this.settings;
    const goal = this.#readCount + max;
    return this.#inTurn(async () => {
      const deadline = this.#stage.deadline();
      for (const { id: partition, log } of this.#stage.leaders(topic).sort((a, b) => a.id - b.id)) {
        const target = { topic, partition };
        const end = isolation === 'read_committed' ? log.lastStableOffset : log.highWatermark;
        const hasMore = (): boolean => {
          const state = this.client.stateOf(target);
          const offset = state?.position?.offset ?? -1;
          // A position after the end of a truncated log has yet to be corrected.
          return state !== undefined && (offset < end || offset > log.logEndOffset);
        };
        await this.#readWhile(target, () => this.#readCount < goal && hasMore() && !deadline.passed);
      }
    });
  }

  /** Ends the consumer without notifying the coordinator. */
  abort(): void {
    this.client.abort();
    this.client.cluster.close();
  }

  async #readWhile(target: TopicPartition, condition: () => boolean): Promise<void> {
    try {
      while (condition()) {
        this.client.resume([target]);
        for (const record of await this.client.poll(POLL_MS)) {
          const { partition, offset, key, value } = record;
          this.client.done(record);
          this.#readCount++;
          this.#records.push({ partition, offset, key: textOf(key), value: textOf(value) });
          if (this.#records.length > MAX_SHOWN_RECORDS) this.#records.shift();
        }
      }
    } finally {
      this.client.pause([target]);
    }
  }

  async #stayInGroup(): Promise<void> {
    while (!this.client.isClosed) {
      try {
        await this.#inTurn(() => this.client.nextBatches(POLL_MS, false));
      } catch (error) {
        this.#error = asError(error).message;
        await pause(this.#stage.nodes.runtime, 10 * POLL_MS, { unref: true });
      }
    }
  }
}
