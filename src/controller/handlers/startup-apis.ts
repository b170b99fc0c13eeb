/** The APIs with which nodes come up. A controller loads all others while it runs, or when the first client asks for one. */
import type { ApiRow } from '../../network/server/handler.ts';
import { APIS, type Api, type ApiName } from '../../protocol/apis.ts';
import { brokerRows } from './broker-rows.ts';
import { withClusterRights } from './cluster-rights.ts';
import type { ControllerDeps } from './deps.ts';

/** Kafka's controllers name them, and have no answer. */
const UNANSWERED: ReadonlySet<ApiName> = new Set<ApiName>(['DescribeDelegationToken', 'DescribeUserScramCredentials']);

/** All APIs that a controller answers once its code is loaded. */
export const CONTROLLER_APIS: readonly Api[] = APIS.filter(
  ({ name, listeners }) =>
    name !== 'ApiVersions' && listeners.some((kind) => kind === 'controller') && !UNANSWERED.has(name),
);

/** See `controllerHandlers`. */
export function startupRows(
  deps: Pick<ControllerDeps, 'controller' | 'authorization'>,
  beyond: readonly ApiRow[],
  watch: (rows: readonly ApiRow[]) => readonly ApiRow[],
): ApiRow[] {
  return withClusterRights(watch([...brokerRows(deps), ...beyond]), deps.authorization);
}
