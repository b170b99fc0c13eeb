/** Reads the identity and endpoints of a controller from its server.properties and its directory. */

import { join } from 'node:path';
import { addressText } from '../../base/address-text.ts';
import type { ControllerEndpoint, Voter } from '../../client/admin/nodes.ts';
import { BrokerConfig, resolveEndpoint } from '../../config/broker-config.ts';
import { parseProperties } from '../../config/sources/properties.ts';
import type { CommandContext } from '../../console/command.ts';
import { CommandError } from '../../console/command-error.ts';
import { readPropertiesFile } from '../../console/files/properties-file.ts';
import { nodeProcesses } from '../../runtime/processes.ts';

export interface ControllerOfFile {
  readonly voter: Voter;
  readonly endpoints: readonly ControllerEndpoint[];
}

export async function controllerOfFile(context: CommandContext, file: string): Promise<ControllerOfFile> {
  const config = BrokerConfig.from(await readPropertiesFile(context, file));
  const path = join(config.metadataLogDir, 'meta.properties');
  const { files } = context.runtime;
  const id = files.statSync(path) === null ? undefined : parseProperties(files.readFileSync(path)).get('directory.id');
  if (id === undefined) {
    throw new CommandError(`${path} names no directory.id`, {
      stage: 'run',
      hint: 'kts storage format makes the directory',
    });
  }
  const endpoints = config.advertisedControllerListeners.map((endpoint) => {
    const { listener: name, host, port } = resolveEndpoint(endpoint, nodeProcesses.hostname, endpoint.port);
    return { name, host, port };
  });
  return { voter: { id: config.nodeId, directoryId: id }, endpoints };
}

export function endpointsText(endpoints: readonly ControllerEndpoint[]): string {
  return endpoints.map((endpoint) => `${endpoint.name}://${addressText(endpoint)}`).join(',');
}
