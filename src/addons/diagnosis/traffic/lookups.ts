/** Reads the IDs that a schema registry has issued. */
import { tryOr } from '../../../base/try-or.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { visitRecords } from '../../../client/consumer/fetch/fetched-partition.ts';
import type { RecordRange } from '../../../client/record-times.ts';
import { each, type Lookup, seldom } from '../lookup-cache.ts';
import { fetchChunk, MAX_FETCHES } from '../record-lookups.ts';

interface Registered {
  readonly ids: ReadonlySet<unknown>;
  readonly subjects: ReadonlySet<unknown>;
}

export interface TrafficLookups {
  /** Null if the registry's topic is too large. */
  readonly registered: Lookup<RecordRange, Registered | null>;
}

export const MAX_TRAFFIC_SUSPECTS: Readonly<Record<keyof TrafficLookups, number>> = { registered: 1 };

async function readRegistered(cluster: ClusterClient, range: RecordRange): Promise<Registered | null> {
  const registered = { ids: new Set(), subjects: new Set() };
  for (let { offset, end } = range, fetches = 0; offset < end; fetches++) {
    if (fetches === MAX_FETCHES) return null;
    const chunk = await fetchChunk(cluster, { ...range, offset }, { maxBytes: 1 << 20, readCommitted: false });
    end = chunk.highWatermark;
    offset = visitRecords(chunk, false, ({ value }) => {
      const stored = tryOr(() => JSON.parse(String(value)), null);
      registered.ids.add(stored?.id);
      registered.subjects.add(stored?.subject);
    });
  }
  return registered;
}

export function trafficLookups(cluster: ClusterClient): TrafficLookups {
  return {
    registered: seldom(
      60_000,
      each((range) => readRegistered(cluster, range)),
    ),
  };
}
