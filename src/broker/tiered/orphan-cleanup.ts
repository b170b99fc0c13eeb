/**
 * Deletes the remote segments of topics that were deleted or are no longer tiered. A partition's last leader does so at
 * once. If a deleted topic's leader is down or has restarted, the other brokers take over one after another.
 *
 * Invariants: a segment is deleted only by a broker whose cluster metadata is newer than the segment. With older
 * metadata, a new topic would look like a deleted one. It is also deleted only on evidence that a user has asked for
 * that, because controllers that were restored from an old copy have lost topics and configs too.
 */
import type { Uuid } from '../../base/uuid.ts';
import { isTiered } from '../../config/topic-config.ts';
import { topicConfigs } from '../../metadata/image.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { SegmentState } from '../../protocol/records/remote-log-events.ts';
import { Deadline, pause } from '../../runtime/scheduling/deadline.ts';
import type { RemoteSegments, TopicIdPartition } from '../../storage/remote/remote-segments.ts';
import type { TieredContext } from './context.ts';
import { ClusterError, throwAsClusterError } from './problems.ts';
import { deleteSegments } from './segment-deletion.ts';

/** How many runs without progress each broker leaves to the one before it. */
const RUNS_PER_BROKER = 3;
const CATCH_UP_CHECK_MS = 20;

export type AllocateProducerIds = () => Promise<{ readonly first: number }>;

export class OrphanCleanup {
  readonly #context: TieredContext;
  readonly #allocateProducerIds: AllocateProducerIds;
  /** The number of runs for which a deleted partition has had this many segments. */
  readonly #waits = new WeakMap<RemoteSegments, { readonly size: number; readonly runs: number }>();
  /** The offsets before which the segments of partitions that are no longer tiered have been protected. */
  readonly #keptEnds = new WeakMap<RemoteSegments, number>();
  /** The unknown topics whose segments have been reported as kept. */
  readonly #reported = new Set<Uuid>();
  #isRunning = false;

  constructor(context: TieredContext, allocateProducerIds: AllocateProducerIds) {
    this.#context = context;
    this.#allocateProducerIds = allocateProducerIds;
  }

  /** Called for a partition that this broker led until it was closed. */
  ledLast(segments: RemoteSegments): void {
    this.#waits.set(segments, { size: segments.size, runs: Number.POSITIVE_INFINITY });
  }

