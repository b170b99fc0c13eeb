/** Reads the moves of a plan that `kts balance --output json` has printed. */
import { BALANCE_PLAN_VERSION, type BalanceMove } from '../../admin/reassignment/balance-plan.ts';
import { planFault } from '../../admin/reassignment/plan.ts';
import { tryJson } from '../../base/try-json.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { readText } from '../../cli/files/text-file.ts';

function isMove(move: Partial<BalanceMove> | null): move is BalanceMove {
  const isIdList = (ids: unknown) => Array.isArray(ids) && ids.every(Number.isInteger);
  return (
    typeof move?.topic === 'string' && Number.isInteger(move.partition) && isIdList(move.before) && isIdList(move.after)
  );
}

export async function readMoves(context: CommandContext, path: string): Promise<readonly BalanceMove[]> {
  const invalid = (problem: string) =>
    usageError(`'${path}' is not a balance plan: ${problem}`, 'create one with kts balance --output json');
  const text = await readText(context, path);
  const plan = tryJson(text) as { version?: unknown; moves?: unknown } | null | undefined;
  if (plan === undefined) throw invalid('invalid JSON');
  if (plan?.version !== BALANCE_PLAN_VERSION) throw invalid(`its version is not ${BALANCE_PLAN_VERSION}`);
  const { moves } = plan;
  if (!Array.isArray(moves) || !moves.every(isMove)) throw invalid("'moves' is missing or invalid");
  const fault = planFault({ partitions: moves.map((move) => ({ ...move, replicas: move.after })) });
  if (fault !== null && moves.length > 0) throw invalid(fault.fault);
  return moves;
}
