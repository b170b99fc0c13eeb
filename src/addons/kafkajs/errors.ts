/**
 * The error classes of kafkajs, with the names, fields and hierarchy that programs test for. Several are never thrown
 * here, and exist so that imports and `instanceof` checks keep working.
 */
import type { PartitionMetadata } from './types/cluster.ts';

/** The options of most errors. */
export interface KafkaJSErrorMetadata {
  retriable?: boolean;
  cause?: Error;
  topic?: string;
  partitionId?: number;
  metadata?: PartitionMetadata;
}

/** The base class of the errors. */
export class KafkaJSError extends Error {
  override name = 'KafkaJSError';
  /** Whether the same call may succeed later. A consumer does not restart after an error for which this is false. */
  readonly retriable: boolean;
  declare readonly helpUrl?: string;
  declare readonly cause?: Error;

  constructor(reason: Error | string, { retriable = true, cause }: KafkaJSErrorMetadata = {}) {
    super(typeof reason === 'string' ? reason : (reason?.message ?? String(reason)), cause && { cause });
    this.retriable = retriable;
  }
}

/** An error that a retry cannot resolve, such as an invalid argument. */
export class KafkaJSNonRetriableError extends KafkaJSError {
  override name = 'KafkaJSNonRetriableError';

  constructor(reason: Error | string, { cause }: { cause?: Error } = {}) {
    super(reason, { retriable: false, ...(cause && { cause }) });
  }
}

type ProtocolReason = (Error & { type?: string; code?: number; retriable?: boolean }) | string;

/** An error code from a broker. */
export class KafkaJSProtocolError extends KafkaJSError {
  override name = 'KafkaJSProtocolError';
  /** The name of the code, such as `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly type: string;
  readonly code: number;

  constructor(reason: ProtocolReason, options: KafkaJSErrorMetadata = {}) {
    const source: Partial<Exclude<ProtocolReason, string>> = typeof reason === 'string' ? {} : reason;
    super(reason, { retriable: source.retriable ?? true, ...options });
    this.type = source.type as string;
    this.code = source.code as number;
  }

  /** @internal A KafkaJSNonRetriableError that repeats the code of its cause belongs to both classes. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    const isWrapper = value instanceof KafkaJSNonRetriableError && 'code' in value;
    // biome-ignore lint/complexity/noThisInStatic: subclasses inherit this method
    return Function.prototype[Symbol.hasInstance].call(this, isWrapper ? value.cause : value);
  }
}

/** Several items of one admin call failed. */
export class KafkaJSAggregateError extends Error {
  override name = 'KafkaJSAggregateError';
  readonly errors: (Error | string)[];

  constructor(message: Error | string, errors: (Error | string)[]) {
    super(typeof message === 'string' ? message : message.message);
    this.errors = errors;
  }
}

/** A topic could not be created. */
export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override name = 'KafkaJSCreateTopicError';
  readonly topic: string;

  constructor(reason: ProtocolReason, topic: string) {
    super(reason);
    this.topic = topic;
  }
}

/** A partition could not be reassigned. */
export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override name = 'KafkaJSAlterPartitionReassignmentsError';
  declare readonly topic?: string;
  declare readonly partition?: number;

  constructor(reason: ProtocolReason, topic?: string, partition?: number) {
    super(reason);
    Object.assign(this, { topic, partition });
  }
}

/** The last retry failed. `cause` is its error. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override name = 'KafkaJSNumberOfRetriesExceeded';
  declare readonly stack: string;
  readonly retryCount: number;
  readonly retryTime: number;

  constructor(reason: Error | string, details?: KafkaJSNumberOfRetriesExceededMetadata) {
    super(reason, typeof reason === 'string' ? {} : { cause: reason });
    this.retryCount = details?.retryCount as number;
    this.retryTime = details?.retryTime as number;
  }
}

/** The options of KafkaJSNumberOfRetriesExceeded. */
export interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number;
  retryTime: number;
}

/** A group that could not be deleted. */
export interface KafkaJSDeleteGroupsErrorGroups {
  groupId: string;
  errorCode: number;
  error: KafkaJSError;
}

/** Some groups could not be deleted. */
export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override name = 'KafkaJSDeleteGroupsError';
  readonly groups: KafkaJSDeleteGroupsErrorGroups[];

  constructor(reason: Error | string, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason);
    this.groups = groups;
  }
}

/** A partition whose records could not be deleted. */
export interface KafkaJSDeleteTopicRecordsErrorPartition {
  partition: number;
  offset: string;
  error: KafkaJSError;
}

/** The options of KafkaJSDeleteTopicRecordsError. */
export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string;
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
}

/** The records of some partitions could not be deleted. */
export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override name = 'KafkaJSDeleteTopicRecordsError';
  readonly partitions: KafkaJSDeleteTopicRecordsErrorPartition[];

  constructor({ partitions }: KafkaJSDeleteTopicRecordsErrorTopic) {
    super('Error while deleting records', { retriable: partitions.every(({ error }) => error.retriable) });
    this.partitions = partitions;
  }
}

