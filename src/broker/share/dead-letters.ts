/**
 * Writes records that share groups give up on to their dead-letter topics (KIP-1191; Kafka's ShareGroupDLQManager). A
 * group sets `errors.deadletterqueue.topic.name`, and the topic must opt in. Local partitions are written in process,
 * others over the network.
 *
 * Invariant: a misconfigured or unwritable topic never blocks a share group. The failure is logged and the records are
 * archived.
 */
import { AssertionFailure } from '../../base/assert.ts';
import { type Backoff, backoffMs } from '../../base/backoff.ts';
import { causeText, type Logger } from '../../base/logger.ts';
import { SHARE_VERSION } from '../../metadata/features.ts';
import { ConfigResourceType, configsOf, topicConfigs } from '../../metadata/image.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { createTopicsRequest, createTopicsResponse } from '../../protocol/messages/create-topics.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import type { BrokerRequests } from '../broker-requests.ts';
import { produceInternally } from '../produce/internal-produce.ts';
import type { BrokerServices } from '../services.ts';
import {
  type DeadLetterFormat,
  deadLetterBatches,
  type GivenUpRecords,
  loadRemoteOriginals,
} from './dead-letter-batches.ts';
import { sizeOf } from './offset-range.ts';

export interface DeadLettersOptions {
  readonly services: Pick<
    BrokerServices,
    'nodeId' | 'config' | 'image' | 'replicas' | 'controller' | 'runtime' | 'logger'
  >;
  readonly requests: Pick<BrokerRequests, 'send'>;
}

/** The first level of `share.version` that supports dead-letter topics. */
const SINCE_SHARE_VERSION = 2;
const PERMITTED_BY = 'errors.deadletterqueue.group.enable';
const CREATE_TOPICS_VERSION = 7;
const MAX_ATTEMPTS = 5;
const BACKOFF: Backoff = { firstMs: 100, maxMs: 2000 };

export class DeadLetters {
  readonly #options: DeadLettersOptions;
  readonly #logger: Logger;

  constructor(options: DeadLettersOptions) {
    this.#options = options;
    this.#logger = options.services.logger.named('org.apache.kafka.server.share.dlq.ShareGroupDLQStateManager');
  }

  isWanted(groupId: string): boolean {
    const { features } = this.#options.services.image();
    return (features.get(SHARE_VERSION) ?? 0) >= SINCE_SHARE_VERSION && this.#topicOf(groupId) !== '';
  }

  /** Resolves once the records have been written or the write has been abandoned. */
  async write(givenUp: GivenUpRecords): Promise<void> {
    const topic = this.#topicOf(givenUp.groupId);
    try {
      this.#check(topic);
      const format = this.#formatOf(givenUp.groupId, topic);
      const remoteOriginals = format.hasCopies && givenUp.partition.tier ? await loadRemoteOriginals(givenUp) : [];
      for (const batch of deadLetterBatches(givenUp, { ...format, remoteOriginals })) {
        await this.#produce(topic, givenUp.partition.id, batch);
      }
    } catch (error) {
      if (error instanceof AssertionFailure) throw error;
      const { ranges, partition, groupId } = givenUp;
      const count = ranges.reduce((sum, range) => sum + sizeOf(range), 0);
      const records = `${count} records of ${partition.name} starting at offset ${ranges[0]?.firstOffset}`;
      this.#logger.error(
        `Share group ${groupId} archived ${records} without writing them to the dead-letter queue: ${causeText(error)}`,
      );
    }
  }

  #topicOf(groupId: string): string {
    const own = configsOf(this.#options.services.image(), ConfigResourceType.GROUP, groupId);
    return own.get('errors.deadletterqueue.topic.name') ?? '';
  }

  #check(topic: string): void {
    const { config, image } = this.#options.services;
    const prefix = config['errors.deadletterqueue.topic.name.prefix'];
    if (topic.startsWith('__')) throw cannotWrite(`the name of topic ${topic} begins with __`);
    if (!topic.startsWith(prefix)) throw cannotWrite(`the name of topic ${topic} does not begin with ${prefix}`);
    if (image().topics.byName(topic) === undefined) {
      if (config['errors.deadletterqueue.auto.create.topics.enable']) return;
      throw cannotWrite(`topic ${topic} does not exist, and errors.deadletterqueue.auto.create.topics.enable is false`);
    }
    if (topicConfigs(image(), topic).get(PERMITTED_BY) !== 'true') {
      throw cannotWrite(`topic ${topic} is not enabled as a dead-letter queue (${PERMITTED_BY}=true)`);
    }
  }

  #formatOf(groupId: string, topic: string): DeadLetterFormat {
    const { config, image, runtime } = this.#options.services;
    const own = configsOf(image(), ConfigResourceType.GROUP, groupId);
    const maxBytes = topicConfigs(image(), topic).get('max.message.bytes');
    return {
      hasCopies: own.get('errors.deadletterqueue.copy.record.enable') === 'true',
      maxBatchBytes: maxBytes === undefined ? config.messageMaxBytes : Number(maxBytes),
      nowMs: runtime.clock.nowMs(),
    };
  }

  /** Retries while the topic is being created or its leaders change. */
  async #produce(topic: string, sourcePartition: number, batch: Buffer): Promise<void> {
    const { timers } = this.#options.services.runtime;
    for (let failures = 0; ; failures++) {
      try {
        const existing = this.#options.services.image().topics.byName(topic);
        if (existing === undefined) await this.#create(topic);
        else {
          await produceInternally(this.#options, existing, sourcePartition % existing.partitions.length, batch);
          return;
        }
      } catch (error) {
        if (!(error instanceof KafkaError) || !error.retriable || failures + 1 >= MAX_ATTEMPTS) throw error;
      }
      await pause({ timers }, backoffMs(BACKOFF, failures), { unref: true });
    }
  }

  async #create(name: string): Promise<void> {
    const configs = [
      { name: PERMITTED_BY, value: 'true' },
      { name: 'message.timestamp.type', value: 'CreateTime' },
    ];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments: [], configs }];
    const response = await this.#options.services.controller.send(
      ...([createTopicsRequest, createTopicsResponse, CREATE_TOPICS_VERSION, { topics, timeoutMs: 30_000 }] as const),
    );
    const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage = null } = response.topics[0] ?? {};
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    throw new KafkaError(errorCode, errorMessage ?? errorName(errorCode));
  }
}

function cannotWrite(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_CONFIG, message);
}
