/** The PostgreSQL source against a real server: resuming, the slot, the publication, and failures. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { postgresSource } from '../../../src/connect/connectors/postgres/postgres-source.ts';
import { jsonConverter } from '../../../src/connect/converters/json/json-converter.ts';
import type { SourcePosition, SourceRecord } from '../../../src/connect/data/record.ts';
import { valueText } from '../../../src/connect/data/value-text.ts';
import { parseConfig } from '../../../src/connect/plugin/config.ts';
import { type Properties, RetriableError } from '../../../src/connect/plugin/plugin.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { certificate, certificatePath } from '../../support/certificates/certificates.ts';
import { HAS_POSTGRES, Postgres } from '../../support/postgres.ts';
import { sourceConfig, startSource, summary, valueAtPath } from './support/postgres-source.ts';

const WAIT = { timeout: 120_000, interval: 20 };
const CONTEXT = { runtime: nodeRuntime, logger: SILENT_LOGGER };
const TABLE = 'CREATE TABLE t (id int PRIMARY KEY, v text);';
/** Far more than the socket's buffers hold. */
const FLOOD = "INSERT INTO t SELECT i, repeat('x', 1000) FROM generate_series(1, 30000) i";

describe.skipIf(!HAS_POSTGRES)('the PostgreSQL source', () => {
  let postgres: Postgres;

  beforeAll(async () => {
    const { cert, key = '' } = certificate('node');
    const files = { 'server.crt': cert, 'server.key': key };
    postgres = await Postgres.start({ ssl: 'on', shared_buffers: '16MB' }, files);
  });
  afterAll(() => postgres.close());

  async function setUp(tables = TABLE, settings: Properties = {}) {
    const name = await postgres.createDatabase();
    const run = (sql: string) => postgres.query(sql, name);
    await run(tables);
    const config = { ...sourceConfig(postgres, name), ...settings };
    const slot = async (column: string) =>
      (await run(`SELECT ${column} FROM pg_replication_slots WHERE slot_name = '${name}'`))[0]?.[0];
    const start = (stored: SourcePosition | null = null, more: Properties = {}) =>
      startSource({ ...config, ...more }, stored);
    const untilActive = (isActive: boolean) => expect.poll(() => slot('active'), WAIT).toBe(isActive ? 't' : 'f');
    return {
      name,
      run,
      config,
      start,
      confirmedLsn: async () => BigInt((await slot("confirmed_flush_lsn - '0/0'")) ?? 0),
      untilActive,
      /** Returns a source whose snapshot is finished. */
      async streaming() {
        const source = await start();
        while (source.offset?.['lsn_commit'] === undefined) await source.poll();
        await source.poll();
        await untilActive(true);
        return source;
      },
    };
  }

  /** Returns the offset of a connector that has stopped after its snapshot. */
  async function stopped(database: Awaited<ReturnType<typeof setUp>>): Promise<SourcePosition | null> {
    const source = await database.streaming();
    await source.stop();
    await database.untilActive(false);
    return source.offset;
  }

  const isLast = (record: SourceRecord): boolean => valueAtPath(record, 'after.id') === 99;
  const summaries = (records: readonly SourceRecord[]): string[] => records.map(summary);
  const briefly = (records: readonly SourceRecord[]): string =>
    summaries(records)
      .join(' ')
      .replace(/Struct|id=/g, '');

  it.for(['false', 'true'])('resumes exactly after every record, with transaction metadata %s', async (metadata) => {
    const settings = {
      'provide.transaction.metadata': metadata,
      'skipped.operations': 'none',
      'database.sslmode': 'disable',
    };
    const database = await setUp(`${TABLE} CREATE TABLE u (id int PRIMARY KEY)`, settings);
    const offset = await stopped(database);
    const early = await postgres.connect(database.name);
    await early.query('BEGIN; INSERT INTO t VALUES (10)');
    await database.run("COPY t (id) FROM PROGRAM 'seq 3'");
    await early.query(
      "UPDATE t SET id = 11 WHERE id = 10; SELECT pg_logical_emit_message(true, 'in', ''); DELETE FROM t WHERE id = 2; COMMIT",
    );
    await early.close();
    await database.run("SELECT pg_logical_emit_message(false, 'out', '')");
    await database.run('UPDATE t SET id = 4 WHERE id = 3; TRUNCATE t, u; INSERT INTO t VALUES (99)');
    const after = async (stored: SourcePosition | null): Promise<SourceRecord[]> => {
      const source = await database.start(stored);
      return source.until(isLast).finally(source.stop);
    };
    const described = (records: readonly SourceRecord[]): string[] =>
      records.map(
        (record) =>
          `${record.topic} ${summary(record)} ${valueText(null, record.topic.endsWith('transaction') ? record.value : valueAtPath(record, 'transaction'))}`,
      );
    const all = await after(offset);
    expect(
      summaries(all)
        .filter((text) => !/BEGIN|END/.test(text))
        .join(' ')
        .replace(/Struct|id=|prefix=/g, ''),
    ).toBe(
      'c {1} c {2} c {3} c {10} d {10} tombstone {10} c {11} m {in} d {2} tombstone {2} m {out} d {3} tombstone {3} c {4} t null t null c {99}',
    );
    for (const [index, { sourceOffset }] of all.slice(0, -1).entries()) {
      expect(described(await after(sourceOffset))).toEqual(described(all.slice(index + 1)));
    }
  });

  it('joins the snapshot and the stream without a gap or a duplicate while rows are written', async () => {
    const database = await setUp();
    const writer = await postgres.connect(database.name);
    let count = 0;
    const write = () => writer.query(`INSERT INTO t VALUES (${100 + count++})`);
    await write();
    let isStarted = false;
    const starting = database.start().finally(() => (isStarted = true));
    while (!isStarted) await write();
    await writer.query('INSERT INTO t VALUES (99)');
    await writer.close();
    const ids = (await (await starting).until(isLast)).map((record) => valueAtPath(record, 'after.id'));
    expect(ids).toEqual([...Array.from({ length: count }, (_, i) => 100 + i), 99]);
  });

  it.for(['an offset', 'no offset'])(
    'repeats an interrupted snapshot with %s, after the deletes since',
    async (kind) => {
      const database = await setUp(`${TABLE} INSERT INTO t VALUES (1), (2), (3)`);
      const first = await database.start();
      const [, second] = await first.take(2);
      await first.stop();
      await database.run('DELETE FROM t WHERE id = 1; UPDATE t SET id = 4 WHERE id = 2');
      const stored = kind === 'an offset' ? (second?.sourceOffset ?? null) : null;
      if (stored)
        await expect(database.start(stored, { 'snapshot.mode': 'no_data' })).rejects.toThrow('was interrupted');
      const source = await database.start(stored);
      await database.run('INSERT INTO t VALUES (99)');
      const records = await source.until(isLast);
      expect(briefly(records)).toBe('d {1} tombstone {1} d {2} tombstone {2} r {3} r {4} c {99}');
      expect(records.map(({ sourceOffset }) => 'snapshot' in sourceOffset)).toEqual([
        true,
        true,
        true,
        true,
        true,
        false,
        false,
      ]);
    },
  );

  it('advances the slot only to what Kafka has acknowledged, also while the captured tables are idle', async () => {
    const database = await setUp(`${TABLE} CREATE TABLE other (id int PRIMARY KEY)`, {
      'table.include.list': 'public.t',
      'publication.autocreate.mode': 'filtered',
    });
    const source = await database.streaming();
    const start = await database.confirmedLsn();
    await database.run('INSERT INTO t VALUES (1)');
    await source.take(1);
    const [[written] = []] = await database.run(
      "INSERT INTO other VALUES (1) RETURNING pg_current_wal_insert_lsn() - '0/0'",
    );
    while (BigInt(source.offset?.['lsn_commit'] ?? 0) <= BigInt(written ?? 0)) await source.poll();
    expect(await database.confirmedLsn()).toBe(start);
    await source.acknowledge(source.offset);
    await expect.poll(database.confirmedLsn, WAIT).toBe(source.offset?.['lsn_commit']);
  });

  it('advances an idle slot from an offset that names a transaction which is already complete', async () => {
    const database = await setUp(`${TABLE} CREATE TABLE other (id int PRIMARY KEY)`, {
      'table.include.list': 'public.t',
      'publication.autocreate.mode': 'filtered',
      'heartbeat.interval.ms': '10',
    });
    const stored = { ...(await stopped(database)), messageType: 'INSERT', txId: 3n };
    const source = await database.start(stored);
    await database.run('INSERT INTO other VALUES (1)');
    const end = BigInt((await database.run("SELECT pg_current_wal_flush_lsn() - '0/0'"))[0]?.[0] ?? 0);
    await source.until(({ sourceOffset }) => BigInt(sourceOffset['lsn_commit'] ?? 0) >= end);
    await source.stop();
    await database.run('INSERT INTO t VALUES (99)');
    await (await database.start(source.offset)).until(isLast);
  });

  it('lets PostgreSQL shut down cleanly before Kafka has acknowledged everything, and loses nothing', async () => {
    const database = await setUp();
    const source = await database.streaming();
    const offset = source.offset;
    await source.acknowledge(offset);
    await database.run('INSERT INTO t VALUES (1)');
    await source.take(1);
    await postgres.stop('clean');
    await expect(source.take(1)).rejects.toThrow(RetriableError);
    await expect(database.start(offset)).rejects.toThrow(RetriableError);
    await postgres.restart();
    expect(summaries(await (await database.start(offset)).take(1))).toEqual(['c Struct{id=1}']);
  });

  it('releases the connection while nobody polls, and then continues exactly', async () => {
    const database = await setUp(TABLE, { 'database.sslmode': 'disable' });
    await database.run(`ALTER DATABASE ${database.name} SET wal_sender_timeout = '1s'`);
    // The task reads the timeout at its start, and opens the stream later, so the server never enforces it.
    const source = await database.start();
    await database.run(`ALTER DATABASE ${database.name} RESET wal_sender_timeout; ${FLOOD}`);
    const records = await source.take(1);
    await database.untilActive(false);
    records.push(...(await source.take(29_999)));
    expect(records.filter((record, i) => valueAtPath(record, 'after.id') !== i + 1)).toEqual([]);
  });

  it('reports a connection that is lost during the snapshot as retriable', async () => {
    const database = await setUp(TABLE + FLOOD);
    const source = await database.start();
    await source.take(1);
    await database.run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE 'COPY%'");
    await expect(source.take(29_999)).rejects.toThrow(RetriableError);
    expect(source.offset).toMatchObject({ snapshot_completed: false });
  });

  it('fails if the slot is beyond the offset, is lost, or was created again', async () => {
    const database = await setUp();
    const offset = await stopped(database);
    await database.run('INSERT INTO t VALUES (1)');
    await database.run(`SELECT pg_replication_slot_advance('${database.name}', pg_current_wal_lsn())`);
    await expect(database.start(offset)).rejects.toThrow(/is at .*, beyond the stored offset/);
    await expect(database.start({ lsn: 1n << 50n })).rejects.toThrow('beyond the end of the WAL');
    const trusting = await database.start(offset, { 'offset.mismatch.strategy': 'trust_slot' });
    await database.run('INSERT INTO t VALUES (2)');
    expect(summaries(await trusting.take(1))).toEqual(['c Struct{id=2}']);
    await trusting.stop();
    await database.untilActive(false);
    await database.run(`SELECT pg_drop_replication_slot('${database.name}')`);
    await expect(database.start(offset)).rejects.toThrow('no longer exists');
    const again = await database.start(offset, { 'snapshot.mode': 'when_needed' });
    expect(summaries(await again.take(2))).toEqual(['r Struct{id=1}', 'r Struct{id=2}']);
    expect(again.warnings).toEqual([expect.stringContaining('taking a new snapshot')]);
    await again.stop();
    await expect(database.start(offset)).rejects.toThrow('beyond the stored offset');
  });

  it('does not create a publication that would break UPDATE and DELETE', async () => {
    const database = await setUp(`${TABLE} CREATE TABLE log (line text)`);
    await expect(database.start()).rejects.toThrow('publishing public.log would make UPDATE and DELETE fail');
    const filtered = { 'publication.autocreate.mode': 'filtered' };
    await expect(database.start(null, filtered)).rejects.toThrow('publishing public.log');
    await expect(database.start(null, { ...filtered, 'table.include.list': 'x' })).rejects.toThrow('no table matches');
    await expect(database.start(null, { 'publication.autocreate.mode': 'disabled' })).rejects.toThrow('does not exist');
    await (await database.start(null, { ...filtered, 'table.include.list': 'public.t' })).stop();
    await database.run('DELETE FROM log; ALTER TABLE log REPLICA IDENTITY FULL');
    const second = await database.start(null, { ...filtered, 'table.include.list': 'public.log' });
    expect(second.warnings).toEqual([expect.stringContaining('also has public.t;')]);
    expect(await database.run('SELECT tablename FROM pg_publication_tables ORDER BY 1')).toEqual([['log'], ['t']]);
  });

  it('fails if the publication was missing for a change', async () => {
    const database = await setUp();
    const source = await database.streaming();
    await database.run('DROP PUBLICATION dbz_publication');
    await database.run('INSERT INTO t VALUES (1)');
    await database.run('CREATE PUBLICATION dbz_publication FOR ALL TABLES');
    await database.run('INSERT INTO t VALUES (99)');
    await expect(source.until(isLast)).rejects.toThrow(/publication .dbz_publication. (?:no longer|does not) exist/);
  });

  it('needs no permission for the published tables that it does not capture', async () => {
    const database = await setUp(`${TABLE} INSERT INTO t VALUES (1); CREATE SCHEMA hr; CREATE TABLE hr.pay (id int);
      CREATE USER capture REPLICATION PASSWORD 'x'; GRANT SELECT ON t TO capture;
      CREATE PUBLICATION dbz_publication FOR ALL TABLES`);
    const user = { 'database.user': 'capture', 'database.password': 'x' };
    const source = await database.start(null, { ...user, 'table.include.list': 'public.t' });
    expect(summaries(await source.take(1))).toEqual(['r Struct{id=1}']);
  });

  it("warns that a snapshot ignores the publication's row filter", async () => {
    const database = await setUp(`${TABLE} CREATE PUBLICATION dbz_publication FOR TABLE t WHERE (id > 10)`);
    expect((await database.start()).warnings).toEqual([expect.stringContaining('ignores the row filter')]);
  });

  it("reads a child table's rows only under the child's name", async () => {
    const database = await setUp(`${TABLE} CREATE TABLE child (PRIMARY KEY (id)) INHERITS (t);
      INSERT INTO child VALUES (1); INSERT INTO t VALUES (99)`);
    const topics = (await (await database.start()).until(isLast)).map(({ topic }) => topic.split('.').at(-1));
    expect(topics).toEqual(['child', 't']);
  });

  it('keeps every change of a table that a later snapshot leaves out', async () => {
    const database = await setUp(`${TABLE} CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (1)`);
    const first = await database.streaming();
    await database.run('INSERT INTO u VALUES (7)');
    // Kafka has this record, but the slot has not advanced yet.
    const offset = (await first.take(2))[1]?.sourceOffset ?? null;
    await first.stop();
    await database.untilActive(false);
    await database.run('DELETE FROM u WHERE id = 1; INSERT INTO u VALUES (1), (2); INSERT INTO t VALUES (99)');
    const settings = { 'snapshot.mode': 'always', 'snapshot.include.collection.list': 'public.t' };
    expect(briefly(await (await database.start(offset, settings)).until(isLast))).toBe(
      'd {1} tombstone {1} c {1} c {2} r {99}',
    );
  });

  it('repeats a failed snapshot once the bad values are corrected or deleted', async () => {
    const database = await setUp(`CREATE TABLE t (id int PRIMARY KEY, n numeric(5, 2) NOT NULL);
      ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1, 'NaN'), (99, 'NaN')`);
    const first = await database.start();
    await expect(first.until(isLast)).rejects.toThrow('cannot convert a value of public.t.n');
    await first.stop();
    await database.run('DELETE FROM t WHERE id = 1; UPDATE t SET n = 1');
    expect(briefly(await (await database.start()).until(isLast))).toBe('d {1} tombstone {1} r {99}');
  });

  it('makes up no key if the replica identity lacks it', async () => {
    const database = await setUp(`CREATE TABLE t (id int PRIMARY KEY, v text NOT NULL UNIQUE);
      ALTER TABLE t REPLICA IDENTITY USING INDEX t_v_key`);
    const source = await database.streaming();
    await database.run("INSERT INTO t VALUES (5, 'a'); UPDATE t SET v = 'b'; DELETE FROM t");
    const records = await source.take(4);
    expect(briefly(records)).toBe('c {5} u {5} d null tombstone null');
    // A converter rejects null for a required schema.
    expect(records.slice(2).map(({ keySchema }) => keySchema)).toEqual([null, null]);
    expect(source.warnings).toEqual([expect.stringContaining("outside the table's replica identity")]);
  });

  it('fails if PostgreSQL does not send a column of the primary key, until another key is chosen', async () => {
    const database = await setUp(
      'CREATE TABLE t (id int, v text, k text GENERATED ALWAYS AS (lower(v)) STORED, PRIMARY KEY (id, k))',
    );
    const offset = await stopped(database);
    await database.run("INSERT INTO t VALUES (99, 'A')");
    const first = await database.start(offset);
    await expect(first.until(isLast)).rejects.toThrow('has a generated column in its primary key');
    await first.stop();
    await database.untilActive(false);
    const second = await database.start(offset, { 'message.key.columns': 'public.t:id,v' });
    expect(briefly(await second.until(isLast))).toBe('c {99,v=A}');
  });

  it('warns about a key that is not unique or no longer known', async () => {
    const database = await setUp(`${TABLE} ALTER TABLE t REPLICA IDENTITY FULL;
      CREATE TABLE u (id int, b bool); CREATE UNIQUE INDEX ON u (id) WHERE b; ALTER TABLE u REPLICA IDENTITY FULL`);
    const offset = await stopped(database);
    await database.run('INSERT INTO t VALUES (1); INSERT INTO u VALUES (99); ALTER TABLE t RENAME id TO t_id');
    const source = await database.start(offset);
    await source.until(isLast);
    expect(source.warnings).toEqual([
      expect.stringContaining('public.t has changes without a key'),
      expect.stringContaining('public.u has a partial unique index'),
    ]);
  });

  it('fails if the publication is lost', async () => {
    const database = await setUp();
    const offset = await stopped(database);
    await database.run('DROP PUBLICATION dbz_publication');
    await expect(database.start(offset)).rejects.toThrow("publication 'dbz_publication' no longer exists");
  });

  it('keeps NULL in a column with a default, and marks an unchanged TOAST value', async () => {
    const database = await setUp(
      "CREATE TABLE t (id int PRIMARY KEY, v text DEFAULT 'd', big text); ALTER TABLE t ALTER big SET STORAGE EXTERNAL",
    );
    const source = await database.streaming();
    await database.run("INSERT INTO t VALUES (1, NULL, repeat('x', 9000)); UPDATE t SET v = NULL");
    await database.run('ALTER TABLE t REPLICA IDENTITY FULL; UPDATE t SET v = NULL');
    const [, update, full] = (await source.take(3)) as [SourceRecord, SourceRecord, SourceRecord];
    const config = parseConfig(jsonConverter.config, { 'replace.null.with.default': 'false' });
    const json = await jsonConverter
      .create(config, { ...CONTEXT, role: 'value' })
      .encode('', { schema: update.valueSchema, value: update.value });
    expect(JSON.parse(String(json)).payload.after).toEqual({ id: 1, v: null, big: '__debezium_unavailable_value' });
    expect(valueAtPath(full, 'after.big')).toBe('x'.repeat(9000));
  });

  it('fails instead of writing null for an unchanged TOAST value whose type has no placeholder', async () => {
    const database = await setUp(
      'CREATE TABLE t (id int PRIMARY KEY, n numeric[]); ALTER TABLE t ALTER n SET STORAGE EXTERNAL',
    );
    const source = await database.streaming();
    await database.run('INSERT INTO t VALUES (1, array_fill(1.5, ARRAY[900])); UPDATE t SET id = id');
    await expect(source.take(2)).rejects.toThrow('unchanged TOAST value of public.t.n');
    await source.stop();
    // After a reset of the offsets, the update is still in the slot.
    expect(summaries(await (await database.start()).take(1))).toEqual(['r Struct{id=1}']);
  });

  it('uses the definition that a table had at the time of each change', async () => {
    const database = await setUp(
      "CREATE TYPE e AS ENUM ('a'); CREATE TABLE t (id int PRIMARY KEY, v text, e e); CREATE TABLE gone (id int PRIMARY KEY)",
    );
    const offset = await stopped(database);
    await database.run('INSERT INTO t VALUES (1); INSERT INTO gone VALUES (2); DROP TABLE gone');
    await database.run(
      "UPDATE t SET v = 'v'; ALTER TABLE t ALTER v SET NOT NULL, DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (v)",
    );
    await database.run("INSERT INTO t VALUES (3, 'w')");
    const source = await database.start(offset);
    const records = await source.take(4);
    expect(summaries(records)).toEqual(['c Struct{id=1}', 'c Struct{id=2}', 'u Struct{id=1}', 'c Struct{v=w}']);
    expect(valueAtPath(records[0] as SourceRecord, 'after.v')).toBeNull();
    await database.run("ALTER TYPE e ADD VALUE 'b'");
    await database.run("INSERT INTO t VALUES (4, 'x', 'b')");
    expect(JSON.stringify((await source.take(1))[0]?.valueSchema)).toContain('"allowed":"a,b"');
  });

  it("does not depend on the database's output formats", async () => {
    const database = await setUp(
      'CREATE TABLE t (id int PRIMARY KEY, z timestamptz, d date, i interval, b bytea, f float8)',
    );
    const formats = [
      "DateStyle = 'German'",
      "TimeZone = 'Asia/Kathmandu'",
      "IntervalStyle = 'sql_standard'",
      "bytea_output = 'escape'",
      'extra_float_digits = -10',
    ];
    for (const format of formats) await database.run(`ALTER DATABASE ${database.name} SET ${format}`);
    await database.run(
      "INSERT INTO t VALUES (1, '2026-01-02 03:04:05.678901Z', '2026-01-02', '1 day -0.000249s', '\\x00ff', 0.1234567890123)",
    );
    const source = await database.start();
    await database.run('UPDATE t SET id = id');
    for (const record of await source.take(2)) {
      const values = ['z', 'd', 'i', 'b', 'f'].map((name) => valueAtPath(record, `after.${name}`));
      expect(values).toEqual([
        '2026-01-02T03:04:05.678901Z',
        20_455,
        86_399_999_751n,
        Buffer.of(0, 255),
        0.1234567890123,
      ]);
    }
  });

  it('reports values and types that the schema cannot hold', async () => {
    const database = await setUp(
      "CREATE TABLE t (id int PRIMARY KEY, n numeric, b box); INSERT INTO t VALUES (1, 'NaN')",
      { 'snapshot.mode': 'initial_only' },
    );
    await expect((await database.start()).take(1)).rejects.toThrow('column public.t.b has the type box');
    const excluded = { 'column.exclude.list': 'public.t.b' };
    const source = await database.start(null, excluded);
    expect(valueAtPath((await source.take(1))[0] as SourceRecord, 'after.n')).toBeNull();
    expect(source.warnings).toEqual([expect.stringContaining('public.t.n: NaN needs decimal.handling.mode=string')]);
    const strict = await database.start(null, { ...excluded, 'event.converting.failure.handling.mode': 'fail' });
    await expect(strict.take(1)).rejects.toThrow('cannot convert a value of public.t.n');
  });

  it('follows the snapshot modes and overrides', async () => {
    const database = await setUp(`${TABLE} INSERT INTO t VALUES (1), (2)`);
    const key = 'snapshot.select.statement.overrides';
    const once = await database.start(null, {
      'snapshot.mode': 'initial_only',
      [key]: 'public.t',
      [`${key}.public.t`]: 'SELECT * FROM t WHERE id > 1;',
    });
    expect(summaries(await once.take(1))).toEqual(['r Struct{id=2}']);
    expect(await database.confirmedLsn()).toBe(0n);
    const source = await database.start(null, { 'snapshot.mode': 'no_data' });
    await database.run('INSERT INTO t VALUES (3)');
    expect(summaries(await source.take(1))).toEqual(['c Struct{id=3}']);
    await source.stop();
    const always = await database.start(source.offset, { 'snapshot.mode': 'always' });
    expect(summaries(await always.take(3))).toEqual(['r Struct{id=1}', 'r Struct{id=2}', 'r Struct{id=3}']);
  });

  it('writes heartbeats and runs their query', async () => {
    const database = await setUp(TABLE, {
      'heartbeat.interval.ms': '10',
      'heartbeat.action.query': 'INSERT INTO t VALUES (99) ON CONFLICT DO NOTHING',
    });
    const [first] = await (await database.start()).until(isLast);
    expect(first).toMatchObject({ topic: `__debezium-heartbeat.${database.name}`, key: { values: [database.name] } });
  });

  it('authenticates with SCRAM, verifies TLS, and names what is missing', async () => {
    const database = await setUp(`${TABLE} INSERT INTO t VALUES (1); CREATE USER reader PASSWORD 'se cret'`, {
      'database.user': 'reader',
      'database.password': 'se cret',
    });
    const problems = async (more: Properties = {}) => {
      const found = await postgresSource.validate?.(
        parseConfig(postgresSource.config, { ...database.config, ...more }),
        CONTEXT,
      );
      return found?.map(({ key, message }) => `${key}: ${message}`).join();
    };
    expect(await problems({ 'database.dbname': 'none', 'database.user': 'postgres' })).toMatch(/^database.dbname: /);
    expect(await problems({ 'database.password': 'wrong' })).toMatch(
      /^database.password: .*password authentication failed for user "reader"$/,
    );
    expect(await problems()).toContain('needs CONNECT and REPLICATION');
    await database.run('ALTER USER reader REPLICATION');
    expect(await problems({ 'database.sslmode': 'verify-full' })).toContain('certificate');
    const ca = { 'database.sslrootcert': certificatePath('authority.pem') };
    expect(await problems({ ...ca, 'database.sslmode': 'verify-full' })).toBe('');
    await expect(database.start()).rejects.toThrow('have an owner set up the publication');
    await database.run('CREATE PUBLICATION dbz_publication FOR TABLE t');
    await expect(database.start()).rejects.toThrow('permission denied for table t');
    await database.run('GRANT SELECT ON t TO reader; ALTER TABLE t ENABLE ROW LEVEL SECURITY');
    await expect(database.start()).rejects.toThrow('row-level security');
  });

  it('fails if PostgreSQL has invalidated the slot', async () => {
    const database = await setUp();
    const offset = await stopped(database);
    await database.run("ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'");
    onTestFinished(async () => void (await database.run('ALTER SYSTEM RESET max_slot_wal_keep_size')));
    await database.run('SELECT pg_reload_conf()');
    const status = async () => {
      await database.run("SELECT pg_logical_emit_message(true, '', ''), pg_switch_wal()");
      await database.run('CHECKPOINT');
      return database.run(`SELECT wal_status FROM pg_replication_slots WHERE slot_name = '${database.name}'`);
    };
    await expect.poll(status, WAIT).toEqual([['lost']]);
    await expect(database.start(offset)).rejects.toThrow('has invalidated replication slot');
    await database.run('INSERT INTO t VALUES (1)');
    expect(summaries(await (await database.start()).take(1))).toEqual(['r Struct{id=1}']);
  });
});
