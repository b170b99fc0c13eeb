/** GetTelemetrySubscriptions (API key 71). */
import { request, response } from '../api-message.ts';
import { array, bool, type Decoded, int16, int32, uuid } from '../schema.ts';

export const getTelemetrySubscriptionsRequest = request('GetTelemetrySubscriptions', {
  clientInstanceId: uuid('0+'),
});

export const getTelemetrySubscriptionsResponse = response('GetTelemetrySubscriptions', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  clientInstanceId: uuid('0+'),
  subscriptionId: int32('0+'),
  acceptedCompressionTypes: array('int8', '0+'),
  pushIntervalMs: int32('0+'),
  telemetryMaxBytes: int32('0+'),
  deltaTemporality: bool('0+'),
  requestedMetrics: array('string', '0+'),
});
export type GetTelemetrySubscriptionsResponse = Decoded<typeof getTelemetrySubscriptionsResponse>;
