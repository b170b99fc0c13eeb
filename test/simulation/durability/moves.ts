/**
 * One broker syncs every record, and loses power while a partition keeps moving between its three log directories. Every
 * acknowledged record and deletion must last, and no record may be written twice. One disk at a time may be slow, so that
 * the renames of several moves reach the disks out of order, or may fail and return.
 */
import { boundOf, readRange } from '../../../src/addons/mirror/read-range.ts';
import { alterReplicaLogDirs, deleteRecords } from '../../../src/client/admin/partitions.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import { SimNode } from '../../support/sim/sim-node.ts';
import { type Trace, World } from '../../support/sim/world.ts';
import { clusterClient } from '../client.ts';
import { Driver } from './driver.ts';

const PLACE = { topic: 'moving', partition: 0 };
const CRASHES = 8;
const PROPERTIES = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  listeners: 'PLAINTEXT://n1:9092,CONTROLLER://n1:9093',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '1@n1:9093',
  'metadata.log.dir': '/metadata',
  'log.dirs': '/a,/b,/c',
  'log.flush.interval.messages': '1',
};

/** Returns the number of acknowledged records. */
function run(world: World): number {
  const network = new SimNetwork(world);
  const driver = new Driver(world);
  const random = world.random.fork('moves');
  const node = new SimNode(network.host('n1'), PROPERTIES);
  node.onError = (error, during) => world.fail(`the broker failed to ${during}: ${error}`);
  const { runtime } = network.host('app').boot();
  const connect = (name: string) => clusterClient({ runtime, random, bootstrapServers: 'n1:9092' }, name);
  const admin = connect('admin');
  node.start();
  const configs = { 'internal.segment.bytes': random.pick(['500', '1000000']) };
  driver.call('create the topic', createTopics(admin, [{ name: PLACE.topic, partitions: 1, configs }]));

  let isStopped = false;
  const repeat = async (maxPauseMs: number, step: () => Promise<unknown>) => {
    while (!isStopped) await step().then(() => pause(runtime, random.between(0, maxPauseMs)));
  };
  const producer = new Producer<string, string>(connect('writer'), { lingerMs: 0, requestTimeoutMs: 1_000 });
  let acked = 0;
  const write = () => producer.send({ ...PLACE, key: null, value: String(acked) }).then(() => acked++);
  const moveTo = (directory: string) => alterReplicaLogDirs(admin, [{ ...PLACE, brokerId: 1, directory }]);
  const move = () => moveTo(random.pick(node.config.logDirs)).catch(() => {});
  let deletedEnd = 0;
  const deleteOldest = async () => {
    const results = await deleteRecords(admin, [{ ...PLACE, beforeOffset: Math.max(0, acked - 3) }]).catch(() => []);
    for (const [, start] of results) if (typeof start === 'number') deletedEnd = Math.max(deletedEnd, start);
  };
  const loops = Promise.all([
    repeat(random.pick([1, 50]), write),
    repeat(random.pick([50, 300]), move),
    random.chance(0.3) && repeat(2_000, deleteOldest),
  ]).catch((error: unknown) => world.fail(`a write failed: ${error}`));
  const crashSoon = (maxCalls: number) => {
    const kind = random.pick(['power', 'power', 'kill'] as const);
    node.host.disk.crashIn(1 + random.int(maxCalls), () => node.crash(kind));
    if (node.state === 'down') driver.inEvent(() => node.start());
    driver.until('crash', () => node.state === 'down');
  };
  /** A disk fails, may stay offline for one start, and then returns. */
  const failDisk = () => {
    const failed = random.pick(node.config.logDirs);
    let callsLeft = random.int(100);
    node.host.disk.fault = (_, path) => (path.startsWith(failed) && callsLeft-- <= 0 ? 'EIO' : null);
    for (let processes = 1 + random.int(2); processes > 0; processes--) {
      driver.inEvent(() => node.start());
      driver.pass(random.between(10, 1_000));
      driver.inEvent(() => node.crash(random.pick(['power', 'kill'] as const)));
    }
    node.host.disk.fault = null;
  };

  const directory = () =>
    node.config.logDirs.find((path) => node.host.process?.runtime.files.statSync(`${path}/${PLACE.topic}-0`));
  for (let round = 0; round < CRASHES; round++) {
    const before = acked;
    driver.until('acknowledge a record', () => acked > before);
    const slow = random.chance(0.5) ? directory() : undefined;
    node.host.disk.syncMs = (path) => (slow !== undefined && path.startsWith(slow) ? 2_000 : 1);
    for (let moves = random.int(4); moves > 0; moves--) {
      const from = directory();
      // Each request cancels the move before it, so none may finish in this time.
      world.run(world.nowMs + 500, () => directory() !== from);
    }
    node.host.disk.syncMs = () => 1;
    if (random.chance(0.3)) failDisk();
    else crashSoon(random.pick([3, 20, 200]));
    // A start can be interrupted too.
    if (random.chance(0.3)) crashSoon(60);
    node.start();
    const wasDeleted = deletedEnd;
    if (wasDeleted > 0 && driver.call('find the start', boundOf(admin, PLACE, 'start')) < wasDeleted)
      throw new Error(`records before offset ${wasDeleted} are back after their deletion`);
  }

  isStopped = true;
  driver.call('finish the writes', loops);
  const last = random.pick(node.config.logDirs);
  driver.call('request the last move', moveTo(last));
  driver.until('finish the last move', () => directory() === last);
  const end = driver.call('find the end', boundOf(admin, PLACE, 'end'));
  const records = driver.call('read the records', Array.fromAsync(readRange(admin, PLACE, 0, end))).flat();
  const wrong = records.find(({ value, offset }) => String(value) !== String(offset));
  if (wrong !== undefined) throw new Error(`record ${wrong.value} is in the place of record ${wrong.offset}`);
  const start = deletedEnd > 0 ? driver.call('find the start', boundOf(admin, PLACE, 'start')) : 0;
  if (start + records.length !== acked)
    throw new Error(`the log has ${records.length} of records ${start} to ${acked}`);
  return acked;
}

export function runMovesSeed(seed: string, { trace }: { trace?: Trace } = {}) {
  const world = new World(seed, trace ?? null);
  let acked = 0;
  try {
    acked = run(world);
  } catch (error) {
    world.fail((error as Error).message);
  }
  return { failure: world.failure, hash: world.hash, acked };
}
