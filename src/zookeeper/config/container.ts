/**
 * The environment of a container that names a ZooKeeper. No other container runs a controller for it, so that its own
 * node gets one. The controller also listens at ZooKeeper's port, for tools that look for it there.
 */

import { ENSEMBLE_LISTENER } from '../../config/listeners.ts';
import type { ContainerConfig } from '../../config/sources/container-environment.ts';
import { joinAddresses, parseZookeeperConnect } from '../addresses.ts';
import { CONNECT } from './copied-properties.ts';

const BITNAMI_VARIABLE = 'KAFKA_CFG_ZOOKEEPER_CONNECT';

export function withControllerInside(
  container: ContainerConfig,
  env: Readonly<Record<string, string | undefined>>,
): ContainerConfig {
  const properties = new Map(container.properties);
  const { servers } = parseZookeeperConnect(properties.get(CONNECT) ?? '');
  properties.delete(CONNECT);
  const [first] = servers;
  const variable = BITNAMI_VARIABLE in env ? BITNAMI_VARIABLE : 'KAFKA_ZOOKEEPER_CONNECT';
  const note = `${variable}=${joinAddresses(servers)}: kts does not use ZooKeeper; the controller runs in this node`;
  return {
    ...container,
    properties,
    extraListener: first && { name: ENSEMBLE_LISTENER, port: first.port },
    notes: [...container.notes, note],
  };
}
