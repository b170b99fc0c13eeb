/** Runs short-lived processes on a simulated disk, to inject faults at each step. */
import type { Runtime } from '../../src/runtime/runtime.ts';
import type { DiskOperation } from '../support/sim/disk.ts';
import type { SimHost } from '../support/sim/sim-host.ts';
import { SimNetwork } from '../support/sim/sim-network.ts';
import { World } from '../support/sim/world.ts';

export const SEED = process.env['KTS_TEST_SEED'] ?? '1';
export const DIRECTORY = '/data';

/** The calls that need space. Other calls do not fail on a full disk. */
export const NEEDS_SPACE: readonly DiskOperation[] = ['write', 'make'];

export function hostOf(seed: string): SimHost {
  const host = new SimNetwork(new World(`${SEED} ${seed}`)).host('a');
  host.disk.mount(DIRECTORY);
  return host;
}

/** Runs the work in a new process. Returns null if the process died first. */
export function run<T>(host: SimHost, work: (runtime: Runtime) => Promise<T>): T | null {
  const { world } = host;
  const process = host.boot();
  let outcome: { readonly value: T } | { readonly error: unknown } | null = null;
  process.after(0, 'work', () => {
    work(process.runtime).then(
      (value) => {
        outcome = { value };
      },
      (error: unknown) => {
        outcome = { error };
      },
    );
  });
  world.run(world.nowMs + 60_000, () => outcome !== null || !process.alive);
  if (process.alive) {
    process.after(0, 'exit', () => host.exit());
    world.run(world.nowMs + 1);
  }
  if (world.failure !== null) throw new Error(world.failure);
  const ended = outcome as { readonly value: T } | { readonly error: unknown } | null;
  if (ended === null) return null;
  if ('error' in ended) throw ended.error;
  return ended.value;
}
