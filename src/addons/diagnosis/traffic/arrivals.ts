/** Remembers when the recently created groups or topics first appeared. */

/** A name is new for this many grace periods. */
export const NEW_PERIODS: number = 5;

export type Arrivals = ReadonlyMap<string, number>;
type Named = ReadonlyMap<string, unknown>;

export function arrivalsOf(now: Named, before: Named, known: Arrivals, atMs: number, graceMs: number): Arrivals {
  const arrivals = new Map(known.entries().filter(([name, ms]) => now.has(name) && atMs - ms <= NEW_PERIODS * graceMs));
  for (const name of now.keys()) if (!before.has(name)) arrivals.set(name, atMs);
  return arrivals;
}
