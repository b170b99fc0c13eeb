/** The life of the source: the application, the backups and the mirror run under the plan's faults until the source is lost. */
import { createBackup } from '../../../src/addons/backup/create/create.ts';
import { pruneBackupsIn } from '../../../src/addons/backup/prune.ts';
import { Mirror } from '../../../src/addons/mirror/mirror.ts';
import { EVERYTHING } from '../../../src/addons/mirror/settings.ts';
import { type Acl, createAcls, deleteAcls } from '../../../src/client/admin/acls.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { WORLD_OWNER } from '../../support/sim/world.ts';
import type { Cluster } from '../shapes.ts';
import { Application } from './application.ts';
import { PRODUCER } from './pipeline.ts';
import { BILLING_GROUP, INVOICES, type Plan } from './plan.ts';
import { connect, type Site } from './site.ts';

export const DIRECTORY = '/backups/cluster';
export const MIRROR_NAME = 'default';
const FIRST_BACKUP_MS = 2_500;
const BUGS = ['AssertionFailure', 'TypeError', 'RangeError'];

/** Each runs on the host of the same name. */
type Copier = 'backups' | 'mirror';

function acl(type: 'TOPIC' | 'GROUP', name: string, entry: Partial<Acl['entry']> = {}): Acl {
  return {
    resource: { type, name, pattern: 'LITERAL' },
    entry: { principal: 'User:*', host: '*', operation: 'ALL', permission: 'ALLOW', ...entry },
  };
}

export class History {
  readonly application: Application;
  readonly source: Cluster;
  readonly mirrorTarget: Cluster;
  /** When the newest backup that reported its end was started. */
  lastBackupAtMs = 0;
  /** The warnings of all backups. */
  readonly warnings: string[] = [];
  /** Everything that would make a backup or the mirror's status exit with a code other than 0. */
  readonly alarms = { backups: new Set<string>(), mirror: new Set<string>() };
  endedAtMs = 0;
  readonly #site: Site;
  readonly #plan: Plan;
  readonly #copiers: readonly Copier[];
  #mirror: Mirror | undefined;

  constructor(site: Site, plan: Plan, copiers: readonly Copier[]) {
    this.#copiers = copiers;
    this.#site = site;
    this.#plan = plan;
    this.source = site.startSource(plan);
    this.mirrorTarget = site.startTarget('failover');
    this.application = new Application(plan, site.world.random.fork('application'));
  }

  play(): void {
    const [site, plan, source] = [this.#site, this.#plan, this.source];
    const { random } = site.world;
    site.run('operator', source, async (client) => {
      await this.application.createTopics(client, source.replicationFactor);
      if (plan.has('denials')) await createAcls(client, [acl('TOPIC', '*'), acl('GROUP', '*')]);
    });
    this.#ensure('writers', (client) => this.application.startWriters(client));
    this.#restart();
    // A client cannot report a topic or a group that it was never allowed to see.
    site.wait(FIRST_BACKUP_MS);
    this.#awaitBackup();
    this.#every(random.pick([1_000, 6_000]), () => this.#restart());
    this.#every(300, () => this.#watchMirror());
    if (plan.has('kills')) this.#every(5_000, () => this.#kill());
    if (plan.has('slowness')) this.#every(3_000, () => this.#slowDown());
    if (plan.has('blockedOutput')) {
      const { address: host } = site.network.host('mirror');
      const denial = acl('TOPIC', INVOICES, { host, permission: 'DENY', operation: 'READ' });
      site.wait(3_000);
      site.run('operator', source, (client) => createAcls(client, [denial]));
    } else if (plan.has('denials')) this.#ensure('operator', (client) => void this.#changePermissions(client));
    site.wait(random.between(4_000, 12_000));
    // Otherwise a slow backup would rarely be the newest.
    if (random.chance(0.6)) this.#awaitBackup();
    this.endedAtMs = site.wallMs;
    site.say('the source is lost');
    site.kill(['writers', 'pipeline', 'backups', 'operator'], source);
    if (this.#mirror !== undefined && random.chance(0.6)) {
      site.wait(random.between(0, 2_000));
      this.#mirror.isStopping = true;
      site.wait(30_000, () => !site.network.host('mirror').process?.alive);
    }
    site.kill(['mirror']);
  }

  #awaitBackup(): void {
    const previousMs = this.lastBackupAtMs;
    if (this.#copiers.includes('backups')) this.#site.wait(20_000, () => this.lastBackupAtMs > previousMs);
  }

  #every(maxMs: number, action: () => void): void {
    const { world } = this.#site;
    world.after(world.random.between(0, maxMs), WORLD_OWNER, 'history', () => {
      if (this.endedAtMs > 0) return;
      action();
      this.#every(maxMs, action);
    });
  }

