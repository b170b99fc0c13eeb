/**
 * The notifications that have not been delivered: those that wait in the outbox, and those that have failed. A failed
 * notification stays until a user clears it, so that no alert is lost unnoticed.
 */
import type { Database } from '../database.ts';
import type { Notification } from './notification.ts';

export const MAX_UNDELIVERED = 1_000;

/** These extend the tables of the alert feature. Databases record them under their own feature name. */
const MIGRATIONS = [
  `ALTER TABLE alert_outbox ADD recipients TEXT;
   ALTER TABLE alert_outbox ADD last_error TEXT;
   CREATE TABLE alert_undelivered (
     id INTEGER PRIMARY KEY AUTOINCREMENT, channel INTEGER NOT NULL REFERENCES alert_channels ON DELETE CASCADE,
     cluster TEXT NOT NULL, notification TEXT NOT NULL, reason TEXT NOT NULL);`,
];

export interface Queued {
  readonly id: number;
  readonly attempts: number;
  /** The addresses that still lack an e-mail. Undefined if no recipient has it. */
  readonly recipients: readonly string[] | undefined;
}

export interface Undelivered {
  /** `waiting`: behind a notification that is being retried. */
  readonly state: 'retrying' | 'waiting' | 'failed';
  readonly channelName: string;
  readonly notification: Exclude<Notification, { status: 'test' }>;
  readonly reason: string | null;
}

export class DeliveryStore {
  readonly #database: Database;

  /** The AlertStore must have been created first. */
  constructor(database: Database) {
    database.migrate('alert-delivery', MIGRATIONS);
    this.#database = database;
  }

  /** The oldest first. */
  queue(channelId: number): Queued[] {
    return this.#database
      .all<Omit<Queued, 'recipients'> & { recipients: string | null }>(
        'SELECT id, attempts, recipients FROM alert_outbox WHERE channel = ? ORDER BY id',
        channelId,
      )
      .map((row) => ({ ...row, recipients: row.recipients === null ? undefined : JSON.parse(row.recipients) }));
  }

  notification(id: number): Notification {
    const [row] = this.#database.all<{ notification: string }>(
      'SELECT notification FROM alert_outbox WHERE id = ?',
      id,
    );
    return JSON.parse(row?.notification ?? '');
  }

  add(channelId: number, notification: Notification): void {
    const insert = 'INSERT INTO alert_outbox (channel, notification) VALUES (?, ?)';
    this.#database.run(insert, channelId, JSON.stringify(notification));
  }

  update({ id, attempts, recipients }: Queued, lastError: string | null): void {
    const update = 'UPDATE alert_outbox SET attempts = ?, recipients = ?, last_error = ? WHERE id = ?';
    this.#database.run(update, attempts, recipients === undefined ? null : JSON.stringify(recipients), lastError, id);
  }

  remove(id: number): void {
    this.#database.run('DELETE FROM alert_outbox WHERE id = ?', id);
  }

  /** Records that a queued notification will not reach some or all of its recipients. */
  recordFailure(id: number, reason: string): void {
    this.#database.run(
      `INSERT INTO alert_undelivered (channel, cluster, notification, reason)
       SELECT channel, notification ->> 'cluster', notification, ? FROM alert_outbox WHERE id = ?`,
      reason,
      id,
    );
    const prune = 'DELETE FROM alert_undelivered WHERE id <= (SELECT max(id) FROM alert_undelivered) - ?';
    this.#database.run(prune, MAX_UNDELIVERED);
  }

  /** The newest first. A notification that only waits for its turn on a working channel is left out. */
  undelivered(cluster: string, limit: number): Undelivered[] {
    return this.#database
      .all<Omit<Undelivered, 'notification'> & { notification: string }>(
        `SELECT state, settings ->> 'name' AS channelName, notification, reason FROM (
           SELECT 'failed' AS state, channel, notification, reason FROM alert_undelivered WHERE cluster = ?1
           UNION ALL
           SELECT iif(attempts > 0, 'retrying', 'waiting'), channel, notification, last_error FROM alert_outbox
           WHERE channel IN (SELECT channel FROM alert_outbox WHERE attempts > 0) AND notification ->> 'cluster' = ?1
         ) JOIN alert_channels ON alert_channels.id = channel
         ORDER BY notification ->> 'atMs' DESC LIMIT ?2`,
        cluster,
        limit,
      )
      .map((row) => ({ ...row, notification: JSON.parse(row.notification) }));
  }

  clearFailed(cluster: string): number {
    return this.#database.all('DELETE FROM alert_undelivered WHERE cluster = ? RETURNING id', cluster).length;
  }
}
