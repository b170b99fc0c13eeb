/**
 * Writes each batch in one transaction, so the records are durable when `put` returns. If a record is rejected, the batch
 * is written again without the bad records, and those are reported.
 */
import { excerpt } from '../../../base/excerpt.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import { DataError } from '../../data/data-error.ts';
import type { SinkRecord } from '../../data/record.ts';
import { RetriableError, type SinkContext, type SinkTask } from '../../plugin/plugin.ts';
import { Database, SqlError } from '../database/database.ts';
import { applySteps } from './apply-steps.ts';
import { BadRecordSearch, isRecordError, type Write } from './bad-records.ts';
import { ChangePlanner } from './plan-changes.ts';
import { planSteps } from './plan-steps.ts';
import type { SinkSettings } from './sink-settings.ts';

/** A statement timeout, and a server that has become a standby. */
const PASSING_STATE = /^(?:57014|25006)$/;
const BEGIN = 'BEGIN ISOLATION LEVEL READ COMMITTED';
const ROW_BY_ROW = { maxStatementRows: 1, reduces: false };
const MAX_MESSAGE_LENGTH = 400;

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
    const [settings, { logger }] = [this.#settings, this.#context];
    const planner = new ChangePlanner(settings);
    const rejected = new Set<SinkRecord>();
    await this.#withRetries(async (database) => {
      const write: Write = (part, isOrdered) => {
        const changes = part.flatMap((record) => (rejected.has(record) ? [] : planner.plan(record)));
        return applySteps({ database, settings, logger }, planSteps(changes, isOrdered ? ROW_BY_ROW : settings));
      };
      let warnings: readonly string[];
      await database.begin(BEGIN);
      try {
        warnings = await write(records);
        await database.query('COMMIT');
      } catch (error) {
        if (!isRecordError(error)) throw error;
        await database.begin(`ROLLBACK; ${BEGIN}`);
        const search = new BadRecordSearch(database, planner, write);
        for (const [record, cause] of await search.run(records)) {
          await this.#context.report(record, this.#rejection(record, cause));
          rejected.add(record);
        }
        warnings = search.warnings;
        await database.query('COMMIT');
      }
      for (const warning of warnings) logger.warn(warning);
    });
  }

  async stop(): Promise<void> {
    this.#context.signal.removeEventListener('abort', this.#disconnect);
    await this.#database?.close();
    this.#database = null;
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
    this.#database = await Database.connect(this.#settings.connection, this.#context.runtime, this.#context.signal);
    return this.#database;
  }
}
