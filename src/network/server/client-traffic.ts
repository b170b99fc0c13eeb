/**
 * A server's applications and their traffic. A connection looks up its application once, so a request only adds to a few numbers.
 *
 * Invariant: the accounts and their topics are bounded. Applications beyond the bound count as one.
 */
import { excerpt } from '../../base/excerpt.ts';
import { RecentCount } from '../../base/recent-rate.ts';
import type { ClientIdentity } from '../../config/status-keys.ts';
import type { Clock } from '../../runtime/runtime.ts';
import { principalText } from '../../security/principal.ts';
import { Application, applicationKey, clientIdPattern } from './application.ts';
import type { RequestOrigin } from './server-request.ts';

export const MAX_ACCOUNTS = 1000;
/** For the topics of all accounts together. */
export const MAX_WRITTEN_TOPICS = 10_000;
/** A job that runs once a day still counts as a writer. */
const RETENTION_MS = 25 * 3_600_000;
/** The part of each bound that is kept free for new entries. */
const FREE_PART = 1 / 4;
const MAX_NAME_LENGTH = 255;

type Origin = Pick<RequestOrigin, 'principal' | 'clientAddress'>;

const OTHERS: ClientIdentity = { user: '*', address: '*', clientId: '*' };

export class ClientTraffic {
  /** By `applicationKey`. */
  readonly accounts = new Map<string, Application>();
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** The time up to the end of the latest interval. */
  readonly #elapsedMs = new RecentCount();
  readonly #startMs: number;
  #topicCount = 0;
  /** Every write since this time is in an account. */
  #completeSinceMs: number;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
    this.#completeSinceMs = clock.monotonicMs();
    this.#startMs = this.#completeSinceMs;
  }

  /** The time for which all writers are known. */
  get coveredMs(): number {
    return Math.min(RETENTION_MS, this.#clock.monotonicMs() - this.#completeSinceMs);
  }

  /** Returns the rate of one of the account's counters. */
  perSecond({ createdMs }: Application, { recent }: RecentCount): number {
    const recentSinceMs = this.#startMs + this.#elapsedMs.total - this.#elapsedMs.recent;
    const spanMs = this.#clock.monotonicMs() - Math.max(createdMs, recentSinceMs);
    return (1000 * recent) / Math.max(1000, spanMs);
  }

  /** Adds a connection to its application's account. The caller decrements `openConnections` when the connection leaves. */
  open({ principal, clientAddress: address }: Origin, sentClientId: string | null): Application {
    const clientId = excerpt(sentClientId ?? '', MAX_NAME_LENGTH);
    const application = applicationKey(principal, address, sentClientId);
    const hasRoom = this.accounts.has(application) || this.accounts.size < MAX_ACCOUNTS;
    const key = hasRoom ? application : '';
    let account = this.accounts.get(key);
    if (account === undefined) {
      const user = excerpt(principalText(principal), MAX_NAME_LENGTH);
      account = new Application(this, hasRoom ? { user, address, clientId } : OTHERS, this.#clock.monotonicMs());
      this.accounts.set(key, account);
    } else if (hasRoom && account.identity.clientId !== clientId) {
      account.identity = { ...account.identity, clientId: clientIdPattern(sentClientId), latestClientId: clientId };
    }
    account.openConnections++;
    account.counts.connections.total++;
    return account;
  }

  /** Returns whether an account may record another topic. */
  admitTopic(): boolean {
    const hasRoom = this.#topicCount < MAX_WRITTEN_TOPICS;
    if (hasRoom) this.#topicCount++;
    else this.#completeSinceMs = this.#clock.monotonicMs();
    return hasRoom;
  }

  /** Must be called every `INTERVAL_MS`. */
  endInterval(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#elapsedMs.total = nowMs - this.#startMs;
    this.#elapsedMs.endInterval();
    this.#forgetTopics(nowMs);
    this.#forgetAccounts(nowMs);
    for (const { counts, topics } of this.accounts.values()) {
      for (const count of Object.values(counts)) count.endInterval();
      for (const { bytes } of topics.values()) bytes.endInterval();
    }
  }

  #forgetTopics(nowMs: number): void {
    const entries = [...this.accounts.values()].flatMap((account) =>
      Array.from(account.topics, ([topic, { lastMs }]) => ({ account, topic, lastMs })),
    );
    const excess = entries.length - MAX_WRITTEN_TOPICS * (1 - FREE_PART);
    if (excess > 0) entries.sort((a, b) => a.lastMs - b.lastMs);
    for (const [index, { account, topic, lastMs }] of entries.entries()) {
      if (index < excess || nowMs - lastMs > RETENTION_MS) this.#forgetTopic(account, topic, lastMs);
    }
  }

  #forgetTopic(account: Application, topic: string, lastMs: number): void {
    account.topics.delete(topic);
    this.#topicCount--;
    this.#completeSinceMs = Math.max(this.#completeSinceMs, lastMs);
  }

  /** Writers are kept the longest, because nothing else in a cluster remembers them. */
  #forgetAccounts(nowMs: number): void {
    const excess = this.accounts.size - MAX_ACCOUNTS * (1 - FREE_PART);
    const closed = [...this.accounts].filter(([, { openConnections }]) => openConnections === 0);
    closed.sort(([, a], [, b]) => Math.sign(a.topics.size) - Math.sign(b.topics.size) || a.lastMs - b.lastMs);
    for (const [index, [key, account]] of closed.entries()) {
      if (index >= excess && nowMs - account.lastMs <= RETENTION_MS) continue;
      for (const [topic, { lastMs }] of account.topics) this.#forgetTopic(account, topic, lastMs);
      this.accounts.delete(key);
    }
  }
}
