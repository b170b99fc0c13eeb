/** The operations whose cost is counted, on real nodes of a built checkout. */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { nativeCrc } from '../../src/protocol/compression/native.ts';
import { createTopicsRequest, createTopicsResponse } from '../../src/protocol/messages/create-topics.ts';
import { freePortsInARow } from '../../test/support/free-port.ts';
import { fetchOnce } from '../harness/fetching.ts';
import { checkProduced, produceFrame } from '../harness/producing.ts';
import { run } from '../harness/programs.ts';
import { median } from '../harness/rows.ts';
import { WireConnection } from '../harness/wire.ts';
import type { Costs, Counts } from './compare.ts';
import { advanceUntil, complete, type Place, SteppedProcess, settle, type Work } from './stepped-process.ts';

const CREATE_TOPICS = { request: createTopicsRequest, response: createTopicsResponse, version: 5 };
const CLUSTER_ID = 'Y29zdHMtb2YtcmVxdWVzdA';
const WARM_UP_REQUESTS = 12;
const REQUESTS = WARM_UP_REQUESTS + 9;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

function countsOf(works: readonly Work[]): Counts {
  return {
    'function calls': sum(works.map((work) => work.functionCalls)),
    'allocated bytes': sum(works.map((work) => work.allocatedBytes)),
    'system calls': sum(works.flatMap((work) => Object.values(work.systemCalls))),
  };
}

function countsWithCode(work: Work): Counts {
  const files = work.loadedUrls.map((url) => (url.startsWith('file:') ? fileURLToPath(url) : url));
  return {
    ...countsOf([work]),
    'loaded files': files.length,
    'loaded bytes': sum(files.map((file) => fs.statSync(file).size)),
    'loaded Node.js modules': work.nodeModules,
  };
}

/** Nodes on consecutive ports. Only node 1 is a controller, so that no election depends on chance. */
class Cluster {
  readonly nodes: SteppedProcess[] = [];
  readonly #place: Place;
  readonly #controllerPort: number;
  readonly #resources = new AsyncDisposableStack();

  constructor(place: Place, controllerPort: number) {
    this.#place = place;
    this.#controllerPort = controllerPort;
  }

  /** The client port of node 1, which leads every partition. */
  get port(): number {
    return this.#controllerPort + 1;
  }

  spawn(name: string, args: readonly string[]): SteppedProcess {
    return this.#resources.use(new SteppedProcess({ ...this.#place, home: path.join(this.#place.home, name) }, args));
  }

