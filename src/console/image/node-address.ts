/**
 * Finds the address of the node in this container, so that its health check and other commands need no address. As for
 * the node itself, its properties file takes precedence over the environment.
 */
import { resolve } from 'node:path';
import { containerConfig } from '../../config/sources/container-environment.ts';
import { parseProperties } from '../../config/sources/properties.ts';
import { type OtherProcess, ownProcesses, workingDirectoryOf } from '../../runtime/node/node-children.ts';
import type { Files } from '../../runtime/runtime.ts';
import { ktsNodes } from '../nodes/kts-processes.ts';
import { mountedConfig } from './mounted-config.ts';

export interface NodeAddress {
  /** host:port, valid within the container. */
  readonly address: string;
  /** The node has no broker, so that only commands for controllers work. */
  readonly isController: boolean;
}

const DEFAULT_LISTENERS = 'PLAINTEXT://:9092';
const ANY_HOST = /^(?:|0\.0\.0\.0|\[::\])$/;

/**
 * The address of the inter-broker listener, which is valid within the container; else that of the first listener for
 * clients.
 */
export function addressOf(properties: ReadonlyMap<string, string>): NodeAddress {
  const ofControllers = (properties.get('controller.listener.names') ?? 'CONTROLLER').split(',').map(upper);
  const between = upper(properties.get('inter.broker.listener.name') ?? 'PLAINTEXT');
  const listeners = (properties.get('listeners') ?? DEFAULT_LISTENERS).split(',').flatMap((text) => {
    const [, name, host, port] = /^\s*(.+?):\/\/(.*):(\d+)\s*$/.exec(text) ?? [];
    if (name === undefined || host === undefined) return [];
    return [{ name: upper(name), address: `${ANY_HOST.test(host) ? 'localhost' : host}:${port}` }];
  });
  const ofBroker = listeners.filter(({ name }) => !ofControllers.includes(name));
  const chosen = ofBroker.find(({ name }) => name === between) ?? ofBroker[0];
  const { address } = chosen ?? listeners[0] ?? { address: 'localhost:9092' };
  return { address, isController: chosen === undefined && listeners.length > 0 };
}

function upper(name: string): string {
  return name.trim().toUpperCase();
}

/** The properties of the running node's file; undefined when it has none. */
function propertiesOfFile(processes: readonly OtherProcess[], files: Files): Map<string, string> | undefined {
  const node = ktsNodes(processes)[0];
  const file = node?.words.find((word, at) => !word.startsWith('-') && !node.words[at - 1]?.startsWith('--'));
  if (node === undefined || file === undefined) return undefined;
  try {
    const properties = parseProperties(files.readFileSync(resolve(workingDirectoryOf(node.pid) ?? '/', file)));
    for (const [at, word] of node.words.entries()) {
      const [, key, value] = /^([^=]+)=(.*)$/s.exec(node.words[at - 1] === '--override' ? word : '') ?? [];
      if (key !== undefined && value !== undefined) properties.set(key, value);
    }
    return properties;
  } catch {
    // The file belongs to another user, or was deleted.
    return undefined;
  }
}

export function nodeAddress(env: Readonly<Record<string, string | undefined>>, files: Files): NodeAddress {
  return addressOf(
    propertiesOfFile(ownProcesses(), files) ?? containerConfig(env, mountedConfig(files))?.properties ?? new Map(),
  );
}
