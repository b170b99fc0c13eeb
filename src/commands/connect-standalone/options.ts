/** The options of Kafka's connect-standalone.sh. */
import { flag, HELP, tool } from '../../cli/options/table.ts';

export const connectStandaloneTable = tool({
  name: 'connect-standalone',
  parser: 'joptsimple',
  group: 'Replacements for other programs',
  summary: 'run connectors from files in a single worker',
  javaClasses: ['org.apache.kafka.connect.cli.ConnectStandalone'],
  word: {
    name: 'FILE…',
    help: "the worker's connect-standalone.properties, then one .properties or .json file for each connector",
  },
  options: [flag('-daemon', 'run in the background', { ktsOnly: 'wrapper' }), HELP],
  examples: [
    { what: 'run one connector', line: 'kts connect-standalone connect-standalone.properties file-source.properties' },
  ],
});
