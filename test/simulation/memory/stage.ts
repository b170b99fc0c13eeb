/** Three nodes with the smallest memory budget, whose shares are checked after every event, and a host for clients. */
import type { Seeded } from '../../../src/base/seeded.ts';
import { memoryShares, planMemory } from '../../../src/config/memory-budget.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import type { World } from '../../support/sim/world.ts';
import { buildCluster } from '../shapes.ts';
import { Watch } from '../watch.ts';
import { BudgetWatch } from './budget-watch.ts';
import { BareClient } from './clients.ts';

const DEADLINE_MS = 180_000;
const PROPERTIES = {
  'kts.memory.bytes': String(192 * 2 ** 20),
  'kts.log.dir.stall.timeout.ms': '-1',
  'log.flush.interval.messages': '1000000',
  'replica.lag.time.max.ms': '30000',
  'replica.fetch.max.bytes': '1048576',
  'auto.leader.rebalance.enable': 'false',
};

export interface MemoryResult {
  readonly failure: string | null;
  readonly hash: string;
  readonly peaks: BudgetWatch['peaks'];
}

export interface Stage {
  readonly world: World;
  readonly runtime: Runtime;
  readonly random: Seeded;
  readonly watch: Watch;
  /** The first node is the one to which `connect` connects. */
  readonly nodes: readonly [SimNode, SimNode, SimNode];
  connect(): Promise<BareClient>;
  /** Runs the world until `isDone`, and fails it with `goal` if that takes too long. */
  reach(goal: string, isDone: () => boolean): void;
  /** Like `reach`, until the clients have done `work`. */
  complete(goal: string, work: (stage: Stage) => Promise<void>): void;
}

/** Calls `script` once the nodes are running. */
export function runOnStage(
  world: World,
  overrides: Record<string, string>,
  script: (stage: Stage) => void,
): MemoryResult {
  const network = new SimNetwork(world);
  const random = world.random.fork('setup');
  const properties = { ...PROPERTIES, 'kts.zero.copy': String(random.chance(0.3)), ...overrides };
  const nodes = buildCluster(network, 'combined', random, properties).nodes as Stage['nodes'];
  const [leader] = nodes;
  const shares = memoryShares(planMemory(leader.config, { limitBytes: null, services: 0 }), leader.config);
  const budget = new BudgetWatch(shares, (reason) => world.fail(reason));
  const watch = new Watch(world);
  const process = network.host('clients').boot();
  const { runtime } = process;
  const reach: Stage['reach'] = (goal, isDone) => {
    const isReached = world.run(world.nowMs + DEADLINE_MS, () => {
      budget.check();
      return isDone();
    });
    if (!isReached) world.fail(`no progress: ${goal} within ${DEADLINE_MS} ms`);
  };
  const complete: Stage['complete'] = (goal, work) => {
    let isDone = false;
    process.after(0, goal, () => {
      work(stage).then(
        () => {
          isDone = true;
        },
        (error: unknown) => world.fail(String(error)),
      );
    });
    reach(goal, () => isDone);
  };
  const connect = () => BareClient.connect(runtime, leader.name);
  const stage: Stage = { world, runtime, random, watch, nodes, connect, reach, complete };
  try {
    for (const node of nodes) {
      node.onError = (error, during) => world.fail(`${node.name} failed to ${during}: ${String(error)}`);
      node.start();
    }
    reach('the nodes did not start', () => nodes.every(({ state }) => state === 'running'));
    script(stage);
  } finally {
    watch.stop();
    budget.stop();
  }
  return { failure: world.failure, hash: world.hash, peaks: budget.peaks };
}
