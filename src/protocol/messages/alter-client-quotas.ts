/** AlterClientQuotas (API key 49). */
import { request, response } from '../api-message.ts';
import { array, bool, type Decoded, float64, int16, int32, string, struct } from '../schema.ts';

export const alterClientQuotasRequest = request('AlterClientQuotas', {
  entries: array(
    struct('EntryData', {
      entity: array(
        struct('EntityData', {
          entityType: string('0+'),
          entityName: string('0+', { nullable: '0+' }),
        }),
        '0+',
      ),
      ops: array(
        struct('OpData', {
          key: string('0+'),
          value: float64('0+'),
          remove: bool('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
  validateOnly: bool('0+'),
});
export type AlterClientQuotasRequest = Decoded<typeof alterClientQuotasRequest>;

export const alterClientQuotasResponse = response('AlterClientQuotas', {
  throttleTimeMs: int32('0+'),
  entries: array(
    struct('EntryData', {
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+' }),
      entity: array(
        struct('EntityData', {
          entityType: string('0+'),
          entityName: string('0+', { nullable: '0+' }),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
