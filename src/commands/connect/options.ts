/** The options of `kts connect`. */
import { SERVICE_HOST, SERVICE_OPTIONS } from '../../cli/options/services.ts';
import { tool, value } from '../../cli/options/table.ts';

const KTS_ONLY = { ktsOnly: true } as const;

export const connectTable = tool({
  name: 'connect',
  parser: 'joptsimple',
  group: 'Schemas and connectors',
  summary: 'run a Kafka Connect worker',
  hasStrictMode: true,
  word: {
    name: 'connect-distributed.properties',
    help: "a configuration file with Kafka's keys; without one, the CONNECT_* variables are read",
    isCheckedByCommand: true,
  },
  options: [
    value('--port', 'PORT', 'the port of the REST API; 0 picks a free port (default: 8083)', {
      ktsOnly: true,
      type: 'int32',
    }),
    SERVICE_HOST,
    value('--group', 'NAME', 'the group of workers that share the connectors (default: connect-cluster)', KTS_ONLY),
    value('--plugin-path', 'DIRECTORY', 'load TypeScript plugins from this directory', KTS_ONLY),
    ...SERVICE_OPTIONS,
  ],
  examples: [
    { what: 'serve the local broker at http://127.0.0.1:8083', line: 'kts connect' },
    { what: 'share the connectors with a second worker', line: 'kts connect --port 8084' },
    { what: 'serve other machines, with passwords', line: 'kts connect --host 0.0.0.0 --users users.txt' },
    { what: "use the configuration of Java's worker", line: 'kts connect connect-distributed.properties' },
  ],
});
