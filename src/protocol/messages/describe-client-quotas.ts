/** DescribeClientQuotas (API key 48). */
import { request, response } from '../api-message.ts';
import { array, bool, type Decoded, float64, int8, int16, int32, string, struct } from '../schema.ts';

export const describeClientQuotasRequest = request('DescribeClientQuotas', {
  components: array(
    struct('ComponentData', {
      entityType: string('0+'),
      matchType: int8('0+'),
      match: string('0+', { nullable: '0+' }),
    }),
    '0+',
  ),
  strict: bool('0+'),
});
export type DescribeClientQuotasRequest = Decoded<typeof describeClientQuotasRequest>;

export const describeClientQuotasResponse = response('DescribeClientQuotas', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+' }),
  entries: array(
    struct('EntryData', {
      entity: array(
        struct('EntityData', {
          entityType: string('0+'),
          entityName: string('0+', { nullable: '0+' }),
        }),
        '0+',
      ),
      values: array(
        struct('ValueData', {
          key: string('0+'),
          value: float64('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
    { nullable: '0+' },
  ),
});
