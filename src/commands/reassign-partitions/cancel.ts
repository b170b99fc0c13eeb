/**
 * `reassign-partitions --cancel`: partitions return to their former replicas, and replicas stay in their directories.
 */
import { partitionText } from '../../admin/partition-list.ts';
import { type CancelResult, cancelReassignment } from '../../admin/reassignment/cancel.ts';
import { EXIT } from '../../base/kts-error.ts';
import type { ReplicaMove } from '../../client/admin/partitions.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import { CommandError } from '../../console/command-error.ts';
import { readPlan } from './plan.ts';
import { checkMoves, clear, isDryRun, plural, refusalLines, type Session, stepOptions, TERSE } from './session.ts';

export interface Cancellation {
  readonly dryRun: boolean;
  readonly partitions: readonly TopicPartition[];
  /** The replicas that stay in their directories. */
  readonly moves: readonly ReplicaMove[];
}

function refused({ partitions, count }: Extract<CancelResult, { readonly outcome: 'refused' }>): CommandError {
  const lines = refusalLines(partitions);
  return new CommandError(`not cancelled: ${lines.join('; ')}`, {
    stage: 'run',
    exitCode: lines.length < count ? EXIT.partial : EXIT.refused,
    strictText: `Error cancelling partition reassignment${plural(lines.length)} for:\n${lines.join('\n')}`,
    exception: TERSE,
    hint: 'kts reassign-partitions --list shows what is under way',
  });
}

function sayPartitions({ say }: Session, partitions: readonly TopicPartition[], dryRun: boolean): void {
  const names = partitions.map(partitionText).join(',');
  if (partitions.length === 0) say('None of the specified partition reassignments are active.\n');
  else if (dryRun) say(`Would cancel partition reassignments for: ${names}\n`);
  else say(`Successfully cancelled partition reassignment${plural(partitions.length)} for: ${names}\n`);
}

function sayMoves({ context, say }: Session, moves: readonly ReplicaMove[], dryRun: boolean): void {
  // Kafka's tool does not end this line.
  const end = context.mode === 'default' ? '\n' : '';
  if (moves.length === 0) say(`None of the specified partition moves are active.${end}`);
  for (const { topic, partition, brokerId } of dryRun ? moves : []) {
    say(`Would cancel the move of ${topic}-${partition} with broker ${brokerId}\n`);
  }
}

export async function cancel(session: Session, told: (cancellation: Cancellation) => void): Promise<void> {
  const { client, context, options } = session;
  const plan = await readPlan(context, options.value('reassignment-json-file') as string);
  const dryRun = isDryRun(session);
  let partitions: readonly TopicPartition[] = [];
  const steps = stepOptions(session, (step) => {
    if (step.step === 'partitions cancelled') {
      partitions = step.partitions;
      sayPartitions(session, partitions, dryRun);
      if (partitions.length > 0 && !dryRun) told({ dryRun, partitions, moves: [] });
    } else if (step.step === 'moves found') {
      told({ dryRun, partitions, moves: step.moves });
      sayMoves(session, step.moves, dryRun);
    }
  });
  const timeoutMs = options.integerOrDefault('timeout');
  const result = await cancelReassignment(client, plan, { ...steps, timeoutMs, validateOnly: dryRun });
  if (result.outcome === 'refused') throw refused(result);
  if (result.outcome !== 'possible' && result.outcome !== 'cancelled') checkMoves(result);
  if (!options.has('preserve-throttles') && !dryRun) await clear(session, plan);
}
