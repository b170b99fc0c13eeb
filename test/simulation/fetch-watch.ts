/**
 * Checks that fetch sessions miss nothing by skipping idle partitions. It keeps its own record of what each fetch has
 * seen and of when each follower has fetched, and compares a broker's sessions with that whenever a fetch arrives.
 */
import { CachedPartition } from '../../src/broker/fetch/cached-partition.ts';
import { DelayedFetch } from '../../src/broker/fetch/delayed-fetch.ts';
import type { FetchSession } from '../../src/broker/fetch/fetch-session.ts';
import { FetchSessionCache } from '../../src/broker/fetch/fetch-session-cache.ts';
import type { Partition } from '../../src/broker/partition/partition.ts';
import { RemoteReplica } from '../../src/broker/partition/remote-replica.ts';

const CHECK_INTERVAL_MS = 25;

/** Orders reads and wake-ups. */
let step = 0;
const lastRead = new WeakMap<CachedPartition, { readonly end: number; readonly step: number }>();
const lastWoken = new WeakMap<DelayedFetch, number>();
/** The follower's last fetch of the partition, or the start of the leader's epoch. */
const lastFetchMs = new WeakMap<RemoteReplica, number>();
const sessionOf = new WeakMap<CachedPartition, FetchSession>();
const brokers = new WeakMap<FetchSessionCache, { sessions: Set<FetchSession>; checkedMs: number }>();

const readableEnd = ({ log }: Partition, session: FetchSession) =>
  session.isFollower ? log.logEndOffset : log.highWatermark;
const followerOf = (partition: Partition, { reader }: FetchSession) =>
  partition.followers.find(({ brokerId }) => brokerId === reader.replicaId);

function problemOf(session: FetchSession, entry: CachedPartition, partition: Partition): string | null {
  const end = readableEnd(partition, session);
  const read = lastRead.get(entry);
  if (read !== undefined && end > read.end && end > entry.request.fetchOffset) {
    for (const waiter of session.waiters) {
      if ((lastWoken.get(waiter) ?? 0) < read.step) return `a fetch keeps waiting, although there is data up to ${end}`;
    }
  }
  if (!session.active.has(entry)) {
    const { highWatermark, logStartOffset, replicatedStart } = partition.log;
    const start = session.isFollower ? replicatedStart : logStartOffset;
    const knowsOffsets = entry.highWatermark === highWatermark && entry.logStartOffset === start;
    const isAccepted = partition.checkReplica(entry.request.currentLeaderEpoch) === 0;
    const isInSync = !session.isFollower || (partition.isLeader && partition.isr.includes(session.reader.replicaId));
    if (end !== entry.request.fetchOffset || !knowsOffsets || !isAccepted || !isInSync)
      return 'a session skips the partition, although it has changed';
  }
  for (const follower of partition.isLeader ? partition.followers : []) {
    if (follower.lastCaughtUpMs > (lastFetchMs.get(follower) ?? Number.NEGATIVE_INFINITY))
      return `replica ${follower.brokerId} counts as caught up without fetching`;
  }
  return null;
}

function noteFetch(session: FetchSession, nowMs: number): void {
  for (const entry of session.entries()) {
    sessionOf.set(entry, session);
    const follower = entry.partition && followerOf(entry.partition, session);
    if (follower) lastFetchMs.set(follower, nowMs);
  }
}

/** Wraps the product's methods. Call it once in a process. */
export function watchFetches(fail: (reason: string) => void): void {
  const { open } = FetchSessionCache.prototype;
  FetchSessionCache.prototype.open = function (request, nowMs) {
    const broker = brokers.get(this) ?? { sessions: new Set(), checkedMs: Number.NEGATIVE_INFINITY };
    brokers.set(this, broker);
    if (nowMs - broker.checkedMs >= CHECK_INTERVAL_MS) {
      broker.checkedMs = nowMs;
      for (const session of broker.sessions) {
        if (this.get(session.id) !== session) broker.sessions.delete(session);
        else {
          for (const entry of session.entries()) {
            const problem = entry.partition && problemOf(session, entry, entry.partition);
            if (problem) fail(`${entry.partition?.name}, read by ${session.reader.replicaId}: ${problem}`);
          }
        }
      }
    }
    const context = open.call(this, request, nowMs);
    if (context.session !== null) {
      broker.sessions.add(context.session);
      noteFetch(context.session, nowMs);
    }
    return context;
  };
  const { watch } = CachedPartition.prototype;
  CachedPartition.prototype.watch = function () {
    const session = sessionOf.get(this);
    if (session && this.partition) lastRead.set(this, { end: readableEnd(this.partition, session), step: ++step });
    watch.call(this);
  };
  const { wake } = DelayedFetch.prototype;
  DelayedFetch.prototype.wake = function () {
    lastWoken.set(this, ++step);
    wake.call(this);
  };
  const { fetched, reset, beginEpoch } = RemoteReplica.prototype;
  const note = (follower: RemoteReplica, nowMs: number) =>
    lastFetchMs.set(follower, Math.max(nowMs, lastFetchMs.get(follower) ?? nowMs));
  RemoteReplica.prototype.fetched = function (fetch, leaderEnd) {
    note(this, fetch.nowMs);
    fetched.call(this, fetch, leaderEnd);
  };
  const { isCaughtUp } = RemoteReplica.prototype;
  RemoteReplica.prototype.isCaughtUp = function (leaderEnd, nowMs, maxLagMs) {
    const verdict = isCaughtUp.call(this, leaderEnd, nowMs, maxLagMs);
    const isSilent = nowMs - (lastFetchMs.get(this) ?? Number.NEGATIVE_INFINITY) > maxLagMs;
    if (verdict && isSilent && this.logEndOffset !== leaderEnd)
      fail(`replica ${this.brokerId} lacks records, and stays in the ISR without fetching`);
    return verdict;
  };
  RemoteReplica.prototype.reset = function (inIsr, nowMs) {
    note(this, nowMs);
    reset.call(this, inIsr, nowMs);
  };
  RemoteReplica.prototype.beginEpoch = function (inIsr, leaderEnd, nowMs) {
    note(this, nowMs);
    beginEpoch.call(this, inIsr, leaderEnd, nowMs);
  };
}
