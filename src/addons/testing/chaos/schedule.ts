/** Derives the schedule of a chaos run from its seed and from the kind of producer that the application has, but not from timing. */
import { Seeded } from '../../../base/seeded.ts';
import { CHAOS_FAULTS, type ChaosFault, type ChaosOptions } from '../api/chaos-types.ts';
import { invalidError } from '../errors.ts';
import type { Traffic } from './traffic.ts';

/** These reveal the most mistakes. The first ones often cause a hang, which takes the longest to prove. */
const REVEALING: readonly ChaosFault[] = [
  'fail-produce',
  'burst',
  'evict-member',
  'time-out-transaction',
  'rebalance',
  'terminate',
  'crash-before-output',
  'produce-error',
  'crash-after-commit',
  'crash-before-commit',
  'freeze',
];

/** A retry reorders records only if another request is in flight, which is a matter of chance. */
const REORDER_ATTEMPTS = 4;

export interface Step {
  readonly fault: ChaosFault;
  /** The pause before the fault. */
  readonly pauseMs: number;
  /** How long the fault lasts, if it has a duration. */
  readonly holdMs: number;
  /** Chooses the broker, partition or member, as an index modulo their number. */
  readonly choice: number;
}

/** Throws if the user has named a fault that is impossible. */
export function faultsOf({ faults, command }: ChaosOptions, brokers: number): readonly ChaosFault[] {
  const obstacleOf = (fault: ChaosFault): string | null => {
    if (/^(?:crash.*|terminate|freeze)$/.test(fault) && command === undefined) return 'a command to run';
    return fault.startsWith('move') && brokers === 1 ? 'more than one broker' : null;
  };
  const impossible = faults?.find(obstacleOf);
  if (impossible !== undefined) throw invalidError(`the fault ${impossible} needs ${obstacleOf(impossible)}`);
  // To stop is a correct response to a failed send, but only a command can be restarted.
  return (
    faults ??
    CHAOS_FAULTS.filter((fault) => obstacleOf(fault) === null && (command !== undefined || fault !== 'fail-produce'))
  );
}

/** If `isRanked`, the first round starts with the most revealing faults. */
export function planSchedule(seed: number, rounds: number, faults: readonly ChaosFault[], isRanked = false): Step[] {
  const random = new Seeded(`chaos ${seed}`);
  // The order in which the user names the faults must not change the schedule.
  const kinds = CHAOS_FAULTS.filter((fault) => faults.includes(fault));
  return Array.from({ length: rounds }).flatMap((_, round) =>
    kinds
      .map((fault) => ({
        fault,
        rank:
          isRanked && round === 0 && REVEALING.includes(fault)
            ? REVEALING.indexOf(fault) - REVEALING.length
            : random.next(),
      }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ fault }) => ({
        fault,
        pauseMs: 100 + random.int(400),
        holdMs: 200 + random.int(800),
        choice: random.next(),
      })),
  );
}

/** Advances or repeats the faults to which the application's producer is most exposed. */
export function adaptSchedule(
  steps: readonly Step[],
  { faults, guarantee, unordered }: Pick<ChaosOptions, 'faults' | 'guarantee' | 'unordered'>,
  { weakAcks, isIdempotent, isTransactional }: Pick<Traffic, 'weakAcks' | 'isIdempotent' | 'isTransactional'>,
): readonly Step[] {
  if (faults !== undefined) return steps;
  const urgent = [
    weakAcks !== undefined && 'cut-network',
    'fail-produce',
    isTransactional && guarantee === 'exactly-once' && 'freeze',
  ].flatMap((name) => steps.find(({ fault }) => fault === name) ?? []);
  return [...new Set([...urgent, ...steps])].flatMap((step) =>
    step.fault === 'produce-error' && !isIdempotent && !unordered
      ? Array.from({ length: REORDER_ATTEMPTS }, (_, index) => ({ ...step, choice: step.choice + index }))
      : step,
  );
}
