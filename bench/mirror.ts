/**
 * Measures `kts mirror` between two kts nodes, and MirrorMaker 2 with its defaults, which needs Java and Maven.
 * Run: node bench/mirror.ts [--only plain,zstd,partitions,large,idle]
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { fetchMirrorMaker } from '../scripts/foreign-programs.ts';
import { connect } from '../src/entry/client.ts';
import { CODEC } from '../src/protocol/compression/compression.ts';
import { type Broker, KTS_BIN, withKtsBroker } from './harness/broker.ts';
import { range, recordCount } from './harness/offsets.ts';
import { fill, jsonLine } from './harness/producing.ts';
import { cpuSeconds, residentMegabytes, settleDisk, sleep } from './harness/programs.ts';
import type { Figures } from './harness/results.ts';
import { median, percentile } from './harness/rows.ts';

const RECORD_BYTES = 1_024;
const RECORDS_PER_GB = 2 ** 20;
const IDLE_RECORDS = 100;
/** Longer than the commit interval. */
const IDLE_PAUSE_MS = 1_100;

interface Load {
  readonly partitions: number;
  /** The first GB warms the program up, and is not measured. */
  readonly gigabytes: number;
  /** A Java producer fills a batch of 16 KB. */
  readonly batchRecords: number;
  readonly compression?: number;
  readonly hasRival?: boolean;
}

const LOADS: Readonly<Record<string, Load>> = {
  plain: { partitions: 8, gigabytes: 3, batchRecords: 15, hasRival: true },
  zstd: { partitions: 8, gigabytes: 3, batchRecords: 200, compression: CODEC.zstd, hasRival: true },
  partitions: { partitions: 5_000, gigabytes: 3, batchRecords: 15 },
  large: { partitions: 8, gigabytes: 21, batchRecords: 15 },
};

const { values } = parseArgs({
  options: { only: { type: 'string' } },
});
const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-'));

function mirrorMakerArguments(source: Broker, target: Broker): string[] {
  const topics = [
    'checkpoints.topic',
    'heartbeats.topic',
    'offset-syncs.topic',
    'offset.storage',
    'status.storage',
    'config.storage',
  ];
  const lines = [
    ...['clusters=A,B', `A.bootstrap.servers=${source.bootstrap}`, `B.bootstrap.servers=${target.bootstrap}`],
    ...['A->B.enabled=true', 'A->B.topics=load', 'replication.factor=1', 'plugin.discovery=service_load'],
    'replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    ...topics.map((name) => `${name}.replication.factor=1`),
  ];
  const file = path.join(directory, 'mm2.properties');
  fs.writeFileSync(file, lines.join('\n'));
  return [
    '-Xms256M',
    '-Xmx2G',
    '-cp',
    path.join(fetchMirrorMaker(), '*'),
    'org.apache.kafka.connect.mirror.MirrorMaker',
    file,
  ];
}

async function withMirror<T>(
  isRival: boolean,
  source: Broker,
  target: Broker,
  use: (pid: number) => Promise<T>,
): Promise<T> {
  const own = [KTS_BIN, 'mirror', 'run', 'load', '-b', source.bootstrap, '--to-bootstrap-server', target.bootstrap];
  const child = isRival
    ? spawn('java', mirrorMakerArguments(source, target), { stdio: 'ignore' })
    : spawn(process.execPath, own, { stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(child, 'exit');
  try {
    return await Promise.race([
      use(child.pid as number),
      exited.then(() => Promise.reject(new Error('the mirror has exited'))),
    ]);
  } finally {
    child.kill('SIGKILL');
    await exited;
  }
}

/** The target topic exists beforehand, so that its end can be polled. Its few transaction markers count as records. */
function copy(isRival: boolean, source: Broker, { partitions }: Load): Promise<Figures[string]> {
  return withKtsBroker(directory, async (target) => {
    const topics = [{ topic: 'load', partitions: range(partitions) }];
    await target.createTopic('load', partitions);
    const total = await recordCount(source.port, topics);
    settleDisk();
    return withMirror(isRival, source, target, async (pid) => {
      let memory = 0;
      const reach = async (records: number) => {
        for (; ; await sleep(partitions > 100 ? 500 : 50)) {
          const copied = await recordCount(target.port, topics);
          memory = Math.max(memory, residentMegabytes(pid));
          if (copied >= records) return { copied, ms: performance.now(), cpu: cpuSeconds(pid) };
        }
      };
      const [from, to] = [await reach(RECORDS_PER_GB), await reach(total)];
      const gigabytes = (to.copied - from.copied) / RECORDS_PER_GB;
      return { rate: (gigabytes * 1_024_000) / (to.ms - from.ms), cpu: (to.cpu - from.cpu) / gigabytes, memory };
    });
  });
}

function measureLoad(name: string, load: Load): Promise<Figures> {
  return withKtsBroker(directory, async (source) => {
    const { partitions, gigabytes, batchRecords: records, compression = CODEC.none } = load;
    await source.createTopic('load', partitions);
    for (const partition of range(partitions)) {
      const shape = { topic: 'load', partition, records, recordBytes: RECORD_BYTES, compression, lineAt: jsonLine };
      await fill(source.port, shape, (gigabytes * RECORDS_PER_GB) / partitions);
    }
    return {
      [`mirror-${name}`]: await copy(false, source, load),
      ...(load.hasRival && { [`mirror-${name}-rival`]: await copy(true, source, load) }),
    };
  });
}

/** The latency runs from a record's acknowledgement in the source until a `read_committed` consumer of the target has it. */
async function measureIdle(source: Broker, target: Broker): Promise<Figures> {
  await Promise.all([source, target].map((broker) => broker.createTopic('load')));
  await using from = connect({ bootstrapServers: source.bootstrap });
  await using to = connect({ bootstrapServers: target.bootstrap });
  const consumer = to.consumer({ offsetReset: 'earliest', readCommitted: true });
  consumer.assign([{ topic: 'load', partition: 0 }]);
  const send = () => from.producer().send({ topic: 'load', value: 'tea' });
  const receive = async (): Promise<number> => {
    const startedMs = performance.now();
    while ((await consumer.poll(1_000)).length === 0);
    return performance.now() - startedMs;
  };
  const starts: number[] = [];
  for (const _ of range(6)) {
    await send();
    starts.push(await withMirror(false, source, target, receive));
  }
  const latencies: number[] = [];
  await withMirror(false, source, target, async () => {
    for (const _ of range(IDLE_RECORDS)) {
      await sleep(IDLE_PAUSE_MS);
      await send();
      latencies.push(await receive());
    }
  });
  const [first = 0, ...later] = starts;
  return {
    'mirror-idle': { first, restart: median(later), median: median(latencies), p99: percentile(latencies, 0.99) },
  };
}

try {
  for (const name of values.only?.split(',') ?? [...Object.keys(LOADS), 'idle']) {
    const load = LOADS[name];
    if (load === undefined && name !== 'idle') throw new Error(`there is no load '${name}'`);
    const idle = () =>
      withKtsBroker(directory, (source) => withKtsBroker(directory, (target) => measureIdle(source, target)));
    const figures = await (load === undefined ? idle() : measureLoad(name, load));
    console.table(figures);
  }
} finally {
  fs.rmSync(directory, { recursive: true, force: true });
}
