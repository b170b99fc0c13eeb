/**
 * Runs one seed of backups and a restore. The backups' host crashes, loses power and runs out of space at random file
 * operations, and must keep every backup that it has reported. The restore is killed repeatedly, and must end with the
 * source's committed records once and in order, and with every group before the same record.
 */
import { createBackup } from '../../../src/addons/backup/create/create.ts';
import { listBackupsIn } from '../../../src/addons/backup/inspect.ts';
import { pruneBackupsIn } from '../../../src/addons/backup/prune.ts';
import { restore } from '../../../src/addons/backup/restore/restore.ts';
import { boundOf, readRange } from '../../../src/addons/mirror/read-range.ts';
import { KtsError } from '../../../src/base/kts-error.ts';
import { commitOffsets, fetchOffsets } from '../../../src/client/admin/committed-offsets.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import { partitionKey } from '../../../src/client/offsets.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { buildCluster, type Cluster } from '../shapes.ts';

const ROUNDS = 12;
const STEP_MS = 600_000;
const directory = '/backups/cluster';
const TARGET = { hostPrefix: 't', clusterId: '5L6g3nShT-eMCtK--X86sw' };
const PLACES = [0, 1, 2].map((partition) => ({ topic: 'orders', partition }));

class Scenario {
  readonly #world: World;
  readonly #source: Cluster;
  readonly #target: Cluster;
  readonly #application: SimHost;
  readonly #host: SimHost;
  readonly #counts = { backups: 0, interrupted: 0, restores: 0, records: 0 };
  #written = 0;

  constructor(world: World) {
    const { random } = world;
    const network = new SimNetwork(world);
    this.#world = world;
    this.#source = buildCluster(network, 'one', random.fork('source'));
    this.#target = buildCluster(network, random.chance(0.25) ? 'combined' : 'one', random.fork('target'), {}, TARGET);
    this.#application = network.host('app');
    this.#host = network.host('backups');
  }

