/** `kts restore`: restores topics and group offsets from the directory of `kts backup`. */
import { DATE_TIME_FORMS, parseTime } from '../../admin/records/time.ts';
import { counted } from '../../base/plural.ts';
import { Command } from '../../console/command.ts';
import { usageError } from '../../console/command-error.ts';
import { connectRegistry } from '../../console/connection/registry.ts';
import { parsePairs } from '../../console/files/properties-file.ts';
import type { Shown } from '../../console/show/shown.ts';
import { restore } from '../../mirror/backup/restore/restore.ts';
import type { RestoreResult } from '../../mirror/backup/types.ts';
import { runWithCluster } from '../backup-run.ts';
import { restoreTable } from './options.ts';

export default class Restore extends Command<RestoreResult> {
  static readonly table = restoreTable;

  run(): Promise<RestoreResult> {
    const { context, options } = this;
    const own = {
      ...{ backup: options.integer('backup'), untilMs: this.#untilMs(), prefix: options.value('prefix') },
      rename: Object.fromEntries(this.#pairs('rename', 'OLD=NEW')),
      configs: Object.fromEntries(this.#pairs('config', 'KEY=VALUE')),
      ...{ replicationFactor: options.integer('replication-factor'), includeDeleted: options.has('include-deleted') },
      ...{ resume: options.has('resume'), overwriteOffsets: options.has('overwrite-offsets') },
      ...{ clusterSettings: options.has('cluster-settings'), skipCorrupt: options.has('skip-corrupt') },
      dryRun: options.has('dry-run'),
    };
    return runWithCluster(this, 'kts-restore', async (cluster, shared) => {
      // The registry of a profile is not enough, because the import covers all subjects, whichever topics are restored.
      const registry = options.has('schema-registry') ? await connectRegistry(context) : undefined;
      return restore(cluster, registry, { ...shared, ...own });
    });
  }

  #pairs(option: string, form: string): ReadonlyMap<string, string> {
    const given = this.options.values(option);
    const invalid = given.find((pair) => pair.indexOf('=') < 1);
    if (invalid !== undefined) throw usageError(`--${option} takes ${form}, not '${invalid}'`);
    const pairs = parsePairs(given);
    if (pairs.size < given.length) throw usageError(`--${option} has several values for the same name`, 'remove one');
    return pairs;
  }

  #untilMs(): number | undefined {
    const text = this.options.value('until');
    if (text === undefined) return undefined;
    const ms = parseTime(text, this.context.runtime.clock.nowMs());
    if (ms !== undefined) return ms;
    throw usageError(`invalid --until '${text}'`, `use an age such as 2h, or a time: ${DATE_TIME_FORMS}`);
  }

  render({ backup, atMs, topics, resumedRecords, groups, acls, settings, schemas, missing }: RestoreResult): void {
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
    this.print(`${verb} ${parts.join(', ')} (${origin}).`);
    for (const { name, source, partitions, records } of topics) {
      const label = name === source ? name : `${name} (from ${source})`;
      this.print(`  ${label}: ${counted(records, 'record')} in ${counted(partitions, 'partition')}`);
    }
    if (resumedRecords > 0) this.print(`An earlier attempt had written ${counted(resumedRecords, 'record')}.`);
  }

  override async show({ atMs, ...result }: RestoreResult): Promise<Shown> {
    const summary = { dryRun: this.options.has('dry-run'), complete: result.missing.length === 0 };
    return { data: { ...summary, time: new Date(atMs).toISOString(), ...result }, sheets: [] };
  }
}
