/**
 * Delivers notifications at least once. They wait in the data file until a provider accepts them. Each recipient gets
 * them in order, so a recovery never overtakes its alert, and a failing channel or address does not delay the others.
 */
import type { Runtime, TimerHandle } from '../../../../runtime/runtime.ts';
import type { Database } from '../database.ts';
import { type Failure, sendNotification } from './channels.ts';
import { DeliveryStore, type Queued } from './delivery-store.ts';
import type { Notification } from './notification.ts';
import type { Channel } from './schemas.ts';
import type { AlertStore } from './store.ts';

const RETRY_DELAYS_MS = [5_000, 15_000, 60_000, 120_000, 300_000, 600_000, 900_000, 1_800_000];
const MAX_RETRY_AFTER_MS = 1_800_000;
/** DingTalk and WeCom accept 20 messages per minute. */
const PAUSE_MS = 3_100;
export const MAX_QUEUED = 200;

/** A channel that has notifications, or has just sent one. */
interface Lane {
  timer: TimerHandle | undefined;
  isSending: boolean;
  /** Whether the queue has changed since the sending began. */
  isWoken: boolean;
  /** These times are monotonic. A restart retries at once. */
  pausedUntilMs: number;
  readonly retryAtMs: Map<number, number>;
}

/** Returns those who still lack a notification. A webhook counts as one recipient. */
function recipientsOf(channel: Channel, { recipients }: Queued): readonly string[] {
  return channel.type === 'email' ? channel.to.filter((address) => recipients?.includes(address) ?? true) : [''];
}

export class Outbox {
  readonly deliveries: DeliveryStore;
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #database: Database;
  readonly #store: AlertStore;
  readonly #log: (line: string) => void;
  readonly #lanes = new Map<number, Lane>();
  readonly #closed = new AbortController();

  constructor(
    runtime: Pick<Runtime, 'clock' | 'timers'>,
    database: Database,
    store: AlertStore,
    log: (line: string) => void,
  ) {
    this.deliveries = new DeliveryStore(database);
    this.#runtime = runtime;
    this.#database = database;
    this.#store = store;
    this.#log = log;
  }

