/**
 * Bounds the producer entries of a broker's logs. When memory is tight, the broker forgets producers that have been idle for longer
 * than any client retries, and rejects the new producers of an application that leaks them.
 */
import type { Logger } from '../../base/logger.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { baseSequenceAt, producerIdAt } from '../../protocol/batch/batch.ts';
import type { ProduceRequest } from '../../protocol/messages/produce.ts';
import type { Runtime, TimerHandle } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import { RETRY_WINDOW_MS } from '../../storage/producers/producer-history.ts';
import { ENTRY_BYTES } from '../../storage/producers/producer-snapshot.ts';
import { topicName } from '../produce/produce-response.ts';
import { isIdempotent } from '../produce/rejected-batches.ts';
import type { BrokerServices } from '../services.ts';
import { StateLimit } from './state-limit.ts';

const CHECK_INTERVAL_MS = 60_000;

export interface ProducerLimitOptions {
  readonly limitBytes: number;
  readonly logs: () => IteratorObject<UnifiedLog>;
  readonly runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly logger: Logger;
}

/** A log's high watermark at some time. Unlike the timestamps of batches, it shows which producers have really been idle since. */
interface Mark {
  readonly offset: number;
  readonly atMs: number;
}

export class ProducerLimit extends StateLimit {
  readonly #options: ProducerLimitOptions;
  readonly #marks = new WeakMap<UnifiedLog, Mark>();
  #timer: TimerHandle | null = null;

  constructor(options: ProducerLimitOptions) {
    super({
      ...options,
      name: 'producers',
      advice: 'Reuse one producer in that application',
      measure: () => options.logs().reduce((sum, { producers }) => sum + producers.estimatedBytes, 0),
      clock: options.runtime.clock,
    });
    this.#options = options;
  }

  start(): void {
    const check = (): void => {
      this.start();
      // Marks are taken early, so that they are old enough when they are needed.
      if (this.usedBytes < this.limitBytes / 4) return;
      const { isTight } = this;
      void inSlices(this.#options.runtime, [...this.#options.logs()], (log) => this.#forgetIdle(log, isTight));
    };
    this.#timer = this.#options.runtime.timers.after(CHECK_INTERVAL_MS, check, { unref: true });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /**
   * Throws if the request has the first batches of a producer that is not admitted. Its connection then ends after the response,
   * because an unknown producer may start at any sequence number, so its next batch would overtake the rejected one.
   */
  admitProducers(services: BrokerServices, request: ProduceRequest, context: RequestContext): void {
    let entries = 0;
    for (const topic of request.topicData) {
      for (const { index, records } of topic.partitionData) {
        if (records === null || !isFirstBatch(records)) continue;
        const partition = services.replicas.get(topicName(services, topic, context.apiVersion) ?? '', index);
        if (partition && partition.log.producers.get(producerIdAt(records, 0)) === undefined) entries++;
      }
    }
    try {
      this.admit(context, entries * ENTRY_BYTES);
    } catch (error) {
      context.endConnection?.();
      throw error;
    }
  }

  #forgetIdle(log: UnifiedLog, isTight: boolean): void {
    const nowMs = this.#options.runtime.clock.monotonicMs();
    const mark = this.#marks.get(log);
    if (log.producers.estimatedBytes === 0 || (mark !== undefined && nowMs - mark.atMs < RETRY_WINDOW_MS)) return;
    if (mark !== undefined && !isTight) return;
    if (mark !== undefined) log.producers.forgetBefore(mark.offset);
    this.#marks.set(log, { offset: log.highWatermark, atMs: nowMs });
  }
}

/** Some clients send the sequence number 0 without a producer id too. */
function isFirstBatch(records: Buffer): boolean {
  return isIdempotent(records) && baseSequenceAt(records, 0) === 0;
}
