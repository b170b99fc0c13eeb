/** Runs a backup or a restore as a command: the shared options, the warnings, the progress and Ctrl-C. */

import type { BackupRunOptions, BackupSelection } from '../../addons/backup/types.ts';
import { excludedKinds } from '../../addons/inventory/rows.ts';
import { topicWords } from '../../admin/topics/topic-arguments.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import type { Command, StopReason } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import { lineStart } from '../../cli/output.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { startProgress } from '../../cli/progress.ts';
import { STOP_EXIT } from '../../cli/stop-exit-code.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { withoutOption } from './inventory-table.ts';

type Host = Pick<Command<unknown>, 'context' | 'options' | 'exitCode'>;

export function directoryOf({ words }: ParsedOptions): string {
  const [directory] = words;
  if (!directory) throw usageError('missing backup directory', 'name it as the argument');
  return directory;
}

export function report({ context: { output } }: Pick<Host, 'context'>, line: string): void {
  output.err(`${lineStart(output)}kts: ${printable(line)}\n`);
}

function selectionOf(options: ParsedOptions): BackupSelection {
  const given = (name: string) => (options.has(name) ? options.values(name) : undefined);
  const topics = (name: string) => (options.has(name) ? topicWords(options.values(name)) : undefined);
  if (options.has('no-groups') && options.has('group')) throw usageError('--no-groups cannot be combined with --group');
  return {
    ...{ topics: topics('topic'), excludeTopics: topics('exclude-topic'), excludeGroups: given('exclude-group') },
    groups: options.has('no-groups') ? [] : given('group'),
  };
}

/** Reports what the result lacks, and sets the exit code for that. */
export async function runWithCluster<Result extends { readonly missing: readonly string[] }>(
  host: Host,
  clientId: string,
  work: (cluster: ClusterClient, options: BackupRunOptions) => Promise<Result>,
): Promise<Result> {
  const { context, options } = host;
  const without = excludedKinds(withoutOption(options));
  const given = {
    directory: directoryOf(options),
    ...selectionOf(options),
    without,
    acls: options.has('acls') || undefined,
  };
  const cluster = await connectAdmin(context, options, 'missing --bootstrap-server', {}, clientId);
  const stop = new AbortController();
  const release = context.onStop((reason) => stop.abort(reason));
  let records = 0;
  const spinner = startProgress(context, () => (records === 0 ? 'checking' : `${counted(records, 'record')} written`));
  try {
    const result = await work(cluster, {
      ...given,
      signal: stop.signal,
      onWarning: (line) => report(host, `warning: ${line}`),
      onProgress: (count) => {
        records = count;
      },
    });
    for (const line of result.missing) report(host, `incomplete: ${line}`);
    if (result.missing.length > 0) host.exitCode = EXIT.partial;
    return result;
  } catch (error) {
    if (!stop.signal.aborted || !(error instanceof KtsError)) throw error;
    const exitCode = STOP_EXIT[stop.signal.reason as StopReason];
    throw new KtsError(error.message, { hint: error.hint ?? 'nothing was changed', exitCode, cause: error });
  } finally {
    spinner.stop();
    release();
    cluster.close();
  }
}
