/** The APIs that nodes need to start up. A controller loads the others in the background, or on their first request. */
import type { ApiRow } from '../../network/server/handler.ts';
import { APIS, type Api } from '../../protocol/apis.ts';
import { brokerRows } from './broker-rows.ts';
import { withClusterAuthorization } from './cluster-authorization.ts';
import type { ControllerDeps } from './deps.ts';

/** Every API that a controller serves once all handlers are loaded. */
export const CONTROLLER_APIS: readonly Api[] = APIS.filter(
  ({ name, listeners }) => name !== 'ApiVersions' && listeners.some((kind) => kind === 'controller'),
);

/** See `controllerHandlers`. */
export function startupRows(
  deps: Pick<ControllerDeps, 'controller' | 'authorization' | 'node'>,
  extraRows: readonly ApiRow[],
  watch: (rows: readonly ApiRow[]) => readonly ApiRow[],
): ApiRow[] {
  return withClusterAuthorization(watch([...brokerRows(deps), ...extraRows]), deps.authorization);
}
