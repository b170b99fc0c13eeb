/**
 * Measures the CPU time per GB and per request over TLS, and with network threads forced on. Two cores gain no throughput
 * from the threads, but the event loop's share gives the ceiling of a node with more cores.
 */
import type { Broker } from '../harness/broker.ts';
import type { Session } from '../harness/session.ts';
import { fetchCost, PLAINTEXT, produceCost, type Route, TLS } from './cpu-per-gb.ts';
import { requestCost } from './cpu-per-request.ts';

async function measureRoute(session: Session, route: Route, brokers: readonly Broker[]): Promise<void> {
  // Fetch first: Kafka removes the files of deleted topics only from 30 seconds after its start.
  await session.measure(`CPU per GB, fetch${route.what}`, fetchCost(route), brokers);
  await session.measure(`CPU per GB, produce${route.what}`, produceCost(route), brokers);
  await session.measure(`CPU per request${route.what}`, requestCost(route), brokers);
}

export function tlsCost(session: Session): Promise<void> {
  const setup = { listeners: ['SSL'], properties: { 'kts.network.threads.mode': 'never' } } as const;
  return session.withBrokers((brokers) => measureRoute(session, TLS, brokers), setup);
}

/** Leaves out Kafka, which always has network threads, so that its figures are those of the other loads. */
export function threadsCost(session: Session): Promise<void> {
  const setup = { listeners: ['SSL'], properties: { 'kts.network.threads.mode': 'always' } } as const;
  const measure = async (brokers: readonly Broker[]): Promise<void> => {
    for (const { key, what, connect } of [TLS, PLAINTEXT]) {
      await measureRoute(session, { key: `${key}threads-`, what: `${what} with threads`, connect }, brokers);
    }
  };
  const engines = session.settings.engines.filter(({ name }) => name !== 'kafka');
  return session.withBrokers(measure, setup, engines);
}
