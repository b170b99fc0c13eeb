/**
 * Each seed generates healthy and leaking clients, whose client ids and addresses may be equal. A request may be rejected only if its
 * broker's pool is full, or nearly full and its sender has the identity of a leak. A producer that is cut off meanwhile retries its last
 * batch, which must not be stored twice.
 */
import type { Seeded } from '../../../src/base/seeded.ts';
import { StatePool } from '../../../src/broker/state-pool/state-pool.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode, errorName } from '../../../src/protocol/error-codes.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import { PRODUCE } from '../../e2e/cluster/support/apis.ts';
import { type Trace, World } from '../../support/sim/world.ts';
import { replace } from '../planted-bug.ts';
import {
  createState,
  EVENTS,
  initProducer,
  open,
  POOL_BYTES,
  produceBody,
  SMALL_POOL,
  STATE_KINDS,
  type StateKind,
} from './requests.ts';
import { type MemoryResult, runOnStage, type Stage } from './stage.ts';

/** The names that only a healthy application has come last. */
const CLIENT_IDS = ['rdkafka', 'rdkafka', 'producer-1', 'job-1', 'job-1', 'job-2', 'orders'];
const LEAKING_IDS = CLIENT_IDS.slice(0, -2);
/** The one id of a leak that is not a library's default. */
const CHOSEN_ID = 'job-1';
const HOSTS = ['gateway', 'gateway', 'pod-a', 'pod-b'];
const MAX_LEAKED = 5_000;
/** A leak has filled the pool once this many of its requests have been rejected. */
const REJECTIONS_PER_LEAK = 2;
const CUT_OFF_MINUTES = 20;

export interface LeaksResult extends MemoryResult {
  readonly rejections: number;
}

interface Client {
  /** Its `runtime` is that of the client's host. */
  readonly stage: Stage;
  readonly clientId: string;
}

export function runLeaksSeed(seed: string, { trace = null }: { readonly trace?: Trace | null } = {}): LeaksResult {
  const world = new World(seed, trace);
  let rejections = 0;
  using _watch = watchRejections((clientId, usedBytes) => {
    rejections++;
    if (usedBytes < (clientId === CHOSEN_ID ? 0.9 : 1) * POOL_BYTES)
      world.fail(`${clientId} was rejected, although only ${Math.round(usedBytes)} bytes of the pool were used`);
  });
  const result = runOnStage(world, SMALL_POOL, (stage) => {
    const { complete, nodes } = stage;
    const random = stage.random.fork('leaks');
    const runtimes = new Map(
      Array.from(new Set(HOSTS), (name) => [name, nodes[0].host.network.host(name).boot().runtime]),
    );
    const client = (clientIds: readonly string[]): Client => ({
      stage: { ...stage, runtime: runtimes.get(random.pick(HOSTS)) ?? stage.runtime },
      clientId: random.pick(clientIds),
    });
    const cutOff = client(CLIENT_IDS);
    let retry = async (): Promise<void> => {};
    complete('the clients did not start', async () => {
      await prepare(stage);
      retry = await writeOnce(cutOff);
    });
    complete('the leaks did not end', async () => {
      const leaks = Array.from({ length: 1 + random.int(3) }, (_, index) =>
        leak(client(LEAKING_IDS), random.pick(STATE_KINDS), `leak-${index}`),
      );
      const leaked = Promise.all(leaks);
      await Promise.all([leaked, startApplicationsUntil(leaked, random, () => client(CLIENT_IDS))]);
    });
    const minutes = random.chance(0.3) ? CUT_OFF_MINUTES : 1;
    for (let minute = 0; minute < minutes; minute++)
      complete('time did not pass', ({ runtime }) => pause(runtime, 60_000));
    complete('the retry did not end', retry);
  });
  return { ...result, rejections };
}

/** Measures the pool anew at each rejection, without using the figures on which it has decided. */
function watchRejections(onRejected: (clientId: string | null, usedBytes: number) => void): Disposable {
  const { admit } = StatePool.prototype;
  const undo = replace(StatePool.prototype, 'admit', {
    value(this: StatePool, ...request: Parameters<typeof admit>) {
      const rejection = admit.apply(this, request);
      const usedBytes = () => this.sources.values().reduce((sum, measure) => sum + measure().bytes, 0);
      if (rejection !== null) onRejected(request[0].clientId, usedBytes());
      return rejection;
    },
  });
  return { [Symbol.dispose]: undo };
}

async function prepare(stage: Stage): Promise<void> {
  await (await stage.connect()).create(EVENTS, [1]);
  for (const kind of STATE_KINDS) {
    while ((await createState(stage, kind, 'setup', 'setup')) !== ErrorCode.NONE) await pause(stage.runtime, 100);
  }
  await pause(stage.runtime, 1_000);
}

/** Writes a batch, and returns the function that sends it again. */
async function writeOnce({ stage, clientId }: Client): Promise<() => Promise<void>> {
  const { producerId, producerEpoch } = await initProducer(await open(stage, clientId));
  const write = async (baseSequence: number): Promise<number | undefined> => {
    const batch = buildBatch([{ value: null, timestamp: startMs }], { producerId, producerEpoch, baseSequence });
    const { responses } = await (await open(stage, clientId)).call(PRODUCE, produceBody(EVENTS.name, [0], batch));
    const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, baseOffset } = responses[0]?.partitionResponses[0] ?? {};
    if (errorCode !== ErrorCode.NONE) throw new Error(`a known producer got ${errorName(errorCode)}`);
    return baseOffset;
  };
  const startMs = stage.runtime.clock.nowMs();
  await write(0);
  const offset = await write(1);
  return async () => {
    if ((await write(1)) !== offset) throw new Error('a retried batch was stored twice');
  };
}

/** Returns whether the state was created. */
async function attempt({ stage, clientId }: Client, kind: StateKind, id: string): Promise<boolean> {
  const errorCode = (await createState(stage, kind, clientId, id)) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  if (errorCode === ErrorCode.NONE || errorCode === kind.noRoomCode) return errorCode === ErrorCode.NONE;
  throw new Error(`a new ${kind.name} of ${clientId} got ${errorName(errorCode)}`);
}

async function leak(client: Client, kind: StateKind, name: string): Promise<void> {
  let rejections = 0;
  for (let index = 0; rejections < REJECTIONS_PER_LEAK; index++) {
    if (index === MAX_LEAKED)
      throw new Error(`the application that leaks a ${kind.name} per request was never rejected`);
    if (!(await attempt(client, kind, `${name}-${index}`))) rejections++;
  }
}

/** Each application creates one piece of state. A few more start after `leaked`. */
async function startApplicationsUntil(leaked: Promise<unknown>, random: Seeded, client: () => Client): Promise<void> {
  let left = Number.POSITIVE_INFINITY;
  const finish = (): void => {
    left = 3;
  };
  leaked.then(finish, finish);
  for (let index = 0; left-- > 0; index++) {
    const healthy = client();
    await attempt(healthy, random.pick(STATE_KINDS), `healthy-${index}`);
    await pause(healthy.stage.runtime, random.between(0, 2_000));
  }
}
