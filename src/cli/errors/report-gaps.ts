/** Reports the parts of a command's result that are missing: one line on stderr for each reason, and exit code 6. */
import type { Gap } from '../../admin/completeness/gap.ts';
import { summarizeGaps } from '../../admin/completeness/gap-summary.ts';
import { EXIT } from '../../base/kts-error.ts';
import { printable } from '../../base/printable.ts';
import type { Command } from '../command.ts';
import { lineStart, type Output } from '../output.ts';

const HINTS: Readonly<Partial<Record<Gap['reason'], string>>> = {
  'no-leader': 'see kts topics --describe --unavailable-partitions',
  'no-controller': 'check that a majority of the controllers is running',
  'no-schema': 'check that this is the right registry, or pass --value-schema FILE',
  'no-registry': 'check the schema registry',
  unreadable: "see the broker's log and kts cluster doctor",
  compacted: 'read to the end of the topic, or raise its min.compaction.lag.ms and delete.retention.ms',
  recreated: 'run the command again to read the current records',
  denied: 'see kts acls --list',
  'open-transaction': 'see kts transactions list, and try again when it has ended',
};

const FOLLOWING_HINTS: typeof HINTS = { ...HINTS, 'open-transaction': 'reading continues when it has ended' };

const DOCTOR_HINTS: typeof HINTS = { ...HINTS, unreadable: "see the broker's log" };

/** With `follows`, the command keeps reading. With `isDoctor`, no hint refers to `cluster doctor`. */
export function printGaps(output: Output, gaps: readonly Gap[], { follows = false, isDoctor = false } = {}): void {
  const hints = follows ? FOLLOWING_HINTS : isDoctor ? DOCTOR_HINTS : HINTS;
  for (const { reason, message } of summarizeGaps(gaps)) {
    const hint = hints[reason];
    output.err(`${lineStart(output)}kts: ${printable(message)}${hint === undefined ? '' : `; ${hint}`}\n`);
  }
}

type Reporter = Pick<Command<unknown>, 'context' | 'exitCode'>;

/** For a command that Kafka does not have. It has no output to reproduce, so it reports gaps in strict mode too. */
export function reportGapsInAnyMode(command: Reporter, gaps: readonly Gap[]): void {
  printGaps(command.context.output, gaps);
  if (gaps.length > 0 && command.exitCode === EXIT.ok) command.exitCode = EXIT.partial;
}

/** Does nothing in strict mode, which has the output and the exit codes of Kafka's tools. */
export function reportGaps(command: Reporter, gaps: readonly Gap[]): void {
  if (command.context.mode !== 'strict') reportGapsInAnyMode(command, gaps);
}

/** Whether a lasting property of the user or the cluster hides a figure other than lag and message rates. */
function isByDesign({ what, reason, errorName }: Gap): boolean {
  const isLasting = reason === 'denied' || reason === 'no-timestamp' || errorName === 'UNSUPPORTED_VERSION';
  return isLasting && (what === 'lag-age' || what === 'size' || what === 'remote-size' || what === 'quorum');
}

/** For `lag`, `top` and `topics`. Ages, sizes and a quorum that the user can never see get a note, but no exit code. */
export function reportFigureGaps(command: Reporter, gaps: readonly Gap[]): void {
  if (gaps.every(isByDesign)) printGaps(command.context.output, gaps);
  else reportGapsInAnyMode(command, gaps);
}
