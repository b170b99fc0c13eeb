/**
 * Remembers each table's layout at the stream's position, in the ledger. That includes the tables that are created beside the
 * captured ones, because an online migration renames such a table to take a captured one's place.
 */
import { type TableName, tableId } from '../../capture/config/settings.ts';
import { ALL_TABLES, type TableEdit } from '../binlog/statements.ts';
import { removeIfEmpty } from '../gaps/ledger.ts';
import type { Session } from '../session.ts';
import { type Layout, restoredLayout, storedLayout } from './layout.ts';
import { alteredLayout, createdLayout } from './table-definition.ts';

export class Layouts {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  get(id: string): Layout | null {
    const stored = this.#session.ledger.entries.get(id)?.layout;
    return stored === undefined ? null : restoredLayout(stored);
  }

  /** Whether this is the layout that is remembered. */
  has(id: string, layout: Layout): boolean {
    return JSON.stringify(this.#session.ledger.entries.get(id)?.layout) === JSON.stringify(storedLayout(layout));
  }

  set(id: string, layout: Layout | null): void {
    const { ledger } = this.#session;
    if (layout === null ? !ledger.entries.has(id) : this.has(id, layout)) return;
    ledger.entry(id).layout = layout === null ? undefined : storedLayout(layout);
    removeIfEmpty(ledger, id);
    ledger.isDirty = true;
  }

  /** `isReadable` is false if the statement's text may have been misread. `defaultCharset` is that of a database. */
  async apply(
    edit: TableEdit,
    isReadable: boolean,
    defaultCharset: (schema: string) => Promise<string>,
  ): Promise<void> {
    const { server, settings, topics } = this.#session;
    const { table } = edit;
    const id = tableId(table);
    const old = this.get(id);
    if (edit.kind === 'drop') {
      for (const dropped of table.name === ALL_TABLES ? this.#idsBeside(table) : [id]) this.set(dropped, null);
    } else if (edit.kind === 'rename') {
      this.set(id, null);
      this.set(tableId(edit.target), old);
    } else if (edit.kind === 'alter') {
      this.set(id, old && isReadable ? alteredLayout(old, edit.body, server.isMariaDb) : null);
    } else {
      const isCaptured = settings.isCaptured(table);
      // The server logs CREATE TABLE IF NOT EXISTS even if the table exists.
      if (edit.isConditional && (!isCaptured || old !== null || topics.has(id))) return;
      if (!isCaptured && this.#idsBeside(table).length === 0) return;
      if (edit.source !== null) return this.set(id, this.get(tableId(edit.source)));
      this.set(id, isReadable ? createdLayout(edit.body, await defaultCharset(table.schema), server.isMariaDb) : null);
    }
  }

  #idsBeside({ schema }: TableName): string[] {
    return [...this.#session.ledger.entries.keys()].filter((id) => id.startsWith(`${schema}.`));
  }
}
