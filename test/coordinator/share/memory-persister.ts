/** A persister backed by a map. `failNext` makes the next call fail. */
import { mergeChanges } from '../../../src/broker/share/state-writer.ts';
import type {
  SharePartitionKey,
  SharePartitionState,
  SharePersister,
  ShareStateChange,
} from '../../../src/coordinator/share/persister.ts';
import { ErrorCode, errorName } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';

const NEW: ShareStateChange = {
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: -1,
  deliveryCompleteCount: -1,
  stateBatches: [],
};

export class MemoryPersister implements SharePersister {
  readonly states = new Map<string, ShareStateChange>();
  failNext: number = ErrorCode.NONE;

  async initialize(key: SharePartitionKey, state: Pick<SharePartitionState, 'stateEpoch' | 'startOffset'>) {
    this.#check();
    this.states.set(nameOf(key), { ...NEW, ...state });
  }

  async read(key: SharePartitionKey, leaderEpoch: number) {
    this.#check();
    const state = { ...this.#state(key), leaderEpoch };
    this.states.set(nameOf(key), state);
    return state;
  }

  async write(key: SharePartitionKey, change: ShareStateChange) {
    this.#check();
    const { stateBatches } = this.#state(key);
    const behind = stateBatches.filter(({ lastOffset }) => lastOffset >= change.startOffset);
    this.states.set(nameOf(key), { ...change, stateBatches: mergeChanges([behind, change.stateBatches]) });
  }

  async summarize(key: SharePartitionKey) {
    this.#check();
    return this.#state(key);
  }

  async delete(key: SharePartitionKey) {
    this.#check();
    this.states.delete(nameOf(key));
  }

  #state(key: SharePartitionKey): ShareStateChange {
    return this.states.get(nameOf(key)) ?? NEW;
  }

  #check(): void {
    const code = this.failNext;
    this.failNext = ErrorCode.NONE;
    if (code !== ErrorCode.NONE) throw new KafkaError(code, errorName(code));
  }
}

function nameOf({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId} ${topicId} ${partition}`;
}
