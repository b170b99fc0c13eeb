/** `metadata-shell`: the options of kafka-metadata-shell.sh. */
import { SHORT_HELP } from '../../console/options/global-options.ts';
import { tool, value } from '../../console/options/table.ts';

export const metadataShellTable = tool({
  name: 'metadata-shell',
  parser: 'argparse4j',
  summary: "walk through a cluster's metadata as through files, without a broker",
  word: { name: 'COMMAND …', help: 'ls, cat, tree or find with their paths; without one, lines are read' },
  takesCommand: true,
  strictHelpExit: 1,
  options: [
    value(
      '--snapshot',
      'FILE|DIR',
      'a snapshot, a log, or the directory of a node (default: the node without a file)',
      {
        short: '-s',
        required: true,
      },
    ),
    value('--output', 'FORMAT', 'json, yaml or text, with a command', { ktsOnly: true, default: 'text' }),
    value('--bootstrap-controller', 'HOST:PORT,…', 'controllers to ask instead of reading files', { ktsOnly: true }),
    value('--bootstrap-server', 'HOST:PORT,…', 'brokers that know the controllers', { ktsOnly: true }),
    value('--command-config', 'FILE', 'properties for the client', { type: 'file', ktsOnly: true }),
    SHORT_HELP,
  ],
  examples: [
    { what: 'what is there', line: 'kts metadata-shell ls /image' },
    { what: 'who leads the partitions of a topic', line: 'kts metadata-shell tree /image/topics/byName/orders' },
    {
      what: 'what the running controllers know',
      line: 'kts metadata-shell --bootstrap-server localhost:9092 ls /image',
    },
    { what: 'look around in the directory of a node', line: 'kts metadata-shell --snapshot /var/lib/kafka' },
  ],
});
