/** `metadata-shell`: the options of kafka-metadata-shell.sh. */
import { SHORT_HELP, tool, value } from '../../cli/options/table.ts';

export const metadataShellTable = tool({
  name: 'metadata-shell',
  parser: 'argparse4j',
  group: 'Troubleshooting',
  summary: 'browse cluster metadata like a file system',
  javaClasses: ['org.apache.kafka.shell.MetadataShell'],
  word: { name: 'COMMAND …', help: 'ls, cat, tree or find, with paths; omit it for an interactive shell' },
  takesCommand: true,
  strictHelpExit: 1,
  options: [
    value(
      '--snapshot',
      'FILE|DIR',
      "a snapshot, a log segment, or a node's log directory (default: the selected cluster, or else the default data directory)",
      {
        short: '-s',
        required: true,
      },
    ),
    value('--output', 'FORMAT', 'json, yaml or text; json and yaml require a command', {
      ktsOnly: true,
      default: 'text',
    }),
    value('--bootstrap-controller', 'HOST:PORT,…', 'read the metadata from these controllers instead of from files', {
      ktsOnly: true,
    }),
    value('--bootstrap-server', 'HOST:PORT,…', 'find the controllers through these brokers', { ktsOnly: true }),
    value('--command-config', 'FILE', 'client properties file', { type: 'file', ktsOnly: true }),
    SHORT_HELP,
  ],
  examples: [
    { what: 'list the top-level entries', line: 'kts metadata-shell ls /image' },
    { what: 'show the partitions and leaders of a topic', line: 'kts metadata-shell tree /image/topics/byName/orders' },
    {
      what: 'read the metadata of a running cluster',
      line: 'kts metadata-shell --bootstrap-server localhost:9092 ls /image',
    },
    { what: "browse a node's metadata interactively", line: 'kts metadata-shell --snapshot /var/lib/kafka' },
  ],
});
