/**
 * Every seed that has ever failed. `.ci/run` runs them all, so add a seed together with its fix, and never remove or
 * replace one. `options` is the value of `--options`.
 */
import type { OptionsOf, ScenarioName } from './scenarios.ts';

type FailedSeed = {
  [Name in ScenarioName]: {
    readonly scenario: Name;
    readonly seed: number;
    readonly options?: OptionsOf<Name>;
    readonly found: string;
  };
}[ScenarioName];

const TIMED_OUT = 'the worker stopped after an outage had made its transaction time out';

export const FAILED_SEEDS: readonly FailedSeed[] = [
  { scenario: 'cluster', seed: 1023, found: 'the check read the end offsets before they were final' },
  { scenario: 'collector', seed: 232467767, found: 'a log that was truncated during a read passed for a growing one' },
  { scenario: 'connect', seed: 232467717, found: 'the check waited for the report of a commit whose worker had died' },
  {
    scenario: 'deployment',
    seed: 564103534,
    found: 'a static leader missed a topic that was created while it restarted',
  },
  { scenario: 'durability', seed: 1013, found: 'the check expected another start offset than followers receive' },
  { scenario: 'durability', seed: 399410393, found: 'an election preferred a restored log that had deleted records' },
  {
    scenario: 'worker',
    seed: 2,
    options: {
      promises: { isOrdered: false, isExactlyOnce: false },
      features: { hasRejections: true, probes: 'records' },
    },
    found: 'a circuit breaker without a check kept a bad record from the dead-letter topic',
  },
  { scenario: 'worker', seed: 96, options: { features: {} }, found: TIMED_OUT },
  { scenario: 'worker', seed: 101, options: { features: {} }, found: TIMED_OUT },
  { scenario: 'worker', seed: 161, options: { features: {} }, found: TIMED_OUT },
  { scenario: 'worker', seed: 1005, found: "the check did not date a record's first failure from that of its batch" },
  {
    scenario: 'recovery',
    seed: 1,
    options: { traits: ['growth', 'eventTime'], recoveries: ['until'] },
    found: 'a restore missed the boundary between two transactions, and raised a false alarm',
  },
  {
    scenario: 'recovery',
    seed: 515429562,
    found: 'a backup lengthened its rounds, although compaction was overtaking them',
  },
  {
    scenario: 'recovery',
    seed: 444390789,
    found: 'a mirror took a topic whose denial had just ended for a deleted one, and moved offsets past its state',
  },
  {
    scenario: 'recovery',
    seed: 444390816,
    found: 'a restore did not name a group whose offsets, like its input, came from the earlier backup',
  },
];
