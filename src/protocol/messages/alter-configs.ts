/** AlterConfigs (API key 33). */
import { request, response } from '../api-message.ts';
import { array, bool, type Decoded, int8, int16, int32, string, struct } from '../schema.ts';

export const alterConfigsRequest = request('AlterConfigs', {
  resources: array(
    struct('AlterConfigsResource', {
      resourceType: int8('0+', { mapKey: true }),
      resourceName: string('0+', { mapKey: true }),
      configs: array(
        struct('AlterableConfig', {
          name: string('0+', { mapKey: true }),
          value: string('0+', { nullable: '0+' }),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
  validateOnly: bool('0+'),
});
export type AlterConfigsRequest = Decoded<typeof alterConfigsRequest>;

export const alterConfigsResponse = response('AlterConfigs', {
  throttleTimeMs: int32('0+'),
  responses: array(
    struct('AlterConfigsResourceResponse', {
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+' }),
      resourceType: int8('0+'),
      resourceName: string('0+'),
    }),
    '0+',
  ),
});
