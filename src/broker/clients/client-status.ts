/** Builds the status keys that say which applications use a broker, and which of them leak state or hold its memory. */
import type { BrokerClients, ClientLeak, ClientPressure, ClientRecord, StateKind } from '../../config/status-keys.ts';
import type { Application } from '../../network/server/application.ts';
import type { ClientTraffic } from '../../network/server/client-traffic.ts';
import type { ClientWatch } from './client-watch.ts';

/** A deployment creates much at once and then stops, whereas a leak continues in most intervals. */
const MIN_LEAK_INTERVALS = 4;
const MIN_LEAKED_PER_MINUTE = 60;
const MAX_CULPRITS = 3;
const MAX_LISTED_TOPICS = 20;
const MAX_OWNERS = 5;
const KINDS: readonly StateKind[] = ['producers', 'groups', 'transactionalIds'];

function leaks({ listeners }: ClientWatch): ClientLeak[] {
  return KINDS.flatMap((kind) => {
    const ofKind = [...listeners.traffic.accounts.values()].flatMap(({ identity, counts }) => {
      const { recent, total, activeIntervals } = counts[kind];
      const isLeaking = recent >= MIN_LEAKED_PER_MINUTE && activeIntervals >= MIN_LEAK_INTERVALS;
      return isLeaking ? { kind, client: identity, recent, total } : [];
    });
    return ofKind.sort((a, b) => b.total - a.total).slice(0, MAX_CULPRITS);
  });
}

/** Without `showsClients`, the result has only the state of the memory. */
export function clientPressure(watch: ClientWatch, showsClients: boolean): ClientPressure {
  const anonymous = { memory: watch.memoryUses(), waiting: watch.waitingWriters() };
  if (!showsClients) return anonymous;
  const { stalls, heaviestWriter } = watch.suspects();
  const owners = watch.pool.owners().slice(0, MAX_OWNERS);
  return { ...anonymous, heaviestWriter, stalls: stalls.slice(0, MAX_CULPRITS), leaks: leaks(watch), owners };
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
