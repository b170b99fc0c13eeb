/**
 * Writes records with bulk requests. One request is in flight at a time, and `put` returns only when each record is written
 * or reported. So a document's changes stay in order, and a slow server slows the consumer down instead of filling a buffer.
 */
import { backoffMs } from '../../../../base/backoff.ts';
import { isObject } from '../../../../base/is-object.ts';
import { KtsError } from '../../../../base/kts-error.ts';
import { BoundedMap, getOrCreate } from '../../../../base/maps.ts';
import { pause } from '../../../../runtime/scheduling/deadline.ts';
import { DataError } from '../../data/data-error.ts';
import type { SinkRecord } from '../../data/record.ts';
import {
  type OffsetToCommit,
  RetriableError,
  type SinkContext,
  type SinkTask,
  type Skip,
} from '../../plugin/plugin.ts';
import { IncompleteRows, type RowOutcome } from '../toast/incomplete-rows.ts';
import { type FieldPath, unavailableValues } from '../toast/placeholder.ts';
import { type Action, ActionBuilder, MalformedError } from './actions.ts';
import { Conflicts } from './conflicts.ts';
import { Indices, shownName } from './indices.ts';
import { errorText, isMalformed, isTransient, type Outcome, requestError, type SearchClient } from './search-client.ts';
import type { Behavior, Settings } from './settings.ts';
import { withStoredValues } from './stored-values.ts';

const MAX_BACKOFF_MS = 30_000;
const MAX_ROUTED_TOPICS = 10_000;
const NOT_FOUND = 404;
const TOO_LARGE = 413;
const CONFLICT = 409;

/** Returns the result of each action. A success is never assumed, because a proxy may respond in the server's place. */
function bulkOutcomes(response: Outcome, count: number): Outcome[] {
  if (response.status !== 200) throw requestError('send a bulk request', response);
  const { items } = response.body;
  const results: unknown[] = Array.isArray(items) ? items.map((item) => Object.values(item ?? {})[0]) : [];
  const outcomes = results.filter(isObject).map((body) => ({ status: Number(body.status), body }));
  if (outcomes.length === count && outcomes.every(({ status }) => status > 0)) return outcomes;
  throw new KtsError('the response to a bulk request lacks the results of its documents', {
    hint: 'check that connection.url leads to Elasticsearch or OpenSearch',
  });
}

export class SearchSinkTask implements SinkTask {
  readonly #settings: Settings;
  readonly #context: SinkContext;
  readonly #client: SearchClient;
  readonly #builder: ActionBuilder;
  readonly #indices: Indices;
  readonly #conflicts: Conflicts;
  readonly #incompleteRows: IncompleteRows;
  /** The first topic that was routed to each name that is part of document ids. */
  readonly #routedFrom = new BoundedMap<string, string>(MAX_ROUTED_TOPICS);
  /** It shrinks when the server rejects a request as too large. */
  #maxBytes: number;

  constructor(settings: Settings, client: SearchClient, context: SinkContext) {
    this.#settings = settings;
    this.#context = context;
    this.#client = client;
    this.#builder = new ActionBuilder(settings);
    this.#indices = new Indices(this.#client, settings);
    this.#conflicts = new Conflicts(context, settings.onConflict === 'fail');
    this.#incompleteRows = new IncompleteRows(context);
    this.#maxBytes = settings.maxBytes;
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const queue: Action[] = [];
    const outcomes: RowOutcome[] = [];
    for (const record of records) {
      try {
        const action = this.#builder.build(record);
        if (action === undefined) continue;
        const paths = this.#settings.placeholder.findIn(record);
        if (paths.length === 0) queue.push(action);
        const skip = paths.length === 0 ? undefined : await this.#queueWithStoredValues(action, paths, queue);
        outcomes.push([action.document ?? JSON.stringify(record.origin), skip]);
      } catch (error) {
        if (!(error instanceof DataError)) throw error;
        // The earlier records are written first, in case this one fails the task.
        await this.#write(queue.splice(0));
        const { onMalformed, onInvalid } = this.#settings;
        await this.#reject(record, error, error instanceof MalformedError ? onMalformed : onInvalid);
      }
    }
    await this.#write(queue);
    this.#incompleteRows.update(outcomes);
  }

  preCommit(offsets: readonly OffsetToCommit[]): readonly OffsetToCommit[] {
    this.#conflicts.report();
    return offsets;
  }

  async stop(): Promise<void> {
    this.#client.close();
  }

