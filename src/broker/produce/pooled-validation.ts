/**
 * Moves the decompression, validation and recompression of produced batches to a thread pool, if a request has enough
 * of that work to pay for the hand-off. Everything that depends on the log's state still happens on the event loop when
 * the request appends: leadership, sequence numbers, transactions and offsets.
 *
 * The work is estimated from the compressed size. Because a small batch can decompress to many megabytes, the event loop
 * decompresses only up to a limit, and leaves a request that exceeds it to the pool.
 *
 * Invariants: the requests of a connection append in order. A result is used only if the topic's configuration has not
 * changed since.
 */
import { causeText } from '../../base/logger.ts';
import { COMPRESSION_THREADS } from '../../config/keys/kts-keys.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { BATCH_HEADER_BYTES, codecAt, recordCountAt } from '../../protocol/batch/batch.ts';
import {
  maxDecompressedBytes,
  ProducedBatch,
  type ProducedBatchRules,
  validateProducedBatch,
} from '../../protocol/batch/batch-validation.ts';
import { CODEC } from '../../protocol/compression/compression.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ProduceRequest } from '../../protocol/messages/produce.ts';
import type { ThreadPool } from '../../runtime/runtime.ts';
import type { AuthorizedNames } from '../../security/authorizer/authorization.ts';
import { conversion, isMessageSet, PRODUCE_BATCHES_SINCE } from '../message-sets/load-conversion.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';
import { batchRules } from './append-batch.ts';
import { AppendQueue, type QueueEntry } from './append-queue.ts';
import { storedCodec } from './recompress.ts';
import type { ValidatedBatch, ValidationRules } from './validate-batches.ts';

export const VALIDATION_WORKER = 'broker/produce/validation-worker';

/**
 * An acks=0 client does not wait for the broker and may close at any time, so its connection must not be paused with
 * requests unread. Beyond this many waiting requests, the event loop tries to validate the oldest one itself.
 */
const MAX_WAITING_WITHOUT_ACKS = 8;

/** Copying the rules and results of this many batches between threads holds the event loop for under a millisecond. */
const MAX_TASK_BATCHES = 128;

/** Rough costs of decompressing and validating JSON records, by codec id. They only decide where the work runs. */
const NS_PER_BATCH = [0, 15_000, 2000, 2000, 15_000];
const NS_PER_BYTE = [0, 12, 4, 4, 8];
const NS_PER_RECORD = 50;
const RECOMPRESSION_NS_PER_BYTE = 20;
const MESSAGE_SET_NS_PER_BYTE = 20;
/** Smaller uncompressed batches are always recompressed on the event loop. */
const MIN_UNCOMPRESSED_BYTES = 1024;

/** The event loop decompresses this many bytes for a request, or this multiple of a batch's size if that is more. */
const INLINE_BYTES = 256 * 1024;
const INLINE_GROWTH = 32;

/** What a request whose batches were validated in advance needs when it appends. */
export interface Prevalidated {
  /** Returns undefined if the caller must validate the batch itself. */
  validated(partition: Partition, records: Buffer | null): ValidatedBatch | undefined;
  /**
   * No later request of the connection appends until the returned function is called. Absent if the request has not
   * waited in the connection's queue.
   */
  holdQueue?(): () => void;
}

export interface ValidationPlan extends Prevalidated {
  readonly jobs: readonly Job[];
  readonly needsThread: boolean;
  /** Whether the request must go through `enqueue`, for its own sake or to stay behind an earlier one. */
  readonly mustQueue: boolean;
}

export interface QueuedRequest {
  /** The time that counts against the client's request quota. Validation and the append add to it. */
  busyMs: number;
  /** Appends the request's batches. Must not throw. */
  validated(prevalidated: Prevalidated): void;
}

interface Job {
  readonly partition: Partition;
  readonly records: Buffer;
  readonly logConfig: Partition['log']['config'];
  readonly settings: ReturnType<Partition['settings']>;
  readonly isMessageSet: boolean;
  readonly estimatedMs: number;
  /** Set if the event loop has reached its limit while decompressing the batch. */
  exceedsInlineLimit?: boolean;
  result?: ValidatedBatch | undefined;
}

type Services = Pick<BrokerServices, 'memory' | 'config' | 'runtime' | 'logger' | 'replicas' | 'image'>;
type RequestRules = Parameters<typeof batchRules>[1];

export class PooledValidation {
  readonly #services: Services;
  /** By connection id. A connection has a queue only while one of its requests waits. */
  readonly #queues = new Map<string, AppendQueue>();
  #pool: ThreadPool<readonly ValidationRules[], readonly ValidatedBatch[]> | null = null;
  #isClosed: boolean;
  /** Until a batch has been recompressed, uncompressed batches are not worth looking up their topic's codec. */
  #hasRecompressed = false;

