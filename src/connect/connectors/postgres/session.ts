/** What the parts of one running task share. Closing the session closes every connection that it has opened. */
import type { SourceContext } from '../../plugin/plugin.ts';
import { Database } from '../database/database.ts';
import { setStatement } from '../database/sql-text.ts';
import type { TableDefinition } from './catalog.ts';
import type { Settings } from './config/settings.ts';
import { EventBuilder } from './events/event-builder.ts';
import { Table } from './events/table.ts';

/**
 * A snapshot may take hours, and must fail rather than silently miss the rows that a policy hides. The stream relies on a
 * warning about a missing publication.
 */
const SESSION_SETTINGS = {
  statement_timeout: '0',
  idle_in_transaction_session_timeout: '0',
  row_security: 'off',
  client_min_messages: 'warning',
};
const MAX_WARNINGS = 10_000;

export class Session {
  readonly settings: Settings;
  readonly context: SourceContext;
  readonly events: EventBuilder;
  readonly #databases = new Set<Database>();
  readonly #warnings = new Set<string>();

  constructor(settings: Settings, context: SourceContext) {
    this.settings = settings;
    this.context = context;
    this.events = new EventBuilder(settings, context.runtime);
  }

  /** Unless `survivesAbort` is set, the task's signal closes the connection, which interrupts its query. */
  async connect({ isReplication = false, survivesAbort = false } = {}): Promise<Database> {
    const { runtime, signal } = this.context;
    const database = await Database.connect({ ...this.settings.database, isReplication }, runtime, signal);
    const destroy = (): void => database.destroy();
    this.#databases.add(database);
    if (!survivesAbort) signal.addEventListener('abort', destroy);
    database.client.once('end', () => {
      this.#databases.delete(database);
      signal.removeEventListener('abort', destroy);
    });
    signal.throwIfAborted();
    await database.query(setStatement(SESSION_SETTINGS));
    return database;
  }

  table(definition: TableDefinition): Table {
    return new Table(definition, this.settings, (message) => this.warnOnce(message));
  }

  warnOnce(message: string): void {
    if (this.#warnings.has(message)) return;
    if (this.#warnings.size >= MAX_WARNINGS) this.#warnings.clear();
    this.#warnings.add(message);
    this.context.logger.warn(message);
  }

  nowUs(): bigint {
    return BigInt(Math.floor(this.context.runtime.clock.nowMs())) * 1000n;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#databases].map((database) => database.close()));
  }
}
