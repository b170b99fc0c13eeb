/** Measures the CPU time per small request, for the whole broker and for its event loop. */
import { setTimeout as sleep } from 'node:timers/promises';
import { besideBareServer, type Server } from '../harness/bare-server.ts';
import { range } from '../harness/offsets.ts';
import { checkProduced, produceFirst, produceFrame, produceTimes, withProducers } from '../harness/producing.ts';
import { mainThreadCpuSeconds } from '../harness/programs.ts';
import { COST, leadOf } from '../harness/rows.ts';
import type { Session, SharedLoad } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';
import { PLAINTEXT, type Route } from './cpu-per-gb.ts';
import { onNewTopic } from './produce.ts';

/** Each connection has its own partition and one request in flight, so no two requests share a read or a write. */
const CONNECTIONS = 16;
const REQUESTS = 48_000;
const PACED_REQUESTS = 10_000;
const ONE_RECORD = { records: 1, recordBytes: 100 };

/** Returns the microseconds of CPU time per request. */
async function sendOneAtATime(
  server: Server,
  session: Session,
  topic: string,
  connect: () => Promise<WireConnection>,
): Promise<{ process: number; loop: number }> {
  const count = Math.ceil(session.count(REQUESTS) / CONNECTIONS);
  const frames = range(CONNECTIONS).map((partition) => produceFrame({ ...ONE_RECORD, topic, partition }));
  return withProducers(frames, connect, async (producers) => {
    const [cpuBefore, loopBefore] = [server.cpuSeconds(), mainThreadCpuSeconds(server.pid)];
    await Promise.all(producers.map((one) => produceTimes(one.connection, one.frame, { count, inFlight: 1 })));
    const each = (seconds: number): number => (seconds * 1e6) / (count * CONNECTIONS);
    return {
      process: each(server.cpuSeconds() - cpuBefore),
      loop: each(mainThreadCpuSeconds(server.pid) - loopBefore),
    };
  });
}

export function requestCost(route: Route): SharedLoad {
  const key = `request-${route.key}produce`;
  const target = route === PLAINTEXT ? leadOf(3) : COST;
  return {
    rows: [
      { ...target, digits: 1, key: `${key}-cpu`, title: `produce one record${route.what}, broker CPU µs` },
      { ...COST, digits: 1, key: `${key}-loop`, title: '  event-loop CPU µs' },
    ],
    run: (broker, session) =>
      onNewTopic(broker, session, { partitions: CONNECTIONS }, async (topic) => {
        const cost = await sendOneAtATime(broker, session, topic, () => route.connect(broker));
        // The main thread of a JVM is idle.
        return { [`${key}-cpu`]: cost.process, ...(broker.name === 'kafka' ? {} : { [`${key}-loop`]: cost.loop }) };
      }),
  };
}

export const requestBesideBareServer = besideBareServer(
  requestCost(PLAINTEXT),
  'request-produce-bare',
  async (server, session) =>
    (await sendOneAtATime(server, session, 'bare', () => WireConnection.connect(server.port))).process,
);

/** Sends a request each millisecond, so that the server sleeps in between. Returns the microseconds of CPU time for each. */
async function sendPaced(server: Server, session: Session, topic = 'bare'): Promise<number> {
  const count = session.count(PACED_REQUESTS);
  const frame = produceFrame({ ...ONE_RECORD, topic });
  const connection = await WireConnection.connect(server.port);
  try {
    await produceFirst(connection, frame);
    const [cpuBefore, startedMs] = [server.cpuSeconds(), performance.now()];
    for (let sent = 0; sent < count; sent++) {
      if (performance.now() - startedMs < sent) await sleep(1);
      await connection.exchange(frame, checkProduced);
    }
    return ((server.cpuSeconds() - cpuBefore) * 1e6) / count;
  } finally {
    connection.close();
  }
}

export const pacedRequestCost = besideBareServer(
  {
    rows: [{ ...leadOf(2.5), digits: 1, key: 'paced-cpu', title: '1,000 one-record requests/s, broker CPU µs each' }],
    run: (broker, session) =>
      onNewTopic(broker, session, {}, async (topic) => ({ 'paced-cpu': await sendPaced(broker, session, topic) })),
  },
  'paced-bare',
  sendPaced,
);
