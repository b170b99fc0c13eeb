/** The dynamic configs of a node that is a controller alone. A broker follows its own in step with its logs. */
import type { BrokerConfig } from '../config/broker-config.ts';
import { withDynamicConfigs } from '../config/config-layers.ts';
import { changesBrokerConfigs, dynamicBrokerConfigs } from '../metadata/dynamic-broker-configs.ts';
import { isCaughtUp } from '../metadata/loader.ts';
import type { QuorumNode } from './quorum-node.ts';

/** A node that starts reads older metadata first, with configs that are gone: `changed` hears of none of those. */
export function followCaughtUpConfigs(
  quorum: QuorumNode,
  config: BrokerConfig,
  changed: (current: BrokerConfig) => void,
): void {
  let hasCaughtUp = false;
  quorum.loader.addPublisher({
    onMetadataUpdate: (delta, image) => {
      if (hasCaughtUp ? !changesBrokerConfigs(delta) : !isCaughtUp(image, quorum.raft.knownHighWatermark())) return;
      hasCaughtUp = true;
      changed(withDynamicConfigs(config, dynamicBrokerConfigs(image, config.nodeId)));
    },
  });
}