/** No broker is connected. */
export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override name = 'KafkaJSNoBrokerAvailableError';

  constructor() {
    super('No broker available');
  }
}

/** A broker or partition leader is unknown. */
export class KafkaJSBrokerNotFound extends KafkaJSError {
  override name = 'KafkaJSBrokerNotFound';
}

/** The metadata has not been loaded. */
export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override name = 'KafkaJSMetadataNotLoaded';
}

/** SASL authentication failed. */
export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override name = 'KafkaJSSASLAuthenticationError';
}

/** A record is incomplete. */
export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override name = 'KafkaJSPartialMessageError';
}

/** A group has no coordinator. */
export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override name = 'KafkaJSGroupCoordinatorNotFound';
}

/** A feature is not available. */
export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override name = 'KafkaJSNotImplemented';
}

/** A wait timed out. */
export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override name = 'KafkaJSTimeout';
}

/** A lock could not be acquired in time. */
export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override name = 'KafkaJSLockTimeout';
}

/** A record has an unknown format. */
export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override name = 'KafkaJSUnsupportedMagicByteInMessageSet';
}

/** An internal assumption does not hold. */
export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override name = 'KafkaJSInvariantViolation';
}

/** The options of KafkaJSConnectionError. */
export interface KafkaJSConnectionErrorMetadata {
  broker?: string;
  code?: string;
}

/** A broker could not be reached. */
export class KafkaJSConnectionError extends KafkaJSError {
  override name = 'KafkaJSConnectionError';
  declare readonly broker: string;
  declare readonly code: string;

  constructor(reason: Error | string, details?: KafkaJSConnectionErrorMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

/** The options of KafkaJSConnectionClosedError. */
export interface KafkaJSConnectionClosedErrorMetadata {
  host?: string;
  port?: number;
}

/** A broker closed the connection. */
export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override name = 'KafkaJSConnectionClosedError';
  declare readonly host: string;
  declare readonly port: number;

  constructor(reason: Error | string, details?: KafkaJSConnectionClosedErrorMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

/** The options of KafkaJSRequestTimeoutError. */
export interface KafkaJSRequestTimeoutErrorMetadata {
  broker?: string;
  clientId?: string;
  correlationId?: number;
  createdAt?: number;
  sentAt?: number;
  pendingDuration?: number;
}

/** A request got no response in time. */
export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override name = 'KafkaJSRequestTimeoutError';
  declare readonly broker: string;
  declare readonly clientId: string;
  declare readonly correlationId: number;
  declare readonly createdAt: number;
  declare readonly sentAt: number;
  declare readonly pendingDuration: number;

  constructor(reason: Error | string, details?: KafkaJSRequestTimeoutErrorMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

/** The options of KafkaJSOffsetOutOfRange. */
export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string;
  partition: number;
}

/** An offset is not in the log. */
export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override name = 'KafkaJSOffsetOutOfRange';
  declare readonly topic: string;
  declare readonly partition: number;

  constructor(reason: Error | string, details?: KafkaJSOffsetOutOfRangeMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

/** The options of KafkaJSMemberIdRequired. */
export interface KafkaJSMemberIdRequiredMetadata {
  memberId: string;
}

/** The coordinator requires a member id. */
export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override name = 'KafkaJSMemberIdRequired';
  declare readonly memberId: string;

  constructor(reason: Error | string, details?: KafkaJSMemberIdRequiredMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

/** The options of KafkaJSTopicMetadataNotLoaded. */
export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string;
}

/** A topic's metadata has not been loaded. */
export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override name = 'KafkaJSTopicMetadataNotLoaded';
  declare readonly topic: string;

  constructor(reason: Error | string, details?: KafkaJSTopicMetadataNotLoadedMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

/** The options of KafkaJSStaleTopicMetadataAssignment. */
export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string;
  unknownPartitions: PartitionMetadata[];
}

/** An assignment contains unknown partitions. */
export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override name = 'KafkaJSStaleTopicMetadataAssignment';
  declare readonly topic: string;
  declare readonly unknownPartitions: PartitionMetadata[];

  constructor(reason: Error | string, details?: KafkaJSStaleTopicMetadataAssignmentMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

/** The options of KafkaJSServerDoesNotSupportApiKey. */
export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number;
  apiName: string;
}

/** The broker lacks an API. */
export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override name = 'KafkaJSServerDoesNotSupportApiKey';
  declare readonly apiKey: number;
  declare readonly apiName: string;

  constructor(reason: Error | string, details?: KafkaJSServerDoesNotSupportApiKeyMetadata) {
    super(reason);
    Object.assign(this, details);
  }
}

/** A varint is malformed. */
export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

/** A varlong is malformed. */
export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

/** The set of brokers changed during a fetch. */
export class KafkaJSFetcherRebalanceError extends Error {}
