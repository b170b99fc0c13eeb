/**
 * A topic that an import writes to. A missing topic is created with the exported settings, and its limits are relaxed if
 * they would reject or delete imported records. An existing topic is never reconfigured; conflicts are reported instead.
 */
import { alterConfigs, ResourceType } from '../../../client/admin/configs.ts';
import { createTopics, type NewTopic } from '../../../client/admin/topics.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { Producer } from '../../../client/producer/producer.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { checkTopicName } from '../../../protocol/topic-name.ts';
import { DATA_CONFIGS, readTopicConfigs, type TopicSettings } from '../topic-settings.ts';
import type { ImportNotice } from './notices.ts';

type Configs = Readonly<Record<string, string>>;

const DEFAULT_RETENTION_MS = 604_800_000;
const DEFAULT_MAX_MESSAGE_BYTES = 1_048_588;
const MIB = 1 << 20;
/** How long to wait for brokers to apply a new topic or config. */
const PROPAGATION_TIMEOUT_MS = 5_000;
const MIN_ISR = 'min.insync.replicas';
const TIMESTAMP_TYPE = 'message.timestamp.type';
/** These configs would replace or reject old timestamps, so they are set after the last record. */
const DEFERRED_CONFIGS = [TIMESTAMP_TYPE, 'message.timestamp.before.max.ms', 'message.timestamp.difference.max.ms'];
const SETTINGS_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_CONFIG,
  ErrorCode.INVALID_REPLICATION_FACTOR,
  ErrorCode.POLICY_VIOLATION,
]);

export interface TargetOptions {
  readonly producer: Producer;
  /** The user's configs for created topics. They override the exported ones and are never relaxed. */
  readonly configs: Configs;
  readonly notify: (notice: ImportNotice) => void;
  /** The brokers only validate a new topic, and its configs change only in memory. */
  readonly isDryRun?: boolean | undefined;
}

export interface TargetRequest {
  readonly name: string;
  readonly source: TopicSettings | undefined;
  /** Returns the partition count for a new topic, or undefined for the broker's default. */
  readonly partitions: () => Promise<number | undefined>;
}

function filterConfigs(configs: Configs, keep: (name: string, value: string) => boolean): Configs {
  return Object.fromEntries(Object.entries(configs).filter(([name, value]) => keep(name, value)));
}

function sortedPolicy(policy: string): string {
  return policy
    .split(/\s*,\s*/)
    .sort()
    .join(',');
}

export class TargetTopic {
  readonly name: string;
  partitions = 0;
  readonly #options: TargetOptions;
  readonly #cluster: ClusterClient;
  #isCreated = false;
  /** The effective configs. If the client cannot read them, at most those that it has created the topic with. */
  #configs = new Map<string, string | null>();
  #deferred: Configs = {};
  /** `protect` must be called before a record with an earlier timestamp is sent. */
  protectBeforeMs = Number.NEGATIVE_INFINITY;
  maxMessageBytes = DEFAULT_MAX_MESSAGE_BYTES;

  private constructor(name: string, options: TargetOptions) {
    this.name = name;
    this.#options = options;
    this.#cluster = options.producer.cluster;
  }

  static async open(request: TargetRequest, options: TargetOptions): Promise<TargetTopic> {
    // A broker would only report that the name is invalid, without the reason.
    checkTopicName(request.name);
    const target = new TargetTopic(request.name, options);
    await target.#open(request);
    return target;
  }

