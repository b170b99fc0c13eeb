/**
 * A broker without sockets or a controller. It uses real logs in a temporary directory, the real metadata publisher and
 * handlers, and a manual clock. Tests apply metadata record by record, and requests go through the codec.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { BrokerMetadataPublisher } from '../../src/broker/broker-metadata-publisher.ts';
import { FetchSessionCache } from '../../src/broker/fetch/fetch-session-cache.ts';
import { alterConfigsRows } from '../../src/broker/handlers/alter-configs.ts';
import { brokerRows } from '../../src/broker/handlers/broker-rows.ts';
import { describeConfigsRow } from '../../src/broker/handlers/describe-configs.ts';
import { shareRows } from '../../src/broker/handlers/share/share-rows.ts';
import type { IsrProposal } from '../../src/broker/partition/isr-proposal.ts';
import { absentPartitionError } from '../../src/broker/partition/missing-partition-errors.ts';
import type { Partition } from '../../src/broker/partition/partition.ts';
import { ReplicaManager } from '../../src/broker/partition/replica-manager.ts';
import { AppendBacklog } from '../../src/broker/produce/append-backlog.ts';
import { PooledValidation } from '../../src/broker/produce/pooled-validation.ts';
import { RejectedBatches } from '../../src/broker/produce/rejected-batches.ts';
import { MIN_WIDE_COST } from '../../src/broker/produce/wide-request.ts';
import { WriteBatcher } from '../../src/broker/produce/write-batcher.ts';
import { DirectoryMoves } from '../../src/broker/replication/directory-moves.ts';
import { ReplicationQuota, throttledRate } from '../../src/broker/replication/replication-quota.ts';
import type { BrokerServices } from '../../src/broker/services.ts';
import { DeadLetters } from '../../src/broker/share/dead-letters.ts';
import { SharePartitions } from '../../src/broker/share/share-partitions.ts';
import { openClientMetrics } from '../../src/broker/telemetry/client-metrics-manager.ts';
import { effectiveTopicConfig } from '../../src/broker/topics/effective-topic-config.ts';
import { BrokerConfig } from '../../src/config/broker-config.ts';
import { ConfigRules } from '../../src/config/rules/config-rules.ts';
import { topicConfig } from '../../src/config/topic-config.ts';
import { MetadataDelta } from '../../src/metadata/delta.ts';
import { configResourceOf, EMPTY_IMAGE, type MetadataImage } from '../../src/metadata/image.ts';
import { type MetadataRecord, metadataRecord } from '../../src/metadata/records.ts';
import { ClientQuotas } from '../../src/network/quotas/client-quotas.ts';
import {
  type ApiRow,
  CLOSE_CONNECTION,
  DeferredResponse,
  handlerTable,
  NO_RESPONSE,
  type RequestContext,
} from '../../src/network/server/handler.ts';
import { type BatchOptions, buildBatch } from '../../src/protocol/batch/batch-builder.ts';
import { decodeMessage, encodeMessage } from '../../src/protocol/codec.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { encodeRequestFrame } from '../../src/protocol/frames.ts';
import { KafkaError } from '../../src/protocol/kafka-error.ts';
import type { Message } from '../../src/protocol/schema.ts';
import { nodeFiles } from '../../src/runtime/node/node-files.ts';
import type { Files } from '../../src/runtime/runtime.ts';
import { Authorization, type Authorizer } from '../../src/security/authorizer/authorization.ts';
import { ANONYMOUS, type Principal } from '../../src/security/principal.ts';
import { producerSettings } from '../../src/server/broker/broker-logs.ts';
import { LogManager } from '../../src/storage/directories/log-manager.ts';
import { writeMetaProperties } from '../../src/storage/directories/meta-properties.ts';
import { NODE } from '../config/node-properties.ts';
import { MemoryPersister } from '../coordinator/share/memory-persister.ts';
import { LineLogger, SeededRandom } from '../storage/support.ts';
import { ManualTime } from '../support/manual-time.ts';
import { MemorySockets } from '../support/memory-sockets.ts';

export const DIRECTORY_IDS = ['AAAAAAAAAAAAAAAAAAAAaA', 'BBBBBBBBBBBBBBBBBBBBBA'] as const;
export const INCARNATION = 'p8IZ3nGdT7mq1g9zHkY6Vw';

export const topicId = (n: number): string => `TTTTTTTTTTTTTTTTTTTT${String.fromCharCode(65 + n)}A`;

export interface HarnessOptions {
  readonly properties?: Readonly<Record<string, string>>;
  readonly directories?: number;
  /** Makes the paths in `log.dirs` relative to the working directory. */
  readonly hasRelativePaths?: boolean;
  readonly files?: Files;
  readonly defersLogs?: boolean;
  readonly fetchSessionSlots?: number;
  readonly minWideCost?: number;
  /** Without an authorizer, everything is allowed. */
  readonly authorizer?: Authorizer;
  readonly openPool?: BrokerServices['runtime']['openPool'];
}

