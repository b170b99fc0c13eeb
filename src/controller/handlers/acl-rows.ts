/** ACLs: CreateAcls, DeleteAcls, DescribeAcls. */

import { storedAcls } from '../../metadata/acls.ts';
import type { ApiRow, RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import { createAclsRow, deleteAclsRow, describeAclsRow } from '../../shared-handlers/acls.ts';
import { createAcls, deleteAcls } from '../acls/change-acls.ts';
import type { ControllerDeps } from './deps.ts';

const CREATED = { errorCode: ErrorCode.NONE, errorMessage: '' };
const OK = { errorCode: ErrorCode.NONE, errorMessage: null };

function errorFields({ code, message }: KafkaError) {
  return { errorCode: code, errorMessage: message };
}

function authorizeChange({ authorization }: ControllerDeps, context: RequestContext): void {
  authorization.authorizeCluster(context, Operation.ALTER);
  // Without an authorizer, ACLs would be stored but never enforced.
  if (!authorization.isEnforced) throw new KafkaError(ErrorCode.SECURITY_DISABLED, 'No Authorizer is configured.');
}

export function aclRows(deps: ControllerDeps): ApiRow[] {
  const { controller, authorization } = deps;
  return [
    describeAclsRow({ authorization, acls: () => storedAcls(controller.committedImage) }),
    createAclsRow(async ({ creations }, requestContext) => {
      authorizeChange(deps, requestContext);
      const acls = creations.map(({ resourcePatternType: patternType, ...acl }) => ({ ...acl, patternType }));
      const results = await controller.submit('createAcls', (context) => createAcls(context, acls));
      return { throttleTimeMs: 0, results: results.map((error) => (error === null ? CREATED : errorFields(error))) };
    }),
    deleteAclsRow(async ({ filters }, requestContext) => {
      authorizeChange(deps, requestContext);
      const results = await controller.submit('deleteAcls', (context) => deleteAcls(context, filters));
      const filterResults = results.map((result) =>
        result instanceof KafkaError
          ? { ...errorFields(result), matchingAcls: [] }
          : { ...OK, matchingAcls: result.map((acl) => ({ ...OK, ...acl })) },
      );
      return { throttleTimeMs: 0, filterResults };
    }),
  ];
}
