/** Warms a broker up. A JVM's CPU time for the same load keeps falling for several gigabytes, while it compiles. */

/** A broker is warm once a run has taken at least this share of the CPU time of the run before it. */
const WARM_SHARE = 0.95;
export const MAX_WARM_UPS = 10;

/**
 * Repeats a load until the broker's CPU time for it stops falling, and returns false if it still falls after
 * `MAX_WARM_UPS` runs. `run` returns the CPU seconds, or null if the load has failed.
 */
export async function warmUp(run: (count: number) => Promise<number | null>): Promise<boolean> {
  let previous = Number.POSITIVE_INFINITY;
  for (let count = 1; count <= MAX_WARM_UPS; count++) {
    const cpuSeconds = await run(count);
    if (cpuSeconds === null || cpuSeconds >= WARM_SHARE * previous) return true;
    previous = cpuSeconds;
  }
  return false;
}
