/** The library's entry to Kafka Connect. Few programs need it, so its code is loaded on first use. */
import { nodeRuntime } from '../../runtime/node/node-runtime.ts';
import type { ConnectorAdmin } from './connector-admin.ts';
import type { ConnectorAdminOptions } from './types.ts';

/** Creates a client that lists, creates, pauses, restarts and deletes the connectors of any Kafka Connect cluster. */
export async function createConnectorAdmin(options: ConnectorAdminOptions): Promise<ConnectorAdmin> {
  return new (await import('./connector-admin.ts')).ConnectorAdmin(options, nodeRuntime);
}
