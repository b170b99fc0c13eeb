/** The options of `kts tail-source`. */
import { BOOTSTRAP, COMMAND_CONFIG, flag, HELP, OUTPUT, tool, VERSION, value } from '../../cli/options/table.ts';

const ktsOnly = true;

export const tailSourceTable = tool({
  name: 'tail-source',
  parser: 'joptsimple',
  group: 'Schemas and connectors',
  summary: 'follow log files into a topic',
  word: { name: 'FILE…', help: "files or globs; quote a glob, such as '/var/log/*.log', to follow new files too" },
  options: [
    value('--topic', 'NAME', 'the topic for the lines', { required: true, ktsOnly }),
    value('--exclude', 'GLOB', "leave out files and their rotated files, by name ('debug-*.log') or by path", {
      many: true,
      ktsOnly,
    }),
    value(
      '--position-file',
      'FILE',
      "where to keep the positions, in Flume's format (default: a file in ~/.local/state/kts/tail-source)",
      { type: 'file', ktsOnly },
    ),
    flag('--once', 'send what the files contain now, then exit', { ktsOnly }),
    flag('--dry-run', 'list the files with their offsets in the position file, and send nothing', { ktsOnly }),
    flag('--from-beginning', 'with a new position file, also send the lines that earlier collectors have sent', {
      ktsOnly,
    }),
    flag('--from-end', 'on the first start, skip the lines that the files already contain', { ktsOnly }),
    value('--multiline-start', 'REGEX', 'join lines into one record, which begins at each line that matches', {
      ktsOnly,
    }),
    value('--multiline-timeout-ms', 'MS', 'how long the last multi-line record waits for more lines (default: 1000)', {
      type: 'int32',
      ktsOnly,
      onlyWith: ['multiline-start'],
    }),
    flag(
      '--container-logs',
      "read CRI (Kubernetes) and Docker logs: send the container's lines, and join partial lines",
      {
        ktsOnly,
      },
    ),
    value(
      '--encoding',
      'NAME',
      'convert from this encoding, such as gbk, to UTF-8; auto converts only files with a UTF-16 byte order mark, and bytes converts nothing (default: auto for a new position file)',
      { ktsOnly },
    ),
    value(
      '--key',
      'TEXT',
      'the key of all records; {path}, {file} and {host} stand for the path, file name and host name',
      { ktsOnly },
    ),
    value('--key-regex', 'REGEX', 'take the key from the line: the first group of the regex, or the whole match', {
      ktsOnly,
    }),
    value('--header', 'NAME=TEXT', 'add a header; TEXT may contain {path}, {file}, {host} and {offset}', {
      many: true,
      ktsOnly,
    }),
    flag('--spread', 'spread records without a key over all partitions (default: one partition per file, in order)', {
      ktsOnly,
    }),
    value('--max-line-bytes', 'N', 'the size limit of a line (default: the most that the topic accepts)', {
      type: 'int32',
      ktsOnly,
    }),
    value(
      '--long-lines',
      'HOW',
      'split, truncate or skip a line above the limit; it is always reported (default: split)',
      { ktsOnly },
    ),
    value(
      '--rotated-dir',
      'DIR',
      "another directory with rotated files, like logrotate's olddir; relative to the file's directory",
      { many: true, ktsOnly },
    ),
    value(
      '--delivery',
      'MODE',
      'exactly-once or at-least-once (default: exactly-once, unless the cluster denies transactions)',
      { ktsOnly },
    ),
    value('--position-topic', 'NAME', 'the compacted topic for committed positions (default: _kts-tail-positions)', {
      ktsOnly,
    }),
    value('--metrics', '[HOST:]PORT', 'serve Prometheus metrics at /metrics (default host: localhost)', { ktsOnly }),
    flag('--verbose', 'report each new and rotated file', { ktsOnly }),
    BOOTSTRAP,
    COMMAND_CONFIG,
    value('--command-property', 'KEY=VALUE', 'a producer property, such as compression.type=zstd', {
      many: true,
      ktsOnly,
    }),
    { ...OUTPUT, help: 'for --dry-run: table, json, yaml or csv' },
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'follow files, including new ones', line: "kts tail-source --topic logs '/var/log/app/*.log'" },
    { what: 'send the new lines and exit', line: 'kts tail-source --topic logs --once app.log' },
    { what: 'keep stack traces together', line: "kts tail-source --topic logs --multiline-start '^\\d' app.log" },
    {
      what: 'follow the containers of a Kubernetes node',
      line: "kts tail-source --topic logs --container-logs --exclude '*_kube-system_*' '/var/log/containers/*.log'",
    },
  ],
});