/** The controller's responses, supplied by the test. */
export interface FakeController {
  forward: (context: RequestContext) => unknown;
  autoCreate: (names: readonly string[]) => Promise<ReadonlyMap<string, number>>;
}

// biome-ignore lint/suspicious/noExplicitAny: responses of any API, checked field by field
type Answer = any;

export interface Asking {
  readonly clientSoftwareName?: string;
  readonly listenerName?: string;
  /** User:ANONYMOUS by default. */
  readonly principal?: Principal;
}

export interface Asked {
  readonly answer: Promise<Answer>;
  /** Undefined until the response is ready. */
  readonly settled: () => Answer | undefined;
  closeConnection(): void;
  /** Whether this request blocks later ones on its connection despite being pipelined. */
  readonly isHeld: () => boolean;
}

export class BrokerHarness {
  readonly time = new ManualTime();
  readonly logger = new LineLogger();
  readonly replicas = new ReplicaManager();
  /** Stands in for the share coordinators. */
  readonly persister = new MemoryPersister();
  readonly config: BrokerConfig;
  readonly logs: LogManager;
  readonly root: string;
  readonly directories: readonly string[];
  readonly assigned: [string, number, string][] = [];
  readonly moveQuota = { isExceeded: false, record: (_bytes: number): void => {} };
  /** The ISR changes that partitions have proposed. */
  readonly proposals: IsrProposal[] = [];
  readonly coordinatorEvents: string[] = [];
  /** Follower partitions and their leaders. */
  readonly followed = new Map<string, string>();
  readonly controller: FakeController = {
    forward: () => {
      throw new KafkaError(41, 'no controller');
    },
    autoCreate: async () => new Map(),
  };
  readonly moves: DirectoryMoves;
  readonly clientQuotas: ClientQuotas;
  readonly services: BrokerServices;
  readonly deadLetters: DeadLetters;
  readonly metadataPublisher: BrokerMetadataPublisher;
  readonly table: ReadonlyMap<number, ApiRow>;
  responseBytesLeft = Number.MAX_SAFE_INTEGER;
  /** Stands in for the transaction coordinators. */
  transactions: BrokerServices['transactions'] = {
    verifyOrAdd: async () => () => ErrorCode.COORDINATOR_NOT_AVAILABLE,
  };
  image: MetadataImage = EMPTY_IMAGE;
  readonly #validation: PooledValidation;
  #published: MetadataImage = EMPTY_IMAGE;

