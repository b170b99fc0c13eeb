/** Finds the clients with the most idle connections and the most lookups, when a diagnosis asks for them. */
import { excerpt } from '../../base/excerpt.ts';
import type { ClientLoad } from '../../config/status-keys.ts';
import { clientIdPattern } from './application.ts';

const PAUSE_MS = 1_000;
const MIN_RUN_MS = 5_000;
const MAX_RUN_MS = 120_000;
const MAX_AGES = 300;
const MAX_NAME_LENGTH = 255;

/** The lookups that a connection has sent since its last pause. */
export class LookupRun {
  api = '';
  clientId = '';
  count = 0;
  firstMs = 0;
  lastMs: number = Number.NEGATIVE_INFINITY;

  add(api: string, clientId: string | null, nowMs: number): void {
    if (nowMs - this.lastMs > PAUSE_MS) {
      this.firstMs = nowMs;
      this.count = 0;
    } else if (nowMs - this.firstMs > MAX_RUN_MS) {
      // Dropping the older half lets the rate follow a change.
      this.firstMs = (this.firstMs + nowMs) / 2;
      this.count /= 2;
    }
    this.count++;
    this.lastMs = nowMs;
    this.api = api;
    this.clientId = clientId ?? '';
  }
}

interface Peer {
  readonly clientAddress: string;
  readonly connectedAtMs: number;
  readonly lastActiveMs: number;
  readonly lookups: LookupRun;
}

function commonestClientId(peers: readonly Peer[]): string {
  const byPattern = [...Map.groupBy(peers, ({ lookups }) => clientIdPattern(lookups.clientId))];
  return byPattern.sort(([, a], [, b]) => b.length - a.length)[0]?.[0] ?? '';
}

export function clientLoad(peers: readonly Peer[], nowMs: number, showsClients: boolean): ClientLoad {
  const holders = [...Map.groupBy(peers, (peer) => peer.clientAddress)].map(([address, own]) => {
    const idle = own.filter((peer) => nowMs - peer.lastActiveMs > peer.lastActiveMs - peer.connectedAtMs);
    const ages = new Set(idle.map((peer) => Math.round((nowMs - peer.connectedAtMs) / 1000)));
    const ageSeconds = [...ages].sort((a, b) => a - b).slice(0, MAX_AGES);
    return {
      ...(showsClients && { address, clientId: commonestClientId(idle) }),
      count: own.length,
      idle: idle.length,
      ageSeconds,
    };
  });
  const running = peers.filter(
    ({ lookups }) => nowMs - lookups.lastMs <= PAUSE_MS && nowMs - lookups.firstMs >= MIN_RUN_MS,
  );
  const rateOf = ({ lookups }: Peer) => (1000 * lookups.count) / (nowMs - lookups.firstMs);
  const senders = [...Map.groupBy(running, (peer) => `${peer.clientAddress} ${peer.lookups.clientId}`).values()].map(
    (own) => {
      const { clientAddress: address, lookups } = own.reduce((a, b) => (rateOf(b) > rateOf(a) ? b : a));
      return {
        ...(showsClients && { address, clientId: excerpt(lookups.clientId, MAX_NAME_LENGTH) }),
        api: lookups.api,
        perSecond: Math.round(own.reduce((sum, peer) => sum + rateOf(peer), 0)),
        forMs: Math.round(nowMs - lookups.firstMs),
      };
    },
  );
  return {
    connections: holders.sort((a, b) => b.idle - a.idle)[0],
    lookups: senders.sort((a, b) => b.perSecond - a.perSecond)[0],
  };
}
