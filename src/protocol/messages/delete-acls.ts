/** DeleteAcls (API key 31). */
import { request, response } from '../api-message.ts';
import { array, type Decoded, int8, int16, int32, string, struct } from '../schema.ts';

export const deleteAclsRequest = request('DeleteAcls', {
  filters: array(
    struct('DeleteAclsFilter', {
      resourceTypeFilter: int8('0+'),
      resourceNameFilter: string('0+', { nullable: '0+' }),
      patternTypeFilter: int8('1+', { default: 3 }),
      principalFilter: string('0+', { nullable: '0+' }),
      hostFilter: string('0+', { nullable: '0+' }),
      operation: int8('0+'),
      permissionType: int8('0+'),
    }),
    '0+',
  ),
});
export type DeleteAclsRequest = Decoded<typeof deleteAclsRequest>;

export const deleteAclsResponse = response('DeleteAcls', {
  throttleTimeMs: int32('0+'),
  filterResults: array(
    struct('DeleteAclsFilterResult', {
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+' }),
      matchingAcls: array(
        struct('DeleteAclsMatchingAcl', {
          errorCode: int16('0+'),
          errorMessage: string('0+', { nullable: '0+' }),
          resourceType: int8('0+'),
          resourceName: string('0+'),
          patternType: int8('1+', { default: 3 }),
          principal: string('0+'),
          host: string('0+'),
          operation: int8('0+'),
          permissionType: int8('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
