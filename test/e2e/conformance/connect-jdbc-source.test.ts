/** The JDBC source on real servers. */
import { Buffer } from 'node:buffer';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { SourceRecord } from '../../../src/addons/connect/data/record.ts';
import { Decimal, type Struct } from '../../../src/addons/connect/data/value.ts';
import { type Properties, RetriableError, type SourceOffset } from '../../../src/addons/connect/plugin/plugin.ts';
import { WAIT } from '../../support/connect-worker.ts';
import { INSTALLED, useServer } from './support/jdbc-servers.ts';
import { sourceProblems, startSource } from './support/jdbc-source.ts';

const BY_ID = { mode: 'incrementing' };
const BY_TIME = { mode: 'timestamp', 'timestamp.column.name': 'at' };
const BY_BOTH = { ...BY_TIME, mode: 'timestamp+incrementing' };
const SEARCHING = { 'table.poll.interval.ms': '0' };
const NOON_MS = Date.UTC(2020, 0, 1, 12);

/** Returns the type and the value of each field. A question mark means optional. */
function fieldsOf({ value }: SourceRecord) {
  const { schema, values } = value as Struct;
  return schema.fields.map(({ schema: { name, type, optional, parameters = {} } }, at) => [
    [name?.split('.').at(-1) ?? type, ...Object.values(parameters)].join(' ') + (optional ? '?' : ''),
    values[at],
  ]);
}

