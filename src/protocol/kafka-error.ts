/**
 * The two errors of the wire. KafkaError is expected and has a code that Kafka's protocol defines; there is one class
 * for all codes. ProtocolError says that bytes are not what the protocol allows: the connection is closed.
 */
import { errorRow } from './error-codes.ts';

/** The subject of an error, as far as it is known. */
export interface Concerns {
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  readonly group?: string | undefined;
  /** The id of the broker that has answered with the error. */
  readonly broker?: number | undefined;
}

/** An error with a Kafka error code. `retriable` says whether the same call may succeed later. */
export class KafkaError extends Error {
  override readonly name = 'KafkaError';
  /** A code of error-codes.ts. */
  readonly code: number;
  /** Kafka's name of the code, like `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly errorName: string;
  /** The same request may succeed later. */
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
    if (options !== undefined) note(this, options);
  }
}

const CONCERNS = ['topic', 'partition', 'group', 'broker'] as const;

function note(error: KafkaError, concerns: Concerns): void {
  for (const name of CONCERNS) if (concerns[name] !== undefined) Object.assign(error, { [name]: concerns[name] });
}

/** The error with its subject. An error that already has another subject stays as it is, and a copy is returned. */
export function about<E>(error: E, concerns: Concerns): E | KafkaError {
  if (!(error instanceof KafkaError)) return error;
  const isOther = CONCERNS.some((name) => {
    return error[name] !== undefined && concerns[name] !== undefined && error[name] !== concerns[name];
  });
  if (isOther)
    return new KafkaError(error.code, error.message, { cause: error.cause, broker: error.broker, ...concerns });
  note(error, concerns);
  return error;
}

export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/** A value was to be sent for which this version of the message has no field. */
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
