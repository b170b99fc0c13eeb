/**
 * Three nodes with the smallest memory budget serve more clients than it has room for, while disks are slow, some clients
 * stall, and one follower catches up after an outage. No share of the budget may be exceeded, every other client must
 * finish without an error, and small requests must never wait long.
 */
import type { Seeded } from '../../../src/base/seeded.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import { type Trace, World } from '../../support/sim/world.ts';
import type { Topic } from './clients.ts';
import { type MemoryResult, runOnStage, type Stage } from './stage.ts';

const LARGE: Topic = { name: 'large', partitions: 40 };
/** Its slices are so small that responses copy them, unless they can use zero-copy. */
const WIDE: Topic = { name: 'wide', partitions: 400 };
const WIDE_RECORD_BYTES = 10_000;
const PRODUCERS = 30;
const RECORDS_EACH = 2;
/** A slow write blocks the node once, before it is detected. */
const MAX_PING_MS = 1_000;

export function runMemorySeed(seed: string, { trace = null }: { readonly trace?: Trace | null } = {}): MemoryResult {
  return runOnStage(new World(seed, trace), {}, ({ nodes, random, watch, reach, complete }) => {
    const [, , absent] = nodes;
    complete('the topics were not filled', prepare);
    absent.crash('kill');
    for (const node of nodes) slowDown(node, random.fork(node.name));
    complete('not every client finished', overload);
    absent.start();
    const isInSync = (partition: number): boolean => watch.placementOf(LARGE.name, partition)?.isr.length === 3;
    const partitions = Array.from({ length: LARGE.partitions }, (_, partition) => partition);
    reach('the follower did not catch up', () => absent.state === 'running' && partitions.every(isInSync));
  });
}

/** The first write to each log directory is slow enough to be detected. */
function slowDown({ host }: SimNode, random: Seeded): void {
  const maxMs = random.pick([40, 400, 2_000]);
  const detected = new Set<string | undefined>();
  host.disk.writeMs = (path) => {
    if (!path.includes(`/${LARGE.name}-`) || !path.endsWith('.log')) return 0;
    const [, directory] = path.split('/');
    const tookMs = detected.has(directory) ? random.between(maxMs / 2, maxMs) : 300;
    detected.add(directory);
    return tookMs;
  };
}

async function prepare({ runtime, connect }: Stage): Promise<void> {
  const client = await connect();
  await client.create(LARGE, [1, 2, 3]);
  await client.create(WIDE, [1]);
  for (let partition = 0; partition < WIDE.partitions; partition++) {
    while ((await client.produce(WIDE, partition, WIDE_RECORD_BYTES, 1)) !== 0) await pause(runtime, 100);
  }
}

async function overload(stage: Stage): Promise<void> {
  const { random, connect } = stage;
  for (let count = random.pick([0, 10]); count > 0; count--) {
    (await connect()).stallInRequest(LARGE, random.pick([4, 100_000]));
  }
  const acks = random.pick([[0], [0, 1, -1], [1, -1]]);
  const producers = Array.from({ length: PRODUCERS }, (_, index) => produce(stage, index, random.pick(acks)));
  const stalled = Array.from({ length: 40 }, async () => (await connect()).stallInResponse(random.pick([LARGE, WIDE])));
  const consumers = [
    connect().then((client) => client.consume(LARGE, PRODUCERS * RECORDS_EACH)),
    connect().then((client) => client.consume(WIDE, WIDE.partitions)),
  ];
  let isOver = false;
  const finished = Promise.all([...producers, ...stalled, ...consumers]).finally(() => {
    isOver = true;
  });
  await Promise.all([finished, pingUntil(stage, () => isOver)]);
}

async function produce({ random, connect }: Stage, index: number, acks: number): Promise<void> {
  const client = await connect();
  const records = Array.from({ length: RECORDS_EACH }, (_, record) =>
    client.produce(LARGE, (index * RECORDS_EACH + record) % LARGE.partitions, random.pick([300_000, 900_000]), acks),
  );
  const code = (await Promise.all(records)).find((errorCode) => errorCode !== 0);
  if (code !== undefined) throw new Error(`a Produce failed with error ${code}`);
}

/** Each request comes from a new connection, as a login does. */
async function pingUntil({ world, runtime, connect }: Stage, isOver: () => boolean): Promise<void> {
  while (!isOver()) {
    const startMs = world.nowMs;
    await (await connect()).ping();
    const tookMs = world.nowMs - startMs;
    if (tookMs > MAX_PING_MS) throw new Error(`a small request waited for ${tookMs} ms`);
    await pause(runtime, 1_000);
  }
}
