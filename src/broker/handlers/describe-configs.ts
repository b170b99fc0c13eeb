/** DescribeConfigs on a broker's listener. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { DescribedConfig } from '../../config/describe-configs.ts';
import { SLOW_DISKS_KEY } from '../../config/status-keys.ts';
import { describeConfigsRow as sharedRow } from '../../handlers/describe-configs.ts';
import { describeResources } from '../../metadata/describe-resources.ts';
import { ConfigResourceType } from '../../metadata/image.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { BrokerServices } from '../services.ts';

const UNKNOWN_SOURCE = 0;
const STRING_TYPE = 2;

function slowDisks({ logs }: BrokerServices): DescribedConfig {
  const slow = logs.directories.flatMap(({ path, context }) => {
    const ms = Math.round(context?.disk?.slowForMs ?? 0);
    return ms > 0 ? [[path, ms]] : [];
  });
  return {
    name: SLOW_DISKS_KEY,
    value: JSON.stringify(Object.fromEntries(slow)),
    readOnly: true,
    configSource: UNKNOWN_SOURCE,
    isSensitive: false,
    synonyms: [],
    configType: STRING_TYPE,
    documentation: null,
  };
}

export function describeConfigsRow(services: BrokerServices, config: BrokerConfig): ApiRow {
  return sharedRow(services.authorization, (request) =>
    describeResources({ config, image: services.image(), logger: services.logger }, request).map((result, at) => {
      const isThisBroker = result.resourceType === ConfigResourceType.BROKER && result.resourceName !== '';
      const wantsStatus = isThisBroker && request.resources[at]?.configurationKeys?.includes(SLOW_DISKS_KEY);
      if (!wantsStatus || result.errorCode !== ErrorCode.NONE) return result;
      return { ...result, configs: [...result.configs, slowDisks(services)] };
    }),
  );
}
