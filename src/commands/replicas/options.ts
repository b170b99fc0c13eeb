/** The options of `kts replicas`. */
import {
  BOOTSTRAP,
  COMMAND_CONFIG,
  HELP,
  OUTPUT,
  sameAs,
  type ToolTable,
  tool,
  VERSION,
  value,
  WATCH,
} from '../../cli/options/table.ts';

export const replicasTable: ToolTable = tool({
  name: 'replicas',
  parser: 'joptsimple',
  group: 'Troubleshooting',
  summary: "show a partition's replicas side by side",
  word: sameAs('--topic', 'TOPIC'),
  exitCodes: '0 success, 2 usage, 3 not found, 4 rejected, 5 unreachable, 6 some values are unknown',
  options: [
    value('--topic', 'TOPIC', 'the topic'),
    value('--partition', 'N', 'the partition', { default: '0' }),
    WATCH,
    { ...OUTPUT, help: 'table, json, yaml or csv' },
    BOOTSTRAP,
    COMMAND_CONFIG,
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'compare the replicas of partition 0', line: 'kts replicas orders' },
    { what: 'follow a partition through a failover', line: 'kts replicas orders --partition 2 --watch' },
  ],
});