  static async start(options: HarnessOptions = {}): Promise<BrokerHarness> {
    const root = fs.mkdtempSync(join(tmpdir(), 'kts-broker-'));
    const parent = options.hasRelativePaths ? relative('.', root) : root;
    const directories = DIRECTORY_IDS.slice(0, options.directories ?? 1).map((_, i) => join(parent, `d${i}`));
    const config = BrokerConfig.from(
      new Map([...NODE, ['log.dirs', directories.join(',')], ...Object.entries(options.properties ?? {})]),
    );
    for (const [i, path] of directories.entries()) {
      fs.mkdirSync(path);
      writeMetaProperties(nodeFiles, path, { clusterId: 'c', nodeId: 1, directoryId: DIRECTORY_IDS[i] as string });
    }
    return BrokerHarness.#open(root, directories, config, options);
  }

  /** Starts a new broker on the same directories and with the same metadata. */
  async restart(how: 'clean' | 'killed', options: HarnessOptions = {}): Promise<BrokerHarness> {
    if (how === 'clean') await this.logs.shutdown(1);
    else this.logs.abandon();
    const next = await BrokerHarness.#open(this.root, this.directories, this.config, options);
    next.time.sleep(this.time.nowMs() - next.time.nowMs());
    const delta = new MetadataDelta(EMPTY_IMAGE);
    for (const topic of this.image.topics.values()) {
      delta.replay(metadataRecord('topic', 0, { name: topic.name, topicId: topic.id }));
      for (const partition of topic.partitions) delta.replay(partitionRecord(topic.id, partition));
    }
    for (const [key, configs] of this.image.configs) {
      const { type, name } = configResourceOf(key);
      for (const [config, value] of configs) delta.replay(configRecord(type, name, config, value));
    }
    for (const record of [brokerRecord(), unfence()]) delta.replay(record, 0);
    next.image = delta.apply({ offset: this.image.offset, epoch: 1, timestampMs: 1 });
    const { deferred } = next.metadataPublisher;
    if (deferred.isOpeningRequired(next.image)) await deferred.openRequired(next.image);
    next.metadataPublisher.onMetadataUpdate(delta, next.image);
    return next;
  }

