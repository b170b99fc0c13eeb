/**
 * An object store in virtual time. It goes through phases in which it is slow, fails some requests or is down, for all
 * hosts or for some. A request that has been sent takes effect even if its process has died or has given up meanwhile.
 */
import type { Seeded } from '../../../src/base/seeded.ts';
import { type ObjectStore, ObjectStoreError } from '../../../src/object-store/object-store.ts';
import { MemoryBucket, MemoryStore } from '../memory-store.ts';
import type { SimHost } from './sim-host.ts';
import type { SimProcess } from './sim-process.ts';
import { WORLD_OWNER, type World } from './world.ts';

/** The longest time for which a request can be in flight after its caller has timed out. */
export const MAX_LATE_MS = 1_500;
const FAST_MS = 4;

type Phase = 'healthy' | 'slow' | 'flaky' | 'down';
type Fate = 'served' | 'failed' | 'lostResponse' | 'late';

export class SimObjectStore {
  readonly bucket = new MemoryBucket();
  readonly counts = { storeRequests: 0, storeFailures: 0, lostResponses: 0, lateRequests: 0 };
  readonly #world: World;
  readonly #random: Seeded;
  #phase: Phase = 'healthy';
  /** The latency of a slow store, and the time after which a request fails. */
  #delayMs = 0;
  #failureShare = 0;
  #spared: readonly SimHost[] = [];

  constructor(world: World) {
    this.#world = world;
    this.#random = world.random.fork('object store');
  }

  /** Each process needs its own store, because a node closes it. */
  openFor(process: SimProcess): ObjectStore {
    return new MemoryStore(this.bucket, (request, serve) => this.#send(process, request, serve));
  }

  /** Changes the phase from time to time. The store is healthy from `untilMs` on. */
  startFaults(hosts: readonly SimHost[], untilMs: number): void {
    const world = this.#world;
    const random = this.#random.fork('phases');
    const beginPhase = (): void => {
      const isOver = world.nowMs >= untilMs;
      this.#phase = isOver ? 'healthy' : random.pick(['healthy', 'healthy', 'slow', 'flaky', 'flaky', 'down'] as const);
      this.#delayMs = random.pick([20, 100, 600]);
      this.#failureShare = random.pick([0.05, 0.3]);
      this.#spared = random.chance(0.3) ? hosts.filter(() => random.chance(0.5)) : [];
      world.note(WORLD_OWNER, `the store is ${this.#phase}`);
      if (isOver) return;
      world.at(Math.min(world.nowMs + random.between(300, 3_000), untilMs), WORLD_OWNER, 'store phase', beginPhase);
    };
    beginPhase();
  }

  #fateIn(phase: Phase): Fate {
    if (phase === 'down') return 'failed';
    if (phase !== 'flaky' || !this.#random.chance(this.#failureShare)) return 'served';
    return this.#random.pick(['failed', 'lostResponse', 'late'] as const);
  }

  #send<T>(process: SimProcess, request: string, serve: () => T): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    process.checkAlive(request);
    if (process.dying) return promise;
    const { counts } = this;
    const phase = this.#spared.includes(process.host) ? 'healthy' : this.#phase;
    const fate = this.#fateIn(phase);
    const latencyMs = () => this.#random.between(0.2, phase === 'slow' ? this.#delayMs : FAST_MS);
    const respond = (settle: () => void) => fate === 'served' && process.after(latencyMs(), 'store response', settle);
    counts.storeRequests++;
    if (fate === 'lostResponse') counts.lostResponses++;
    if (fate !== 'served') {
      counts.storeFailures++;
      const fail = () => reject(new ObjectStoreError('unavailable', `${request} has timed out`));
      process.after(this.#random.between(FAST_MS, this.#delayMs), 'store timeout', fail);
    }
    if (fate === 'failed') return promise;
    const travelMs = fate === 'late' ? this.#random.between(0, MAX_LATE_MS) : latencyMs();
    this.#world.at(process.elapsedMs + travelMs, WORLD_OWNER, 'store request', () => {
      this.#world.say(process, () => `store: ${request} (${fate})`);
      if (fate === 'late' || !process.alive) counts.lateRequests++;
      try {
        const result = serve();
        respond(() => resolve(result));
      } catch (error) {
        respond(() => reject(error));
      }
    });
    return promise;
  }
}
