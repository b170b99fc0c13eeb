/**
 * A broker under measurement: the kts build or Apache Kafka, each with its own directory on the same disk and the same
 * properties. It is ready when its Metadata response lists a broker.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import {
  type CreateAclsRequest,
  createAclsRequest,
  createAclsResponse,
} from '../../src/protocol/messages/create-acls.ts';
import { createTopicsRequest, createTopicsResponse } from '../../src/protocol/messages/create-topics.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../src/protocol/messages/delete-topics.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../src/protocol/messages/incremental-alter-configs.ts';
import { metadataRequest, metadataResponse } from '../../src/protocol/messages/metadata.ts';
import { childrenOf } from '../../test/support/child-processes.ts';
import { freePort } from '../../test/support/free-port.ts';
import { cleanEnvironment, cpuSeconds, javaArguments, residentMegabytes, run, sleep } from './programs.ts';
import { brokerProperties, FORMAT_USER, type ProtectedListener, type SecuritySetup } from './security-setup.ts';
import { type Api, WireConnection } from './wire.ts';

/** `former` is another kts build that is measured instead of Kafka. */
export type EngineName = 'kts' | 'kafka' | 'former';

export const KTS_BIN = path.resolve(import.meta.dirname, '../../bin/kts.js');
const METADATA = { request: metadataRequest, response: metadataResponse, version: 12 };
const CREATE_ACLS = { request: createAclsRequest, response: createAclsResponse, version: 3 };
const CREATE = { request: createTopicsRequest, response: createTopicsResponse, version: 5 };
const DELETE = { request: deleteTopicsRequest, response: deleteTopicsResponse, version: 4 };
const CONFIGURE = { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse, version: 1 };
const RESOURCE_TYPES = { topic: 2, broker: 4, group: 32 } as const;
const ALL_TOPICS = {
  topics: null,
  allowAutoTopicCreation: false,
  includeTopicAuthorizedOperations: false,
};
const READY_TIMEOUT_MS = 120_000;
const POLL_MS = 2;

export interface Engine {
  readonly name: EngineName;
  /** The directory of Kafka's jars; empty for kts. */
  readonly jars: string;
  /** The `kts.js` of a build of kts, or the single executable; unused for Kafka. */
  readonly bin: string;
  /** Node.js options for the kts broker, such as --cpu-prof. */
  readonly nodeOptions: readonly string[];
}

type Ports = ReadonlyMap<string, number>;

async function freePorts(listeners: readonly string[]): Promise<Ports> {
  const ports = new Map<string, number>();
  for (const name of listeners) ports.set(name, await freePort());
  return ports;
}

