/**
 * A worker copies tables under load through the PostgreSQL source and the JDBC sink, while the worker, the broker and
 * PostgreSQL are killed. KTS_TEST_DRILL_SECONDS repeats the kills for that long, and KTS_TEST_SEED varies the load.
 */
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import type { Database } from '../../../src/connect/connectors/database/database.ts';
import { RetriableError } from '../../../src/connect/plugin/plugin.ts';
import { COPY } from '../../connect/connectors/jdbc/support/records.ts';
import { KTS, quickWorker, spawnWorker, WAIT } from '../../support/connect-worker.ts';
import { HAS_POSTGRES, Postgres } from '../../support/postgres.ts';
import { makeHome, startNode } from './support/node.ts';

const SEED = process.env['KTS_TEST_SEED'] ?? '1';
const DURATION_MS = Number(process.env['KTS_TEST_DRILL_SECONDS'] ?? 0) * 1000;
const LOAD_PAUSE_MS = 10;
/** The transactions around each kill. The limit keeps the copy from falling ever further behind on a slow machine. */
const ROUND_TRANSACTIONS = DURATION_MS > 0 ? 300 : 40;
const TABLES = ['partial', 'complete'];

/** `partial` sends the TOAST placeholder, so its key changes also set the large values. `complete` sends whole rows. */
const SCHEMA = `
  CREATE FUNCTION large() RETURNS text LANGUAGE sql AS 'SELECT repeat(md5(random()::text), 200)';
  CREATE TABLE partial (id bigint PRIMARY KEY, n numeric(20,4), note text, at timestamptz, body text NOT NULL, data bytea);
  ALTER TABLE partial ALTER body SET STORAGE EXTERNAL, ALTER data SET STORAGE EXTERNAL;
  CREATE TABLE complete (LIKE partial INCLUDING ALL);
  ALTER TABLE complete REPLICA IDENTITY FULL;
  CREATE TABLE marks (id int PRIMARY KEY);
  INSERT INTO partial SELECT id, 0, NULL, now(), large(), large()::bytea FROM generate_series(1, 100) id;
  INSERT INTO complete SELECT * FROM partial;
  INSERT INTO marks VALUES (0)`;

const SOURCE = {
  'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
  'database.hostname': '127.0.0.1',
  'database.user': 'postgres',
  'database.dbname': 'postgres',
  'plugin.name': 'pgoutput',
  'topic.prefix': 'shop',
  'topic.creation.default.partitions': '1',
  'topic.creation.default.replication.factor': '1',
  'topic.creation.groups': 'wide',
  'topic.creation.wide.include': '.*(partial|complete)',
  'topic.creation.wide.partitions': '3',
};

const WORKER = {
  'offset.flush.interval.ms': '300',
  'session.timeout.ms': '2000',
  'heartbeat.interval.ms': '300',
  'consumer.session.timeout.ms': '10000',
  'consumer.heartbeat.interval.ms': '300',
  'consumer.metadata.max.age.ms': '500',
};

function randomChange(random: Seeded): string {
  const table = random.pick(TABLES);
  const some = `id IN (SELECT id FROM ${table} ORDER BY random() LIMIT ${1 + random.int(3)})`;
  const newId = random.int(200);
  const isFree = `NOT EXISTS (SELECT FROM ${table} WHERE id = ${newId})`;
  const largeValues = table === 'partial' ? ', body = large(), data = large()::bytea' : '';
  const insert = `INSERT INTO ${table} SELECT ${newId}, random(), 'new', now(), large(), large()::bytea WHERE ${isFree}`;
  const one = `id = (SELECT id FROM ${table} ORDER BY random() LIMIT 1)`;
  return random.pick([
    insert,
    `UPDATE ${table} SET n = n + 1, at = clock_timestamp() WHERE ${some}`,
    `UPDATE ${table} SET note = nullif(md5(random()::text), note), data = NULL WHERE ${one}`,
    `UPDATE ${table} SET ${random.pick(['body = large()', 'data = large()::bytea'])} WHERE ${some}`,
    `UPDATE ${table} SET id = ${newId}${largeValues} WHERE ${one} AND ${isFree}`,
    `DELETE FROM ${table} WHERE ${one} AND (SELECT count(*) FROM ${table}) > 90`,
  ]);
}

