/**
 * The rights that requests of the controller listener need. Most APIs need one operation on the cluster, whatever they ask
 * for: it follows from the API's row in protocol/apis, and is checked here, before the handler. The handlers of all others
 * judge each resource by themselves. An API that is neither is refused when the node starts.
 */
import type { ApiRow } from '../../network/server/handler.ts';
import { type ApiName, apiOf } from '../../protocol/apis.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import type { Authorization } from '../../security/authorizer/authorization.ts';

/** Judged by their handlers: what they need depends on the request. */
const BY_RESOURCE: ReadonlySet<ApiName> = new Set<ApiName>([
  ...(['CreateTopics', 'DeleteTopics', 'CreatePartitions'] as const),
  ...(['AlterConfigs', 'IncrementalAlterConfigs', 'DescribeConfigs'] as const),
  ...(['CreateAcls', 'DeleteAcls', 'DescribeAcls', 'CreateDelegationToken'] as const),
]);

/** Brokers ask for other rights here than controllers. */
const ON_CONTROLLERS: Readonly<Partial<Record<ApiName, number>>> = {
  Fetch: Operation.CLUSTER_ACTION,
  DescribeCluster: Operation.ALTER,
};

const BY_WORD: Readonly<Record<string, number>> = {
  'Alter Cluster': Operation.ALTER,
  'AlterConfigs Cluster': Operation.ALTER_CONFIGS,
  'ClusterAction Cluster': Operation.CLUSTER_ACTION,
  'Describe Cluster': Operation.DESCRIBE,
};

/** The operation on the cluster without which the request is refused; null where its handler judges. */
export function clusterOperation(apiKey: number): number | null {
  const api = apiOf(apiKey);
  if (api === undefined) throw new RangeError(`no API has the key ${apiKey}`);
  if (BY_RESOURCE.has(api.name) || api.authorization.length === 0) return null;
  const [only, ...others] = api.authorization;
  const operation = ON_CONTROLLERS[api.name] ?? (others.length === 0 ? BY_WORD[only ?? ''] : undefined);
  if (operation === undefined) throw new RangeError(`${api.name} has no check of rights on controllers`);
  return operation;
}

export function withClusterRights(rows: readonly ApiRow[], authorization: Authorization): ApiRow[] {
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