  constructor(services: Services) {
    this.#services = services;
    this.#isClosed = services.config[COMPRESSION_THREADS] === 0;
    // The pool must exist before the first burst of batches. Its threads start on demand.
    if (!this.#isClosed) void this.#open();
  }

  /** Validates the request's compressed batches if that is cheap. Returns null if the request can simply append. */
  plan(request: ProduceRequest, context: RequestContext, writable: AuthorizedNames | null): ValidationPlan | null {
    const isBehind = this.#queues.size > 0 && this.#queues.has(context.connectionId);
    const jobs = this.#jobsOf(request, context, writable);
    if (jobs.length === 0 && !isBehind) return null;
    const needsThread = jobs.length > 0 && (this.#isWorthHandOff(jobs) || !this.#tryValidate(jobs, context));
    const byRecords = new Map<Buffer | null, Job>(jobs.map((job) => [job.records, job]));
    return {
      jobs,
      needsThread,
      mustQueue: needsThread || isBehind,
      validated: (partition, records) => currentResult(byRecords.get(records), partition),
    };
  }

  /** Reports that an append has rebuilt a batch in its topic's codec. */
  recordRecompression(): void {
    this.#hasRecompressed = true;
  }

  /** Notifies `queued` once the request's batches are validated and the connection's earlier requests have appended. */
  enqueue(
    request: ProduceRequest,
    context: RequestContext,
    { jobs, needsThread, validated }: ValidationPlan,
    queued: QueuedRequest,
  ): void {
    const queue = this.#queueOf(context);
    const { clock } = this.#services.runtime;
    const append = (): void => {
      const startMs = clock.monotonicMs();
      queued.validated({ validated, holdQueue: () => this.#queueOf(context).hold() });
      queued.busyMs += clock.monotonicMs() - startMs;
    };
    const tryValidate = (): boolean => {
      const startMs = clock.monotonicMs();
      const isValidated = this.#tryValidate(jobs, context);
      queued.busyMs += clock.monotonicMs() - startMs;
      return isValidated;
    };
    const entry: QueueEntry = { cancelTask: null, tryValidate, append };
    if (needsThread) {
      const start = () =>
        this.#start(queue, jobs, context, (tookMs) => {
          queued.busyMs += tookMs;
          entry.cancelTask = null;
          queue.advance();
        });
      // If no thread is ready, the attempt on the event loop finds the batches that must wait for one.
      entry.cancelTask = start() ?? (tryValidate() ? null : start());
    }
    queue.add(entry, request.acks === 0 ? MAX_WAITING_WITHOUT_ACKS : Number.POSITIVE_INFINITY);
  }

  /** Validates the connection's waiting requests on the event loop, as far as its limit allows. */
  hurry(connectionId: string): void {
    this.#queues.get(connectionId)?.limitTo(0);
  }

  /** Ends the threads. Waiting and later requests are validated on the event loop. */
  close(): void {
    const pool = this.#pool;
    this.#isClosed = true;
    this.#pool = null;
    pool?.close();
  }

  /** Runs the jobs in successive tasks. Returns a function that cancels them, or null if no thread is ready. */
  #start(owner: AppendQueue, jobs: readonly Job[], context: RequestContext, done: (tookMs: number) => void) {
    let totalMs = 0;
    const startAt = (first: number): (() => void) | null =>
      this.#startTask(owner, jobs.slice(first, first + MAX_TASK_BATCHES), context, (tookMs) => {
        totalMs += tookMs;
        cancel = first + MAX_TASK_BATCHES < jobs.length ? startAt(first + MAX_TASK_BATCHES) : null;
        if (cancel === null) done(totalMs);
      });
    let cancel = startAt(0);
    return cancel && (() => cancel?.());
  }

  #startTask(owner: AppendQueue, jobs: readonly Job[], context: RequestContext, done: (tookMs: number) => void) {
    if (this.#pool === null) return null;
    const request = this.#requestRules(context);
    return this.#pool.start({
      owner,
      isLong: jobs.some(({ exceedsInlineLimit }) => exceedsInlineLimit),
      input: jobs.map(({ partition, isMessageSet, settings: { compressionType, compressionLevel } }) => ({
        ...batchRules(partition, request),
        isMessageSet,
        compressionType,
        compressionLevel,
      })),
      parts: jobs.map(({ records }) => records),
      done: (results, tookMs) => {
        for (const [index, job] of jobs.entries()) job.result = results?.[index];
        done(tookMs);
      },
    });
  }

  /** Returns false if a batch decompresses to more than the event loop's limit. Recompression is left to the append. */
  #tryValidate(jobs: readonly Job[], context: RequestContext): boolean {
    const request = this.#requestRules(context);
    return jobs.every((job) => validateWithin(job, request, Math.ceil(INLINE_BYTES / jobs.length)));
  }

  #requestRules({ apiVersion }: RequestContext): RequestRules {
    return { nowMs: this.#services.runtime.clock.nowMs(), allowZstd: apiVersion >= 7 };
  }

  #queueOf(context: RequestContext): AppendQueue {
    const { connectionId } = context;
    const known = this.#queues.get(connectionId);
    if (known !== undefined) return known;
    const queue = new AppendQueue(this.#services.runtime.timers, () => {
      if (this.#queues.get(connectionId) === queue) this.#queues.delete(connectionId);
      stopListening();
    });
    const stopListening = context.onConnectionClosed(() => queue.close());
    this.#queues.set(connectionId, queue);
    return queue;
  }

  /** Returns the batches that need decompression or compression, or none if there is no pool to run them. */
  #jobsOf(request: ProduceRequest, { apiVersion }: RequestContext, writable: AuthorizedNames | null): Job[] {
    const jobs: Job[] = [];
    if (this.#pool === null) return jobs;
    const services = this.#services;
    const minUncompressedBytes = this.#hasRecompressed ? MIN_UNCOMPRESSED_BYTES : Number.POSITIVE_INFINITY;
    for (const topic of request.topicData) {
      for (const { index, records } of topic.partitionData) {
        if (records === null || records.length < BATCH_HEADER_BYTES) continue;
        const isOld = apiVersion < PRODUCE_BATCHES_SINCE && isMessageSet(records);
        if (!isOld && records.length < minUncompressedBytes && codecAt(records, 0) === CODEC.none) continue;
        const name = apiVersion < 13 ? topic.name : services.image().topics.byId(topic.topicId)?.name;
        if (name === undefined || writable?.has(name) === false) continue;
        const job = (isOld ? messageSetJob : jobOf)(services.replicas.get(name, index), records);
        if (job !== null) jobs.push(job);
      }
    }
    return jobs;
  }

  #isWorthHandOff(jobs: readonly Job[]): boolean {
    return this.#pool !== null && jobs.reduce((sum, job) => sum + job.estimatedMs, 0) >= this.#pool.minTaskMs;
  }

  async #open(): Promise<void> {
    const { config, runtime, logger } = this.#services;
    const onFailure = (error: unknown): void =>
      logger.warn(
        `A thread for compressed batches failed, so the node continues without it for now: ${causeText(error)}`,
      );
    const threads = config[COMPRESSION_THREADS];
    const maxDefaultThreads = this.#services.memory.compressionThreads;
    const options = {
      worker: VALIDATION_WORKER,
      maxThreads: threads < 0 ? null : threads,
      maxDefaultThreads,
      onFailure,
    };
    try {
      this.#pool = (await runtime.openPool?.(options)) ?? null;
    } catch (error) {
      onFailure(error);
    }
    if (this.#isClosed) this.close();
  }
}

