/**
 * Writes each batch in one transaction, so the records are durable when `put` returns. If a record is rejected, the batch
 * is split until the bad records are alone, and those are reported.
 */
import { excerpt } from '../../../base/excerpt.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import { DataError } from '../../data/data-error.ts';
import type { SinkRecord } from '../../data/record.ts';
import { RetriableError, type SinkContext, type SinkTask } from '../../plugin/plugin.ts';
import { Database, SqlError } from '../database/database.ts';
import { applySteps } from './apply-steps.ts';
import { ChangePlanner } from './plan-changes.ts';
import { planSteps } from './plan-steps.ts';
import type { SinkSettings } from './sink-settings.ts';

/**
 * The SQLSTATEs that a single record can cause: cardinality, data and constraint errors, a view's check, a syntax error in
 * a value such as a tsvector, a size limit, and an exception in a trigger. Any other error affects every record, such as
 * a missing permission, and must not send the whole topic to the dead-letter queue.
 */
const RECORD_STATE = /^(?:2[123]|44|42601|54|P0)/;
/** A statement timeout, and a server that has become a standby. */
const PASSING_STATE = /^(?:57014|25006)$/;
const BEGIN = 'BEGIN ISOLATION LEVEL READ COMMITTED';
const MAX_MESSAGE_LENGTH = 400;

function isRecordError(error: unknown): error is Error {
  return error instanceof DataError || (error instanceof SqlError && RECORD_STATE.test(error.code));
}

function isPassing(error: unknown): error is Error {
  return error instanceof RetriableError || (error instanceof SqlError && PASSING_STATE.test(error.code));
}

export class JdbcSinkTask implements SinkTask {
  readonly #settings: SinkSettings;
  readonly #context: SinkContext;
  #database: Database | null = null;
  /** Interrupts a statement that waits for a lock. */
  readonly #disconnect = (): void => {
    this.#database?.destroy();
    this.#database = null;
  };

  constructor(settings: SinkSettings, context: SinkContext) {
    this.#settings = settings;
    this.#context = context;
    context.signal.addEventListener('abort', this.#disconnect);
  }

  /** Connects at once, so that a wrong password fails the task before the first record arrives. */
  async open(): Promise<void> {
    await this.#withRetries(async () => {});
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    if (records.length === 0) return;
    const planner = new ChangePlanner(this.#settings);
    const rejected = new Set<SinkRecord>();
    await this.#withRetries(async (database) => {
      const write = (part: readonly SinkRecord[]): Promise<void> => {
        const changes = part.flatMap((record) => (rejected.has(record) ? [] : planner.plan(record)));
        const session = { database, settings: this.#settings, logger: this.#context.logger };
        return applySteps(session, planSteps(changes, this.#settings));
      };
      try {
        await database.query(BEGIN);
        await write(records);
        await database.query('COMMIT');
      } catch (error) {
        if (!isRecordError(error)) throw error;
        // A deferred constraint would fail only at the commit, when the record is no longer known.
        await database.query(`ROLLBACK; ${BEGIN}; SET CONSTRAINTS ALL IMMEDIATE`);
        await this.#isolate(database, records, write, rejected);
        await database.query('COMMIT');
      }
    });
  }

  async stop(): Promise<void> {
    this.#context.signal.removeEventListener('abort', this.#disconnect);
    await this.#database?.close();
    this.#database = null;
  }

  /** The halves run in order. That also resolves a constraint violation that only the grouping of statements caused. */
  async #isolate(
    database: Database,
    records: readonly SinkRecord[],
    write: (part: readonly SinkRecord[]) => Promise<void>,
    rejected: Set<SinkRecord>,
  ): Promise<void> {
    await database.query('SAVEPOINT part');
    try {
      await write(records);
      await database.query('RELEASE part');
    } catch (error) {
      if (!isRecordError(error)) throw error;
      await database.query('ROLLBACK TO part; RELEASE part');
      const [record] = records;
      if (record !== undefined && records.length === 1) {
        await this.#context.report(record, this.#rejection(record, error));
        rejected.add(record);
        return;
      }
      const middle = records.length >> 1;
      await this.#isolate(database, records.slice(0, middle), write, rejected);
      await this.#isolate(database, records.slice(middle), write, rejected);
    }
  }

  #rejection({ origin }: SinkRecord, error: Error): DataError {
    const isHidden = this.#settings.hidesValues && error instanceof SqlError;
    const reason = isHidden ? `PostgreSQL returned SQLSTATE ${error.code}` : excerpt(error.message, MAX_MESSAGE_LENGTH);
    return new DataError(`cannot write offset ${origin.offset} of ${origin.topic}-${origin.partition}: ${reason}`);
  }

  /** Retrying here avoids a restart of the task, which would repeat every record since the last committed offset. */
  async #withRetries(work: (database: Database) => Promise<void>): Promise<void> {
    const { signal, logger } = this.#context;
    const { maxRetries, retryDelayMs } = this.#settings;
    for (let retries = 0; ; retries++) {
      try {
        if (signal.aborted) throw new RetriableError('the task is stopping');
        return await work(this.#database ?? (await this.#connect()));
      } catch (error) {
        // Closing the connection also rolls the transaction back.
        this.#disconnect();
        if (!isPassing(error)) throw error;
        if (retries >= maxRetries || signal.aborted) throw new RetriableError(error.message);
        logger.warn(`${error.message}; retrying in ${retryDelayMs} ms`);
        await pause(this.#context.runtime, retryDelayMs, { signal });
      }
    }
  }

  async #connect(): Promise<Database> {
    const { connection } = this.#settings;
    const database = await Database.connect(connection, this.#context.runtime, this.#context.signal);
    this.#database = database;
    if (connection.searchPath !== undefined) {
      await database.query("SELECT set_config('search_path', $1, false)", [connection.searchPath]);
    }
    return database;
  }
}
