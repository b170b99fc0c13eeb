/**
 * Measures a load that is typical of production: keyed records at a modest rate, three replicas, acks=all and a consumer
 * group. Nearly every record is a batch of its own, so the cost is in requests and wake-ups, not in bytes.
 */
import { COST, leadOf, percentile } from '../harness/rows.ts';
import type { ClusterLoad } from './loads.ts';
import { OWN_CLUSTER, openTopic, withCores } from './steady-clients.ts';

const PARTITIONS = 100;
const RECORDS_PER_SECOND = 2_000;
/** Long enough for a JVM to compile its request paths. */
const WARM_UP_MS = 60_000;
const WINDOW_MS = 12_000;
const WINDOWS = 3;

export const everydayLoad: ClusterLoad = {
  ...OWN_CLUSTER,
  rows: [
    { key: 'everyday-cpu', title: '2,000 records/s, 100 partitions, RF=3, CPU µs per record', ...leadOf(2), digits: 0 },
    { key: 'everyday-p50', title: '  end to end, p50, ms', ...COST },
    { key: 'everyday-p99', title: '  p99, ms', ...COST },
  ],
  run: async (bench) => {
    const share = bench.isQuick ? 1 / 5 : 1;
    const topic = await openTopic(bench, PARTITIONS);
    try {
      await topic.sendSteadily(RECORDS_PER_SECOND, WARM_UP_MS * share);
      for (let window = 0; window < WINDOWS; window++) {
        const [latencies, cores] = await withCores(bench, () =>
          topic.sendSteadily(RECORDS_PER_SECOND, WINDOW_MS * share),
        );
        bench.record('everyday-cpu', (cores * 1e6) / RECORDS_PER_SECOND);
        bench.record('everyday-p50', percentile(latencies, 0.5));
        bench.record('everyday-p99', percentile(latencies, 0.99));
      }
    } finally {
      await topic.close();
    }
  },
};
