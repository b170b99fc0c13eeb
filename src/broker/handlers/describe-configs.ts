/** DescribeConfigs on a broker's listener. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { describeConfigsRow as sharedRow } from '../../handlers/describe-configs.ts';
import { describeResources } from '../../metadata/describe-resources.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import type { BrokerServices } from '../services.ts';

export function describeConfigsRow(services: BrokerServices, config: BrokerConfig): ApiRow {
  return sharedRow(services.authorization, (request) =>
    describeResources({ config, image: services.image(), logger: services.logger }, request),
  );
}