  async addNode(): Promise<SteppedProcess> {
    const id = this.nodes.length + 1;
    const controller = `127.0.0.1:${this.#controllerPort}`;
    const listener = `PLAINTEXT://127.0.0.1:${this.#controllerPort + id}`;
    const file = path.join(this.#place.home, `${id}.properties`);
    const properties = [
      `node.id=${id}`,
      `process.roles=${id === 1 ? 'broker,controller' : 'broker'}`,
      `listeners=${id === 1 ? `${listener},CONTROLLER://${controller}` : listener}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=1@${controller}`,
      `log.dirs=${path.join(this.#place.home, `node-${id}`, 'data')}`,
    ];
    fs.writeFileSync(file, properties.join('\n'));
    const format = ['storage', 'format', '-t', CLUSTER_ID, '-c', file];
    await run(process.execPath, [path.join(this.#place.root, 'bin/kts.js'), ...format]);
    const node = this.spawn(`node-${id}`, ['server-start', file]);
    this.nodes.push(node);
    await advanceUntil(this.nodes, () => node.output.includes('Kafka Server started'));
    return node;
  }

  async connect(): Promise<WireConnection> {
    const connection = await WireConnection.connect(this.port);
    this.#resources.defer(() => connection.close());
    return connection;
  }

  async createTopic(name: string, brokerIds: number[]): Promise<void> {
    const connection = await this.connect();
    const assignments = [{ partitionIndex: 0, brokerIds }];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
    const response = await complete(this.nodes, connection.call(CREATE_TOPICS, { topics, timeoutMs: 60_000 }));
    const errorCode = response.topics[0]?.errorCode;
    if (errorCode !== 0) throw new Error(`topic '${name}' was not created: error ${errorCode}`);
    // Let the followers begin to fetch.
    let steps = 0;
    await advanceUntil(this.nodes, () => steps++ === 5);
  }

  /** Repeats a request on a new connection, one at a time. Returns the work of all nodes for each counted request. */
  async sample(send: (connection: WireConnection) => Promise<unknown>): Promise<Work[][]> {
    const connection = await this.connect();
    const samples: Work[][] = [];
    for (let request = 1; request <= REQUESTS; request++) {
      await complete(this.nodes, send(connection));
      if (request >= WARM_UP_REQUESTS) samples.push(await Promise.all(this.nodes.map((node) => node.takeWork())));
    }
    return samples.slice(1);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }
}

/** The median omits occasional work, such as an index entry or a table that grows. */
function medianCounts(samples: readonly (readonly Work[])[]): Counts {
  const counts = samples.map(countsOf);
  const names = Object.keys(counts[0] ?? {});
  return Object.fromEntries(names.map((name) => [name, median(counts.map((sample) => sample[name] as number))]));
}

async function countProduce(cluster: Cluster, topic: string, brokerIds: number[]): Promise<Counts> {
  await cluster.createTopic(topic, brokerIds);
  const frame = produceFrame({ topic, records: 1, recordBytes: 100 });
  return medianCounts(await cluster.sample((connection) => connection.exchange(frame, checkProduced)));
}

async function countTopicList(cluster: Cluster): Promise<Counts> {
  const command = cluster.spawn('topics', ['topics', '--list', '--bootstrap-server', `127.0.0.1:${cluster.port}`]);
  while (command.finalWork === undefined) await settle([command, ...cluster.nodes]);
  return countsWithCode(command.finalWork);
}

/** Returns null if the node copies the records, as it does where `sendfile` is not available. */
async function countZeroCopyFetch(cluster: Cluster): Promise<Counts | null> {
  await cluster.createTopic('large', [1]);
  const producer = await cluster.connect();
  const frame = produceFrame({ topic: 'large', records: 300, recordBytes: 1000 });
  await complete(cluster.nodes, producer.exchange(frame, checkProduced));
  const samples = await cluster.sample((connection) => fetchOnce(connection, 'large', 0, 0));
  return samples.every(([leader]) => leader?.systemCalls['libc.sendfile']) ? medianCounts(samples) : null;
}

/** Returns why this machine's counts would differ from the recorded ones, or null if they would not. */
export function obstacleToCounting(): string | null {
  if (process.platform !== 'linux' || process.arch !== 'x64') return 'they are recorded for Linux on x86-64';
  if (!fs.existsSync('/usr/bin/ldd')) return 'the native packages load more slowly without /usr/bin/ldd';
  return nativeCrc() ? null : 'the optional package @node-rs/crc32 is not installed';
}

/** Copies what is needed to run the build of a checkout, and returns `target`. */
export function copyBuild(root: string, target: string): string {
  for (const name of ['bin', 'dist', 'package.json']) {
    fs.cpSync(path.join(root, name), path.join(target, name), { recursive: true });
  }
  fs.symlinkSync(path.resolve(root, 'node_modules'), path.join(target, 'node_modules'));
  return target;
}

/** Runs every scenario once on the build in the checkout `root`. */
export async function measureCosts(root: string): Promise<Costs> {
  // The cost of loading a module depends on its path, so the build runs from a copy, whatever TMPDIR is.
  using directory = fs.mkdtempDisposableSync('/tmp/kts-costs-');
  const place = { root: copyBuild(root, path.join(directory.path, 'kts')), home: directory.path, epochMs: Date.now() };
  await using cluster = new Cluster(place, await freePortsInARow(4));
  const node = await cluster.addNode();
  const start = countsWithCode(await node.takeWork());
  const produce = await countProduce(cluster, 'small', [1]);
  const fetch = medianCounts(await cluster.sample((connection) => fetchOnce(connection, 'small', 0, REQUESTS - 1)));
  const list = await countTopicList(cluster);
  await cluster.addNode();
  await cluster.addNode();
  const replicated = await countProduce(cluster, 'replicated', [1, 2, 3]);
  // This comes last, because the state that it leaves depends on the kernel's socket buffers.
  const zeroCopy = await countZeroCopyFetch(cluster);
  return {
    produce,
    fetch,
    ...(zeroCopy === null ? {} : { 'zero-copy fetch': zeroCopy }),
    'replicated write': replicated,
    'node start': start,
    'topics --list': list,
  };
}
