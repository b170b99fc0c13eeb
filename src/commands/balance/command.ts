/** `kts balance`: previews or executes a plan that balances the cluster or drains brokers. */
import type { AdminClient } from '../../admin/admin-client.ts';
import { expandUnit } from '../../admin/configs/config-units.ts';
import { type BalancePlan, copyCount, planBalance } from '../../admin/reassignment/balance-plan.ts';
import { type BalanceResult, DEFAULT_BALANCE_THROTTLE, executeBalance } from '../../admin/reassignment/balance-run.ts';
import { cancelReassignment } from '../../admin/reassignment/cancel.ts';
import { ongoingReassignments } from '../../admin/reassignment/cluster-state.ts';
import { findThrottled, removeThrottles } from '../../admin/reassignment/throttles.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { sizeText } from '../../base/size-text.ts';
import { Command } from '../../console/command.ts';
import { usageError } from '../../console/command-error.ts';
import { connectAdmin } from '../../console/connection/connect.ts';
import { startProgress } from '../../console/progress.ts';
import { canPrompt, confirm } from '../../console/prompt.ts';
import { formatOf } from '../../console/show/format.ts';
import { countText } from '../../console/show/quantity.ts';
import type { Shown } from '../../console/show/shown.ts';
import { balanceTable } from './options.ts';
import { readMoves } from './read-plan.ts';

type Planned = Partial<BalancePlan> & Pick<BalancePlan, 'moves'> & { readonly result?: BalanceResult };

interface Cancelled {
  readonly cancelledPartitions: number;
  readonly unthrottledBrokers: number;
  readonly unthrottledTopics: number;
}

type Outcome = Planned | Cancelled;

const SIGNAL_EXIT_CODES: Readonly<Record<string, number>> = { SIGHUP: 129, SIGTERM: 143 };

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
    if (options.has('cancel')) return this.#cancelAll();
    const [drain, throttle, path] = [this.#drained(), this.#throttle(), options.value('plan')];
    const executes = options.has('execute');
    if (path !== undefined && !executes) throw usageError('--plan requires --execute');
    if (path !== undefined && drain.length > 0) throw usageError('--plan cannot be combined with --drain');
    const saved = path === undefined ? undefined : { moves: await readMoves(context, path) };
    const client = { cluster: await connectAdmin(context, options, '') };
    try {
      const plan = saved ?? (await this.#preview(client, drain));
      if (!executes || plan.moves.length === 0) return plan;
      if (saved === undefined) await this.#confirm(`Change ${counted(plan.moves.length, 'partition')}?`);
      return { ...plan, result: await this.#execute(client, plan, throttle) };
    } finally {
      client.cluster.close();
    }
  }

  async #cancelAll(): Promise<Cancelled> {
    const other = ['execute', 'drain', 'throttle', 'plan'].find((name) => this.options.has(name));
    if (other !== undefined) throw usageError(`--cancel cannot be combined with --${other}`);
    const client = { cluster: await connectAdmin(this.context, this.options, '') };
    try {
      const partitions = await ongoingReassignments(client);
      const [brokers, topics] = [await findThrottled(client, 'brokers'), await findThrottled(client, 'topics')];
      const throttled = `${counted(brokers.length, 'broker')} and ${counted(topics.length, 'topic')}`;
      if (partitions.length + brokers.length + topics.length > 0) {
        await this.#confirm(`Cancel ${counted(partitions.length, 'move')}, and remove the throttles of ${throttled}?`);
      }
      const result = await cancelReassignment(client, { partitions, moves: [] });
      if (result.outcome === 'refused') throw result.partitions[0]?.error;
      await removeThrottles(client, [...topics, ...brokers]);
      return {
        cancelledPartitions: partitions.length,
        unthrottledBrokers: brokers.length,
        unthrottledTopics: topics.length,
      };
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

  async #confirm(question: string): Promise<void> {
    const { context } = this;
    if (this.options.has('force') || !canPrompt(context)) return;
    await confirm(context, question, 'nothing was changed');
  }

  async #execute(client: AdminClient, plan: Planned, throttle: number): Promise<BalanceResult> {
    const abort = new AbortController();
    const release = this.context.onStop((reason) => {
      if (reason === 'EPIPE') return;
      this.exitCode = SIGNAL_EXIT_CODES[reason] ?? 130;
      abort.abort();
      // After SIGHUP, a write to the terminal fails and would end the process before the throttle is removed.
      if (reason !== 'SIGHUP') this.#report('cancelling the unfinished moves and removing the throttle');
    });
    let finished = 0;
    let reported: readonly number[] = [];
    const onProgress = (count: number, offline: readonly number[]) => {
      finished = count;
      if (abort.signal.aborted) return;
      for (const id of offline.filter((one) => !reported.includes(one))) {
        this.#report(`broker ${id} is offline, and its moves wait for it; start it, or press Ctrl-C to cancel them`);
      }
      reported = offline;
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
      const why = 'it is offline, or another reassignment uses the throttle';
      const remedy = 'remove it later with kts balance --cancel';
      this.#report(`the throttle remains on broker ${stillThrottled.join(', ')}, because ${why}; ${remedy}`);
    }
    const isPartial = outcome === 'cancelled' || notElected.length + stillThrottled.length > 0;
    if (isPartial && this.exitCode === EXIT.ok) this.exitCode = EXIT.partial;
    return result;
  }

  render(outcome: Outcome): void {
    if ('moves' in outcome) this.#renderPlanned(outcome);
    else this.#renderCancelled(outcome);
  }

  #renderCancelled(outcome: Cancelled): void {
    const throttled = `${counted(outcome.unthrottledBrokers, 'broker')} and ${counted(outcome.unthrottledTopics, 'topic')}`;
    this.print(`Cancelled ${counted(outcome.cancelledPartitions, 'move')}, and removed the throttles of ${throttled}.`);
  }

  #renderPlanned({ moves, brokers, result }: Planned): void {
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
