/** Routine operations on a simulated cluster with a dynamic quorum: moving it, replacing a disk and restarting it. */
import { describe, expect, it } from 'vitest';
import { boundOf } from '../../../src/addons/mirror/read-range.ts';
import { runningObservers } from '../../../src/admin/cluster/observers.ts';
import { describeQuorum } from '../../../src/client/admin/cluster.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { findNonVoters } from '../../../src/commands/ready/non-voters.ts';
import { Disk } from '../../support/sim/disk.ts';
import { outside } from '../../support/sim/outside.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import { SimNode } from '../../support/sim/sim-node.ts';
import { World } from '../../support/sim/world.ts';
import { Driver } from './driver.ts';

const PLACE = { topic: 'orders', partition: 0 };
const directoryId = (id: number) => `dir${id}AAAAAAAAAAAAAAAAAA`;

class Site {
  readonly lines: string[] = [];
  readonly driver: Driver;
  readonly #network: SimNetwork;
  #clients = 0;

  constructor(seed: number) {
    const world = new World(String(seed), (line) => this.lines.push(line));
    this.driver = new Driver(world);
    this.#network = new SimNetwork(world);
  }

  /** Node `i + 1` runs on `hosts[i]`. Its disk is formatted if it is empty. */
  nodes(hosts: readonly string[], format: ConstructorParameters<typeof SimNode>[2] = {}): SimNode[] {
    const initialControllers = hosts.map((host, i) => `${i + 1}@${host}:9093:${directoryId(i + 1)}`).join();
    return hosts.map((_, i) => this.node(i + 1, hosts, { initialControllers, ...format }));
  }

  node(id: number, hosts: readonly string[], format: ConstructorParameters<typeof SimNode>[2]): SimNode {
    const host = hosts[id - 1] as string;
    const properties = {
      'process.roles': 'broker,controller',
      'node.id': String(id),
      listeners: `PLAINTEXT://${host}:9092,CONTROLLER://${host}:9093`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': hosts.map((one) => `${one}:9093`).join(),
      'log.dirs': '/data',
      'min.insync.replicas': '2',
      // Every stop could take a snapshot, but no other snapshot is due.
      'metadata.log.max.record.bytes.between.snapshots': '64000',
      // The followers get a new record only after seconds, so a leader that stops has the only copy.
      'replica.fetch.min.bytes': '1000000',
      'replica.fetch.wait.max.ms': '3000',
    };
    return new SimNode(this.#network.host(host), properties, format);
  }

  start(nodes: readonly SimNode[]): void {
    for (const node of nodes) node.start();
    this.driver.until('start the nodes', () => nodes.every(({ state }) => state === 'running'));
  }

  stop(nodes: readonly SimNode[], how: 'clean' | 'kill' = 'clean'): void {
    for (const node of nodes) this.driver.inEvent(() => (how === 'clean' ? node.stop() : node.crash(how)));
    this.driver.until('stop the nodes', () => nodes.every(({ state }) => state === 'down'));
  }

  /** The old hosts get empty disks. */
  moveDisks(nodes: readonly SimNode[], hosts: readonly string[]): void {
    const disks = nodes.map(({ host }) => host.disk);
    for (const { host } of nodes) host.disk = new Disk();
    for (const [i, host] of hosts.entries()) this.#network.host(host).disk = disks[i] as Disk;
  }

  client(hosts: readonly string[]): ClusterClient {
    const { runtime } = this.#network.host(`app${this.#clients++}`).boot();
    const bootstrapServers = hosts.map((host) => `${host}:9092`).join();
    return new ClusterClient({ runtime, settings: { bootstrapServers, metricsPush: false } });
  }

  createTopic(client: ClusterClient, configs = {}): void {
    const topic = { name: PLACE.topic, partitions: 1, replicationFactor: 3, configs };
    this.driver.call('create the topic', createTopics(client, [topic]));
  }
}

const OLD = ['a', 'b', 'c'];

describe.each([1, 2, 3])('with seed %d, a cluster moves', (seed) => {
  it.each([
    ['away from hosts that refuse connections', ['x', 'y', 'z'], 'idle'],
    ['away from hosts that are switched off', ['x', 'y', 'z'], 'off'],
    ['away from hosts that another cluster takes over', ['x', 'y', 'z'], 'reused'],
    ["to each other's addresses", ['b', 'c', 'a'], 'idle'],
  ] as const)('%s', (_, hosts, oldHosts) =>
    outside(() => {
      const site = new Site(seed);
      const old = site.nodes(OLD);
      site.start(old);
      const before = site.client(OLD);
      site.createTopic(before);
      site.driver.call('send', new Producer<string, string>(before, {}).send({ ...PLACE, value: 'paid' }));
      before.close();
      site.stop(old);
      site.moveDisks(old, hosts);
      if (oldHosts === 'off') for (const { host } of old) host.up = false;
      if (oldHosts === 'reused') site.start(site.nodes(OLD, { clusterId: 'b9u5CJGUSXqnU1d8ge8Gnw' }));
      site.start(site.nodes(hosts));
      const after = site.client(hosts);
      expect(site.driver.call('read the end offset', boundOf(after, PLACE, 'end'))).toBe(1);
      site.driver.pass(20_000);
      const { nodes } = site.driver.call('describe the quorum', describeQuorum(after));
      expect(nodes.map(({ listeners }) => listeners[0]?.host)).toEqual(hosts);
    }),
  );
});

it('reports a controller that has come back with a new disk', () =>
  outside(() => {
    const site = new Site(1);
    const nodes = site.nodes(OLD);
    site.start(nodes);
    const client = site.client(OLD);
    const nonVoters = () => site.driver.call('check the voters', findNonVoters(client, 1));
    expect(nonVoters()).toEqual([]);
    const [first] = nodes as [SimNode];
    site.stop([first]);
    first.host.disk = new Disk();
    const replaced = site.node(1, OLD, { noInitialControllers: true });
    site.start([replaced]);
    expect(nonVoters()).toEqual([{ node: 1, oldDirectoryId: directoryId(1) }]);
    expect(site.lines.filter((line) => line.includes('cannot vote'))).toEqual([
      expect.stringMatching(`WARN .*remove-controller -i 1 -d ${directoryId(1)}, and then .*add-controller`),
    ]);
    site.stop([replaced]);
    site.driver.pass(6_000);
    expect(runningObservers(site.driver.call('describe the quorum', describeQuorum(client)))).toEqual([]);
  }));

it.each([
  ['clean', 'false'],
  ['clean', 'true'],
  ['kill', 'false'],
] as const)('sets nothing aside when a leader returns from a %s stop, with unclean elections %s', (how, isUnclean) =>
  outside(() => {
    const site = new Site(1);
    const nodes = site.nodes(OLD);
    site.start(nodes);
    const client = site.client(OLD);
    site.createTopic(client, { 'unclean.leader.election.enable': isUnclean });
    const producer = new Producer<string, string>(client, {});
    site.driver.call('send', producer.send({ ...PLACE, value: 'first' }));
    const { topics } = site.driver.call('find the leader', client.refresh([PLACE.topic]));
    const leader = nodes.find(({ config }) => config.nodeId === topics[0]?.partitions[0]?.leaderId) as SimNode;
    const sent = producer.send({ ...PLACE, value: 'in flight' });
    site.driver.pass(50);
    site.stop([leader], how);
    site.driver.call('send again', sent);
    site.start([leader]);
    site.driver.pass(5_000);
    expect(site.lines.filter((line) => /Truncating orders-0|set aside/.test(line))).toEqual([
      expect.stringContaining('Truncating orders-0 to offset 1'),
    ]);
  }),
);
