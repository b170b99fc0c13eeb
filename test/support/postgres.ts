/** A throwaway PostgreSQL with logical replication on a loopback port. The user `postgres` needs no password. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findPostgres } from '../../scripts/foreign-programs.ts';
import { Database, type DatabaseOptions, type Row } from '../../src/connect/connectors/database/database.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { freePort } from './free-port.ts';

const PROGRAMS = findPostgres();
/** scripts/conformance-programs.ts installs PostgreSQL, and reports it as left out if that fails. */
export const HAS_POSTGRES = PROGRAMS !== null;
const START_TIMEOUT_MS = 120_000;
const SETTINGS = {
  listen_addresses: '127.0.0.1',
  unix_socket_directories: '',
  wal_level: 'logical',
  max_replication_slots: '100',
  max_wal_senders: '40',
  password_encryption: 'scram-sha-256',
  fsync: 'off',
  autovacuum: 'off',
};
/** Every other user authenticates with SCRAM. */
const HBA = 'host all postgres 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n';

/** PostgreSQL does not run as root. */
function serverUser(): { uid?: number; gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return { uid: id('-u'), gid: id('-g') };
}

export class Postgres {
  readonly port: number;
  readonly #directory = fs.mkdtempSync(join(tmpdir(), 'kts-postgres-'));
  readonly #user = serverUser();
  readonly #settings: Readonly<Record<string, string>>;
  #child: ChildProcess | undefined;
  #databases = 0;
  readonly #killAtExit = () => this.#child?.kill('SIGQUIT');

  private constructor(port: number, settings: Readonly<Record<string, string>>) {
    this.port = port;
    this.#settings = { ...SETTINGS, ...settings };
    process.on('exit', this.#killAtExit);
  }

  /** `files` are written into the data directory, for example `server.crt`. */
  static async start(
    settings: Readonly<Record<string, string>> = {},
    files: Readonly<Record<string, string>> = {},
  ): Promise<Postgres> {
    const postgres = new Postgres(await freePort(), settings);
    await postgres.#initialize({ 'pg_hba.conf': HBA, ...files });
    await postgres.restart();
    return postgres;
  }

  options(database = 'postgres'): DatabaseOptions {
    const address = { host: '127.0.0.1', port: this.port };
    return { ...address, database, user: 'postgres', password: '', sslMode: 'disable', applicationName: 'test' };
  }

  connect(database = 'postgres'): Promise<Database> {
    return Database.connect(this.options(database), nodeRuntime);
  }

  /** Runs the statements on a new connection, as one transaction, and returns the rows of the last. */
  async query(text: string, database = 'postgres'): Promise<Row[]> {
    const connection = await this.connect(database);
    return connection.query(text).finally(() => connection.close());
  }

  /** Returns the name of a new, empty database. */
  async createDatabase(): Promise<string> {
    const name = `db${++this.#databases}`;
    await this.query(`CREATE DATABASE ${name} TEMPLATE template0`);
    return name;
  }

  /** Starts the server with its earlier data and port, and resolves once it accepts queries. */
  async restart(): Promise<void> {
    await this.stop();
    const settings = Object.entries(this.#settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
    const logPath = join(this.#directory, 'server.log');
    const log = fs.openSync(logPath, 'a');
    const args = ['-D', this.#directory, '-p', String(this.port), ...settings];
    const options = { ...this.#user, cwd: this.#directory };
    const child = spawn(join(PROGRAMS ?? '', 'postgres'), args, { ...options, stdio: ['ignore', log, log] });
    fs.closeSync(log);
    this.#child = child;
    const isReady = () => this.query('SELECT 1').then(Boolean, () => false);
    for (const deadline = Date.now() + START_TIMEOUT_MS; !(await isReady()); await sleep(20)) {
      if (child.exitCode === null && Date.now() < deadline) continue;
      throw new Error(`PostgreSQL did not start:\n${fs.readFileSync(logPath, 'utf8').slice(-2000)}`);
    }
  }

  /** `crash` skips the checkpoint, so the next start recovers from the WAL. */
  async stop(mode: 'clean' | 'crash' = 'crash'): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill(mode === 'clean' ? 'SIGINT' : 'SIGQUIT')) await once(child, 'exit');
  }

  /** Stops the server and removes its data. */
  async close(): Promise<void> {
    await this.stop();
    process.off('exit', this.#killAtExit);
    fs.rmSync(this.#directory, { recursive: true, force: true });
  }

  async #initialize(files: Readonly<Record<string, string>>): Promise<void> {
    const own = (path: string): void => fs.chownSync(path, this.#user.uid ?? -1, this.#user.gid ?? -1);
    own(this.#directory);
    const args = ['-D', this.#directory, '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--locale=C', '--no-sync'];
    await promisify(execFile)(join(PROGRAMS ?? '', 'initdb'), args, { ...this.#user, cwd: this.#directory });
    for (const [name, content] of Object.entries(files)) {
      fs.writeFileSync(join(this.#directory, name), content, { mode: 0o600 });
      own(join(this.#directory, name));
    }
  }
}
