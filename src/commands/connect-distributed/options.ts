/** The options of Kafka's connect-distributed.sh. */
import { flag, HELP, tool } from '../../cli/options/table.ts';

export const connectDistributedTable = tool({
  name: 'connect-distributed',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: "run a Connect worker from Kafka's properties file",
  javaClasses: ['org.apache.kafka.connect.cli.ConnectDistributed'],
  word: { name: 'connect-distributed.properties', help: "the worker's configuration file", isCheckedByCommand: true },
  options: [flag('-daemon', 'run in the background', { ktsOnly: 'wrapper' }), HELP],
  examples: [{ what: 'run a worker', line: 'kts connect-distributed connect-distributed.properties' }],
});
