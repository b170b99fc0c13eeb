/** CreateAcls (API key 30). */
import { request, response } from '../api-message.ts';
import { array, type Decoded, int8, int16, int32, string, struct } from '../schema.ts';

export const createAclsRequest = request('CreateAcls', {
  creations: array(
    struct('AclCreation', {
      resourceType: int8('0+'),
      resourceName: string('0+'),
      resourcePatternType: int8('1+', { default: 3 }),
      principal: string('0+'),
      host: string('0+'),
      operation: int8('0+'),
      permissionType: int8('0+'),
    }),
    '0+',
  ),
});
export type CreateAclsRequest = Decoded<typeof createAclsRequest>;

export const createAclsResponse = response('CreateAcls', {
  throttleTimeMs: int32('0+'),
  results: array(
    struct('AclCreationResult', {
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+' }),
    }),
    '0+',
  ),
});