  /** Queues an action whose record has TOAST placeholders. Returns what its document will lack. */
  async #queueWithStoredValues(
    action: Action,
    paths: readonly FieldPath[],
    queue: Action[],
  ): Promise<Skip | undefined> {
    const { record, index, id, document } = action;
    let response: Outcome = { status: NOT_FOUND, body: {} };
    if (id !== undefined && this.#settings.idSourceOf(record.topic) === 'record.key') {
      if (queue.some((earlier) => earlier.document === document)) await this.#write(queue);
      const path = `/${encodeURIComponent(index)}/_doc/${encodeURIComponent(id)}`;
      response = await this.#retry(() => this.#client.send('GET', path));
    }
    if (response.status !== 200 && response.status !== NOT_FOUND) {
      return unavailableValues(
        record,
        paths,
        `and was left out, because reading its document failed with ${errorText(response)}`,
      );
    }
    const stored = response.body['found'] === true ? response.text : undefined;
    let missing = paths;
    const edit = (source: string): string => {
      const completed = withStoredValues(source, stored ?? '{}', paths, this.#settings.placeholder);
      missing = completed.missing;
      return completed.source;
    };
    queue.push(this.#builder.build(record, edit) as Action);
    return unavailableValues(record, missing, 'and the stored document lacks the value');
  }

  async #write(queue: Action[]): Promise<void> {
    for (const { record, index, schema } of queue) {
      this.#checkRouting(record);
      if (!this.#indices.isReady(index, schema)) await this.#retry(() => this.#indices.prepare(index, schema));
    }
    while (queue.length > 0) await this.#retry(() => this.#sendNext(queue));
  }

  /** Ids of the form TOPIC+PARTITION+OFFSET contain the topic's name after the transforms. */
  #checkRouting({ topic, origin }: SinkRecord): void {
    if (this.#settings.idSourceOf(topic) !== 'topic.partition.offset') return;
    const first = getOrCreate(this.#routedFrom, topic, () => origin.topic);
    if (first === origin.topic) return;
    const advice = 'take the ids from the keys, or give each topic its own index';
    const problem = `Topics are routed to the same name ${shownName(topic)}, so records with equal offsets overwrite each other`;
    this.#context.setWarning?.('routing', `${problem}; ${advice}`);
  }

  async #retry<T>(request: () => Promise<T>): Promise<T> {
    const { runtime, signal, logger, setWarning } = this.#context;
    const { maxRetries, retryBackoffMs } = this.#settings;
    for (let failures = 0; ; failures++) {
      try {
        const result = await request();
        if (failures > 0) setWarning?.('retry', null);
        return result;
      } catch (error) {
        if (!(error instanceof RetriableError) || failures >= maxRetries || signal.aborted) throw error;
        const delayMs = backoffMs({ firstMs: retryBackoffMs, maxMs: MAX_BACKOFF_MS }, failures);
        logger.debug(`${error.message}; retrying in ${delayMs} ms`);
        if (failures > 0) setWarning?.('retry', `Retrying a failed request: ${error.message}`);
        await pause(runtime, delayMs, { signal });
      }
    }
  }

  #nextBatch(queue: readonly Action[]): Action[] {
    const batch = queue.slice(0, this.#settings.maxActions);
    let bytes = 0;
    const excess = batch.findIndex(({ text }) => {
      bytes += Buffer.byteLength(text);
      return bytes > this.#maxBytes;
    });
    return excess < 0 ? batch : batch.slice(0, Math.max(1, excess));
  }

  /** Sends the first actions of the queue, and removes those that need no retry. */
  async #sendNext(queue: Action[]): Promise<void> {
    const batch = this.#nextBatch(queue);
    const body = batch.map(({ text }) => text).join('');
    const response = await this.#client.send('POST', '/_bulk', body);
    if (response.status === TOO_LARGE) {
      if (batch.length > 1) this.#maxBytes = Buffer.byteLength(body) >> 1;
      else await this.#rejectTooLarge(queue.shift() as Action);
      return;
    }
    const repeated = new Set<string | undefined>();
    const remaining: Action[] = [];
    let cause: Outcome | undefined;
    for (const [position, outcome] of bulkOutcomes(response, batch.length).entries()) {
      const action = batch[position] as Action;
      const isBusy = isTransient(outcome) || (outcome.status === CONFLICT && action.versionSource === undefined);
      // The later changes of a document are repeated too, so that the last one wins.
      if (isBusy || repeated.has(action.document)) {
        if (action.document !== undefined) repeated.add(action.document);
        remaining.push(action);
        cause ??= outcome;
      } else await this.#settle(action, outcome);
    }
    queue.splice(0, batch.length, ...remaining);
    if (cause === undefined) return;
    if (remaining.length === batch.length) throw new RetriableError(`the server responded with ${errorText(cause)}`);
    // A server that accepts some documents is only busy, so this does not count against `max.retries`.
    await pause(this.#context.runtime, this.#settings.retryBackoffMs, { signal: this.#context.signal });
  }

  #rejectTooLarge({ record, text }: Action): Promise<void> {
    const problem = `the server accepts no request of ${Buffer.byteLength(text)} bytes; raise its http.max_content_length`;
    return this.#reject(record, new KtsError(problem), this.#settings.onMalformed);
  }

  async #settle(action: Action, outcome: Outcome): Promise<void> {
    const { onMalformed, onConflict } = this.#settings;
    // A delete of a missing document has the status 404, but no error.
    if (outcome.body.error === undefined && (outcome.status < 300 || outcome.body.result === 'not_found')) {
      return this.#conflicts.resolve(action);
    }
    const index = `index ${shownName(action.index)}`;
    const rejection = () => new KtsError(`${index} rejected the document: ${errorText(outcome)}`);
    if (isMalformed(outcome)) return this.#reject(action.record, rejection(), onMalformed);
    if (outcome.status !== CONFLICT) throw requestError(`write to ${index}`, outcome);
    // With a version header, the producer has declared that the record is outdated.
    if (action.versionSource === 'header') return;
    return onConflict === 'report' ? this.#reject(action.record, rejection(), onConflict) : this.#conflicts.add(action);
  }

  /** The record becomes a dead letter in any case. With `fail`, `errors.tolerance` decides whether the task continues. */
  async #reject(record: SinkRecord, error: Error, behavior: Behavior): Promise<void> {
    const { topic, partition, offset } = record.origin;
    const detail = `offset ${offset} of ${topic}-${partition}: ${error.message}`;
    try {
      await this.#context.report(record, error);
    } catch (thrown) {
      if (thrown !== error) throw thrown;
      if (behavior === 'fail') {
        throw new KtsError(`cannot write ${detail}`, { hint: 'set errors.tolerance=all to skip such records' });
      }
      const repair = "Correct the cause, and move the sink's offsets back, or replay its dead letters";
      this.#context.reportSkipped?.({ count: 1, reason: 'they could not be indexed', detail, repair });
    }
  }
}