function properties(data: string, ports: Ports, protection?: SecuritySetup): string {
  const keys = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: [...ports].map(([name, port]) => `${name}://127.0.0.1:${port}`).join(),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${ports.get('CONTROLLER')}`,
    'log.dirs': data,
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '5',
    'share.coordinator.state.topic.num.partitions': '5',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'group.initial.rebalance.delay.ms': '0',
    // Delete the files of a finished load promptly instead of after a minute.
    'log.segment.delete.delay.ms': '1000',
    ...(protection === undefined ? {} : brokerProperties(protection)),
  };
  return Object.entries(keys)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}

export class Broker {
  readonly engine: Engine;
  readonly #ports: Ports;
  readonly data: string;
  readonly #home: string;
  readonly #file: string;
  /** Distinguishes this broker's responses from those of another process that took the port. */
  // An id that starts with a dash would be parsed as an option.
  readonly #clusterId = randomBytes(16).toString('base64url').replace(/^-/, 'A');
  #variables: NodeJS.ProcessEnv = {};
  #child: ChildProcess | null = null;
  #exited: Promise<unknown> = Promise.resolve();

  private constructor(engine: Engine, home: string, ports: Ports) {
    this.engine = engine;
    this.#ports = ports;
    this.#home = home;
    this.data = path.join(home, 'data');
    this.#file = path.join(home, 'server.properties');
  }

  /** Formats a directory under `parent` without starting the broker. */
  static async make(engine: Engine, parent: string, protection?: SecuritySetup): Promise<Broker> {
    const home = fs.mkdtempSync(path.join(parent, `${engine.name}-`));
    const ports = await freePorts(['PLAINTEXT', 'CONTROLLER', ...(protection?.listeners ?? [])]);
    const broker = new Broker(engine, home, ports);
    fs.writeFileSync(broker.#file, properties(broker.data, ports, protection));
    const user = protection === undefined ? [] : FORMAT_USER;
    await broker.#run('storage', ['format', '--standalone', '-t', broker.#clusterId, '-c', broker.#file, ...user]);
    return broker;
  }

  /** Takes effect at the next start. */
  addProperties(keys: Readonly<Record<string, number>>): void {
    for (const [key, value] of Object.entries(keys)) fs.appendFileSync(this.#file, `${key}=${value}\n`);
  }

  /** The port of the plaintext listener. */
  get port(): number {
    return this.portOf('PLAINTEXT');
  }

  portOf(listener: 'PLAINTEXT' | ProtectedListener): number {
    const port = this.#ports.get(listener);
    if (port === undefined) throw new Error(`the broker has no listener ${listener}`);
    return port;
  }

  get name(): EngineName {
    return this.engine.name;
  }

  get bootstrap(): string {
    return `127.0.0.1:${this.port}`;
  }

  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error(`${this.name} is not running`);
    return pid;
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null;
  }

  /** Includes child processes, such as the one in which kts verifies Kerberos tickets. */
  cpuSeconds(): number {
    return childrenOf(this.pid).reduce((sum, pid) => sum + cpuSeconds(pid), cpuSeconds(this.pid));
  }

  residentMegabytes(): number {
    return residentMegabytes(this.pid);
  }

  /** Starts the process and returns the milliseconds until the first Metadata response. */
  async start(variables: NodeJS.ProcessEnv = {}, timeoutMs = READY_TIMEOUT_MS): Promise<number> {
    this.#variables = variables;
    const log = fs.openSync(path.join(this.#home, 'server.log'), 'a');
    const [command, args] = this.command('server-start', [this.#file]);
    const env = { ...cleanEnvironment(), ...variables };
    const started = performance.now();
    const child = spawn(command, args, { stdio: ['ignore', log, log], env, cwd: this.#home });
    fs.closeSync(log);
    this.#child = child;
    this.#exited = new Promise((resolve) => child.once('close', resolve));
    child.once('error', () => {});
    try {
      await this.#untilReady(timeoutMs);
    } catch (error) {
      await this.kill();
      throw error;
    }
    return performance.now() - started;
  }

  /** Sends SIGTERM, and SIGKILL if the process does not exit. */
  async stop(timeoutMs = 60_000): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    child.kill('SIGTERM');
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
    await this.#exited;
    clearTimeout(timer);
    this.#child = null;
  }

  async kill(): Promise<void> {
    this.#child?.kill('SIGKILL');
    await this.#exited;
    this.#child = null;
  }

  /** Kills the broker and starts it as before, which ends every load that is connected to it. */
  async restart(): Promise<void> {
    await this.kill();
    await this.start(this.#variables);
  }

  remove(): void {
    fs.rmSync(this.#home, { recursive: true, force: true });
  }

  async createTopics(topics: readonly { readonly name: string; readonly partitions: number }[]): Promise<void> {
    const response = await this.#call(CREATE, {
      topics: topics.map(({ name, partitions }) => ({
        name,
        numPartitions: partitions,
        replicationFactor: 1,
        assignments: [],
        configs: [],
      })),
      timeoutMs: 60_000,
    });
    const failed = response.topics.find((topic) => topic.errorCode !== 0);
    if (failed !== undefined) throw new Error(`${failed.name} was not created: error ${failed.errorCode}`);
    await this.#untilLed(topics.map((topic) => topic.name));
  }

  async createTopic(name: string, partitions = 1): Promise<void> {
    await this.createTopics([{ name, partitions }]);
  }

  /** Changes configs of a topic or a group, or of the broker while it runs. */
  async configure(
    resource: keyof typeof RESOURCE_TYPES,
    name: string,
    configs: Readonly<Record<string, string>>,
  ): Promise<void> {
    const changes = Object.entries(configs).map(([key, value]) => ({ name: key, configOperation: 0, value }));
    const resources = [{ resourceType: RESOURCE_TYPES[resource], resourceName: name, configs: changes }];
    const response = await this.#call(CONFIGURE, { resources, validateOnly: false });
    const failed = response.responses.find(({ errorCode }) => errorCode !== 0);
    if (failed !== undefined) throw new Error(`${name} was not configured: ${failed.errorMessage}`);
  }

  /** Creates ACLs, a thousand per request. */
  async createAcls(acls: CreateAclsRequest['creations']): Promise<void> {
    for (let at = 0; at < acls.length; at += 1_000) {
      const response = await this.#call(CREATE_ACLS, { creations: acls.slice(at, at + 1_000) });
      const failed = response.results.find(({ errorCode }) => errorCode !== 0);
      if (failed !== undefined) throw new Error(`a rule was not created: ${failed.errorMessage}`);
    }
  }

  /** Resolves once its files are gone, so that the next measurement does not pay for them. */
  async deleteTopic(name: string): Promise<void> {
    await this.#call(DELETE, { topicNames: [name], timeoutMs: 60_000 });
    const deadline = performance.now() + READY_TIMEOUT_MS;
    while (fs.readdirSync(this.data).some((entry) => entry.startsWith(`${name}-`))) {
      if (performance.now() > deadline) throw new Error(`${this.name} keeps the files of a deleted topic`);
      await sleep(50);
    }
  }

  /** The segments of a topic. */
  segments(topic: string): string[] {
    const directories = fs.readdirSync(this.data).filter((name) => name.replace(/-\d+$/, '') === topic);
    return directories.flatMap((directory) =>
      fs
        .readdirSync(path.join(this.data, directory))
        .filter((name) => name.endsWith('.log'))
        .map((name) => path.join(this.data, directory, name)),
    );
  }

  /** The last lines that the server printed. */
  lastLines(): string {
    const text = fs.readFileSync(path.join(this.#home, 'server.log'), 'utf8').trim();
    return text.split('\n').slice(-3).join(' | ');
  }

  /** Returns the command line of a tool of this broker's own build. */
  command(tool: 'server-start' | 'storage' | 'topics', args: readonly string[]): [string, string[]] {
    if (this.name === 'kafka') return ['java', javaArguments(this.engine.jars, tool, args)];
    if (!this.engine.bin.endsWith('.js')) return [this.engine.bin, [tool, ...args]];
    return [
      process.execPath,
      [...(tool === 'server-start' ? this.engine.nodeOptions : []), this.engine.bin, tool, ...args],
    ];
  }

  #run(tool: 'storage', args: readonly string[]) {
    const [command, words] = this.command(tool, args);
    return run(command, words);
  }

  async #untilReady(timeoutMs: number): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const response = await this.#call(METADATA, ALL_TOPICS).catch(() => null);
      if (response?.clusterId === this.#clusterId && response.brokers.length > 0) return;
      const gone = this.#child?.exitCode !== null || this.#child.pid === undefined;
      if (gone || performance.now() > deadline) throw new Error(`${this.name} did not start: ${this.lastLines()}`);
      await sleep(POLL_MS);
    }
  }

  async #untilLed(names: readonly string[]): Promise<void> {
    const wanted = new Set(names);
    const request = { ...ALL_TOPICS, topics: names.map((name) => ({ name })) };
    const deadline = performance.now() + READY_TIMEOUT_MS;
    for (;;) {
      const response = await this.#call(METADATA, request);
      const led = response.topics.filter(
        (topic) =>
          wanted.has(topic.name ?? '') &&
          topic.errorCode === 0 &&
          topic.partitions.every((partition) => partition.errorCode === 0 && partition.leaderId >= 0),
      );
      if (led.length === wanted.size) return;
      if (performance.now() > deadline) throw new Error(`${this.name}: topics are without leaders`);
      await sleep(20);
    }
  }

  async #call<In, Out>(api: Api<In, Out>, value: NoInfer<In>) {
    const connection = await WireConnection.connect(this.port);
    const timer = setTimeout(() => connection.close(), READY_TIMEOUT_MS);
    try {
      return await connection.call(api, value);
    } finally {
      clearTimeout(timer);
      connection.close();
    }
  }
}

/** Runs a new kts node in `directory` for the duration of `use`. */
export async function withKtsBroker<T>(directory: string, use: (broker: Broker) => Promise<T>): Promise<T> {
  const broker = await Broker.make({ name: 'kts', jars: '', bin: KTS_BIN, nodeOptions: [] }, directory);
  try {
    await broker.start();
    return await use(broker);
  } finally {
    await broker.kill();
    broker.remove();
  }
}
