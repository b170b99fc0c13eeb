/** UpdateFeatures (API key 57). */
import { request, response } from '../api-message.ts';
import { array, bool, type Decoded, int8, int16, int32, string, struct } from '../schema.ts';

export const updateFeaturesRequest = request('UpdateFeatures', {
  timeoutMs: int32('0+', { default: 60000 }),
  featureUpdates: array(
    struct('FeatureUpdateKey', {
      feature: string('0+', { mapKey: true }),
      maxVersionLevel: int16('0+'),
      allowDowngrade: bool('0', { default: false }),
      upgradeType: int8('1+', { default: 1 }),
    }),
    '0+',
  ),
  validateOnly: bool('1+', { default: false }),
});
export type UpdateFeaturesRequest = Decoded<typeof updateFeaturesRequest>;

export const updateFeaturesResponse = response('UpdateFeatures', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+' }),
  results: array(
    struct('UpdatableFeatureResult', {
      feature: string('0+', { mapKey: true }),
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+' }),
    }),
    '0-1',
    { default: [], ignorable: true },
  ),
});
