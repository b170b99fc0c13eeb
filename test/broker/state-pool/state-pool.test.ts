import { beforeEach, expect, it } from 'vitest';
import { HOLD_MS, StatePool } from '../../../src/broker/state-pool/state-pool.ts';
import type { StateKind } from '../../../src/config/status-keys.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { ANONYMOUS } from '../../../src/security/principal.ts';
import { LineLogger } from '../../storage/support.ts';
import { fc } from '../../support/fast-check.ts';
import { ManualTime } from '../../support/manual-time.ts';

const ENTRY_BYTES = 100;
/** The pool has room for this many entries. */
const CAPACITY = 2000;
/** What a full pool still admits, if the estimates were exact. */
const OVERDRAFT = CAPACITY / 32;
const KINDS = ['producers', 'groups', 'transactionalIds'] as const;

let time: ManualTime;
let logger: LineLogger;
let pool: StatePool;
let counts: Record<StateKind, number>;

function reset(): void {
  time = new ManualTime();
  logger = new LineLogger();
  counts = { producers: 0, groups: 0, transactionalIds: 0 };
  pool = new StatePool({
    limitBytes: () => CAPACITY * ENTRY_BYTES,
    adviceFor: (bytes) => `provide ${bytes}`,
    runtime: { clock: time, timers: time },
    logger,
  });
  for (const kind of KINDS) pool.sources.set(kind, () => ({ count: counts[kind], bytes: counts[kind] * ENTRY_BYTES }));
}

beforeEach(reset);

function create(clientId: string, kind: StateKind = 'groups', principal = ANONYMOUS): boolean {
  time.advance(10);
  // The estimate of a new entry is much larger than its packed size.
  const rejection = pool.admit({ principal, clientId }, kind, { count: 1, bytes: 5 * ENTRY_BYTES });
  rejection?.catch(() => {});
  if (rejection === null) counts[kind]++;
  return rejection === null;
}

/** Returns the number of entries that were admitted. */
function leak(attempt: (index: number) => boolean): number {
  let count = 0;
  while (attempt(count)) count++;
  return count;
}

const fillsPool = (count: number): boolean => count >= CAPACITY && count <= CAPACITY + OVERDRAFT / 2;

it('lets one kind fill the whole pool, and the three kinds share it', () => {
  expect(leak(() => create('rdkafka', 'transactionalIds'))).toSatisfy(fillsPool);
  counts.transactionalIds = 400;
  time.advance(1000);
  expect(400 + leak((index) => create('rdkafka', KINDS[index % 2]))).toSatisfy(fillsPool);
  expect(logger.matching(/New producers, groups and transactional ids must wait.* is full/)).toHaveLength(1);
});

it('keeps the last tenth from the owner that holds most, and from nobody with a similar name', () => {
  expect(leak(() => create('job-1'))).toBe(0.9 * CAPACITY + 1);
  expect([create('job-2'), create('rdkafka'), create('job-1', 'producers')]).toEqual([true, true, false]);
  expect(logger.matching(/of client id "job-1" must wait.*or provide/)).toHaveLength(1);
  expect(pool.owners()).toMatchObject([{ isDelayed: true }, { isDelayed: false }]);
});

it.each(['rdkafka', 'sarama', 'producer-1', 'kafkajs', ''])(
  'blames nobody for the default client id %j',
  (clientId) => {
    expect(leak(() => create(clientId))).toSatisfy(fillsPool);
    expect(pool.owners()).toEqual([]);
  },
);

it('identifies an authenticated user whose clients have default ids', () => {
  const alice = { ...ANONYMOUS, name: 'alice' };
  leak((index) => create(`producer-${index}`, 'producers', alice));
  expect([create('billing', 'producers', alice), create('producer-1', 'producers')]).toEqual([true, true]);
});

it('admits an owner again once its state has been deleted, although others have filled the pool', () => {
  leak(() => create('job'));
  counts.groups = 0;
  time.advance(1000);
  leak((index) => index < 0.95 * CAPACITY && create('rdkafka'));
  expect(create('job')).toBe(true);
});

it.each([0.95 * CAPACITY, 3 * CAPACITY])(
  'accepts a modest application beside a leak after a start with %d entries',
  (count) => {
    counts.transactionalIds = count;
    pool.start();
    time.advance(1000);
    expect(logger.matching(new RegExp(`too small.* provide ${1.5 * count * ENTRY_BYTES}$`))).toHaveLength(1);
    expect(leak(() => create('job'))).toBeLessThan(CAPACITY / 20 + OVERDRAFT);
    expect(KINDS.map((kind) => create('billing', kind))).toEqual([true, true, true]);
    expect(leak(() => create('rdkafka'))).toBeLessThan(OVERDRAFT);
  },
);

it('does not blame the only owner for the state that the broker started with', () => {
  counts.groups = 0.91 * CAPACITY;
  expect(counts.groups + leak(() => create('orders'))).toSatisfy(fillsPool);
  expect(logger.matching(/orders/)).toEqual([]);
});

it('serves a named application beside a full pool for as long as its state comes and goes', () => {
  leak(() => create('rdkafka'));
  for (let round = 0; round < CAPACITY; round++) {
    expect(create('billing', 'producers')).toBe(true);
    counts.producers--;
    time.advance(1000);
  }
  expect(counts.groups + leak(() => create('rdkafka'))).toSatisfy(fillsPool);
});

it('keeps room for the others if the entries of an owner grow beyond the limit', () => {
  leak(() => create('job'));
  pool.sources.set('groups', () => ({ count: counts.groups, bytes: 2 * counts.groups * ENTRY_BYTES }));
  time.advance(1000);
  expect([create('job'), create('billing'), create('rdkafka')]).toEqual([false, true, true]);
});

it.each([
  ['producers', ErrorCode.NOT_ENOUGH_REPLICAS],
  ['groups', ErrorCode.COORDINATOR_LOAD_IN_PROGRESS],
] as const)('holds a request for new %s before it fails with a retriable error', async (kind, code) => {
  leak(() => create('job'));
  const rejection = pool.admit({ principal: ANONYMOUS, clientId: 'job' }, kind, { count: 1, bytes: 1 });
  time.advance(HOLD_MS - 1);
  expect(await Promise.race([rejection, new Promise((resolve) => setImmediate(resolve, 'held'))])).toBe('held');
  time.advance(1);
  await expect(rejection).rejects.toMatchObject({ code });
});

it('delays an owner only if the pool is full, or nearly full and mostly its own', async () => {
  const step = fc.record({
    owner: fc.nat(2),
    count: fc.nat(0.7 * CAPACITY),
    isRemoval: fc.nat(3).map((draw) => draw === 0),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      reset();
      const held = [0, 0, 0];
      for (const { owner, count, isRemoval } of steps) {
        const before = held[owner] as number;
        if (isRemoval) {
          held[owner] = Math.max(0, before - count);
          counts.groups -= before - held[owner];
          time.advance(1000);
          continue;
        }
        const admitted = leak((index) => index < count && create(`app-${owner}`));
        held[owner] = before + admitted;
        expect(counts.groups).toBeLessThanOrEqual(CAPACITY + OVERDRAFT);
        if (admitted === count || counts.groups >= CAPACITY) continue;
        expect(counts.groups).toBeGreaterThan(0.9 * CAPACITY);
        expect(held[owner]).toBeGreaterThan(counts.groups / 2);
      }
    }),
  );
});