  /** Resumes the deliveries that were unfinished at the last shutdown. */
  start(): void {
    for (const { id } of this.#store.channels()) this.retryNow(id);
  }

  /** Ends the wait between retries, because the channel has been changed or has been seen to work. */
  retryNow(channelId: number): void {
    this.#lanes.get(channelId)?.retryAtMs.clear();
    if (this.queued(channelId) > 0) this.#wake(channelId);
  }

  queued(channelId: number): number {
    return this.deliveries.queue(channelId).length;
  }

  add(channelId: number, notification: Notification): void {
    const queue = this.deliveries.queue(channelId);
    if (queue[0] !== undefined && queue.length >= MAX_QUEUED) {
      this.deliveries.recordFailure(queue[0].id, `dropped, because ${MAX_QUEUED} notifications were waiting`);
      this.deliveries.remove(queue[0].id);
      this.#log(`alert channel ${channelId} has ${MAX_QUEUED} waiting notifications; dropped the oldest`);
    }
    this.deliveries.add(channelId, notification);
    this.#wake(channelId);
  }

  /** Makes one attempt at once, and records its result as the channel's status. */
  async send(
    channelId: number,
    notification: Notification,
    channel = this.#store.channel(channelId),
  ): Promise<Failure | undefined> {
    const { signal } = this.#closed;
    const nowMs = this.#runtime.clock.nowMs();
    const failure = await sendNotification(channel, notification, nowMs, signal);
    const update = 'UPDATE alert_channels SET last_attempt_ms = ?, last_error = ? WHERE id = ?';
    if (!signal.aborted) this.#database.run(update, nowMs, failure?.reason ?? null, channelId);
    return failure;
  }

  #wake(channelId: number, atMs = 0): void {
    const { clock, timers } = this.#runtime;
    const lane = this.#lanes.get(channelId) ?? {
      timer: undefined,
      isSending: false,
      isWoken: false,
      pausedUntilMs: 0,
      retryAtMs: new Map(),
    };
    this.#lanes.set(channelId, lane);
    lane.isWoken = lane.isSending;
    if (this.#closed.signal.aborted || lane.isSending) return;
    const run = async () => {
      lane.isSending = true;
      const nextMs = await this.#sendNext(channelId, lane).catch((error) => {
        this.#log(`cannot deliver to alert channel ${channelId}: ${error.message}`);
        return clock.monotonicMs() + 60_000;
      });
      lane.isSending = false;
      if (nextMs === undefined && !lane.isWoken) this.#lanes.delete(channelId);
      else this.#wake(channelId, lane.isWoken ? 0 : nextMs);
    };
    lane.timer?.cancel();
    const delayMs = Math.max(0, Math.max(atMs, lane.pausedUntilMs) - clock.monotonicMs());
    lane.timer = timers.after(delayMs, run, { unref: true });
  }

  /** Sends the first notification that is due. Returns when to look again, or undefined if none is queued. */
  async #sendNext(channelId: number, lane: Lane): Promise<number | undefined> {
    const queue = this.deliveries.queue(channelId);
    if (queue.length === 0) return undefined;
    const channel = this.#store.channel(channelId);
    const nowMs = this.#runtime.clock.monotonicMs();
    const blocked = new Set<string>();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const queued of queue) {
      const recipients = recipientsOf(channel, queued);
      const due = recipients.filter((recipient) => !blocked.has(recipient));
      const retryAtMs = lane.retryAtMs.get(queued.id) ?? 0;
      if (recipients.length === 0) {
        // The addresses that lacked it have been removed from the channel.
        this.deliveries.remove(queued.id);
        return nowMs;
      }
      if (due.length > 0 && retryAtMs <= nowMs) {
        await this.#attempt(channelId, channel, lane, queued, due);
        return nowMs;
      }
      if (due.length > 0) nextMs = Math.min(nextMs, retryAtMs);
      for (const recipient of recipients) blocked.add(recipient);
    }
    return nextMs;
  }

  async #attempt(
    channelId: number,
    channel: Channel,
    lane: Lane,
    queued: Queued,
    due: readonly string[],
  ): Promise<void> {
    const { deliveries } = this;
    const addressed = channel.type === 'email' ? { ...channel, to: [...due] } : channel;
    const failure = await this.send(channelId, deliveries.notification(queued.id), addressed);
    if (this.#closed.signal.aborted) return;
    const delayMs = RETRY_DELAYS_MS[queued.attempts];
    const isPerRecipient = failure?.recipients?.keys().every((recipient) => due.includes(recipient));
    const failed = due.flatMap((recipient) => {
      const own = isPerRecipient ? failure?.recipients?.get(recipient) : failure;
      return own === undefined
        ? []
        : [{ recipient, reason: own.reason, isRetried: own.isRetriable && delayMs !== undefined }];
    });
    const retried = failed.filter(({ isRetried }) => isRetried).map(({ recipient }) => recipient);
    const reasons = new Set(failed.filter(({ isRetried }) => !isRetried).map(({ reason }) => reason));
    const all = recipientsOf(channel, queued);
    const left = all.filter((recipient) => !due.includes(recipient) || retried.includes(recipient));
    // While no one has the notification, it also goes to addresses that are added to the channel.
    const recipients = left.length === all.length ? queued.recipients : left;
    const attempts = queued.attempts + Number(retried.length > 0);
    this.#database.transaction(() => {
      if (reasons.size > 0) deliveries.recordFailure(queued.id, [...reasons].join('; '));
      if (left.length === 0) deliveries.remove(queued.id);
      else
        deliveries.update(
          { id: queued.id, attempts, recipients },
          retried.length > 0 ? (failure?.reason ?? null) : null,
        );
    });
    const nowMs = this.#runtime.clock.monotonicMs();
    const waitMs = Math.max(delayMs ?? 0, Math.min(failure?.retryAfterMs ?? 0, MAX_RETRY_AFTER_MS));
    lane.pausedUntilMs = nowMs + PAUSE_MS;
    if (retried.length > 0) lane.retryAtMs.set(queued.id, nowMs + waitMs);
    else lane.retryAtMs.delete(queued.id);
    if (failure === undefined) return;
    this.#log(
      `alert channel '${channel.name}' failed (${retried.length > 0 ? 'will retry' : 'giving up'}): ${failure.reason}`,
    );
  }

  close(): void {
    this.#closed.abort();
    for (const { timer } of this.#lanes.values()) timer?.cancel();
  }
}
