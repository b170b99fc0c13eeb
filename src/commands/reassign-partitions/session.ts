/**
 * The common part of the actions of `reassign-partitions`: the client, the output so far, and the messages for steps
 * that all of them have. The output is printed even when the work fails.
 */
import type { AdminClient } from '../../admin/admin-client.ts';
import { partitionText } from '../../admin/partition-list.ts';
import type { LiveBroker } from '../../admin/reassignment/cluster-state.ts';
import type { MovesOutcome } from '../../admin/reassignment/moves.ts';
import { type ReassignmentPlan, replicaText } from '../../admin/reassignment/plan.ts';
import type { RefusedPartition } from '../../admin/reassignment/reassign.ts';
import type { ReassignmentStep, StepOptions } from '../../admin/reassignment/steps.ts';
import { clearThrottles } from '../../admin/reassignment/throttles.ts';
import { EXIT } from '../../base/kts-error.ts';
import { nearestWord } from '../../base/nearest.ts';
import type { ReplicaMove } from '../../client/admin/partitions.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { CommandContext } from '../../console/command.ts';
import { CommandError } from '../../console/command-error.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';

/** Kafka's tool prints the message of this exception without "Error: " in front. */
export const TERSE = 'org.apache.kafka.tools.TerseException';

export interface Session {
  readonly context: CommandContext;
  readonly options: ParsedOptions;
  readonly client: AdminClient;
  /** Prints a line like Kafka's tool. */
  readonly say: (text: string) => void;
  /** Shows the step that is taking long. */
  readonly doing: (text: string) => void;
}

export function isDryRun({ options }: Session): boolean {
  return options.has('dry-run');
}

/** The plural ending: `1 partition`, `2 partitions`. */
export function plural(count: number): string {
  return count === 1 ? '' : 's';
}

/** The ids of the brokers, for a hint. */
export function brokersHint(live: readonly LiveBroker[]): string {
  return `there are ${live.map(({ id }) => id).join(', ')}`;
}

export async function unknownTopic({ client }: Session, name: string): Promise<Error> {
  const names = (await listTopics(client.cluster)).filter((topic) => !topic.isInternal).map((topic) => topic.name);
  const near = nearestWord(name, names);
  return new CommandError(`there is no topic '${name}'`, {
    stage: 'run',
    exitCode: EXIT.notFound,
    strictText: `org.apache.kafka.common.errors.UnknownTopicOrPartitionException: Topic ${name} not found.`,
    hint: near === undefined ? 'kts topics --list shows the topics' : `did you mean ${near}?`,
  });
}

function awayText(ids: readonly number[]): string {
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')} ${ids.length === 1 ? 'is' : 'are'} away`;
}

function movesText(moves: readonly ReplicaMove[]): string {
  const lines = moves.map((move) => {
    const where = `${partitionText(move)} with broker ${move.brokerId}`;
    return `Successfully started moving log directory to ${move.directory} for replica ${where} \n`;
  });
  return lines.join('');
}

/** Empty for steps that only some actions report. */
function stepText(step: ReassignmentStep): string {
  switch (step.step) {
    case 'brokers throttled':
      return `The inter-broker throttle limit was set to ${step.rate} B/s\n`;
    case 'directories throttled':
      return `The replica-alter-dir throttle limit was set to ${step.rate} B/s\n`;
    case 'moves started':
      return movesText(step.moves);
    case 'clearing brokers':
      return `Clearing broker-level throttles on broker${plural(step.brokers.length)} ${step.brokers.join(',')}\n`;
    case 'clearing topics':
      return `Clearing topic-level throttles on topic${plural(step.topics.length)} ${step.topics.join(',')}\n`;
    default:
      return '';
  }
}

function tell({ context, say, doing }: Session, step: ReassignmentStep): void {
  if (step.step === 'brokers throttled' && step.away.length > 0) {
    context.output.err(`kts: ${awayText(step.away)}: no throttle there\n`);
  }
  if (step.step === 'waiting for replicas') doing(`waiting until brokers have replicas to move: ${step.left} left`);
  say(stepText(step));
}

/** `also` handles the steps that only this action reports. */
export function stepOptions(session: Session, also: (step: ReassignmentStep) => void = () => undefined): StepOptions {
  return {
    isStrict: session.context.mode === 'strict',
    onStep: (step) => {
      tell(session, step);
      also(step);
    },
  };
}

export async function clear(session: Session, plan: ReassignmentPlan): Promise<void> {
  const away = await clearThrottles(session.client, plan, stepOptions(session));
  if (away.length === 0) return;
  throw new CommandError(`${awayText(away)}, and a throttle there stays`, {
    stage: 'run',
    exitCode: EXIT.partial,
    hint: 'kts reassign-partitions --verify takes it away later',
  });
}

/** One line for each refused partition. */
export function refusalLines(refused: readonly RefusedPartition[]): string[] {
  return refused.map((one) => `${partitionText(one)}: ${one.error.message}`);
}

/** By then the partitions have begun to move to their brokers. */
export function checkMoves(outcome: MovesOutcome): void {
  if (outcome.outcome === 'move refused') {
    const { move, error } = outcome;
    const what = `${partitionText(move)} of broker ${move.brokerId} cannot be moved to ${move.directory}`;
    throw new CommandError(`${what}: ${error.message}`, {
      stage: 'run',
      exitCode: EXIT.partial,
      strictText: `Failed to alter dir for ${replicaText(move)}`,
      hint: 'log_dirs takes directories of log.dirs that are not cordoned, or any',
    });
  }
  if (outcome.outcome === 'moves timed out') {
    const names = outcome.moves.map(replicaText);
    throw new CommandError(`the brokers have not begun to move ${names.join(', ')} to its directory`, {
      stage: 'run',
      exitCode: EXIT.partial,
      strictText: `Timed out before log directory move${plural(names.length)} could be started for: ${names.join(',')}`,
      exception: TERSE,
      hint: 'a replica has to come to its broker first; --timeout waits longer, and --additional goes on with the plan',
    });
  }
}
