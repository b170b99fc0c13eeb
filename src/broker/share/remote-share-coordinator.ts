/**
 * A client for the share coordinator on another broker. One request per API and group is in flight at a time;
 * operations that arrive meanwhile are batched into the next.
 */
import type {
  SharePartitionKey,
  SharePartitionState,
  SharePersister,
  ShareStateChange,
  ShareStateSummary,
} from '../../coordinator/share/persister.ts';
import { api } from '../../network/api.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  deleteShareGroupStateRequest,
  deleteShareGroupStateResponse,
} from '../../protocol/messages/delete-share-group-state.ts';
import {
  initializeShareGroupStateRequest,
  initializeShareGroupStateResponse,
} from '../../protocol/messages/initialize-share-group-state.ts';
import {
  readShareGroupStateRequest,
  readShareGroupStateResponse,
} from '../../protocol/messages/read-share-group-state.ts';
import {
  readShareGroupStateSummaryRequest,
  readShareGroupStateSummaryResponse,
} from '../../protocol/messages/read-share-group-state-summary.ts';
import {
  writeShareGroupStateRequest,
  writeShareGroupStateResponse,
} from '../../protocol/messages/write-share-group-state.ts';
import type { BrokerApi, BrokerRequests } from '../broker-requests.ts';

const INITIALIZE = { api: api(initializeShareGroupStateRequest, initializeShareGroupStateResponse), oldestVersion: 0 };
const READ = { api: api(readShareGroupStateRequest, readShareGroupStateResponse), oldestVersion: 0 };
const WRITE = { api: api(writeShareGroupStateRequest, writeShareGroupStateResponse), oldestVersion: 0 };
const DELETE = { api: api(deleteShareGroupStateRequest, deleteShareGroupStateResponse), oldestVersion: 0 };
const SUMMARIZE = {
  api: api(readShareGroupStateSummaryRequest, readShareGroupStateSummaryResponse),
  oldestVersion: 0,
};

interface Outcome {
  readonly partition: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

interface ByTopic<Partition> {
  readonly topicId: string;
  readonly partitions: readonly Partition[];
}

/** Version 0 of the request has no delivery complete count. */
type WrittenState = Omit<ShareStateChange, 'deliveryCompleteCount'> & { readonly deliveryCompleteCount?: number };

type StateApi<Fields, Result> = BrokerApi<
  { readonly groupId: string; readonly topics: readonly ByTopic<Fields & { readonly partition: number }>[] },
  { readonly results: readonly ByTopic<Result & Outcome>[] }
>;

interface PendingCall<Fields, Result> {
  readonly key: SharePartitionKey;
  readonly fields: Fields;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
}

export class RemoteShareCoordinator implements SharePersister {
  readonly #brokerId: number;
  readonly #requests: Pick<BrokerRequests, 'send'>;
  /** Operations queued behind the in-flight request, by API and group. */
  readonly #waiting = new Map<string, PendingCall<unknown, unknown>[]>();

  constructor(brokerId: number, requests: Pick<BrokerRequests, 'send'>) {
    this.#brokerId = brokerId;
    this.#requests = requests;
  }

  async initialize(key: SharePartitionKey, state: Pick<SharePartitionState, 'stateEpoch' | 'startOffset'>) {
    await this.#request(INITIALIZE, key, state);
  }

  read(key: SharePartitionKey, leaderEpoch: number): Promise<SharePartitionState> {
    return this.#request(READ, key, { leaderEpoch });
  }

  async write(key: SharePartitionKey, change: ShareStateChange): Promise<void> {
    const fields: WrittenState = change;
    await this.#request(WRITE, key, fields);
  }

  summarize(key: SharePartitionKey, leaderEpoch: number): Promise<ShareStateSummary> {
    return this.#request(SUMMARIZE, key, { leaderEpoch });
  }

  async delete(key: SharePartitionKey): Promise<void> {
    await this.#request(DELETE, key, {});
  }

  #request<Fields, Result>(
    stateApi: StateApi<Fields, Result>,
    key: SharePartitionKey,
    fields: Fields,
  ): Promise<Result> {
    return new Promise((resolve, reject) => {
      const name = `${stateApi.api.request.apiKey} ${key.groupId}`;
      const calls = this.#waiting as Map<string, PendingCall<Fields, Result>[]>;
      const call = { key, fields, resolve, reject };
      const waiting = calls.get(name);
      if (waiting !== undefined) {
        waiting.push(call);
        return;
      }
      calls.set(name, [call]);
      void this.#drain(stateApi, calls, name);
    });
  }

  async #drain<Fields, Result>(
    stateApi: StateApi<Fields, Result>,
    calls: Map<string, PendingCall<Fields, Result>[]>,
    name: string,
  ): Promise<void> {
    // Yield first, so that all operations of this turn share the first request.
    await null;
    for (;;) {
      const waiting = calls.get(name) ?? [];
      if (waiting.length === 0) break;
      const { batch, rest } = split(waiting);
      calls.set(name, rest);
      await this.#send(stateApi, batch);
    }
    calls.delete(name);
  }

  async #send<Fields, Result>(
    stateApi: StateApi<Fields, Result>,
    batch: ReadonlyMap<string, PendingCall<Fields, Result>>,
  ): Promise<void> {
    const calls = [...batch.values()];
    const topics = Array.from(
      Map.groupBy(calls, ({ key }) => key.topicId),
      ([topicId, ofTopic]) => ({
        topicId,
        partitions: ofTopic.map(({ key, fields }) => ({ ...fields, partition: key.partition })),
      }),
    );
    try {
      const groupId = calls[0]?.key.groupId as string;
      const { results } = await this.#requests.send(this.#brokerId, stateApi, { groupId, topics });
      for (const { topicId, partitions } of results) {
        for (const result of partitions) settle(batch.get(nameOf(topicId, result.partition)), result);
      }
      const missing = new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, `broker ${this.#brokerId} did not respond`);
      for (const { reject } of calls) reject(missing);
    } catch (error) {
      for (const { reject } of calls) reject(error);
    }
  }
}

function settle<Result>(call: PendingCall<unknown, Result> | undefined, result: Result & Outcome): void {
  const { errorCode, errorMessage } = result;
  if (errorCode === ErrorCode.NONE) call?.resolve(result);
  else call?.reject(new KafkaError(errorCode, errorMessage ?? errorName(errorCode)));
}

/** Responses are matched by partition, so a request may contain each partition only once. */
function split<Fields, Result>(waiting: readonly PendingCall<Fields, Result>[]) {
  const batch = new Map<string, PendingCall<Fields, Result>>();
  const rest: PendingCall<Fields, Result>[] = [];
  for (const call of waiting) {
    const name = nameOf(call.key.topicId, call.key.partition);
    if (batch.has(name)) rest.push(call);
    else batch.set(name, call);
  }
  return { batch, rest };
}

function nameOf(topicId: string, partition: number): string {
  return `${topicId} ${partition}`;
}
