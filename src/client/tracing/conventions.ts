/**
 * The names of OpenTelemetry's semantic conventions 1.45 for messaging and Kafka. Renamed attributes are also written
 * under their previous names, which the kafkajs instrumentation writes and existing dashboards query.
 */
import { isUtf8 } from 'node:buffer';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { Attributes, Meter } from './open-telemetry.ts';

const OPERATION_TYPES = { send: 'send', poll: 'receive', process: 'process', transaction: undefined } as const;
export type OperationName = keyof typeof OPERATION_TYPES;

const BUCKETS_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10];
const MAX_KEY_LENGTH = 1_024;

/** What an operation works on. A field is undefined if it is unknown, or differs between the operation's records. */
export interface Destination {
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  readonly groupId?: string | undefined;
}

/** The attributes with few distinct values, which spans and metrics share. */
export function operationAttributes(cluster: ClusterClient, name: OperationName, where: Destination): Attributes {
  const { topic, partition = -1, groupId } = where;
  const attributes: Attributes = {
    'messaging.system.name': 'kafka',
    'messaging.system': 'kafka',
    'messaging.operation.name': name,
  };
  const type = OPERATION_TYPES[name];
  if (type !== undefined) attributes['messaging.operation.type'] = type;
  if (groupId !== undefined) attributes['messaging.consumer.group.name'] = groupId;
  if (topic === undefined) return attributes;
  attributes['messaging.destination.name'] = topic;
  if (partition < 0) return attributes;
  attributes['messaging.destination.partition.id'] = String(partition);
  const leader = cluster.metadata.broker(cluster.metadata.partition(topic, partition)?.leader ?? -1);
  return Object.assign(attributes, leader && { 'server.address': leader.host, 'server.port': leader.port });
}

export function clientAttributes({ settings, metadata: { clusterId } }: ClusterClient): Attributes {
  const cluster = clusterId && { 'kafka.cluster.id': clusterId, 'messaging.kafka.cluster.id': clusterId };
  return { 'messaging.client.id': settings.clientId, ...cluster };
}

export function offsetAttributes(offset: number): Attributes {
  return offset < 0 ? {} : { 'kafka.offset': offset, 'messaging.kafka.offset': offset };
}

export function recordAttributes(
  record: { readonly key?: unknown; readonly value: unknown },
  withKey: boolean,
): Attributes {
  const key = withKey ? keyText(record.key) : undefined;
  return {
    ...(key !== undefined && { 'kafka.message.key': key, 'messaging.kafka.message.key': key }),
    ...(record.value === null && { 'kafka.message.tombstone': true, 'messaging.kafka.message.tombstone': true }),
  };
}

export function batchAttributes(count: number): Attributes {
  return { 'messaging.batch.message_count': count };
}

/** The conventions omit a key that has no canonical string form. */
function keyText(key: unknown): string | undefined {
  if (typeof key === 'number' || typeof key === 'bigint') return String(key);
  if (typeof key === 'string') return key.length <= MAX_KEY_LENGTH ? key : undefined;
  if (!Buffer.isBuffer(key) || key.length > MAX_KEY_LENGTH) return undefined;
  return isUtf8(key) && !key.includes(0) ? key.toString() : undefined;
}

/** Kafka's name for an error code, and otherwise the error's class. */
export function errorType(error: Error & { errorName?: string; type?: string }): string {
  if (error.name === 'KafkaJSNumberOfRetriesExceeded' && error.cause instanceof Error) return errorType(error.cause);
  if (error.name === 'KafkaError' || error.name === 'KafkaJSProtocolError')
    return error.errorName ?? error.type ?? error.name;
  const isInherited = error.name === 'Error' || error.name === 'KtsError';
  return (isInherited ? error.constructor.name : error.name) || '_OTHER';
}

export function createInstruments(meter: Meter) {
  const counter = (name: string, description: string) => meter.createCounter(name, { description, unit: '{message}' });
  const histogram = (name: string, description: string) =>
    meter.createHistogram(name, { description, unit: 's', advice: { explicitBucketBoundaries: BUCKETS_SECONDS } });
  return {
    sent: counter('messaging.client.sent.messages', 'Records that a producer tried to send.'),
    consumed: counter('messaging.client.consumed.messages', 'Records that were delivered to the application.'),
    operation: histogram('messaging.client.operation.duration', 'The duration of sends and polls.'),
    processing: histogram('messaging.process.duration', 'The duration of processing.'),
  };
}
