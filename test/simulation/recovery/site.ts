/** The simulated machines of one seed: starts clusters and client processes, and runs the world until they finish. */
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import { WORLD_OWNER, type World } from '../../support/sim/world.ts';
import { buildCluster, type Cluster } from '../shapes.ts';
import type { Plan } from './plan.ts';

const STEP_MS = 300_000;
const CLIENT = { requestTimeoutMs: 3_000, apiTimeoutMs: 10_000, connectTimeoutMs: 2_000, metricsPush: false };
const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};
const SOURCE = { 'log.message.timestamp.after.max.ms': '9223372036854775807' };
/** Each of these defaults deletes, rejects or changes records of a topic that inherits it. */
const TARGET_DEFAULTS = [
  ['log.retention.ms', '1000'],
  ['log.retention.bytes', '100'],
  ['log.cleanup.policy', 'compact'],
  ['log.message.timestamp.type', 'LogAppendTime'],
  ['log.message.timestamp.before.max.ms', '1000'],
] as const;
const TARGET = { 'log.retention.check.interval.ms': '1000', 'log.roll.ms': '2000' };

export function connect(runtime: Runtime, { bootstrapServers }: Cluster): ClusterClient {
  return new ClusterClient({ runtime, settings: { bootstrapServers, ...CLIENT } });
}

export class Site {
  readonly world: World;
  readonly network: SimNetwork;

  constructor(world: World) {
    this.world = world;
    this.network = new SimNetwork(world);
  }

  /** All hosts have this wall clock, except for one broker with `skewedClocks`. */
  get wallMs(): number {
    return this.network.host('operator').wallMs();
  }

  /** Several nodes with an authorizer would need a super user, and all simulated clients have the same principal. */
  startSource(plan: Plan): Cluster {
    const random = this.world.random.fork('source');
    if (plan.has('skewedClocks')) this.network.host('n2').skewMs = random.pick([-1_000, -300, -20, 100, 500, 5_000]);
    if (plan.has('skewedClocks') || plan.has('equalClocks'))
      return this.#start(
        buildCluster(this.network, 'combined', random, SOURCE, { features: ['transaction.version=1'] }),
      );
    const hasAuthorizer = plan.has('denials');
    const shape = random.chance(0.2) && !hasAuthorizer ? 'combined' : 'one';
    return this.#start(buildCluster(this.network, shape, random, { ...SOURCE, ...(hasAuthorizer && AUTHORIZER) }));
  }

  startTarget(hostPrefix: string): Cluster {
    const random = this.world.random.fork(hostPrefix);
    const defaults = { ...TARGET, ...Object.fromEntries(TARGET_DEFAULTS.filter(() => random.chance(0.4))) };
    this.say(`${hostPrefix} has the defaults ${JSON.stringify(defaults)}`);
    const format = { hostPrefix, clusterId: '5L6g3nShT-eMCtK--X86sw' };
    return this.#start(buildCluster(this.network, 'one', random, defaults, format));
  }

  #start(cluster: Cluster): Cluster {
    for (const node of cluster.nodes) node.start();
    this.wait(STEP_MS, () => cluster.nodes.every(({ state }) => state === 'running'));
    return cluster;
  }

  /** Throws if the world has failed. */
  wait(maxMs: number, isDone?: () => boolean): void {
    this.world.run(this.world.nowMs + maxMs, isDone);
    if (this.world.failure !== null) throw new Error(this.world.failure);
  }

  /** Crashes take effect only within an event. */
  kill(hosts: readonly string[], cluster?: Cluster): void {
    this.world.after(0, WORLD_OWNER, 'kill', () => {
      for (const name of hosts) this.network.host(name).crash('kill');
      for (const node of cluster?.nodes ?? []) node.crash('kill');
    });
    this.wait(1);
  }

  /** Runs `work` to its end in a new process. */
  run<Result>(host: string, cluster: Cluster, work: (client: ClusterClient) => Promise<Result>): Result {
    const outcomes: PromiseSettledResult<Result>[] = [];
    const client = connect(this.network.host(host).boot().runtime, cluster);
    void Promise.allSettled([work(client)]).then((settled) => outcomes.push(...settled));
    this.wait(STEP_MS, () => outcomes.length > 0);
    this.kill([host]);
    const [outcome] = outcomes;
    if (outcome?.status === 'fulfilled') return outcome.value;
    throw outcome?.reason ?? new Error(`a process on ${host} has not finished`);
  }

  say(line: string): void {
    this.world.say(WORLD_OWNER, () => `> ${line}`);
  }
}
