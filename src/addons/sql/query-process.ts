/** The parent's side of the worker that evaluates a query. Every failure becomes an error for the user. */
import { KtsError } from '../../base/kts-error.ts';
import { ChildTask, type ChildTaskEnd, type ChildTaskOptions } from '../../runtime/process/child-task.ts';
import { RESULT } from '../../runtime/sqlite/exports.ts';
import type { QueryRequest, QueryResponse } from './evaluate.ts';
import { DUCKDB_HINT, KEYWORD_HINT, sqlError } from './sql-error.ts';

const MALFORMED_HINT = "if some records are not JSON, use JSON(msg, 'name'), which is null for them";
const FUNCTION_HINT = `docs/guides/records/queries.md lists the supported functions; ${DUCKDB_HINT}`;
const HINTS: readonly (readonly [start: string, hint: string])[] = [
  ['no such column', 'describe TOPIC lists the columns; a subquery passes on only those that it selects'],
  ['no such function: age', 'subtract the times, or use extract(year from age(a, b)) or timestampdiff(month, b, a)'],
  ['no such function', FUNCTION_HINT],
  ['no such table', FUNCTION_HINT],
  ['wrong number of arguments', FUNCTION_HINT],
  ['datatype mismatch', 'limit and offset take whole numbers; round a quotient with floor()'],
  ['near "', KEYWORD_HINT],
];
const START_HINT = 'run Node without --jitless, and with a higher ulimit -v if one is set';
const FEWER_RECORDS = 'select fewer records by partition, offset or timespan';

export class QueryProcess implements Disposable {
  readonly #task: ChildTask<QueryRequest, QueryResponse>;
  readonly #directory: string | undefined;

  constructor(options: ChildTaskOptions) {
    this.#task = new ChildTask('addons/sql/query-worker', options);
    this.#directory = options.directory;
  }

  /** `spentMs` is the part of the time limit that the query has already used. */
  send(request: QueryRequest, limitMs: number, spentMs: number): Promise<QueryResponse> {
    // An async function would keep the request in memory until the response arrives.
    return this.#task.call(request, Math.max(1, limitMs - spentMs)).then((outcome) => {
      if (outcome.kind !== 'done') throw this.#errorOf(outcome.kind, limitMs);
      const { error, errorCode } = outcome.response;
      if (error === undefined) return outcome.response;
      if (errorCode === RESULT.io) throw this.#diskError(error);
      if (errorCode === RESULT.cannotOpen) throw new KtsError(`cannot start SQLite: ${error}`, { hint: START_HINT });
      if (errorCode === RESULT.noMemory) throw this.#errorOf('memory', limitMs);
      if (error === 'malformed JSON') throw sqlError(error, MALFORMED_HINT);
      if (error.startsWith('too many columns')) throw sqlError(error, 'select only the columns that you need');
      throw sqlError(error, HINTS.find(([start]) => error.toLowerCase().startsWith(start))?.[1]);
    });
  }

  [Symbol.dispose](): void {
    this.#task.close();
  }

  #errorOf(end: ChildTaskEnd, limitMs: number): KtsError {
    if (end === 'cancelled') return new KtsError('the query was cancelled');
    if (end === 'disk') return this.#diskError('half of the free space is used up');
    const limit = end === 'timeout' ? `time limit of ${limitMs / 1000} s` : 'memory limit';
    return new KtsError(`the query exceeded the ${limit}`, {
      hint: `${FEWER_RECORDS}, or see "Memory and joins" in docs/guides/records/queries.md`,
    });
  }

  #diskError(reason: string): KtsError {
    return new KtsError(`cannot write the query's temporary files in ${this.#directory}: ${reason}`, {
      hint: `set TMPDIR to a writable directory with more space, or ${FEWER_RECORDS}`,
    });
  }
}
