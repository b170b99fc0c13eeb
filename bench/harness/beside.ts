/** Times a quiet client while a neighbour uses the same machine. */
import type { Broker } from './broker.ts';
import { sleep } from './programs.ts';
import { latenciesDuring, prepareQuietTopic, QUIET, WARM_UP_REQUESTS } from './quiet-client.ts';
import { percentile, type Row } from './rows.ts';
import type { Readings, Session } from './session.ts';

/** The quiet client runs at least this long, and otherwise until its neighbour has finished. */
export const WINDOW_MS = 3000;

export function rowsOf(key: string, neighbour: string): Row[] {
  const row = { better: 'less', ratio: 'share', digits: 1 } as const;
  const targets = { must: { ratio: 1 }, aim: { ratio: 0.5 } };
  return [
    { ...row, ...targets, key: `${key}-p99`, title: `quiet client beside ${neighbour}, p99, ms` },
    { ...row, key: `${key}-p50`, title: '  p50, ms' },
    { ...row, key: `${key}-max`, title: '  maximum, ms' },
  ];
}

export function warmUp(broker: Broker, session: Session): Promise<void> {
  return session.once(broker, QUIET.topic, () => prepareQuietTopic(broker, session.count(WARM_UP_REQUESTS)));
}

/** Returns the quiet client's latencies, and the time and broker CPU time until the neighbour finished. */
export async function beside(
  broker: Broker,
  session: Session,
  {
    key,
    perSecond = 500,
    windowMs = WINDOW_MS,
  }: { readonly key: string; readonly perSecond?: number; readonly windowMs?: number },
  neighbour: () => Promise<unknown>,
): Promise<Readings> {
  await warmUp(broker, session);
  let cost: Readings = {};
  const timedNeighbour = async () => {
    const cpuBefore = broker.cpuSeconds();
    const startedMs = performance.now();
    await neighbour();
    cost = { [`${key}-time`]: (performance.now() - startedMs) / 1000, [`${key}-cpu`]: broker.cpuSeconds() - cpuBefore };
  };
  const latencies = await latenciesDuring({ port: broker.port, shape: QUIET, perSecond }, () =>
    Promise.all([timedNeighbour(), sleep(windowMs)]),
  );
  const at = (share: number) => percentile(latencies, share);
  return { ...cost, [`${key}-p50`]: at(0.5), [`${key}-p99`]: at(0.99), [`${key}-max`]: at(1) };
}
