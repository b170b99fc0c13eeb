/**
 * Calculates a node's ceiling on more cores than the benchmark's machine has, from its CPU times. kts runs one broker per
 * two cores, and is limited by their event loops or by all cores. Kafka is limited only by all cores.
 */
import type { Figures, Measurement } from './results.ts';

const CORES = [4, 8, 16];
/** What the sizing guide recommends, which leaves cores for a broker's threads and for the kernel. */
const CORES_PER_BROKER = 2;

/** For each ceiling, the rows that measure kts in that configuration, and Kafka. */
const LOADS: Readonly<Record<string, readonly [kts: string, rival: string]>> = {
  produce: ['gb-produce', 'gb-produce'],
  zstd: ['gb-zstd', 'gb-zstd'],
  fetch: ['gb-fetch', 'gb-fetch'],
  'threads-fetch': ['gb-threads-fetch', 'gb-fetch'],
  'tls-produce': ['gb-tls-threads-produce', 'gb-tls-produce'],
  'tls-fetch': ['gb-tls-threads-fetch', 'gb-tls-fetch'],
  request: ['request-produce', 'request-produce'],
  'tls-request': ['request-tls-threads-produce', 'request-tls-produce'],
};

/** Returns the rows `ceiling-LOAD-CORES`, in GB/s or requests per second. Loads that lack a figure have none. */
export function ceilingsOf(results: readonly Measurement[]): Measurement[] {
  const find = (key: string) => results.find(({ figures }) => key in figures);
  return Object.entries(LOADS).flatMap(([load, [own, rival]]) => {
    const keys = [`${own}-loop`, `${own}-cpu`, `${rival}-cpu`];
    const [loop, process, kafka] = keys.map((key, i) => find(key)?.figures[key]?.[i === 2 ? 'rival' : 'kts']);
    const [machine, ...others] = new Set(keys.map((key) => find(key)?.machine));
    if (!loop || !process || !kafka || machine === undefined || others.length > 0) return [];
    // A request's CPU time is in microseconds.
    const perSecond = (rate: number) => Number((own.startsWith('request') ? rate * 1e6 : rate).toPrecision(2));
    const figures: Figures = Object.fromEntries(
      CORES.map((cores) => [
        `ceiling-${load}-${cores}`,
        { kts: perSecond(Math.min(cores / CORES_PER_BROKER / loop, cores / process)), rival: perSecond(cores / kafka) },
      ]),
    );
    const version = find(`${own}-cpu`)?.version;
    return [{ machine, version, figures }];
  });
}
