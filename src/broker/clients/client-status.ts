/** Builds the status keys that say which applications use a broker, and which of them leak state or hold its memory. */
import type { BrokerClients, ClientLeak, ClientPressure, ClientRecord } from '../../config/status-keys.ts';
import type { Application } from '../../network/server/application.ts';
import type { ClientTraffic } from '../../network/server/client-traffic.ts';
import type { ClientWatch } from './client-watch.ts';

/** A deployment creates much at once and then stops, whereas a leak continues in most intervals. */
const MIN_LEAK_INTERVALS = 4;
const MIN_LEAKED_PER_MINUTE = 60;
/** A slow leak shows in the part of the limit that its application has filled. */
const MIN_LEAKED_PART = 1 / 8;
const MAX_CULPRITS = 3;
const MAX_LISTED_TOPICS = 20;

function leaks({ limits, listeners }: ClientWatch): ClientLeak[] {
  return [...limits].flatMap(([kind, limit]) => {
    const ofKind = [...listeners.traffic.accounts].flatMap(([application, { identity, counts }]) => {
      const { recent, total, activeIntervals } = counts[kind];
      const heldBytes = Math.round(limit.ownBytesOf(application));
      const isFast = recent >= MIN_LEAKED_PER_MINUTE && activeIntervals >= MIN_LEAK_INTERVALS;
      const isLarge = heldBytes >= MIN_LEAKED_PART * limit.limitBytes && (recent > 0 || limit.isTight);
      return isFast || isLarge ? { kind, client: identity, recent, total, heldBytes } : [];
    });
    return ofKind.sort((a, b) => b.heldBytes - a.heldBytes).slice(0, MAX_CULPRITS);
  });
}

/** Without `showsClients`, the result has only the state of the memory. */
export function clientPressure(watch: ClientWatch, showsClients: boolean): ClientPressure {
  const anonymous = { memory: watch.memoryUses(), waiting: watch.waitingWriters() };
  if (!showsClients) return anonymous;
  const { stalls, heaviestWriter } = watch.suspects();
  return { ...anonymous, heaviestWriter, stalls: stalls.slice(0, MAX_CULPRITS), leaks: leaks(watch) };
}

export interface ClientSelection {
  /** Selects the writers of this topic. */
  readonly topic: string | undefined;
  readonly isVisible: (topic: string) => boolean;
  readonly nowMs: number;
}

function clientRecord(traffic: ClientTraffic, account: Application, selection: ClientSelection): ClientRecord {
  const { counts } = account;
  const { topic: wanted, isVisible, nowMs } = selection;
  const topics = [...account.topics]
    .filter(([topic]) => (wanted === undefined || topic === wanted) && isVisible(topic))
    .map(([topic, { bytes, lastMs }]) => ({
      topic,
      bytesPerSecond: Math.ceil(traffic.perSecond(account, bytes)),
      lastWriteAgoMs: Math.round(nowMs - lastMs),
    }))
    .sort((a, b) => b.bytesPerSecond - a.bytesPerSecond || a.lastWriteAgoMs - b.lastWriteAgoMs);
  return {
    ...account.identity,
    bytesInPerSecond: Math.ceil(traffic.perSecond(account, counts.bytesIn)),
    bytesOutPerSecond: Math.ceil(traffic.perSecond(account, counts.bytesOut)),
    requestsPerSecond: Math.ceil(100 * traffic.perSecond(account, counts.requests)) / 100,
    connections: account.openConnections,
    newConnections: counts.connections.recent,
    newProducers: counts.producers.recent,
    newGroups: counts.groups.recent,
    newTransactionalIds: counts.transactionalIds.recent,
    lastRequestAgoMs: Math.round(nowMs - account.lastMs),
    topics: topics.slice(0, MAX_LISTED_TOPICS),
    hasMoreTopics: topics.length > MAX_LISTED_TOPICS,
  };
}

export function brokerClients(traffic: ClientTraffic, selection: ClientSelection): BrokerClients {
  const { topic } = selection;
  const clients = [...traffic.accounts.values()]
    .filter(({ topics }) => topic === undefined || (topics.has(topic) && selection.isVisible(topic)))
    .map((account) => clientRecord(traffic, account, selection));
  return { coveredMs: Math.round(traffic.coveredMs), clients };
}
