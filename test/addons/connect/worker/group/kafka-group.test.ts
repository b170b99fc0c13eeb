/** The lease of a worker's jobs, in simulated time. */
import { expect, it } from 'vitest';
import { KafkaGroup } from '../../../../../src/addons/connect/worker/group/kafka-group.ts';
import type { Job } from '../../../../../src/addons/connect/worker/job.ts';
import { SILENT_LOGGER } from '../../../../../src/base/logger.ts';
import { ClusterClient } from '../../../../../src/client/cluster/cluster-client.ts';
import { buildCluster } from '../../../../simulation/shapes.ts';
import { outside } from '../../../../support/sim/outside.ts';
import { SimNetwork } from '../../../../support/sim/sim-network.ts';
import { World } from '../../../../support/sim/world.ts';

const SETTINGS = { groupId: 'g', sessionTimeoutMs: 10_000, heartbeatIntervalMs: 3_000, rebalanceTimeoutMs: 60_000 };
const JOBS = [{ connector: 'c', task: 0 }];

function join(network: SimNetwork, name: string, bootstrapServers: string) {
  const host = network.host(name);
  const worker = { host, jobs: [] as readonly Job[], losses: 0, ready: Promise.resolve(0) };
  const group = new KafkaGroup(
    new ClusterClient({ runtime: host.boot().runtime, settings: { bootstrapServers } }),
    SETTINGS,
    {
      beforeJoin: () => worker.ready,
      allJobs: () => JOBS,
      ownedJobs: () => worker.jobs,
      onAssigned: async ({ jobs }) => void Object.assign(worker, { jobs }),
      onLost: async () => void Object.assign(worker, { jobs: [], losses: worker.losses + 1 }),
      onFailure: (error) => network.world.fail(error.message),
    },
    SILENT_LOGGER,
  );
  group.rejoin();
  return Object.assign(worker, { group });
}

/** The worker `a` has the job. */
function twoWorkers() {
  const world = new World('1');
  const network = new SimNetwork(world);
  const { nodes, bootstrapServers } = buildCluster(network, 'one', world.random.fork('cluster'));
  for (const node of nodes) node.start();
  world.run(60_000, () => nodes.every(({ state }) => state === 'running'));
  const a = join(network, 'a', bootstrapServers);
  world.run(world.nowMs + 60_000, () => a.jobs.length > 0);
  const b = join(network, 'b', bootstrapServers);
  world.run(world.nowMs + 10_000);
  return { world, network, nodes, a, b };
}

it('keeps its jobs during a long rebalance, and stops them in time if it is cut off while it joins', () =>
  outside(() => {
    const { world, network, nodes, a, b } = twoWorkers();
    const slowJoin = Promise.withResolvers<number>();
    b.ready = slowJoin.promise;
    a.group.rejoin();
    world.run(world.nowMs + 2 * SETTINGS.sessionTimeoutMs);
    expect([a.jobs, a.losses]).toEqual([JOBS, 0]);

    for (const { host } of nodes) {
      network.cut(a.host, host);
      network.cut(host, a.host);
    }
    slowJoin.resolve(0);
    world.run(world.nowMs + 120_000, () => b.jobs.length > 0);
    expect([a.jobs, b.jobs, world.failure]).toEqual([[], JOBS, null]);
  }));

it('stops its jobs before it is evicted for being late for a rebalance', () =>
  outside(() => {
    const { world, a, b } = twoWorkers();
    a.ready = Promise.withResolvers<number>().promise;
    b.group.rejoin();
    world.run(world.nowMs + 2 * SETTINGS.rebalanceTimeoutMs, () => b.jobs.length > 0);
    expect([a.jobs, b.jobs, world.failure]).toEqual([[], JOBS, null]);
  }));