  async run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      await this.#run();
    } finally {
      this.#isRunning = false;
    }
  }

  /** Passes on the deletions that this broker has seen to the brokers that were down, and to its own next start. */
  async recordDeletions(): Promise<void> {
    const { metadata, problems, removedTopics } = this.#context;
    await metadata.syncAll();
    for (const { owner, size } of [...metadata.all()]) {
      if (size === 0 || !removedTopics.has(owner.topicId) || metadata.deletedTopics.has(owner.topicId)) continue;
      await problems.attempt('delete', `${owner.topic}-${owner.partition}`, () => metadata.markDeleted(owner));
    }
  }

  async #run(): Promise<void> {
    const { metadata, problems, kept } = this.#context;
    await this.recordDeletions();
    const orphans = [...metadata.all()]
      .filter((segments) => this.#isDue(segments))
      .map(({ owner, unsettled, finished }) => ({ owner, segments: [...unsettled, ...finished] }));
    let caughtUp: Promise<void> | undefined;
    for (const { owner, segments } of orphans) {
      const isWanted = async (): Promise<boolean> => {
        // A deletion is final, but a topic can be enabled again under another leader.
        caughtUp = this.#isDeleted(owner) ? (caughtUp ?? this.#catchUp()) : this.#catchUp();
        await caughtUp;
        return this.#isDeleted(owner) || this.#leadsDisabled(owner);
      };
      const name = `${owner.topic}-${owner.partition}`;
      await problems.attempt('delete', name, async () => {
        if (await this.#isDeletionRequested(owner)) {
          await kept.release(owner);
          return deleteSegments(this.#context, segments, isWanted);
        }
        const started = segments.filter(({ state }) => state === SegmentState.DELETE_STARTED);
        await deleteSegments(this.#context, started, isWanted);
        if (!this.#isDeleted(owner)) await this.#protect(metadata.segmentsOf(owner), isWanted);
        else if (!this.#reported.has(owner.topicId) && (await isWanted())) await this.#reportKept(owner);
      });
    }
  }

  async #isDeletionRequested(owner: TopicIdPartition): Promise<boolean> {
    const { kept, metadata, removedTopics } = this.#context;
    if (!this.#isDeleted(owner)) return kept.isDisabledByUser(metadata.segmentsOf(owner));
    return removedTopics.has(owner.topicId) || metadata.deletedTopics.has(owner.topicId);
  }

  async #protect(segments: RemoteSegments, isOrphan: () => Promise<boolean>): Promise<void> {
    const end = (segments.finished.at(-1)?.endOffset ?? -1) + 1;
    if (end <= (this.#keptEnds.get(segments) ?? 0)) return;
    if (!(await isOrphan()) || (await this.#isDeletionRequested(segments.owner))) return;
    await this.#context.kept.keep(segments.owner, end);
    this.#keptEnds.set(segments, end);
  }

  /** Logs nothing once an operator has removed the objects. */
  async #reportKept(owner: TopicIdPartition): Promise<void> {
    const { store, logger } = this.#context;
    const folder = `${owner.topic}-${owner.topicId}/`;
    for await (const _ of store.list(folder)) {
      if (await this.#isDeletionRequested(owner)) return;
      logger.warn(
        `Keeping ${folder} in ${store.location}: the topic is not in the cluster metadata, but no broker has recorded its deletion. Copy its records with kts tiered restore, or remove the folder`,
      );
      break;
    }
    this.#reported.add(owner.topicId);
  }

  #isDue(segments: RemoteSegments): boolean {
    const { services, metadata } = this.#context;
    const { owner, size } = segments;
    if (!this.#isDeleted(owner)) return size > 0 && this.#leadsDisabled(owner);
    if (size === 0) {
      metadata.forget(owner);
      return false;
    }
    const last = this.#waits.get(segments);
    const runs = last?.size === size || last?.runs === Number.POSITIVE_INFINITY ? last.runs + 1 : 0;
    this.#waits.set(segments, { size, runs });
    const brokers = [...services.image().brokers].filter(([id, { fenced }]) => !fenced && id <= services.nodeId);
    return runs >= RUNS_PER_BROKER * brokers.length;
  }

  #isDeleted({ topicId }: TopicIdPartition): boolean {
    return !this.#context.isStopped() && this.#context.services.image().topics.byId(topicId) === undefined;
  }

  #leadsDisabled({ topic, topicId, partition }: TopicIdPartition): boolean {
    const { services, isStopped } = this.#context;
    const image = services.image();
    if (isStopped() || isTiered(topicConfigs(image, topic))) return false;
    return image.topics.byId(topicId)?.partitions[partition]?.leader === services.nodeId;
  }

  /**
   * Resolves once the cluster metadata has everything that was committed before the call. A read could be served by a
   * deposed controller, so this needs a write, and allocating producer ids is the only one without an effect.
   */
  async #catchUp(): Promise<void> {
    const { services, isStopped } = this.#context;
    const { first } = await this.#allocateProducerIds().catch(throwAsClusterError);
    const deadline = new Deadline(services.runtime, services.config['request.timeout.ms']);
    while (services.image().nextProducerId <= first) {
      if (deadline.passed || isStopped()) {
        throw new ClusterError(ErrorCode.REQUEST_TIMED_OUT, "this broker's metadata lags behind the controller's");
      }
      await pause(services.runtime, CATCH_UP_CHECK_MS, { unref: true });
    }
  }
}
