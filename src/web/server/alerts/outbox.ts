/**
 * Delivers notifications at least once. They wait in the data file until a provider accepts them. Each channel sends
 * in order, so a recovery never overtakes its alert, and a failing channel does not delay the others.
 */
import type { Runtime, TimerHandle } from '../../../runtime/runtime.ts';
import type { Database } from '../database.ts';
import { type Failure, sendNotification } from './channels.ts';
import type { Notification } from './notification.ts';
import type { AlertStore } from './store.ts';

const RETRY_DELAYS_MS = [5_000, 15_000, 60_000, 120_000, 300_000, 600_000, 900_000, 1_800_000];
const MAX_RETRY_AFTER_MS = 1_800_000;
/** DingTalk and WeCom accept 20 messages per minute. */
const PAUSE_MS = 3_100;
export const MAX_QUEUED = 200;

export class Outbox {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #database: Database;
  readonly #store: AlertStore;
  readonly #log: (line: string) => void;
  /** The channels that are sending or waiting to send. */
  readonly #busy = new Map<number, TimerHandle>();
  readonly #closed = new AbortController();

  constructor(
    runtime: Pick<Runtime, 'clock' | 'timers'>,
    database: Database,
    store: AlertStore,
    log: (line: string) => void,
  ) {
    this.#runtime = runtime;
    this.#database = database;
    this.#store = store;
    this.#log = log;
  }

  /** Resumes the deliveries that were unfinished at the last shutdown. */
  start(): void {
    for (const { id } of this.#store.channels()) if (this.queued(id) > 0) this.#schedule(id, 0);
  }

  queued(channelId: number): number {
    return this.#database.all('SELECT 1 FROM alert_outbox WHERE channel = ?', channelId).length;
  }

  add(channelId: number, notification: Notification): void {
    const database = this.#database;
    if (this.queued(channelId) >= MAX_QUEUED) {
      database.run(
        'DELETE FROM alert_outbox WHERE id = (SELECT min(id) FROM alert_outbox WHERE channel = ?)',
        channelId,
      );
      this.#log(`alert channel ${channelId} has ${MAX_QUEUED} waiting notifications; dropped the oldest`);
    }
    database.run(
      'INSERT INTO alert_outbox (channel, notification) VALUES (?, ?)',
      channelId,
      JSON.stringify(notification),
    );
    if (!this.#busy.has(channelId)) this.#schedule(channelId, 0);
  }

  /** Makes one attempt at once, and records its result as the channel's status. */
  async send(channelId: number, notification: Notification): Promise<Failure | undefined> {
    const { signal } = this.#closed;
    const nowMs = this.#runtime.clock.nowMs();
    const failure = await sendNotification(this.#store.channel(channelId), notification, nowMs, signal);
    const update = 'UPDATE alert_channels SET last_attempt_ms = ?, last_error = ? WHERE id = ?';
    if (!signal.aborted) this.#database.run(update, nowMs, failure?.reason ?? null, channelId);
    return failure;
  }

  #schedule(channelId: number, delayMs: number): void {
    if (this.#closed.signal.aborted) return;
    const run = () =>
      this.#sendOldest(channelId).catch((error) => {
        this.#log(`cannot deliver to alert channel ${channelId}: ${error.message}`);
        this.#schedule(channelId, 60_000);
      });
    this.#busy.set(channelId, this.#runtime.timers.after(delayMs, run, { unref: true }));
  }

  async #sendOldest(channelId: number): Promise<void> {
    const database = this.#database;
    const [row] = database.all<{ id: number; notification: string; attempts: number }>(
      'SELECT * FROM alert_outbox WHERE channel = ? ORDER BY id LIMIT 1',
      channelId,
    );
    if (row === undefined) return void this.#busy.delete(channelId);
    const { name } = this.#store.channel(channelId);
    const failure = await this.send(channelId, JSON.parse(row.notification));
    if (this.#closed.signal.aborted) return;
    const delayMs = failure?.isRetriable ? RETRY_DELAYS_MS[row.attempts] : undefined;
    if (delayMs === undefined) database.run('DELETE FROM alert_outbox WHERE id = ?', row.id);
    else database.run('UPDATE alert_outbox SET attempts = attempts + 1 WHERE id = ?', row.id);
    if (failure !== undefined) {
      this.#log(`alert channel '${name}' failed (${delayMs ? 'will retry' : 'giving up'}): ${failure.reason}`);
    }
    this.#schedule(channelId, Math.max(delayMs ?? PAUSE_MS, Math.min(failure?.retryAfterMs ?? 0, MAX_RETRY_AFTER_MS)));
  }

  close(): void {
    this.#closed.abort();
    for (const timer of this.#busy.values()) timer.cancel();
  }
}
