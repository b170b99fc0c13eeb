/**
 * DescribeClientMetrics returns the latest metrics that clients have pushed to this broker. Kafka has no such API,
 * because it passes the metrics to a plugin. Only brokers that receive client metrics advertise it.
 */
import { request, response } from '../api-message.ts';
import { array, bool, bytes, type Decoded, int8, int16, int32, int64, string, struct, uuid } from '../schema.ts';

export const describeClientMetricsRequest = request('DescribeClientMetrics', {
  /** Client ids or client instance ids. An empty list selects all clients. */
  clients: array('string', '0+'),
});

export const describeClientMetricsResponse = response('DescribeClientMetrics', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  clients: array(
    struct('DescribedClient', {
      clientInstanceId: uuid('0+'),
      clientId: string('0+'),
      softwareName: string('0+'),
      softwareVersion: string('0+'),
      address: string('0+'),
      principal: string('0+'),
      /** The time since the metrics were received. */
      ageMs: int64('0+'),
      pushIntervalMs: int32('0+'),
      /** Whether the client marked this push as its last. */
      terminating: bool('0+'),
      compressionType: int8('0+'),
      metrics: bytes('0+'),
    }),
    '0+',
  ),
});
export type DescribeClientMetricsResponse = Decoded<typeof describeClientMetricsResponse>;
