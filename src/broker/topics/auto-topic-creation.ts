/**
 * Creates topics on first use: topics that clients request (auto.create.topics.enable) and the coordinators' internal
 * topics. Concurrent requests for a topic share one creation.
 */

import type { Logger } from '../../base/logger.ts';
import { BoundedMap, getOrCreate } from '../../base/maps.ts';
import { COSTLY_ITEMS_PER_STEP } from '../../base/steps.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { internalTopic } from '../../coordinator/internal-topics.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataPublisher } from '../../metadata/loader.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import type { Timers } from '../../runtime/runtime.ts';
import { TurnPacer } from '../../runtime/scheduling/turn-pacer.ts';
import type { ControllerChannel } from '../services.ts';
import { type CreatableTopic, createTopics } from './create-topics.ts';

/**
 * How long a client waits for its topics. After that they are reported as unknown and the client retries while creation
 * continues. Without this limit, an unavailable controller would block every later request on the connection.
 */
const MAX_WAIT_MS = 500;
/** Clients choose the names, so the number of remembered names is bounded. */
const MAX_NAMES = 1000;

export class AutoTopicCreation implements MetadataPublisher {
  readonly #channel: ControllerChannel;
  readonly #timers: Timers;
  readonly #config: () => BrokerConfig;
  readonly #logger: Logger;
  /** Creations in progress, by topic. */
  readonly #creating = new Map<string, Promise<number>>();
  /** Topics whose failure was already logged, so that a retrying client does not flood the log. */
  readonly #logged = new BoundedMap<string, true>(MAX_NAMES);
  /** Deleted topics that no client has requested since. */
  readonly #deleted = new BoundedMap<string, true>(MAX_NAMES);

  constructor(options: {
    readonly channel: ControllerChannel;
    readonly timers: Timers;
    /** Read on each creation, so that a dynamically changed default applies to the next topic. */
    readonly config: () => BrokerConfig;
    readonly logger: Logger;
  }) {
    this.#channel = options.channel;
    this.#timers = options.timers;
    this.#config = options.config;
    this.#logger = options.logger;
  }

  onMetadataUpdate({ deletedTopics }: MetadataDelta): void {
    for (const { name } of deletedTopics.values()) this.#deleted.set(name, true);
  }

  /**
   * Returns an error code for each name within MAX_WAIT_MS; TOPIC_ALREADY_EXISTS counts as success. The controller
   * authorizes the given client, or this broker if there is none.
   *
   * The first client to request a deleted topic is told immediately that it is unknown, while the topic is recreated.
   * Otherwise a client that checks whether its deletion succeeded would find the topic again.
   */
  async create(names: readonly string[], client: RequestContext | null = null): Promise<ReadonlyMap<string, number>> {
    const outcomes = new Map(names.map((name) => [name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION as number]));
    const pacer = new TurnPacer(this.#timers, COSTLY_ITEMS_PER_STEP);
    const all = Promise.all(
      names.map(async (name) => {
        const outcome = this.#createOnce(name, client, pacer);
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

  #createOnce(name: string, client: RequestContext | null, pacer: TurnPacer): Promise<number> {
    return getOrCreate(this.#creating, name, () =>
      pacer.start(() => this.#createTopic(name, client)).finally(() => this.#creating.delete(name)),
    );
  }

  async #createTopic(name: string, client: RequestContext | null): Promise<number> {
    try {
      const response = await createTopics(this.#channel, [this.#definitionOf(name)], client);
      const result = response.topics[0];
      const code = result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (code === ErrorCode.NONE || code === ErrorCode.TOPIC_ALREADY_EXISTS) return ErrorCode.NONE;
      // An invalid name is the client's mistake and is not logged.
      if (code !== ErrorCode.INVALID_TOPIC_EXCEPTION) {
        this.#logOnce(name, `${errorName(code)}: ${result?.errorMessage ?? 'no reason given'}`);
      }
      // Clients do not expect this error in a Metadata response, but they retry an unknown topic.
      return code === ErrorCode.THROTTLING_QUOTA_EXCEEDED ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : code;
    } catch (error) {
      this.#logger.error(`Auto topic creation of ${name} failed`, error);
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
  }

  #logOnce(name: string, reason: string): void {
    if (this.#logged.has(name)) return;
    this.#logged.set(name, true);
    const internal = internalTopic(name);
    const hint =
      internal === undefined
        ? ''
        : ` (${internal.neededBy} do not work until it exists; on fewer than three nodes set ` +
          `${internal.replicationFactorKey}=1)`;
    this.#logger.error(`Topic ${name} could not be created: ${reason}${hint}`);
  }

  /** Uses this broker's partition count and replication factor if they are set, otherwise the controller's defaults. */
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
