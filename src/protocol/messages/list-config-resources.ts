/** ListConfigResources (API key 74). */
import { request, response } from '../api-message.ts';
import { array, int8, int16, int32, string, struct } from '../schema.ts';

export const listConfigResourcesRequest = request('ListConfigResources', {
  resourceTypes: array('int8', '1+', { default: [] }),
});

export const listConfigResourcesResponse = response('ListConfigResources', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  configResources: array(
    struct('ConfigResource', {
      resourceName: string('0+'),
      resourceType: int8('1+', { default: 16, ignorable: true }),
    }),
    '0+',
  ),
});
