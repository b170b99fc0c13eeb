/** Creates the ACLs of the `acls` option. */
import { throwFirstError } from '../../../base/throw-first.ts';
import { type Acl, type AclOperation, type AclResource, createAcls } from '../../../client/admin/acls.ts';
import { CLUSTER_NAME } from '../../../security/authorizer/acl.ts';
import type { AclOptions } from '../api/cluster-types.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';

/** Accepts `DescribeConfigs` as well as `DESCRIBE_CONFIGS`. */
export function aclOperation(name: string): AclOperation {
  return name.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase() as AclOperation;
}

export function aclResource({ topic, group, transactionalId, prefixed }: AclOptions): AclResource {
  const type = topic ? 'TOPIC' : group ? 'GROUP' : transactionalId ? 'TRANSACTIONAL_ID' : 'CLUSTER';
  return { type, name: topic ?? group ?? transactionalId ?? CLUSTER_NAME, pattern: prefixed ? 'PREFIXED' : 'LITERAL' };
}

export async function addAcls(nodes: TestNodes, options: readonly AclOptions[]): Promise<void> {
  const acls = options.flatMap((acl) =>
    acl.operations.map((operation): Acl => {
      const permission = acl.deny ? 'DENY' : 'ALLOW';
      const entry = {
        principal: `User:${acl.user}`,
        host: '*',
        operation: aclOperation(operation),
        permission,
      } as const;
      return { resource: aclResource(acl), entry };
    }),
  );
  if (acls.length === 0) return;
  throwFirstError(await nodes.withClient((client) => createAcls(client, acls)));
  await nodes.published();
}
