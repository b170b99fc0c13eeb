/** The dynamic configs of a node apart from its broker, which follows them in step with its logs. */
import type { Logger } from '../base/logger.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { withDynamicConfigs } from '../config/config-layers.ts';
import { changesBrokerConfigs, dynamicBrokerConfigs, misplacedConfigs } from '../metadata/dynamic-broker-configs.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { QuorumNode } from './quorum/quorum-node.ts';

/** A node that starts reads older metadata first, with configs that are gone: `changed` hears of none of those. */
function follow(quorum: QuorumNode, changed: (image: MetadataImage) => void): void {
  let hasCaughtUp = false;
  quorum.loader.addPublisher({
    onMetadataUpdate: (delta, image) => {
      if (hasCaughtUp ? !changesBrokerConfigs(delta) : !quorum.isCaughtUp(image)) return;
      hasCaughtUp = true;
      changed(image);
    },
  });
}

export function followCaughtUpConfigs(
  quorum: QuorumNode,
  config: BrokerConfig,
  changed: (current: BrokerConfig) => void,
): void {
  follow(quorum, (image) => changed(withDynamicConfigs(config, dynamicBrokerConfigs(image, config.nodeId))));
}

/** The controller's listener accepts what a broker would refuse, and no description shows it: only the log can tell. */
export function tellMisplacedConfigs(quorum: QuorumNode, nodeId: number, logger: Logger): void {
  let told = '';
  follow(quorum, (image) => {
    const names = misplacedConfigs(image, nodeId).join(', ');
    if (names !== '' && names !== told) {
      const way = 'alter them for one node, and stores with the prefix listener.name.NAME.';
      logger.named('kafka.server.DynamicBrokerConfig').error(`Dynamic configs are ignored: ${names}; ${way}`);
    }
    told = names;
  });
}