  static async #open(root: string, directories: readonly string[], config: BrokerConfig, options: HarnessOptions) {
    const time = new ManualTime();
    const logger = new LineLogger();
    const random = new SeededRandom(7);
    const files = options.files ?? nodeFiles;
    let harness: BrokerHarness | null = null;
    const logs = await LogManager.open({
      directories,
      files,
      clock: time,
      timers: time,
      random,
      logger,
      configOf: () => topicConfig(config),
      defersLogs: options.defersLogs,
      producerSettings: producerSettings(config),
      onDirectoryFailure: ({ path }) => harness?.metadataPublisher.directoryFailed(path),
      onBug: (failure) => {
        throw failure;
      },
    });
    harness = new BrokerHarness({ root, directories, config, logs, time, logger, random, files, options });
    return harness;
  }

  private constructor(parts: {
    readonly root: string;
    readonly directories: readonly string[];
    readonly config: BrokerConfig;
    readonly logs: LogManager;
    readonly time: ManualTime;
    readonly logger: LineLogger;
    readonly random: SeededRandom;
    readonly files: Files;
    readonly options: HarnessOptions;
  }) {
    const { config, logs, random, files } = parts;
    this.root = parts.root;
    this.directories = parts.directories;
    this.config = config;
    this.logs = logs;
    this.time = parts.time;
    const windows = { samples: 11, windowMs: 1000 };
    this.clientQuotas = new ClientQuotas({ clock: this.time, windows, controllerWindows: windows });
    this.logger = parts.logger;
    const slots = parts.options.fetchSessionSlots ?? 1000;
    this.moves = new DirectoryMoves({
      logs,
      timers: this.time,
      logger: this.logger,
      quota: this.moveQuota,
      assignDirectory: (...assignment) => this.assigned.push(assignment),
    });
    const transactions = () => this.transactions;
    const validation = () => this.#validation;
    const { openPool } = parts.options;
    this.services = {
      get validation() {
        return validation();
      },
      get transactions() {
        return transactions();
      },
      moves: this.moves,
      nodeId: 1,
      clusterId: 'c',
      config,
      runtime: {
        clock: this.time,
        timers: this.time,
        random,
        files,
        sockets: new MemorySockets(),
        ...(openPool && { openPool }),
      },
      logger: this.logger,
      authorization: new Authorization(parts.options.authorizer ?? null),
      replicas: this.replicas,
      rejectedBatches: new RejectedBatches(),
      backlog: new AppendBacklog({ clock: this.time, timers: this.time }, 64 * 1024 * 1024),
      minWideCost: parts.options.minWideCost ?? MIN_WIDE_COST,
      appends: new WriteBatcher({ clock: this.time, timers: this.time }),
      logs,
      controller: {
        send: () => Promise.reject(new KafkaError(41, 'no controller')),
        forward: async (context) => this.controller.forward(context) as never,
      },
      fetchSessions: new FetchSessionCache({ slots, evictionMs: 120_000 }, (limit) => random.int(limit)),
      shares: new SharePartitions({
        persister: this.persister,
        deadLetters: {
          isWanted: (groupId) => this.deadLetters.isWanted(groupId),
          write: (givenUp) => this.deadLetters.write(givenUp),
        },
        clock: this.time,
        timers: this.time,
        config: () => config,
        image: () => this.#published,
      }),
      leaderQuota: new ReplicationQuota({
        clock: this.time,
        limit: () => throttledRate(this.#published, 1, 'leader'),
        windows: 11,
        windowMs: 1000,
      }),
      clientQuotas: this.clientQuotas,
      clientMetrics: openClientMetrics(config, { clock: this.time, random }, () => this.#published),
      image: () => this.#published,
      absentPartitionError: (topic, partition) => absentPartitionError(this.#published, 1, topic, partition),
      memory: {
        compressionThreads: 4,
        remoteCacheBytes: 48 * 1024 * 1024,
        stateBytes: 2 ** 30,
        listedEntries: 1_000_000,
      },
      responseBytesLeft: () => this.responseBytesLeft,
      autoCreateTopics: (names) => this.controller.autoCreate(names),
    };
    this.#validation = new PooledValidation(this.services);
    const nobody = { send: () => Promise.reject(new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, 'no other broker')) };
    this.deadLetters = new DeadLetters({ services: this.services, requests: nobody });
    this.metadataPublisher = this.#makeMetadataPublisher();
    this.table = handlerTable([
      ...brokerRows(this.services),
      ...shareRows(this.services),
      describeConfigsRow(this.services, config),
      ...alterConfigsRows(this.services, new ConfigRules(config)),
    ]);
  }

  #makeMetadataPublisher(): BrokerMetadataPublisher {
    return new BrokerMetadataPublisher({
      nodeId: 1,
      logs: this.logs,
      replicas: this.replicas,
      moves: this.moves,
      followers: {
        follow: (partition, leader, epoch) => this.followed.set(partition.name, `${leader} in ${epoch}`),
        unfollow: (partition) => this.followed.delete(partition.name),
      },
      logger: this.logger,
      timers: this.time,
      coordinators: {
        onElected: (topic, partition, epoch) => {
          this.coordinatorEvents.push(`elected ${topic}-${partition} in ${epoch}`);
        },
        onResigned: (topic, partition) => this.coordinatorEvents.push(`resigned ${topic}-${partition}`),
        onMetadataUpdate: ({ deletedTopics }) => {
          for (const { name } of deletedTopics.values()) this.coordinatorEvents.push(`deleted ${name}`);
        },
      },
      effectiveConfig: (image, topic) => effectiveTopicConfig(this.config, image, topic),
      assignDirectory: (...assignment) => this.assigned.push(assignment),
      partitionContext: {
        nodeId: 1,
        clock: this.time,
        logger: this.logger,
        maxLagMs: () => this.config['replica.lag.time.max.ms'],
        brokerEpoch: () => 7,
        peer: (brokerId) => this.#published.brokers.get(brokerId),
        propose: (proposal) => void this.proposals.push(proposal),
        awaited: this.replicas.awaited,
      },
      brokerConfigChanged: () => {},
      publish: (image) => {
        this.#published = image;
      },
    });
  }

  /** Applies one committed metadata batch. */
  apply(...records: MetadataRecord[]): MetadataDelta {
    const delta = new MetadataDelta(this.image);
    let offset = this.image.offset;
    for (const record of records) delta.replay(record, ++offset);
    this.image = delta.apply({ offset, epoch: 1, timestampMs: 1 });
    this.metadataPublisher.onMetadataUpdate(delta, this.image);
    return delta;
  }

  /** Registers and unfences this broker, and creates topics that it leads. */
  withTopics(topics: Readonly<Record<string, TopicShape>>): this {
    const records = Object.entries(topics).flatMap(([name, shape], n) =>
      topicRecords(name, { id: topicId(n), ...shape }),
    );
    this.apply(brokerRecord(), unfence(), ...records);
    return this;
  }

  partition(topic: string, id = 0): Partition {
    const partition = this.replicas.get(topic, id);
    if (!partition) throw new TypeError(`${topic}-${id} is not hosted`);
    return partition;
  }

  /** Decodes, handles and encodes like the dispatcher, then decodes the response like a client. */
  ask(apiKey: number, apiVersion: number, request: object, asking: Asking = {}): Asked {
    const row = this.table.get(apiKey) as ApiRow<Message<never, never>, Message<never, never>>;
    const header = { correlationId: 1, clientId: 'cid' };
    const frame = encodeRequestFrame(row.request, apiVersion, header, request as never).subarray(4);
    const context = new TestContext({ apiKey, apiVersion, frame, asking });
    const decoded = decodeMessage(row.request, apiVersion, encodeMessage(row.request, apiVersion, request as never));
    let settled: Answer;
    const answer = this.#answer(row, decoded, context).then((value) => {
      settled = value;
      return value;
    });
    return { answer, settled: () => settled, closeConnection: () => context.close(), isHeld: () => context.isHeld };
  }

  async #answer(row: ApiRow<Message<never, never>, Message<never, never>>, request: never, context: RequestContext) {
    let answer: unknown;
    try {
      const result = row.handle(request, context);
      answer = await (result instanceof DeferredResponse ? result.promise() : result);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      answer = row.errorResponse(request, error.code, error.message, context);
    }
    if (answer === NO_RESPONSE || answer === CLOSE_CONNECTION) return answer;
    const version = context.apiVersion;
    return decodeMessage(row.response, version, encodeMessage(row.response, version, answer as never)) as Answer;
  }

  /** Appends each value in its own batch. */
  append(topic: string, ...values: string[]): void {
    for (const value of values) this.partition(topic).append(records({}, value), false);
  }

  remove(): void {
    this.logs.abandon();
    fs.rmSync(this.root, { recursive: true, force: true });
  }
}

