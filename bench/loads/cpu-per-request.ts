/** Measures the CPU time per small request, for the whole broker and for its event loop. */
import { range } from '../harness/offsets.ts';
import { produceFirst, produceFrame, produceTimes } from '../harness/producing.ts';
import { mainThreadCpuSeconds } from '../harness/programs.ts';
import { COST } from '../harness/rows.ts';
import type { SharedLoad } from '../harness/session.ts';
import type { Route } from './cpu-per-gb.ts';

/** Each connection has its own partition and one request in flight, so no two requests share a read or a write. */
const CONNECTIONS = 16;
const REQUESTS = 48_000;

export function requestCost(route: Route): SharedLoad {
  const key = `request-${route.key}produce`;
  return {
    rows: [
      { ...COST, digits: 1, key: `${key}-cpu`, title: `produce one record${route.what}, broker CPU µs` },
      { ...COST, digits: 1, key: `${key}-loop`, title: '  event-loop CPU µs' },
    ],
    run: async (broker, session) => {
      const topic = session.topicName();
      const count = Math.ceil(session.count(REQUESTS) / CONNECTIONS);
      await broker.createTopic(topic, CONNECTIONS);
      const producers = await Promise.all(
        range(CONNECTIONS).map(async (partition) => ({
          connection: await route.connect(broker),
          frame: produceFrame({ topic, partition, records: 1, recordBytes: 100 }),
        })),
      );
      try {
        for (const { connection, frame } of producers) await produceFirst(connection, frame);
        const [cpuBefore, loopBefore] = [broker.cpuSeconds(), mainThreadCpuSeconds(broker.pid)];
        await Promise.all(producers.map((one) => produceTimes(one.connection, one.frame, { count, inFlight: 1 })));
        const each = (seconds: number): number => (seconds * 1e6) / (count * CONNECTIONS);
        const total = { [`${key}-cpu`]: each(broker.cpuSeconds() - cpuBefore) };
        // The main thread of a JVM is idle.
        if (broker.name === 'kafka') return total;
        return { ...total, [`${key}-loop`]: each(mainThreadCpuSeconds(broker.pid) - loopBefore) };
      } finally {
        for (const { connection } of producers) connection.close();
        await broker.deleteTopic(topic);
      }
    },
  };
}
