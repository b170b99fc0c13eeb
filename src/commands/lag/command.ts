/** `kts lag`: shows how far groups are behind, and how fast that changes. */
import { type GroupDelay, GroupDelays, type PartitionDelay } from '../../admin/group-delays.ts';
import { isCopyGroup } from '../../admin/records/copy/progress.ts';
import { parseSpan } from '../../admin/records/time.ts';
import { wordPattern } from '../../admin/topic-arguments.ts';
import { EXIT } from '../../base/kts-error.ts';
import { nearestWord } from '../../base/nearest.ts';
import { Command } from '../../console/command.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { connectAdmin } from '../../console/connection/connect.ts';
import { countText, growthText, spanText } from '../../console/show/quantity.ts';
import type { Cell, Column, Mark, Sheet, Shown } from '../../console/show/shown.ts';
import { lagTable } from './options.ts';

type Limit = { readonly records: number } | { readonly ms: number };

const growthMark = (cell: Cell): Mark | undefined =>
  typeof cell !== 'string' || cell === 'steady' ? 'dim' : cell.startsWith('+') ? 'bad' : 'good';
const AMOUNTS: readonly Column[] = [
  { head: 'LAG', key: 'lag', right: true },
  { head: 'BEHIND', key: 'behind', right: true },
  { head: 'GROWTH', pipedHead: 'GROWS', key: 'growth', right: true, mark: growthMark },
];

function amountsOf({ lag, behindMs, growth }: Pick<PartitionDelay, 'lag' | 'behindMs' | 'growth'>): Cell[] {
  return [
    lag === undefined ? null : countText(lag),
    behindMs === undefined ? null : spanText(behindMs),
    growth === undefined ? null : growthText(growth),
  ];
}

export default class Lag extends Command<readonly GroupDelay[]> {
  static readonly table = lagTable;
  static readonly isReadOnly = true;

  /** The error for an argument that matches no group. It is reported after the groups that were found. */
  #missing: CommandError | undefined;

  async run(): Promise<readonly GroupDelay[]> {
    const { context, options } = this;
    const limit = this.#limit();
    const patterns = options.words.map(patternOf);
    const filter = (group: string) =>
      (patterns.length === 0 && !isCopyGroup(group)) ||
      options.words.includes(group) ||
      patterns.some((pattern) => pattern.test(group));
    const delays = (context.memory?.get('delays') as GroupDelays | undefined) ?? new GroupDelays();
    context.memory?.set('delays', delays);
    const cluster = await connectAdmin(context, options, '');
    const unreachable = new Map<number, unknown>();
    const leaveOut = (node: number, error: unknown) => unreachable.set(node, error);
    try {
      const groups = await delays.sample(cluster, { filter, leaveOut, waitsForFailover: true });
      const isFound = (word: string, i: number) =>
        groups.some(({ group }) => group === word || patterns[i]?.test(group) === true);
      const missing = options.words.find((word, i) => !isFound(word, i));
      for (const [node, error] of unreachable) {
        const failure = cluster.unreachable({ node }, error);
        // The missing group may belong to this broker.
        if (missing !== undefined) throw failure;
        context.output.err(`kts: ${failure.message}; its groups are not shown\n`);
        this.exitCode = EXIT.partial;
      }
      if (missing !== undefined) {
        const { listGroups } = await import('../../client/admin/groups.ts');
        this.#missing = missingGroup(
          missing,
          (await listGroups(cluster)).map(({ id }) => id),
        );
        if (groups.length === 0) throw this.#missing;
      }
      for (const { group, isUncertain } of limit === undefined ? [] : groups) {
        if (isUncertain) context.output.err(`kts: ${group} may be further behind: some offsets are unavailable\n`);
      }
      const isOverLimit =
        groups.some((group) => exceedsLagLimit(group, limit)) || (limit !== undefined && unreachable.size > 0);
      if (isOverLimit) this.exitCode = EXIT.failed;
      this.isSettled = limit !== undefined && !isOverLimit;
      return groups;
    } finally {
      cluster.close();
    }
  }

  #limit(): Limit | undefined {
    const text = this.options.value('max');
    if (text === undefined) return undefined;
    if (/^\d+$/.test(text)) return { records: Number(text) };
    const ms = parseSpan(text);
    if (ms === undefined)
      throw usageError(`invalid --max '${text}'`, 'give a number of records (1000) or a duration (30s)');
    return { ms };
  }

  render(): void {}

  override async show(groups: readonly GroupDelay[]): Promise<Shown> {
    const isDetailed = this.options.has('partitions') || (this.options.words.length > 0 && groups.length === 1);
    const sheets = isDetailed ? groups.map(partitionSheet) : [groupSheet(groups)];
    const shown = { data: groups.map(dataOf), sheets, csv: csvSheet(groups), empty: 'no groups yet' };
    return this.#missing === undefined ? shown : { ...shown, failure: this.#missing };
  }
}

