/**
 * Measures latency under a load that lasts long enough for the kernel to write dirty pages back. The figures are taken
 * per window, because a stall of a second would disappear in the percentiles of the whole run.
 */
import { peakMegabytes } from '../harness/programs.ts';
import { COST, median, percentile } from '../harness/rows.ts';
import type { ClusterBench, ClusterLoad } from './loads.ts';
import { OWN_CLUSTER, openTopic, withCores } from './steady-clients.ts';

const PARTITIONS = 100;
const RECORDS_PER_SECOND = 20_000;
const WINDOW_MS = 12_000;
const WINDOWS = 10;
/** The rates of the warm-up, in which a JVM compiles its request paths. The first one does not overload a cold JVM. */
const WARM_UP_RATES = [2_000, 2_000, 2_000, 2_000, 2_000, 10_000, RECORDS_PER_SECOND, RECORDS_PER_SECOND];

interface Window {
  readonly p50: number;
  readonly p99: number;
  readonly cores: number;
}

async function measureWindows(bench: ClusterBench): Promise<Window[]> {
  const windowMs = bench.isQuick ? WINDOW_MS / 5 : WINDOW_MS;
  const windows: Window[] = [];
  const topic = await openTopic(bench, PARTITIONS);
  try {
    for (const rate of WARM_UP_RATES) await topic.sendSteadily(rate, windowMs);
    while (windows.length < WINDOWS) {
      const [latencies, cores] = await withCores(bench, () => topic.sendSteadily(RECORDS_PER_SECOND, windowMs));
      const window: Window = { p50: percentile(latencies, 0.5), p99: percentile(latencies, 0.99), cores };
      windows.push(window);
      bench.say(
        `window ${windows.length} of ${WINDOWS}: p50 ${window.p50.toFixed(1)}, p99 ${window.p99.toFixed(1)} ms`,
      );
    }
  } finally {
    await topic.close();
  }
  return windows;
}

export const sustainedLoad: ClusterLoad = {
  ...OWN_CLUSTER,
  rows: [
    { key: 'sustained-p50', title: '20,000 records/s of 1 KB, RF=3, end to end, p50, ms', ...COST },
    { key: 'sustained-p99', title: '  p99 of the median window, ms', ...COST },
    { key: 'sustained-worst-p99', title: '  p99 of the worst window, ms', ...COST, must: { ratio: 0.1 } },
    { key: 'sustained-cpu', title: '  cores of the three nodes', ...COST },
    { key: 'sustained-memory', title: '  peak memory of the largest node, MB', better: 'less', ratio: 'times' },
  ],
  run: async (bench) => {
    const windows = await measureWindows(bench);
    const p99s = windows.map(({ p99 }) => p99);
    bench.record('sustained-p50', median(windows.map(({ p50 }) => p50)));
    bench.record('sustained-p99', median(p99s));
    bench.record('sustained-worst-p99', Math.max(...p99s));
    bench.record('sustained-cpu', median(windows.map(({ cores }) => cores)));
    bench.record('sustained-memory', Math.max(...bench.cluster.nodes.map(({ pid }) => peakMegabytes(pid))));
  },
};
