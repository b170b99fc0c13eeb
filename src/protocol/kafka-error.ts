/**
 * Protocol errors. A KafkaError is an expected failure with an error code from Kafka's protocol; one class covers all
 * codes. A ProtocolError means that bytes violate the protocol, and the connection is closed.
 */
import { errorRow } from './error-codes.ts';

/** The topic, partition, group or broker that an error refers to, where known. */
export interface Concerns {
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  readonly group?: string | undefined;
  /** The id of the broker that returned the error. */
  readonly broker?: number | undefined;
}

/** An error with a Kafka error code. `retriable` says whether the same call may succeed later. */
export class KafkaError extends Error {
  override readonly name = 'KafkaError';
  /** The numeric Kafka error code. */
  readonly code: number;
  /** Kafka's name for the code, such as `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly errorName: string;
  /** Whether the same request may succeed if it is retried. */
  readonly retriable: boolean;
  declare readonly topic?: string;
  declare readonly partition?: number;
  declare readonly group?: string;
  declare readonly broker?: number;

  constructor(code: number, message: string, options?: ErrorOptions & Concerns) {
    super(message, options);
    this.code = code;
    const row = errorRow(code);
    this.errorName = row.name;
    this.retriable = row.retriable;
    if (options !== undefined) attachSubject(this, options);
  }
}

const SUBJECT_FIELDS = ['topic', 'partition', 'group', 'broker'] as const;

function attachSubject(error: KafkaError, concerns: Concerns): void {
  for (const name of SUBJECT_FIELDS) if (concerns[name] !== undefined) Object.assign(error, { [name]: concerns[name] });
}

/**
 * Attaches a topic, partition, group or broker to an error. If the error already refers to a different one, returns a
 * copy and leaves the original unchanged.
 */
export function about<E>(error: E, concerns: Concerns): E | KafkaError {
  if (!(error instanceof KafkaError)) return error;
  const isOther = SUBJECT_FIELDS.some((name) => {
    return error[name] !== undefined && concerns[name] !== undefined && error[name] !== concerns[name];
  });
  if (isOther)
    return new KafkaError(error.code, error.message, { cause: error.cause, broker: error.broker, ...concerns });
  attachSubject(error, concerns);
  return error;
}

export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/** A value was set for a field that does not exist in this version of the message. */
export class MissingFieldError extends ProtocolError {
  /** The path of the field, such as `ListGroupsRequest.statesFilter`. */
  readonly path: string;
  readonly version: number;

  constructor(path: string, version: number) {
    super(`${path} is set, but version ${version} lacks it`);
    this.path = path;
    this.version = version;
  }
}

export function hasErrorCode(error: unknown, ...codes: readonly number[]): boolean {
  return error instanceof KafkaError && codes.includes(error.code);
}
