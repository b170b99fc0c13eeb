/** Follows a node's dynamic configs outside of its broker, which follows them in step with its logs. */
import type { Logger } from '../base/logger.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { withDynamicConfigs } from '../config/config-layers.ts';
import { caughtUpPublisher } from '../metadata/caught-up-publisher.ts';
import { changesBrokerConfigs, dynamicBrokerConfigs, misplacedConfigs } from '../metadata/dynamic-broker-configs.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { QuorumNode } from './quorum/quorum-node.ts';

/** Calls `changed` when the node has caught up, and after each later change of a broker config. */
function follow(quorum: QuorumNode, changed: (image: MetadataImage) => void): void {
  quorum.loader.addPublisher(
    caughtUpPublisher(quorum, (image, delta) => {
      if (delta === undefined || changesBrokerConfigs(delta)) changed(image);
    }),
  );
}

export function followCaughtUpConfigs(
  quorum: QuorumNode,
  config: BrokerConfig,
  changed: (current: BrokerConfig) => void,
): void {
  follow(quorum, (image) => changed(withDynamicConfigs(config, dynamicBrokerConfigs(image, config.nodeId))));
}

/**
 * The controller listener accepts configs that a broker would reject, and DescribeConfigs does not show them, so log
 * them.
 */
export function logMisplacedConfigs(quorum: QuorumNode, nodeId: number, logger: Logger): void {
  let lastLogged = '';
  follow(quorum, (image) => {
    const names = misplacedConfigs(image, nodeId).join(', ');
    if (names !== '' && names !== lastLogged) {
      const hint = 'set them per node, and prefix key and trust store configs with listener.name.NAME.';
      logger.named('kafka.server.DynamicBrokerConfig').error(`Dynamic configs are ignored: ${names}; ${hint}`);
    }
    lastLogged = names;
  });
}
