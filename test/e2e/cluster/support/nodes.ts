/**
 * A cluster of real kts and Apache Kafka processes that can be formatted, started, killed, paused, isolated and
 * inspected. A node keeps its directory and ports, and can switch engines while it is down.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fetchKafka } from '../../../../scripts/foreign-programs.ts';
import { EXTRA_PROPERTIES } from '../../../support/extra-properties.ts';
import { DESCRIBE_CLUSTER } from './apis.ts';
import { loopback, type Network } from './network.ts';
import { Probe } from './probe.ts';

export type Engine = 'kts' | 'kafka';
export type Roles = 'broker,controller' | 'broker' | 'controller';

export interface NodePlan {
  readonly id: number;
  readonly engine: Engine;
  /** The Apache Kafka version. Defaults to the one that kts follows. */
  readonly kafkaVersion?: string;
  /** The `kts.js` to run instead of this checkout's. */
  readonly ktsBin?: string;
  readonly roles?: Roles;
  /** A controller that is not an initial voter and joins the quorum later. */
  readonly joins?: boolean;
  /** Replaces the directory that the harness would create. */
  readonly dataDirectory?: string;
}

export interface ClusterPlan {
  readonly nodes: readonly NodePlan[];
  readonly properties?: Readonly<Record<string, string>>;
  /** `static` uses controller.quorum.voters. The default is a dynamic quorum. */
  readonly quorum?: 'static' | 'dynamic';
  readonly network?: Network;
  /** The JVM settings for Kafka nodes: small and fast to start, or those of Kafka's scripts. */
  readonly java?: 'small' | 'own';
  readonly format?: readonly string[];
  /** Further environment variables for the nodes. */
  readonly env?: Readonly<Record<string, string>>;
}

export const KTS_BIN = path.resolve(import.meta.dirname, '../../../../bin/kts.js');
const LOG4J = path.resolve(import.meta.dirname, '../../conformance/kafka/log4j2.yaml');
const READY_MS = 180_000;
const CLASSES = { 'server-start': 'kafka.Kafka', storage: 'kafka.tools.StorageTool' } as const;

