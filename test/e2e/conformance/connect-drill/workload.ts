/** The tables of a seed and the application's writes. */
import type { Seeded } from '../../../../src/base/seeded.ts';

/** `partial` sends the TOAST placeholder, `complete` sends whole rows, and `parted` has partitions. */
export const TABLES: readonly string[] = ['partial', 'complete', 'parted'];
const ROWS = 30;
const KEYS = 60;

/** Each of the columns after `mood` is reserved for one migration. */
const columnsOf = (table: string): string => `(
  id bigint PRIMARY KEY, n numeric(20,4), note text, at timestamptz, body text NOT NULL, data bytea,
  mood ${table}_mood DEFAULT 'calm', dropped int DEFAULT 1, renamed int DEFAULT 2, converted int DEFAULT 3,
  widened int DEFAULT 4, readded int DEFAULT 5, required int NOT NULL DEFAULT 6, label varchar(5) DEFAULT 'a')`;

export const SCHEMA: string = `
  CREATE SCHEMA hidden;
  CREATE FUNCTION large() RETURNS text LANGUAGE sql AS 'SELECT repeat(md5(random()::text), 70)';
  CREATE TABLE marks (id serial PRIMARY KEY);
  CREATE TABLE signals (id text PRIMARY KEY, type text, data text);
  ${TABLES.map(
    (table) => `
      CREATE TYPE ${table}_mood AS ENUM ('calm');
      CREATE TABLE ${table} ${columnsOf(table)} ${table === 'parted' ? 'PARTITION BY RANGE (id)' : ''};
      ALTER TABLE ${table} ALTER body SET STORAGE EXTERNAL, ALTER data SET STORAGE EXTERNAL`,
  ).join(';')};
  ALTER TABLE complete REPLICA IDENTITY FULL;
  CREATE TABLE hidden.archive PARTITION OF parted FOR VALUES FROM (-10) TO (0);
  CREATE TABLE hidden.low PARTITION OF parted FOR VALUES FROM (0) TO (${ROWS});
  CREATE TABLE hidden.high PARTITION OF parted FOR VALUES FROM (${ROWS}) TO (1000);
  ${TABLES.map((table) => insert(table, `generate_series(-5, ${ROWS})`)).join(';')}`;

export function insert(table: string, id: number | string): string {
  return `INSERT INTO ${table} (id, n, at, body, data)
    SELECT ${id}, random(), now(), large(), large()::bytea ON CONFLICT DO NOTHING`;
}

/** Leaves the rows with negative keys alone, so that later writes cannot hide the loss of a change to them. */
function randomChange(random: Seeded, table: string): string {
  const rows = (count: number): string =>
    `id IN (SELECT id FROM ${table} WHERE id >= ${random.int(KEYS)} ORDER BY id LIMIT ${count})`;
  const id = random.int(KEYS);
  const largeValues = table === 'complete' ? '' : ', body = large(), data = large()::bytea';
  return random.pick([
    insert(table, id),
    insert(table, `generate_series(${id}, ${id + 1})`),
    `UPDATE ${table} SET n = n + 1, at = clock_timestamp() WHERE ${rows(4)}`,
    `UPDATE ${table} SET note = md5(random()::text), data = NULL, label = NULL WHERE ${rows(1)}`,
    `UPDATE ${table} SET ${random.pick(['body = large()', 'data = large()::bytea'])} WHERE ${rows(2)}`,
    `UPDATE ${table} SET id = ${id}${largeValues} WHERE ${rows(1)} AND NOT EXISTS (SELECT FROM ${table} WHERE id = ${id})`,
    `DELETE FROM ${table} WHERE ${rows(1)}`,
  ]);
}

export function randomChanges(random: Seeded, tables: readonly string[]): string {
  return Array.from({ length: 1 + random.int(3) }, () => {
    const change = randomChange(random, random.pick(tables));
    return random.chance(0.1) ? `SAVEPOINT s; ${change}; ROLLBACK TO s` : change;
  }).join(';');
}

export function randomEnd(random: Seeded): string {
  return random.chance(0.15) ? 'ROLLBACK' : 'COMMIT';
}
