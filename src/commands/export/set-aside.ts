/** `export --set-aside`: reads the records that replicas had to truncate from a broker's disk, without a connection. */
import { ExportWriter } from '../../admin/records/export-format.ts';
import { EXIT } from '../../base/kts-error.ts';
import type { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { findSetAside, readSetAside } from '../../storage/set-aside/read-set-aside.ts';
import type { ExportSource } from './export-source.ts';
import { CLUSTER_OPTIONS } from './options.ts';

export function setAsideSource(command: Command, path: string): ExportSource {
  const { options, context } = command;
  const { files } = context.runtime;
  const other = options.names().find((name) => CLUSTER_OPTIONS.some(({ names }) => names.includes(`--${name}`)));
  if (other !== undefined || options.words.length > 0) {
    throw usageError(
      `--set-aside cannot be combined with ${other === undefined ? 'a topic' : `--${other}`}`,
      'to select a partition, name its directory: kts export --set-aside LOG_DIR/TOPIC-0',
    );
  }
  const directories = findSetAside(files, path);
  if (directories.length === 0) {
    const problem = files.statSync(path)?.isDirectory ? 'has no records that were set aside' : 'is not a directory';
    throw new CommandError(`${path} ${problem}`, {
      stage: 'run',
      exitCode: EXIT.notFound,
      hint: "name one of a broker's log.dirs, a partition directory, or the path in the broker's warning",
    });
  }
  const progress = { count: 0 };
  return {
    topics: [...new Set(directories.map(({ topic }) => topic))],
    progress,
    write: async (output) => {
      const writer = new ExportWriter(output, [], new Set());
      const omissions = readSetAside(files, directories, (record, { topic, partition }) => {
        writer.write(record, partition, topic);
        progress.count++;
      });
      output.flush();
      for (const omission of omissions) context.output.err(`kts: the export is incomplete: ${omission}\n`);
      if (omissions.length > 0) command.exitCode = EXIT.partial;
      // No later export could read more.
      return true;
    },
  };
}
