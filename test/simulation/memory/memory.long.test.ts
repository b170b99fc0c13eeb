/** Fixed seeds of the memory budget's simulation. `npm run simulate -- overload mistakes --runs 500` runs more. */
import { expect, it } from 'vitest';
import { getOrCreate } from '../../../src/base/maps.ts';
import { FetchPlan } from '../../../src/broker/fetch/plan-fetch.ts';
import { StatePool } from '../../../src/broker/state-pool/state-pool.ts';
import { FairMemory, Holder } from '../../../src/network/server/fair-memory.ts';
import { FrameIntake } from '../../../src/network/server/frame-intake.ts';
import { ServerConnection } from '../../../src/network/server/server-connection.ts';
import { ZeroCopy } from '../../../src/network/server/zero-copy.ts';
import { DiskMonitor } from '../../../src/storage/directories/disk-monitor.ts';
import { ProducerState } from '../../../src/storage/producers/producer-state.ts';
import { outside } from '../../support/sim/outside.ts';
import { expectSeedsToPass, SEEDS_TIMEOUT_MS } from '../expect-seeds.ts';
import { replace } from '../planted-bug.ts';
import { expectFound, SEARCH_TIMEOUT_MS } from '../seed-search.ts';
import { runLeaksSeed } from './leaks-scenario.ts';
import { runMistakesSeed } from './mistakes-scenario.ts';
import { runNeighboursSeed } from './neighbours-scenario.ts';
import { runMemorySeed } from './scenario.ts';

it('keeps the budget and serves every client', { timeout: SEEDS_TIMEOUT_MS }, () =>
  expectSeedsToPass(['1', '2', '3', '4', '5', '6'], (seed) => {
    const result = runMemorySeed(seed);
    return { ...result, seedsThatUseHalfOfTheRequestShare: Number(result.peaks.requests > 0.5) };
  }),
);

it.each(['2', '36'])('serves a well-behaved application beside mistakes with seed %s', (seed) =>
  outside(() => expect(runMistakesSeed(seed).failure).toBeNull()),
);

it('serves healthy clients beside slow uploads and at the limit of connections', { timeout: SEEDS_TIMEOUT_MS }, () =>
  expectSeedsToPass(['1', '2', '3'], (seed) => {
    const result = runNeighboursSeed(seed);
    return { ...result, seedsThatUseAQuarterOfTheRequestShare: Number(result.peaks.requests > 0.25) };
  }),
);

it.each(['1', '2', '3'])('rejects nobody while the pool has room with seed %s', { timeout: SEEDS_TIMEOUT_MS }, (seed) =>
  outside(() =>
    expect(runLeaksSeed(seed)).toMatchObject({ failure: null, rejections: expect.toSatisfy((count) => count > 0) }),
  ),
);

type PlantedBug = readonly [name: string, says: RegExp, plant: () => (() => void)[]];

const PLANTED_BUGS: readonly PlantedBug[] = [
  [
    'arriving frames that are never denied memory',
    /requests take/,
    () => [
      replace(FairMemory.prototype, 'tryReserve', {
        value(this: FairMemory, _holder: Holder, bytes: number) {
          return this.reserveExempt(bytes);
        },
      }),
    ],
  ],
  [
    'responses that copy all of their records',
    /responses take/,
    () => [
      replace(ZeroCopy.prototype, 'applies', { value: () => false }),
      replace(FetchPlan.prototype, 'isFull', { get: () => false }),
    ],
  ],
  [
    'connections that are never woken when memory is free',
    /no progress/,
    () => {
      const { reserve } = FairMemory.prototype;
      function withoutRetry(this: FairMemory, holder: Holder, bytes: number) {
        return reserve.call(this, holder, bytes, () => {});
      }
      return [replace(FairMemory.prototype, 'reserve', { value: withoutRetry })];
    },
  ],
  [
    'producers that are not paused for a slow disk',
    /no progress|error 56/,
    () => [replace(DiskMonitor.prototype, 'pausesProducers', { get: () => false })],
  ],
];

const PLANTED_UNFAIRNESS: readonly PlantedBug[] = [
  [
    'one share of memory for all applications',
    /not acknowledged promptly/,
    () => {
      const { reserve, tryReserve } = FairMemory.prototype;
      const holders = new Map<FairMemory, Holder>();
      const holderOf = (memory: FairMemory) => getOrCreate(holders, memory, () => new Holder());
      return [
        replace(FairMemory.prototype, 'reserve', {
          value(this: FairMemory, _holder: Holder, bytes: number, retry: () => void) {
            return reserve.call(this, holderOf(this), bytes, retry);
          },
        }),
        replace(FairMemory.prototype, 'tryReserve', {
          value(this: FairMemory, _holder: Holder, bytes: number) {
            return tryReserve.call(this, holderOf(this), bytes);
          },
        }),
      ];
    },
  ],
  [
    'parked requests that keep their memory',
    /large group did not form/,
    () => [replace(ServerConnection.prototype, 'park', { value: () => {} })],
  ],
];

const PLANTED_GUESSES: readonly PlantedBug[] = [
  [
    'slow uploads that share a queue with fast ones',
    /not acknowledged promptly/,
    () => [replace(FrameIntake.prototype, 'markSlow', { value: () => {} })],
  ],
];

const PLANTED_POOL_BUGS: readonly PlantedBug[] = [
  [
    'a pool that takes all clients for one owner',
    /was rejected, although/,
    () => {
      const { admit } = StatePool.prototype;
      function asOneOwner(this: StatePool, ...[creator, ...rest]: Parameters<typeof admit>) {
        return admit.call(this, { principal: creator.principal, clientId: 'all' }, ...rest);
      }
      return [replace(StatePool.prototype, 'admit', { value: asOneOwner })];
    },
  ],
  [
    'producers that are forgotten to make room',
    /stored twice/,
    () => {
      const { check } = ProducerState.prototype;
      function forgetting(this: ProducerState, ...batch: Parameters<typeof check>) {
        if (this.size > 20) this.putBack(this.entries().next().value.producerId, undefined);
        return check.apply(this, batch);
      }
      return [replace(ProducerState.prototype, 'check', { value: forgetting })];
    },
  ],
];

function search(run: typeof runMemorySeed, [, says, plant]: PlantedBug): Promise<void> {
  return expectFound(says, async (seed) => {
    const undos = plant();
    let failure: string | null = null;
    await outside(() => {
      failure = run(seed).failure;
    }).finally(() => {
      for (const undo of undos) undo();
    });
    return failure;
  });
}

it.each(PLANTED_BUGS)('detects %s', { timeout: SEARCH_TIMEOUT_MS }, (...bug) => search(runMemorySeed, bug));

it.each(PLANTED_UNFAIRNESS)('detects %s', { timeout: SEARCH_TIMEOUT_MS }, (...bug) => search(runMistakesSeed, bug));

it.each(PLANTED_GUESSES)('detects %s', { timeout: SEARCH_TIMEOUT_MS }, (...bug) => search(runNeighboursSeed, bug));

it.each(PLANTED_POOL_BUGS)('detects %s', { timeout: SEARCH_TIMEOUT_MS }, (...bug) => search(runLeaksSeed, bug));
