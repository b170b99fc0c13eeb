/** Formats the directories of a node that has never been formatted. */

import type { BrokerConfig } from '../../config/broker-config.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { formatDirectories, randomClusterId } from './format-directories.ts';
import type { InitialCredential } from './format-options.ts';
import { NO_FORMAT_OPTIONS } from './format-options.ts';

/** Generates a cluster id if none is given. */
export function formatNewNode(
  runtime: Runtime,
  config: BrokerConfig,
  clusterId: string = randomClusterId(runtime),
  addScram: readonly InitialCredential[] = [],
): void {
  formatDirectories(
    { ...runtime },
    config,
    { ...NO_FORMAT_OPTIONS, clusterId, addScram, ignoreFormatted: true },
    () => {},
  );
}