/** Commits, and sometimes rolls back, random transactions. Only those that reach PostgreSQL count. */
async function runLoad(postgres: Postgres, random: Seeded, onHalfway: () => void): Promise<void> {
  let connection: Database | undefined;
  for (let done = 0; done < ROUND_TRANSACTIONS; await sleep(LOAD_PAUSE_MS)) {
    const changes = Array.from({ length: 1 + random.int(4) }, () => randomChange(random));
    try {
      connection ??= await postgres.connect();
      await connection.query(`BEGIN; ${changes.join(';')}; ${random.chance(0.1) ? 'ROLLBACK' : 'COMMIT'}`);
      if (++done === ROUND_TRANSACTIONS / 2) onHalfway();
    } catch (error) {
      if (!(error instanceof RetriableError)) throw error;
      connection?.destroy();
      connection = undefined;
    }
  }
  await connection?.close();
}

it.skipIf(!HAS_POSTGRES)(
  `copies tables exactly while each process is killed (seed ${SEED})`,
  { timeout: DURATION_MS + 600_000 },
  async () => {
    const home = await makeHome({ 'group.min.session.timeout.ms': '1000' }, 'kts');
    onTestFinished(() => home.remove());
    const postgres = await Postgres.start();
    onTestFinished(() => postgres.close());
    let broker = await startNode(home, 'kts');
    onTestFinished(() => broker.kill());
    const properties = Object.entries({ ...quickWorker(home.bootstrap, 'drill'), ...WORKER });
    const args = [KTS, 'connect', ...properties.map(([key, value]) => `--override=${key}=${value}`)];
    let worker = await spawnWorker(process.execPath, args);
    const copy = await postgres.createDatabase();
    await postgres.query(SCHEMA);
    const random = new Seeded(SEED);
    let marks = 0;
    /** Runs `action` in the middle of a load, and waits until the worker copies changes again. */
    const underLoad = async (action: () => Promise<void>): Promise<void> => {
      const halfway = Promise.withResolvers<void>();
      await Promise.all([
        runLoad(postgres, random.fork(`load ${marks}`), halfway.resolve),
        halfway.promise.then(action),
      ]);
      await postgres.query(`INSERT INTO marks VALUES (${++marks})`);
      const arrived = `SELECT 1 FROM shop_public_marks WHERE id = ${marks}`;
      await vi.waitFor(async () => expect(await postgres.query(arrived, copy)).toHaveLength(1), WAIT);
    };

    await worker.put('sink', {
      ...COPY.debezium,
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      'topics.regex': 'shop.public.*',
      'tasks.max': '2',
      'connection.url': `jdbc:postgresql://127.0.0.1:${postgres.port}/${copy}?user=postgres`,
      'flush.retry.delay.ms': '100',
    });
    await underLoad(() => worker.put('source', { ...SOURCE, 'database.port': String(postgres.port) }));

    const kills = [
      async () => {
        await worker.stop('SIGKILL');
        worker = await spawnWorker(process.execPath, args);
      },
      async () => {
        await broker.kill();
        broker = await startNode(home, 'kts');
      },
      () => postgres.restart(),
    ];
    const endMs = Date.now() + DURATION_MS;
    for (const kill of kills) await underLoad(kill);
    while (Date.now() < endMs) {
      await underLoad(async () => {
        await random.pick(kills)();
        if (random.chance(0.5)) return;
        // A second kill hits the recovery from the first.
        await sleep(random.int(2000));
        await random.pick(kills)();
      });
    }

    const rowsOf = async (table: string, database?: string): Promise<string[]> =>
      (
        await postgres.query(
          `SELECT id, n, note, at, length(body), md5(body), md5(data) FROM ${table} ORDER BY id`,
          database,
        )
      ).map(String);
    for (const table of TABLES) {
      const original = await rowsOf(table);
      await vi.waitFor(async () => expect(await rowsOf(`shop_public_${table}`, copy)).toEqual(original), WAIT);
    }
    await worker.untilStates('source', 'RUNNING', 'RUNNING');
    await worker.untilStates('sink', 'RUNNING', 'RUNNING', 'RUNNING');
  },
);
