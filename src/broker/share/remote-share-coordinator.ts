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

type StateApi<Fields, Answer> = BrokerApi<
  { readonly groupId: string; readonly topics: readonly ByTopic<Fields & { readonly partition: number }>[] },
  { readonly results: readonly ByTopic<Answer & Outcome>[] }
>;

interface Question<Fields, Answer> {
  readonly key: SharePartitionKey;
  readonly fields: Fields;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: unknown) => void;
}

export class RemoteShareCoordinator implements SharePersister {
  readonly #brokerId: number;
  readonly #requests: Pick<BrokerRequests, 'send'>;
  /** Operations queued behind the in-flight request, by API and group. */
  readonly #waiting = new Map<string, Question<unknown, unknown>[]>();

  constructor(brokerId: number, requests: Pick<BrokerRequests, 'send'>) {
    this.#brokerId = brokerId;
    this.#requests = requests;
  }

  async initialize(key: SharePartitionKey, state: Pick<SharePartitionState, 'stateEpoch' | 'startOffset'>) {
    await this.#ask(INITIALIZE, key, state);
  }

  read(key: SharePartitionKey, leaderEpoch: number): Promise<SharePartitionState> {
    return this.#ask(READ, key, { leaderEpoch });
  }

  async write(key: SharePartitionKey, change: ShareStateChange): Promise<void> {
    const fields: WrittenState = change;
    await this.#ask(WRITE, key, fields);
  }

  summarize(key: SharePartitionKey, leaderEpoch: number): Promise<ShareStateSummary> {
    return this.#ask(SUMMARIZE, key, { leaderEpoch });
  }

  async delete(key: SharePartitionKey): Promise<void> {
    await this.#ask(DELETE, key, {});
  }

  #ask<Fields, Answer>(stateApi: StateApi<Fields, Answer>, key: SharePartitionKey, fields: Fields): Promise<Answer> {
    return new Promise((resolve, reject) => {
      const name = `${stateApi.api.request.apiKey} ${key.groupId}`;
      const questions = this.#waiting as Map<string, Question<Fields, Answer>[]>;
      const question = { key, fields, resolve, reject };
      const waiting = questions.get(name);
      if (waiting !== undefined) {
        waiting.push(question);
        return;
      }
      questions.set(name, [question]);
      void this.#drain(stateApi, questions, name);
    });
  }

  async #drain<Fields, Answer>(
    stateApi: StateApi<Fields, Answer>,
    questions: Map<string, Question<Fields, Answer>[]>,
    name: string,
  ): Promise<void> {
    // Yield first, so that all operations of this turn share the first request.
    await null;
    for (;;) {
      const waiting = questions.get(name) ?? [];
      if (waiting.length === 0) break;
      const { batch, rest } = split(waiting);
      questions.set(name, rest);
      await this.#send(stateApi, batch);
    }
    questions.delete(name);
  }

  async #send<Fields, Answer>(
    stateApi: StateApi<Fields, Answer>,
    batch: ReadonlyMap<string, Question<Fields, Answer>>,
  ): Promise<void> {
    const questions = [...batch.values()];
    const topics = Array.from(
      Map.groupBy(questions, ({ key }) => key.topicId),
      ([topicId, ofTopic]) => ({
        topicId,
        partitions: ofTopic.map(({ key, fields }) => ({ ...fields, partition: key.partition })),
      }),
    );
    try {
      const groupId = questions[0]?.key.groupId as string;
      const { results } = await this.#requests.send(this.#brokerId, stateApi, { groupId, topics });
      for (const { topicId, partitions } of results) {
        for (const answer of partitions) settle(batch.get(nameOf(topicId, answer.partition)), answer);
      }
      const missing = new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, `broker ${this.#brokerId} gave no answer`);
      for (const { reject } of questions) reject(missing);
    } catch (error) {
      for (const { reject } of questions) reject(error);
    }
  }
}

function settle<Answer>(question: Question<unknown, Answer> | undefined, answer: Answer & Outcome): void {
  const { errorCode, errorMessage } = answer;
  if (errorCode === ErrorCode.NONE) question?.resolve(answer);
  else question?.reject(new KafkaError(errorCode, errorMessage ?? errorName(errorCode)));
}

/** Responses are matched by partition, so a request may contain each partition only once. */
function split<Fields, Answer>(waiting: readonly Question<Fields, Answer>[]) {
  const batch = new Map<string, Question<Fields, Answer>>();
  const rest: Question<Fields, Answer>[] = [];
  for (const question of waiting) {
    const name = nameOf(question.key.topicId, question.key.partition);
    if (batch.has(name)) rest.push(question);
    else batch.set(name, question);
  }
  return { batch, rest };
}

function nameOf(topicId: string, partition: number): string {
  return `${topicId} ${partition}`;
}