/** As in the real context, the connection properties are getters, so spreading the object loses them. */
class TestContext implements RequestContext {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId = 1;
  readonly clientId = 'cid';
  readonly frame: Buffer;
  isHeld = false;
  readonly #asking: Asking;
  readonly #closings = new Set<() => void>();

  constructor(of: {
    readonly apiKey: number;
    readonly apiVersion: number;
    readonly frame: Buffer;
    readonly asking: Asking;
  }) {
    this.apiKey = of.apiKey;
    this.apiVersion = of.apiVersion;
    this.frame = of.frame;
    this.#asking = of.asking;
  }

  get connectionId(): string {
    return 'c';
  }

  get listenerName(): string {
    return this.#asking.listenerName ?? 'PLAINTEXT';
  }

  get clientAddress(): string {
    return '127.0.0.1';
  }

  get principal(): Principal {
    return this.#asking.principal ?? ANONYMOUS;
  }

  get clientSoftwareName(): string {
    return this.#asking.clientSoftwareName ?? 'test';
  }

  get clientSoftwareVersion(): string {
    return '1';
  }

  holdConnection(): () => void {
    this.isHeld = true;
    return () => {
      this.isHeld = false;
    };
  }

  pauseConnection(): () => void {
    return this.holdConnection();
  }

