/**
 * Each seed generates applications with mistakes, beside one that behaves. Its small and large writes must be acknowledged promptly
 * and stored once, its connections must stay open, and it must still be able to create producers, groups and transactional ids.
 */
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode, errorName } from '../../../src/protocol/error-codes.ts';
import { pause, unlessLate } from '../../../src/runtime/scheduling/deadline.ts';
import { LIST_OFFSETS, PRODUCE } from '../../e2e/cluster/support/apis.ts';
import { type Trace, World } from '../../support/sim/world.ts';
import type { Topic } from './clients.ts';
import { freezeUploads, MISTAKES } from './mistakes.ts';
import { createState, EVENTS, initProducer, open, produceBody, SMALL_POOL, STATE_KINDS } from './requests.ts';
import { type MemoryResult, runOnStage, type Stage } from './stage.ts';

const CLIENT_ID = 'orders';
const ORDERS: Topic = { name: 'orders', partitions: 2 };
/** A process of the well-behaved application has frozen, so the node cannot tell their uploads apart. */
const FROZEN_TWIN = 'frozen uploads with the same client id';
/**
 * The node notices the first stall after 10 s, and checks twice per second. An upload that has got its memory just before that keeps it
 * for as long again.
 */
const TWIN_DELAY_MS = 21_000;
const PROMPT_MS = 250;
/** The default of the common clients. */
const REQUEST_TIMEOUT_MS = 30_000;
/** The writes continue for this long after the last mistake, while the node closes stalled uploads. */
const AFTERMATH_MS = 30_000;
const PROPERTIES = { 'group.initial.rebalance.delay.ms': '3000', ...SMALL_POOL };

export interface MistakesResult extends MemoryResult {
  readonly mistakes: readonly string[];
  /** The longest wait for the acknowledgement of a small and of a large write. */
  readonly slowestMs: readonly number[];
}

interface Writer {
  readonly partition: number;
  readonly sizes: readonly number[];
  readonly maxPauseMs: number;
  /** Whether a write that begins now may wait, or time out. Its retry on a new connection must be prompt. */
  readonly mayWait: () => boolean;
}

export function runMistakesSeed(
  seed: string,
  { trace = null }: { readonly trace?: Trace | null } = {},
): MistakesResult {
  const world = new World(seed, trace);
  const random = world.random.fork('mistakes');
  const mistakes = Object.entries(MISTAKES).filter(() => random.chance(0.5));
  let twinUntilMs = 0;
  const freezeTwin = async (stage: Stage): Promise<void> => {
    twinUntilMs = Number.POSITIVE_INFINITY;
    await freezeUploads(stage, CLIENT_ID);
    twinUntilMs = world.nowMs + TWIN_DELAY_MS;
  };
  if (random.chance(0.25)) mistakes.push([FROZEN_TWIN, freezeTwin]);
  const writers: Writer[] = [
    { partition: 0, sizes: [100, 10_000, 60_000], maxPauseMs: 600, mayWait: () => false },
    { partition: 1, sizes: [100_000, 400_000, 900_000], maxPauseMs: 3_000, mayWait: () => world.nowMs < twinUntilMs },
  ];
  let slowestMs: number[] = [];
  const result = runOnStage(world, PROPERTIES, ({ complete, nodes }) => {
    complete('the topics were not created', prepare);
    nodes[0].host.hasSlowCpu = random.chance(0.4);
    complete('not every application finished', async (stage) => {
      let isOver = false;
      const harm = async (): Promise<void> => {
        await Promise.all(
          mistakes.map(([, make]) => pause(stage.runtime, random.between(0, 5_000)).then(() => make(stage))),
        );
        await createEachState(stage);
        await pause(stage.runtime, AFTERMATH_MS);
        isOver = true;
      };
      [, ...slowestMs] = await Promise.all([harm(), ...writers.map((writer) => write(stage, writer, () => isOver))]);
    });
  });
  return { ...result, mistakes: mistakes.map(([name]) => name), slowestMs };
}

/** Also waits until the coordinators have loaded their topics. */
async function prepare(stage: Stage): Promise<void> {
  const client = await stage.connect();
  await client.create(ORDERS, [1, 2, 3]);
  await client.create(EVENTS, [1]);
  for (const kind of STATE_KINDS) {
    while ((await createState(stage, kind, 'setup', 'setup')) !== ErrorCode.NONE) await pause(stage.runtime, 100);
  }
  await pause(stage.runtime, 1_000);
}

async function createEachState(stage: Stage): Promise<void> {
  for (const kind of STATE_KINDS) {
    const errorCode = (await createState(stage, kind, CLIENT_ID, CLIENT_ID)) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (errorCode !== ErrorCode.NONE) throw new Error(`a new ${kind.name} of ${CLIENT_ID} got ${errorName(errorCode)}`);
  }
}

/** Is the only writer of its partition, so each record's offset is its sequence number. Returns the longest wait. */
async function write(stage: Stage, { partition, sizes, maxPauseMs, mayWait }: Writer, isOver: () => boolean) {
  const { world, runtime, random } = stage;
  const clientId = `${CLIENT_ID}-${partition}`;
  let connection = await open(stage, clientId);
  const { producerId, producerEpoch } = await initProducer(connection);
  let slowestMs = 0;
  let baseSequence = 0;
  for (; !isOver(); baseSequence++) {
    const size = random.pick(sizes);
    const record = { value: Buffer.alloc(size), timestamp: runtime.clock.nowMs() };
    const request = produceBody(
      ORDERS.name,
      [partition],
      buildBatch([record], { producerId, producerEpoch, baseSequence }),
    );
    const attempt = (timeoutMs: number) => unlessLate(runtime, timeoutMs, connection.call(PRODUCE, request), null);
    const startMs = world.nowMs;
    const isExcused = mayWait();
    let response = await attempt(isExcused ? REQUEST_TIMEOUT_MS : PROMPT_MS);
    if (response === null && isExcused) {
      connection.socket.destroy();
      connection = await open(stage, clientId);
      response = await attempt(PROMPT_MS);
    }
    if (response === null)
      throw new Error(`a write of ${size} bytes was not acknowledged promptly; it began at ${Math.round(startMs)} ms`);
    const { errorCode, baseOffset } = response.responses[0]?.partitionResponses[0] ?? {};
    if (errorCode !== ErrorCode.NONE || baseOffset !== baseSequence)
      throw new Error(`write ${baseSequence} got error ${errorCode} and offset ${baseOffset}`);
    slowestMs = Math.max(slowestMs, Math.round(world.nowMs - startMs));
    await pause(runtime, random.between(0, maxPauseMs));
  }
  const topics = [{ name: ORDERS.name, partitions: [{ partitionIndex: partition, timestamp: -1n }] }];
  const end = (await connection.call(LIST_OFFSETS, { replicaId: -1, topics })).topics[0]?.partitions[0]?.offset;
  if (end !== baseSequence) throw new Error(`${baseSequence} writes were acknowledged, but the log ends at ${end}`);
  return slowestMs;
}