  async #open(request: TargetRequest): Promise<void> {
    const { name: topic } = this;
    const { producer, notify } = this.#options;
    await this.#cluster.refresh([topic]);
    const isMissing = this.#cluster.metadata.topic(topic)?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const created = isMissing ? await this.#create(request) : undefined;
    this.#isCreated = created !== undefined;
    if (created !== undefined && this.#options.isDryRun) {
      this.partitions = created.partitions ?? 1;
      this.#assumeConfigs(created.configs ?? {});
    } else {
      this.partitions = await producer.partitionsOf(topic);
      await this.#loadConfigs();
      // Kafka's defaults would hide a shorter retention that the topic was created with.
      if (this.#configs.size === 0) this.#assumeConfigs(created?.configs ?? {});
    }
    if (created !== undefined) {
      const configs = { ...created.configs, ...this.#deferred };
      notify({
        kind: 'created',
        topic,
        partitions: this.partitions,
        configs,
        hasDefaultPartitions: !created.partitions,
      });
    } else if (request.source?.configs !== undefined && this.#configs.size > 0) {
      const [policy, sourcePolicy] = [this.#policy, sortedPolicy(request.source.configs['cleanup.policy'] ?? 'delete')];
      if (policy !== sourcePolicy) notify({ kind: 'policy-differs', topic, policy, sourcePolicy });
    }
    if (this.#replacesTimestamps) this.protectBeforeMs = Number.POSITIVE_INFINITY;
    else if (this.#retentionMs >= 0 && this.#policy.includes('delete')) {
      this.protectBeforeMs = this.#cluster.runtime.clock.nowMs() - this.#retentionMs;
    }
  }

  get #policy(): string {
    return sortedPolicy(this.#configs.get('cleanup.policy') ?? 'delete');
  }

  get #retentionMs(): number {
    return Number(this.#configs.get('retention.ms') ?? DEFAULT_RETENTION_MS);
  }

  get #replacesTimestamps(): boolean {
    return this.#configs.get(TIMESTAMP_TYPE) === 'LogAppendTime';
  }

  /** Returns the request that created the topic, or undefined if another client created it first. */
  async #create({ name, source, partitions }: TargetRequest): Promise<NewTopic | undefined> {
    const { configs: overrides, notify, isDryRun: validateOnly = false } = this.#options;
    const brokers = this.#cluster.metadata.brokers.length || 1;
    const replicationFactor = source && Math.min(source.replicationFactor, brokers);
    const exported = filterConfigs(source?.configs ?? {}, (key, value) => {
      const exceedsReplicas = key === MIN_ISR && Number(value) > (replicationFactor ?? 1);
      return !exceedsReplicas && !Object.hasOwn(overrides, key);
    });
    let deferred = filterConfigs(exported, (key, value) => DEFERRED_CONFIGS.includes(key) && value !== 'CreateTime');
    const immediate = filterConfigs(exported, (key) => !Object.hasOwn(deferred, key));
    const keepsTimestamps: Configs = Object.hasOwn(deferred, TIMESTAMP_TYPE) ? { [TIMESTAMP_TYPE]: 'CreateTime' } : {};
    const configs = { ...immediate, ...keepsTimestamps, ...overrides };
    let topic: NewTopic = { name, partitions: await partitions(), replicationFactor, configs };
    let error = (await createTopics(this.#cluster, [topic], { validateOnly })).get(name);
    if (error && source !== undefined && SETTINGS_ERRORS.has(error.code)) {
      const reason = error.message;
      const essential = filterConfigs(exported, (key) => DATA_CONFIGS.includes(key));
      topic = { name, partitions: topic.partitions, configs: { ...essential, ...overrides } };
      deferred = {};
      error = (await createTopics(this.#cluster, [topic], { validateOnly })).get(name);
      if (!error) notify({ kind: 'settings-rejected', topic: name, reason });
    }
    if (error?.code === ErrorCode.TOPIC_ALREADY_EXISTS) return undefined;
    if (error) throw error;
    this.#deferred = deferred;
    if (source !== undefined) this.#reportReplication(source, topic);
    return topic;
  }

  /** A topic that was created without the exported settings has no replication factor, and has its own notice. */
  #reportReplication(source: TopicSettings, { replicationFactor: replicas, configs }: NewTopic): void {
    if (replicas === undefined) return;
    const { name: topic } = this;
    const { notify } = this.#options;
    const sourceReplicas = source.replicationFactor;
    if (replicas < sourceReplicas) notify({ kind: 'replicas-reduced', topic, replicas, sourceReplicas });
    const minIsr = source.configs?.[MIN_ISR];
    if (minIsr !== undefined && configs?.[MIN_ISR] === undefined) notify({ kind: 'min-isr-omitted', topic, minIsr });
  }

  async #loadConfigs(): Promise<void> {
    const entries = await readTopicConfigs(this.#cluster, this.name);
    this.#setConfigs(new Map(entries.map(({ name, value }) => [name, value])));
  }

  #assumeConfigs(configs: Configs): void {
    this.#setConfigs(new Map([...this.#configs, ...Object.entries(configs)]));
  }

  #setConfigs(configs: Map<string, string | null>): void {
    this.#configs = configs;
    this.maxMessageBytes = Number(this.#configs.get('max.message.bytes') ?? DEFAULT_MAX_MESSAGE_BYTES);
  }

  /** Keeps records that are older than the retention time from being deleted, or else reports what will happen to them. */
  async protect(): Promise<void> {
    const { name: topic } = this;
    const { notify } = this.#options;
    const [retentionMs, isKnown] = [this.#retentionMs, this.#configs.has('retention.ms')];
    this.protectBeforeMs = Number.NEGATIVE_INFINITY;
    if (this.#replacesTimestamps) return notify({ kind: 'timestamps-replaced', topic });
    const isLifted = await this.#relax('retention.ms', '-1');
    notify(isKnown || isLifted ? { kind: 'expired', topic, retentionMs, isLifted } : { kind: 'may-expire', topic });
  }

  /** Raises `max.message.bytes` to fit a batch of this size. Returns false if the limit may not be changed. */
  async allowSize(batchBytes: number): Promise<boolean> {
    const maxMessageBytes = Math.ceil(batchBytes / MIB) * MIB;
    if (!(await this.#relax('max.message.bytes', String(maxMessageBytes)))) return false;
    this.#options.notify({ kind: 'size-limit-raised', topic: this.name, maxMessageBytes });
    return true;
  }

  /** Applies the deferred configs. Call it after the last record has been acknowledged. */
  async finish(): Promise<void> {
    const configs = this.#deferred;
    this.#deferred = {};
    if (Object.keys(configs).length === 0 || (await this.#alter(configs).catch(() => false))) return;
    this.#options.notify({ kind: 'configs-not-set', topic: this.name, configs });
  }

  async #relax(name: string, value: string): Promise<boolean> {
    return this.#isCreated && !Object.hasOwn(this.#options.configs, name) && this.#alter({ [name]: value });
  }

  /** Returns false if the cluster rejects the change. Otherwise waits until a broker reports the new values. */
  async #alter(configs: Configs): Promise<boolean> {
    if (this.#options.isDryRun) {
      this.#assumeConfigs(configs);
      return true;
    }
    const resource = { type: ResourceType.topic, name: this.name };
    const entries = Object.entries(configs);
    try {
      await alterConfigs(
        this.#cluster,
        entries.map(([name, value]) => ({ resource, name, operation: 0, value })),
      );
    } catch (error) {
      if (error instanceof KafkaError) return false;
      throw error;
    }
    const deadline = this.#cluster.deadline(PROPAGATION_TIMEOUT_MS);
    for (let attempt = 0; ; attempt++) {
      await this.#loadConfigs();
      if (deadline.passed || entries.every(([name, value]) => this.#configs.get(name) === value)) return true;
      await this.#cluster.pause(attempt, deadline);
    }
  }
}
