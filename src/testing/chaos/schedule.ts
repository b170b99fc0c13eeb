/** Derives the schedule of a chaos run from its seed. Nothing else decides which faults occur, where and in which order. */
import { Seeded } from '../../base/seeded.ts';
import { CHAOS_FAULTS, type ChaosFault } from '../api/chaos-types.ts';

export interface Step {
  readonly fault: ChaosFault;
  /** The pause before the fault. */
  readonly pauseMs: number;
  /** How long the fault lasts, if it has a duration. */
  readonly holdMs: number;
  /** Chooses the broker, partition or member, as an index modulo their number. */
  readonly choice: number;
}

export function planSchedule(seed: number, rounds: number, faults: readonly ChaosFault[]): Step[] {
  const random = new Seeded(`chaos ${seed}`);
  // The order in which the user names the faults must not change the schedule.
  const kinds = CHAOS_FAULTS.filter((fault) => faults.includes(fault));
  return Array.from({ length: rounds }).flatMap(() =>
    kinds
      .map((fault) => ({ fault, rank: random.next() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ fault }) => ({
        fault,
        pauseMs: 100 + random.int(400),
        holdMs: 200 + random.int(800),
        choice: random.next(),
      })),
  );
}
