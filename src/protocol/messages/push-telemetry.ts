/** PushTelemetry (API key 72). */
import { request, response } from '../api-message.ts';
import { bool, bytes, type Decoded, int8, int16, int32, uuid } from '../schema.ts';

export const pushTelemetryRequest = request('PushTelemetry', {
  clientInstanceId: uuid('0+'),
  subscriptionId: int32('0+'),
  terminating: bool('0+'),
  compressionType: int8('0+'),
  metrics: bytes('0+'),
});
export type PushTelemetryRequest = Decoded<typeof pushTelemetryRequest>;

export const pushTelemetryResponse = response('PushTelemetry', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
});
