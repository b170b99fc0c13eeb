/**
 * The controller: turns operations into records, replays them into its own state immediately, appends them through
 * raft, and responds once they are committed. Every quorum node runs one; only the leader's is active.
 *
 * Invariants: while active, `#image` is the committed image plus everything scheduled since, so each operation sees all
 * earlier ones. A response is sent only after the high watermark has passed its records. If anything fails between
 * replay and append, the state reverts to the last committed image and the controller resigns, so that no state
 * survives that is not in the log.
 */

import { assert } from '../base/assert.ts';
import { Histogram } from '../base/histogram.ts';
import { chunksOf } from '../base/lists.ts';
import type { Logger } from '../base/logger.ts';
import { finishSteps, type PureSteps } from '../base/steps.ts';
import { MetadataDelta } from '../metadata/delta.ts';
import { EMPTY_IMAGE, type MetadataImage } from '../metadata/image.ts';
import { copyBatch, ImageBuilder, isLargeBatch } from '../metadata/image-builder.ts';
import type { MetadataLoader } from '../metadata/loader.ts';
import { ReplayQueue } from '../metadata/replay-queue.ts';
import { reportedSettings } from '../metadata/reported-settings.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { hasErrorCode, KafkaError } from '../protocol/kafka-error.ts';
import {
  type CommittedBatch,
  type LeaderAndEpoch,
  NotLeaderError,
  type RaftClient,
  type RaftListener,
  type SnapshotReader,
} from '../raft/raft-client.ts';
import type { Clock, Random, Timers } from '../runtime/runtime.ts';
import { StepQueue } from '../runtime/scheduling/step-queue.ts';
import { activationRecords } from './activation.ts';
import { ClusterTime } from './brokers/cluster-time.ts';
import type { BootstrapMetadata, ControllerConfig, ControllerSettings, SettingReports } from './controller-config.ts';
import { HeartbeatTracker } from './heartbeat-tracker.ts';
import {
  type KraftVersionChange,
  MAX_RECORDS_PER_BATCH,
  type Operation,
  type OperationContext,
  type OperationResult,
} from './operation.ts';
import { uncleanElectionLines } from './partitions/election-waits.ts';
import { LogReports } from './partitions/log-reports.ts';
import { encodeInSteps, replayInSteps } from './record-steps.ts';
import { TaskScheduler } from './task-scheduler.ts';
import { scramLogLines } from './users/scram-log-lines.ts';

export interface ControllerOptions extends ControllerSettings {
  /** Absent unless this controller replaces a ZooKeeper. */
  readonly reports?: SettingReports | undefined;
  readonly bootstrap: BootstrapMetadata;
  readonly raft: RaftClient;
  /** This node's loader, which follows the same log. The two share their work where they can. */
  readonly loader?: Pick<MetadataLoader, 'replayedImage' | 'onScheduled'> | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** Called when the log has failed or a bug was detected. The node must stop. */
  readonly onFatal: (cause: unknown) => void;
}

/** An image that includes this controller's uncommitted records from `baseOffset` on. */
interface PendingImage {
  readonly baseOffset: number;
  readonly image: MetadataImage;
  /** Monotonic time. */
  readonly scheduledMs: number;
}

type Appended = Pick<OperationResult<unknown>, 'records' | 'isDivisible'>;

interface Waiting {
  readonly offset: number;
  readonly done: (error: KafkaError | null) => void;
}

export class Controller implements RaftListener {
  /** Measures how long operations take, including the commit of their records. */
  readonly operationTimes = new Histogram();
  readonly commitTimes = new Histogram();
  readonly clusterTime: ClusterTime;
  readonly #options: ControllerOptions;
  readonly #logger: Logger;
  readonly #heartbeats: HeartbeatTracker;
  readonly #operations: StepQueue;
  /** The committed batches of a standby. It is empty while the controller is active. */
  readonly #replays: ReplayQueue;
  readonly #logReports = new LogReports();
  /** The committed state. While the controller is active, it advances through the images in `#pending`. */
  readonly #builder = new ImageBuilder();
  #image: MetadataImage = this.#builder.image;
  #pending: PendingImage[] = [];
  /** The committed batches of the first pending image, while its later batches are still uncommitted. */
  #committedPart: CommittedBatch[] = [];
  #waiting: Waiting[] = [];
  #leader: LeaderAndEpoch = { leaderId: -1, epoch: -1 };
  /** The epoch in which this controller is active, or -1 if it is not. */
  #claimedEpoch = -1;
  #lastScheduledOffset = -1;
  /** The last offset of the image that was taken from the loader. */
  #adoptedOffset = -1;
  readonly #tasks: TaskScheduler;