  #ensure(name: string, start: (client: ClusterClient, process: SimProcess) => void): void {
    const host = this.#site.network.host(name);
    if (host.process?.alive) return;
    const process = host.boot();
    start(connect(process.runtime, this.source), process);
  }

  #ensureCopier(name: Copier, work: (client: ClusterClient) => Promise<unknown>): void {
    if (!this.#copiers.includes(name)) return;
    this.#ensure(name, async (client, process) => {
      await work(client).catch((error: Error) => {
        if (process.dying) return;
        if (BUGS.includes(error.name)) this.#site.world.fail(`${name}: ${error.stack}`);
        this.#site.say(`${name} failed: ${error.message}`);
        this.alarms[name].add(error.message);
      });
      process.host.exit();
    });
  }

  #restart(): void {
    for (const node of this.source.nodes) node.start();
    this.#ensure('pipeline', (client) => this.application.startPipeline(client));
    this.#ensureCopier('backups', (client) => this.#backUp(client));
    this.#ensureCopier('mirror', (source) => {
      this.#mirror = new Mirror({
        ...{ name: MIRROR_NAME, selection: EVERYTHING, producer: PRODUCER },
        ...{ source, target: connect(source.runtime, this.mirrorTarget) },
        intervals: { commitMs: this.#site.world.random.pick([200, 1_000]), syncMs: 700, refreshMs: 3_000 },
        report: (line) => this.#site.say(`mirror: ${line}`),
      });
      return this.#mirror.run();
    });
  }

  async #backUp(client: ClusterClient): Promise<void> {
    const site = this.#site;
    const { random } = site.world;
    await pause(client.runtime, this.lastBackupAtMs === 0 ? FIRST_BACKUP_MS : random.between(0, 2_500));
    const startedAtMs = site.wallMs;
    site.say('a backup starts');
    const onWarning = (line: string) => this.warnings.push(line);
    const result = await createBackup(client, undefined, {
      directory: DIRECTORY,
      full: random.chance(0.25),
      onWarning,
    });
    site.say(`backup: ${JSON.stringify(result)}`);
    this.lastBackupAtMs = startedAtMs;
    for (const line of result.missing) this.alarms.backups.add(line);
    const pruned = await pruneBackupsIn(client.runtime, { directory: DIRECTORY, keep: random.pick([1, 2, 3]) });
    site.say(`pruned: ${JSON.stringify(pruned)}`);
  }

  #watchMirror(): void {
    for (const { kind, text } of this.#mirror?.problems.all ?? []) if (kind !== 'note') this.alarms.mirror.add(text);
  }

  #kill(): void {
    const { world, network } = this.#site;
    const hosts = ['pipeline', ...this.#copiers].map((name) => network.host(name));
    const victim = world.random.pick([...hosts, world.random.pick(this.source.nodes)]);
    this.#site.say(`${victim.name} is killed`);
    victim.crash('kill');
  }

  /** A slow or frozen reader gives the cleaner and the purges time to overtake it. */
  #slowDown(): void {
    const { world, network } = this.#site;
    const host = network.host(world.random.pick(this.#copiers));
    const [latencyMs, frozenMs] = [world.random.pick([1, 40, 200]), world.random.pick([0, 0, 1_500, 4_000])];
    this.#site.say(`${host.name} freezes for ${frozenMs} ms, and has a latency of up to ${latencyMs} ms`);
    network.slow(world.random.pick(this.source.nodes).host, host, latencyMs / 4, latencyMs);
    // The markers of one transaction then reach their partitions at different times.
    network.slow(
      world.random.pick(this.source.nodes).host,
      world.random.pick(this.source.nodes).host,
      0,
      latencyMs / 4,
    );
    if (host.process !== null) host.process.heldUntilMs = world.nowMs + frozenMs;
  }

  /** Denies one topic or group at a time to the backups or the mirror. A denial of `ALL` also hides the resource. */
  async #changePermissions(client: ClusterClient): Promise<never> {
    const { random } = this.#site.world;
    for (;;) {
      await pause(client.runtime, random.between(0, 5_000));
      const { name, address: host } = this.#site.network.host(random.pick(this.#copiers));
      const operation = random.pick(['READ', 'READ', 'DESCRIBE_CONFIGS', 'ALL'] as const);
      const denial = random.chance(0.2)
        ? acl('GROUP', random.pick([BILLING_GROUP, this.#plan.routingGroup]), { host, permission: 'DENY' })
        : acl('TOPIC', random.pick(this.#plan.topics), { host, permission: 'DENY', operation });
      this.#site.say(`${name} is denied ${denial.entry.operation} on ${denial.resource.name}`);
      await createAcls(client, [denial]).catch(() => {});
      await pause(client.runtime, random.between(500, 6_000));
      await deleteAcls(client, [denial]).catch(() => {});
      this.#site.say('the denial has ended');
    }
  }
}