  /** Runs `work` in a new process, and returns its result or its error, or undefined if the process has crashed. */
  #run<Result>(host: SimHost, { bootstrapServers }: Cluster, work: (client: ClusterClient) => Promise<Result>) {
    const world = this.#world;
    const process = host.boot();
    const client = new ClusterClient({ runtime: process.runtime, settings: { bootstrapServers, metricsPush: false } });
    let outcome: Result | Error | undefined;
    const settle = (value: Result | Error) => {
      if (!process.dying) outcome = value;
    };
    world.after(0, process, 'start', () => void work(client).then(settle, settle));
    world.run(world.nowMs + STEP_MS, () => outcome !== undefined || !process.alive);
    host.disk.noCrash();
    world.after(0, WORLD_OWNER, 'exit', () => host.exit());
    world.run(world.nowMs + 1_000);
    if (outcome instanceof Error) world.say(WORLD_OWNER, () => `failed: ${outcome}`);
    return outcome as Result | Error | undefined;
  }

  #must<Result>(host: SimHost, cluster: Cluster, work: (client: ClusterClient) => Promise<Result>): Result {
    const outcome = this.#run(host, cluster, work);
    if (outcome === undefined || outcome instanceof Error) throw outcome ?? new Error('a step has not finished');
    return outcome;
  }

  async #write(client: ClusterClient): Promise<number> {
    const { random } = this.#world;
    const producer = new Producer(client, { transactionalId: 'app', compression: random.pick([0, 1]) });
    for (let count = random.int(5); count >= 0; count--) {
      const work = async (transaction: Pick<Producer, 'send'>) => {
        const send = () => transaction.send({ ...random.pick(PLACES), value: `${this.#written++}` });
        await Promise.all(Array.from({ length: 1 + random.int(9) }, send));
        if (random.chance(0.3)) throw new Error('abort');
      };
      await producer.transaction(work).catch(() => {});
    }
    for (const place of PLACES) {
      const offset = random.int((await boundOf(client, place, 'end')) + 1);
      await commitOffsets(new Coordinators(client), 'billing', [{ ...place, offset }]);
    }
    return this.#written;
  }

  /** Lists the values of each partition, with the group's position. */
  async #describe(client: ClusterClient): Promise<string> {
    const commits = await fetchOffsets(client, new Coordinators(client), 'billing');
    const lines: string[] = [];
    for (const place of PLACES) {
      const records = (
        await Array.fromAsync(readRange(client, place, 0, await boundOf(client, place, 'stable')))
      ).flat();
      const start = commits.get(partitionKey(place.topic, place.partition))?.offset ?? Number.NaN;
      this.#counts.records += records.length;
      lines.push(`${records.map(({ value }) => value)} next ${records.findIndex(({ offset }) => offset >= start)}`);
    }
    return lines.join('; ');
  }

  #backUpWithFaults(reported: number): number {
    const { random } = this.#world;
    const host = this.#host;
    const fault = random.pick(['none', 'kill', 'power', 'power', 'full'] as const);
    if (fault === 'full') host.disk.capacity = host.disk.usedBytes + random.int(2_000);
    else if (fault !== 'none') host.disk.crashIn(1 + random.int(45), () => host.crash(fault));
    let newest = reported;
    const outcome = this.#run(host, this.#source, async (client) => {
      newest = (await createBackup(client, undefined, { directory, full: random.chance(0.3) })).id;
      if (host.process?.dying) newest = reported;
      return pruneBackupsIn(client.runtime, { directory, keep: 1 });
    });
    host.disk.capacity = Number.POSITIVE_INFINITY;
    if (outcome instanceof Error && !(fault === 'full' && outcome instanceof KtsError)) throw outcome;
    this.#counts[outcome === undefined || outcome instanceof Error ? 'interrupted' : 'backups']++;
    if (newest === 0) return 0;
    const { backups, faults } = this.#must(host, this.#source, ({ runtime }) =>
      listBackupsIn(runtime, directory, true),
    );
    if (faults.length > 0 || (backups.at(-1)?.id ?? 0) < newest) throw new Error(`backup ${newest} is lost: ${faults}`);
    return newest;
  }

  #restoreWithFaults(): void {
    const [world, host] = [this.#world, this.#host];
    for (let isDone = false; !isDone; this.#counts.restores++) {
      const killAt = this.#counts.restores < 5 ? world.random.int(this.#written) : Number.POSITIVE_INFINITY;
      const onProgress = (records: number) => records > killAt / 3 && host.crash('kill');
      const outcome = this.#run(host, this.#target, (client) =>
        restore(client, undefined, { directory, resume: true, onProgress }),
      );
      if (outcome instanceof Error) throw outcome;
      isDone = outcome !== undefined;
    }
  }

  #play(): void {
    const [application, source] = [this.#application, this.#source];
    const nodes = [...source.nodes, ...this.#target.nodes];
    for (const node of nodes) node.start();
    this.#world.run(60_000, () => nodes.every(({ state }) => state === 'running'));
    this.#must(application, source, (client) => createTopics(client, [{ name: 'orders', partitions: PLACES.length }]));
    for (let round = 0, reported = 0; round < ROUNDS; round++) {
      this.#must(application, source, (client) => this.#write(client));
      reported = this.#backUpWithFaults(reported);
    }
    this.#must(this.#host, source, (client) => createBackup(client, undefined, { directory }));
    this.#restoreWithFaults();
    const [expected, actual] = [source, this.#target].map((one) =>
      this.#must(application, one, (client) => this.#describe(client)),
    );
    if (actual !== expected) throw new Error(`the target has ${actual} instead of ${expected}`);
  }

  run() {
    try {
      this.#play();
    } catch (error) {
      this.#world.fail(String(error));
    }
    return { failure: this.#world.failure, ...this.#counts };
  }
}

/** Call it outside of promises: see World. */
export function runBackupSeed(seed: string, { trace }: { readonly trace?: Trace } = {}) {
  const world = new World(seed, trace);
  return { ...new Scenario(world).run(), hash: world.hash };
}
