/** With ZooKeeper, the keys that a KRaft controller evaluates were broker settings. They must work from a broker's file. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { brokerFromZookeeper } from '../../../src/addons/zookeeper/config/broker-properties.ts';
import { fromZooConfig } from '../../../src/addons/zookeeper/config/zoo-config.ts';
import { prepareBroker, prepareEnsembleMember } from '../../../src/addons/zookeeper/prepare-node.ts';
import { createLogger } from '../../../src/base/logger.ts';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { CLUSTER_KEYS, controllerSettings } from '../../../src/config/keys/controller-keys.ts';
import { ConfigRules } from '../../../src/config/rules/config-rules.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { controllerSettingsOf } from '../../../src/server/controller/controller-settings.ts';
import { type RunningNode, startNode } from '../../../src/server/node.ts';
import { freePort } from '../../support/free-port.ts';
import { runTool } from '../../support/run-tool.ts';

const POLL = { timeout: 30_000 };
const root = mkdtempSync(join(tmpdir(), 'kts-zookeeper-settings-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

describe('the keys that the controller reads', () => {
  const { properties } = fromZooConfig(new Map([['dataDir', root]]), {
    path: 'zoo.cfg',
    myid: null,
    hostname: 'localhost',
  });
  const settingsOf = (config: BrokerConfig) =>
    controllerSettingsOf({
      config,
      configRules: new ConfigRules(config),
      runtime: nodeRuntime,
      clusterId: 'c',
      brokerIncarnationId: null,
    });
  const SECRET = { 'delegation.token.secret.key': 'secret' };
  const CASES: [string, string, object][] = [
    ['auto.leader.rebalance.enable', 'false', { leaderImbalanceCheckIntervalMs: 0 }],
    ['broker.session.timeout.ms', '7000', { brokerSessionTimeoutMs: 7000 }],
    ['default.replication.factor', '3', { defaultReplicationFactor: 3 }],
    ['delegation.token.expiry.check.interval.ms', '1234', { delegationTokens: { checkIntervalMs: 1234 } }],
    ['delegation.token.expiry.time.ms', '1234', { delegationTokens: { expiryTimeMs: 1234 } }],
    ['delegation.token.max.lifetime.ms', '1234', { delegationTokens: { maxLifetimeMs: 1234 } }],
    ['delegation.token.secret.key', 'other', { delegationTokens: { secretKey: 'other' } }],
    ['delete.topic.enable', 'FALSE', { deleteTopicEnable: false }],
    ['leader.imbalance.check.interval.seconds', '7', { leaderImbalanceCheckIntervalMs: 7000 }],
    ['metadata.max.idle.interval.ms', '1234', { metadataMaxIdleIntervalMs: 1234 }],
    ['min.insync.replicas', '2', { staticMinInsyncReplicas: 2 }],
    ['num.partitions', '7', { defaultNumPartitions: 7 }],
    ['unclean.leader.election.enable', 'true', { staticUncleanLeaderElection: true }],
    ['unclean.leader.election.interval.ms', '1234', { uncleanElectionCheckIntervalMs: 1234 }],
  ];

  it.each(CASES)("takes %s from a broker's file", (name, value, expected) => {
    const file = new Map(Object.entries({ ...SECRET, [name]: value }));
    const broker = BrokerConfig.from(brokerFromZookeeper(file, '1', [{ host: 'localhost', port: 2181 }]).properties);
    const { config, reports } = settingsOf(BrokerConfig.from(properties));
    expect(config).not.toMatchObject(expected);
    expect(reports?.apply(controllerSettings(broker)).config).toMatchObject(expected);
  });

  it('has a case for every key that changes what the controller does', () => {
    const base = new Map([...properties, ...Object.entries(SECRET)]);
    const { keys } = BrokerConfig.from(base).values;
    const describeWith = (more: [string, string][]) => {
      try {
        return JSON.stringify(settingsOf(BrokerConfig.from(new Map([...base, ...more]))).config);
      } catch {
        return undefined;
      }
    };
    const unchanged = describeWith([]);
    const isRead = (name: string) =>
      ['true', 'false', '7', '7000'].some((value) => (describeWith([[name, value]]) ?? unchanged) !== unchanged);
    const read = [...keys.keys()].filter((name) => !properties.has(name) && isRead(name));
    expect(read.sort()).toEqual([...CLUSTER_KEYS]);
    expect(CASES.map(([name]) => name)).toEqual([...CLUSTER_KEYS]);
  });
});

describe('a cluster whose controller has only a zoo.cfg', () => {
  const lines: string[] = [];
  const logger = createLogger({ name: 'node', level: 'WARN', nowMs: () => 0, write: (line) => lines.push(line) });
  const nodes = new Map<string, RunningNode>();
  const FILE = {
    'num.partitions': '3',
    'default.replication.factor': '2',
    'min.insync.replicas': '2',
    'delete.topic.enable': 'false',
    'log.retention.hours': '1',
  };
  let clientPort: number;

  async function start(name: string, config: BrokerConfig): Promise<void> {
    const onFatal = (cause: unknown) => expect.unreachable(String(cause));
    nodes.set(name, await startNode({ config, runtime: nodeRuntime, logger, hostname: 'localhost', onFatal }));
  }

  async function startController(): Promise<void> {
    await nodes.get('controller')?.stop();
    const path = join(root, 'zoo.cfg');
    writeFileSync(path, `dataDir=${root}/zk\nclientPortAddress=127.0.0.1\nclientPort=${clientPort}\n`);
    await start('controller', prepareEnsembleMember({ path, hostname: 'localhost' }, nodeRuntime, logger));
  }

  async function startBroker(id: number, file: Record<string, string>): Promise<void> {
    await nodes.get(`broker ${id}`)?.stop();
    const own = {
      'broker.id': String(id),
      'log.dirs': join(root, `data-${id}`),
      'zookeeper.connect': `127.0.0.1:${clientPort}`,
      listeners: 'PLAINTEXT://127.0.0.1:0',
    };
    await start(`broker ${id}`, await prepareBroker(new Map(Object.entries({ ...own, ...file })), nodeRuntime, logger));
  }

  async function run(line: string): Promise<string> {
    const address = `127.0.0.1:${nodes.get('broker 0')?.listeners[0]?.port}`;
    const { stdout, stderr } = await runTool([...line.split(' '), '--bootstrap-server', address]);
    return stdout + stderr;
  }

  async function created(topic: string): Promise<string> {
    await run(`topics --create --topic ${topic}`);
    await expect.poll(() => run('topics --list'), POLL).toContain(topic);
    return run(`topics --describe --topic ${topic}`);
  }

  const minIsr = async () =>
    /min\.insync\.replicas=(\d)/.exec(await run('configs --describe --all --topic first'))?.[1];

  beforeAll(async () => {
    clientPort = await freePort();
    await startController();
    await startBroker(0, FILE);
    await startBroker(1, FILE);
  });

  afterAll(async () => {
    for (const node of [...nodes.values()].reverse()) await node.stop();
  });

  it("follows the brokers' files without a warning", async () => {
    expect(await created('first')).toMatch(/PartitionCount: 3\s+ReplicationFactor: 2/);
    expect(await minIsr()).toBe('2');
    expect(await run('topics --delete --topic first')).toMatch(/deletion is disabled/);
    expect(lines.filter((line) => /no effect|ignore/.test(line))).toEqual([]);
  });

  it('keeps the settings when the controller restarts', async () => {
    await startController();
    expect(await created('second')).toMatch(/PartitionCount: 3\s+ReplicationFactor: 2/);
  });

  it('takes an edited file from the broker that started last, but keeps the values that protect data', async () => {
    await startBroker(1, { ...FILE, 'num.partitions': '5', 'min.insync.replicas': '1', 'delete.topic.enable': 'true' });
    expect(await created('third')).toMatch(/PartitionCount: 5/);
    expect(await minIsr()).toBe('2');
    expect(await run('topics --delete --topic first')).toMatch(/deletion is disabled/);
    await expect.poll(() => lines.join(''), POLL).toContain('s num.partitions. They use 5, from the file of broker 1');
    await expect
      .poll(() => lines.join(''), POLL)
      .toContain('s min.insync.replicas. They use 2, from the file of broker 0');
  });

  it('returns to the defaults once no file has the keys', async () => {
    await startBroker(0, {});
    await startBroker(1, {});
    expect(await created('fourth')).toMatch(/PartitionCount: 1\s+ReplicationFactor: 1/);
    expect(await minIsr()).toBe('1');
  });

  it('keeps the cluster-wide keys of files whose other keys contradict each other', async () => {
    const timeouts = { min: '10000', max: '30000' };
    const bounds = Object.entries(timeouts).map(([end, ms]) => [`group.consumer.${end}.session.timeout.ms`, ms]);
    await startBroker(0, { ...Object.fromEntries(bounds), 'group.consumer.session.timeout.ms': '20000' });
    await startBroker(2, { ...FILE, 'group.consumer.session.timeout.ms': '50000' });
    expect(await created('fifth')).toMatch(/PartitionCount: 3/);
    expect(await minIsr()).toBe('2');
  });

  it('forgets the file of an unregistered broker', async () => {
    await nodes.get('broker 2')?.stop();
    nodes.delete('broker 2');
    await run('cluster unregister --id 2');
    expect(await created('sixth')).toMatch(/PartitionCount: 1/);
    expect(await minIsr()).toBe('1');
  });

  it("keeps an operator's cluster-wide minimum ISR, also if it equals that of the files", async () => {
    await startBroker(1, FILE);
    await run('configs --alter --broker-defaults --add-config min.insync.replicas=2');
    await startBroker(1, {});
    await created('seventh');
    expect(await minIsr()).toBe('2');
  });
});
