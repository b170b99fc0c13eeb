/** The coordinator runtime with a trivial shard, under log faults and late or duplicate events. */

import { beforeEach, describe, expect, it } from 'vitest';
import { AssertionFailure } from '../../src/base/assert.ts';
import { SILENT_LOGGER } from '../../src/base/logger.ts';
import { CoordinatorRuntime } from '../../src/coordinator/coordinator-runtime.ts';
import type { CoordinatorResult, CoordinatorShard, ShardContext } from '../../src/coordinator/coordinator-shard.ts';
import { Deadline } from '../../src/coordinator/deadlines.ts';
import { TimelineMap } from '../../src/coordinator/timeline.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { MemoryLogs, SimulatedTime, seededRandom, settled } from './group/harness.ts';

const PARTITION = 3;

/** A record sets one name to one value. */
interface Entry {
  readonly name: string;
  readonly value: string;
}

class Names implements CoordinatorShard<Entry> {
  readonly values: TimelineMap<string>;

  readonly context: ShardContext<Entry>;

  constructor(context: ShardContext<Entry>) {
    this.context = context;
    this.values = new TimelineMap(context.timeline);
  }

  replay(offset: number, _producerId: number, { name, value }: Entry): void {
    if (value === 'impossible') throw new TypeError('a bug');
    this.values.set(name, value, offset);
  }

  replayEndTransactionMarker(offset: number): void {
    this.values.set('a', 'marker', offset);
  }

  onLoaded(): void {}

  onUnloaded(): void {}
}

let logs: MemoryLogs;
let bugs: AssertionFailure[];
let runtime: CoordinatorRuntime<Names, Entry>;
/** Subsequent appends report their outcome only when this resolves. */
let late: PromiseWithResolvers<void> | null;
let time: SimulatedTime;

beforeEach(async () => {
  logs = new MemoryLogs();
  bugs = [];
  late = null;
  time = new SimulatedTime();
  runtime = new CoordinatorRuntime({
    topic: '__names',
    clock: time,
    timers: time,
    random: seededRandom(1),
    partitionLogger: () => SILENT_LOGGER,
    writer: {
      maxBatchBytes: () => logs.maxBatchBytes(),
      deleteRecordsBefore: (partition: number, offset: number) => logs.deleteRecordsBefore(partition, offset),
      append: (partition, batch, leaderEpoch) => {
        const { offset, committed } = logs.append(partition, batch, leaderEpoch);
        const { promise } = late ?? { promise: Promise.resolve() };
        return { offset, committed: committed.finally(() => promise) };
      },
    },
    serde: {
      encode: ({ name, value }) => ({ key: Buffer.from(`0 ${name}`), value: Buffer.from(value) }),
      decode: (key, value) => ({
        name: Buffer.from(key).toString().slice(2),
        value: Buffer.from(value ?? '').toString(),
      }),
    },
    build: (context) => new Names(context),
    isWide: (records) => records.length > 1,
    commitTimeoutMs: () => 5_000,
    baseSequence: 0,
    compressionCodec: () => 0,
    onBug: (failure) => bugs.push(failure),
  });
  await elect(1);
});

async function elect(epoch: number): Promise<void> {
  runtime.onElected(PARTITION, epoch, logs.loader(PARTITION));
  for (let i = 0; i < 10; i++) await settled();
}

function setting(value: string): CoordinatorResult<Entry, string> {
  return { records: [{ name: 'a', value }], response: value, replay: true, isAtomic: true };
}

const set = (value: string) => runtime.write(PARTITION, () => setting(value));
const committed = () => runtime.read(PARTITION, (shard) => shard.values.get('a', 'committed'));

