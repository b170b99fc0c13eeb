/** `kts backup`: adds a backup to a directory, and lists, verifies and removes the backups there. */

import { listBackupsIn } from '../../addons/backup/inspect.ts';
import { rangesOf } from '../../addons/backup/store/manifest.ts';
import type { BackupSummary, ListedBackup, PruneOptions } from '../../addons/backup/types.ts';
import type { InventoryRow } from '../../addons/inventory/rows.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted, countText } from '../../base/plural.ts';
import { sizeText } from '../../base/size-text.ts';
import { type ChangeScope, Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connectRegistry } from '../../cli/connection/registry.ts';
import { durationOption } from '../../cli/parser/duration-option.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { selectNamed } from '../../cli/show/name-filter.ts';
import type { Column, Shown } from '../../cli/show/shown.ts';
import { directoryOf, report, runWithCluster } from '../shared/backup-run.ts';
import { printInventory } from '../shared/inventory-table.ts';
import { backupTable } from './options.ts';

interface Result {
  readonly lines: readonly string[];
  readonly shown: Shown;
  readonly inventory?: readonly InventoryRow[];
}

const MARKS = { complete: 'good', incomplete: 'warn', corrupt: 'bad' } as const;
const COLUMNS: readonly Column[] = [
  { head: 'ID', key: 'id', right: true, mark: () => 'name' },
  { head: 'TIME', key: 'time' },
  { head: 'KIND', key: 'kind' },
  { head: 'TOPICS', key: 'topics', right: true },
  { head: 'GROUPS', key: 'groups', right: true },
  { head: 'RECORDS', key: 'records', right: true, format: countText },
  { head: 'SIZE', key: 'bytes', right: true, format: sizeText },
  { head: 'STATE', key: 'state', mark: (state) => MARKS[state as keyof typeof MARKS] },
];

const kindOf = ({ id, full }: BackupSummary) => (id === full ? 'full' : 'incremental');

function dataOf<Summary extends BackupSummary>({ atMs, ...summary }: Summary) {
  return { ...summary, time: new Date(atMs).toISOString(), complete: summary.missing.length === 0 };
}

function rowOf({ id, summary, fault }: ListedBackup) {
  if (summary === null) return [id, null, null, null, null, null, null, 'corrupt'];
  const { time, topics, groups, records, bytes, complete } = dataOf(summary);
  const state = fault !== null ? 'corrupt' : complete ? 'complete' : 'incomplete';
  return [id, time, kindOf(summary), topics.length, groups, records, bytes, state];
}

export default class BackupCommand extends Command<Result> {
  static readonly table = backupTable;

  static scopeOf(options: ParsedOptions): ChangeScope | undefined {
    return options.subcommand === 'prune'
      ? { isNamed: true, isDestructive: true, lasting: 'pruned backups' }
      : undefined;
  }

  run(): Promise<Result> {
    const { subcommand } = this.options;
    if (subcommand === 'create') return this.#create();
    return subcommand === 'prune' ? this.#prune() : this.#list(subcommand === 'verify');
  }

  async #create(): Promise<Result> {
    const { options } = this;
    const fullEveryMs = options.has('full-every') ? durationOption(options, 'full-every', { minMs: 1 }) : undefined;
    const own = { full: options.has('full'), fullEveryMs };
    const { createBackup } = await import('../../addons/backup/create/create.ts');
    const result = await runWithCluster(this, 'kts-backup', async (cluster, options) =>
      createBackup(cluster, await connectRegistry(this.context), { ...options, ...own }),
    );
    const { id, topics, groups, records, bytes, hasAcls, hasSchemas, missing } = result;
    const parts = [
      ...[counted(records, kindOf(result) === 'full' ? 'record' : 'new record'), counted(topics.length, 'topic')],
      ...[counted(groups, 'group'), ...(hasAcls ? ['ACLs'] : []), ...(hasSchemas ? ['schemas'] : [])],
    ];
    const kind = `${kindOf(result)}${missing.length > 0 ? ', incomplete' : ''}`;
    const line = `Created backup ${id} (${kind}, ${sizeText(bytes)}): ${parts.join(', ')}.`;
    return { lines: [line], inventory: result.inventory, shown: { data: dataOf(result), sheets: [] } };
  }

  async #list(isThorough: boolean): Promise<Result> {
    const { backups: all, faults } = await listBackupsIn(this.context.runtime, directoryOf(this.options), isThorough);
    const namesOf = ({ id, summary }: ListedBackup) => [String(id), ...(summary ? [dataOf(summary).time] : [])];
    const backups = selectNamed(all, this.options.words.slice(1), 'backup', namesOf);
    for (const fault of faults) report(this, fault);
    if (faults.length > 0) this.exitCode = EXIT.failed;
    const rows = backups.map(rowOf);
    const table = [COLUMNS.map(({ head }) => head), ...rows];
    const verdict = isThorough && faults.length === 0 ? ['All checksums match.'] : [];
    const data = {
      backups: backups.map(({ id, summary, fault }) => ({ id, ...(summary && dataOf(summary)), fault })),
      faults,
    };
    return {
      lines: [...table.map((row) => row.map((cell) => cell ?? 'unknown').join('\t')), ...verdict],
      shown: { data, sheets: [{ columns: COLUMNS, rows, ...(verdict[0] && { note: verdict[0] }) }] },
    };
  }

  async #prune(): Promise<Result> {
    const { context, options } = this;
    const directory = directoryOf(options);
    const keep = options.integer('keep');
    const dryRun = options.has('dry-run');
    if (keep === undefined)
      throw usageError('missing --keep', 'add the number of full backups to keep, such as --keep 4');
    const allowLoss = options.value('allow-loss')?.split(',') as PruneOptions['allowLoss'];
    const { pruneBackupsIn } = await import('../../addons/backup/prune.ts');
    const result = await pruneBackupsIn(context.runtime, { directory, keep, allowLoss, dryRun });
    const { removed, kept, bytes, warnings } = result;
    for (const line of warnings) report(this, `warning: ${line}`);
    const ranges = rangesOf(removed).map(([first, last]) => (first === last ? first : `${first} to ${last}`));
    const ids = `${removed.length === 1 ? 'backup' : 'backups'} ${ranges.join(', ')}`;
    const what = removed.length === 0 ? 'nothing' : `${ids} (${sizeText(bytes)})`;
    const rest = counted(kept.length, 'backup');
    const line = dryRun ? `Would remove ${what}, and keep ${rest}.` : `Removed ${what}, and kept ${rest}.`;
    return { lines: [line], shown: { data: { dryRun, ...result }, sheets: [] } };
  }

  render({ lines, inventory = [] }: Result): void {
    for (const line of lines) this.print(line);
    printInventory(this.context, inventory);
  }

  override async show({ shown }: Result): Promise<Shown> {
    return shown;
  }
}
