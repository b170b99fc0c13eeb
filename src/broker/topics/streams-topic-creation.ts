/**
 * Creates the internal topics of Kafka Streams applications, authorized as the client whose heartbeat named them.
 * Heartbeats do not wait for creation. Later heartbeats receive the reason for a failure, and creation is retried after
 * a delay.
 */

import type { Logger } from '../../base/logger.ts';
import { BoundedMap } from '../../base/maps.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { ControllerChannel } from '../services.ts';
import { type CreatableTopic, createTopics } from './create-topics.ts';

/** Clients choose the names, so the number of remembered failures is bounded. */
const MAX_FAILURES = 1000;

interface Failure {
  readonly reason: string;
  readonly untilMs: number;
}

export class StreamsTopicCreation {
  readonly #channel: ControllerChannel;
  readonly #clock: Clock;
  readonly #retryMs: () => number;
  readonly #logger: Logger;
  readonly #creating = new Set<string>();
  readonly #failures = new BoundedMap<string, Failure>(MAX_FAILURES);

  constructor(options: {
    readonly channel: ControllerChannel;
    readonly clock: Clock;
    /** How long to wait before retrying a failed creation. */
    readonly retryMs: () => number;
    readonly logger: Logger;
  }) {
    this.#retryMs = options.retryMs;
    this.#channel = options.channel;
    this.#clock = options.clock;
    this.#logger = options.logger;
  }

  /**
   * Starts creating the topics and returns the reasons for recent failures. Without a client, the request is authorized
   * as this broker.
   */
  create(topics: readonly CreatableTopic[], client: RequestContext | null): ReadonlyMap<string, string> {
    const nowMs = this.#clock.monotonicMs();
    const failed = new Map<string, string>();
    for (const { name } of topics) {
      const failure = this.#failures.get(name);
      if (failure !== undefined && failure.untilMs > nowMs) failed.set(name, failure.reason);
      else this.#failures.delete(name);
    }
    const wanted = topics.filter(({ name }) => !failed.has(name) && !this.#creating.has(name));
    if (wanted.length > 0) void this.#create(wanted, client);
    return failed;
  }

  async #create(topics: readonly CreatableTopic[], client: RequestContext | null): Promise<void> {
    for (const { name } of topics) this.#creating.add(name);
    try {
      const response = await createTopics(this.#channel, topics, client);
      for (const { name, errorCode, errorMessage } of response.topics) {
        if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
        this.#fail(name, errorMessage || errorName(errorCode));
      }
    } catch (error) {
      // Nothing awaits this promise, so every error is handled here.
      if (!(error instanceof KafkaError))
        this.#logger.error('Creating internal topics of a streams group failed', error);
      const reason = error instanceof KafkaError ? error.message : errorName(ErrorCode.UNKNOWN_SERVER_ERROR);
      for (const { name } of topics) this.#fail(name, reason);
    } finally {
      for (const { name } of topics) this.#creating.delete(name);
    }
  }

  #fail(name: string, reason: string): void {
    this.#failures.set(name, { reason, untilMs: this.#clock.monotonicMs() + this.#retryMs() });
    this.#logger.warn(`The internal topic ${name} of a streams group could not be created: ${reason}`);
  }
}
