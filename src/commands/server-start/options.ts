/** The options of `kts server-start`. */
import { flag, tool, VERSION, value } from '../../cli/options/table.ts';

export const serverStartTable = tool({
  name: 'server-start',
  parser: 'joptsimple',
  group: 'Core commands',
  summary: 'run a broker, a controller or both',
  javaClasses: ['kafka.Kafka'],
  word: {
    name: 'server.properties',
    help: 'the configuration file; without one, a broker starts on localhost:9092 and keeps its data in your home directory',
  },
  options: [
    value('--override', 'KEY=VALUE', 'override a property of the file; may be repeated', { many: true }),
    flag('-daemon', 'run in the background', { ktsOnly: 'wrapper' }),
    value('--port', 'PORT', 'the port of a node without a file (default: 9092)', { ktsOnly: true, type: 'int32' }),
    value('--data-dir', 'DIRECTORY', 'the data directory of a node without a file', { ktsOnly: true }),
    value('--apply', 'FILE', 'apply a cluster file once the node has started; see kts apply', {
      ktsOnly: true,
      type: 'file',
    }),
    flag('--ui', 'also run the web dashboard, on kts.ui.port (default: 8048)', { ktsOnly: true }),
    value('--ui-port', 'PORT', 'also run the web dashboard, on this port; 0 picks a free port', {
      ktsOnly: true,
      type: 'int32',
    }),
    flag('--schema-registry', 'also run a schema registry, on kts.schema.registry.port (default: 8081)', {
      ktsOnly: true,
    }),
    flag('--connect', 'also run a Kafka Connect worker, on kts.connect.port (default: 8083)', { ktsOnly: true }),
    flag(
      '--supervised',
      'for tests: serve a control API for faults, print a ready line as JSON, and stop when standard input closes',
      {
        ktsOnly: true,
      },
    ),
    value('--brokers', 'N', 'with --supervised: the number of brokers (default: 1)', { ktsOnly: true, type: 'int32' }),
    value(
      '--cluster-options',
      'FILE',
      "with --supervised: a JSON file with the test cluster's topics, racks and security",
      {
        ktsOnly: true,
        type: 'file',
      },
    ),
    flag('--show-config', 'print the effective properties with secrets hidden, and exit', {
      ktsOnly: true,
    }),
    flag('--help', 'show this help', { ktsOnly: 'wrapper' }),
    VERSION,
  ],
  examples: [
    { what: 'run a local broker', line: 'kts server-start' },
    { what: 'run it on another port, also beside the first one', line: 'kts server-start --port 9192' },
    { what: 'run a node from a properties file', line: 'kts server-start config/server.properties' },
    { what: 'run it in the background', line: 'kts server-start -daemon config/server.properties' },
  ],
});
