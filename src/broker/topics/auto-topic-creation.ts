/**
 * Creates topics on first use: those that clients name (auto.create.topics.enable) and the internal topics of the
 * coordinators. Concurrent requests for one topic share one creation.
 */
import type { Logger } from '../../base/logger.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { internalTopic } from '../../coordinator/internal-topics.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataPublisher } from '../../metadata/loader.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import type { Timers } from '../../runtime/runtime.ts';
import type { ControllerChannel } from '../services.ts';
import { type CreatableTopic, createTopics } from './create-topics.ts';

/**
 * How long a client waits for its topics. After that it is told that they are unknown, and asks again, while the
 * creation goes on. Without this limit a missing controller would hold up every later request of the connection.
 */
const MAX_WAIT_MS = 500;
/** Clients choose the names, so the number that is remembered is bounded. */
const MAX_NAMES = 1000;

export class AutoTopicCreation implements MetadataPublisher {
  readonly #channel: ControllerChannel;
  readonly #timers: Timers;
  readonly #config: () => BrokerConfig;
  readonly #logger: Logger;
  /** Outcomes under way, by topic. */
  readonly #creating = new Map<string, Promise<number>>();
  /** Messages that were logged already, so that a client that retries does not fill the log. */
  readonly #said = new Set<string>();
  /** Topics that were deleted, and that no client has asked for since. */
  readonly #deleted = new Set<string>();

  constructor(options: {
    readonly channel: ControllerChannel;
    readonly timers: Timers;
    /** Read for each creation: a default that is altered while the node runs holds for the next topic. */
    readonly config: () => BrokerConfig;
    readonly logger: Logger;
  }) {
    this.#channel = options.channel;
    this.#timers = options.timers;
    this.#config = options.config;
    this.#logger = options.logger;
  }

  onMetadataUpdate({ deletedTopics }: MetadataDelta): void {
    for (const { name } of deletedTopics.values()) remember(this.#deleted, name);
  }

  /**
   * A wire error code for each name, after MAX_WAIT_MS at the latest; TOPIC_ALREADY_EXISTS counts as success. With the context of a
   * client the controller looks at that client's rights, else at this broker's.
   *
   * The first client that asks for a deleted topic is told at once that it is unknown, while it is created anew. A client that looks
   * whether its deletion was done would find the topic again otherwise.
   */
  async create(names: readonly string[], client: RequestContext | null = null): Promise<ReadonlyMap<string, number>> {
    const outcomes = new Map(names.map((name) => [name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION as number]));
    const all = Promise.all(
      names.map(async (name) => {
        const outcome = this.#createOnce(name, client);
        if (!this.#deleted.delete(name)) outcomes.set(name, await outcome);
      }),
    );
    await new Promise<void>((resolve) => {
      const timer = this.#timers.after(MAX_WAIT_MS, resolve, { unref: true });
      all.then(() => {
        timer.cancel();
        resolve();
      });
    });
    return new Map(outcomes);
  }

  #createOnce(name: string, client: RequestContext | null): Promise<number> {
    let creating = this.#creating.get(name);
    if (!creating) {
      creating = this.#createTopic(name, client).finally(() => this.#creating.delete(name));
      this.#creating.set(name, creating);
    }
    return creating;
  }

  async #createTopic(name: string, client: RequestContext | null): Promise<number> {
    try {
      const answer = await createTopics(this.#channel, [this.#definitionOf(name)], client);
      const result = answer.topics[0];
      const code = result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (code === ErrorCode.NONE || code === ErrorCode.TOPIC_ALREADY_EXISTS) return ErrorCode.NONE;
      // An invalid name is the client's mistake and is not logged.
      if (code !== ErrorCode.INVALID_TOPIC_EXCEPTION) {
        this.#sayOnce(name, `${errorName(code)}: ${result?.errorMessage ?? 'no reason given'}`);
      }
      // Clients do not expect this error in an answer to Metadata, and ask again for a topic that is unknown.
      return code === ErrorCode.THROTTLING_QUOTA_EXCEEDED ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : code;
    } catch (error) {
      this.#logger.error(`Auto topic creation of ${name} failed`, error);
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
  }

  #sayOnce(name: string, reason: string): void {
    if (this.#said.has(name)) return;
    remember(this.#said, name);
    const internal = internalTopic(name);
    const hint =
      internal === undefined
        ? ''
        : ` (${internal.neededBy} do not work until it exists; on fewer than three brokers set ` +
          `${internal.replicationFactorKey}=1)`;
    this.#logger.error(`Topic ${name} could not be created: ${reason}${hint}`);
  }

  /**
   * Uses the partition count and replication factor that this broker is configured with, else leaves them to the
   * controller.
   */
  #definitionOf(name: string): CreatableTopic {
    const config = this.#config();
    const internal = internalTopic(name);
    if (internal === undefined) {
      return {
        name,
        numPartitions: config.values.isGiven('num.partitions') ? config.numPartitions : -1,
        replicationFactor: config.values.isGiven('default.replication.factor') ? config.defaultReplicationFactor : -1,
        assignments: [],
        configs: [],
      };
    }
    return {
      name,
      numPartitions: config[internal.partitionsKey],
      replicationFactor: config[internal.replicationFactorKey],
      assignments: [],
      configs: Object.entries(internal.configs(config)).map(([key, value]) => ({ name: key, value })),
    };
  }
}

function remember(names: Set<string>, name: string): void {
  if (names.size >= MAX_NAMES) names.clear();
  names.add(name);
}
