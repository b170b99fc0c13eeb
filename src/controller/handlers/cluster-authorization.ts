/**
 * Authorization on the controller listener. Most APIs need one operation on the cluster, whatever the request contains.
 * It is derived from the API's row in protocol/apis and checked here, before the handler. The other handlers authorize
 * each resource themselves. An API in neither category makes node start-up fail.
 */
import type { ApiRow } from '../../network/server/handler.ts';
import { type ApiName, apiOf } from '../../protocol/apis.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import type { Authorization } from '../../security/authorizer/authorization.ts';

/** APIs that their handlers authorize, because the required permission depends on the request. */
const BY_RESOURCE: ReadonlySet<ApiName> = new Set<ApiName>([
  ...(['CreateTopics', 'DeleteTopics', 'CreatePartitions'] as const),
  ...(['AlterConfigs', 'IncrementalAlterConfigs', 'DescribeConfigs'] as const),
  ...(['CreateAcls', 'DeleteAcls', 'DescribeAcls', 'CreateDelegationToken', 'DescribeDelegationToken'] as const),
]);

/** APIs that require a different operation on controllers than on brokers. */
const ON_CONTROLLERS: Readonly<Partial<Record<ApiName, number>>> = {
  Fetch: Operation.CLUSTER_ACTION,
  DescribeCluster: Operation.ALTER,
};

const OPERATION_BY_NAME: Readonly<Record<string, number>> = {
  'Alter Cluster': Operation.ALTER,
  'AlterConfigs Cluster': Operation.ALTER_CONFIGS,
  'ClusterAction Cluster': Operation.CLUSTER_ACTION,
  'Describe Cluster': Operation.DESCRIBE,
};

/** Returns the cluster operation that the API requires, or null if its handler authorizes the request. */
export function clusterOperation(apiKey: number): number | null {
  const api = apiOf(apiKey);
  if (api === undefined) throw new RangeError(`no API has the key ${apiKey}`);
  if (BY_RESOURCE.has(api.name) || api.authorization.length === 0) return null;
  const [only, ...others] = api.authorization;
  const operation = ON_CONTROLLERS[api.name] ?? (others.length === 0 ? OPERATION_BY_NAME[only ?? ''] : undefined);
  if (operation === undefined) throw new RangeError(`${api.name} has no authorization check on controllers`);
  return operation;
}

export function withClusterAuthorization(rows: readonly ApiRow[], authorization: Authorization): ApiRow[] {
  return rows.map((row) => {
    const operation = clusterOperation(row.apiKey);
    if (operation === null || !authorization.isEnforced) return row;
    return {
      ...row,
      handle: (request, context) => {
        authorization.authorizeCluster(context, operation);
        return row.handle(request, context);
      },
    };
  });
}
