/** The options that all reassignment calls share, and the steps that they report. */

import type { ReplicaMove } from '../../client/admin/partitions.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import { checkFields } from '../../client/options/check-options.ts';
import { callable, flag, type OptionTable } from '../../client/options/option.ts';
import type { ReassignmentPlan } from './plan.ts';
import type { PartitionProgress } from './progress.ts';

/** A progress event that the reassignment functions pass to `onStep`. */
export type ReassignmentStep =
  /** The plan can be executed. `rollback` restores the current placement. */
  | { readonly step: 'checked'; readonly rollback: ReassignmentPlan }
  | { readonly step: 'throttling' }
  /** The brokers in `away` could not be reached. */
  | { readonly step: 'brokers throttled'; readonly rate: number; readonly away: readonly number[] }
  | { readonly step: 'directories throttled'; readonly rate: number }
  | { readonly step: 'partitions started' }
  | { readonly step: 'moves started'; readonly moves: readonly ReplicaMove[] }
  /** The number of replicas that must be created on their brokers before they can change directories. */
  | { readonly step: 'waiting for replicas'; readonly left: number }
  | { readonly step: 'partitions looked at'; readonly partitions: readonly PartitionProgress[] }
  | { readonly step: 'partitions cancelled'; readonly partitions: readonly TopicPartition[] }
  | { readonly step: 'moves found'; readonly moves: readonly ReplicaMove[] }
  | { readonly step: 'clearing brokers'; readonly brokers: readonly number[] }
  | { readonly step: 'clearing topics'; readonly topics: readonly string[] };

export interface StepOptions {
  /** Called with each step as it happens. */
  readonly onStep?: ((step: ReassignmentStep) => void) | undefined;
  /**
   * Behaves like Kafka's tool: waits for unreachable brokers, fails on deleted topics, and does not check again when
   * brokers have not yet learned that a reassignment has finished.
   */
  readonly isStrict?: boolean | undefined;
}

export const STEP_OPTIONS: OptionTable<StepOptions> = {
  onStep: callable('(step) => console.log(step.step)'),
  isStrict: flag(),
};

export function checkStepOptions(call: string, options: StepOptions): void {
  checkFields(call, STEP_OPTIONS, options);
}
