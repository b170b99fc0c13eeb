/**
 * Reads the captured tables as they were at one LSN. Every record but the last has an offset that says that the snapshot
 * is unfinished, so an interrupted snapshot starts again.
 */
import type { SourceRecord } from '../../data/record.ts';
import { RetriableError, type SourceBatch } from '../../plugin/plugin.ts';
import type { Database } from '../database/database.ts';
import { quoteLiteral, quoteName } from '../database/sql-text.ts';
import { Catalog, type CatalogTable } from './catalog.ts';
import { namePatterns } from './config/name-patterns.ts';
import { tableId } from './config/settings.ts';
import { Origin } from './events/event-builder.ts';
import type { Table, Tuple } from './events/table.ts';
import { commitOffset, parseLsn, snapshotOffset } from './offset.ts';
import { CopyStream } from './replication/copy-stream.ts';
import type { ExportedSnapshot } from './replication/slot.ts';
import type { Session } from './session.ts';
import { copyRow } from './types/literals.ts';

/** TRUNCATE and the forms of ALTER TABLE that rewrite a table make it look empty to an older snapshot. */
const REWRITTEN = `
  SELECT oid::regclass FROM pg_class WHERE relfilenode <> 0 AND relfilenode <> pg_relation_filenode(oid)
    AND (oid = ANY ($1::oid[]) OR oid IN (SELECT relid FROM unnest($1::oid[]) root, pg_partition_tree(root)))`;
const POSITION = `
  SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END,
    txid_snapshot_xmax(txid_current_snapshot())`;

interface HeldRow {
  readonly table: Table;
  readonly tuple: Tuple;
  readonly marker: string;
}

export interface OpenSnapshot {
  readonly database: Database;
  readonly lsn: bigint;
  readonly origin: Origin;
  readonly tables: readonly CatalogTable[];
}

/** Imports the snapshot, or takes one that no stream will follow, and locks its tables against schema changes. */
export async function openSnapshot(session: Session, exported: ExportedSnapshot | null): Promise<OpenSnapshot> {
  const { settings } = session;
  const database = await session.connect();
  await database.query('BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY');
  if (exported !== null) {
    await database.query(`SET TRANSACTION SNAPSHOT ${quoteLiteral(exported.name)}`);
    await exported.connection.close();
  }
  const [currentLsn, transactionId] = (await database.query(POSITION))[0] ?? [];
  const patterns = namePatterns(settings.tableOrder);
  const rank = (table: CatalogTable): number => patterns.findIndex((pattern) => pattern.test(tableId(table)));
  const tables = (await new Catalog(database).tables())
    .filter((table) => settings.isCaptured(table) && settings.isInSnapshot(tableId(table)))
    .sort((a, b) => rank(a) - rank(b));
  await database.query(`SET lock_timeout = ${settings.lockTimeoutMs}`);
  // Unlike LOCK TABLE, a query takes this lock even if the user may read only some of the columns.
  for (const { schema, name } of tables) await database.query(`SELECT FROM ${quoteName(schema, name)} LIMIT 0`);
  const [rewritten] = await database.query(REWRITTEN, [`{${tables.map(({ oid }) => oid).join(',')}}`]);
  if (rewritten !== undefined) throw new RetriableError(`table ${rewritten[0]} was rewritten as the snapshot began`);
  const origin = new Origin(BigInt(transactionId ?? 0), session.nowUs(), null);
  return { database, lsn: exported?.lsn ?? parseLsn(currentLsn ?? ''), origin, tables };
}

/** Columns that no record needs are selected as NULL, so that they need no permission and keep their positions. */
function copyStatement(table: Table, { isPartitioned }: CatalogTable, override: string | undefined): string {
  const columns = table.definition.columns.map(({ name }, i) =>
    table.usedIndexes.includes(i) ? quoteName(name) : 'NULL',
  );
  // The rows of a table that inherits from this one are streamed under that table's name.
  const name = `${isPartitioned ? '' : 'ONLY '}${quoteName(table.schema, table.name)}`;
  const source = override ? `(${override.trim().replace(/;$/, '')}\n) AS query` : name;
  return `COPY (SELECT ${columns.join(', ')} FROM ${source}) TO STDOUT`;
}

function markerOf(isFirstTable: boolean, isFirstRow: boolean): string {
  if (!isFirstRow) return 'true';
  return isFirstTable ? 'first' : 'first_in_data_collection';
}

export async function* readSnapshot(session: Session, snapshot: OpenSnapshot): AsyncGenerator<SourceBatch> {
  const { database, lsn, origin } = snapshot;
  const { events, context } = session;
  const catalog = new Catalog(database);
  const unfinished = snapshotOffset(lsn, origin.timeUs);
  const finished = commitOffset(lsn, origin.timeUs);
  // A row is held back until the next one shows whether it is the last of its table or of the snapshot.
  let held = null as HeldRow | null;
  const recordOf = ({ table, tuple }: HeldRow, marker: string): SourceRecord => {
    const change = { op: 'r', key: table.key(tuple), before: null, after: table.row(tuple) } as const;
    const event = events.change(table, change, origin, lsn, marker);
    event.sourceOffset = marker === 'last' ? finished : unfinished;
    return event;
  };
  // An unsupported column fails the snapshot before it has written anything.
  const tables: Table[] = [];
  for (const entry of snapshot.tables) tables.push(session.table(await catalog.describeTable(entry)));
  for (const [i, table] of tables.entries()) {
    context.logger.info(`Taking the snapshot of ${table.id}`);
    const sql = copyStatement(
      table,
      snapshot.tables[i] as CatalogTable,
      session.settings.snapshotQueries.get(table.id),
    );
    const copy = new CopyStream(database, sql, (frame) => frame.toString('utf8', 0, frame.length - 1));
    for (let lines = await copy.take(); lines !== null; lines = await copy.take()) {
      const records: SourceRecord[] = [];
      for (const line of lines) {
        const isFirstRow: boolean = held?.table !== table;
        const endsTable = isFirstRow && held?.marker !== 'first';
        if (held !== null) records.push(recordOf(held, endsTable ? 'last_in_data_collection' : held.marker));
        held = { table, tuple: copyRow(line), marker: markerOf(table === tables[0], isFirstRow) };
      }
      if (records.length > 0) yield { records };
    }
  }
  await database.close();
  context.logger.info('The snapshot is complete');
  yield { records: held ? [recordOf(held, 'last')] : [], offsets: [{ partition: events.partition, offset: finished }] };
}
