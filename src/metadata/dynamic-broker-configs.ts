/** The configs of nodes in the metadata. Controllers have them under the resource type of brokers, too. */
import { type DynamicBrokerConfigs, isMisplaced, usableConfigs } from '../config/config-layers.ts';
import type { MetadataDelta } from './delta.ts';
import { ConfigResourceType, configResourceOf, configsOf, type MetadataImage } from './image.ts';

const { BROKER } = ConfigResourceType;

/** The usable dynamic configs of one node, and those of all nodes. */
export function dynamicBrokerConfigs(image: MetadataImage, nodeId: number): DynamicBrokerConfigs {
  return {
    node: usableConfigs(configsOf(image, BROKER, String(nodeId)), 'node'),
    cluster: usableConfigs(configsOf(image, BROKER, ''), 'cluster'),
  };
}

/** The names of those that a node ignores where they stand. */
export function misplacedConfigs(image: MetadataImage, nodeId: number): string[] {
  return [
    ...[...configsOf(image, BROKER, String(nodeId)).keys()].filter((name) => isMisplaced(name, 'node')),
    ...[...configsOf(image, BROKER, '').keys()].filter((name) => isMisplaced(name, 'cluster')),
  ];
}

export function changesBrokerConfigs(delta: MetadataDelta): boolean {
  return delta.configs.keys().some((key) => configResourceOf(key).type === BROKER);
}
