/**
 * Derives an added broker's properties from those of its node. Every property is inherited unless it must differ, so
 * that no security setting can be left out.
 */

import { addressText } from '../../base/address-text.ts';
import { addedBrokerIds, addedIndexOf, NODE_ID_LIMIT } from '../../base/broker-hosts.ts';
import { BrokerConfig } from '../../config/broker-config.ts';
import { ConfigError } from '../../config/config-error.ts';
import {
  BROKERS,
  CONNECT_PORT,
  HOST_NODE_ID,
  METRICS_PORT,
  PORT_STEP,
  REPLACED_LOG_DIRS,
  SCHEMA_REGISTRY_PORT,
  UI_PORT,
} from '../../config/keys/kts-keys.ts';
import type { Endpoint } from '../../config/listeners.ts';
import { addedDirectory } from '../../storage/file-names.ts';

const MAX_PORT = 65_535;
const SERVICE_PORTS = [UI_PORT, SCHEMA_REGISTRY_PORT, CONNECT_PORT] as const;

function portOf(config: BrokerConfig, brokerId: number, port: number): number {
  return port <= 0 ? port : port + addedIndexOf(brokerId) * config[PORT_STEP];
}

/** `controllerPort` is the port that the node's controller has bound, which matters if the system chose it. */
export function addedProperties(config: BrokerConfig, brokerId: number, controllerPort = 0): Map<string, string> {
  const endpoints = (list: readonly Endpoint[]) =>
    list.map(
      ({ listener, host, port }) => `${listener}://${addressText({ host, port: portOf(config, brokerId, port) })}`,
    );
  const inside = (path: string) => (path === '*' ? path : addedDirectory(path, brokerId));
  const properties = new Map(config.values.given);
  for (const name of ['broker.id', 'log.dir', BROKERS, REPLACED_LOG_DIRS, ...SERVICE_PORTS]) properties.delete(name);
  const own = {
    'process.roles': 'broker',
    'node.id': brokerId,
    [HOST_NODE_ID]: config.nodeId,
    listeners: endpoints(config.brokerListeners),
    'advertised.listeners': endpoints(config.advertisedListeners),
    [METRICS_PORT]: portOf(config, brokerId, config[METRICS_PORT]),
    'log.dirs': config.logDirs.map(inside),
    'metadata.log.dir': inside(config.metadataLogDir),
    'cordoned.log.dirs': (config['cordoned.log.dirs'] ?? []).map(inside),
    'controller.quorum.voters': config.quorumVoters.map(
      ({ nodeId, host, port }) => `${nodeId}@${addressText({ host, port: port || controllerPort })}`,
    ),
  };
  for (const [name, value] of Object.entries(own)) if (String(value) !== '') properties.set(name, String(value));
  return properties;
}

function checkPorts(config: BrokerConfig, shifted: readonly number[], fixed: readonly number[]): void {
  const used = new Set([...shifted, ...fixed]);
  for (const brokerId of addedBrokerIds(config.nodeId, config[BROKERS])) {
    for (const original of new Set(shifted.filter((port) => port > 0))) {
      const port = portOf(config, brokerId, original);
      if (port > MAX_PORT || used.has(port)) {
        const problem = port > MAX_PORT ? `is above ${MAX_PORT}` : 'this node already uses';
        throw new ConfigError(`broker ${brokerId} would get port ${port}, which ${problem}`, {
          hint: `change port ${original}, or ${PORT_STEP}, which is ${config[PORT_STEP]}`,
        });
      }
      used.add(port);
    }
  }
}

/** Throws a ConfigError if an added broker could not run. */
export function checkAddedConfigs(config: BrokerConfig): void {
  if (config[BROKERS] > 1 && !config.isBroker) {
    throw new ConfigError(`${BROKERS}=${config[BROKERS]} requires the broker role`, {
      hint: `remove ${BROKERS} from the properties of a controller`,
    });
  }
  if (config[BROKERS] > 1 && config.nodeId >= NODE_ID_LIMIT) {
    throw new ConfigError(`${BROKERS}=${config[BROKERS]} requires a node.id below ${NODE_ID_LIMIT}`, {
      hint: `remove ${BROKERS}, or replace node ${config.nodeId} with a node that has a lower id`,
    });
  }
  const ports = (list: readonly Endpoint[]) => list.map(({ port }) => port);
  const fixed = [...ports(config.controllerListeners), ...SERVICE_PORTS.map((name) => config[name])];
  checkPorts(config, [...ports(config.brokerListeners), config[METRICS_PORT]], fixed);
  for (const sameName of Map.groupBy(config.advertisedListeners, ({ host }) => host).values()) {
    checkPorts(config, ports(sameName), []);
  }
  for (const id of addedBrokerIds(config.nodeId, config[BROKERS])) BrokerConfig.from(addedProperties(config, id));
}
