/** `kts restore`: restores topics and group offsets from the directory of `kts backup`. */

import { restore } from '../../addons/backup/restore/restore.ts';
import type { RestoreResult } from '../../addons/backup/types.ts';
import { counted } from '../../base/plural.ts';
import { Command } from '../../cli/command.ts';
import { connectRegistry } from '../../cli/connection/registry.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { runWithCluster } from '../shared/backup-run.ts';
import { printInventory } from '../shared/inventory-table.ts';
import { pairsOption, timeOption } from '../shared/restore-options.ts';
import { restoreTable } from './options.ts';

export default class Restore extends Command<RestoreResult> {
  static readonly table = restoreTable;
  #untilMs: number | undefined;

  run(): Promise<RestoreResult> {
    const { context, options } = this;
    this.#untilMs = timeOption(options, 'until', context.runtime.clock.nowMs());
    const own = {
      ...{ backup: options.integer('backup'), prefix: options.value('prefix') },
      untilMs: this.#untilMs,
      rename: pairsOption(options, 'rename', 'OLD=NEW'),
      configs: pairsOption(options, 'config', 'KEY=VALUE'),
      ...{ replicationFactor: options.integer('replication-factor'), includeDeleted: options.has('include-deleted') },
      ...{ resume: options.has('resume'), overwriteOffsets: options.has('overwrite-offsets') },
      ...{ clusterSettings: options.has('cluster-settings'), skipCorrupt: options.has('skip-corrupt') },
      ...{ connectors: options.has('connectors'), dryRun: options.has('dry-run') },
    };
    return runWithCluster(this, 'kts-restore', async (cluster, shared) => {
      // The registry of a profile is not enough, because the import covers all subjects, whichever topics are restored.
      const registry = options.has('schema-registry') ? await connectRegistry(context) : undefined;
      return restore(cluster, registry, { ...shared, ...own });
    });
  }

  /** The restored time, if it is earlier than the backup. */
  #until(atMs: number): string | undefined {
    return this.#untilMs !== undefined && this.#untilMs < atMs ? new Date(this.#untilMs).toISOString() : undefined;
  }

  render(result: RestoreResult): void {
    const { backup, atMs, topics, resumedRecords, groups, acls, settings, schemas, missing } = result;
    const { options } = this;
    const parts = [
      counted(topics.length, 'topic'),
      counted(groups.length, 'group'),
      ...(options.has('acls') ? [counted(acls, 'ACL')] : []),
      ...(options.has('cluster-settings') ? [counted(settings, 'setting')] : []),
      ...(options.has('schema-registry') ? [counted(schemas, 'schema version')] : []),
    ];
    const verb = options.has('dry-run') ? 'Would restore' : 'Restored';
    const origin = `backup ${backup} of ${new Date(atMs).toISOString()}${missing.length > 0 ? ', incomplete' : ''}`;
    const until = this.#until(atMs);
    this.print(`${verb} ${parts.join(', ')}${until ? ` up to ${until}` : ''} (${origin}).`);
    for (const { name, source, partitions, records } of topics) {
      const label = name === source ? name : `${name} (from ${source})`;
      this.print(`  ${label}: ${counted(records, 'record')} in ${counted(partitions, 'partition')}`);
    }
    if (resumedRecords > 0) this.print(`An earlier attempt had written ${counted(resumedRecords, 'record')}.`);
    printInventory(this.context, result.inventory, options.has('dry-run'));
  }

  override async show({ atMs, ...result }: RestoreResult): Promise<Shown> {
    const summary = { dryRun: this.options.has('dry-run'), complete: result.missing.length === 0 };
    return {
      data: { ...summary, time: new Date(atMs).toISOString(), until: this.#until(atMs), ...result },
      sheets: [],
    };
  }
}
