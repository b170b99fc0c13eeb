/** Reads the identity and endpoints of a controller from its server.properties and its directory. */

import { join } from 'node:path';
import { addressText } from '../../base/address-text.ts';
import { javaInteger } from '../../base/java/parse-number.ts';
import { EXIT } from '../../base/kts-error.ts';
import type { CommandContext } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';
import { readPropertiesFile } from '../../cli/files/properties-file.ts';
import type { ControllerEndpoint, Voter } from '../../client/admin/nodes.ts';
import { BrokerConfig, resolveEndpoint } from '../../config/broker-config.ts';
import { parseProperties } from '../../config/sources/properties.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';

export interface ControllerOfFile {
  readonly voter: Voter;
  readonly endpoints: readonly ControllerEndpoint[];
}

type Properties = ReadonlyMap<string, string>;

/** Kafka's tool checks this before anything else, for every subcommand. */
export function requirePropertiesFile({ runtime }: CommandContext, file: string): void {
  if (runtime.files.statSync(file) !== null) return;
  throw new CommandError(`${file} does not exist`, {
    stage: 'start',
    exitCode: EXIT.notFound,
    strictText: `Properties file ${file.replace(/\/+/g, '/').replace(/(?<=.)\/$/, '')} does not exist.`,
    hint: '--command-config takes the path of a properties file',
  });
}

/** An error with the message of Kafka's tool. */
function kafkaError(message: string): CommandError {
  return new CommandError(message, { stage: 'run' });
}

function invalidFile(problem: string): CommandError {
  return kafkaError(`${problem}. Is this a valid controller configuration file?`);
}

function readDirectoryId({ runtime: { files } }: CommandContext, directory: string): string {
  const path = join(directory, 'meta.properties');
  const exists = files.statSync(path) !== null;
  const id = exists ? parseProperties(files.readFileSync(path)).get('directory.id') : undefined;
  if (id !== undefined) return id;
  throw new CommandError(exists ? `${path} has no directory.id` : `${path} does not exist`, {
    stage: 'run',
    strictText: exists ? `No directory id found in ${directory}` : `Unable to read meta.properties from ${directory}`,
    hint: 'format the directory first with kts storage format',
  });
}

function strictNodeId(properties: Properties): number {
  const text = properties.get('node.id');
  if (text === undefined) throw invalidFile('node.id not found in configuration file');
  const id = Number(text);
  if (javaInteger(text) === undefined) throw kafkaError(`For input string: "${text}"`);
  if (id < 0) throw invalidFile('node.id was negative in configuration file');
  if (!properties.get('process.roles')?.includes('controller')) {
    throw invalidFile("process.roles did not contain 'controller' in configuration file");
  }
  return id;
}

function strictEndpoints(properties: Properties): ControllerEndpoint[] {
  const listeners = new Map<string, ControllerEndpoint>();
  for (const key of ['listeners', 'advertised.listeners']) {
    for (const text of (properties.get(key) ?? '').split(/\s*,\s*/).filter((text) => text !== '')) {
      const [, name, host, port] = /^(.*):\/\/\[?([\w%.:-]*)\]?:(-?\d+)$/.exec(text) ?? [];
      if (name === undefined) throw kafkaError(`Unable to parse ${text} to a broker endpoint`);
      listeners.set(name.toUpperCase(), { name: name.toUpperCase(), host: host || 'localhost', port: Number(port) });
    }
  }
  const names = properties.get('controller.listener.names');
  if (names === undefined) throw invalidFile('controller.listener.names was not found');
  return [...new Set(names.toUpperCase().replace(/,+$/, '').split(','))].map((name) => {
    const endpoint = listeners.get(name);
    if (endpoint === undefined) throw kafkaError(`Cannot find information about controller listener name: ${name}`);
    return endpoint;
  });
}

/** Kafka's tool reads only the keys that it needs, without defaults, and does not validate the rest of the file. */
function strictController(context: CommandContext, properties: Properties): ControllerOfFile {
  const id = strictNodeId(properties);
  const directory = properties.get('metadata.log.dir') ?? properties.get('log.dirs')?.trim().split(',')[0];
  if (directory === undefined) throw invalidFile('Neither metadata.log.dir nor log.dirs were found');
  return { voter: { id, directoryId: readDirectoryId(context, directory) }, endpoints: strictEndpoints(properties) };
}

export async function controllerOfFile(context: CommandContext, file: string): Promise<ControllerOfFile> {
  const properties = await readPropertiesFile(context, file);
  if (context.mode === 'strict') return strictController(context, properties);
  if (!properties.get('process.roles')?.includes('controller')) {
    throw new CommandError(`${file} does not configure a controller: process.roles does not include 'controller'`, {
      stage: 'run',
      hint: '--command-config takes the server.properties of the controller to add',
    });
  }
  const config = BrokerConfig.from(properties);
  const directoryId = readDirectoryId(context, config.metadataLogDir);
  const endpoints = config.advertisedControllerListeners.map((endpoint) => {
    const { listener: name, host, port } = resolveEndpoint(endpoint, nodeProcesses.hostname, endpoint.port);
    return { name, host, port };
  });
  return { voter: { id: config.nodeId, directoryId }, endpoints };
}

export function endpointsText(endpoints: readonly ControllerEndpoint[]): string {
  return endpoints.map((endpoint) => `${endpoint.name}://${addressText(endpoint)}`).join(',');
}
