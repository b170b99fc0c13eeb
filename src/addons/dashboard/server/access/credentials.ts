/** Sessions and API tokens. Only digests are stored, so a copy of the file cannot be used to sign in. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { KtsError } from '../../../../base/kts-error.ts';
import type { Random, Runtime } from '../../../../runtime/runtime.ts';
import type { Identity } from '../access.ts';
import type { Database } from '../database.ts';
import { type Accounts, checkLimit, notFoundError } from './accounts.ts';

export const MAX_SESSIONS_PER_USER = 20;
export const MAX_API_TOKENS = 200;
const DAY_MS = 86_400_000;

/**
 * The two halves of a session. Browsers send a cookie to every port of its host, where another user's server may listen.
 * So the page keeps the key in the storage of its own origin, and a request needs both.
 */
export interface SessionSecrets {
  readonly cookie: string;
  readonly key: string;
}

interface ApiToken {
  readonly name: string;
  readonly roles: string[];
  readonly createdBy: string;
  readonly expiresMs: number;
}

export function randomSecret(random: Random, bytes = 32): string {
  return Buffer.from(random.bytes(bytes)).toString('base64url');
}

function digest(...secrets: string[]): string {
  return createHash('sha256').update(JSON.stringify(secrets)).digest('base64url');
}

/** Compares in constant time. */
export function isSameSecret(given: string, expected: string): boolean {
  return timingSafeEqual(Buffer.from(digest(given)), Buffer.from(digest(expected)));
}

export class Credentials {
  readonly #runtime: Pick<Runtime, 'clock' | 'random'>;
  readonly #database: Database;
  readonly #accounts: Accounts;

  constructor(runtime: Pick<Runtime, 'clock' | 'random'>, database: Database, accounts: Accounts) {
    this.#runtime = runtime;
    this.#database = database;
    this.#accounts = accounts;
  }

  /** A user of the OIDC provider keeps `ssoRoles` for the session. An account's roles are read for each request. */
  startSession(user: string, lifetimeMs: number, ssoRoles?: readonly string[]): SessionSecrets {
    const { clock, random } = this.#runtime;
    const secrets = { cookie: randomSecret(random), key: randomSecret(random) };
    this.#database.transaction(() => {
      this.#database.run(
        `DELETE FROM sessions WHERE expires_ms <= ? OR rowid IN
         (SELECT rowid FROM sessions WHERE user = ? ORDER BY rowid DESC LIMIT -1 OFFSET ${MAX_SESSIONS_PER_USER - 1})`,
        clock.nowMs(),
        user,
      );
      const row = [digest(secrets.cookie, secrets.key), user, ssoRoles ? JSON.stringify(ssoRoles) : null];
      this.#database.run('INSERT INTO sessions VALUES (?, ?, ?, ?)', ...row, clock.nowMs() + lifetimeMs);
      this.#database.run('UPDATE accounts SET sign_in_ms = ? WHERE name = ?', clock.nowMs(), user);
    });
    return secrets;
  }

  findSession({ cookie, key }: SessionSecrets): Identity | undefined {
    const [row] = this.#database.all<{ user: string; ssoRoles: string | null }>(
      'SELECT user, sso_roles AS ssoRoles FROM sessions WHERE digest = ? AND expires_ms > ?',
      digest(cookie, key),
      this.#runtime.clock.nowMs(),
    );
    if (row === undefined) return undefined;
    const { user, ssoRoles } = row;
    if (ssoRoles !== null) return { user, method: 'sso', roles: this.#accounts.roles(JSON.parse(ssoRoles)) };
    const account = this.#accounts.find(user);
    return account && { user, method: 'password', roles: this.#accounts.roles(account.roles) };
  }

  endSession({ cookie, key }: SessionSecrets): void {
    this.#database.run('DELETE FROM sessions WHERE digest = ?', digest(cookie, key));
  }

  tokens(): ApiToken[] {
    return this.#database
      .all<Omit<ApiToken, 'roles'> & { roles: string }>(
        'SELECT name, roles, created_by AS createdBy, expires_ms AS expiresMs FROM api_tokens ORDER BY name',
      )
      .map((row) => ({ ...row, roles: JSON.parse(row.roles) }));
  }

  /** Returns the token, which cannot be read again. */
  createToken(name: string, roles: readonly string[], days: number, createdBy: string): string {
    const { clock, random } = this.#runtime;
    // The prefix lets secret scanners recognize a leaked token.
    const token = `kts_${randomSecret(random)}`;
    this.#database.transaction(() => {
      const tokens = this.tokens();
      if (tokens.some((other) => other.name === name)) throw new KtsError(`API token '${name}' already exists`);
      checkLimit('API tokens', tokens.length, MAX_API_TOKENS);
      const row = [name, digest(token), this.#accounts.checkedRoles(roles), createdBy, clock.nowMs() + days * DAY_MS];
      this.#database.run('INSERT INTO api_tokens VALUES (?, ?, ?, ?, ?)', ...row);
    });
    return token;
  }

  findToken(token: string): Identity | undefined {
    const [row] = this.#database.all<{ name: string; roles: string }>(
      'SELECT name, roles FROM api_tokens WHERE digest = ? AND expires_ms > ?',
      digest(token),
      this.#runtime.clock.nowMs(),
    );
    return (
      row && { user: `token:${row.name}`, method: 'api-token', roles: this.#accounts.roles(JSON.parse(row.roles)) }
    );
  }

  deleteToken(name: string): void {
    const deleted = this.#database.all('DELETE FROM api_tokens WHERE name = ? RETURNING name', name);
    if (deleted.length === 0) throw notFoundError('API token', name);
  }
}
