/** Warms a broker up. A JVM's CPU time for the same load keeps falling for several gigabytes, while it compiles. */

/** A run shows progress if it takes less than this share of the CPU time of the best run before it. */
const PROGRESS_SHARE = 0.95;
/** One run without progress is often noise. */
const STEADY_RUNS = 2;
export const MAX_WARM_UPS = 10;

/**
 * Repeats a load until the broker's CPU time for it stops falling, and returns false if it still falls after
 * `MAX_WARM_UPS` runs. `run` returns the CPU seconds, or null if the load has failed.
 */
export async function warmUp(run: (count: number) => Promise<number | null>): Promise<boolean> {
  let best = Number.POSITIVE_INFINITY;
  let steadyRuns = 0;
  for (let count = 1; count <= MAX_WARM_UPS; count++) {
    const cpuSeconds = await run(count);
    if (cpuSeconds === null) return true;
    steadyRuns = cpuSeconds < PROGRESS_SHARE * best ? 0 : steadyRuns + 1;
    if (steadyRuns === STEADY_RUNS) return true;
    best = Math.min(best, cpuSeconds);
  }
  return false;
}