const JAVA_SMALL = ['-Xmx300M', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xshare:auto'];
/** The JVM flags of kafka-server-start.sh. */
const JAVA_OWN = [
  ...['-Xms1G', '-Xmx1G', '-server', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'],
  ...['-XX:InitiatingHeapOccupancyPercent=35', '-XX:+ExplicitGCInvokesConcurrent', '-XX:MaxInlineLevel=15'],
];

const newId = () => randomBytes(16).toString('base64url').replace(/^-/, 'A');

/** Returns the directory with Kafka's jars, or throws if they are unavailable. */
export function kafkaJars(version?: string): string {
  const jars = fetchKafka(version);
  if (jars === null) throw new Error("Apache Kafka's jars are not here: they need java, and mvn once");
  return jars;
}

export class ClusterNode {
  readonly id: number;
  readonly roles: Roles;
  readonly brokerAddress: string;
  readonly controllerAddress: string;
  readonly data: string;
  readonly file: string;
  engine: Engine;
  /** The Kafka version for the next start. */
  kafkaVersion: string | undefined;
  ktsBin: string | undefined;
  readonly #cluster: TestCluster;
  readonly #log: string;
  #child: ChildProcess | undefined;
  #exited: Promise<unknown> = Promise.resolve();
  isPaused = false;

  constructor(cluster: TestCluster, plan: NodePlan, ports: { readonly broker: number; readonly controller: number }) {
    this.#cluster = cluster;
    this.id = plan.id;
    this.engine = plan.engine;
    this.kafkaVersion = plan.kafkaVersion;
    this.ktsBin = plan.ktsBin;
    this.roles = plan.roles ?? 'broker,controller';
    const host = cluster.network.hostOf(plan.id);
    this.brokerAddress = `${host}:${ports.broker}`;
    this.controllerAddress = `${host}:${ports.controller}`;
    const home = path.join(cluster.directory, `node-${plan.id}`);
    this.data = plan.dataDirectory ?? path.join(home, 'data');
    this.file = path.join(home, 'server.properties');
    this.#log = path.join(home, 'server.log');
    fs.mkdirSync(home, { recursive: true });
  }

  get isBroker(): boolean {
    return this.roles.includes('broker');
  }

  get isController(): boolean {
    return this.roles.includes('controller');
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error(`node ${this.id} does not run`);
    return pid;
  }

  /** The node's name in output. */
  get name(): string {
    return `node ${this.id} (${[this.engine, this.kafkaVersion].filter((word) => word !== undefined).join(' ')})`;
  }

  command(tool: keyof typeof CLASSES, words: readonly string[]): readonly string[] {
    if (this.engine === 'kts') return [this.#cluster.program, this.ktsBin ?? KTS_BIN, tool, ...words];
    const flags = tool === 'server-start' && this.#cluster.java === 'own' ? JAVA_OWN : JAVA_SMALL;
    const log = [`-Dlog4j2.configurationFile=${LOG4J}`, '-Dkts.log.level=INFO'];
    return ['java', ...flags, ...log, '-cp', `${kafkaJars(this.kafkaVersion)}/*`, CLASSES[tool], ...words];
  }

  async format(words: readonly string[]): Promise<void> {
    const output: Buffer[] = [];
    const [program, ...args] = this.command('storage', ['format', ...words, '-c', this.file]) as [string, ...string[]];
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes: Buffer) => output.push(bytes));
    const code = await new Promise((resolve) => child.on('close', resolve));
    if (code !== 0) throw new Error(`format of ${this.name} ended with ${code}: ${Buffer.concat(output)}`);
  }

  /** Starts the process. Use `untilReady` to wait for it. */
  start(): void {
    if (this.#child !== undefined) throw new Error(`${this.name} runs already`);
    const log = fs.openSync(this.#log, 'a');
    const words = [...this.#cluster.network.wrap(this.id), ...this.command('server-start', [this.file])];
    const [program, ...args] = words as [string, ...string[]];
    const kept = Object.entries(process.env).filter(
      ([name]) => !/^(?:KAFKA_|KTS_(?!SOURCE)|NODE_OPTIONS$|JAVA_TOOL)/.test(name),
    );
    const env = { ...Object.fromEntries(kept), ...this.#cluster.env };
    const child = spawn(program, args, { stdio: ['ignore', log, log], env });
    fs.closeSync(log);
    this.#child = child;
    this.isPaused = false;
    this.#exited = new Promise((resolve) => {
      child.once('close', (code) => {
        if (this.#child === child) this.#child = undefined;
        resolve(code);
      });
      child.once('error', resolve);
    });
  }

  /** Waits until a broker is registered and unfenced, or a controller-only node knows a leader. */
  async untilReady(timeoutMs = READY_MS): Promise<void> {
    const deadline = Date.now() + timeoutMs;
    for (;;) {
      if (!this.isRunning) throw new Error(`${this.name} has ended while it started: ${this.story()}`);
      try {
        if (await this.#isReady()) return;
      } catch {
        // It does not listen yet.
      }
      if (Date.now() > deadline) throw new Error(`${this.name} was not ready in time: ${this.story()}`);
      await sleep(20);
    }
  }

  async #isReady(): Promise<boolean> {
    const { probe } = this.#cluster;
    const endpointType = this.isBroker ? 1 : 2;
    const address = this.isBroker ? this.brokerAddress : this.controllerAddress;
    const wanted = { includeClusterAuthorizedOperations: false, includeFencedBrokers: false, endpointType };
    const answer = await probe.ask(address, DESCRIBE_CLUSTER, wanted, 2_000);
    if (answer.errorCode !== 0 || answer.clusterId !== this.#cluster.clusterId) return false;
    if (!this.isBroker) return answer.controllerId >= 0;
    return answer.brokers.some(({ brokerId, isFenced }) => brokerId === this.id && !isFenced);
  }

  /** A controlled shutdown; false when it had to be killed. */
  async stop(timeoutMs = 60_000): Promise<boolean> {
    const child = this.#child;
    if (child === undefined) return true;
    if (this.isPaused) this.resume();
    child.kill('SIGTERM');
    const inTime = await Promise.race([this.#exited.then(() => true), sleep(timeoutMs, false, { ref: false })]);
    if (!inTime) await this.kill();
    return inTime;
  }

  /** kill -9. */
  async kill(): Promise<void> {
    this.#child?.kill('SIGKILL');
    await this.#exited;
  }

  pause(): void {
    this.isPaused = true;
    this.#child?.kill('SIGSTOP');
  }

  resume(): void {
    this.isPaused = false;
    this.#child?.kill('SIGCONT');
  }

  get residentMegabytes(): number {
    const line = /^VmRSS:\s+(\d+) kB/m.exec(fs.readFileSync(`/proc/${this.pid}/status`, 'latin1'));
    return Number(line?.[1]) / 1024;
  }

  log(): string {
    return fs.existsSync(this.#log) ? fs.readFileSync(this.#log, 'utf8') : '';
  }

  /** Copies the node's data and log. */
  copyTo(directory: string): void {
    fs.mkdirSync(path.join(directory, 'data'), { recursive: true });
    // Files can disappear during the copy, so errors are ignored.
    for (const [from, to] of [
      [path.dirname(this.file), directory],
      [this.data, path.join(directory, 'data')],
    ] as const) {
      spawnSync('cp', ['-a', `${from}/.`, to]);
    }
  }

  /** The first errors of its log, and the last lines. */
  story(): string {
    const lines = this.log().split('\n');
    // The details of an error follow on the next lines.
    const errors = lines.flatMap((line, at) => (/\b(?:ERROR|FATAL)\b/.test(line) ? lines.slice(at, at + 5) : []));
    const first = errors.slice(0, 15).map((line) => line.slice(0, 300));
    return [...first, '…', this.tail(8)].join('\n    ');
  }

  tail(lines = 6): string {
    const last = this.log().trim().split('\n').slice(-lines);
    return last.map((line) => line.slice(0, 300)).join('\n    ');
  }
}

export class TestCluster {
  readonly clusterId = newId();
  readonly directory: string;
  /** Node.js under another name, so that `server-stop` does not find the drill's nodes. */
  readonly program: string;
  readonly network: Network;
  readonly java: 'small' | 'own';
  readonly env: ClusterPlan['env'];
  readonly nodes: ClusterNode[] = [];
  readonly probe: Probe;
  readonly #plan: ClusterPlan;

  private constructor(plan: ClusterPlan) {
    this.#plan = plan;
    this.network = plan.network ?? loopback();
    this.java = plan.java ?? 'small';
    this.env = plan.env;
    this.directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-drill-'));
    this.program = path.join(this.directory, 'drilled');
    fs.symlinkSync(process.execPath, this.program);
    this.probe = new Probe(() => this.bootstrap());
  }

  /** Formats all nodes; nothing runs yet. */
  static async make(plan: ClusterPlan): Promise<TestCluster> {
    const cluster = new TestCluster(plan);
    process.once('exit', () => cluster.#abandon());
    for (const one of plan.nodes) {
      const ports = {
        broker: await cluster.network.freePort(one.id),
        controller: await cluster.network.freePort(one.id),
      };
      cluster.nodes.push(new ClusterNode(cluster, one, ports));
    }
    const ids = new Map(cluster.nodes.map(({ id }) => [id, newId()]));
    for (const node of cluster.nodes) {
      cluster.writeProperties(node);
      await node.format(cluster.#formatWords(node, ids));
    }
    return cluster;
  }

  static async start(plan: ClusterPlan): Promise<TestCluster> {
    const cluster = await TestCluster.make(plan);
    try {
      await cluster.startAll();
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  /** Adds a node without formatting it. */
  async prepare(plan: NodePlan): Promise<ClusterNode> {
    const ports = { broker: await this.network.freePort(plan.id), controller: await this.network.freePort(plan.id) };
    const node = new ClusterNode(this, plan, ports);
    this.nodes.push(node);
    this.writeProperties(node);
    return node;
  }

  /** Removes the node from the cluster's list. */
  forget(node: ClusterNode): void {
    this.nodes.splice(this.nodes.indexOf(node), 1);
  }

  get #isStatic(): boolean {
    return this.#plan.quorum === 'static';
  }

  get #voters(): readonly ClusterNode[] {
    const joining = new Set(this.#plan.nodes.filter(({ joins }) => joins).map(({ id }) => id));
    const first = new Set(this.#plan.nodes.map(({ id }) => id));
    return this.nodes.filter(({ id, isController }) => isController && first.has(id) && !joining.has(id));
  }

  #formatWords(node: ClusterNode, directoryIds: ReadonlyMap<number, string>): string[] {
    const words = ['-t', this.clusterId, ...(this.#plan.format ?? [])];
    if (this.#isStatic || !node.isController) return words;
    if (!this.#voters.includes(node)) return [...words, '--no-initial-controllers'];
    const voters = this.#voters.map(
      ({ id, controllerAddress }) => `${id}@${controllerAddress}:${directoryIds.get(id)}`,
    );
    return [...words, '--initial-controllers', voters.join(',')];
  }

  /** Writes the node's properties for its next start. `more` overrides the plan. */
  writeProperties(node: ClusterNode, more: Readonly<Record<string, string>> = {}): void {
    const voters = this.#voters;
    const listeners = [
      ...(node.isBroker ? [`PLAINTEXT://${node.brokerAddress}`] : []),
      ...(node.isController ? [`CONTROLLER://${node.controllerAddress}`] : []),
    ];
    const replicas = String(Math.min(3, this.#plan.nodes.filter(({ roles }) => roles !== 'controller').length));
    const keys: Record<string, string> = {
      'process.roles': node.roles,
      'node.id': String(node.id),
      listeners: listeners.join(','),
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
      ...(this.#isStatic
        ? { 'controller.quorum.voters': voters.map((one) => `${one.id}@${one.controllerAddress}`).join(',') }
        : { 'controller.quorum.bootstrap.servers': voters.map((one) => one.controllerAddress).join(',') }),
      'log.dirs': node.data,
      'offsets.topic.replication.factor': replicas,
      'offsets.topic.num.partitions': '3',
      'transaction.state.log.replication.factor': replicas,
      'transaction.state.log.min.isr': '1',
      'group.initial.rebalance.delay.ms': '0',
      ...EXTRA_PROPERTIES,
      ...this.#plan.properties,
      ...more,
    };
    const lines = Object.entries(keys).map(([key, value]) => `${key}=${value}\n`);
    fs.writeFileSync(node.file, lines.join(''));
  }

  node(id: number): ClusterNode {
    const node = this.nodes.find((one) => one.id === id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }

  get brokers(): readonly ClusterNode[] {
    return this.nodes.filter(({ isBroker }) => isBroker);
  }

  /** Returns the addresses of the running brokers. */
  bootstrap(): string[] {
    return this.brokers.filter((node) => node.isRunning && !node.isPaused).map((node) => node.brokerAddress);
  }

  async startAll(timeoutMs = READY_MS): Promise<void> {
    for (const node of this.nodes) if (!node.isRunning) node.start();
    await Promise.all(this.nodes.map((node) => node.untilReady(timeoutMs)));
  }

  /** The node that leads the quorum. */
  async controller(): Promise<ClusterNode> {
    return this.node((await this.probe.quorum()).leaderId);
  }

  /** Stops all nodes. Their files are removed when this process exits. */
  async halt(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    this.network.close();
  }

  /** Stops what runs, and removes everything. */
  async close(): Promise<void> {
    await this.halt();
    fs.rmSync(this.directory, { recursive: true, force: true });
  }

  /** Brokers first, then controllers. */
  async stopAll(): Promise<void> {
    const onlyBrokers = this.nodes.filter(({ isController }) => !isController);
    await Promise.all(onlyBrokers.map((node) => node.stop()));
    await Promise.all(this.brokers.map((node) => node.stop()));
    await Promise.all(this.nodes.map((node) => node.stop()));
  }

  /** Cleans up when the drill process exits. */
  #abandon(): void {
    for (const node of this.nodes) if (node.isRunning) process.kill(node.pid, 'SIGKILL');
    this.network.close();
    fs.rmSync(this.directory, { recursive: true, force: true });
  }
}
