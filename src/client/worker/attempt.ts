/** One call of a worker's handler. Its signal and its `send` are created on first use, because most calls need neither. */

import { KtsError } from '../../base/kts-error.ts';
import { describeValue } from '../describe-value.ts';
import { encodeHeaders } from '../producer/headers.ts';
import type { ProducerRecord } from '../producer/record.ts';
import { isTopicName } from '../topic-name.ts';
import type { AttemptTrace } from '../tracing/consumer-tracing.ts';
import type { Retry } from './failure-topics.ts';
import { type Job, sizeOf } from './job.ts';
import type { HandlerContext } from './settings.ts';

export class Attempt {
  readonly job: Job;
  /** Set if the record is from a retry topic. */
  readonly retry: Retry | undefined;
  readonly startedMs: number;
  /** The position among the running attempts, or -1 once the attempt has ended. */
  index = -1;
  output: ProducerRecord[] | undefined;
  abortReason: Error | undefined;
  timedOutAtMs: number | undefined;
  trace: AttemptTrace | undefined;
  #controller: AbortController | undefined;

  constructor(job: Job, retry: Retry | undefined, startedMs: number) {
    this.retry = retry;
    this.job = job;
    this.startedMs = startedMs;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.abortReason !== undefined) this.#controller.abort(this.abortReason);
    return this.#controller.signal;
  }

  abort(reason: Error): void {
    this.abortReason ??= reason;
    this.#controller?.abort(reason);
  }
}

/** The part of an attempt that the handler sees. */
export class AttemptContext implements HandlerContext {
  readonly attempt: number;
  readonly retryTopic: string | undefined;
  readonly #call: Attempt;
  readonly #maxOutputBytes: number;

  constructor(call: Attempt, attempt: number, retryTopic: string | undefined, maxOutputBytes: number) {
    this.attempt = attempt;
    this.retryTopic = retryTopic;
    this.#call = call;
    this.#maxOutputBytes = maxOutputBytes;
  }

  get signal(): AbortSignal {
    return this.#call.signal;
  }

  get send(): HandlerContext['send'] {
    return (record) => {
      const call = this.#call;
      if (call.index < 0) throw new KtsError('send was called after the handler had ended; await all of its work');
      checkOutput(record, this.#maxOutputBytes);
      const output = { ...record };
      call.trace?.addOutput(output);
      call.output ??= [];
      call.output.push(output);
    };
  }
}

/** An invalid record must fail its own attempt. Later it would fail a transaction that other records share. */
function checkOutput(record: ProducerRecord, maxBytes: number): void {
  const { topic, key = null, value, headers, partition = 0, timestamp = 0 } = record;
  const invalid = (field: string, given: unknown, expected: string): TypeError =>
    new TypeError(`the ${field} of a record is ${describeValue(given)}; it must be ${expected}`);
  if (!isTopicName(topic)) throw invalid('topic', topic, 'a topic name');
  for (const [field, data] of Object.entries({ key, value })) {
    const isData = data === null || typeof data === 'string' || ArrayBuffer.isView(data);
    if (!isData) throw invalid(field, data, 'a string, bytes or null');
  }
  for (const [field, number] of Object.entries({ partition, timestamp })) {
    if (!Number.isSafeInteger(number) || number < 0) throw invalid(field, number, 'an integer of at least 0');
  }
  encodeHeaders(headers);
  const bytes = sizeOf(record);
  if (bytes <= maxBytes) return;
  throw new RangeError(`a record for ${topic} has ${bytes} bytes, but producer.maxRequestBytes allows ${maxBytes}`);
}