/** Returns null if the batch needs neither decompression nor compression, or is too large to be accepted. */
function jobOf(partition: Partition | null | undefined, records: Buffer): Job | null {
  if (!partition || records.length > partition.log.config.maxMessageBytes) return null;
  const settings = partition.settings();
  const codec = codecAt(records, 0);
  const isRecompressed = storedCodec(records, settings) !== codec;
  if (codec === CODEC.none && !isRecompressed) return null;
  const nsPerByte = (NS_PER_BYTE[codec] ?? 0) + (isRecompressed ? RECOMPRESSION_NS_PER_BYTE : 0);
  const ns = (NS_PER_BATCH[codec] ?? 0) + nsPerByte * records.length + NS_PER_RECORD * recordCountAt(records, 0);
  return { partition, records, logConfig: partition.log.config, settings, isMessageSet: false, estimatedMs: ns / 1e6 };
}

/** Returns null if the message set is too large to be accepted. */
function messageSetJob(partition: Partition | null | undefined, records: Buffer): Job | null {
  if (!partition || conversion().isOversized(records, partition.log.config.maxMessageBytes)) return null;
  const estimatedMs = (MESSAGE_SET_NS_PER_BYTE * records.length) / 1e6;
  return {
    partition,
    records,
    logConfig: partition.log.config,
    settings: partition.settings(),
    isMessageSet: true,
    estimatedMs,
  };
}

/** Sets the job's result and returns true, unless its batch decompresses to more than the event loop's limit. */
function validateWithin(job: Job, request: RequestRules, shareBytes: number): boolean {
  if (job.exceedsInlineLimit) return false;
  const { records } = job;
  const rules = batchRules(job.partition, request);
  const inlineBytes = Math.max(shareBytes, INLINE_GROWTH * records.length);
  const limit = Math.min(inlineBytes, maxDecompressedBytes(rules.maxMessageBytes));
  const validate = job.isMessageSet ? conversion().validateMessageSet : validateBatch;
  const result = validate(records, { ...rules, maxDecompressedBytes: limit });
  if (result.errorCode === ErrorCode.MESSAGE_TOO_LARGE) job.exceedsInlineLimit = true;
  else job.result = result;
  return !job.exceedsInlineLimit;
}

function validateBatch(batch: Buffer, rules: ProducedBatchRules): ValidatedBatch {
  const found = new ProducedBatch();
  return { errorCode: validateProducedBatch(batch, 0, batch.length, rules, found), found, recompressed: null };
}

function currentResult(job: Job | undefined, partition: Partition): ValidatedBatch | undefined {
  if (job?.partition !== partition || job.logConfig !== partition.log.config) return undefined;
  const { compressionType, compressionLevel } = partition.settings();
  const isSame = compressionType === job.settings.compressionType && compressionLevel === job.settings.compressionLevel;
  return isSame ? job.result : undefined;
}