describe('a coordinator', () => {
  it('exposes committed state and reverts to it when the log loses the rest', async () => {
    await set('1');
    logs.isHolding = true;
    const lost = [set('2'), set('3')];
    expect(runtime.read(PARTITION, (shard) => shard.values.get('a'))).toBe('3');
    expect(committed()).toBe('1');
    const rejected = Promise.allSettled(lost);
    await logs.lose(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    for (const { status } of await rejected) expect(status).toBe('rejected');
    for (let i = 0; i < 10; i++) await settled();
    expect(runtime.read(PARTITION, (shard) => shard.values.get('a'))).toBe('1');
  });

  it('is not reloaded when it learns late that an append was lost', async () => {
    await set('1');
    logs.isHolding = true;
    const lost = [set('2')];
    const told = Promise.withResolvers<void>();
    late = told;
    lost.push(set('3'));
    const rejected = Promise.allSettled(lost);
    await logs.lose(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    late = null;
    for (let i = 0; i < 10; i++) await settled();
    logs.isHolding = false;
    await set('4');
    told.resolve();
    await rejected;
    await settled();
    expect(committed()).toBe('4');
  });

  it('ignores stale and duplicate leadership notifications', async () => {
    await set('1');
    await elect(5);
    runtime.onResigned(PARTITION, 4);
    expect(committed()).toBe('1');
    runtime.onElected(PARTITION, 5, logs.loader(PARTITION));
    expect(committed()).toBe('1');
  });

  it('records how long a partition took to load', async () => {
    await set('1');
    runtime.onResigned(PARTITION, 2);
    const { count, sumMicros } = runtime.loadTimes;
    const load = logs.loader(PARTITION);
    runtime.onElected(PARTITION, 3, async function* (...range) {
      time.now += 70;
      yield* load(...range);
    });
    for (let i = 0; i < 10; i++) await settled();
    expect(committed()).toBe('1');
    expect([runtime.loadTimes.count - count, runtime.loadTimes.sumMicros - sumMicros]).toEqual([1, 70_000]);
  });

  it('does not load a log with a flipped bit', async () => {
    await set('12345');
    const [batch] = logs.of(PARTITION) as [Buffer];
    const at = batch.indexOf('12345');
    batch.writeUInt8(batch.readUInt8(at) ^ 1, at);
    runtime.onResigned(PARTITION, 2);
    await elect(3);
    expect(committed).toThrow(expect.objectContaining({ code: ErrorCode.NOT_COORDINATOR }));
  });

  it('stops the node when it cannot replay its own append', async () => {
    await expect(set('impossible')).rejects.toBeInstanceOf(AssertionFailure);
    runtime.submitToAll('a timer', () => setting('impossible'));
    await settled();
    expect(bugs).toHaveLength(1);
  });
});

describe('a wide operation', () => {
  const NAMES = [...Array.from({ length: 4 }, (_, i) => `n${i}`), 'a'];
  // Each step takes a whole slice.
  beforeEach(() => {
    time.monotonicMs = () => ++time.now;
  });

  const setAll = (value: string) =>
    runtime.write(PARTITION, () => ({ ...setting(value), records: NAMES.map((name) => ({ name, value })) }));
  const committedValues = () =>
    runtime.read(PARTITION, ({ values }) => [...new Set(NAMES.map((name) => values.get(name, 'committed')))].join());

  it('takes several turns, in which queries see all or none of its batch', async () => {
    await setAll('1');
    const writing = setAll('2');
    let turns = 0;
    for (; committedValues() === '1'; turns++) await settled();
    expect([committedValues(), await writing, logs.of(PARTITION).length]).toEqual(['2', '2', 2]);
    expect(turns).toBeGreaterThan(3);
  });

  it('does not pass waiting operations on to a reloaded shard', async () => {
    logs.isHolding = true;
    const outcomes = Promise.allSettled([set('1'), setAll('2'), ...Array.from({ length: 30 }, () => set('3'))]);
    logs.isHolding = false;
    await logs.lose(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(new Set((await outcomes).map(({ status }) => status))).toEqual(new Set(['rejected']));
  });

  it('precedes later operations and markers', async () => {
    const next = () => runtime.write(PARTITION, ({ values }) => setting(`after ${values.get('a')}`));
    const marker = { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, isCommit: true };
    const results = await Promise.all([setAll('1'), next(), runtime.completeTransaction(PARTITION, marker), next()]);
    expect(results).toEqual(['1', 'after 1', undefined, 'after marker']);
  });

  it('does not expire a session whose heartbeat waits behind it', async () => {
    const { deadlines } = runtime.read(PARTITION, ({ context }) => context);
    let expiries = 0;
    const session = new Deadline(() => expiries++);
    deadlines.schedule(session, 500);
    const keepAlive = () => {
      deadlines.schedule(session, 500);
      return setting('2');
    };
    await Promise.all([setAll('1'), runtime.write(PARTITION, keepAlive), time.advance(500)]);
    expect(expiries).toBe(0);
    await time.advance(1_000);
    expect(expiries).toBe(1);
  });

  it.each([
    [0, '1'],
    [2, '1'],
    [5, '2'],
    [8, '2'],
  ])('fails, and leaves a whole state, if the leader changes after %i turns', async (turns, value) => {
    await setAll('1');
    const outcomes = Promise.allSettled([setAll('2'), set('3')]);
    for (let i = 0; i < turns; i++) await settled();
    runtime.onResigned(PARTITION, 2);
    await elect(3);
    expect(await outcomes).toMatchObject(new Array(2).fill({ reason: { code: ErrorCode.NOT_COORDINATOR } }));
    expect(committedValues()).toBe(value);
  });
});