for (const product of ['postgresql', 'mysql', 'mariadb'] as const) {
  describe.skipIf(!INSTALLED[product])(`the JDBC source on ${product}`, () => {
    const isPostgres = product === 'postgresql';
    const { sql, url, session, database } = useServer(
      product,
      isPostgres ? { timezone: 'UTC' } : { 'default-time-zone': '+00:00' },
    );
    const start = (config: Properties, stored?: SourceOffset[], speed?: number) =>
      startSource({ 'connection.url': url(), ...config }, stored, speed);
    const [id, time] = isPostgres ? ['serial', 'timestamp'] : ['int AUTO_INCREMENT', 'datetime'];
    const create = (name = 'items', digits = 6) =>
      sql(
        `CREATE TABLE ${name} (id ${id} PRIMARY KEY, at ${time}(${digits}) NOT NULL DEFAULT CURRENT_TIMESTAMP(${digits}))`,
      );
    const insert = (name = 'items') => `INSERT INTO ${name} (at) VALUES (DEFAULT)`;
    const partition = () => ({ protocol: '1', table: `${isPostgres ? 'public' : database()}.items` });

    it("follows the auto-increment column, with Confluent's topic, schema name and offsets", async () => {
      await create();
      await sql(insert());
      const source = await start({ ...BY_ID, 'topic.prefix': 'db-' });
      await source.untilIds(1);
      await sql(insert());
      await source.untilIds(1, 2);
      expect(source.records[1]).toMatchObject({
        topic: 'db-items',
        key: null,
        valueSchema: { name: 'items', optional: false },
      });
      expect(source.records[1]).toMatchObject({ sourcePartition: partition(), sourceOffset: { incrementing: 2n } });
      expect(source.warnings()).toBe('');
    });

    it.each([false, true])("continues from Confluent's offset in db.timezone (old partition: %s)", async (isOld) => {
      await create();
      await sql(`INSERT INTO items VALUES (1, '2020-01-01 20:00:00.123456'), (2, '2020-01-01 20:00:00.123456'),
        (3, '2020-01-01 20:00:00.123455'), (4, '2020-01-01 20:00:00.123457'), (5, '2999-01-01')`);
      const offset = { incrementing: 1n, timestamp: BigInt(NOON_MS + 123), timestamp_nanos: 123_456_000n };
      const source = await start({ ...BY_BOTH, 'db.timezone': 'Asia/Shanghai' }, [
        { partition: isOld ? { table: 'items' } : partition(), offset },
      ]);
      await source.untilIds(2, 4);
      expect(source.records[0]?.sourceOffset).toEqual({ ...offset, incrementing: 2n });
      await sql("UPDATE items SET at = '2021-01-01' WHERE id = 1");
      await source.untilIds(2, 4, 1);
    });

    it('advances the offset only with the last row of a time, whatever the batches and the limit are', async () => {
      await create();
      await sql(`INSERT INTO items (at) VALUES ${Array(40).fill("('2020-01-01 12:00:00')")}`);
      const source = await start({ ...BY_TIME, 'batch.max.rows': '7', 'query.suffix': 'LIMIT 10' });
      await expect.poll(() => source.records.length, WAIT).toBe(40);
      expect(source.records.map(({ sourceOffset }) => sourceOffset['timestamp'])).toEqual([
        ...Array(39).fill(0n),
        BigInt(NOON_MS),
      ]);
    });

    it.each([BY_ID, BY_TIME, BY_BOTH])('waits for a row that commits late in mode $mode', async (mode) => {
      await create();
      const slow = await session();
      await slow('BEGIN');
      await slow(insert());
      await sql(insert());
      const source = await start(mode, [], 100);
      await expect.poll(source.warnings, WAIT).toMatch(/waiting for the transaction of (process|connection) \d+/);
      await slow('COMMIT');
      await source.untilIds(1, 2);
      expect(source.warnings()).toBe('');
    });

    it.each(isPostgres ? [BY_ID] : [BY_ID, BY_TIME])(
      "does not wait for another table's writer in mode $mode",
      async (mode) => {
        await create();
        await create('other');
        const slow = await session();
        await slow('BEGIN');
        await slow(insert('other'));
        await sql(insert());
        const source = await start({ ...mode, 'table.whitelist': 'items' });
        await source.untilIds(1);
        expect(source.warnings()).toBe('');
      },
    );

    it('waits for every writer if the ids come from another table', async () => {
      await create('parents');
      await sql('CREATE TABLE items (id int PRIMARY KEY)');
      const slow = await session();
      await slow('BEGIN');
      await slow(insert('parents'));
      await sql(`${insert('parents')}; INSERT INTO items VALUES (2)`);
      const source = await start({ ...BY_ID, 'table.whitelist': 'items', 'incrementing.column.name': 'id' }, [], 100);
      await expect.poll(source.warnings, WAIT).toContain('waiting');
      await slow('INSERT INTO items VALUES (1)');
      await slow('COMMIT');
      await source.untilIds(1, 2);
    });

    it('does not wait with kts.late.commits=ignore', async () => {
      await create();
      const slow = await session();
      await slow('BEGIN');
      await slow(insert());
      await sql(insert());
      await (await start({ ...BY_ID, 'kts.late.commits': 'ignore' })).untilIds(2);
    });

    it('misses none of the rows that share a second, even if db.timezone is wrong', async () => {
      await create('items', 0);
      const source = await start({ ...BY_TIME, 'timestamp.delay.interval.ms': '-7200000' });
      const write = await session();
      let count = 0;
      for (; source.records.length === 0 || count % 50 > 0; count++) await write(insert());
      await expect.poll(() => source.records.length, WAIT).toBe(count);
    });

    it('reads a query with its own WHERE clause and two time columns', async () => {
      await create();
      await sql(`ALTER TABLE items ADD changed ${time}; INSERT INTO items VALUES (1, '2020-01-01', '2020-01-05'),
        (2, '2020-01-02', NULL), (3, '2020-01-03', NULL)`);
      const query = 'SELECT i.* FROM items i WHERE id < 3 -- no more';
      const source = await start({ ...BY_TIME, query, 'timestamp.column.name': 'CHANGED, at', 'topic.prefix': 'some' });
      await source.untilIds(2, 1);
      expect(source.records[0]).toMatchObject({
        topic: 'some',
        sourcePartition: { query: 'query' },
        valueSchema: { name: undefined },
      });
    });

    it('leaves the times of a repeated hour until both passes have ended', async () => {
      await create();
      await sql("INSERT INTO items VALUES (1, '2020-10-25 00:00'), (2, '2020-10-25 02:10')");
      // The source's limit is 02:30 in Paris, half an hour before the clocks go back.
      const delay = String(Date.now() - Date.parse('2020-10-25T00:30Z'));
      const source = await start({ ...BY_TIME, 'db.timezone': 'Europe/Paris', 'timestamp.delay.interval.ms': delay });
      await source.first();
      await sql("INSERT INTO items VALUES (3, '2020-10-25 00:10')");
      await source.untilIds(1, 3);
    });

    it('stores a start of now before the first row', async () => {
      await create();
      await sql("INSERT INTO items (at) VALUES ('2020-01-01')");
      const source = await start({ ...BY_TIME, 'timestamp.initial': '-1' });
      await expect.poll(() => source.offsets[0]?.offset['timestamp'], WAIT).toBeGreaterThan(NOON_MS);
      await sql(insert());
      await source.untilIds(2);
    });

    it('applies the same start of now to a table that appears later', async () => {
      await create('draft');
      const source = await start({ ...BY_TIME, 'timestamp.initial': '-1', 'table.whitelist': 'final', ...SEARCHING });
      await sql(`${insert('draft')}; ALTER TABLE draft RENAME TO final`);
      await source.untilIds(1);
    });

    it('makes a NOT NULL column optional once an outer join leaves it empty', async () => {
      await create();
      await sql(`${insert()}; ${insert()}; ${insert()}; CREATE TABLE notes (id int, n int NOT NULL);
        INSERT INTO notes VALUES (1, 7), (3, 9)`);
      const query = 'SELECT i.id, n FROM items i LEFT JOIN notes USING (id)';
      const source = await start({ ...BY_ID, query, 'incrementing.column.name': 'id', 'topic.prefix': 't' });
      await source.untilIds(1, 2, 3);
      expect(source.records.slice(1).map((record) => fieldsOf(record)[1])).toEqual([
        ['int32?', null],
        ['int32?', 9],
      ]);
    });

    it('reads all rows again in bulk mode, and finds new columns', async () => {
      await create();
      await sql(insert());
      const source = await start({ mode: 'bulk' });
      await source.first();
      await sql('ALTER TABLE items ADD n int DEFAULT 7');
      await expect.poll(() => source.values().at(-1)?.[2], WAIT).toBe(7);
    });

    it('warns of a listed table until it exists, and restarts if it is dropped', async () => {
      const config = { ...BY_ID, 'table.whitelist': 'later' };
      const waiting = await start({ ...config, ...SEARCHING });
      expect(waiting.warnings()).toContain("No table matches 'later'");
      await create('later');
      await sql(insert('later'));
      await waiting.untilIds(1);
      expect(waiting.warnings()).toBe('');
      const source = await start(config);
      await sql('DROP TABLE later');
      expect(await source.failure).toBeInstanceOf(RetriableError);
    });

    it('warns if the ids have fallen behind the offset', async () => {
      await create();
      await sql(insert());
      const source = await start(BY_ID, [{ partition: partition(), offset: { incrementing: 9n } }]);
      await expect.poll(source.warnings, WAIT).toContain('is 1, but only ids above 9 are read');
    });

    it('reports the rows that use an id again, also after the ids have passed the offset', async () => {
      await create();
      const add = (...ids: number[]) => sql(`INSERT INTO items VALUES ${ids.map((id) => `(${id}, DEFAULT)`)}`);
      await add(1);
      const source = await start(BY_ID, [{ partition: partition(), offset: { incrementing: 3n } }]);
      await expect.poll(source.warnings, WAIT).toContain('only ids above 3');
      await add(4);
      await source.untilIds(4);
      expect(source.skips).toEqual([]);
      await sql('DELETE FROM items WHERE id = 4');
      await expect.poll(source.warnings, WAIT).toContain('only ids above 4');
      await add(2, 3, 5);
      await source.untilIds(4, 5);
      expect([source.skips, source.warnings()]).toMatchObject([[{ count: 2, unit: 'row' }], '']);
    });

    it.each([
      [BY_ID, /^incrementing.column.name: .* no auto-increment column/],
      [{ ...BY_ID, 'incrementing.column.name': 'x' }, /has no column 'x'/],
      [{ ...BY_ID, 'incrementing.column.name': 'at' }, /needs an integer in column 'at'/],
      [BY_TIME, /^timestamp.column.name: .* validate.non.null=false/],
      [{ mode: 'bulk', query: 'SELECT x FROM items', 'topic.prefix': 't' }, /^query: .*column/],
      [{ mode: 'timestamp', 'timestamp.columns.mapping': '.*other:[at]' }, /exactly one entry/],
    ])('rejects %j at validation', async (config, message) => {
      await sql(`CREATE TABLE items (id int, at ${time})`);
      expect(await sourceProblems({ 'connection.url': url(), ...config })).toEqual([expect.stringMatching(message)]);
    });

    if (isPostgres) {
      it("maps the types as Confluent's source does, and warns of a column that it leaves out", async () => {
        await sql(`CREATE TYPE mood AS ENUM ('ok'); CREATE TABLE items AS SELECT 1::int2 a, 9007199254740993 b, true c, 0.1::real d,
          1.5::numeric(5,2) e, 2::numeric f, 'é'::text g, 'ok'::mood h, '{}'::jsonb i, '\\xff'::bytea j, date '2020-01-01' k,
          time '01:00:00.5' l, timestamptz '2020-01-01 13:00:00.0019+01' m, ARRAY[1] n; ALTER TABLE items ALTER a SET NOT NULL`);
        const source = await start({ mode: 'bulk' });
        expect(fieldsOf(await source.first())).toEqual([
          ...[
            ['int16', 1],
            ['int64?', 9007199254740993n],
            ['boolean?', true],
            ['float32?', Math.fround(0.1)],
          ],
          ...[
            ['Decimal 2 5?', new Decimal(150n, 2)],
            ['Decimal 127 0?', new Decimal(2n * 10n ** 127n, 127)],
          ],
          ...[
            ['string?', 'é'],
            ['string?', 'ok'],
            ['string?', '{}'],
            ['bytes?', Buffer.of(255)],
          ],
          ...[
            ['Date?', new Date('2020-01-01')],
            ['Time?', new Date(3_600_500)],
            ['Timestamp?', new Date(NOON_MS + 1)],
          ],
        ]);
        expect(source.warnings()).toContain("lack 'n'");
      });

      it.each([
        [{ 'numeric.mapping': 'best_fit' }, ['int16?', 'float64?', 'Decimal 2 30?']],
        [{ 'numeric.mapping': 'best_fit_eager_double' }, ['int16?', 'float64?', 'float64?']],
        [{ 'numeric.precision.mapping': 'true' }, ['int16?', 'Decimal 2 5?', 'Decimal 2 30?']],
        [
          { 'connector.class': 'io.aiven.connect.jdbc.JdbcSourceConnector' },
          ['Decimal 0?', 'Decimal 2?', 'Decimal 2?'],
        ],
      ])('maps numbers with %j', async (config, types) => {
        await sql('CREATE TABLE items AS SELECT 1::numeric(4) a, 1::numeric(5,2) b, 1::numeric(30,2) c');
        expect(fieldsOf(await (await start({ mode: 'bulk', ...config })).first()).map(([type]) => type)).toEqual(types);
      });

      it.each([
        ['id serial)', "SELECT nextval('items_id_seq')"],
        ['id int GENERATED BY DEFAULT AS IDENTITY)', "SELECT nextval('items_id_seq')"],
        ["id int NOT NULL DEFAULT nextval('shared'))", "SELECT nextval('shared')"],
        [
          'id serial) PARTITION BY HASH (id); CREATE TABLE part PARTITION OF items FOR VALUES WITH (MODULUS 1, REMAINDER 0)',
          'LOCK part IN ROW EXCLUSIVE MODE',
        ],
      ])('waits for a transaction that has used only a sequence or a partition (%#)', async (definition, statement) => {
        await sql(`CREATE SEQUENCE shared; CREATE TABLE items (${definition}; INSERT INTO items VALUES (2)`);
        const slow = await session();
        await slow(`BEGIN; ${statement}`);
        const source = await start(
          { ...BY_ID, 'table.whitelist': 'items', 'table.types': 'TABLE,PARTITIONED TABLE' },
          [],
          100,
        );
        await expect.poll(source.warnings, WAIT).toContain('waiting');
        await slow('INSERT INTO items VALUES (1); COMMIT');
        await source.untilIds(1, 2);
      });

      it("waits for another role's transaction that has taken its time but has not written yet", async () => {
        await create();
        await sql("CREATE ROLE reader LOGIN PASSWORD 'secret'; GRANT SELECT ON items TO reader");
        const slow = await session();
        await slow('BEGIN');
        await sql(insert());
        const source = await start({ ...BY_TIME, 'connection.url': `${url('reader')}&password=secret` }, [], 100);
        await expect.poll(source.warnings, WAIT).toContain('waiting');
        await slow(`${insert()}; COMMIT`);
        await source.untilIds(2, 1);
      });
      return;
    }

    it("maps the types as Confluent's source does", async () => {
      await sql(`CREATE TABLE items (a tinyint(1) NOT NULL, b int unsigned, c bigint, d decimal(5,2), e float, f text, g enum('x'),
        h json, i blob, j bit(1), k year, l date, m time(1), n timestamp(4) NULL, o varchar(5) CHARSET latin1 COLLATE latin1_bin);
        INSERT INTO items VALUES (1, 4000000000, 9007199254740993, -1.5, 0.1, '😀', 'x', '["é"]', X'ff00', 1, 2020, '2020-01-01',
        '01:00:00.5', '2020-01-01 12:00:00.0019', 'é')`);
      expect(fieldsOf(await (await start({ mode: 'bulk', 'numeric.mapping': 'best_fit' })).first())).toEqual([
        ...[
          ['int8', 1],
          ['int64?', 4000000000n],
          ['int64?', 9007199254740993n],
          ['Decimal 2 5?', new Decimal(-150n, 2)],
        ],
        ...[
          ['float32?', Math.fround(0.1)],
          ['string?', '😀'],
          ['string?', 'x'],
          ['string?', '["é"]'],
          ['bytes?', Buffer.of(255, 0)],
        ],
        ...[
          ['int8?', 1],
          ['Date?', new Date('2020-01-01')],
          ['Date?', new Date('2020-01-01')],
          ['Time?', new Date(3_600_500)],
        ],
        ...[
          ['Timestamp?', new Date(NOON_MS + 1)],
          ['string?', 'é'],
        ],
      ]);
    });

    it("warns of TIMESTAMP columns while db.timezone is not the server's zone", async () => {
      await sql(`CREATE TABLE items (at timestamp NULL); INSERT INTO items VALUES ('2020-01-01 12:00:00');
        CREATE TABLE plain (at datetime); SET GLOBAL time_zone = '+02:00'`);
      onTestFinished(async () => void (await sql("SET GLOBAL time_zone = '+00:00'")));
      const read = (table: string, config = {}) => start({ mode: 'bulk', 'table.whitelist': table, ...config });
      expect((await read('items')).warnings()).toMatch(/shifted.*\(\+02:00\); set db\.timezone/);
      // Each of these zones is at +02:00 for only a part of the year.
      for (const zone of ['Europe/Paris', 'Europe/Athens'])
        expect((await read('items', { 'db.timezone': zone })).warnings()).toContain('shifted');
      expect((await read('plain')).warnings()).toBe('');
      const source = await read('items', { 'db.timezone': '+02:00' });
      expect([fieldsOf(await source.first()), source.warnings()]).toEqual([[['Timestamp?', new Date(NOON_MS)]], '']);
    });

    it('fails on a zero date, unless the URL turns it into null', async () => {
      await sql("SET sql_mode = ''; CREATE TABLE items (d date NOT NULL); INSERT INTO items VALUES ('0000-00-00')");
      expect((await (await start({ mode: 'bulk' })).failure).message).toMatch(/column 'd'.*CONVERT_TO_NULL/);
      const source = await start({ mode: 'bulk', 'connection.url': `${url()}&zeroDateTimeBehavior=convertToNull` });
      expect(fieldsOf(await source.first())).toEqual([['Date?', null]]);
    });

    it('waits for a statement that has taken its time and is blocked', async () => {
      await create();
      const [holder, slow] = [await session(), await session()];
      await holder('CREATE TABLE other (n int)');
      await holder('LOCK TABLES other WRITE');
      await slow('BEGIN');
      const blocked = slow('INSERT INTO items (at) SELECT NOW(6) FROM (SELECT COUNT(*) FROM other) o');
      await expect.poll(() => sql('SHOW PROCESSLIST'), WAIT).toContainEqual(expect.stringContaining('metadata lock'));
      await sql(insert());
      const source = await start({ ...BY_TIME, 'table.whitelist': 'items' });
      await expect.poll(source.warnings, WAIT).toContain('waiting');
      await holder('UNLOCK TABLES');
      await blocked;
      await slow('COMMIT');
      await source.untilIds(2, 1);
    });

    it('does not wait for a long SELECT that starts with a comment', async () => {
      await create();
      await sql(insert());
      const report = await session();
      const running = report('/* report */ (SELECT SLEEP(600))').catch(() => {});
      const find = async () => (await sql('SHOW PROCESSLIST')).find((line) => line.includes('SLEEP(600)'));
      await expect.poll(find, WAIT).toBeDefined();
      const thread = (await find())?.split('|')[0];
      onTestFinished(async () => void (await Promise.all([sql(`KILL QUERY ${thread}`), running])));
      await (await start(BY_ID)).untilIds(1);
    });

    describe('without the PROCESS privilege', () => {
      const startReader = async (config: Properties) => {
        await sql(`CREATE USER IF NOT EXISTS reader@'127.0.0.1'; GRANT SELECT ON items TO reader@'127.0.0.1'`);
        return start({ ...config, 'connection.url': url('reader') }, [], 100);
      };
      const GRANT = "GRANT PROCESS ON *.* TO 'reader'@'127.0.0.1'";

      it.each([BY_ID, BY_TIME])(
        'waits for an uncommitted row in mode $mode, and does not warn otherwise',
        async (mode) => {
          await create();
          const slow = await session();
          await slow('BEGIN');
          await slow(insert());
          await sql(insert());
          const source = await startReader(mode);
          await expect
            .poll(source.warnings, WAIT)
            .toMatch(/waiting for a transaction that has written to table .*items/);
          await slow('COMMIT');
          await source.untilIds(1, 2);
          expect(source.warnings()).toBe('');
        },
      );

      it.each([BY_ID, BY_BOTH])('misses no row of concurrent writers in mode $mode, unless it warns', async (mode) => {
        await create();
        await sql(`CREATE USER IF NOT EXISTS reader@'127.0.0.1'; GRANT SELECT ON items TO reader@'127.0.0.1'`);
        const source = await start({ ...mode, 'connection.url': url('reader') });
        const write = async (seconds: number) => {
          const writer = await session();
          for (let round = 0; round < 30; round++) {
            const end = round % 5 === 0 ? 'ROLLBACK' : 'COMMIT';
            for (const statement of ['BEGIN', insert(), `DO SLEEP(${seconds})`, end]) await writer(statement);
          }
        };
        await Promise.all([0.005, 0.02, 0.05, 0.08].map(write));
        await sql(insert());
        const ids = (await sql('SELECT id FROM items')).map(Number);
        const read = () => source.values().map(([id]) => Number(id));
        await expect.poll(read, WAIT).toContain(Math.max(...ids));
        expect(ids).toEqual(expect.arrayContaining(read()));
        if (source.warnings() === '') expect(read()).toHaveLength(ids.length);
        else expect(source.warnings()).toContain(GRANT);
      });

      it('reads a table that is never idle, and says what it may miss', async () => {
        await create();
        await sql(insert());
        await (await session())('LOCK TABLES items READ');
        const source = await startReader(BY_ID);
        await source.untilIds(1);
        expect(source.warnings()).toContain(GRANT);
      });

      it.each([BY_ID, BY_TIME])('logs once what mode $mode may miss', async (mode) => {
        await create();
        const source = await startReader({ ...mode, ...SEARCHING });
        await sql(insert());
        await source.untilIds(1);
        await sql(insert());
        await source.untilIds(1, 2);
        expect(source.logged).toEqual(mode === BY_TIME ? [expect.stringContaining(GRANT)] : []);
      });

      it('says what a query may miss', async () => {
        await create();
        await sql(insert());
        const source = await startReader({ ...BY_TIME, query: 'SELECT * FROM items', 'topic.prefix': 't' });
        await source.untilIds(1);
        expect(source.warnings()).toContain(GRANT);
      });
    });
  });
}
