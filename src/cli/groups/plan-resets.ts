/**
 * Plans the resets of all selected groups before any is made. Otherwise, repeating a --shift-by that failed halfway
 * would shift the first groups twice. In default mode, a group with members gets a preview, or is awaited with --wait.
 */
import type { ResetPlan, ResetRules } from '../../admin/groups/offset-reset.ts';
import { namesOf, namesText } from '../../admin/warnings/warning.ts';
import { KtsError } from '../../base/kts-error.ts';
import { mapTogether } from '../../base/map-concurrently.ts';
import { printable } from '../../base/printable.ts';
import { mayHaveMembers } from '../../protocol/group-state.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import type { CommandContext } from '../command.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { STOP_EXIT } from '../stop-exit-code.ts';

const POLL_MS = 500;

/** Returns a hint if a reset was rejected because its group has members. */
export function resetHint(plans: readonly (ResetPlan | string)[]): string | undefined {
  const isActive = plans.some((plan) => typeof plan !== 'string' && plan.outcome === 'group is active');
  return isActive ? 'stop the consumers first, or add --wait to reset as soon as they have stopped' : undefined;
}

/** A plan that is a string is a rejection which concerns only its group. */
export async function planResets<Plan extends ResetPlan | string>(
  context: CommandContext,
  options: ParsedOptions,
  groups: readonly string[],
  planOf: (group: string, rules: ResetRules) => Promise<Plan>,
): Promise<Plan[]> {
  const isStrict = context.mode === 'strict';
  const isPreview = !options.has('execute');
  const rules = { onlyCommitted: isStrict, allowActive: !isStrict && (isPreview || options.has('wait')) };
  for (let attempt = 0; ; attempt++) {
    const plans = await mapTogether(groups, (group) => planOf(group, rules));
    const results = plans.filter((plan): plan is Plan & ResetPlan => typeof plan !== 'string');
    const active = results.flatMap((plan: ResetPlan) =>
      plan.outcome === 'planned' && mayHaveMembers(plan) ? plan.group : [],
    );
    if (active.length === 0 || results.some(({ outcome }) => outcome !== 'planned')) return plans;
    const consumers = `the consumers of ${printable(namesText(namesOf(active), 'group'))}`;
    if (isPreview) {
      context.output.err(`kts: ${consumers} are running and must stop first; --execute --wait waits for that\n`);
      return plans;
    }
    if (attempt === 0) context.output.err(`kts: waiting for ${consumers} to stop\n`);
    await pauseUnlessStopped(context);
  }
}

/** A stop must end the wait itself, because `kts top` runs this command without ending its process. */
async function pauseUnlessStopped(context: CommandContext): Promise<void> {
  const stopped = Promise.withResolvers<never>();
  const release = context.onStop((why) =>
    stopped.reject(new KtsError('stopped waiting; no offset was changed', { exitCode: STOP_EXIT[why] })),
  );
  await Promise.race([pause(context.runtime, POLL_MS), stopped.promise]).finally(release);
}