  onConnectionClosed(run: () => void): () => void {
    this.#closings.add(run);
    return () => this.#closings.delete(run);
  }

  close(): void {
    for (const run of this.#closings) run();
  }
}

/** Lets promises and `soon` callbacks run. */
export const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export interface TopicShape {
  readonly id?: string;
  readonly partitions?: number;
  readonly configs?: Readonly<Record<string, string>>;
  readonly replicas?: readonly number[];
  readonly isr?: readonly number[];
  readonly leader?: number;
  readonly leaderEpoch?: number;
  readonly directories?: readonly string[];
}

export function topicRecords(name: string, shape: TopicShape): MetadataRecord[] {
  const { id = topicId(0), partitions = 1, configs = {} } = shape;
  const { replicas = [1], isr = replicas, leader = 1, leaderEpoch = 0 } = shape;
  const directories = shape.directories ?? replicas.map(() => DIRECTORY_IDS[0]);
  return [
    metadataRecord('topic', 0, { name, topicId: id }),
    ...Object.entries(configs).map(([key, value]) => configRecord(2, name, key, value)),
    ...Array.from({ length: partitions }, (_, partitionId) =>
      partitionRecord(id, { partitionId, replicas, isr, leader, leaderEpoch, partitionEpoch: 0, directories }),
    ),
  ];
}

export interface PartitionShape {
  readonly partitionId: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly directories: readonly string[];
  readonly leaderRecoveryState?: number;
}

export function partitionRecord(id: string, shape: PartitionShape): MetadataRecord {
  const {
    partitionId,
    replicas,
    isr,
    leader,
    leaderEpoch,
    partitionEpoch,
    directories,
    leaderRecoveryState = 0,
  } = shape;
  const state = { leader, leaderEpoch, partitionEpoch, leaderRecoveryState };
  const moves = { removingReplicas: [], addingReplicas: [] };
  return metadataRecord('partition', 2, { topicId: id, partitionId, replicas, isr, directories, ...state, ...moves });
}

export function partitionChange(id: string, partitionId: number, change: object): MetadataRecord {
  return metadataRecord('partitionChange', 2, { topicId: id, partitionId, ...change });
}

export function removeTopic(id: string): MetadataRecord {
  return metadataRecord('removeTopic', 0, { topicId: id });
}

export function configRecord(resourceType: number, resourceName: string, name: string, value: string | null) {
  return metadataRecord('config', 0, { resourceType, resourceName, name, value });
}

export function brokerRecord(brokerId = 1, more: object = {}): MetadataRecord {
  return metadataRecord('registerBroker', 3, {
    brokerId,
    incarnationId: INCARNATION,
    brokerEpoch: 5,
    endPoints: [{ name: 'PLAINTEXT', host: `host${brokerId}`, port: 9092, securityProtocol: 0 }],
    features: [],
    rack: null,
    fenced: true,
    ...more,
  });
}

export function unfence(id = 1, epoch = 5): MetadataRecord {
  return metadataRecord('brokerRegistrationChange', 2, { brokerId: id, brokerEpoch: epoch, fenced: -1 });
}

/** A batch of these values, timestamped by the harness clock. */
export function records(options: BatchOptions & { readonly timestamp?: number }, ...values: string[]): Buffer {
  const { timestamp = 1_700_000_000_000, ...rest } = options;
  return buildBatch(
    values.map((value) => ({ value: Buffer.from(value), timestamp })),
    rest,
  );
}
