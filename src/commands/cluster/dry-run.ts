/** The result of `--dry-run` for the subcommands that start and stop nodes. */
import type { Shown } from '../../cli/show/shown.ts';

export interface PlannedStep {
  readonly action: 'create' | 'start' | 'stop' | 'kill' | 'restart' | 'delete';
  readonly id: number;
  /** Absent for the local cluster. */
  readonly host?: string;
}

/** `isComplete` is false if the state of some nodes is unknown. */
export function stepsResult(
  steps: readonly PlannedStep[],
  isComplete = true,
): { readonly text: string; readonly shown: Shown } {
  const lines = steps.map(({ action, id, host }) => {
    const what = action === 'delete' ? `node ${id} and its data` : `node ${id}`;
    return `Would ${action} ${what}${host === undefined ? '' : ` on ${host}`}.\n`;
  });
  const text = steps.length === 0 && isComplete ? 'Nothing would change.\n' : lines.join('');
  return { text, shown: { data: { dryRun: true, steps }, sheets: [] } };
}
