/** What the faults of a chaos run have in common. A fault lasts until the application has met it. */
import type { TopicPartition } from '../../../client/offsets.ts';
import type { FaultRule } from '../api/request-types.ts';
import type { ActiveFault } from '../requests/fault-rules.ts';
import type { Step } from './schedule.ts';
import type { Stage } from './stage.ts';

/** A delay that lasts until its rule is removed. */
export const HOLD_MS: number = 3_600_000;

/** The result of a fault that does not apply to the application. */
export class Skipped {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/** The result of a fault that applies, but that the application did not meet. The run then cannot pass. */
export class Missed extends Skipped {}

export type Outcome = string | Skipped;
/** Leaves the cluster whole again, and says what it did. The run restarts an application that a fault has ended. */
export type Fault = (stage: Stage, step: Step) => Promise<Outcome>;
type Matched = (fault: ActiveFault) => Outcome | Promise<Outcome>;

export const pick = <T>(items: readonly T[], { choice }: Step): T | undefined => items[choice % items.length];

/** Chooses among the partitions that the application writes to. */
export function pickOutput({ ledger, options }: Stage, step: Step): TopicPartition {
  return {
    topic: options.output,
    partition:
      pick(
        [...ledger.outputPartitions].sort((a, b) => a - b),
        step,
      ) ?? 0,
  };
}

/** Waits until the rule has affected a request, and then calls `matched` while the rule still holds. */
export async function withRule(stage: Stage, rule: FaultRule, matched: Matched): Promise<Outcome> {
  const { faults } = stage.cluster;
  const fault = faults.add({ ...rule, optional: true });
  stage.rule = fault;
  try {
    stage.feeder.burst();
    if (await stage.until(() => fault.matches > 0, stage.patienceMs)) return await matched(fault);
    return new Missed(`the application sent no ${rule.api} request`);
  } finally {
    stage.rule = undefined;
    faults.remove(fault);
  }
}

/** Only one partition is affected, so that later records can finish before earlier ones. */
export function withOutputRule(stage: Stage, step: Step, rule: FaultRule, matched: Matched): Promise<Outcome> {
  const target = pickOutput(stage, step);
  // A producer without keys may stay with another partition for a long time.
  const selector = stage.ledger.order.scattered.size > 0 ? { topic: target.topic } : target;
  return withRule(stage, { api: 'Produce', ...selector, ...rule }, matched);
}

export function withHeldOutput(stage: Stage, step: Step, matched: Matched): Promise<Outcome> {
  return withOutputRule(stage, step, { delayMs: HOLD_MS }, matched);
}

export async function withCommitRule(stage: Stage, rule: FaultRule, matched: Matched): Promise<Outcome> {
  const { isTransactional, shareGroups } = stage.traffic;
  if (!isTransactional && (stage.ledger.commits.changes === 0 || shareGroups.size > 0))
    return new Skipped('the application commits no offsets');
  return withRule(stage, { api: isTransactional ? 'EndTxn' : 'OffsetCommit', times: 1, ...rule }, matched);
}

/** Returns a check for whether an instance has exited since this call. */
export function watchExits({ exits }: Stage): () => boolean {
  const before = exits.length;
  return () => exits.length > before;
}
