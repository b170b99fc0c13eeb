/** The PostgreSQL source under Debezium's class name. */
import type { PluginEntry } from '../../plugin/plugin-entry.ts';

export const POSTGRES_ENTRIES: readonly PluginEntry[] = [
  {
    className: 'io.debezium.connector.postgresql.PostgresConnector',
    type: 'source',
    taskClass: 'io.debezium.connector.postgresql.PostgresConnectorTask',
    load: async () => (await import('./postgres-source.ts')).postgresSource,
  },
];
