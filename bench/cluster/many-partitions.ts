/**
 * Measures what idle partitions cost: a light keyed load with one consumer group on topics of two sizes, and a cluster
 * in which consumers only wait. All topics have three replicas, and the records are sent with acks=all.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { COST, median, percentile, type Row } from '../harness/rows.ts';
import type { ClusterLoad } from './loads.ts';
import { OWN_CLUSTER, openTopic, withCores } from './steady-clients.ts';

const SIZES = [100, 3_000];
const RECORDS_PER_SECOND = 200;
const WINDOW_MS = 12_000;
const WINDOWS = 3;
/** Runs on the smaller topic, until a JVM has compiled its request paths. */
const WARM_UP = { perSecond: 2_000, durationMs: 60_000 };
/** Checkpoints are written once a minute. The first one after a topic's creation also stores its leader epochs. */
const CHECKPOINT_MS = 60_000;
/** A controller does not create 10,000 partitions in one request. */
const IDLE_TOPICS = [5_000, 5_000];

function lightRows(partitions: number): Row[] {
  const key = `light-${partitions}`;
  return [
    { key: `${key}-p50`, title: `200 records/s, ${partitions} partitions, end to end, p50, ms`, ...COST },
    { key: `${key}-p99`, title: '  p99, ms', ...COST },
    { key: `${key}-cpu`, title: '  cores of the three nodes', ...COST, must: { ratio: 0.33 } },
  ];
}

const GROWTH_ROWS = (['p50', 'cpu'] as const).map((figure) => ({
  key: `light-growth-${figure}`,
  title: `${figure} at 3000 partitions as a multiple of that at 100`,
  ...COST,
  must: { value: 1.5 },
}));

export const lightLoad: ClusterLoad = {
  ...OWN_CLUSTER,
  rows: [...SIZES.flatMap(lightRows), ...GROWTH_ROWS],
  run: async (bench) => {
    const share = bench.isQuick ? 1 / 5 : 1;
    const figures = { p50: [] as number[], cpu: [] as number[] };
    // Deleting the smaller topic would compete with the second measurement, so it stays, without clients.
    for (const partitions of SIZES) {
      const topic = await openTopic(bench, partitions);
      try {
        if (partitions === SIZES[0]) await topic.sendSteadily(WARM_UP.perSecond, WARM_UP.durationMs * share);
        const send = () => topic.sendSteadily(RECORDS_PER_SECOND, WINDOW_MS * share);
        await topic.sendSteadily(RECORDS_PER_SECOND, CHECKPOINT_MS * share);
        for (let window = 0; window < WINDOWS; window++) {
          const [latencies, cores] = await withCores(bench, send);
          bench.record(`light-${partitions}-p50`, percentile(latencies, 0.5));
          bench.record(`light-${partitions}-p99`, percentile(latencies, 0.99));
          bench.record(`light-${partitions}-cpu`, cores);
          figures.p50.push(percentile(latencies, 0.5));
          figures.cpu.push(cores);
        }
      } finally {
        await topic.close();
      }
    }
    for (const [figure, values] of Object.entries(figures))
      bench.record(`light-growth-${figure}`, median(values.slice(WINDOWS)) / median(values.slice(0, WINDOWS)));
  },
};

export const idleCluster: ClusterLoad = {
  ...OWN_CLUSTER,
  rows: [
    {
      key: 'idle-cpu',
      title: '10,000 idle partitions with consumers, cores of three nodes',
      ...COST,
      must: { value: 0.1 },
    },
  ],
  run: async (bench) => {
    const share = bench.isQuick ? 1 / 5 : 1;
    const topics: Awaited<ReturnType<typeof openTopic>>[] = [];
    try {
      for (const partitions of IDLE_TOPICS) topics.push(await openTopic(bench, partitions));
      await sleep(1.5 * CHECKPOINT_MS * share);
      const [, cores] = await withCores(bench, () => sleep(CHECKPOINT_MS * share));
      bench.record('idle-cpu', cores);
    } finally {
      for (const topic of topics) await topic.close();
    }
  },
};
