/** Creates or updates the publication, without ever making the application's own statements fail. */
import { type Database, INSUFFICIENT_PRIVILEGE, SqlError } from '../../database/database.ts';
import { quoteName } from '../../database/sql-text.ts';
import { Catalog, type CatalogTable } from '../catalog.ts';
import { tableId } from '../config/settings.ts';
import type { Session } from '../session.ts';

const MAX_NAMES = 5;
const PUBLISHED = `
  SELECT format('%I.%I', schemaname, tablename)::regclass::oid FROM pg_publication_tables WHERE pubname = $1`;
const LISTED = 'SELECT prrelid FROM pg_publication_rel r JOIN pg_publication p ON p.oid = r.prpubid WHERE pubname = $1';
const PARTITIONS = 'SELECT relid::oid FROM unnest($1::oid[]) root, pg_partition_tree(root)';

function names(tables: readonly CatalogTable[]): string {
  const more = tables.length > MAX_NAMES ? ` and ${tables.length - MAX_NAMES} more` : '';
  return tables.slice(0, MAX_NAMES).map(tableId).join(', ') + more;
}

function tableList(tables: readonly CatalogTable[]): string {
  return tables.map(({ schema, name }) => `ONLY ${quoteName(schema, name)}`).join(', ');
}

async function oids(database: Database, sql: string, parameter: string): Promise<Set<number>> {
  return new Set((await database.query(sql, [parameter])).map(([oid]) => Number(oid)));
}

/** PostgreSQL rejects every UPDATE and DELETE on a published table that has no replica identity. */
async function checkIdentities(database: Database, all: readonly CatalogTable[], added: readonly CatalogTable[]) {
  const partitions = await oids(database, PARTITIONS, `{${added.map(({ oid }) => oid).join(',')}}`);
  const published = new Set(added);
  const keyless = all.filter(
    (table) => !table.hasIdentity && !table.isPartitioned && (published.has(table) || partitions.has(table.oid)),
  );
  if (keyless.length === 0) return;
  throw new Error(
    `publishing ${names(keyless)} would make UPDATE and DELETE fail there, for lack of a primary key; add one, set ` +
      'REPLICA IDENTITY FULL, leave the table out with publication.autocreate.mode=filtered, or create the publication yourself',
  );
}

/** Returns whether the publication is new. `mayCreate` is false once an offset is stored. */
export async function preparePublication(database: Database, session: Session, mayCreate: boolean): Promise<boolean> {
  const { publication, publicationMode: mode, publishesViaRoot, isCaptured } = session.settings;
  const [existing] = await database.query('SELECT puballtables FROM pg_publication WHERE pubname = $1', [publication]);
  const all = await new Catalog(database).tables();
  const captured = all.filter(isCaptured);
  const run = (verb: string, rest: string) =>
    database.query(`${verb} PUBLICATION ${quoteName(publication)} ${rest}`).catch((error: unknown) => {
      if (!(error instanceof SqlError && error.code === INSUFFICIENT_PRIVILEGE)) throw error;
      const advice = `have an owner set up the publication '${publication}', and set publication.autocreate.mode=disabled`;
      throw new Error(`${error.message}; ${advice}`);
    });
  if (mode === 'filtered' && captured.length === 0) {
    throw new Error(
      'no table matches the include and exclude lists, so publication.autocreate.mode=filtered has nothing to publish',
    );
  }
  if (existing === undefined) {
    if (!mayCreate) {
      throw new Error(
        `publication '${publication}' no longer exists, so changes are lost; reset the connector's offsets`,
      );
    }
    if (mode === 'disabled') {
      throw new Error(`publication '${publication}' does not exist; create it, or change publication.autocreate.mode`);
    }
    if (mode !== 'no_tables') await checkIdentities(database, all, mode === 'filtered' ? captured : all);
    const target =
      mode === 'all_tables' ? 'FOR ALL TABLES' : mode === 'filtered' ? `FOR TABLE ${tableList(captured)}` : '';
    await run('CREATE', `${target} ${publishesViaRoot ? 'WITH (publish_via_partition_root = true)' : ''}`);
  } else if (mode === 'filtered' && existing[0] === 'f') {
    // ADD and DROP keep the row filters and column lists of the other tables, which SET TABLE would discard.
    const listed = await oids(database, LISTED, publication);
    const added = captured.filter(({ oid }) => !listed.has(oid));
    const dropped = all.filter((table) => listed.has(table.oid) && !isCaptured(table));
    await checkIdentities(database, all, added);
    if (added.length > 0) await run('ALTER', `ADD TABLE ${tableList(added)}`);
    if (dropped.length > 0) await run('ALTER', `DROP TABLE ${tableList(dropped)}`);
  }
  const published = await oids(database, PUBLISHED, publication);
  const silent = captured.filter(({ oid }) => !published.has(oid));
  if (silent.length > 0) {
    session.warnOnce(`publication '${publication}' sends no changes under the names ${names(silent)}`);
  }
  if (captured.length === 0) session.warnOnce('no table matches the include and exclude lists yet');
  return existing === undefined;
}
