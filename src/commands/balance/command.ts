/** `kts balance`: previews or executes a plan that balances the cluster or drains brokers. */
import type { AdminClient } from '../../admin/admin-client.ts';
import { expandUnit } from '../../admin/configs/config-units.ts';
import { type BalanceMove, type BalancePlan, copyCount, planBalance } from '../../admin/reassignment/balance-plan.ts';
import { type BalanceResult, DEFAULT_BALANCE_THROTTLE, executeBalance } from '../../admin/reassignment/balance-run.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { sizeText } from '../../base/size-text.ts';
import { Command } from '../../console/command.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { connectAdmin } from '../../console/connection/connect.ts';
import { startProgress } from '../../console/progress.ts';
import { canPrompt, readLine } from '../../console/prompt.ts';
import { formatOf } from '../../console/show/format.ts';
import { countText } from '../../console/show/quantity.ts';
import type { Shown } from '../../console/show/shown.ts';
import { balanceTable } from './options.ts';
import { readMoves } from './read-plan.ts';

type Outcome = Partial<BalancePlan> & Pick<BalancePlan, 'moves'> & { readonly result?: BalanceResult };

const bytesText = (bytes: number | null) => (bytes === null ? 'unknown' : sizeText(bytes));

function planText({ brokers, moves, copyBytes }: BalancePlan): string {
  const change = (before: string, after: string) => (before === after ? before : `${before} -> ${after}`);
  const rows = [
    ['BROKER', 'RACK', 'REPLICAS', 'LEADERS', 'SIZE'],
    ...brokers.map(({ id, rack, before, after }) => [
      String(id),
      rack ?? '-',
      change(countText(before.replicas), countText(after.replicas)),
      change(countText(before.leaders), countText(after.leaders)),
      change(bytesText(before.bytes), bytesText(after.bytes)),
    ]),
  ];
  const widthOf = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(widthOf(column))).join('  '));
  const copies = `${counted(copyCount(moves), 'replica')} (${copyBytes === null ? 'size unknown' : sizeText(copyBytes)})`;
  const summary = `The plan changes ${counted(moves.length, 'partition')} and copies ${copies}.`;
  return [...lines.map((line) => line.trimEnd()), '', moves.length === 0 ? 'Nothing to move.' : summary].join('\n');
}

export default class Balance extends Command<Outcome> {
  static readonly table = balanceTable;

  async run(): Promise<Outcome> {
    const { context, options } = this;
    const [drain, throttle, path] = [this.#drained(), this.#throttle(), options.value('plan')];
    const executes = options.has('execute');
    if (path !== undefined && !executes) throw usageError('--plan requires --execute');
    if (path !== undefined && drain.length > 0) throw usageError('--plan cannot be combined with --drain');
    const saved = path === undefined ? undefined : { moves: await readMoves(context, path) };
    const client = { cluster: await connectAdmin(context, options, '') };
    try {
      const plan = saved ?? (await this.#preview(client, drain));
      if (!executes || plan.moves.length === 0) return plan;
      if (saved === undefined) await this.#confirm(plan.moves);
      return { ...plan, result: await this.#execute(client, plan, throttle) };
    } finally {
      client.cluster.close();
    }
  }

  #drained(): number[] {
    return this.options
      .values('drain')
      .flatMap((list) => list.split(','))
      .map((id) => {
        if (/^\d{1,10}$/.test(id)) return Number(id);
        throw usageError(`invalid broker id '${id}'`, 'for example --drain 3');
      });
  }

  #throttle(): number {
    const text = this.options.value('throttle');
    if (text === undefined) return DEFAULT_BALANCE_THROTTLE;
    const bytes = expandUnit('leader.replication.throttled.rate', text.replace(/\/s$/, ''));
    if (/^\d{1,15}$/.test(bytes)) return Number(bytes);
    throw usageError(`invalid throttle '${text}'`, 'use bytes per second such as 20MiB, or 0 for no limit');
  }

  #report(line: string): void {
    this.context.output.err(`kts: ${line}\n`);
  }

  /** Prints the plan at once, because executing it can take hours. */
  async #preview(client: AdminClient, drain: readonly number[]): Promise<BalancePlan> {
    const plan = await planBalance(client, { drain });
    if (!['json', 'yaml'].includes(formatOf(this.context, this.options))) this.print(planText(plan));
    this.context.output.flush();
    for (const { message } of plan.warnings) this.#report(message);
    return plan;
  }

  async #confirm(moves: readonly BalanceMove[]): Promise<void> {
    const { context } = this;
    if (this.options.has('force') || !canPrompt(context)) return;
    context.output.err(`Change ${counted(moves.length, 'partition')}? [y/N] `);
    if (/^y(?:es)?$/i.test((await readLine(context))?.trim() ?? '')) return;
    const hint = 'pass --force to skip the confirmation';
    throw new CommandError('cancelled; nothing was changed', { stage: 'run', hint });
  }

  async #execute(client: AdminClient, plan: Outcome, throttle: number): Promise<BalanceResult> {
    const abort = new AbortController();
    const release = this.context.onStop((reason) => {
      if (reason === 'EPIPE') return;
      this.exitCode = reason === 'SIGTERM' ? 143 : 130;
      this.#report('cancelling the unfinished moves and removing the throttle');
      abort.abort();
    });
    let finished = 0;
    const onProgress = (count: number) => {
      finished = count;
    };
    const total = counted(plan.moves.length, 'partition');
    const spinner = startProgress(this.context, () => `${countText(finished)} of ${total} finished; Ctrl-C cancels`);
    const result = await executeBalance(client, plan, { throttle, signal: abort.signal, onProgress }).finally(() => {
      spinner.stop();
      release();
    });
    const { outcome, notElected, stillThrottled } = result;
    if (outcome === 'cancelled' && !abort.signal.aborted) this.#report('another client has cancelled the moves');
    if (notElected.length > 0) {
      const partitions = `${counted(notElected.length, 'partition')}, such as ${notElected[0]}`;
      this.#report(`the planned leader is not in sync in ${partitions}; run kts balance again later`);
    }
    if (stillThrottled.length > 0) {
      const why = 'it is offline, or another reassignment is in progress';
      this.#report(`the throttle remains on broker ${stillThrottled.join(', ')}: ${why}`);
    }
    const isPartial = outcome === 'cancelled' || notElected.length + stillThrottled.length > 0;
    if (isPartial && this.exitCode === EXIT.ok) this.exitCode = EXIT.partial;
    return result;
  }

  render({ moves, brokers, result }: Outcome): void {
    if (result !== undefined) {
      const counts = `${countText(result.finished)} of ${counted(moves.length, 'partition')}`;
      this.print(`${result.outcome === 'cancelled' ? 'Cancelled after changing' : 'Changed'} ${counts}.`);
    } else if (moves.length > 0) this.print('Nothing has changed yet. Add --execute to start.');
    else if (brokers === undefined) this.print('Nothing to move.');
  }

  override async show(outcome: Outcome): Promise<Shown> {
    return { data: outcome, sheets: [] };
  }
}
