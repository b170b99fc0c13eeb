/**
 * Matches the regexes with which members subscribe to topics. As in Kafka they use RE2 syntax, which matches in linear
 * time. Because clients supply them, they run in a worker thread with a time limit.
 */
import { BoundedMap } from '../../../base/maps.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Runtime, Thread, TimerHandle, Timers } from '../../../runtime/runtime.ts';

export const TIME_LIMIT_MS = 10_000;
/** The worker exits after being idle for this long. */
const IDLE_MS = 30_000;
/** Limits on the number and length of the regexes that are cached as valid. */
const KNOWN_LIMIT = 1_000;
const KNOWN_LENGTH = 1_000;

export interface Comparison {
  readonly id: number;
  readonly patterns: readonly string[];
  readonly topics: readonly string[];
}

export interface Matches {
  readonly id: number;
  /** The matching topics for each pattern. */
  readonly topics: readonly (readonly string[])[];
  /** The syntax error of the first invalid pattern. */
  readonly error: string | null;
}

export async function compareTopics({ id, patterns, topics }: Comparison): Promise<Matches> {
  const { RE2JS, RE2JSSyntaxException } = await import('re2js');
  try {
    const compiled = patterns.map((pattern) => RE2JS.compile(pattern));
    return { id, topics: compiled.map((pattern) => topics.filter((topic) => pattern.matches(topic))), error: null };
  } catch (error) {
    const description = error instanceof RE2JSSyntaxException ? error.getDescription() : (error as Error).message;
    return { id, topics: [], error: description ?? 'unknown' };
  }
}

export type StartThread = NonNullable<Runtime['startThread']>;

interface PendingComparison {
  readonly comparison: Comparison;
  readonly resolve: (matches: Matches) => void;
  readonly reject: (error: Error) => void;
}

interface Waiting extends PendingComparison {
  readonly timer: TimerHandle;
}

export class TopicPatterns {
  readonly #timers: Timers;
  /** Undefined if the runtime has no worker threads. */
  readonly #startThread: StartThread | undefined;
  #thread: Promise<Thread> | null = null;
  /** The running worker, until it is stopped. */
  #live: Thread | null = null;
  readonly #waiting = new Map<number, Waiting>();
  #nextId = 0;
  #idle: TimerHandle | null = null;
  readonly #known = new BoundedMap<string, true>(KNOWN_LIMIT);

  constructor(timers: Timers, startThread: StartThread | undefined) {
    this.#timers = timers;
    this.#startThread = startThread;
  }

  /** Throws INVALID_REGULAR_EXPRESSION if the regex cannot be used. */
  async check(pattern: string): Promise<void> {
    if (this.#known.has(pattern)) return;
    await this.match([pattern], []);
    if (pattern.length > KNOWN_LENGTH) return;
    this.#known.set(pattern, true);
  }

  /** Returns, for each pattern, the topics whose whole name matches. */
  async match(patterns: readonly string[], topics: readonly string[]): Promise<readonly (readonly string[])[]> {
    const comparison = { id: this.#nextId++, patterns, topics };
    const matches = await (this.#startThread === undefined ? compareTopics(comparison) : this.#submit(comparison));
    if (matches.error === null) return matches.topics;
    throw invalid(patterns.join(' '), matches.error);
  }

  close(): void {
    this.#idle?.cancel();
    this.#end(new Error('the coordinator is shut down'));
  }

  #submit(comparison: Comparison): Promise<Matches> {
    return new Promise((resolve, reject) => {
      this.#post({ comparison, resolve, reject }).catch(reject);
    });
  }

  async #post(pending: PendingComparison): Promise<void> {
    this.#idle?.cancel();
    this.#thread ??= this.#start().catch((error: unknown) => {
      this.#thread = null;
      throw error;
    });
    const thread = await this.#thread;
    const timer = this.#timers.after(TIME_LIMIT_MS, () => this.#onTimeout(pending), { unref: true });
    this.#waiting.set(pending.comparison.id, { ...pending, timer });
    thread.post(pending.comparison);
  }

  /** Stops a worker that has exceeded the time limit, and resubmits the other pending comparisons. */
  #onTimeout({ comparison, reject }: PendingComparison): void {
    this.#waiting.delete(comparison.id);
    reject(invalid(comparison.patterns.join(' '), 'matching timed out'));
    const others = [...this.#waiting.values()];
    for (const { timer } of others) timer.cancel();
    this.#waiting.clear();
    this.#end(new Error('the thread was stopped'));
    for (const other of others) this.#post(other).catch(other.reject);
  }

  async #start(): Promise<Thread> {
    const thread = await (this.#startThread as StartThread)('coordinator/group/consumer/pattern-worker');
    thread.onMessage((message) => this.#receive(message as Matches));
    // A stopped worker reports its exit later, possibly after the next one has started.
    thread.onEnd((error) => this.#live === thread && this.#end(error ?? new Error('the worker thread exited')));
    this.#live = thread;
    return thread;
  }

  #receive(matches: Matches): void {
    const waiting = this.#waiting.get(matches.id);
    this.#waiting.delete(matches.id);
    waiting?.timer.cancel();
    waiting?.resolve(matches);
    if (this.#waiting.size === 0) {
      this.#idle?.cancel();
      this.#idle = this.#timers.after(IDLE_MS, () => this.#end(new Error('idle')), { unref: true });
    }
  }

  #end(error: Error): void {
    const thread = this.#thread;
    this.#thread = null;
    this.#live = null;
    // If the worker failed to start, its callers have already received the error.
    thread?.then(
      (each) => each.stop(),
      () => {},
    );
    for (const { reject, timer } of this.#waiting.values()) {
      timer.cancel();
      reject(error);
    }
    this.#waiting.clear();
  }
}

function invalid(pattern: string, reason: string): KafkaError {
  return new KafkaError(
    ErrorCode.INVALID_REGULAR_EXPRESSION,
    `SubscribedTopicRegex \`${pattern}\` is not a valid regular expression: ${reason}.`,
  );
}