function missingGroup(word: string, groups: readonly string[]): CommandError {
  const near = nearestWord(word, groups);
  return new CommandError(`there is no group '${word}'`, {
    stage: 'run',
    exitCode: EXIT.notFound,
    hint: near === undefined ? 'kts lag shows all groups' : `did you mean ${near}?`,
  });
}

function patternOf(word: string): RegExp {
  try {
    return wordPattern(word);
  } catch (error) {
    throw usageError(`invalid regex '${word}'`, (error as Error).message);
  }
}

/** A group whose lag is not fully known counts as over the limit. */
function exceedsLagLimit({ lag, behindMs, isUncertain }: GroupDelay, limit: Limit | undefined): boolean {
  if (limit === undefined) return false;
  if (isUncertain) return true;
  return 'records' in limit ? lag > limit.records : (behindMs ?? 0) > limit.ms;
}

function groupSheet(groups: readonly GroupDelay[]): Sheet {
  return {
    columns: [{ head: 'GROUP', key: 'group', mark: () => 'name' }, ...AMOUNTS, { head: 'STATE', key: 'state' }],
    rows: groups.map((group) => [group.group, ...amountsOf(group), group.state || null]),
  };
}

function partitionSheet({ group, state, lag, partitions }: GroupDelay): Sheet {
  return {
    title: group,
    detail: `${state}, ${countText(lag)} ${lag === 1 ? 'record' : 'records'} behind`,
    columns: [
      { head: 'TOPIC', key: 'topic' },
      { head: 'PARTITION', key: 'partition', right: true },
      ...AMOUNTS,
      { head: 'COMMITTED', key: 'committed', right: true },
      { head: 'END', key: 'end', right: true },
    ],
    rows: partitions.map((one) => [one.topic, one.partition, ...amountsOf(one), one.committed, one.end ?? null]),
  };
}

/** One row per partition, with plain numbers. */
function csvSheet(groups: readonly GroupDelay[]): Sheet {
  const names = ['group', 'state', 'topic', 'partition', 'committed', 'end', 'lag', 'behind_ms', 'growth_per_second'];
  return {
    columns: names.map((key) => ({ head: key, key })),
    rows: groups.flatMap(({ group, state, partitions }) =>
      partitions.map((one) => {
        const numbers = [one.committed, one.end, one.lag, one.behindMs, one.growth].map((number) => number ?? null);
        return [group, state, one.topic, one.partition, ...numbers];
      }),
    ),
  };
}

function dataOf({ group, state, partitions, ...amounts }: GroupDelay) {
  const numbers = ({ lag, behindMs, growth }: Pick<PartitionDelay, 'lag' | 'behindMs' | 'growth'>) => {
    return { lag: lag ?? null, behindMs: behindMs ?? null, growthPerSecond: growth ?? null };
  };
  return {
    group,
    state,
    ...numbers(amounts),
    partitions: partitions.map(({ topic, partition, committed, end, ...rest }) => {
      return { topic, partition, committed, end: end ?? null, ...numbers(rest) };
    }),
  };
}
