/** The options of `kts schema-registry`. */
import { SERVICE_HOST, SERVICE_OPTIONS } from '../../cli/options/services.ts';
import { tool, value } from '../../cli/options/table.ts';

const KTS_ONLY = { ktsOnly: true } as const;

export const schemaRegistryTable = tool({
  name: 'schema-registry',
  parser: 'joptsimple',
  group: 'Schemas and connectors',
  summary: 'run a schema registry',
  hasStrictMode: true,
  word: {
    name: 'schema-registry.properties',
    help: "a configuration file with Confluent's keys; without one, the SCHEMA_REGISTRY_* variables are read",
    isCheckedByCommand: true,
  },
  options: [
    value('--port', 'PORT', 'the port; 0 picks a free port (default: 8081)', { ktsOnly: true, type: 'int32' }),
    SERVICE_HOST,
    value('--topic', 'NAME', 'the topic that stores the schemas (default: _schemas)', KTS_ONLY),
    ...SERVICE_OPTIONS,
  ],
  examples: [
    { what: 'serve the local broker at http://127.0.0.1:8081', line: 'kts schema-registry' },
    { what: 'store the schemas in another cluster', line: 'kts schema-registry --bootstrap-server kafka1:9092' },
    { what: 'serve other machines, with passwords', line: 'kts schema-registry --host 0.0.0.0 --users users.txt' },
    { what: "use the configuration of Confluent's registry", line: 'kts schema-registry schema-registry.properties' },
  ],
});
