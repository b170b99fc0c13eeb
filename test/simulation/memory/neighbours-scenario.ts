/**
 * Healthy clients at the limits of the smallest budget. Slow uploads must not delay a fast twin with the same address and client id.
 * Devices that reach the limit of connections must cost nobody a connection, and must not keep a restarted follower out.
 */
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { pause, unlessLate } from '../../../src/runtime/scheduling/deadline.ts';
import { METADATA, PRODUCE } from '../../e2e/cluster/support/apis.ts';
import { type Trace, World } from '../../support/sim/world.ts';
import { BareConnection } from '../bare-connection.ts';
import type { Topic } from './clients.ts';
import { open, produceBody } from './requests.ts';
import { type MemoryResult, runOnStage, type Stage } from './stage.ts';

const ORDERS: Topic = { name: 'orders', partitions: 1 };
const UPLOADS: Topic = { name: 'uploads', partitions: 1 };
const CLIENT_ID = 'rdkafka';
const PROMPT_MS = 250;
/** The node takes up to 1.5 s to measure a new connection, and the pods start within a second. */
const MEASURED_MS = 3000;
/** The smallest budget has room for 1,536 connections. No site has most of them. */
const SITES = 3;
const DEVICES_PER_SITE = 650;

export function runNeighboursSeed(
  seed: string,
  { trace = null }: { readonly trace?: Trace | null } = {},
): MemoryResult {
  return runOnStage(new World(seed, trace), {}, ({ world, nodes, watch, reach, complete }) => {
    const [, , follower] = nodes;
    const isrSize = (): number | undefined => watch.placementOf(ORDERS.name, 0)?.isr.length;
    complete('the topics were not created', async ({ connect, runtime }) => {
      const client = await connect();
      await client.create(ORDERS, [1, 2, 3]);
      await client.create(UPLOADS, [1]);
      await pause(runtime, 1000);
    });
    complete('not every slow upload finished', uploadBesideTwin);
    complete('the devices did not connect', connectDevices);
    if (world.failure !== null) return;
    follower.crash('kill');
    reach('the follower did not leave the ISR', () => isrSize() === 2);
    follower.start();
    reach('the follower did not rejoin the ISR', () => isrSize() === 3);
  });
}

function recordOf({ name }: Topic, bytes: number) {
  return produceBody(name, [0], buildBatch([{ value: Buffer.alloc(bytes) }]));
}

async function writePromptlyUntil(
  { runtime, random }: Stage,
  connection: BareConnection,
  work: Promise<unknown>,
): Promise<void> {
  let isOver = false;
  const write = async (): Promise<void> => {
    while (!isOver) {
      const bytes = random.pick([100_000, 900_000]);
      const response = await unlessLate(runtime, PROMPT_MS, connection.call(PRODUCE, recordOf(ORDERS, bytes)), null);
      if (response?.responses[0]?.partitionResponses[0]?.errorCode !== ErrorCode.NONE)
        throw new Error(`a write of ${bytes} bytes was not acknowledged promptly`);
      await pause(runtime, random.between(0, 2000));
    }
  };
  const finished = work.finally(() => {
    isOver = true;
  });
  await Promise.all([finished, write()]);
}

/** Forty pods need more than the node can lend them. */
async function uploadBesideTwin(stage: Stage): Promise<void> {
  const { runtime, random } = stage;
  const upload = async (): Promise<void> => {
    await pause(runtime, random.between(0, 1000));
    const connection = await open(stage, CLIENT_ID);
    const frame = connection.frame(PRODUCE, recordOf(UPLOADS, 900_000));
    for (let at = 0; at < frame.length; at += 25_000) {
      await pause(runtime, 250);
      connection.socket.write(frame.subarray(at, at + 25_000));
    }
    await connection.responded();
  };
  const pods = Promise.all(Array.from({ length: random.pick([10, 40, 60]) }, upload));
  await pause(runtime, MEASURED_MS);
  await writePromptlyUntil(stage, await open(stage, CLIENT_ID), pods);
}

async function connectDevices(stage: Stage): Promise<void> {
  const [leader] = stage.nodes;
  const service = await open(stage, 'checkout');
  const served: BareConnection[] = [];
  const connectSite = async (_: unknown, site: number): Promise<void> => {
    const { runtime } = leader.host.network.host(`site-${site}`).boot();
    for (let count = 0; count < DEVICES_PER_SITE; count++) {
      const device = await BareConnection.open(runtime, leader.name, CLIENT_ID);
      device.call(METADATA, { topics: [], allowAutoTopicCreation: false }).then(
        () => served.push(device),
        () => {},
      );
      await pause(runtime, 15);
    }
  };
  await writePromptlyUntil(stage, service, Promise.all(Array.from({ length: SITES }, connectSite)));
  if (served.length === SITES * DEVICES_PER_SITE) throw new Error('no device had to wait');
  if (served.some(({ isClosed }) => isClosed)) throw new Error('a device lost its connection');
}
