/** Client quotas: AlterClientQuotas. Brokers serve DescribeClientQuotas themselves. */
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import type { AlterClientQuotasRequest } from '../../protocol/messages/alter-client-quotas.ts';
import { isResolvable } from '../../runtime/net/host-names.ts';
import { ALTER_CLIENT_QUOTAS } from '../../shared-handlers/controller-apis.ts';
import { alterClientQuotas } from '../quotas/alter-client-quotas.ts';
import type { ControllerDeps } from './deps.ts';

async function unknownHosts({ entries }: AlterClientQuotasRequest): Promise<Set<string>> {
  const unknown = new Set<string>();
  for (const { entityType, entityName } of entries.flatMap(({ entity }) => entity)) {
    if (entityType === 'ip' && entityName && !(await isResolvable(entityName))) unknown.add(entityName);
  }
  return unknown;
}

export function quotaRows({ controller }: ControllerDeps): ApiRow[] {
  return [
    apiRow({
      ...ALTER_CLIENT_QUOTAS,
      handle: async (request) => {
        const unknown = await unknownHosts(request);
        const entries = await controller.submit('alterClientQuotas', (context) =>
          alterClientQuotas(context, request, unknown),
        );
        return { throttleTimeMs: 0, entries };
      },
    }),
  ];
}