  constructor(options: ControllerOptions) {
    this.#options = options;
    this.clusterTime = new ClusterTime(options.clock, options.raft.nodeId);
    this.#operations = new StepQueue(options);
    this.#replays = new ReplayQueue(options, options.onFatal);
    this.#logger = options.logger.named('org.apache.kafka.controller.QuorumController');
    this.#heartbeats = new HeartbeatTracker(() => this.config.brokerSessionTimeoutMs);
    this.#tasks = new TaskScheduler({
      timers: options.timers,
      logger: this.#logger,
      operations: this.#operations,
      submit: (name, operation) => this.submit(name, operation),
      claimedEpoch: () => this.#claimedEpoch,
      lastScheduledOffset: () => this.#lastScheduledOffset,
    });
  }

  /** Starts following the log. The controller becomes active when this node is the leader. */
  start(): void {
    this.#options.raft.register(this);
  }

  /** Stops the timers and fails waiting operations. */
  close(): void {
    this.#replays.close();
    this.#renounce('the controller is shutting down');
  }

  get isActive(): boolean {
    return this.#claimedEpoch >= 0;
  }

  get leader(): LeaderAndEpoch {
    return this.#leader;
  }

  get time(): Pick<ControllerOptions, 'clock' | 'timers'> {
    return this.#options;
  }

  get config(): ControllerConfig {
    return this.#settings.config;
  }

  get #settings(): ControllerSettings {
    return this.#options.reports?.apply(reportedSettings(this.#image)) ?? this.#options;
  }

  /**
   * The state including all scheduled records, committed or not. Used by operations, and by reads that Kafka serves
   * from the active controller's state.
   */
  get image(): MetadataImage {
    return this.#image;
  }

  get committedImage(): MetadataImage {
    return this.#builder.image;
  }

  /** Runs the operation after all earlier ones, and resolves with its response once its records are committed. */
  submit<T>(name: string, operation: Operation<T>): Promise<T> {
    if (!this.isActive) return Promise.reject(this.#notController());
    return this.#operations.run(this.#whileActive(this.#claimedEpoch, this.#run(name, operation)));
  }

  /** Abandons the steps when the leadership ends. An operation changes nothing before its last step. */
  *#whileActive<T>(epoch: number, steps: PureSteps<T>): PureSteps<T> {
    while (this.#claimedEpoch === epoch) {
      const step = steps.next();
      if (step.done) return step.value;
      yield;
    }
    throw this.#notController();
  }

  *#run<T>(name: string, operation: Operation<T>): PureSteps<Promise<T>> {
    const { clock } = this.#options;
    const startMs = clock.monotonicMs();
    const settings = this.#settings;
    let result: OperationResult<T>;
    try {
      const started = operation(this.#context());
      result = 'records' in started ? started : yield* started;
      if (result.kraftVersion !== undefined) this.#upgradeKraftVersion(result.kraftVersion);
      const scheduling = this.#schedule(name, result);
      if (!('records' in started ? finishSteps(scheduling) : yield* scheduling)) throw this.#notController();
    } catch (error) {
      if (error instanceof NotLeaderError) throw this.#notController();
      if (!(error instanceof KafkaError)) this.#logger.error(`${name}: the operation failed`, error);
      throw error;
    }
    result.afterReplay?.();
    if (this.#settings !== settings) this.#tasks.start(this.config);
    this.operationTimes.record(Math.round((clock.monotonicMs() - startMs) * 1000));
    return this.#whenCommitted(this.#lastScheduledOffset, result.response);
  }

  /**
   * Upgrades a static quorum to kraft.version 1. This writes raft control records, which are not part of the
   * controller's state. Throws a KafkaError if the voters are not ready.
   */
  #upgradeKraftVersion({ level, validateOnly }: KraftVersionChange): void {
    const { raft, clock } = this.#options;
    const baseOffset = raft.nextOffset();
    const offset = raft.upgradeKraftVersion(this.#claimedEpoch, level, validateOnly);
    if (validateOnly) return;
    this.#image = { ...this.#image, offset, epoch: this.#claimedEpoch };
    this.#pending.push({ baseOffset, image: this.#image, scheduledMs: clock.monotonicMs() });
    this.#lastScheduledOffset = offset;
  }

  #context(): OperationContext {
    const { reports, random, raft, clock } = this.#options;
    const { config, configRules } = this.#settings;
    return {
      image: this.#image,
      // Raft tracks the offsets, because it writes control records between the controller's.
      nextOffset: raft.nextOffset(),
      config,
      configRules,
      reports,
      random,
      heartbeats: this.#heartbeats,
      logReports: this.#logReports,
      monotonicMs: clock.monotonicMs(),
      nowMs: clock.nowMs(),
      kraftVersion: raft.kraftVersion(),
    };
  }

  #notController(): KafkaError {
    const { leaderId } = this.#leader;
    const message =
      leaderId < 0 ? 'No controller appears to be active.' : `The active controller appears to be node ${leaderId}.`;
    return new KafkaError(ErrorCode.NOT_CONTROLLER, message);
  }

  /**
   * Replays the records before appending them, so that records that cannot be replayed never reach the log. Returns
   * false if the attempt ended this controller's leadership.
   */
  *#schedule(name: string, { records, isDivisible = false }: Appended): PureSteps<boolean> {
    if (records.length === 0) return true;
    const { raft, clock } = this.#options;
    const epoch = this.#claimedEpoch;
    const values = yield* encodeInSteps(records);
    try {
      const at = { baseOffset: raft.nextOffset(), epoch, timestampMs: clock.nowMs() };
      const { delta, image } = yield* replayInSteps(this.#image, records, at);
      // Raft may have written control records between the steps.
      const baseOffset = raft.nextOffset();
      const after = { ...image, offset: baseOffset + records.length - 1 };
      const lastOffset = this.#append(epoch, values, isDivisible);
      assert(lastOffset === after.offset, `${name}: raft appended at an unexpected offset`);
      this.#options.loader?.onScheduled({ epoch, baseOffset, records, values });
      for (const line of uncleanElectionLines(this.#image, this.#logReports, records)) this.#logger.info(line);
      this.#image = after;
      this.#logScramChanges(delta);
      this.#lastScheduledOffset = lastOffset;
      this.#pending.push({ baseOffset, image: after, scheduledMs: clock.monotonicMs() });
      return true;
    } catch (error) {
      // The records were rejected only for their size, before the state or the log changed.
      if (hasErrorCode(error, ErrorCode.RECORD_LIST_TOO_LARGE)) throw error;
      this.#logger.error(`${name}: failed to write; giving up leadership of epoch ${epoch}`, error);
      this.#renounce('an append failed');
      raft.resign(epoch);
      return false;
    }
  }

  #logScramChanges(delta: MetadataDelta): void {
    if (delta.verbatim.scram.size === 0) return;
    const logger = this.#logger.named('org.apache.kafka.controller.ScramControlManager');
    for (const line of scramLogLines(delta)) logger.info(line);
  }

  #append(epoch: number, values: readonly Uint8Array[], isDivisible: boolean): number {
    const { raft } = this.#options;
    if (!isDivisible || values.length <= MAX_RECORDS_PER_BATCH) return raft.scheduleAppend(epoch, values);
    let lastOffset = -1;
    for (const batch of chunksOf(values, MAX_RECORDS_PER_BATCH)) lastOffset = raft.scheduleAppend(epoch, batch);
    return lastOffset;
  }

  #whenCommitted<T>(offset: number, response: T): Promise<T> {
    if (this.#pending.length === 0) return Promise.resolve(response);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ offset, done: (error) => (error === null ? resolve(response) : reject(error)) });
    });
  }

  // RaftListener callbacks.

  onSnapshot(snapshot: SnapshotReader): void {
    assert(!this.isActive, 'an active controller never loads a snapshot');
    this.#replays.flush();
    if (this.#adoptLoaderImage(snapshot.id.endOffset - 1)) return;
    const { delta, image } = this.#builder.applySnapshot(snapshot);
    this.#image = image;
    this.#logScramChanges(delta);
  }

  onCommit(batch: CommittedBatch): void {
    // A batch from another epoch was committed at an offset where this controller had written, so it has lost
    // leadership without being notified yet.
    if (this.isActive && batch.epoch !== this.#claimedEpoch) this.#renounce(`epoch ${batch.epoch} has begun`);
    if (!this.isActive) {
      const { isBusy } = this.#replays;
      if (!isBusy && this.#adoptLoaderImage(batch.lastOffset)) return;
      if (isBusy || isLargeBatch(batch)) this.#replays.add(this.#replay(copyBatch(batch)));
      else finishSteps(this.#replay(batch));
      return;
    }
    let committed: MetadataImage | null = null;
    while (this.#pending.length > 0 && (this.#pending[0] as PendingImage).image.offset <= batch.lastOffset) {
      const pending = this.#pending.shift() as PendingImage;
      committed = pending.image;
      this.commitTimes.record(Math.round((this.#options.clock.monotonicMs() - pending.scheduledMs) * 1000));
    }
    if (committed !== null) {
      this.#builder.adopt(committed, false);
      this.#committedPart = [];
    }
    const [unfinished] = this.#pending;
    if (unfinished !== undefined && unfinished.baseOffset <= batch.lastOffset) {
      this.#committedPart.push(copyBatch(batch, unfinished.baseOffset));
    }
    this.#completeWaiting(batch.lastOffset);
  }

  *#replay(batch: CommittedBatch): PureSteps<void> {
    for (const { delta } of yield* this.#builder.applyBatchInSteps(batch, batch.values)) this.#logScramChanges(delta);
    this.#image = this.#builder.image;
  }

  /**
   * At start-up the loader replays the snapshot and the log first, so the controller begins with the loader's image.
   * Returns true if that image includes `offset`.
   */
  #adoptLoaderImage(offset: number): boolean {
    const image = this.#builder.image.offset < 0 ? this.#options.loader?.replayedImage : null;
    if (image && image.offset >= offset) {
      this.#builder.adopt(image, false);
      this.#image = image;
      this.#adoptedOffset = image.offset;
      const credentials = new MetadataDelta(EMPTY_IMAGE);
      for (const record of image.scram.values()) credentials.replay(record);
      this.#logScramChanges(credentials);
    }
    return offset <= this.#adoptedOffset;
  }

  #completeWaiting(committedOffset: number): void {
    let count = 0;
    while (count < this.#waiting.length && (this.#waiting[count] as Waiting).offset <= committedOffset) count++;
    for (const waiting of this.#waiting.splice(0, count)) waiting.done(null);
  }

  onLeaderChange(leader: LeaderAndEpoch): void {
    const wasActive = this.isActive;
    this.#leader = leader;
    const isMe = leader.leaderId === this.#options.config.nodeId;
    if (wasActive && (!isMe || leader.epoch !== this.#claimedEpoch)) {
      this.#renounce(`node ${leader.leaderId} leads in epoch ${leader.epoch}`);
    }
    // Raft may still elect this node while it is stopping, in which case the queue is closed.
    if (isMe && !this.isActive && this.#replays.flush()) this.#claim(leader.epoch);
  }

  // Leadership.

  #claim(epoch: number): void {
    const { raft, clock, bootstrap, config } = this.#options;
    this.#claimedEpoch = epoch;
    this.#image = this.#builder.image;
    this.#lastScheduledOffset = raft.nextOffset() - 1;
    this.#beginSessions(clock.monotonicMs());
    // The builder forgets the transaction only once its end is committed. Until then, each new active controller must
    // abort it.
    const openTransaction = this.#builder.inTransaction;
    const activation = activationRecords(this.#image, openTransaction, bootstrap, config.staticMinInsyncReplicas);
    this.#logger.info(
      `Becoming the active controller at epoch ${epoch}, next write offset ${raft.nextOffset()}. ${activation.reason}`,
    );
    if (!finishSteps(this.#schedule('activation', activation))) return;
    this.#tasks.start(this.config);
  }

  /** Unfenced brokers had a session with the previous controller. Each gets a full session timeout to find this one. */
  #beginSessions(nowMs: number): void {
    this.#heartbeats.reset();
    this.#heartbeats.extendAfterPause(nowMs, 0);
    for (const broker of this.#image.brokers.values()) {
      if (!broker.fenced) this.#heartbeats.touch(broker.id, broker.epoch, nowMs);
    }
  }

  #renounce(reason: string): void {
    this.#tasks.stop();
    if (!this.isActive) return;
    this.#logger.info(`Renouncing the leadership of epoch ${this.#claimedEpoch} because ${reason}.`);
    this.#claimedEpoch = -1;
    this.#pending = [];
    for (const batch of this.#committedPart) this.#builder.applyBatch(batch);
    this.#committedPart = [];
    this.#image = this.#builder.image;
    this.#heartbeats.reset();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const waiter of waiting) waiter.done(this.#notController());
  }
}
