/**
 * Measures the CPU time per GB and per request over TLS, and with network threads forced on. Two cores gain no throughput
 * from the threads, but the event loop's share gives the ceiling of a node with more cores.
 */
import type { Broker } from '../harness/broker.ts';
import { settleDisk, touchMemory } from '../harness/programs.ts';
import { COST } from '../harness/rows.ts';
import type { Session, SharedLoad } from '../harness/session.ts';
import { fetchCost, PLAINTEXT, produceCost, type Route, TLS } from './cpu-per-gb.ts';
import { requestCost } from './cpu-per-request.ts';

async function measureRoute(
  session: Session,
  route: Route,
  brokers: readonly Broker[],
  produce = produceCost(route),
): Promise<void> {
  // Fetch first: Kafka removes the files of deleted topics only from 30 seconds after its start.
  await session.measure(`CPU per GB, fetch${route.what}`, fetchCost(route), brokers);
  await session.measure(`CPU per GB, produce${route.what}`, produce, brokers);
  await session.measure(`CPU per request${route.what}`, requestCost(route), brokers);
}

export function tlsCost(session: Session): Promise<void> {
  const setup = { listeners: ['SSL'], properties: { 'kts.network.threads.mode': 'never' } } as const;
  return session.withBrokers((brokers) => measureRoute(session, TLS, brokers), setup);
}

/** Follows each run with plaintext produce on a broker without threads, because the machine's speed drifts between loads. */
function produceBesidePlaintext(route: Route, plain: Broker): SharedLoad {
  const load = produceCost(route);
  const key = `gb-${route.key}produce`;
  const title = '  event-loop CPU as a multiple of plaintext produce without threads';
  return {
    rows: [...load.rows, { ...COST, key: `${key}-multiple`, title, must: { value: 1 } }],
    run: async (broker, session) => {
      const readings = await load.run(broker, session);
      settleDisk();
      touchMemory(session.settings.directory, session.settings.scale);
      const baseline = await produceCost(PLAINTEXT).run(plain, session);
      const multiple = (readings[`${key}-loop`] as number) / (baseline['gb-produce-loop'] as number);
      return { ...readings, [`${key}-multiple`]: multiple };
    },
  };
}

function withThreads({ key, what, connect }: Route): Route {
  return { key: `${key}threads-`, what: `${what} with threads`, connect };
}

/** Leaves out Kafka, which always has network threads, so that its figures are those of the other loads. */
export function threadsCost(session: Session): Promise<void> {
  const setup = { listeners: ['SSL'], properties: { 'kts.network.threads.mode': 'always' } } as const;
  const engines = session.settings.engines.filter(({ name }) => name !== 'kafka');
  const measure = async (brokers: readonly Broker[]): Promise<void> => {
    const tls = withThreads(TLS);
    await session.withBrokers(
      async ([plain]) => measureRoute(session, tls, brokers, plain && produceBesidePlaintext(tls, plain)),
      undefined,
      engines.slice(0, 1),
    );
    await measureRoute(session, withThreads(PLAINTEXT), brokers);
  };
  return session.withBrokers(measure, setup, engines);
}
