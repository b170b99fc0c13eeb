/**
 * Sends the controller settings in a ZooKeeper-era broker's file to its controllers, which have only a zoo.cfg. A setting
 * that does not take effect is logged.
 */
import { causeText, type Logger } from '../../base/logger.ts';
import type { ControllerChannel } from '../../broker/services.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { Properties } from '../../config/config-values.ts';
import { CLUSTER_KEYS, CONTROLLER_START_KEYS, controllerSettings } from '../../config/keys/controller-keys.ts';
import { isSecretKey } from '../../config/keys/secret-keys.ts';
import type { MetadataLoader } from '../../metadata/loader.ts';
import { REPORT_TYPE, reportedSettings, reportName, reportOf } from '../../metadata/reported-settings.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { alterConfigsRequest, alterConfigsResponse } from '../../protocol/messages/alter-configs.ts';

const TOKEN_SECRET = 'delegation.token.secret.key';

export interface SettingsReportOptions {
  readonly config: BrokerConfig;
  readonly channel: ControllerChannel;
  readonly loader: MetadataLoader;
  readonly logger: Logger;
}

/** Call this after the broker has registered and before it is unfenced, so that it never serves with other settings. */
export async function reportSettings({ config, channel, loader, logger }: SettingsReportOptions): Promise<void> {
  const settings = new Map(controllerSettings(config));
  if (config.isController) settings.delete(TOKEN_SECRET);
  if (settings.has(TOKEN_SECRET)) {
    logger.warn(
      `${TOKEN_SECRET} is stored in the cluster metadata, which anyone who reaches the controllers' ports can read`,
    );
  }
  const unreported = CONTROLLER_START_KEYS.filter((name) => !config.isController && !config.values.isDefault(name));
  if (unreported.length > 0) logger.warn(`Set, but without effect on a broker: ${unreported.join(', ')}`);
  if (settings.size === 0 && reportOf(loader.image, config.nodeId).size === 0) return;
  const failure = await send(channel, config.nodeId, settings).catch(causeText);
  const clusterKeys = [...settings.keys()].filter((name) => CLUSTER_KEYS.has(name));
  if (failure === null)
    warnOfOverrides(config, new Map(clusterKeys.map((name) => [name, settings.get(name) as string])), loader, logger);
  else if (clusterKeys.length > 0) {
    logger.error(
      `${clusterKeys.join(', ')} may have no effect, because the controller did not accept this broker's settings: ${failure}. ` +
        'Upgrade the controllers if they run an earlier kts, then restart this broker',
    );
  }
}

/** Resolves with the reason for a rejection, or null. */
async function send(channel: ControllerChannel, brokerId: number, settings: Properties): Promise<string | null> {
  const configs = [...settings].map(([name, value]) => ({ name, value }));
  const resources = [{ resourceType: REPORT_TYPE, resourceName: reportName(brokerId), configs }];
  const { responses } = await channel.send(alterConfigsRequest, alterConfigsResponse, 2, {
    resources,
    validateOnly: false,
  });
  const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage } = responses[0] ?? {};
  return errorCode === ErrorCode.NONE ? null : (errorMessage ?? errorName(errorCode));
}

function warnOfOverrides({ nodeId }: BrokerConfig, own: Properties, loader: MetadataLoader, logger: Logger): void {
  let checked: Properties | null = null;
  loader.addPublisher({
    onMetadataUpdate(_, image) {
      const inEffect = reportedSettings(image);
      const hasOwnReport = own.entries().every(([name, value]) => reportOf(image, nodeId).get(name) === value);
      if (inEffect === checked || !hasOwnReport) return;
      checked = inEffect;
      for (const [name, value] of own) {
        const other = inEffect.get(name);
        if (other === value) continue;
        const ids = [...image.brokers.keys()].filter((id) => reportOf(image, id).get(name) === other);
        const what = isSecretKey(name) ? 'another value' : other;
        logger.warn(
          `The controllers ignore this broker's ${name}. They use ${what}, from the file of broker ${ids.join(', ')}`,
        );
      }
    },
  });
}
