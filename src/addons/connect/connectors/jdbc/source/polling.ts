/** The loop of the source's task: finds the tables, reads their new rows, and pauses. */
import { pause } from '../../../../../runtime/scheduling/deadline.ts';
import { DataError } from '../../../data/data-error.ts';
import { RetriableError, type SourceBatch } from '../../../plugin/plugin.ts';
import { type Instant, parseInstant } from './field-types.ts';
import { awaitRanges, awaitWriters, lateCommitWarning, tieWindowMs } from './late-commits.ts';
import { findOffset, instantAt } from './offsets.ts';
import { shownOrigin } from './row-order.ts';
import { selectTables } from './select-tables.ts';
import type { HiddenWriters, SourceTable } from './source-session.ts';
import { type ReaderParts, TableReader } from './table-reader.ts';

const HOUR_MS = 3_600_000;

const tableId = (table: SourceTable | null): string => JSON.stringify([table?.schema, table?.name]);

export class Polling {
  readonly #parts: ReaderParts;
  /** A table that disappears keeps its reader, whose position may be ahead of the committed offset. */
  readonly #known = new Map<string, TableReader>();
  #readers: readonly TableReader[] = [];
  /** A start of "now" is the same for all tables, because a new table has rows before a search finds it. */
  #startedAt: Instant | undefined;
  #hiddenWriters: HiddenWriters | null = null;
  #searchAtMs = 0;

  constructor(parts: ReaderParts) {
    this.#parts = parts;
  }

  /** Finds and checks the tables. */
  async search(): Promise<void> {
    const { settings, session, context } = this.#parts;
    const { tables, warning } = settings.query
      ? { tables: [null], warning: null }
      : selectTables(await session.tables(), settings);
    context.setWarning?.('tables', warning);
    this.#startedAt ??= await this.#now();
    const readers: TableReader[] = [];
    for (const table of tables) {
      const reader =
        this.#known.get(tableId(table)) ??
        new TableReader(table, await findOffset(table, settings, context), this.#startedAt, this.#parts);
      this.#known.set(tableId(table), reader);
      await reader.describe().catch((error: unknown) => this.#rethrow(error, [reader]));
      readers.push(reader);
    }
    for (const reader of this.#readers) if (!readers.includes(reader)) reader.clearWarnings();
    this.#readers = readers;
    const hidden = settings.awaitsCommits ? await session.hiddenWriters() : null;
    const isCovered = hidden === null || (hidden.canProbe && readers.every((reader) => reader.isSelfContained));
    context.setWarning?.('hidden writers', isCovered ? null : lateCommitWarning(hidden));
    // A probe cannot see a statement that has taken its time, but is blocked before it opens the table.
    if (hidden !== null && isCovered && settings.timeColumns !== null && this.#hiddenWriters === null)
      context.logger.warn(
        `A row whose statement waits for a lock on another table can be missed, because ${hidden.reason}`,
      );
    this.#hiddenWriters = hidden;
    this.#searchAtMs = context.runtime.clock.monotonicMs() + settings.tablePollIntervalMs;
  }

  async *batches(): AsyncGenerator<SourceBatch, never> {
    const { settings, context } = this.#parts;
    const { runtime, signal } = context;
    const stored = new Set<TableReader>();
    for (;;) {
      // A restart must not move a start of "now" past the rows that have arrived since.
      const fresh = settings.initialTimeMs === null ? this.#readers.filter((reader) => !stored.has(reader)) : [];
      for (const reader of fresh) stored.add(reader);
      yield { records: [], offsets: fresh.map(({ partition, offset }) => ({ partition, offset })) };
      try {
        for (const [reader, end] of await this.#findEnds())
          for await (const records of reader.read(end)) yield { records };
      } catch (error) {
        await this.#rethrow(error, this.#readers);
      }
      await pause(runtime, settings.pollIntervalMs, { signal });
      signal.throwIfAborted();
      if (runtime.clock.monotonicMs() >= this.#searchAtMs) await this.search();
    }
  }

  async #now(): Promise<Instant> {
    const { settings, session } = this.#parts;
    return parseInstant(String(await session.value('SELECT CURRENT_TIMESTAMP(6)')), settings.timeZone);
  }

  /** Returns the readers with new rows, each with the id or time up to which no row can still appear. */
  async #findEnds(): Promise<Map<TableReader, string | undefined>> {
    const { settings, context } = this.#parts;
    const { idColumn, timeColumns, timeZone, delayMs } = settings;
    if (idColumn === null && timeColumns === null) return new Map(this.#readers.map((reader) => [reader, undefined]));
    const limitMs = (await this.#now()).ms - delayMs;
    // When the clocks go back, the times of an hour occur twice. They are read once both passes have ended.
    const isRepeated = timeZone(limitMs - HOUR_MS) > timeZone(limitMs + HOUR_MS);
    const before = instantAt(isRepeated ? limitMs - 2 * HOUR_MS : limitMs);
    const ends = new Map<TableReader, string>();
    for (const reader of this.#readers) {
      const end = await reader.findEnd(before);
      if (end !== null) ends.set(reader, end);
    }
    if (ends.size === 0) return ends;
    if (timeColumns !== null)
      await pause(context.runtime, Math.max(...ends.values().map(tieWindowMs)), { signal: context.signal });
    if (settings.awaitsCommits) await this.#awaitCommits(ends);
    return ends;
  }

  async #awaitCommits(ends: ReadonlyMap<TableReader, string>): Promise<void> {
    const hidden = this.#hiddenWriters;
    const ranges = [...ends].flatMap(([reader, end]) => reader.unreadRange(end) ?? []);
    if (hidden === null) await awaitWriters(ranges.length === ends.size ? ranges : undefined, this.#parts);
    else if (hidden.canProbe) await awaitRanges(ranges, hidden, this.#parts);
    this.#parts.context.setWarning?.('waiting', null);
  }

  /** A table that has been dropped is no reason to stop reading the others. */
  async #rethrow(error: unknown, readers: readonly TableReader[]): Promise<never> {
    // After a DataError, the session is still in the middle of a result.
    if (this.#parts.settings.query || error instanceof RetriableError || error instanceof DataError) throw error;
    const existing = new Set((await this.#parts.session.tables()).map(tableId));
    const dropped = readers.find(({ table }) => !existing.has(tableId(table)));
    throw dropped === undefined ? error : new RetriableError(`${shownOrigin(dropped.table)} no longer exists`);
  }
}
